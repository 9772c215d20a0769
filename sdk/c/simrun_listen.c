/* simrun_listen() of simrun.h. It is apart from simrun.c because it needs threads. */
#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif
#include "simrun.h"

#include <errno.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

enum { STEPS_MAX = 64, ACCEPT_PAUSE_US = 10000 };

/* The request comes first, so that its address is that of the exchange. */
struct exchange {
	struct simrun_request request;
	struct simrun_step steps[STEPS_MAX];
	char *results[STEPS_MAX]; /* as JSON, for each step that reads, or for the request */
	size_t nresults, result_size;
	FILE *batch; /* the rows of a poll or watch, which it writes to results[0]; or NULL */
	int64_t first;
	enum simrun_error error;
	char why[256];
};

struct connection {
	FILE *requests;
	simrun_perform *perform;
	void *arg;
};

/* ---- requests: simrun writes them without white space, and their strings need no escapes ---- */

/* What follows the pattern in the line; an empty string if the line lacks it. */
static char *after(char *line, const char *pattern)
{
	char *at = strstr(line, pattern);

	return at ? at + strlen(pattern) : line + strlen(line);
}

static int64_t number_after(char *line, const char *pattern)
{
	return strtoll(after(line, pattern), NULL, 10);
}

static bool parse_steps(struct exchange *x, char *at)
{
	while (*(at = after(at, "[\""))) {
		struct simrun_step *step = &x->steps[x->request.nsteps];

		if (x->request.nsteps++ == STEPS_MAX)
			return false;
		step->f = *at == 'r' ? "r" : *at == 'w' ? "w" : "append";
		step->key = number_after(at, ",");
		step->value = number_after(after(at, ","), ",");
	}
	return true;
}

/* The request's strings point into the line. */
static bool parse_request(struct exchange *x, char *line)
{
	struct simrun_request *r = &x->request;
	char *type = after(line, "\"type\":\""), *text = after(line, "\"value\":\"");
	char *payload = after(line, "\"payload\":\"");
	const char *key = after(line, strstr(line, "\"key") ? "\"key" : "\"offsets");

	r->key = strtoll(key + strcspn(key, "0123456789"), NULL, 10);
	r->offset = number_after(after(line, "\"offsets\":"), ":");
	r->msg = number_after(line, "\"msg\":");
	r->revision = number_after(line, "\"revision\":");
	r->owner = number_after(line, "\"owner\":");
	r->ttl_ms = number_after(line, "\"ttl_ms\":");
	r->value = number_after(line, "\"value\":");
	r->from = number_after(line, "\"from\":");
	r->to = number_after(line, "\"to\":");
	r->element = number_after(line, "\"element\":");
	r->delta = number_after(line, "\"delta\":");
	r->amount = number_after(line, "\"amount\":");
	r->balance = number_after(line, "\"balance\":");
	for (const char *at = after(line, "\"accounts\":"); *at && *at != ']'; at++)
		r->accounts += *at == '[' || *at == ',';
	if (!parse_steps(x, after(line, "\"txn\":")))
		return false;
	type[strspn(type, "abcdefghijklmnopqrstuvwxyz_")] = 0;
	text = *payload ? payload : text;
	r->length = strcspn(text, "\"");
	text[r->length] = 0;
	r->type = type;
	r->text = text;
	r->steps = x->steps;
	return *type;
}

/* ---- answers ---- */

static FILE *open_text(char **text, size_t *size)
{
	FILE *out = open_memstream(text, size);

	if (!out)
		abort();
	return out;
}

static void close_text(FILE *out)
{
	if (ferror(out) || fclose(out))
		abort();
}

/* A damaged value can have any bytes, and must still arrive as valid JSON. */
static void print_string(FILE *out, const unsigned char *bytes, size_t n)
{
	fputc('"', out);
	for (size_t i = 0; i < n; i++)
		if (bytes[i] < ' ' || bytes[i] > '~' || bytes[i] == '"' || bytes[i] == '\\')
			fprintf(out, "\\u%04x", bytes[i]);
		else
			putc_unlocked(bytes[i], out);
	fputc('"', out);
}

static FILE *open_result(struct simrun_request *request)
{
	struct exchange *x = (struct exchange *)request;
	size_t reads = !request->nsteps;

	for (size_t i = 0; i < request->nsteps; i++)
		reads += *x->steps[i].f == 'r';
	if (x->nresults == reads) {
		fprintf(stderr, "simrun_listen: too many replies to a %s; expected %zu\n", request->type, reads);
		abort();
	}
	return open_text(&x->results[x->nresults++], &x->result_size);
}

void simrun_reply_text(struct simrun_request *request, const void *bytes, size_t n)
{
	FILE *out = open_result(request);

	if (bytes)
		print_string(out, (const unsigned char *)bytes, n);
	else
		fputs("null", out);
	close_text(out);
}

void simrun_reply_number(struct simrun_request *request, int64_t number)
{
	FILE *out = open_result(request);

	fprintf(out, "%lld", (long long)number);
	close_text(out);
}

void simrun_reply_list(struct simrun_request *request, const int64_t *numbers, size_t n)
{
	FILE *out = open_result(request);

	fputc('[', out);
	for (size_t i = 0; i < n; i++)
		fprintf(out, "%s%lld", i ? "," : "", (long long)numbers[i]);
	fputc(']', out);
	close_text(out);
}

/* Returns the stream to which the caller must write the next row of the result. */
static FILE *next_row(struct simrun_request *request)
{
	struct exchange *x = (struct exchange *)request;

	if (x->batch)
		fputc(',', x->batch);
	else
		x->batch = open_result(request);
	return x->batch;
}

void simrun_reply_message(struct simrun_request *request, int64_t offset, int64_t msg)
{
	fprintf(next_row(request), "[%lld,%lld]", (long long)offset, (long long)msg);
}

void simrun_reply_event(struct simrun_request *request, int64_t revision, int64_t key, const int64_t *value)
{
	FILE *out = next_row(request);

	fprintf(out, "[%lld,%lld,", (long long)revision, (long long)key);
	if (value)
		fprintf(out, "%lld]", (long long)*value);
	else
		fputs("null]", out);
}

void simrun_reply_first(struct simrun_request *request, int64_t first)
{
	((struct exchange *)request)->first = first;
}

int simrun_reply_error(struct simrun_request *request, enum simrun_error error, const char *why)
{
	struct exchange *x = (struct exchange *)request;

	x->error = error;
	snprintf(x->why, sizeof x->why, "%s", why ? why : "");
	return -1;
}

/* A step that reads and has no reply gets no value, which simrun reports as a malformed answer. */
static void print_steps(FILE *out, const struct exchange *x)
{
	size_t reads = 0;

	for (size_t i = 0; i < x->request.nsteps; i++) {
		fprintf(out, "%s[\"%s\",%lld", i ? "," : ",\"txn\":[", x->steps[i].f, (long long)x->steps[i].key);
		if (*x->steps[i].f != 'r')
			fprintf(out, ",%lld", (long long)x->steps[i].value);
		else if (reads < x->nresults)
			fprintf(out, ",%s", x->results[reads++]);
		fputc(']', out);
	}
	fputc(']', out);
}

static void print_batch(FILE *out, const struct exchange *x)
{
	const long long key = x->request.key, first = x->first;
	const char *rows = x->nresults ? x->results[0] : "";

	if (!strcmp(x->request.type, "poll")) {
		fprintf(out, ",\"msgs\":{\"%lld\":[%s]}", key, rows);
		if (first)
			fprintf(out, ",\"first_offsets\":{\"%lld\":%lld}", key, first);
	} else {
		fprintf(out, ",\"events\":[%s]", rows);
		if (first)
			fprintf(out, ",\"first_revision\":%lld", first);
	}
}

static void print_answer(FILE *out, const struct exchange *x)
{
	const char *type = x->request.type, *result = x->nresults ? x->results[0] : "null";

	if (x->error) {
		fprintf(out, "{\"type\":\"error\",\"code\":%d,\"text\":", (int)x->error);
		print_string(out, (const unsigned char *)x->why, strlen(x->why));
	} else {
		fprintf(out, "{\"type\":\"%s_ok\"", type);
		if (x->request.nsteps)
			print_steps(out, x);
		else if (!strcmp(type, "generate"))
			fprintf(out, ",\"id\":%s", result);
		else if (!strcmp(type, "read") || !strcmp(type, "dequeue"))
			fprintf(out, ",\"value\":%s", result);
		else if (!strcmp(type, "poll") || !strcmp(type, "watch"))
			print_batch(out, x);
		else if (!strcmp(type, "list_committed_offsets"))
			fprintf(out, ",\"offsets\":{\"%lld\":%s}", (long long)x->request.key, result);
		else if (!strcmp(type, "send"))
			fprintf(out, ",\"offset\":%s", result);
		else if (!strcmp(type, "put") || !strcmp(type, "delete"))
			fprintf(out, ",\"revision\":%s", result);
		else if (!strcmp(type, "acquire"))
			fprintf(out, ",\"token\":%s", result);
	}
	fputs("}\n", out);
}

/* ---- connections ---- */

static bool send_answer(int fd, const struct exchange *x)
{
	size_t size = 0, sent = 0;
	char *line = NULL;
	FILE *out = open_text(&line, &size);

	print_answer(out, x);
	close_text(out);
	while (sent < size) {
		const ssize_t n = send(fd, line + sent, size - sent, MSG_NOSIGNAL);

		if (n < 0 && errno != EINTR)
			break;
		sent += n < 0 ? 0 : (size_t)n;
	}
	free(line);
	return sent == size;
}

static bool answer(const struct connection *c, char *line)
{
	struct exchange x;
	bool is_sent;
	int status;

	memset(&x, 0, sizeof x);
	if (parse_request(&x, line))
		status = c->perform(&x.request, c->arg);
	else
		status = simrun_reply_error(&x.request, SIMRUN_UNSUPPORTED, "expected a request without white space");
	if (status && !x.error) {
		x.error = SIMRUN_UNKNOWN;
		snprintf(x.why, sizeof x.why, "the function returned %d", status);
	}
	if (x.batch)
		close_text(x.batch);
	is_sent = send_answer(fileno(c->requests), &x);
	while (x.nresults)
		free(x.results[--x.nresults]);
	return is_sent;
}

/* A line without its end was cut by a fault. Performing it would store a damaged value. */
static void *serve(void *connection)
{
	struct connection *c = (struct connection *)connection;
	char *line = NULL;
	size_t size = 0;
	ssize_t n;

	do
		n = getline(&line, &size, c->requests);
	while (n > 0 && line[n - 1] == '\n' && answer(c, line));
	free(line);
	fclose(c->requests);
	free(c);
	return NULL;
}

/* Without resources it closes the connection, and the client tries again. */
static void start_thread(int fd, simrun_perform *perform, void *arg)
{
	struct connection *c = (struct connection *)malloc(sizeof *c);
	FILE *requests = c ? fdopen(fd, "r") : NULL;
	pthread_t thread;

	if (!requests) {
		close(fd);
		free(c);
		return;
	}
	c->requests = requests;
	c->perform = perform;
	c->arg = arg;
	if (pthread_create(&thread, NULL, serve, c)) {
		fclose(requests);
		free(c);
		return;
	}
	pthread_detach(thread);
}

int simrun_listen(uint16_t port, simrun_perform *perform, void *arg)
{
	const int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0), on = 1;
	struct sockaddr_in address;

	if (listener < 0)
		return -1;
	memset(&address, 0, sizeof address);
	address.sin_family = AF_INET;
	address.sin_port = htons(port);
	address.sin_addr.s_addr = htonl(simrun_active() ? INADDR_ANY : INADDR_LOOPBACK);
	if (setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on) ||
	    bind(listener, (struct sockaddr *)&address, sizeof address) || listen(listener, SOMAXCONN)) {
		const int error = errno;

		close(listener);
		errno = error;
		return -1;
	}
	for (;;) {
		const int fd = accept4(listener, NULL, NULL, SOCK_CLOEXEC);

		if (fd >= 0)
			start_thread(fd, perform, arg);
		else
			usleep(ACCEPT_PAUSE_US); /* as after EMFILE, which a fault can cause */
	}
}

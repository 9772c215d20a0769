/*
 * A store for every workload, which answers the requests as they are, and its clients.
 *
 *   store serve PORT WORKLOAD [BUG]   the server; it keeps its log in the working directory
 *   store client                      a client program for the port in SIMRUN_TARGET
 *   store careful BUG                 the same, but it connects for each request, so few outcomes are unknown
 *   store ask PORT REQUEST            prints the result of one request, for shell commands
 *
 * BUG is "logic" for a mistake of the workload's own, "stale" for reads that lag, "forget" for a server without a log,
 * "read-only" for one that refuses writes, and "sticky" for one that acknowledges writes but ignores them.
 * After a restart, "lose-one" lacks the last write, "deaf" ignores writes and "hang" does not answer; the first value
 * that is read is no number with "garble", no JSON with "zeros", and one that no client wrote with "invent".
 * The client's bugs are "no-commit", which does not send writes, and "throw", an error for one type of request.
 */
#include <arpa/inet.h>
#include <err.h>
#include <fcntl.h>
#include <jansson.h>
#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

enum { CONNECTIONS_MAX = 256, REQUEST_MAX = 4096, LAG_MS = 500, MISTAKE_PERIOD = 5 };

static const char *workload, *bug = "";
static json_t *state, *old_state; /* objects by key */
static unsigned changes;
static bool restarted;

static bool is(const char *a, const char *b)
{
	return a && !strcmp(a, b);
}

static json_int_t number(const json_t *object, const char *name)
{
	return json_integer_value(json_object_get(object, name));
}

static const char *key_name(const json_t *key, char name[static 24])
{
	snprintf(name, 24, "%lld", (long long)json_integer_value(key));
	return name;
}

static json_t *list_at(json_t *data, const char *key)
{
	if (!json_object_get(data, key))
		json_object_set_new(data, key, json_array());
	return json_object_get(data, key);
}

static void add_to(json_t *data, const char *key, json_int_t amount)
{
	json_object_set_new(data, key, json_integer(number(data, key) + amount));
}

static json_t *failure(int code)
{
	return json_pack("{sssi}", "type", "error", "code", code);
}

static json_t *success(const json_t *request, const char *member, const json_t *value)
{
	json_t *answer = json_pack("{ss+}", "type", json_string_value(json_object_get(request, "type")), "_ok");

	if (member)
		json_object_set_new(answer, member, value ? json_deep_copy(value) : json_null());
	return answer;
}

/* With the mistake, the reads of a transaction come from an old state. */
static json_t *transaction(json_t *data, const json_t *request, bool mistake)
{
	json_t *steps = json_deep_copy(json_object_get(request, "txn")), *answer;

	for (size_t i = 0; i < json_array_size(steps); i++) {
		json_t *step = json_array_get(steps, i);
		const char *function = json_string_value(json_array_get(step, 0));
		char name[24];
		const char *key = key_name(json_array_get(step, 1), name);
		const json_t *value = json_object_get(mistake ? old_state : data, key);

		if (is(function, "append"))
			json_array_append(list_at(data, key), json_array_get(step, 2));
		else if (is(function, "w"))
			json_object_set(data, key, json_array_get(step, 2));
		else if (value)
			json_array_set_new(step, 2, json_deep_copy(value));
	}
	answer = success(request, "txn", steps);
	json_decref(steps);
	return answer;
}

static json_t *bank(json_t *data, const json_t *request, const char *type, bool mistake)
{
	const json_t *accounts = json_object_get(request, "accounts");
	char name[24];

	if (is(type, "read"))
		return success(request, "value", data);
	for (size_t i = 0; i < json_array_size(accounts); i++)
		if (!json_object_get(data, key_name(json_array_get(accounts, i), name)))
			add_to(data, name, number(request, "balance"));
	if (is(type, "transfer")) {
		if (number(data, key_name(json_object_get(request, "from"), name)) < number(request, "amount"))
			return failure(22);
		add_to(data, name, mistake ? 0 : -number(request, "amount"));
		add_to(data, key_name(json_object_get(request, "to"), name), number(request, "amount"));
	}
	return success(request, NULL, NULL);
}

static json_t *dequeue(json_t *data, const json_t *request, bool mistake)
{
	json_t *queue = list_at(data, "0"), *answer = success(request, "value", json_array_get(queue, 0));

	if (!mistake)
		json_array_remove(queue, 0);
	return answer;
}

static json_t *perform(json_t *data, const json_t *request, bool mistake)
{
	const char *type = json_string_value(json_object_get(request, "type"));
	char name[24];
	const char *key = key_name(json_object_get(request, "key"), name);

	if (is(workload, "bank"))
		return bank(data, request, type, mistake);
	if (is(type, "txn"))
		return transaction(data, request, mistake);
	if (is(type, "dequeue"))
		return dequeue(data, request, mistake);
	if (is(type, "read"))
		return json_object_get(data, key) ? success(request, "value", json_object_get(data, key)) : failure(20);
	if (is(type, "generate")) {
		add_to(data, key, !mistake);
		return success(request, "id", json_object_get(data, key));
	}
	if (is(type, "cas") && !json_equal(json_object_get(data, key), json_object_get(request, "from")))
		return failure(22);
	if ((is(type, "write") || is(type, "cas")) && !mistake)
		json_object_set(data, key, json_object_get(request, is(type, "cas") ? "to" : "value"));
	else if (is(type, "enqueue"))
		json_array_append(list_at(data, key), json_object_get(request, "value"));
	else if (is(workload, "set") && !mistake)
		json_array_append(list_at(data, key), json_object_get(request, "element"));
	else if (is(workload, "counter"))
		add_to(data, key, number(request, "delta") * (mistake ? 2 : 1));
	return success(request, NULL, NULL);
}

/* ---- the server ---- */

static void refresh_old_state(void)
{
	static long long refreshed_ms;
	struct timespec now;

	clock_gettime(CLOCK_MONOTONIC, &now);
	if (old_state && now.tv_sec * 1000 + now.tv_nsec / 1000000 < refreshed_ms + LAG_MS)
		return;
	refreshed_ms = now.tv_sec * 1000 + now.tv_nsec / 1000000;
	json_decref(old_state);
	old_state = json_deep_copy(state);
}

static json_t *answer_to(const char *line, size_t len, int log)
{
	json_t *request = json_loadb(line, len, 0, NULL), *answer, *copy = json_deep_copy(state);
	bool writes;

	refresh_old_state();
	answer = perform(copy, request, false);
	writes = !json_equal(copy, state);
	json_decref(copy);
	if (writes && !is(bug, "sticky") && !(restarted && is(bug, "deaf"))) {
		json_decref(answer);
		if (!is(bug, "forget") && (dprintf(log, "%.*s", (int)len, line) < 0 || fsync(log)))
			err(1, "cannot write the log");
		answer = is(bug, "read-only")
				 ? failure(11)
				 : perform(state, request, is(bug, "logic") && ++changes % MISTAKE_PERIOD == 0);
	} else if (!writes && is(bug, "stale") &&
		   json_object_get(answer, json_object_get(request, "txn") ? "txn" : "value")) {
		json_decref(answer);
		answer = perform(old_state, request, false);
	}
	json_decref(request);
	return answer;
}

/* Replays the log up to its first damaged line, cuts it there and returns it open. */
static int recover(const char *port)
{
	const int log = open(port, O_RDWR | O_CREAT | O_APPEND, 0600), directory = open(".", O_RDONLY);
	FILE *lines = log < 0 ? NULL : fdopen(dup(log), "r");
	char line[REQUEST_MAX];
	off_t good = 0;
	struct stat status;

	if (!lines || fstat(log, &status))
		err(1, "cannot open the log");
	state = json_object();
	for (json_t *request; fgets(line, sizeof line, lines) && strchr(line, '\n'); good += (off_t)strlen(line)) {
		const bool is_lost = is(bug, "lose-one") && good + (off_t)strlen(line) == status.st_size;

		restarted = true;
		request = is_lost ? NULL : json_loads(line, 0, NULL);
		if (!request)
			break;
		json_decref(perform(state, request, false));
		json_decref(request);
	}
	if (ferror(lines) || ftruncate(log, good) || fsync(log) || fsync(directory))
		err(1, "cannot recover the log");
	fclose(lines);
	return log;
}

static struct sockaddr_in address_of(const char *port)
{
	return (struct sockaddr_in){.sin_family = AF_INET,
				    .sin_port = htons((uint16_t)strtol(port, NULL, 10)),
				    .sin_addr = {htonl(INADDR_LOOPBACK)}};
}

struct connection {
	char line[REQUEST_MAX];
	size_t len;
};

/* The first number that the answer has read, or NULL. */
static const char *first_value(const char *answer)
{
	const char *step = strstr(answer, "[\"r\","), *at = step ? strchr(step + 5, ',') : strstr(answer, "\"value\":");

	if (at && !step)
		at = strrchr(at, ':');
	if (at)
		at += strspn(at, ":,[");
	return at && *at >= '0' && *at <= '9' ? at : NULL;
}

static void send_answer(int fd, const char *text)
{
	const char *damage = is(bug, "garble")   ? "\"1@#x\""
			     : is(bug, "zeros")  ? "\"\\u0000\""
			     : is(bug, "invent") ? "99999"
						 : NULL;
	const char *value = restarted && damage ? first_value(text) : NULL;

	if (value) {
		dprintf(fd, "%.*s%s%s\n", (int)(value - text), text, damage, value + strspn(value, "0123456789"));
		bug = "";
	} else if (!restarted || !is(bug, "hang")) {
		dprintf(fd, "%s\n", text);
	}
}

/* Returns false if the connection is over. */
static bool serve_connection(int fd, struct connection *c, int log)
{
	const ssize_t n = read(fd, c->line + c->len, sizeof c->line - c->len);
	json_t *answer;
	char *text;

	if (n <= 0)
		return false;
	c->len += (size_t)n;
	if (c->line[c->len - 1] != '\n')
		return true;
	answer = answer_to(c->line, c->len, log);
	c->len = 0;
	text = json_dumps(answer, JSON_COMPACT);
	send_answer(fd, text);
	free(text);
	json_decref(answer);
	return true;
}

static int serve(const char *port)
{
	static struct pollfd fds[CONNECTIONS_MAX];
	static struct connection connections[CONNECTIONS_MAX];
	const struct sockaddr_in address = address_of(port);
	const int log = recover(port), listener = socket(AF_INET, SOCK_STREAM, 0);
	nfds_t n = 1;

	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(listener, (const struct sockaddr *)&address, sizeof address) || listen(listener, 64))
		return 1;
	for (fds[0] = (struct pollfd){listener, POLLIN, 0};;) {
		if (poll(fds, n, -1) < 0)
			continue;
		for (nfds_t i = n - 1; i > 0; i--)
			if (fds[i].revents && !serve_connection(fds[i].fd, &connections[i], log)) {
				close(fds[i].fd);
				fds[i] = fds[--n];
				connections[i] = connections[n];
			}
		if (fds[0].revents && n < CONNECTIONS_MAX) {
			connections[n].len = 0;
			fds[n++] = (struct pollfd){accept(listener, NULL, NULL), POLLIN, 0};
		}
	}
}

/* ---- the clients: they exit after any trouble ---- */

static FILE *connect_to(const char *port)
{
	const struct sockaddr_in address = address_of(port);
	const int fd = socket(AF_INET, SOCK_STREAM, 0);

	if (connect(fd, (const struct sockaddr *)&address, sizeof address)) {
		close(fd);
		return NULL;
	}
	return fdopen(fd, "r");
}

static char *exchange(FILE *server, const char *request)
{
	static char *answer;
	static size_t room;

	if (!server)
		exit(1);
	dprintf(fileno(server), "%.*s\n", (int)strcspn(request, "\n"), request);
	if (getline(&answer, &room, server) <= 0 || !strchr(answer, '\n'))
		exit(1);
	return answer;
}

static int relay(const char *port)
{
	FILE *server = connect_to(port);

	if (!server)
		return 1;
	for (char line[REQUEST_MAX]; fgets(line, sizeof line, stdin); fflush(stdout))
		fputs(exchange(server, line), stdout);
	return 0;
}

/* What a client with a bug answers without asking the server, or NULL. */
static json_t *own_answer(const char *line)
{
	json_t *request = json_loads(line, 0, NULL), *answer = NULL;
	const char *type = json_string_value(json_object_get(request, "type"));
	const bool writes = is(type, "txn") ? strstr(line, "\"w\"") || strstr(line, "\"append\"")
					    : !is(type, "read") && !is(type, "dequeue") && !is(type, "open");

	if (is(bug, "no-commit") && writes)
		answer = is(type, "txn") ? success(request, "txn", json_object_get(request, "txn"))
					 : success(request, "id", json_true());
	else if (is(bug, "throw") && writes && !is(type, "write"))
		answer = json_pack("{sssiss}", "type", "error", "code", 13, "text", "KeyError");
	json_decref(request);
	return answer;
}

static int relay_carefully(const char *port)
{
	for (char line[REQUEST_MAX]; fgets(line, sizeof line, stdin); fflush(stdout)) {
		json_t *answer = own_answer(line);
		FILE *server = answer ? NULL : connect_to(port);

		if (server) {
			fputs(exchange(server, line), stdout);
			fclose(server);
			continue;
		}
		answer = answer ? answer : failure(11);
		json_dumpf(answer, stdout, JSON_COMPACT);
		putchar('\n');
		json_decref(answer);
	}
	return 0;
}

static int ask(const char *port, const char *request)
{
	json_t *answer = json_loads(exchange(connect_to(port), request), 0, NULL);
	const json_t *value = json_object_get(answer, json_object_get(answer, "id") ? "id" : "value");
	const json_int_t code = number(answer, "code");

	for (size_t i = 0; i < json_array_size(value); i++)
		printf("%lld\n", (long long)json_integer_value(json_array_get(value, i)));
	if (json_is_integer(value))
		printf("%lld\n", (long long)json_integer_value(value));
	if (strstr(request, "\"cas\""))
		puts(code ? "0" : "1");
	return code && code != 20 && code != 22;
}

int main(int argc, char **argv)
{
	const char *target = getenv("SIMRUN_TARGET");

	signal(SIGPIPE, SIG_IGN);
	json_object_seed(1);
	if (argc == 2 && is(argv[1], "client") && target)
		return relay(target);
	if (argc == 3 && is(argv[1], "careful") && target) {
		bug = argv[2];
		return relay_carefully(target);
	}
	if (argc == 4 && is(argv[1], "ask"))
		return ask(argv[2], argv[3]);
	if (argc < 4 || !is(argv[1], "serve"))
		return 2;
	workload = argv[3];
	bug = argc > 4 ? argv[4] : "";
	return serve(argv[2]);
}

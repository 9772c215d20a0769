/*
 * Histories for bench/checker.sh, as simrun JSON lines on standard output.
 *
 *     checker_gen register OPS CLIENTS UNKNOWN STALE SEED     one key, half reads, every value written once
 *     checker_gen queue|stack|set|counter|append OPS CLIENTS SEED
 *     checker_gen log MESSAGES KEYS SEED                      one consumer polls every message, and commits
 *     checker_gen list-append TXNS KEYS SEED                  1 to 5 micro-operations, a new key after 64 appends
 *     checker_gen contended TXNS KEYS SEED                    the same on few keys that all transactions want
 *     checker_gen rw-register TXNS KEYS SEED                  the same with registers
 */
#include "base/buf.h"
#include "base/mem.h"
#include "base/rng.h"

#include <inttypes.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static struct rng rng;

/* Clients take turns at random; each operation takes effect at a moment of its own between call and return. */
struct pending {
	int64_t at, end;
	int op;
	bool applied;
	char out[40];
};

static void event(const char *type, int client, const char *f, const char *value, int id, int64_t t)
{
	printf("{\"type\":\"%s\",\"process\":%d,\"f\":\"%s\",\"key\":\"x\",\"value\":%s,\"id\":%d,\"time\":%" PRId64 "}\n", type, client, f, value, id, t);
}

struct object {
	const char *model;
	int64_t *list;
	int head, len, cap, next;
	int64_t value, sum;
};

static void push(struct object *o, int64_t v)
{
	if (o->head + o->len == o->cap) {
		memmove(o->list, o->list + o->head, (size_t)o->len * sizeof *o->list);
		o->head = 0;
		if (o->len * 2 >= o->cap)
			o->list = xrealloc(o->list, (size_t)(o->cap = o->cap * 2 + 1024) * sizeof *o->list);
	}
	o->list[o->head + o->len++] = v;
}

static const char *choose(struct object *o, char *in)
{
	bool read = rng_below(&rng, 2);

	strcpy(in, "null");
	if (!strcmp(o->model, "counter")) {
		if (!read)
			strcpy(in, "1");
		return read ? "read" : "add";
	}
	if (!read)
		sprintf(in, "\"%d\"", ++o->next);
	if (!strcmp(o->model, "queue"))
		return read ? "dequeue" : "enqueue";
	if (!strcmp(o->model, "stack"))
		return read ? "pop" : "push";
	return read ? "get" : "put";
}

static void serve(struct object *o, const char *f, const char *in, char *out)
{
	int64_t v = in[0] == '"' ? atoll(in + 1) : 0;

	strcpy(out, "null");
	if (!strcmp(f, "get")) {
		if (o->value)
			sprintf(out, "\"%" PRId64 "\"", o->value);
		else
			strcpy(out, "\"\"");
	} else if (!strcmp(f, "put")) {
		o->value = v;
	} else if (!strcmp(f, "add")) {
		o->sum++;
	} else if (!strcmp(f, "read")) {
		sprintf(out, "%" PRId64, o->sum);
	} else if (!strcmp(f, "enqueue") || !strcmp(f, "push")) {
		push(o, v);
	} else if (!o->len) {
		strcpy(out, "\"\"");
	} else {
		v = o->list[!strcmp(f, "pop") ? o->head + o->len - 1 : o->head];
		o->head += !strcmp(f, "dequeue");
		o->len--;
		sprintf(out, "\"%" PRId64 "\"", v);
	}
}

static void objects(const char *model, int n, int clients, int unknown, bool stale)
{
	struct object o = {.model = model};
	struct pending *p = xnewn(struct pending, (size_t)clients);
	char (*in)[40] = xcalloc((size_t)n + 1, 40);
	const char **f = xnewn(const char *, (size_t)n + 1);
	char early[40] = "";
	int started = 0, done = 0, last_get = -1;
	int64_t t = 0;

	for (int i = 0; i < clients; i++)
		p[i].op = -1;
	/* Unknown writes hang from the beginning on and never return. */
	for (int i = 0; i < unknown; i++) {
		char v[40];
		sprintf(v, "\"u%d\"", i);
		event("invoke", clients + i, "put", v, n + i, ++t);
	}
	while (done < n) {
		int c = (int)rng_below(&rng, (uint64_t)clients);
		t++;
		if (p[c].op < 0) {
			if (started == n)
				continue;
			p[c].op = started++;
			f[p[c].op] = choose(&o, in[p[c].op]);
			p[c].applied = false;
			event("invoke", c, f[p[c].op], in[p[c].op], p[c].op, t);
		} else if (!p[c].applied) {
			serve(&o, f[p[c].op], in[p[c].op], p[c].out);
			p[c].applied = true;
			if (!strcmp(f[p[c].op], "get") && done > n / 4 && !early[0])
				strcpy(early, p[c].out);
		} else {
			bool get = !strcmp(f[p[c].op], "get");
			if (get)
				last_get = p[c].op;
			if (stale && get && done >= n - clients) /* a read at the end shows a value of the first quarter */
				strcpy(p[c].out, early);
			event("ok", c, f[p[c].op], p[c].out, p[c].op, t);
			p[c].op = -1;
			done++;
		}
	}
	(void)last_get;
	free(p);
	free(in);
	free(f);
	free(o.list);
}

/* The keys of transactions: each retires after PER_KEY writes. */
struct keys {
	int n, next, *name, *len;
	struct buf *lists;
};
enum { PER_KEY = 64 };

static void micro_operation(struct keys *x, const char *write, struct buf *asked, struct buf *given)
{
	int k = (int)rng_below(&rng, (uint64_t)x->n);
	const char *comma = asked->len ? "," : "";
	bool lists = *write == 'a';

	if (rng_below(&rng, 2)) {
		buf_addf(asked, "%s[\"r\",\"%d\",null]", comma, x->name[k]);
		if (lists)
			buf_addf(given, "%s[\"r\",\"%d\",[%s]]", comma, x->name[k], x->lists[k].len ? x->lists[k].data : "");
		else if (x->len[k])
			buf_addf(given, "%s[\"r\",\"%d\",%d]", comma, x->name[k], x->len[k]);
		else
			buf_addf(given, "%s[\"r\",\"%d\",null]", comma, x->name[k]);
		return;
	}
	if (x->len[k] == PER_KEY) {
		x->name[k] = x->next++;
		x->len[k] = 0;
		buf_reset(&x->lists[k]);
	}
	x->len[k]++;
	buf_addf(asked, "%s[\"%s\",\"%d\",%d]", comma, write, x->name[k], x->len[k]);
	buf_addf(given, "%s[\"%s\",\"%d\",%d]", comma, write, x->name[k], x->len[k]);
	buf_addf(&x->lists[k], "%s%d", x->len[k] > 1 ? "," : "", x->len[k]);
}

/* Serial execution of overlapping transactions. */
static void transactions(int n, int nkeys, const char *write, int most)
{
	enum { CLIENTS = 20 };
	struct keys x = {nkeys, nkeys, xnewn(int, (size_t)nkeys), xnewn(int, (size_t)nkeys), xnewn(struct buf, (size_t)nkeys)};
	struct buf asked[CLIENTS] = {0}, given[CLIENTS] = {0};
	int started = 0, done = 0;
	int id[CLIENTS];
	int64_t t = 0;

	for (int k = 0; k < nkeys; k++)
		x.name[k] = k;
	for (int c = 0; c < CLIENTS; c++)
		id[c] = -1;
	while (done < n) {
		int c = (int)rng_below(&rng, CLIENTS);
		t += 1000 + (int64_t)rng_below(&rng, 1000);
		if (id[c] >= 0) {
			printf("{\"type\":\"ok\",\"process\":%d,\"f\":\"txn\",\"value\":[%s],\"time\":%" PRId64 ",\"id\":%d}\n", c, given[c].data, t, id[c]);
			id[c] = -1;
			done++;
			continue;
		}
		if (started == n)
			continue;
		id[c] = started++;
		buf_reset(&asked[c]);
		buf_reset(&given[c]);
		for (int m = 1 + (int)rng_below(&rng, (uint64_t)most); m > 0; m--)
			micro_operation(&x, write, &asked[c], &given[c]);
		printf("{\"type\":\"invoke\",\"process\":%d,\"f\":\"txn\",\"value\":[%s],\"time\":%" PRId64 ",\"id\":%d}\n", c, asked[c].data, t, id[c]);
	}
}

static void log_operation(const char *f, int key, const char *input, const char *output)
{
	printf("{\"type\":\"invoke\",\"process\":0,\"f\":\"%s\",\"key\":\"%d\",\"value\":%s}\n", f, key, input);
	printf("{\"type\":\"ok\",\"process\":0,\"f\":\"%s\",\"key\":\"%d\",\"value\":%s}\n", f, key, output);
}

/* Each round sends up to 20 messages to one key, polls them, and commits and lists the last offset. */
static void log_history(int messages, int keys)
{
	int *next = xnewn(int, (size_t)keys);
	struct buf polled = {0};
	char from[16], message[16], offset[16];

	for (int sent = 0; sent < messages;) {
		const int key = (int)rng_below(&rng, (uint64_t)keys);

		snprintf(from, sizeof from, "%d", next[key]);
		buf_reset(&polled);
		for (int64_t n = rng_range(&rng, 1, 20); n && sent < messages; n--) {
			snprintf(message, sizeof message, "%d", ++sent);
			snprintf(offset, sizeof offset, "%d", next[key]++);
			log_operation("send", key, message, offset);
			buf_addf(&polled, "%c[%s,%s]", polled.len ? ',' : '[', offset, message);
		}
		buf_addc(&polled, ']');
		log_operation("poll", key, from, polled.data);
		log_operation("commit_offsets", key, offset, "null");
		log_operation("list_committed_offsets", key, "null", offset);
	}
	buf_clear(&polled);
	free(next);
}

int main(int argc, char **argv)
{
	static char out[1 << 20];

	setvbuf(stdout, out, _IOFBF, sizeof out);
	if (argc < 5)
		return 129;
	rng_init(&rng, strtoull(argv[argc - 1], NULL, 10), "checker_gen");
	if (!strcmp(argv[1], "register") && argc == 7)
		objects("kv", atoi(argv[2]), atoi(argv[3]), atoi(argv[4]), atoi(argv[5]) > 0);
	else if (!strcmp(argv[1], "list-append") || !strcmp(argv[1], "contended"))
		transactions(atoi(argv[2]), atoi(argv[3]), "append", strcmp(argv[1], "contended") ? 3 : 2);
	else if (!strcmp(argv[1], "log"))
		log_history(atoi(argv[2]), atoi(argv[3]));
	else if (!strcmp(argv[1], "rw-register"))
		transactions(atoi(argv[2]), atoi(argv[3]), "w", 3);
	else
		objects(argv[1], atoi(argv[2]), atoi(argv[3]), 0, false);
	return 0;
}

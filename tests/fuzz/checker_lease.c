/*
 * Leases against an oracle that knows nothing of intervals of time: it tries every order of a few operations and every
 * moment at which each may have taken effect, on a lock that is held until one number.
 *
 *     checker_lease [histories [seed]]
 *     checker_lease long OPERATIONS SEED    a correct history on standard output
 */
#include "base/buf.h"
#include "base/mem.h"
#include "base/rng.h"
#include "checker/registry.h"
#include "checker/search/parts.h"
#include "checker/search/search.h"
#include "tests/fuzz/left_out.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { OPS = 6, CLIENTS = 3, TTL_MAX = 6, HORIZON = 48, LONG_MAX = 200000 };
enum what { ACQUIRE, RENEW, RELEASE };

struct lease_op {
	enum what what;
	int client, ttl;
	int64_t call, at, ret; /* times */
	int called, returned;  /* positions in the file */
	bool unknown, applied, result;
};

struct lock {
	int owner; /* + 1; 0: nobody */
	int64_t until;
};

/* What happens at time t: true or false, as the operation's result. */
static bool serve(struct lock *l, const struct lease_op *o, int64_t t)
{
	bool held = l->owner && t < l->until, mine = held && l->owner == o->client + 1;

	if (o->what == ACQUIRE ? held && !mine : !mine)
		return false;
	*l = o->what == RELEASE ? (struct lock){0} : (struct lock){o->client + 1, t + o->ttl};
	return true;
}

/* ---- the oracle ---- */

struct oracle {
	struct lease_op op[OPS];
	int n;
	uint8_t seen[1 << OPS][CLIENTS + 1][HORIZON + TTL_MAX + 1][HORIZON + 1];
};

static bool free_to_go(const struct oracle *x, unsigned done, int i)
{
	for (int k = 0; k < x->n; k++)
		if (!(done >> k & 1) && !x->op[k].unknown && x->op[k].returned < x->op[i].called)
			return false;
	return !(done >> i & 1);
}

static bool possible(struct oracle *x, unsigned done, struct lock l, int64_t now)
{
	uint8_t *seen = &x->seen[done][l.owner][l.until][now];
	unsigned all = 0;

	for (int i = 0; i < x->n; i++)
		all |= x->op[i].unknown ? 0 : 1u << i;
	if ((done & all) == all)
		return true;
	if (*seen)
		return false;
	*seen = 1;
	for (int i = 0; i < x->n; i++) {
		const struct lease_op *o = &x->op[i];
		int64_t last = o->unknown ? HORIZON - TTL_MAX : o->ret;
		if (!free_to_go(x, done, i))
			continue;
		for (int64_t t = MAX(now, o->call); t <= last; t++) {
			struct lock next = l;
			bool result = serve(&next, o, t);
			if ((o->unknown || result == o->result) && possible(x, done | 1u << i, next, t))
				return true;
		}
	}
	return false;
}

/* ---- histories ---- */

static int by_moment(const void *a, const void *b)
{
	const struct lease_op *const *x = a, *const *y = b;

	return (*x)->at != (*y)->at ? ((*x)->at < (*y)->at ? -1 : 1) : *x < *y ? -1 : *x > *y;
}

/* Clients one operation after the other; the lock serves them in order of their moments. */
static void make(struct rng *r, struct lease_op *op, int n, double unknown)
{
	int64_t busy[CLIENTS] = {0};
	struct lease_op **by = xnewn(struct lease_op *, n);
	struct lock l = {0};

	for (int i = 0; i < n; i++) {
		struct lease_op *o = by[i] = &op[i];
		*o = (struct lease_op){.what = (enum what)rng_below(r, 3), .client = (int)rng_below(r, CLIENTS), .ttl = 1 + (int)rng_below(r, TTL_MAX)};
		o->call = busy[o->client] + (int64_t)rng_below(r, 4);
		o->at = o->call + (int64_t)rng_below(r, 4);
		o->ret = busy[o->client] = o->at + (int64_t)rng_below(r, 3);
		busy[o->client]++;
		o->unknown = (double)rng_below(r, 1000) < unknown * 1000;
		o->applied = !o->unknown || rng_below(r, 2);
	}
	qsort(by, (size_t)n, sizeof *by, by_moment);
	for (int i = 0; i < n; i++)
		if (by[i]->applied)
			by[i]->result = serve(&l, by[i], by[i]->at);
	free(by);
}

struct event {
	int64_t t;
	struct lease_op *o;
	bool end;
};

static int by_time(const void *a, const void *b)
{
	const struct event *x = a, *y = b;

	if (x->t != y->t)
		return x->t < y->t ? -1 : 1;
	return x->end != y->end ? x->end - y->end : x->o < y->o ? -1 : x->o > y->o; /* what is invoked at the same time overlaps */
}

static void write_text(struct lease_op *op, int n, struct buf *b)
{
	static const char *const names[] = {"acquire", "renew", "release"};
	struct event *ev = xnewn(struct event, 2 * (size_t)n);
	int k = 0;

	for (int i = 0; i < n; i++) {
		ev[k++] = (struct event){op[i].call, &op[i], false};
		if (!op[i].unknown)
			ev[k++] = (struct event){op[i].ret, &op[i], true};
	}
	qsort(ev, (size_t)k, sizeof *ev, by_time);
	buf_reset(b);
	for (int i = 0; i < k; i++) {
		struct lease_op *o = ev[i].o;
		*(ev[i].end ? &o->returned : &o->called) = i;
		buf_addf(b, "{\"type\":\"%s\",\"process\":%d,\"f\":\"%s\",\"id\":%d,\"time\":%" PRId64 ",\"value\":", ev[i].end ? "ok" : "invoke",
			 o->client, names[o->what], (int)(o - op), ev[i].t);
		if (ev[i].end)
			buf_addf(b, "%s}\n", o->result ? "true" : "false");
		else if (o->what == RELEASE)
			buf_adds(b, "null}\n");
		else
			buf_addf(b, "{\"ttl\":%d}}\n", o->ttl);
	}
	free(ev);
}

static enum verdict searched(const struct part *p)
{
	struct limits lim = {.configs = 10000000, .memory = 64 << 20};
	struct found f;
	enum verdict v;

	search(p, &lim, &f);
	v = f.verdict;
	found_clear(&f);
	return v;
}

static enum verdict checked(const struct buf *text)
{
	static uint64_t left_out;
	struct history h;
	struct parts ps;
	struct err e = {0};
	uint32_t line;
	enum verdict v;

	if (hist_parse(&h, "lease", xstrndup(text->data, text->len), text->len, FMT_AUTO, &e) ||
	    parts_build(&ps, &h, model_find("lease"), VAL_NONE, ORDER_REALTIME, &e, &line)) {
		printf("not ok - %s:\n%s", e.msg, text->data);
		exit(1);
	}
	v = searched(&ps.part[0]);
	if (v == LINEARIZABLE && !still_linearizable(&ps.part[0], searched, &left_out)) {
		printf("not ok - what may be left out was needed:\n%s", text->data);
		exit(1);
	}
	parts_clear(&ps);
	hist_clear(&h);
	return v;
}

static int print_long(int n, uint64_t seed)
{
	struct lease_op *op = xnewn(struct lease_op, n);
	struct buf text = {0};
	struct rng r;

	rng_init(&r, seed, "checker_lease");
	make(&r, op, n, 0.001);
	write_text(op, n, &text);
	fwrite(text.data, 1, text.len, stdout);
	buf_clear(&text);
	free(op);
	return 0;
}

int main(int argc, char **argv)
{
	static struct oracle x;
	uint64_t n = argc > 1 ? strtoull(argv[1], NULL, 10) : 20000, ok = 0, bad = 0;
	struct buf text = {0};
	struct rng r;

	if (argc == 4 && !strcmp(argv[1], "long"))
		return print_long(MIN(atoi(argv[2]), LONG_MAX), strtoull(argv[3], NULL, 10));
	rng_init(&r, argc > 2 ? strtoull(argv[2], NULL, 10) : 1, "checker_lease");
	for (uint64_t i = 0; i < n; i++) {
		enum verdict v, found;
		memset(&x, 0, sizeof x);
		x.n = 2 + (int)rng_below(&r, OPS - 1);
		make(&r, x.op, x.n, rng_below(&r, 3) ? 0 : 0.2);
		for (int times = (int)rng_below(&r, 3); times; times--)
			x.op[rng_below(&r, (uint64_t)x.n)].result ^= 1;
		write_text(x.op, x.n, &text);
		v = possible(&x, 0, (struct lock){0}, 0) ? LINEARIZABLE : NOT_LINEARIZABLE;
		found = checked(&text);
		if (found != v) {
			printf("not ok - the search says %s, the oracle %slinearizable:\n%s", found == LINEARIZABLE ? "linearizable" :
			       found == UNDECIDED ? "undecided" : "not linearizable", v == LINEARIZABLE ? "" : "not ", text.data);
			return 1;
		}
		ok += v == LINEARIZABLE;
		bad += v == NOT_LINEARIZABLE;
	}
	printf("# lease: %" PRIu64 " linearizable, %" PRIu64 " not\nok - %" PRIu64 " histories of leases, search and oracle of moments agree\n", ok,
	       bad, n);
	buf_clear(&text);
	return 0;
}

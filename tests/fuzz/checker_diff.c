/*
 * Differential test: random small histories of every model; the monitor, the search and the brute-force oracle must
 * agree, and every order that is claimed must replay. Prints how many histories were compared, by verdict.
 *
 * As a fuzzer (LLVMFuzzerTestOneInput) the input seeds the generator; with -DFUZZ_MAIN it is a program:
 *
 *     checker_diff [histories [seed]]
 */
#include "tests/fuzz/brute.h"
#include "tests/fuzz/generate.h"
#include "tests/fuzz/left_out.h"
#include "tests/fuzz/reasons.h"

#include "checker/history/reader.h"
#include "checker/registry.h"

static const char *const names[] = {
	"kv", "cas", "register", "cas-register", "kv-append", "append", "queue", "stack", "set", "counter", "deque",
	"priority-queue", "mutex", "owner-mutex", "reentrant-mutex", "fenced-mutex", "reentrant-fenced-mutex", "semaphore",
	"multi-register"};

static struct { uint64_t total, ok, bad, monitored, monitored_bad, undecided; } count[ARRAY_LEN(names)];
static uint64_t left_out, thinned, isolated, windows, reasons[WHY_BOTH + 1];

static void disagree(const char *what, const char *model, const struct buf *text)
{
	printf("not ok - %s (model %s):\n%s", what, model, text->data);
	exit(1);
}

/* A few operations that have no order, whatever was inside before: then all have none. */
static void look_at_windows(const struct part *p, enum verdict v, const struct buf *text)
{
	for (uint32_t i = 0; i < p->n; i++) {
		uint64_t visited = 0;
		if (p->ops[i].ret == NEVER || !window_fails(p, p->ops[i].ret, 1 + i % 4, 1000000, &visited))
			continue;
		windows++;
		if (v == LINEARIZABLE)
			disagree("a part of it has no order, whatever was before, and the oracle says linearizable", p->model->name, text);
	}
}

static void compare(const struct part *p, const struct buf *text, size_t k)
{
	struct limits lim = {.configs = 10000000, .memory = 64 << 20};
	struct found mon, sea;
	struct reason why;
	enum verdict v = brute_force(p);

	monitor(p, &mon, &why);
	if (mon.verdict != UNDECIDED) {
		count[k].monitored++;
		count[k].monitored_bad += mon.verdict == NOT_LINEARIZABLE;
	}
	if (mon.verdict == NOT_LINEARIZABLE && v != NOT_LINEARIZABLE)
		disagree("the monitor says not linearizable, the oracle linearizable", p->model->name, text);
	if (mon.verdict == LINEARIZABLE) {
		const char *wrong = verify_order(p, mon.order, mon.norder);
		if (wrong && !p->nedges)
			disagree(wrong, p->model->name, text);
		if (!wrong && v != LINEARIZABLE)
			disagree("the monitor's order replays, the oracle says not linearizable", p->model->name, text);
	}
	search(p, &lim, &sea);
	count[k].undecided += sea.verdict == UNDECIDED; /* every order of ten appends does not fit the small memory here */
	if (sea.verdict != v && sea.verdict != UNDECIDED)
		disagree(sea.verdict == LINEARIZABLE ? "the search says linearizable, the oracle not" :
		                                       "the search says not linearizable, the oracle does", p->model->name, text);
	if (sea.verdict == LINEARIZABLE && verify_order(p, sea.order, sea.norder))
		disagree(verify_order(p, sea.order, sea.norder), p->model->name, text);
	look_at_windows(p, v, text);
	count[k].total++;
	count[k].ok += v == LINEARIZABLE;
	count[k].bad += v == NOT_LINEARIZABLE;
	if (v == LINEARIZABLE && !still_linearizable(p, brute_force, &left_out))
		disagree("what may be left out was needed", p->model->name, text);
	if (v == NOT_LINEARIZABLE && !p->subs && !thinned_well(p, (uint32_t)(count[k].total % p->n), brute_force, &thinned))
		disagree("what is left among equal elements fails for another reason", p->model->name, text);
	if (v == NOT_LINEARIZABLE && count[k].bad % 4 == 0 && !isolated_well(p, brute_force, &isolated))
		disagree("what is left about one operation does not fail, or not for that alone", p->model->name, text);
	found_clear(&mon);
	found_clear(&sea);
}

static bool order_is_kept(const struct part *p, uint32_t kept)
{
	struct brute all, some;
	struct part sub;
	uint32_t map[32];
	bool keep[32], same = true;

	for (uint32_t i = 0; i < ARRAY_LEN(keep); i++)
		keep[i] = kept >> i & 1;
	part_sub(&sub, p, keep, map);
	brute_init(&all, p);
	brute_init(&some, &sub);
	for (uint32_t i = 0; i < sub.n; i++)
		for (uint32_t k = 0; k < sub.n; k++)
			same &= (some.before[i] >> k & 1) == (all.before[map[i]] >> map[k] & 1);
	machine_clear(&all.m);
	machine_clear(&some.m);
	part_sub_clear(&sub);
	return same;
}

/* All keys: the verdict, and that what is given as a smallest failing history fails. */
static void compare_all(const struct parts *ps, const struct buf *text)
{
	struct linear_options opt = {.configs = 10000000, .memory = 64 << 20, .explain = true};
	struct linear_result res;
	struct part all;
	enum verdict v = LINEARIZABLE;

	linear_check(ps, &opt, &res);
	linear_explain(&opt, &res);
	if (ps->global) {
		parts_product(ps, &all);
		v = brute_force(&all);
		if (v == NOT_LINEARIZABLE && !isolated_well(&all, brute_force, &isolated))
			disagree("what is left of all keys about one operation does not fail, or not for that alone", ps->model->name, text);
		if (!order_is_kept(&all, (uint32_t)hash_bytes(text->data, text->len, 0)))
			disagree("some operations are not ordered as they are among all", ps->model->name, text);
		free((void *)(uintptr_t)all.subs);
		part_clear(&all);
	}
	for (uint32_t k = 0; k < ps->n && !ps->global; k++)
		v = brute_force(&ps->part[k]) == NOT_LINEARIZABLE ? NOT_LINEARIZABLE : v;
	if (res.verdict != v && res.verdict != UNDECIDED)
		disagree(v == LINEARIZABLE ? "all keys fit together, the oracle says" : "all keys do not fit together, the oracle says",
		         ps->model->name, text);
	for (uint32_t k = 0; k <= ps->n; k++) {
		const struct part_result *p = k < ps->n ? &res.part[k] : &res.whole;
		struct part sub;
		bool *keep;
		if (p->verdict != NOT_LINEARIZABLE || !p->part)
			continue;
		keep = xcalloc(p->part->n + 1, 1);
		for (uint32_t i = 0; i < p->ncore; i++)
			keep[p->core[i]] = true;
		part_sub(&sub, p->part, keep, NULL);
		if (brute_force(&sub) != NOT_LINEARIZABLE)
			disagree("the smallest failing history does not fail", ps->model->name, text);
		part_sub_clear(&sub);
		free(keep);
		if (reason_wrong(p)) {
			printf("reason: %s\n", p->words.len ? p->words.data : "");
			disagree(reason_wrong(p), ps->model->name, text);
		}
		reasons[p->why.why]++;
	}
	linear_clear(&res);
}

/* A register is set back to what it holds by default: that stands in the place of one of the values, padded to its length. */
static void write_default(struct gen *g, struct buf *text)
{
	const char *value = strstr(g->model, "register") ? "null" : "\"\"  ";
	char was[] = "\"v1\"";

	if (!strstr(g->model, "register") && strcmp(g->model, "kv") && strcmp(g->model, "cas"))
		return;
	was[2] += (char)gen_below(g, 3);
	for (char *at = text->data; (at = strstr(at, was));)
		memcpy(at, value, strlen(was));
}

static void one(struct rng *r, struct buf *text, uint64_t i)
{
	size_t k = i % ARRAY_LEN(names);
	struct gen g = {.r = r, .model = names[k], .n = 2 + (int)rng_below(r, 9), .clients = 1 + (int)rng_below(r, 5),
	                .keys = 1, .unknown = (double)rng_below(r, 3) * 0.15, .spoil = 0.8};
	unsigned order = ORDER_REALTIME | ORDER_EXPLICIT;
	struct history h;
	struct parts ps;
	struct err e = {0};
	uint32_t line;
	val first = VAL_NONE;
	char initial[256];

	if (rng_below(r, 4) == 0 && model_find(g.model)->flags & M_KEYED)
		g.keys = 2 + (int)rng_below(r, 2);
	g.values = rng_below(r, 3) ? 0 : 1 + (int)rng_below(r, 3);
	if (rng_below(r, 5) == 0) {
		g.edges = 0.3;
		order = rng_below(r, 2) ? order : ORDER_EXPLICIT;
	} else if (rng_below(r, 8) == 0) {
		order = rng_below(r, 3) ? ORDER_PROCESS : ORDER_EXPLICIT;
	}
	g.first = rng_below(r, 6) ? 0 : 1 + (int)rng_below(r, 3);
	if (g.first && !gen_initial(&g, initial, sizeof initial))
		g.first = 0;
	gen_history(&g, text);
	if (!rng_below(r, 4))
		write_default(&g, text);
	if (hist_parse(&h, "fuzz", xstrndup(text->data, text->len), text->len, FMT_AUTO, &e))
		disagree(e.msg, g.model, text);
	if (g.first) {
		struct scan s = {.p = initial, .end = initial + strlen(initial), .text = initial, .name = "initial", .e = &e};
		if (json_read(&s, h.v, &first))
			disagree(e.msg, g.model, text);
	}
	if (parts_build(&ps, &h, model_find(g.model), first, order, &e, &line)) {
		if (!strstr(e.msg, "cycle")) /* edges that contradict real time are refused */
			disagree(e.msg, g.model, text);
	} else {
		for (uint32_t i = 0; i < ps.n; i++)
			compare(&ps.part[i], text, k);
		if (g.keys > 1 || rng_below(r, 4) == 0)
			compare_all(&ps, text);
	}
	parts_clear(&ps);
	hist_clear(&h);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n);
int LLVMFuzzerTestOneInput(const uint8_t *data, size_t n)
{
	struct buf text = {0};
	struct rng r;
	uint64_t seed = hash_bytes(data, n, 0);

	rng_init(&r, seed, "checker_diff");
	one(&r, &text, seed);
	buf_clear(&text);
	return 0;
}

#ifdef FUZZ_MAIN
int main(int argc, char **argv)
{
	uint64_t n = argc > 1 ? strtoull(argv[1], NULL, 10) : 200000, seed = argc > 2 ? strtoull(argv[2], NULL, 10) : 1;
	struct buf text = {0};
	struct rng r;
	uint64_t total = 0;

	rng_init(&r, seed, "checker_diff");
	for (uint64_t i = 0; i < n; i++)
		one(&r, &text, i);
	for (size_t k = 0; k < ARRAY_LEN(names); k++) {
		printf("# %-24s %8llu histories: %llu linearizable, %llu not; by monitor %llu, not %llu; search undecided %llu\n", names[k],
		       (unsigned long long)count[k].total, (unsigned long long)count[k].ok, (unsigned long long)count[k].bad,
		       (unsigned long long)count[k].monitored, (unsigned long long)count[k].monitored_bad, (unsigned long long)count[k].undecided);
		total += count[k].total;
	}
	printf("# reasons by kind:");
	for (size_t i = 0; i < ARRAY_LEN(reasons); i++)
		printf(" %llu", (unsigned long long)reasons[i]);
	printf("\n# %llu operations that may be left out of linearizable histories\n", (unsigned long long)left_out);
	printf("# %llu left out among equal elements of others\n", (unsigned long long)thinned);
	printf("# %llu left out by steps alone\n", (unsigned long long)isolated);
	printf("# %llu windows without an order\n", (unsigned long long)windows);
	printf("ok - %llu histories, monitor, search and oracle agree\n", (unsigned long long)total);
	buf_clear(&text);
	return 0;
}
#endif

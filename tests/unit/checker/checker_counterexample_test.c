/*
 * Seeded histories of a correct register, in which one read is then made stale. Each counterexample must fail by
 * itself. It must also pass once that read is taken out, or it fails only for what the checker has left out.
 */
#include "tests/unit/checker/checker_help.h"

#include "base/rng.h"

enum { SEEDS = 1500, OPS_MAX = 90 };

struct sample {
	char line[OPS_MAX][160];
	unsigned n, stale;
};

/* Operation i takes effect at the time 100 + 10 i. */
static void generate(struct sample *s, uint64_t seed)
{
	unsigned value = 0, overlap, write_percent, unknown_percent;
	struct rng rng;

	rng_init(&rng, seed, "history");
	s->n = 6 + rng_below(&rng, seed % 4 ? 20 : OPS_MAX - 6);
	s->stale = s->n - 1 - rng_below(&rng, s->n / 2);
	overlap = 1 + rng_below(&rng, 25);
	write_percent = 10 * rng_below(&rng, 3);
	unknown_percent = 10 * rng_below(&rng, 2);
	for (unsigned i = 0; i < s->n; i++) {
		const unsigned choice = rng_below(&rng, 100), start = 99 + 10 * i - rng_below(&rng, overlap);
		const unsigned end = 101 + 10 * i + rng_below(&rng, overlap);
		const char *status = rng_below(&rng, 100) < unknown_percent ? "info" : "ok";
		char op[80];

		if (i == s->stale)
			snprintf(op, sizeof op, "\"read\",\"output\":%u",
				 value - 1 - (unsigned)rng_below(&rng, MIN(value - 1, 6U)));
		else if (!i || choice < write_percent)
			snprintf(op, sizeof op, "\"write\",\"value\":%u,\"status\":\"%s\"", ++value, status);
		else if (choice >= 75 && value > 1)
			snprintf(op, sizeof op, "\"read\",\"output\":%u", value);
		else {
			snprintf(op, sizeof op, "\"cas\",\"value\":[%u,%u],\"status\":\"%s\"", value, value + 1,
				 status);
			value++;
		}
		snprintf(s->line[i], sizeof s->line[i], "{\"id\":%u,\"process\":%u,\"f\":%s,\"start\":%u,\"end\":%u}\n",
			 i, i, op, start, end);
	}
}

static void check_counterexample(const struct sample *s, const struct part_result *r)
{
	struct buf core = {0}, rest = {0};

	ENSURE(r->ncore);
	for (uint32_t i = 0; i < r->ncore; i++) {
		const unsigned id = (unsigned)op_of_lop(r->part, r->core[i])->id;

		buf_adds(&core, s->line[id]);
		buf_adds(&rest, id == s->stale ? "" : s->line[id]);
	}
	expect_verdict("cas-register", NULL, core.data, NOT_LINEARIZABLE);
	expect_verdict("cas-register", NULL, rest.data, LINEARIZABLE);
	assert_true(r->why.why == WHY_STALE || r->why.why == WHY_INTERLEAVED);
	buf_clear(&core);
	buf_clear(&rest);
}

static void a_counterexample_fails_by_itself_and_for_the_wrong_read(void **state)
{
	unsigned failing = 0;

	for (uint64_t seed = 1; seed <= SEEDS; seed++) {
		struct checked x = {.opt = CHECK_DEFAULTS};
		struct buf text = {0};
		struct sample s;

		generate(&s, seed);
		buf_adds(&text, "");
		for (unsigned i = 0; i < s.n; i++)
			buf_adds(&text, s.line[i]);
		x.opt.model = "cas-register";
		run_check(&x, text.data);
		if (x.failed)
			fail_msg("%s", x.e.msg);
		if (x.c.verdict == NOT_LINEARIZABLE) {
			check_counterexample(&s, &x.c.lin.part[0]);
			failing++;
		}
		end_check(&x);
		buf_clear(&text);
	}
	assert_true(failing > SEEDS / 2);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(a_counterexample_fails_by_itself_and_for_the_wrong_read)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

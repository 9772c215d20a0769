/* Chooses the tests, seed and order of each suite run, and which suite runs share a snapshot after loading. */
#include "search/flaky/pass.h"

#include "base/mem.h"
#include "run/observed.h"

#include <stdlib.h>

enum {
	SEED_LIMIT = 1000000,
	/*
	 * A fresh suite run uses no snapshot, and only it has its own date and order of files while it loads. The first
	 * FRESH_AT_FIRST are fresh, and then one in every FRESH_EVERY. That period is a prime, so these runs get every
	 * clock in turn.
	 */
	FRESH_AT_FIRST = 2,
	FRESH_AGAIN_AT = 17,
	FRESH_EVERY = 29,
};

static void choose_order(struct pass *pass)
{
	const unsigned flags = pass->batch->unit->flags;
	const struct variation v = {
		.number = pass->number, .can_order = flags & UNIT_ORDERS, .can_shuffle = flags & UNIT_SHUFFLES};
	struct candidate c = {.cfg.seed = pass->seed + pass->pass_seed,
			      .order = {.tests = pass->tests.v, .n = pass->tests.n}};

	dimensions_vary(pass->loop ? 0 : DIMENSION_ORDER, &v, &c);
	pass->shuffle = c.order.shuffle;
}

/*
 * Returns whether the suite run could change the test's result. A test that has always failed may yet pass in another
 * order, but a suite run with pass->loop keeps the user's order.
 */
static bool may_learn(const struct test_record *test, const struct pass *pass)
{
	return test_record_is_open(test) || test->nsubtests ||
	       (test->suspicion && !test_record_has_passed(test) && !test->needs_host && !pass->loop);
}

struct pass *pass_next(const struct suite *s, struct batch *batch, uint64_t most)
{
	const uint64_t ordinal = batch->earlier_passes + batch->passes;
	const uint64_t until_fresh = (FRESH_EVERY + FRESH_AGAIN_AT - ordinal % FRESH_EVERY) % FRESH_EVERY;
	struct pass *pass = xnew(struct pass);
	bool is_useful = false;

	*pass = (struct pass){.batch = batch,
			      .is_planned = true,
			      .number = batch->passes ? ordinal : 0,
			      .loop = batch->passes ? batch->loop : NULL,
			      .command_seed = s->seed,
			      .clock = batch->clock,
			      .epoch_s = batch->epoch_s};
	for (size_t i = 0; i < batch->tests.n; i++) {
		const struct test_record *test = suite_record(s, batch->tests.v[i]);

		if (test && (test->leaves_passes || test->abandoned_ms))
			continue;
		test_list_add(&pass->tests, batch->tests.v[i]);
		is_useful |= test && may_learn(test, pass);
		if (test)
			pass->command_seed = test_record_seed(test, pass->command_seed);
	}
	pass->seed = 1 + mix_text(mix_word(mix_text(pass->command_seed, pass->loop ? "loop" : "pass"), ordinal),
				  batch->unit->name) %
				 SEED_LIMIT;
	if (!is_useful) {
		free(pass->tests.v);
		free(pass);
		return NULL;
	}
	if (batch->shares_loading && batch->passes >= FRESH_AT_FIRST && until_fresh)
		pass->followers = MIN(until_fresh, most - batch->passes) - 1;
	pass->pass_seed = pass->followers > 0;
	choose_order(pass);
	batch->passes += 1 + pass->followers;
	return pass;
}

struct pass *pass_like(const struct pass *pass)
{
	struct pass *other = xnew(struct pass);

	*other = *pass;
	other->tests = other->started = (struct test_list){0};
	other->is_evidence = other->is_planned = false;
	other->followers = 0;
	return other;
}

struct pass *pass_follower(const struct pass *first, uint64_t n)
{
	struct pass *pass = pass_like(first);

	ENSURE(n && n <= first->followers);
	pass->number += n;
	pass->pass_seed += n;
	pass->shuffle = 0;
	for (size_t i = 0; i < first->tests.n; i++)
		test_list_add(&pass->tests, first->tests.v[i]);
	choose_order(pass);
	return pass;
}

void pass_return_numbers(const struct pass *first, uint64_t used)
{
	struct batch *batch = first->batch;

	if (first->is_planned && batch->earlier_passes + batch->passes == first->number + first->followers + 1)
		batch->passes -= first->followers + 1 - used;
}

void pass_set_loop(struct batch *batch, const json_t *loop)
{
	const uint64_t passes = batch->passes;

	batch->loop = loop;
	batch->passes = MAX(batch->other_passes, MIN(passes, (uint64_t)1));
	batch->other_passes = passes;
	if (!batch->first_was_cut)
		return;
	batch->passes = batch->other_passes = 0;
	batch->usual_ms = batch->clock.usual_ns = 0;
}

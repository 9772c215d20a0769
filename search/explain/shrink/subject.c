#include "search/explain/shrink/subject.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* ---- answers ---- */

enum { SAVED_ANSWER, SAVED_LOCATION, SAVED_TICKS };

/*
 * Returns an answer and its run's ticks as a new JSON array for the cache. A run can have very many ticks, so they
 * share one string.
 */
static json_t *save(enum answer answer, const struct run_result *res)
{
	struct buf ticks = {0};
	json_t *saved;

	for (size_t i = 0; i < ticks_count(&res->ticks); i++) {
		const struct tick t = ticks_at(&res->ticks, i);

		buf_addf(&ticks, " %" PRId64 " %" PRId64 " %" PRId32 " %" PRId32, t.id, t.at_ns, t.delay_ns, t.kind);
	}
	saved = json_pack("[i,o,s]", (int)answer, json_bytes(res->tick_location.data ?: "", res->tick_location.len),
			  ticks.data ?: "");
	buf_clear(&ticks);
	return saved;
}

static int64_t next_number(const char **text)
{
	char *end;
	const int64_t number = strtoll(*text, &end, 10);

	ENSURE(end > *text);
	*text = end;
	return number;
}

static enum answer restore(const json_t *saved, struct run_result *res)
{
	buf_adds(&res->tick_location, json_string_value(json_array_get(saved, SAVED_LOCATION)));
	for (const char *text = json_string_value(json_array_get(saved, SAVED_TICKS)); *text;) {
		struct tick t;

		t.id = next_number(&text);
		t.at_ns = next_number(&text);
		t.delay_ns = (int32_t)next_number(&text);
		t.kind = (int32_t)next_number(&text);
		buf_add(&res->ticks, &t, sizeof t);
	}
	return (enum answer)json_integer_value(json_array_get(saved, SAVED_ANSWER));
}

/*
 * Returns a hash of the candidate and its order of tests. It uses the addresses of the tests, which are the same in all
 * forks of one process.
 */
static uint64_t digest_of(const struct shrinker *s, const struct candidate *c)
{
	uint64_t digest = mix_word(mix_word(shrinker_digest(s, c), c->order.shuffle), c->order.serial);

	for (size_t i = 0; i < c->order.n; i++)
		digest = mix_word(digest, (uintptr_t)c->order.tests[i]);
	return digest;
}

/*
 * Returns how the candidate's run ends, from the cache or from a new run. A cached answer is charged too, so that the
 * result does not depend on where an earlier shrink was cut short.
 */
static enum answer ask(struct shrinker *s, const struct candidate *c, struct run_result *res)
{
	struct shrink_subject *subject = s->subject;
	enum answer answer;
	char key[17];

	if (subject->is_cut)
		return ANSWER_CUT;
	s->charged++;
	snprintf(key, sizeof key, "%016" PRIx64, digest_of(s, c));
	if (json_object_get(subject->answers, key))
		return restore(json_object_get(subject->answers, key), res);
	answer = shrinker_out_of_time(s) ? ANSWER_CUT : subject->run(subject->ctx, c, res);
	subject->is_cut = answer == ANSWER_CUT;
	if (!subject->is_cut) {
		s->runs++;
		json_object_set_new(subject->answers, key, save(answer, res));
	}
	return answer;
}

/* ---- candidates ---- */

static void set_best(struct shrinker *s, struct candidate c)
{
	const struct listed_test **tests = xnewn(const struct listed_test *, c.order.n);

	memcpy(tests, c.order.tests, c.order.n * sizeof(void *));
	ARRAY_APPEND(s->orders, s->norders, tests);
	s->best = c;
	s->best.order.tests = tests;
}

void subject_open(struct shrinker *s, struct shrink_subject *subject, const struct run_config *failed,
		  struct test_order order)
{
	struct candidate c = {.cfg = *failed, .plan = xnew(struct plan), .order = order};

	ENSURE(order.n && order.victim && json_is_object(subject->answers));
	ARRAY_APPEND(s->plans, s->nplans, c.plan);
	s->subject = subject;
	set_best(s, c);
}

enum answer subject_probe(struct shrinker *s, const struct candidate *c)
{
	struct run_result res = {0};
	const enum answer answer = ask(s, c, &res);

	run_result_clear(&res);
	return answer;
}

enum answer subject_try(struct shrinker *s, const struct candidate *c)
{
	struct run_result res = {0};
	const enum answer answer = ask(s, c, &res);

	if (answer == ANSWER_FAILS) {
		set_best(s, *c);
		s->accepted++;
		buf_clear(&s->ticks);
		s->ticks = res.ticks;
		res.ticks = (struct buf){0};
	}
	run_result_clear(&res);
	return answer;
}

bool subject_try_seeds(struct shrinker *s, struct candidate c, unsigned seeds)
{
	enum answer answer = ANSWER_PASSES;

	for (; seeds && (answer == ANSWER_PASSES || answer == ANSWER_OTHER); seeds--, c.cfg.seed++)
		answer = subject_try(s, &c);
	return answer == ANSWER_FAILS;
}

/* ---- the clock ---- */

static enum clock_answer probe_clock(void *ctx, const struct run_config *cfg, struct run_result *res)
{
	struct shrinker *s = ctx;
	struct candidate c = s->best;
	enum answer answer;

	c.cfg = *cfg;
	answer = ask(s, &c, res);
	if (answer == ANSWER_NONE || answer == ANSWER_CUT)
		return CLOCK_NO_BUDGET;
	return answer == ANSWER_FAILS ? CLOCK_FAILS : CLOCK_PASSES;
}

enum clock_need subject_explain_clock(struct shrinker *s, struct clock_search *search)
{
	ENSURE(s->accepted);
	return clock_explain(search, &(struct clock_prober){s, probe_clock}, &s->best.cfg, &s->ticks, &s->causes);
}

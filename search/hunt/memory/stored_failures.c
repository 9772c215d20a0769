#include "search/hunt/memory/stored_failures.h"

#include "base/env.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/config/switch_spec.h"
#include "trial/tally.h"

#include <inttypes.h>
#include <stdlib.h>

enum { PASSES_MAX = 3 /* passing hunts, after which a failure is forgotten */, NEARBY_RUNS = 4 };

/* ---- the user's limits ---- */

/* Returns a hash of the settings of -faults, without the plan and without the kinds that are no keys of `used`. */
static json_int_t digest_of_faults(const json_t *used, const struct hunt_context *h)
{
	json_t *faults = fault_config_json(&h->options->faults);
	json_int_t digest;
	char *text;

	json_object_del(faults, "plan");
	for (unsigned i = 0; i < fault_nkinds(); i++)
		if (!json_object_get(used, fault_kinds[i].name))
			json_object_del(faults, fault_kinds[i].name);
	text = json_dumps(faults, JSON_COMPACT);
	digest = (json_int_t)mix_text(0, text);
	free(text);
	json_decref(faults);
	return digest;
}

/*
 * Stores in the record's member "limits" which faults the options allow now, so that a later hunt can tell if they
 * still do. Its member "used" says for each kind of fault in the run whether it was allowed, because the setting of one
 * kind can exclude another.
 */
void record_add_limits(json_t *record, const struct hunt_context *h)
{
	const struct observed *seen = &h->profile.seen;
	json_t *kinds = json_object(), *used = json_object();
	struct recipe run = {0};

	recipe_from_json(&run, json_object_get(record, "trial") ?: record);
	plan_each(entry, &run.plan)
		for (unsigned i = 0; i < fault_nkinds(); i++)
			if (fault_spec_may_inject(&entry->spec, &fault_kinds[i]))
				json_object_set_new(used, fault_kinds[i].name,
						    json_boolean(profile_options_allow(&h->options->faults, i)));
	recipe_clear(&run);
	for (size_t i = 0; i < seen->run.nnodes; i++)
		json_object_set_new(kinds, seen->node[i].name, json_integer(kind_set_count(seen->node[i].kinds)));
	json_object_set_new(
		record, "limits",
		json_pack("{s:I, s:o, s:o}", "options", digest_of_faults(used, h), "used", used, "kinds", kinds));
}

bool record_is_within_limits(const json_t *record, const struct hunt_context *h)
{
	const json_t *limits = json_object_get(record, "limits"), *used = json_object_get(limits, "used");
	const struct observed *seen = &h->profile.seen;

	for (size_t i = 0; i < seen->run.nnodes; i++)
		if (kind_set_count(seen->node[i].kinds) <
		    json_number_at(json_object_get(limits, "kinds"), seen->node[i].name))
			return false;
	for (unsigned i = 0; i < fault_nkinds(); i++)
		if (json_flag_at(used, fault_kinds[i].name) && !profile_options_allow(&h->options->faults, i))
			return false;
	return !limits || json_number_at(limits, "options") == digest_of_faults(used, h);
}

/* ---- the records ---- */

void stored_failures_init(struct stored_failures *r, struct hunt_context *h)
{
	*r = (struct stored_failures){.h = h, .waiting = json_array(), .nearby = json_array()};
}

/*
 * Stores a failed run. The member "run" has the settings that followed from this hunt's first run, because the next
 * hunt's first run could lead to others.
 */
void stored_failures_keep(struct stored_failures *r, const struct trial *t)
{
	const struct recipe *recipe = t->user;
	json_t *record;

	if (!r->h->corpus || (recipe->record && !recipe->is_nearby))
		return;
	record = recipe_json(recipe);
	json_object_set_new(record, "run",
			    json_pack("{s:O*, s:b, s:b, s:I, s:o*}", "switches", t->cfg.switches, "runtime_hooks",
				      t->cfg.runtime_hooks, "throttle", t->cfg.throttle, "throttle_from_ns",
				      (json_int_t)t->cfg.throttle_from_ns, "vary", values_of(&t->cfg)));
	json_object_set_new(json_object_get(record, "run"), "age", values_of_doses(&t->cfg));
	if (r->h->corpus->tried)
		json_object_set_new(record, "passes", json_integer(0));
	if (!t->control)
		record_add_limits(record, r->h);
	corpus_add(r->h->corpus, FAILURE_RECORD, record);
}

static int64_t passes_of(const json_t *record)
{
	return MIN(json_count_at(record, "passes"), (int64_t)PASSES_MAX);
}

/*
 * Stores in how many hunts in a row the repetition of a stored failure has passed. At PASSES_MAX, it removes the
 * failure from the corpus.
 */
static void set_passes(struct stored_failures *r, json_t *record, int64_t passes)
{
	struct corpus *corpus = r->h->corpus;

	if (!corpus->tried || passes == passes_of(record))
		return;
	json_object_set_new(record, "passes", json_integer(passes));
	if (passes < PASSES_MAX)
		corpus_add(corpus, FAILURE_RECORD, json_copy(record));
	if (!corpus->error)
		corpus_remove(corpus, record);
}

/* Queues a stored failure. Those that have passed the fewest hunts since they failed go first. */
void stored_failures_load(struct stored_failures *r, json_t *record)
{
	size_t at = json_array_size(r->waiting);

	if (!record_is_within_limits(record, r->h)) {
		r->excluded++;
		return;
	}
	while (at && passes_of(json_array_get(r->waiting, at - 1)) > passes_of(record))
		at--;
	json_array_insert(r->waiting, at, record);
}

/* ---- the runs ---- */

bool stored_failures_take(struct stored_failures *r, struct recipe *t)
{
	json_t *list = json_array_size(r->waiting) || t->number % 2 ? r->waiting : r->nearby;

	for (; !t->record && json_array_size(list); json_array_remove(list, 0))
		if (recipe_from_json(t, json_array_get(list, 0)))
			t->record = recipe_hold(t, json_incref(json_array_get(list, 0)));
	if (!t->record)
		return false;
	recipe_repeat(t, t->seed, 0);
	t->is_nearby = list == r->nearby;
	if (t->is_nearby) /* its reseed must follow that of a shared start-up */
		plan_insert_reseed(&t->plan, t->plan.n, "nearby", 1 + rng_below(&r->h->rng, SEED_LIMIT),
				   1 + (json_count_at(json_object_get(t->options, "start"), "end_ns") % (INT64_MAX / 4)
						?: r->h->profile.seen.run.startup.time_ns));
	return true;
}

/* Gives the run the stored doses and values of -vary. A value that -vary no longer lists becomes the usual one. */
static void use_values(struct recipe *t, const json_t *run, struct run_config *cfg)
{
	static const char *const doses[] = {DOSE_VARIABLES};
	json_t *values = json_object(), *list;
	const json_t *stored = json_object_get(run, "vary"), *age = json_object_get(run, "age");
	const char *name;

	for (size_t i = 0; i < ARRAY_LEN(doses); i++)
		if (json_is_string(json_object_get(age, doses[i])) && !env_get((char *const *)cfg->env, doses[i]))
			json_object_set(values, doses[i], json_object_get(age, doses[i]));
	json_object_foreach(cfg->scenario->vary, name, list)
	{
		for (size_t i = 1; i < json_array_size(list); i++)
			if (json_equal(json_array_get(list, i), json_object_get(stored, name)))
				json_object_set(values, name, json_array_get(list, i));
	}
	if (json_object_size(values)) {
		t->values = values_env_make(cfg, values);
		values_env_use(&t->values, cfg);
	}
	json_decref(values);
}

void stored_failures_configure(struct recipe *t, struct run_config *cfg)
{
	json_t *run = json_object_get(t->record, "run"), *switches = json_object_get(run, "switches");

	if (!run)
		return;
	if (json_is_array(switches) && switches_check(switches, &(struct err){0}) == 0)
		cfg->switches = switches;
	cfg->runtime_hooks |= json_flag_at(run, "runtime_hooks");
	cfg->throttle = json_flag_at(run, "throttle");
	cfg->throttle_from_ns = json_count_at(run, "throttle_from_ns");
	use_values(t, run, cfg);
}

void stored_failures_settle(struct stored_failures *r, const struct trial *t)
{
	const struct recipe *recipe = t->user;
	const bool is_bad = outcome_is_bad(&t->res);

	if (!recipe->record || recipe->is_nearby || !recipe->applied)
		return;
	r->passed += outcome_of(&t->res) == OUTCOME_PASSED;
	for (int i = 0; !is_bad && r->h->corpus->tried && !passes_of(recipe->record) && i < NEARBY_RUNS; i++)
		json_array_append(r->nearby, recipe->record);
	if (outcome_of(&t->res) == OUTCOME_UNDECIDED)
		r->undecided++;
	else
		set_passes(r, recipe->record, is_bad && !t->known ? 0 : passes_of(recipe->record) + 1);
}

size_t stored_failures_open(const struct stored_failures *r)
{
	size_t n = 0;

	for (size_t i = 0; i < json_array_size(r->waiting) && r->h->corpus->tried; i++)
		n += json_object_get(json_array_get(r->waiting, i), "passes") &&
		     !passes_of(json_array_get(r->waiting, i));
	return n;
}

static void add_count(struct strvec *list, uint64_t n, const char *rest)
{
	if (n)
		strvec_addf(list, "%" PRIu64 " failed run%s of earlier hunts%s", n, n == 1 ? "" : "s", rest);
}

void stored_failures_describe(const struct stored_failures *r, struct hunt_scope *scope)
{
	add_count(&scope->tested, r->passed, ", again (simrun retest checks a fix more thoroughly)");
	add_count(&scope->untested, json_array_size(r->waiting), " (the hunt was too short)");
	add_count(&scope->untested, r->undecided, ", now without a verdict");
	add_count(&scope->untested, r->excluded, ", whose test allowed other faults (a new corpus forgets that)");
}

void stored_failures_clear(struct stored_failures *r)
{
	json_decref(r->waiting);
	json_decref(r->nearby);
}

#include "search/sweep/seed_list.h"

#include "base/mem.h"
#include "base/printable.h"
#include "engine/engine.h"
#include "report/text/status_line.h"
#include "run/vary/values.h"
#include "search/values/combinations.h"
#include "store/journal/journal.h"
#include "store/rundir/remember.h"
#include "store/rundir/rundir.h"

#include <inttypes.h>

struct sweep {
	struct engine en; /* the context of its sources */
	struct combinations combinations;
	struct values_env env[COMBINATIONS_MAX]; /* the environment of each combination taken; index 0 is unused */
	enum headway usual;
};

/*
 * Returns the index of the combination of -vary values that a seed runs with. Seeds take the combinations in turn, so a
 * seed has the same values in every sweep and shard.
 */
static uint64_t combination_of_seed(const struct sweep *sw, uint64_t seed)
{
	return (seed - 1) % sw->combinations.total;
}

static void give_values(struct sweep *sw, struct run_config *cfg)
{
	struct combinations *all = &sw->combinations;
	const uint64_t index = combination_of_seed(sw, cfg->seed);
	struct combination c;

	while (all->n <= index && combinations_propose(all, &c)) {
		json_t *values = combination_values(all, &c);

		sw->env[all->n] = values_env_make(&sw->en.o->cfg, values);
		combinations_take(all, &c);
		json_decref(values);
	}
	if (index)
		values_env_use(&sw->env[index], cfg);
}

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	struct engine *en = ctx;

	if (!seeds_next(&en->o->seeds, &t->cfg.seed))
		return SOURCE_END;
	give_values(container_of(en, struct sweep, en), &t->cfg);
	if (en->o->keep)
		t->dir = rundir_path(t->cfg.seed);
	return SOURCE_TRIAL;
}

static void result(void *ctx, struct trial *t)
{
	struct engine *en = ctx;
	struct err e = {0};
	bool says_nothing;

	if (t->cfg.env != en->o->cfg.env)
		combination_check_setup(&t->res, container_of(en, struct sweep, en)->usual);
	says_nothing = outcome_of(&t->res) == OUTCOME_UNDECIDED || t->res.cls == CLASS_HARNESS;
	if (en->o->remember && !says_nothing && remember_seed(en->o, t->cfg.seed, outcome_is_bad(&t->res), &e) < 0)
		reporter_message(&en->reporter, "%s", e.msg);
	if (!t->dir && reporter_is_culprit(&en->reporter, &t->res))
		t->dir = rundir_path(t->cfg.seed);
}

static void progress(void *ctx)
{
	const struct engine *en = ctx;
	const struct tally *tally = &en->tally;
	struct buf text = {0};

	if (!en->reporter.many)
		return;
	buf_addf(&text, "%" PRIu64, tally->done);
	if (tally->total != UINT64_MAX)
		buf_addf(&text, " of %" PRIu64, tally->total);
	buf_addf(&text, " seeds  %" PRIu64 " failed", tally_bad(tally));
	if (tally->gave_up)
		buf_addf(&text, "  %" PRIu64 " inconclusive", tally->gave_up);
	status_line_show(status_line_left(tally->elapsed_ms, en->o->for_s * 1000, tally->done, tally->total),
			 "%s  %.1f seeds/s", text.data, (double)tally->done * 1000 / (double)MAX(tally->elapsed_ms, 1));
	buf_clear(&text);
}

static enum source_answer next_control(void *ctx, uint64_t n, struct trial *t)
{
	const struct engine *en = ctx;

	t->cfg.seed = en->o->seeds.range[0].first;
	t->cfg.faults = NULL;
	t->cfg.pcap = NULL;
	return SOURCE_TRIAL;
}

static void usual_result(void *ctx, struct trial *t)
{
	container_of(ctx, struct sweep, en)->usual = headway_of(&t->res);
}

/*
 * Prepares a sweep with -vary by making one run with the default values and no faults. Only that run shows whether the
 * script reports the end of its set-up.
 */
static void prepare_values(struct engine *en)
{
	const struct source source = {
		.ctx = en, .count = 1, .next = next_control, .result = usual_result, .aside = true};

	if (!json_object_size(en->o->scenario.vary) || !en->reporter.many)
		return;
	value_counts_expect(&en->reporter.values, en->o->scenario.vary);
	engine_run(en, &source);
}

static int run_seeds(struct run_options *o, struct journal *journal)
{
	struct sweep sw = {0};
	struct engine *en = &sw.en;
	const struct source source = {.ctx = en,
				      .count = seeds_count(&o->seeds),
				      .next = next,
				      .result = result,
				      .progress = progress,
				      .stores = true,
				      .until_fail = o->until_fail,
				      .for_ms = o->for_s * 1000};
	int status;

	combinations_init(&sw.combinations, o->scenario.vary, 0);
	if (engine_open(en, o, o->parallel || source.count > 1 ? REPORT_SWEEP : REPORT_RUN) == 0) {
		en->tally.total = source.count;
		en->tally.needs_match = o->cfg.until_output;
		tally_expect(&en->tally, o, en->reporter.many);
		engine_keep_journal(en, journal);
		prepare_values(en);
		engine_run(en, &source);
	}
	status = engine_close(en);
	for (unsigned i = 0; i < sw.combinations.n; i++)
		values_env_clear(&sw.env[i]);
	combinations_clear(&sw.combinations);
	sweep_reraise(en->tally.signal);
	return status;
}

int seed_list_run(struct run_options *o)
{
	struct journal *journal = NULL;
	struct err e = {0};
	int status = STATUS_HARNESS;

	if ((o->shard.count && !(journal = journal_open(o, NULL, &e))) || (o->remember && remember_load(o, &e) < 0))
		printable_error(e.msg);
	else
		status = run_seeds(o, journal);
	journal_close(journal);
	return status;
}

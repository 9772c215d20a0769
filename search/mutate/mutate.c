#include "search/mutate/mutate.h"

#include "base/mem.h"
#include "base/printable.h"
#include "engine/engine.h"
#include "report/text/status_line.h"
#include "run/result.h"
#include "store/rundir/rundir.h"
#include "trial/reproduce.h"

#include <inttypes.h>
#include <string.h>

/* The sync operations that are disabled in turn. The first entry is the control, which disables nothing. */
static const struct mutation {
	const char *key, *what, *fault;
} mutations[] = {
	{"none", "nothing", NULL},
	{"files", "fsync of files", "fsync-lie:id=mutation,call=fsync+fdatasync+sync+syncfs,what=files"},
	{"directories", "fsync of directories", "fsync-lie:id=mutation,call=fsync+fdatasync,what=directories"},
	{"dsync", "O_DSYNC, O_SYNC, RWF_DSYNC",
	 "fsync-lie:id=mutation,call=write+pwrite64+writev+pwritev+pwritev2+sendfile+splice+copy_file_range,what=dsync"},
	{"mappings", "msync", "fsync-lie:id=mutation,call=msync,what=mappings"},
};

/* The runs of one mutation. */
struct round {
	struct engine *en;
	const struct mutation *mutation;
	struct seeds seeds; /* shares its ranges with the command's */
	uint64_t runs, count[OUTCOMES];
	uint64_t used, used_passed; /* runs that made the disabled syscall, and those of them that passed */
	uint64_t tested;            /* the runs in `used_passed` that had a power loss */
	uint64_t seed;              /* the lowest seed that failed, or else any that did not pass */
	struct buf why;             /* the description of that seed's outcome */
};

enum finding { NOTICED, NOT_NOTICED, UNDECIDED, NO_POWER_LOSS, NEVER_CALLED, FINDINGS };

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	struct round *r = ctx;
	const char *fault = r->mutation->fault;

	if (!seeds_next(&r->seeds, &t->cfg.seed) || (fault && trial_add_fault(t, fault, &r->en->e) < 0))
		return SOURCE_END;
	t->control = !fault;
	t->should_fail = fault;
	return SOURCE_TRIAL;
}

static bool had_power_loss(const struct plan *applied)
{
	plan_each(entry, applied)
		if (!strcmp(entry->spec.kind->name, "power") && entry->outcome.applied)
			return true;
	return false;
}

static void result(void *ctx, struct trial *t)
{
	struct round *r = ctx;
	const enum outcome outcome = outcome_of(&t->res);
	const bool had_failure = r->count[OUTCOME_FAILED];
	const bool used = r->mutation->fault && plan_had_effect(plan_lookup(trial_applied(t), "mutation"));

	gaps_remove(&t->res.gaps, GAP_IDLE_FAULT, "mutation"); /* a workload need not use every sync operation */
	r->runs++;
	r->count[outcome]++;
	r->used += used;
	r->used_passed += used && outcome == OUTCOME_PASSED;
	r->tested += used && outcome == OUTCOME_PASSED && had_power_loss(trial_applied(t));
	t->members = json_pack("{s:s, s:b}", "mutation", r->mutation->key, "mutated", used);
	if (r->en->o->keep)
		t->dir = xasprintf(RUNDIR_PARENT "/seed-%" PRIu64 ".mutation-%s", t->cfg.seed, r->mutation->key);
	repro_command(&t->command, r->en->o, t, (const char *const[]){r->mutation->fault, NULL});
	if (outcome == OUTCOME_PASSED || (had_failure && (outcome != OUTCOME_FAILED || r->seed < t->cfg.seed)))
		return;
	r->seed = t->cfg.seed;
	buf_reset(&r->why);
	if (groups_says_more(&t->res)) {
		buf_addf(&r->why, "%s: ", verdict_class_name(t->res.cls));
		find_heading_of_run(&t->res, &r->why);
	} else {
		outcome_describe(&t->res, &r->why);
	}
}

static void progress(void *ctx)
{
	const struct round *r = ctx;
	const struct engine *en = r->en;
	const uint64_t seeds = seeds_count(&en->o->seeds),
		       later = ARRAY_LEN(mutations) - (size_t)(r->mutation - mutations);
	const uint64_t at_most = seeds > UINT32_MAX ? 0 : en->tally.done + later * seeds - r->runs;

	status_line_show(status_line_left(en->tally.elapsed_ms, en->o->for_s * 1000, en->tally.done, at_most),
			 "%s: %" PRIu64 " seeds", r->mutation->what, r->runs);
}

/*
 * Runs up to `seeds` seeds with the sync operation of r->mutation disabled, and stops at the first failure. Returns
 * false if a signal or an error of simrun ended the runs. The caller clears r->why.
 */
static bool run_round(struct round *r, uint64_t seeds, int64_t for_ms)
{
	r->seeds = r->en->o->seeds;
	return engine_run(r->en, &(struct source){.ctx = r,
						  .count = seeds,
						  .next = next,
						  .result = result,
						  .progress = progress,
						  .stores = r->en->o->keep,
						  .until_fail = true,
						  .for_ms = for_ms});
}

/*
 * Runs the workload with no sync operation disabled. Returns the number of seeds to run with each operation disabled,
 * or 0 if these control runs were interrupted or did not pass, because the later runs would then show nothing.
 */
static uint64_t run_control(struct engine *en)
{
	struct round r = {.en = en, .mutation = mutations};
	/*
	 * The control gets an equal share of -for, because each mutation runs the same seeds and takes about as long.
	 */
	const int64_t for_ms = en->o->for_s * 1000 / (int64_t)ARRAY_LEN(mutations);
	const bool whole = run_round(&r, seeds_count(&en->o->seeds), for_ms);
	const bool usable = r.count[OUTCOME_PASSED] && !r.count[OUTCOME_FAILED] && !r.count[OUTCOME_ERROR];

	if (whole && usable) {
		reporter_say(&en->reporter, "  %-27s %" PRIu64 " seeds pass\n", mutations->what,
			     r.count[OUTCOME_PASSED]);
	} else if (whole) {
		const bool fails = r.count[OUTCOME_FAILED];

		reporter_message(&en->reporter, "the run %s without any mutation, with seed %" PRIu64 ": %s",
				 fails ? "fails" : "does not pass", r.seed, r.why.data);
		summary_add_test(&en->reporter.document, mutations->what, fails ? OUTCOME_FAILED : OUTCOME_ERROR,
				 "mutation", r.why.data);
		tally_worsen(&en->tally, STATUS_UNKNOWN);
	}
	buf_clear(&r.why);
	return whole && usable ? r.runs : 0;
}

/*
 * Returns whether the runs with one sync operation disabled have noticed that, or why they could not. Appends the text
 * for that operation's line of the report.
 */
static enum finding describe(const struct round *r, struct buf *out)
{
	if (r->count[OUTCOME_FAILED]) {
		buf_addf(out, "noticed in seed %" PRIu64 " (%" PRIu64 " seed%s tried): %s", r->seed, r->runs,
			 r->runs == 1 ? "" : "s", r->why.data);
		return NOTICED;
	}
	/* An error has ended the round before its last seed. */
	if (r->count[OUTCOME_ERROR] || !r->count[OUTCOME_PASSED] || (r->used && !r->used_passed)) {
		buf_addf(out, "no verdict (seed %" PRIu64 "): %s", r->seed, r->why.data);
		return UNDECIDED;
	}
	if (!r->used) {
		buf_adds(out, "never called");
		return NEVER_CALLED;
	}
	if (!r->tested) {
		buf_adds(out, "not tested: no seed that called it had a power loss");
		return NO_POWER_LOSS;
	}
	buf_addf(out, "NOT NOTICED in %" PRIu64 " seeds, of which %" PRIu64 " called it", r->runs, r->used);
	return NOT_NOTICED;
}

static enum finding report_round(const struct round *r)
{
	static const enum outcome as_test[FINDINGS] = {OUTCOME_PASSED, OUTCOME_FAILED, OUTCOME_ERROR, OUTCOME_ERROR,
						       OUTCOME_UNDECIDED};
	struct buf text = {0};
	const enum finding finding = describe(r, &text);

	reporter_say(&r->en->reporter, "  %-27s %s\n", r->mutation->what, text.data);
	summary_add_test(&r->en->reporter.document, r->mutation->what, as_test[finding], "mutation", text.data);
	buf_clear(&text);
	return finding;
}

static void conclude(struct engine *en, const unsigned found[FINDINGS])
{
	const struct console_form unknown = verdict_form("UNKNOWN ", STATUS_UNKNOWN);
	struct console_text line = {0};

	if (found[NOT_NOTICED]) {
		console_add(&line, verdict_form("FAIL ", STATUS_FAIL),
			    "%u way%s of losing data that this workload would not notice", found[NOT_NOTICED],
			    found[NOT_NOTICED] == 1 ? "" : "s");
		tally_worsen(&en->tally, STATUS_FAIL);
	} else if (found[NO_POWER_LOSS]) {
		console_add(&line, unknown,
			    "a disabled sync has no effect without a power loss; "
			    "raise the rate of power losses, or run more seeds");
		tally_worsen(&en->tally, STATUS_UNKNOWN);
	} else if (found[UNDECIDED] || !found[NOTICED]) {
		console_add(&line, unknown, "%s",
			    found[UNDECIDED] ? "the runs with a mutation reached no verdict"
					     : "nothing was mutated: no node makes a sync operation");
		tally_worsen(&en->tally, STATUS_UNKNOWN);
	} else if (tally_status(&en->tally) == STATUS_PASS) {
		console_add(&line, verdict_form("PASS ", STATUS_PASS),
			    "the workload notices each sync operation that is disabled");
	}
	reporter_say_text(&en->reporter, &line);
}

static void mutate(struct engine *en)
{
	unsigned found[FINDINGS] = {0};
	uint64_t seeds;
	bool whole;

	reporter_say(&en->reporter, "weakened:                     result of the runs (file system %s)\n",
		     disk_profile_name(en->o->cfg.disk));
	seeds = run_control(en);
	whole = seeds > 0;
	for (size_t i = 1; whole && i < ARRAY_LEN(mutations); i++) {
		struct round r = {.en = en, .mutation = &mutations[i]};

		whole = run_round(&r, seeds, 0);
		if (whole)
			found[report_round(&r)]++;
		buf_clear(&r.why);
	}
	if (whole)
		conclude(en, found);
}

static bool loses_power(const struct fault_config *c)
{
	const struct fault_kind *power = fault_kind_find("power", 5);

	for (size_t i = 0; i < c->plan.n; i++)
		if (c->plan.v[i].spec.kind == power)
			return true;
	return c->kind[power - fault_kinds].on || c->preset >= power->level;
}

int mutate_check(const struct run_options *o, struct err *e)
{
	if (!options_ask_for_faults(o) || !loses_power(o->cfg.faults))
		return err_set(e, 0, "mutations have no effect without power loss; add for example -faults +power");
	if (seeds_count(&o->seeds) == UINT64_MAX && !o->for_s)
		return err_set(e, 0, "the runs without a mutation would never end; give -seeds or -for");
	return 0;
}

int mutate_run(struct run_options *o)
{
	struct engine en;
	int status;

	if (engine_open(&en, o, REPORT_SEARCH) == 0) {
		en.tally.forgives_errors = true;
		en.reporter.own_cases = true;
		mutate(&en);
	}
	status = engine_close(&en);
	sweep_reraise(en.tally.signal);
	return status;
}

#include "search/hunt/hunt.h"

#include "base/mem.h"
#include "base/printable.h"
#include "engine/replay/add_conversation.h"
#include "engine/replay/control.h"
#include "report/text/unusual_output.h"
#include "run/config/paths.h"
#include "run/observed.h"
#include "run/result.h"
#include "run/result/idle_actions.h"
#include "run/result/setup.h"
#include "search/hunt/hunt_state.h"
#include "search/hunt/noise/noise.h"
#include "search/explain/runs.h"
#include "store/rundir/claim.h"
#include "store/pack/folder.h"
#include "store/rundir/bounds.h"
#include "store/rundir/run_list.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A shard reads the corpus at most once a second, and spends at most a twentieth of its time on that. */
enum { REFRESH_MS = 1000, REFRESH_COST_FACTOR = 20 };

/*
 * The further seeds to try if the run without faults fails. With these, a failure that half of all seeds show is taken
 * for a permanent one in 1 of 256 hunts.
 */
enum { OTHER_SEEDS = SEEDS_BEFORE_NOISE - 1 };

enum { TEST_NAME_MAX = 48 };

/* Lets a shard load what other shards have added to the corpus, if that is due. */
static void refresh(struct hunt *h, struct search *search)
{
	const int64_t start = sweep_now_ms();

	if (!h->journal || start < h->refresh_ms)
		return;
	search_refresh(search);
	h->refresh_ms = start + MAX((sweep_now_ms() - start) * REFRESH_COST_FACTOR, (int64_t)REFRESH_MS);
}

/*
 * Returns whether it is still open if faults should wait until a `simrun workload` in the test's script has finished
 * its set-up. It is open if no option has settled it. Only a run shows whether the script has such a workload.
 */
static bool may_wait_for_setup(const struct run_options *o)
{
	return !o->scenario.faults_after_setup && !o->scenario.templates.dir && !o->faults.plan.n;
}

/*
 * Returns whether the scenario declares a dependency. The first run then records its messages, which adds a third to
 * its cost. That pays because the finds of a dependency's client mostly have the first run's seed, and are compared
 * with it.
 */
static bool has_dependency(const struct scenario *sc)
{
	for (size_t i = 0; i < sc->n; i++)
		if (sc->program[i].service.settings.dependency)
			return true;
	return sc->dependencies.n > 0;
}

static size_t count_unaccepted_finds(const struct hunt *h)
{
	size_t count = 0;

	for (size_t i = 0; i < h->triage.finds.n; i++)
		count += !find_is_accepted(h->triage.finds.v[i]);
	return count;
}

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	struct hunt *h = ctx;
	struct search *search;

	if (h->baseline || queue_holds_search(&h->triage))
		return SOURCE_WAIT;
	if (h->en.tally.enough)
		return SOURCE_END;
	if (search_state(h->search) != SEARCH_READY)
		return search_state(h->search) == SEARCH_WAITS ? SOURCE_WAIT : SOURCE_END;
	search = turns_next(h->turns, count_unaccepted_finds(h), &t->cfg);
	refresh(h, search);
	search_count_finds(search, count_unaccepted_finds(h));
	search_use_job(search, h->en.lane);
	t->user = search_next(search, &t->cfg);
	t->run = ++h->triage.started;
	t->control = search_state(search) == SEARCH_WAITS;
	t->cfg.shows_early_deaths = t->run == 1 && !h->o->watcher && !h->o->run.quiet;
	t->cfg.brief_stacks &= !t->control; /* a control that fails is reported as it is, without a repetition */
	t->cfg.records_control = t->control && !h->o->watcher && has_dependency(&h->o->run.scenario);
	if (t->control && search == h->search && may_wait_for_setup(&h->o->run))
		t->cfg.stops_at_workload = true;
	t->confirm = t->may_be_cut = true;
	t->growth = ((const struct recipe *)t->user)->growth;
	t->records_find = t->control || !h->o->shrink_runs || t->cfg.until_output;
	t->deadline_ms = h->triage.deadline_ms;
	turns_configure(h->turns, t);
	costly_limit(&h->costly, &h->o->run, t);
	return SOURCE_TRIAL;
}

/* Appends "-NAME" with the end of a test's name, which tells tests apart best, in characters that need no quotes. */
static void add_test_name(struct buf *path, const char *test)
{
	buf_addc(path, '-');
	for (const char *c = test + strlen(test) - MIN(strlen(test), (size_t)TEST_NAME_MAX); *c; c++)
		if (isalnum((unsigned char)*c) || *c == '_')
			buf_addc(path, *c);
		else if (path->data[path->len - 1] != '-')
			buf_addc(path, '-');
}

char *hunt_unused_path(const char *test, uint32_t tag, uint64_t seed, uint64_t run, bool claims)
{
	struct buf first = {0};
	char *path;

	buf_adds(&first, RUNDIR_PARENT "/hunt");
	if (test)
		add_test_name(&first, test);
	if (tag)
		buf_addf(&first, "-%08" PRIx32, tag);
	buf_addf(&first, "-%" PRIu64 "-%" PRIu64, seed, run);
	path = xstrdup(first.data);
	for (unsigned n = 2; (claims && !claim_run_directory(path)) || !access(path, F_OK); n++) {
		free(path);
		path = xasprintf("%s-%u", first.data, n);
	}
	buf_clear(&first);
	return path;
}

/*
 * Returns a new path for the directory of this run. Tests that share their loading have one seed and may be hunted at
 * once, so their paths get a hash of the whole name.
 */
static char *unused_path(const struct hunt *h, const struct trial *t)
{
	const char *test = h->o->run.cfg.test;
	const bool may_be_stored = t->res.cls != CLASS_PASS || t->res.matched_output || h->o->run.keep;

	return hunt_unused_path(test, h->o->shares_loading ? (uint32_t)mix_text(0, test) : 0, h->seed, t->run,
				may_be_stored);
}

/* Removes the run's gaps about lose= in faults that the hunt has chosen, because the user has not asked for those. */
static void drop_gaps_of_own_faults(const struct plan *given, struct run_result *res)
{
	struct buf kept = {0};

	gaps_each(entry, &res->gaps)
		if (entry.gap != GAP_UNMATCHED_LOSS || plan_lookup(given, entry.subject))
			gap_add(&kept, entry.gap, entry.subject);
	buf_clear(&res->gaps);
	res->gaps = kept;
}

/*
 * Adds a warning to a passing run for each fault of -fault that had no effect, and for each action that did not
 * succeed. The supervisor cannot do that in a hunt, because it gets one plan with the user's faults and the hunt's.
 */
static void warn_of_idle_faults(const struct hunt *h, struct trial *t)
{
	const struct fault_config *given = &h->o->run.faults;
	struct plan applied;

	drop_gaps_of_own_faults(&given->plan, &t->res);
	if (!t->control && !h->o->focus)
		idle_actions_warn(h->o->run.scenario.actions, given, &t->res);
	if (!given->plan.n || given->is_plan || t->control || t->res.cls != CLASS_PASS)
		return;
	plan_from_result(&applied, &t->res.plan);
	plan_each(entry, &given->plan) {
		if (plan_had_effect(plan_lookup(&applied, entry->spec.id)) || !fault_spec_is_fault(&entry->spec))
			continue;
		gap_add(&t->res.gaps, GAP_IDLE_FAULT, entry->spec.id);
		gap_say(&t->res.warnings, GAP_IDLE_FAULT, entry->spec.id);
	}
	plan_clear(&applied);
}

/*
 * Adds the run that printed the line of -until-output as a find. It is not shrunk, because a shrunk run might not print
 * the line.
 */
static void add_match(struct hunt *h, struct trial *t, const char *dir)
{
	static char none[] = "";
	struct find *find = find_new(&(struct failure){.node = none, .text = none}, t, dir);

	find->matched = true;
	find_count(finds_append(&h->triage.finds, find), t->run);
	buf_reset(&t->command);
	folder_replay_command(&t->command, dir);
}

/*
 * Handles the passing run without faults: gives it to triage, which explains failures, and starts the measurements of
 * the runs' cost from it. It then prints how long that run took and how long the hunt will go on.
 */
static void begin_search(struct hunt *h, const struct trial *t)
{
	struct buf line = {0};

	if (turns_search_of(h->turns, t) != h->search) {
		/* Other values may make all runs much longer. Runs with large doses have a growth of their own. */
		if (t->growth <= 1)
			h->source.usual_ms = MAX(h->source.usual_ms, t->res.real_ms);
		return;
	}
	json_decref(h->usual_output);
	h->usual_output = usual_output_of(t->cfg.output_fd);
	triage_take_profile(&h->triage, &t->res);
	pace_begin(&h->pace, &h->o->run, &t->res, search_shares_startup(h->search), &line);
	if (!h->o->watcher && !h->o->run.quiet)
		reporter_message(&h->en.reporter, "%s", line.data);
	buf_clear(&line);
}

/*
 * Returns whether a failure of the run without faults is worth trying under other seeds. If another command, such as
 * `simrun flaky`, runs the hunt, even a failed set-up is, because that command must not say after one run that a test
 * always fails.
 */
static bool may_depend_on_seed(const struct hunt *h, const struct run_result *res)
{
	return verdict_status(res->cls) == STATUS_FAIL && !verdict_by_host(res) &&
	       (h->o->watcher || !setup_cannot_work(res));
}

/* Handles a finished run; this is the callback source.result(). */
static void result(void *ctx, struct trial *t)
{
	struct hunt *h = ctx;
	char *dir = unused_path(h, t);
	const struct recipe *recipe = t->user;

	/* Count the run. */
	turns_check_setup(h->turns, t);
	if (t->cfg.records_control)
		control_remember(h->controls, t);
	if (!t->control)
		pace_add(&h->pace, t, recipe->start.shared_calls > 0);
	warn_of_idle_faults(h, t);
	if (!h->o->watcher)
		reach_add_run(&h->en.reporter.reach, t);
	costly_learn(&h->costly, t, h->o->watcher ? NULL : dir); /* a watcher only counts unfinished runs */
	triage_count_run(&h->triage, t);
	if (!h->o->watcher)
		slow_recovery_learn(&h->slow_recovery, t, dir);
	/* Give a failure to triage and to the corpus. */
	if (outcome_is_bad(&t->res) && triage_add(&h->triage, t, dir) && search_profile(h->search))
		stored_failures_keep(search_stored_failures(h->search), t);
	if (t->res.cls == CLASS_PASS && !search_profile(h->search))
		memory_begin(&h->memory, &h->o->run, t);
	if (t->res.matched_output)
		add_match(h, t, dir);
	/*
	 * Let the search learn. If it has seen the recipe before, this run repeats a branch or finishes a costly run.
	 */
	if (recipe->applied) {
		search_learn_end(turns_search_of(h->turns, t), t->user, &t->res, trial_applied(t));
	} else if (turns_learn(h->turns, t)) {
		h->last_new_run = t->run;
		h->last_new_ms = h->en.tally.elapsed_ms;
	}
	memory_add_run(&h->memory, &t->res, h->en.tally.done);
	if (t->control && t->res.cls == CLASS_PASS)
		begin_search(h, t);
	/* Tell the engine what to report and to keep. */
	if (t->res.shutdown == SHUTDOWN_SKIPPED)
		t->members = json_pack("{s:b}", "skipped_shutdown", true);
	t->behaviours = turns_behaviours(h->turns);
	if (t->run == 1)
		h->source.usual_ms = h->triage.usual_ms = MAX(t->res.real_ms, 1);
	if (!t->dir && (t->res.matched_output || h->o->run.keep || search_state(h->search) == SEARCH_BASELINE))
		t->dir = xstrdup(dir);
	if (search_state(h->search) == SEARCH_BASELINE && !outcome_is_bad(&t->res) && !h->undecided.len)
		folder_replay_command(&h->undecided, dir);
	if (search_state(h->search) == SEARCH_BASELINE)
		h->baseline = may_depend_on_seed(h, &t->res) ? xstrdup(dir) : NULL;
	if (h->o->watcher && !h->o->watcher->run(h->o->watcher->ctx, t))
		h->en.tally.enough = true;
	free(dir);
}

/*
 * Lets the search learn from a run that was stopped for its cost or its time, before it is finished. Otherwise the
 * search would choose more such runs.
 */
static void set_aside(void *ctx, struct trial *t)
{
	turns_learn(((struct hunt *)ctx)->turns, t);
}

/*
 * Returns whether the next hunt could miss this failure, so that the corpus must keep it. A failure of the first run
 * counts if it may depend on the seed, because the next hunt has another. Shards and suites keep their seeds.
 */
static bool next_hunt_may_miss(const struct hunt *h, const struct trial *t)
{
	return search_profile(h->search) || (h->memory.corpus.tried && may_depend_on_seed(h, &t->res) &&
					     (h->flaky.len || h->other_seeds < OTHER_SEEDS));
}

static void release(void *ctx, struct trial *t)
{
	struct hunt *h = ctx;
	struct search *search = turns_search_of(h->turns, t);

	for (size_t i = 0; t->kept && !t->known && i < h->triage.finds.n; i++)
		if (h->triage.finds.v[i]->index == t->index && next_hunt_may_miss(h, t))
			stored_failures_keep(search_stored_failures(h->search),
					     t); /* one symptom can have several causes */
	stored_failures_settle(search_stored_failures(search), t);
	search_release(search, t->user);
}

/* ---- explaining ---- */

/* Returns whether the hunt may start another run. It also notes in the tally if the time is over. */
static bool may_go_on(struct hunt *h)
{
	struct tally *tally = &h->en.tally;

	if (tally->signal || *h->en.e.msg || tally->found || tally->enough || journal_failed(h->journal) ||
	    h->triage.started >= tally->total)
		return false;
	tally->time_over |= h->o->run.for_s &&
			    (tally->elapsed_ms >= h->source.for_ms || deadline_has_passed(h->triage.deadline_ms));
	return !tally->time_over;
}

/*
 * Runs without faults under further seeds until one passes, and restarts the search from that. A failure without faults
 * may depend on the schedule.
 */
static void try_other_seeds(struct hunt *h)
{
	while (!h->flaky.len && h->other_seeds < OTHER_SEEDS && may_go_on(h)) {
		const uint64_t seed = h->seed + ++h->other_seeds;

		if (!triage_passes_with_seed(&h->triage, h->baseline, seed)) {
			h->other_seeds -= deadline_has_passed(h->triage.deadline_ms); /* the deadline may have cut it */
			continue;
		}
		buf_addf(&h->flaky,
			 "run %" PRIu64 " fails without faults, but passes with seed %" PRIu64
			 ": it depends on thread order, random numbers or its start time\n",
			 h->triage.started, seed);
		search_retry(h->search, seed);
	}
}

/*
 * Tries whether a test that failed under all seeds passes with short delays. Such a pass shows that it is flaky. The
 * search does not go on from it, because it needs a plain run.
 */
static void try_other_timing(struct hunt *h)
{
	struct probe_request request = {.dir = h->baseline, .has_seed = true, .sched = h->o->run.cfg.sched};

	for (unsigned n = 0; !h->flaky.len && may_go_on(h) && (request.switches = noise_for_passing(h->o, n)); n++) {
		request.seed = h->seed + ++h->other_seeds;
		if (triage_passes(&h->triage, request))
			buf_adds(&h->flaky, "it passes with short delays\n");
		json_decref(request.switches);
	}
}

/*
 * Replays the run of a find that was not shrunk, to store the messages between its nodes in its run directory. A run
 * that the host's time limit has ended gets only its last messages, because a whole replay would take as long again.
 */
static void add_conversation(struct hunt *h, struct find *find)
{
	const bool repeats = find->matched || (verdict_status(find->record.failure.cls) == STATUS_FAIL &&
					       find->record.failure.cls != CLASS_LIMIT);
	const bool timed_out = find->record.failure.cls == CLASS_TIMEOUT;

	if ((!repeats && !timed_out) || !find->record.dir || find->record.shrunk || find->pin || h->en.tally.signal)
		return;
	h->en.tally.signal =
		timed_out ? replay_add_last_messages(find->record.dir, h->triage.deadline_ms)
			  : replay_add_conversation(find->record.dir, verdict_is_stuck(find->record.failure.cls),
						    h->triage.deadline_ms);
	find_quote_faults(&find->record);
}

/*
 * Compares each find's messages with those of a run without faults. This waits until the end of the hunt, because a
 * find may still get another run before. Finds with the same seed share one such run.
 */
static void compare_conversations(struct hunt *h)
{
	const int64_t began_ms = sweep_now_ms(), timeout_s = engine_time_limit_s(&h->o->run, h->source.usual_ms);
	int64_t spent_ms;

	for (size_t i = 0; i < h->triage.finds.n; i++) {
		struct find *find = h->triage.finds.v[i];

		if (!find->record.dir || find_is_accepted(find) || !control_is_needed(find->record.dir))
			continue;
		if (!h->en.tally.signal)
			h->en.tally.signal =
				control_compare_dir(find->record.dir, timeout_s, h->triage.deadline_ms, h->controls);
		if (control_is_needed(find->record.dir))
			console_say(
				&h->en.reporter.document.part[PART_NOTES],
				"the messages of %s are not compared with a run without faults; simrun shrink does that\n",
				find->record.dir);
	}
	spent_ms = sweep_now_ms() - began_ms;
	h->en.tally.elapsed_ms += spent_ms;
	h->en.held_ms += spent_ms;
}

/* Tries a failed run without faults under other seeds. It runs as a side job. */
static void retry_baseline(void *ctx)
{
	struct hunt *h = ctx;

	try_other_seeds(h);
	if (h->o->aim)
		try_other_timing(h);
	free(h->baseline);
	h->baseline = NULL;
	h->chore = NULL;
}

/* Stores the messages of the next find. It runs as a side job. */
static void complete_find(void *ctx)
{
	struct hunt *h = ctx;

	add_conversation(h, h->triage.finds.v[h->completed++]);
	h->chore = NULL;
}

/* Chooses the next work beside the search; this is the callback source.side_job(). The hunt's own work goes first. */
static struct side_job *side_job(void *ctx, bool is_last)
{
	struct hunt *h = ctx;
	struct side_job *job;

	hunt_watch(h);
	h->triage.search_ended = search_state(h->search) == SEARCH_BASELINE && !h->baseline;
	if (!h->chore && h->baseline)
		h->chore = side_job_new(retry_baseline, h);
	else if (!h->chore && h->completed < h->triage.finds.n)
		h->chore = side_job_new(complete_find, h);
	if (h->chore)
		h->triage.current = NULL;
	job = h->chore ?: queue_choose(&h->triage, is_last);
	if (job)
		h->explained_ms = h->en.tally.elapsed_ms;
	return job;
}

static bool knows(void *ctx, const struct run_result *res)
{
	return finds_know(&((struct hunt *)ctx)->triage.finds, res);
}

/* ---- the whole ---- */

/*
 * Opens the journal if the hunt is a shard, and gives it its own seed. The first shard keeps the seed of the command.
 * Returns 0, or -1 with *e.
 */
static int open_shard(struct hunt *h, struct err *e)
{
	struct run_options *o = &h->o->run;
	struct rng rng;

	if (!o->shard.count)
		return 0;
	h->journal = journal_open(
		o, json_pack("{s:o, s:I}", "seed", json_seed(h->seed), "feedback", (json_int_t)h->o->feedback), e);
	rng_init(&rng, h->seed, "shards");
	if (o->shard.number > 1)
		h->seed = rng_below(&rng, SEED_LIMIT) + o->shard.number;
	return h->journal ? 0 : -1;
}

static int open_memory(struct hunt *h, struct err *e)
{
	char *shared = h->journal ? xasprintf("%s/corpus", journal_directory(h->journal)) : NULL;
	const int rc = memory_open(&h->memory, h->o, shared, &h->seed, e);

	free(shared);
	return rc;
}

static int hunt(struct hunt *h)
{
	struct run_options *o = &h->o->run;
	struct corpus *corpus = h->memory.corpus.path ? &h->memory.corpus : NULL;
	sigset_t held, old_mask;
	int status;

	if (engine_open(&h->en, o, REPORT_HUNT) < 0)
		return engine_close(&h->en);
	/* After the last run, Ctrl-C would otherwise end the hunt without its finds. */
	sweep_hold_interrupts(&held, &old_mask);
	h->source = (struct source){.ctx = h,
				    .next = next,
				    .result = result,
				    .release = release,
				    .progress = hunt_show_progress,
				    .side_job = side_job,
				    .knows = knows,
				    .set_aside = set_aside,
				    .count = seeds_count(&o->seeds),
				    .for_ms = o->for_s * 1000,
				    .stores = true,
				    .warms_lanes = true,
				    .keeps_snapshots = h->o->shares_loading,
				    .until_fail = o->until_fail,
				    .outlasts_unclear = true};
	h->en.more_tests = h->o->shares_loading;
	h->en.reporter.announces_page = !h->o->watcher;
	if (h->o->watcher) /* the watcher's command prints the verdict */
		h->en.reporter.last_line.out = NULL;
	h->en.tally.total = h->source.count;
	h->en.tally.needs_match = o->cfg.until_output;
	tally_expect(&h->en.tally, o, true);
	if (h->o->watcher && !options_ask_for_faults(o)) /* few tests of a suite last long enough for a fault */
		h->en.tally.wants_faults = FAULTS_UNWANTED;
	h->search = search_new(h->o, h->seed, corpus);
	engine_keep_journal(&h->en, h->journal);
	search_avoid(h->search, &h->triage.avoidance);
	h->turns = turns_new(h->o, h->seed, h->search, corpus, &h->triage.avoidance, &h->en.reporter.values);
	hunt_announce_preset(h);
	hunt_begin_watch(h);
	engine_run(&h->en, &h->source);
	compare_conversations(h);
	hunt_conclude(h);
	turns_free(h->turns);
	search_free(h->search);
	status = engine_close(&h->en);
	fflush(NULL);
	sigprocmask(SIG_SETMASK, &old_mask, NULL);
	return status;
}

int hunt_run(struct hunt_options *o)
{
	struct hunt h = {.o = o, .controls = json_object()};
	struct err e = {0};
	int status = STATUS_HARNESS;

	seeds_next(&o->run.seeds, &h.seed);
	seeds_set(&o->run.seeds, 1,
		  o->run.max_runs ? o->run.max_runs : UINT64_MAX); /* so that shards divide the runs */
	bounds_record(&o->run, o->max_stall_ns);
	h.triage = (struct triage){.o = o, .en = &h.en};
	if (run_list_check_writable(&e) < 0 || triage_open(&h.triage, &e) < 0 || open_shard(&h, &e) < 0 ||
	    open_memory(&h, &e) < 0)
		printable_error(e.msg);
	else
		status = hunt(&h);
	triage_clear(&h.triage);
	json_decref(h.controls);
	json_decref(h.usual_output);
	json_decref(o->run.bounds);
	o->run.bounds = NULL;
	strvec_clear(&h.costly.listed);
	slow_recovery_clear(&h.slow_recovery);
	buf_clear(&h.flaky);
	buf_clear(&h.undecided);
	memory_close(&h.memory);
	journal_close(h.journal);
	sweep_reraise(h.en.tally.signal);
	return status;
}

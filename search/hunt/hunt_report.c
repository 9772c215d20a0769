/* What a hunt says while it runs, and at its end. */
#include "search/hunt/hunt_state.h"

#include "base/mem.h"
#include "report/page/page_find.h"
#include "report/text/status_line.h"
#include "search/hunt/advice/next_hunt.h"
#include "search/hunt/faults/fault_scope.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

enum { LONG_FIRST_RUN_MS = 3000, LONG_LAST_RUN_MS = 10000, FEW_RUNS = 20 };

void hunt_announce_preset(struct hunt *h)
{
	const struct fault_config *faults = &h->o->run.faults;
	struct buf kinds = {0};

	if (faults->preset != LEVEL_NONE && !h->o->watcher && !h->o->run.quiet)
		fault_scope_left_out(faults, false, &kinds);
	if (kinds.len)
		reporter_message(&h->en.reporter, "the preset %s leaves out %s%s", fault_level_name(faults->preset),
				 kinds.data,
				 faults->preset == LEVEL_MILD
					 ? ""
					 : "; without a preset, -faults +KIND adds a kind and removes none");
	buf_clear(&kinds);
}

/*
 * Returns whether to warn now that a run is taking long, and then sets *has_warned. That happens once, when a hunt with
 * -for has lasted `at_ms`, unless it is quiet. Without the warning, the hunt would seem to hang.
 */
static bool take_warning(const struct hunt *h, bool *has_warned, int64_t at_ms)
{
	if (*has_warned || h->o->watcher || h->o->run.quiet || !h->source.for_ms || h->en.tally.elapsed_ms < at_ms)
		return false;
	return *has_warned = true;
}

/*
 * Warns once if the run without faults outlasts -for. The usual cause is a script that waits without a deadline for a
 * server that has not started.
 */
static void warn_of_long_first_run(struct hunt *h)
{
	if (!take_warning(h, &h->warned_of_first_run, MAX(h->source.for_ms, (int64_t)LONG_FIRST_RUN_MS)))
		return;
	reporter_message(&h->en.reporter,
			 "the run without faults outlasts -for, and may go on until -timeout %" PRId64
			 "s; to see its output, run the test with simrun -faults none",
			 h->o->run.cfg.timeout_s);
}

static void warn_of_long_last_run(struct hunt *h)
{
	const int64_t since_ms = MAX(h->source.for_ms, h->explained_ms);

	if (!take_warning(h, &h->warned_of_last_run, since_ms + MAX(2 * h->source.usual_ms, (int64_t)LONG_LAST_RUN_MS)))
		return;
	reporter_message(&h->en.reporter,
			 "a run outlasts -for, and may take %" PRId64
			 " s; Ctrl-C shows where it waits, and a lower -timeout makes it a find sooner",
			 engine_time_limit_s(&h->o->run, h->source.usual_ms));
}

/*
 * Appends which failure is being examined or shrunk, for the status line. The symptom comes last, because a terminal
 * cuts the line. If standard error is no terminal, the symptom is left to the final report.
 */
static void describe_explaining(const struct exam *x, struct buf *out)
{
	if (!isatty(STDERR_FILENO)) {
		buf_adds(out, "a failure, by repeating its run with simpler faults");
		return;
	}
	if (!x->shrinking) {
		buf_addf(out, "run %" PRIu64 ": ", x->t->run);
		find_heading_of_run(&x->t->res, out);
		return;
	}
	buf_addf(out, "(try %" PRIu64, x->progress.runs + 1);
	if (x->progress.recorded_faults)
		buf_addf(out, ", %zu/%zu faults", x->progress.faults, x->progress.recorded_faults);
	buf_adds(out, ") ");
	find_heading(&x->shrinking->record.failure, false, out);
}

/* Returns the examination to show in the status line: the one whose turn it is, or else one that has begun; or NULL. */
static const struct exam *shown_exam(const struct triage *tr)
{
	for (size_t i = 0; !tr->current && i < tr->nexams; i++)
		if (tr->exams[i]->job)
			return tr->exams[i];
	return tr->current;
}

void hunt_describe_cost(struct hunt *h)
{
	h->en.reporter.document.page.search_us = h->en.searching.cost_us;
	h->en.reporter.document.page.explaining_us = h->en.explaining.cost_us;
}

static unsigned search_percent(const struct hunt *h)
{
	return document_search_percent(h->en.searching.cost_us, h->en.explaining.cost_us);
}

/* Appends the counts of the progress line. They include the failed runs that wait to be confirmed or explained. */
static void add_counts(const struct hunt *h, struct buf *out)
{
	const struct triage *tr = &h->triage;
	const size_t finds = finds_failures(&tr->finds);
	uint64_t waiting = 0, runs, failed;

	for (size_t i = 0; i < tr->nexams; i++)
		waiting += tr->exams[i]->t->postponed;
	runs = h->en.tally.done + waiting;
	failed = tally_bad(&h->en.tally) + waiting;
	buf_addf(out, "%" PRIu64 " run%s", runs, runs == 1 ? "" : "s");
	buf_addf(out, "  %" PRIu64 " failed", failed);
	if (finds > 1)
		buf_addf(out, "  %zu distinct failures", finds);
	if (h->en.explaining.runs)
		buf_addf(out, "  search %u%%", search_percent(h));
}

/* Shows the status line. Only -for gives it a countdown, because an estimate from -runs would rise with every find. */
void hunt_show_progress(void *ctx)
{
	struct hunt *h = ctx;
	const struct tally *tally = &h->en.tally;
	const int64_t left_ms = status_line_left(tally->elapsed_ms, h->source.for_ms, 0, 0);
	struct buf text = {0};

	hunt_watch(h);
	if (h->baseline) {
		buf_addf(&text, "the run without faults fails; trying seed %" PRIu64, h->seed + h->other_seeds);
	} else if (shown_exam(&h->triage)) {
		add_counts(h, &text);
		buf_adds(&text, "  explaining ");
		describe_explaining(shown_exam(&h->triage), &text);
	} else if (!tally->done) {
		warn_of_long_first_run(h);
		buf_adds(&text, "profiling a run without faults");
	} else {
		if (!h->chore)
			warn_of_long_last_run(h);
		add_counts(h, &text);
		buf_addf(&text, "  last saw new behaviour %" PRId64 " s ago",
			 (tally->elapsed_ms - h->last_new_ms) / 1000);
	}
	status_line_show(left_ms, "%s", text.data);
	buf_clear(&text);
}

static void add_phrases(struct console_text *out, const char *heading, const struct strvec *phrases)
{
	if (phrases->n)
		console_say(out, "%s:", heading);
	for (size_t i = 0; i < phrases->n; i++)
		console_say(out, "  %s", phrases->v[i]);
}

/* Gives the report what the hunt has and has not tested, and appends the notes on its search to `out`. */
static void describe_search(struct hunt *h, struct reporter *r, struct buf *out)
{
	struct console_text *lists = &r->document.part[PART_LISTS];
	const struct tally *tally = &h->en.tally;
	const bool verbose = h->o->run.cfg.verbose;
	const bool learns = !tally_bad(tally) && h->last_new_run * 10 > tally->done * 9;
	struct hunt_scope scope = {.requests = &r->reach.requests};

	buf_add(out, h->flaky.data, h->flaky.len);
	costly_describe(&h->costly, &scope.untested);
	search_describe(h->search, &scope);
	turns_conclude(h->turns, &scope);
	h->walk = scope.walk;
	if (scope.note)
		strvec_addf(&r->pass.notes, "not tested: %s", scope.note);
	r->document.tested = scope.tested;
	r->document.untested = scope.untested;
	r->pass.outage = scope.outage;
	r->pass.explored = scope.explored;
	r->pass.switch_runs = scope.switch_runs;
	r->pass.aged_runs = scope.aged_runs;
	if (verbose || !tally_bad(tally)) {
		add_phrases(lists, "tested", &scope.tested);
		add_phrases(lists, "not tested", &scope.untested);
	} else {
		for (size_t i = 0; i < scope.opaque.n; i++)
			console_say(lists, "not tested, among other things: %s", scope.opaque.v[i]);
	}
	r->pass.blocked = scope.opaque;
	if (scope.blocked)
		strvec_add(&r->pass.blocked, scope.blocked);
	if (!h->o->watcher) /* the command of a suite's test does not work alone */
		r->pass.next_reason = next_hunt_command(
			h->o, &r->faults, learns || tally->done < FEW_RUNS || explored_is_thin(&scope.explored),
			&r->pass.has_untried, &r->pass.next_command);
	pace_describe_startups(&h->pace, &h->o->run, !tally_bad(tally), out);
	if (verbose || !tally_bad(tally))
		pace_describe_expenses(&h->pace, out);
	if ((verbose || !tally_bad(tally)) && search_has_untuned_jvm(h->search))
		pace_describe_jvm_starts(&h->pace, out);
	if (h->last_new_run && (verbose || learns))
		buf_addf(out, "%" PRIu64 " behaviour%s seen, the last new one in run %" PRIu64 "%s\n",
			 turns_behaviours(h->turns), turns_behaviours(h->turns) == 1 ? "" : "s", h->last_new_run,
			 learns ? "; a longer hunt would see more" : "");
	if (h->en.explaining.runs && verbose)
		buf_addf(out, "explaining took %" PRIu64 " further run%s, and %u%% of the hunt's cost\n",
			 h->en.explaining.runs, h->en.explaining.runs == 1 ? "" : "s", 100 - search_percent(h));
}

static void conclude_memory(struct hunt *h, struct reporter *r, struct buf *out)
{
	const struct corpus *c = &h->memory.corpus;
	const size_t open = stored_failures_open(search_stored_failures(h->search));
	struct tally *tally = &h->en.tally;

	if (open && !tally_bad(tally) && !tally->found && !tally->signal) {
		console_say(
			&r->document.part[PART_ALERTS],
			"no pass: the hunt was too short to repeat %zu failed run%s of earlier hunts; raise -for or -runs\n",
			open, open == 1 ? "" : "s");
		tally_worsen(tally, STATUS_UNKNOWN);
	}
	memory_conclude(&h->memory, tally->done, tally_bad(tally) ? NULL : out);
	if (h->memory.changed && !tally_bad(tally))
		reporter_warn(r, "%s changed during the hunt, so some runs tested an older version", h->memory.changed);
	if (c->path && (h->o->corpus || h->journal || h->o->run.cfg.verbose)) {
		const size_t from = out->len;

		buf_addf(out, "corpus %s: %" PRIu64 " record%s read, %" PRIu64 " added\n", c->path, c->loaded,
			 c->loaded == 1 ? "" : "s", c->added);
		console_say(&r->document.part[PART_BRIEF], "%s", out->data + from);
	}
	if (c->damaged)
		reporter_warn(r, "%" PRIu64 " files of the corpus are damaged or not simrun's, and were ignored",
			      c->damaged);
	if (c->error)
		reporter_warn(r, "cannot write to the corpus: %s", strerror(c->error));
}

void hunt_conclude(struct hunt *h)
{
	struct tally *tally = &h->en.tally;
	struct reporter *r = &h->en.reporter;
	const struct finds *finds = &h->triage.finds;
	struct buf alerts = {0}, notes = {0};
	struct err e = {0};

	hunt_measure(h);
	hunt_describe_cost(h);
	map_clear(&h->watch.told);
	if (search_state(h->search) != SEARCH_BASELINE) {
		pace_describe_shortfall(&h->pace, &h->o->run, tally, search_has_targets(h->search), &alerts);
		console_take(&r->document.part[PART_ALERTS], &alerts);
		describe_search(h, r, &notes);
		conclude_memory(h, r, &notes);
		slow_recovery_warn(&h->slow_recovery, r);
	} else if (tally->worst != STATUS_HARNESS) {
		buf_addf(&notes, "the run without faults %s, so nothing else was tested\n",
			 tally_bad(tally) || tally->known ? "does not pass" : "is inconclusive");
		strvec_add(&r->document.untested, "any fault or schedule, because the run without faults did not pass");
		if (h->undecided.len)
			buf_addf(&notes, "see what it did: %s\n", h->undecided.data);
		if (h->other_seeds && !h->flaky.len && !tally->signal)
			buf_addf(&notes, "nor does it pass with %" PRIu64 " other seed%s\n", h->other_seeds,
				 h->other_seeds == 1 ? "" : "s");
		if (tally->known && !tally_bad(tally))
			tally_doubt(tally, "the run without faults has a known failure");
		tally->enough = true;
	}
	console_take(&r->document.part[PART_NOTES], &notes);
	if (tally_bad(tally))
		unnoticed_clear(&r->reach.unnoticed);
	if (unnoticed_end(&r->reach.unnoticed, h->seed, &e) < 0)
		reporter_message(r, "%s", e.msg);
	finds_set_usual_output(finds, h->usual_output);
	finds_report(finds, r);
	for (size_t i = 0; i < r->document.nfinds; i++)
		page_find_write(r->document.finds[i].folder.unmasked, &r->document.finds[i].body);
	for (size_t i = 0; h->journal && i < finds->n; i++)
		journal_add_find(h->journal, find_json(finds->v[i]));
	if (h->o->watcher)
		h->o->watcher->end(h->o->watcher->ctx,
				   &(struct hunt_summary){finds, tally, h->en.e.msg, tally->elapsed_ms - h->en.held_ms,
							  h->last_new_run, h->other_seeds, h->flaky.len > 0, h->walk});
}

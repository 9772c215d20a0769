/* Fills a document with the report of one retest, and prints its text. */
#include "search/retest/retest.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "report/page/page_find.h"
#include "report/render/render.h"
#include "report/summary/closing.h"
#include "run/result.h"
#include "store/pack/folder.h"
#include "store/pin/recorded_failure.h"
#include "symptom/symptom.h"
#include "workload/workload.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static void add_counts(const struct retest *r, struct console_text *out)
{
	const struct tally *tally = &r->en.tally;
	struct buf text = {0};

	buf_addf(&text, "%s%" PRIu64 " run%s: %" PRIu64 " passed, %" PRIu64 " failed",
		 tally->signal ? "interrupted: " : "", tally->done, tally->done == 1 ? "" : "s",
		 tally->count[OUTCOME_PASSED], tally_bad(tally) - tally->unclear);
	if (tally->unclear)
		buf_addf(&text, ", %" PRIu64 " unclear", tally->unclear);
	if (tally->count[OUTCOME_UNDECIDED])
		buf_addf(&text, ", %" PRIu64 " inconclusive", tally->count[OUTCOME_UNDECIDED]);
	console_add(out, verdict_form(status_word(r->status), r->status), "%s  %s in %" PRId64 ".%" PRId64 "s", r->name,
		    text.data, r->elapsed_ms / 1000, r->elapsed_ms % 1000 / 100);
	buf_clear(&text);
}

/* Adds the faults, the output and the next steps of a failed run, indented one level deeper than in a hunt. */
static void add_body(const struct retest *r, const struct retest_failure *f, struct console_text *out)
{
	enum { DEEPER = 2 };
	const struct find_record record = {
		.failure = r->groups.v[f - r->failures].failure, .dir = f->dir, .usual_output = r->usual_output};
	const size_t first = out->n;
	struct find_lines lines = {0};
	struct plan plan;

	plan_from_result(&plan, &f->res.plan);
	find_say_injected(&lines, &plan, failure_time(&f->res), NULL);
	plan_clear(&plan);
	find_record_lines(&record, false, &lines);
	page_find_write(f->dir, &lines);
	find_lines_show(&lines, out);
	find_lines_clear(&lines);
	for (struct console_line *line = out->v + first; line < out->v + out->n; line++) {
		line->form.indent += DEEPER;
		line->form.column += line->form.column ? DEEPER : 0;
	}
}

static void add_failure(const struct retest *r, const struct retest_failure *f, struct console_text *out)
{
	const struct run_result *res = &f->res;
	const struct failure_group *group = &r->groups.v[f - r->failures];
	const uint64_t count = group->count;
	/* The last line may be a test runner's summary, or the end of a stack. */
	const char *last_line = failure_says_more(&group->failure) ? "" : res->last_line;
	const char *how = f->same              ? " in the same way"
			  : f->cause.n         ? " with the same cause"
			  : r->subject.failure ? " in another way"
					       : "";
	struct buf symptoms = {0};

	console_add(out, FORM(.indent = 2), "%" PRIu64 " fail%s%s%s: %s: %s%s%s", count, count == 1 ? "s" : "", how,
		    !f->counts   ? f->is_accepted ? " (accepted)" : " (unclear)"
		    : f->number  ? ""
		    : count == 1 ? " (the stored plan)"
				 : " (the stored plan too)",
		    verdict_class_name(res->cls), res->message, *last_line ? ": " : "", last_line);
	groups_text_symptoms(res, group, "    ", &symptoms);
	console_take(out, &symptoms);
	for (size_t i = 0; i < f->also.n; i++)
		console_add(out, FORM(.indent = 4), "the same runs also fail with: %s", f->also.v[i]);
	find_lines_show(&f->cause, out);
	if (!f->is_accepted || f->counts)
		add_body(r, f, out);
	if (f->dir)
		console_add(out, FORM(.indent = 4), "%s %s", f->counts ? "run folder:" : "kept as", f->dir);
}

static void add_failures(const struct retest *r, struct console_text *out)
{
	const struct retest_failure *first = retest_first_failure(r);

	if (first && (first->same || first->cause.n) && r->stored.cls == CLASS_PASS)
		console_say(out, "  the stored plan passes now, but the failure has only moved");
	for (size_t rank = 0; rank < r->groups.n; rank++)
		for (size_t i = 0; i < r->groups.n; i++)
			if (retest_rank(r, &r->failures[i]) == rank)
				add_failure(r, &r->failures[i], out);
}

static void add_tried(const struct retest *r, struct console_text *out)
{
	const uint64_t hunted = r->runs[SORT_HUNTED].done, neighbours = r->en.tally.done - hunted - 1;
	struct buf line = {0}, needs = {0};

	buf_addf(&line, "  tried the stored run, %" PRIu64 " variation%s of it and %" PRIu64 " run%s of a new hunt",
		 neighbours, neighbours == 1 ? "" : "s", hunted, hunted == 1 ? "" : "s");
	if (r->en.tally.known)
		buf_addf(&line, ", of which %" PRIu64 " had accepted failures", r->en.tally.known);
	dimensions_describe(r->around.needs, &r->around.stored, &needs);
	if (needs.len)
		buf_addf(&line, "; the original failure needed: %s", needs.data);
	console_take(out, &line);
	buf_clear(&needs);
	for (size_t i = 0; i < r->subject.plan.n; i++)
		if (r->hits[i] && fault_spec_is_fault(&r->subject.plan.v[i].spec))
			console_say(out, "  the stored %s fault `%s` fired in %" PRIu64 " of %" PRIu64 " run%s",
				    r->subject.plan.v[i].spec.kind->name, r->subject.plan.v[i].spec.id, r->hits[i],
				    r->runs[SORT_CLOSE].done, r->runs[SORT_CLOSE].done == 1 ? "" : "s");
	if (r->tested.n)
		console_say(out, "  the hunt tested:");
	for (size_t i = 0; i < r->tested.n; i++)
		console_add(out, FORM(.indent = 4), "%s", r->tested.v[i]);
	if (!ARCH_X86_CODE)
		console_say(out, "  not tested: " UNTESTED_SWITCHES);
}

/*
 * Adds the warnings that weaken a pass, such as stored faults that now hit nothing, and those of the stored plan's run.
 */
static void add_warnings(const struct retest *r, struct console_text *out)
{
	for (size_t i = 0; i < r->subject.plan.n; i++) {
		const char *id = r->subject.plan.v[i].spec.id;

		if (retest_misses(r, i) && r->hits[i])
			console_add(out, FORM_WARNING,
				    "fault %s had an effect in the recorded run, but now fires in only %" PRIu64
				    " of %" PRIu64 " runs",
				    id, r->hits[i], r->runs[SORT_CLOSE].done);
		else if (retest_misses(r, i))
			console_add(
				out, FORM_WARNING,
				"fault %s had an effect in the recorded run, but now never fires; search again with "
				"simrun hunt, or correct its node or trigger in the pin",
				id);
	}
	if (r->lacks_cause)
		console_add(out, FORM_WARNING, "another failure may have the stored cause; raise -for to check that");
	/* The ignored change may be the fix. Without a failure, the verdict names it. */
	if (r->changed_options.len && retest_first_failure(r)) {
		struct buf sentence = {0};

		gap_say(&sentence, GAP_COMPOSE_OPTION, r->changed_options.data);
		console_add(out, FORM_WARNING, "%.*s", (int)sentence.len - 1, sentence.data);
		buf_clear(&sentence);
	}
	if (r->lacks_profile && !retest_first_failure(r))
		console_add(out, FORM_WARNING, "nothing was hunted, because no run without faults passes");
	for (size_t at = 0, n; at < r->stored.warnings.len; at += n + 1) {
		char *stored;

		n = strcspn(r->stored.warnings.data + at, "\n");
		stored = xstrndup(r->stored.warnings.data + at, n);
		/* Another run may have closed a gap of this one. */
		if (!gaps_have_sentence(&r->stored.gaps, stored) || gaps_have_sentence(&r->gaps, stored))
			console_add(out, FORM_WARNING, "%s", stored);
		free(stored);
	}
}

static void add_doubt(const struct retest *r, struct console_text *out)
{
	console_say(out, "  %s", r->doubt.data);
	if (!strcmp(r->stored.group, WORKLOAD_TOO_FEW_GROUP))
		console_say(
			out,
			"  hint: in the test, give `simrun workload` a longer -for or a lower -min-ops, and retest");
}

void retest_print(const struct retest *r, FILE *out)
{
	const struct retest_failure *first = retest_first_failure(r);
	struct document d = {0};
	struct console_text *lists = &d.part[PART_LISTS], text = {0};
	struct buf command = {0};

	add_counts(r, lists);
	if (!first && r->doubt.len)
		add_doubt(r, lists);
	if (r->status == STATUS_PASS)
		add_tried(r, lists);
	add_failures(r, lists);
	pinned_test_describe(&r->test, &d.part[PART_NOTES]);
	add_warnings(r, &d.part[PART_NOTES]);
	if (first && first->dir) {
		folder_replay_command(&command, first->dir);
		console_add(&d.part[PART_NEXT], FORM_REPRODUCE, "%s", command.data);
		buf_clear(&command);
	}
	closing_mask(&d);
	render_text(&d, false, &text);
	console_flush(&text, out);
	document_clear(&d);
}

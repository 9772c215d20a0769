/* The human-readable report of one retest. */
#include "search/retest/retest.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "base/mem.h"
#include "base/printable.h"
#include "report/page/page_find.h"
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

/* Prints the faults, the output and the next steps of a failed run, indented one level deeper than in a hunt. */
static void print_body(const struct failure_group *group, const struct retest_failure *f, FILE *out)
{
	struct find_lines lines = {0};
	struct buf text = {0};
	struct plan plan;

	plan_from_result(&plan, &f->res.plan);
	find_say_injected(&lines, &plan, failure_time(&f->res), NULL);
	plan_clear(&plan);
	find_record_lines(&(struct find_record){.failure = group->failure, .dir = f->dir}, false, &lines);
	page_find_write(f->dir, &lines);
	find_lines_text(&lines, &text);
	find_lines_clear(&lines);
	for (size_t at = 0, n; at < text.len; at += n + 1) {
		n = strcspn(text.data + at, "\n");
		fprintf(out, "  %.*s\n", (int)n, text.data + at);
	}
	buf_clear(&text);
}

static void print_failure(const struct retest *r, const struct retest_failure *f, FILE *out)
{
	const struct run_result *res = &f->res;
	const struct failure_group *group = &r->groups.v[f - r->failures];
	const uint64_t count = group->count;
	struct buf symptoms = {0};
	const char *how = f->same              ? " in the same way"
			  : f->cause.len       ? " with the same cause"
			  : r->subject.failure ? " in another way"
					       : "";

	fprintf(out, "  %" PRIu64 " fail%s%s%s: %s: ", count, count == 1 ? "s" : "", how,
		!f->counts   ? f->is_accepted ? " (accepted)" : " (unclear)"
		: f->number  ? ""
		: count == 1 ? " (the stored plan)"
			     : " (the stored plan too)",
		verdict_class_name(res->cls));
	printable_put(out, res->message);
	/* The last line may be a test runner's summary, or the end of a stack. */
	if (*res->last_line && !failure_says_more(&group->failure)) {
		fputs(": ", out);
		printable_put(out, res->last_line);
	}
	fputc('\n', out);
	groups_text_symptoms(res, group, "    ", &symptoms);
	fputs(symptoms.data ?: "", out);
	buf_clear(&symptoms);
	for (size_t i = 0; i < f->also.n; i++) {
		fputs("    the same runs also fail with: ", out);
		printable_put(out, f->also.v[i]);
		fputc('\n', out);
	}
	if (f->cause.len)
		fputs(f->cause.data, out);
	if (!f->is_accepted || f->counts)
		print_body(group, f, out);
	if (f->dir) {
		fputs(f->counts ? "    run folder: " : "    kept as ", out);
		printable_put(out, f->dir);
		fputc('\n', out);
	}
}

static void print_failures(const struct retest *r, FILE *out)
{
	const struct retest_failure *first = retest_first_failure(r);

	if (first && (first->same || first->cause.len) && r->stored.cls == CLASS_PASS)
		fputs("  the stored plan passes now, but the failure has only moved\n", out);
	for (size_t rank = 0; rank < r->groups.n; rank++)
		for (size_t i = 0; i < r->groups.n; i++)
			if (retest_rank(r, &r->failures[i]) == rank)
				print_failure(r, &r->failures[i], out);
}

static void print_tried(const struct retest *r, FILE *out)
{
	const uint64_t hunted = r->runs[SORT_HUNTED].done, neighbours = r->en.tally.done - hunted - 1;
	struct buf needs = {0};

	fprintf(out, "  tried the stored run, %" PRIu64 " variation%s of it and %" PRIu64 " run%s of a new hunt",
		neighbours, neighbours == 1 ? "" : "s", hunted, hunted == 1 ? "" : "s");
	if (r->en.tally.known)
		fprintf(out, ", of which %" PRIu64 " had accepted failures", r->en.tally.known);
	dimensions_describe(r->around.needs, &r->around.stored, &needs);
	fprintf(out, "%s%s\n", needs.len ? "; the original failure needed: " : "", needs.len ? needs.data : "");
	buf_clear(&needs);
	for (size_t i = 0; i < r->subject.plan.n; i++)
		if (r->hits[i] && fault_spec_is_fault(&r->subject.plan.v[i].spec))
			fprintf(out, "  the stored %s fault `%s` fired in %" PRIu64 " of %" PRIu64 " run%s\n",
				r->subject.plan.v[i].spec.kind->name, r->subject.plan.v[i].spec.id, r->hits[i],
				r->runs[SORT_CLOSE].done, r->runs[SORT_CLOSE].done == 1 ? "" : "s");
	fputs(r->tested.n ? "  the hunt tested:\n" : "", out);
	for (size_t i = 0; i < r->tested.n; i++) {
		fputs("    ", out);
		printable_put(out, r->tested.v[i]);
		fputc('\n', out);
	}
	if (!ARCH_X86_CODE)
		fputs("  not tested: " UNTESTED_SWITCHES "\n", out);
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

static void print_doubt(const struct retest *r, FILE *out)
{
	fprintf(out, "  %s\n", r->doubt.data);
	if (!strcmp(r->stored.group, WORKLOAD_TOO_FEW_GROUP))
		fputs("  hint: in the test, give `simrun workload` a longer -for or a lower -min-ops, and retest\n",
		      out);
}

void retest_print(const struct retest *r, FILE *raw)
{
	const struct retest_failure *first = retest_first_failure(r);
	FILE *out = printable_stream(raw);
	struct console_text text = {0};
	struct buf command = {0};

	add_counts(r, &text);
	console_flush(&text, raw);
	if (!first && r->doubt.len)
		print_doubt(r, out);
	if (r->status == STATUS_PASS)
		print_tried(r, out);
	print_failures(r, out);
	pinned_test_print(&r->test, out);
	fclose(out);
	add_warnings(r, &text);
	if (first && first->dir) {
		folder_replay_command(&command, first->dir);
		console_add(&text, FORM_REPRODUCE, "%s", command.data);
		buf_clear(&command);
	}
	console_flush(&text, raw);
}

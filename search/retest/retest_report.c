/* The human-readable report of one retest. */
#include "search/retest/retest.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "base/printable.h"
#include "engine/pack/folder.h"
#include "run/result/symptom/symptom.h"
#include "engine/report/recorded_failure.h"
#include "engine/report/text/terminal.h"
#include "run/result.h"
#include "run/result/wording.h"

#include <inttypes.h>
#include <string.h>

static void print_counts(const struct retest *r, FILE *out)
{
	const struct tally *tally = &r->en.tally;

	fprintf(out, "%s ", status_word(r->status));
	printable_put(out, r->name);
	fprintf(out, "  %s%" PRIu64 " run%s: %" PRIu64 " passed, %" PRIu64 " failed",
		tally->signal ? "interrupted: " : "", tally->done, tally->done == 1 ? "" : "s",
		tally->count[OUTCOME_PASSED], tally_bad(tally));
	if (tally->count[OUTCOME_UNDECIDED])
		fprintf(out, ", %" PRIu64 " inconclusive", tally->count[OUTCOME_UNDECIDED]);
	fprintf(out, " in %" PRId64 ".%" PRId64 "s\n", r->elapsed_ms / 1000, r->elapsed_ms % 1000 / 100);
}

/* The faults, output and next steps of the run, one level deeper than in a hunt. */
static void print_body(const struct failure_group *group, const struct retest_failure *f, FILE *out)
{
	struct find_lines lines = {0};
	struct buf text = {0};
	struct plan plan;

	plan_from_result(&plan, &f->res.plan);
	find_say_faults(&lines, &plan, FAULTS_UNSHRUNK, NULL);
	plan_clear(&plan);
	find_record_lines(&(struct find_record){.failure = group->failure, .dir = f->dir}, false, &lines);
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
	const char *how = f->same              ? " in the same way"
			  : f->cause.len       ? " with the same cause"
			  : r->subject.failure ? " in another way"
					       : "";

	fprintf(out, "  %" PRIu64 " fail%s%s%s: %s: ", count, count == 1 ? "s" : "", how,
		!f->counts   ? " (only listed)"
		: f->number  ? ""
		: count == 1 ? " (the stored plan)"
			     : " (the stored plan too)",
		verdict_class_name(res->cls));
	wording_put(WORDING_FAILURE, res->message, out);
	/* The last line may be a test runner's summary, or the end of a stack. */
	if (*res->last_line && !failure_says_more(&group->failure)) {
		fputs(": ", out);
		printable_put(out, res->last_line);
	}
	fputc('\n', out);
	groups_print_symptoms(res, group, "    ", out);
	if (f->cause.len)
		fputs(f->cause.data, out);
	if (f->counts)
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

	fprintf(out, "  tried the stored plan, %" PRIu64 " neighbour%s and %" PRIu64 " run%s of a hunt", neighbours,
		neighbours == 1 ? "" : "s", hunted, hunted == 1 ? "" : "s");
	if (r->en.tally.known)
		fprintf(out, ", of which %" PRIu64 " had other failures", r->en.tally.known);
	dimensions_describe(r->around.needs, &r->around.stored, &needs);
	fprintf(out, "%s%s\n", needs.len ? "; the find needs " : "", needs.len ? needs.data : "");
	buf_clear(&needs);
	for (size_t i = 0; i < r->tested.n; i++) {
		fputs("    ", out);
		printable_put(out, r->tested.v[i]);
		fputc('\n', out);
	}
	if (!ARCH_X86_CODE)
		fputs("  not tested: " UNTESTED_SWITCHES "\n", out);
}

/* A pass says little if the faults that caused the failure hit nothing. */
static void print_warnings(const struct retest *r, FILE *out)
{
	for (size_t i = 0; i < r->subject.plan.n; i++) {
		const struct plan_entry *fault = &r->subject.plan.v[i];

		if (!retest_misses(r, i))
			continue;
		fprintf(out, "warning: fault %s had an effect in the recorded run, but now in ", fault->spec.id);
		if (r->hits[i])
			fprintf(out, "only %" PRIu64 " of %" PRIu64 " runs\n", r->hits[i], r->runs[SORT_CLOSE].done);
		else
			fputs("no run; search again with simrun hunt, or correct its node or trigger in the pin\n",
			      out);
	}
	if (r->lacks_cause)
		fputs("warning: a listed failure may have the stored cause; raise -for to check that\n", out);
	if (r->lacks_profile && !retest_first_failure(r))
		fputs("warning: nothing was hunted, because no run without faults passes\n", out);
	for (const char *line = r->stored.warnings.data, *end = line ? line + r->stored.warnings.len : NULL, *nl;
	     line && (nl = memchr(line, '\n', (size_t)(end - line))); line = nl + 1)
		fprintf(out, "warning: %.*s\n", (int)(nl - line), line);
}

static void print_doubt(const struct retest *r, FILE *out)
{
	const struct tally *tally = &r->close;

	if (tally->decided || tally->empty || outcome_of(&r->stored) != OUTCOME_UNDECIDED) {
		fprintf(out, "  %s\n", r->doubt.data);
		return;
	}
	fprintf(out, "  no run %sreached a verdict; the stored plan: %s\n",
		tally->count[OUTCOME_PASSED] ? "with faults " : "",
		*r->stored.message ? r->stored.message : "the history check exceeded its budget");
}

void retest_print(const struct retest *r, FILE *raw)
{
	const struct retest_failure *first = retest_first_failure(r);
	FILE *out = terminal_stream(raw);
	struct buf command = {0};

	print_counts(r, out);
	if (!first && r->doubt.len)
		print_doubt(r, out);
	if (r->status == STATUS_PASS)
		print_tried(r, out);
	print_failures(r, out);
	pinned_test_print(&r->test, out);
	print_warnings(r, out);
	fclose(out);
	if (first && first->dir) {
		folder_replay_command(&command, first->dir);
		fprintf(raw, "reproduce: %s\n", command.data);
		buf_clear(&command);
	}
	fflush(raw);
}

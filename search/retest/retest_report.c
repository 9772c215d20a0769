/* The human-readable report of one retest. */
#include "search/retest/retest.h"

#include "base/mem.h"
#include "base/printable.h"
#include "engine/pack/folder.h"
#include "run/result/symptom/symptom.h"
#include "engine/report/recorded_failure.h"
#include "engine/report/text/terminal.h"
#include "run/result.h"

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
	struct find_text find = find_text_of(group);
	struct buf text = {0};
	struct plan plan;

	plan_from_result(&plan, &f->res.plan);
	find_text_faults(&plan, FAULTS_UNSHRUNK, &text);
	plan_clear(&plan);
	find.dir = f->dir;
	find_text_body(&find, &text);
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
	const char *how = f->same ? " in the same way" : r->subject.failure ? " in another way" : "";

	fprintf(out, "  %" PRIu64 " fail%s%s%s: %s: ", count, count == 1 ? "s" : "", how,
		f->number    ? ""
		: count == 1 ? " (the stored plan)"
			     : " (the stored plan too)",
		verdict_class_name(res->cls));
	printable_put(out, res->message);
	/* The last line of a test runner is only its summary. The symptom has the assertion. */
	if (*res->last_line && !*symptom_member(group->failure.symptom, "former_key") &&
	    strcmp(symptom_member(group->failure.symptom, "source"), "test") != 0) {
		fputs(": ", out);
		printable_put(out, res->last_line);
	}
	fputc('\n', out);
	groups_print_symptoms(res, group, "    ", out);
	print_body(group, f, out);
	if (f->dir) {
		fputs("    run folder: ", out);
		printable_put(out, f->dir);
		fputc('\n', out);
	}
}

/* The recorded failure first, the others by their first neighbour: that order does not depend on -j. */
static void print_failures(const struct retest *r, FILE *out)
{
	const struct retest_failure *first = retest_first_failure(r);

	if (first->same && r->stored.cls == CLASS_PASS)
		fputs("  the stored plan passes now, but the failure has only moved\n", out);
	print_failure(r, first, out);
	for (uint64_t from = 0, next; from != UINT64_MAX; from = next) {
		next = UINT64_MAX;
		for (const struct retest_failure *f = r->failures; f < r->failures + r->groups.n; f++)
			if (f != first && f->number == from)
				print_failure(r, f, out);
			else if (f->number > from)
				next = MIN(next, f->number);
	}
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
			fprintf(out, "only %" PRIu64 " of %" PRIu64 " runs\n", r->hits[i], r->en.tally.done);
		else
			fputs("no run; search again with simrun hunt\n", out);
	}
	for (const char *line = r->stored.warnings.data, *end = line ? line + r->stored.warnings.len : NULL, *nl;
	     line && (nl = memchr(line, '\n', (size_t)(end - line))); line = nl + 1)
		fprintf(out, "warning: %.*s\n", (int)(nl - line), line);
}

static void print_doubt(const struct retest *r, FILE *out)
{
	const struct tally *tally = &r->en.tally;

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
	if (first)
		print_failures(r, out);
	else if (r->doubt.len)
		print_doubt(r, out);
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

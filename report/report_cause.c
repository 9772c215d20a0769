#include "report/report_cause.h"

#include "base/mem.h"
#include "base/printable.h"
#include "trial/tally.h"

#include <inttypes.h>
#include <string.h>

void cause_add_faults(struct buf *out, const struct run_result *res)
{
	for (const char *s = res->recent_faults; *s;) {
		size_t n = strcspn(s, "\n");

		buf_addf(out, "%s%.*s", s == res->recent_faults ? "" : ", ", (int)n, s);
		s += n + (s[n] != 0);
	}
}

const char *cause_history(const struct run_result *res)
{
	return *res->violation.summary && !res->judged ? res->violation.summary : NULL;
}

void cause_print(const struct run_result *res, FILE *out)
{
	struct buf faults = {0};

	if (res->cls == CLASS_NONDETERMINISM)
		return;
	cause_add_faults(&faults, res);
	if (faults.len) {
		fputs("  [faults: ", out);
		printable_put(out, faults.data);
		fputc(']', out);
	}
	buf_clear(&faults);
	if (cause_history(res)) {
		fputs("\n  also: ", out);
		printable_put(out, cause_history(res));
	}
}

static void print_by_group(const struct fault_tally *tally, bool passed, FILE *out)
{
	static const char *const where[] = {
		[FAULT_NODES] = "on nodes", [FAULT_NETWORK] = "on the network", [FAULT_CALLS] = "in syscalls",
		[FAULT_DISKS] = "on disks", [FAULT_CLOCKS] = "on clocks",       [FAULT_RUN] = "on the whole run"};
	uint64_t count[ARRAY_LEN(where)] = {0}, total = 0;
	const char *separator = ": ";

	for (unsigned i = 0; i < fault_nkinds(); i++) {
		count[fault_kinds[i].group] += tally->kind[i].effective;
		total += tally->kind[i].effective;
	}
	if (!total)
		fputs("faults: none had an effect", out);
	else if (passed)
		fprintf(out, "survived %" PRIu64 " fault%s", total, total == 1 ? "" : "s");
	else
		fprintf(out, "faults: %" PRIu64 " had an effect", total);
	for (size_t g = 0; g < ARRAY_LEN(where); g++)
		if (count[g]) {
			fprintf(out, "%s%" PRIu64 " %s", separator, count[g], where[g]);
			separator = ", ";
		}
	fputs(" (-v lists them)\n", out);
}

bool cause_print_run(const struct run_options *o, const struct run_result *res, FILE *out)
{
	/* A user who has aimed a fault needs to know why it missed. */
	const bool missed = res->idle_faults.len && o->faults.plan.n && !o->faults.is_plan;
	struct fault_tally tally = {0};

	if (o->cfg.verbose || o->fault_counts || missed)
		return fault_tally_line(&res->faults, &res->idle_faults, out);
	fault_tally_add(&tally, &res->faults);
	if (cause_tally_is_empty(&tally) && !res->idle_faults.len)
		return false;
	print_by_group(&tally, outcome_of(res) == OUTCOME_PASSED && !res->stopped, out);
	return true;
}

bool cause_tally_is_empty(const struct fault_tally *tally)
{
	for (unsigned i = 0; i < fault_nkinds(); i++)
		if (tally->kind[i].applied)
			return false;
	return true;
}

void cause_print_tally(const struct fault_tally *tally, bool table, FILE *out)
{
	uint64_t applied = 0, effective = 0;
	const char *separator = "; none of these kinds had one: ";

	if (table) {
		fault_tally_print(tally, out);
		return;
	}
	for (unsigned i = 0; i < fault_nkinds(); i++) {
		applied += tally->kind[i].applied;
		effective += tally->kind[i].effective;
	}
	fprintf(out, "faults: %" PRIu64 " injected, of which %" PRIu64 " had an effect", applied, effective);
	for (unsigned i = 0; i < fault_nkinds(); i++)
		if (tally->kind[i].applied && !tally->kind[i].effective) {
			fprintf(out, "%s%s", separator, fault_kinds[i].name);
			separator = ", ";
		}
	fputs(" (-fault-counts lists each kind)\n", out);
}

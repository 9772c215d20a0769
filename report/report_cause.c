#include "report/report_cause.h"

#include "base/printable.h"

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

bool cause_print_tally(const struct fault_tally *tally, bool table, FILE *out)
{
	uint64_t applied = 0, effective = 0;
	const char *separator = "; never with effect: ";

	if (table)
		return fault_tally_print(tally, out);
	for (unsigned i = 0; i < fault_nkinds(); i++) {
		applied += tally->kind[i].applied;
		effective += tally->kind[i].effective;
	}
	if (!applied)
		return false;
	fprintf(out, "faults: %" PRIu64 " applied, %" PRIu64 " with effect", applied, effective);
	for (unsigned i = 0; i < fault_nkinds(); i++)
		if (tally->kind[i].applied && !tally->kind[i].effective) {
			fprintf(out, "%s%s", separator, fault_kinds[i].name);
			separator = ", ";
		}
	fputs(" (-fault-counts lists each kind)\n", out);
	return true;
}

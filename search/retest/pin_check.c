/* `simrun pin -check`: how many runs a retest needs once an edit has spoilt the stored timing. */
#include "search/retest/retest.h"

#include "base/mem.h"
#include "base/printable.h"
#include "base/text.h"

#include <errno.h>
#include <inttypes.h>
#include <math.h>

/*
 * Returns the -runs with which a retest should show the failure, which `same` of the check's runs have shown, first in
 * run `first_same`. It aims at five expected failures, which leaves a chance under 1 % of none, after lowering `same`
 * by its standard deviation. It also leaves room for the hunt to learn, and for the other faults at the pinned message
 * or file.
 */
static uint64_t runs_enough(const struct retest *r, uint64_t same, uint64_t first_same)
{
	enum { EXPECTED = 5, ROUND = 10 };
	const double lowered = fmax((double)same - sqrt((double)same), 0.5);
	const double runs =
		fmax(EXPECTED * (double)r->en.tally.done / lowered, (double)MAX(2 * first_same, r->runs_for_sites));

	return MIN((uint64_t)ceil(runs / ROUND) * ROUND, (uint64_t)RETEST_RUNS_MAX);
}

static void print_advice(const struct retest *r, uint64_t runs, FILE *out)
{
	struct buf command = {0};

	shell_quote(&command, program_invocation_name);
	buf_addf(&command, " retest -runs %" PRIu64 " ", runs);
	shell_quote(&command, r->name);
	fprintf(out, "enough runs: %s\n", command.data);
	buf_clear(&command);
}

/*
 * Prints the result of pin -check and the recommended -runs, and returns the exit status. The advice uses the hunt's
 * failure rate if there is one, because only the hunt is independent of the stored triggers.
 */
static int print_check(const struct retest *r, FILE *out)
{
	const uint64_t done = r->en.tally.done, hunted = r->runs[SORT_HUNTED].same;
	const uint64_t near = r->runs[SORT_CLOSE].same + r->runs[SORT_DISTANT].same;

	fprintf(out,
		"with other seeds and another environment, %" PRIu64 " of %" PRIu64
		" runs fail in the same way: %" PRIu64 " of %" PRIu64 " near the stored plan, and %" PRIu64
		" of %" PRIu64 " in the hunt\n",
		near + hunted, done, near, done - r->runs[SORT_HUNTED].done, hunted, r->runs[SORT_HUNTED].done);
	if (!near && !hunted) {
		fputs("the pin may pass with its bug; check it before the fix, raise -runs, or pin a simpler find\n",
		      out);
		return STATUS_UNKNOWN;
	}
	if (!hunted && r->runs[SORT_HUNTED].done > 1)
		fputs("warning: only neighbours show the failure, so a larger edit can hide it\n", out);
	print_advice(r, hunted ? runs_enough(r, hunted, r->runs[SORT_HUNTED].first_same) : runs_enough(r, near, 0),
		     out);
	return STATUS_PASS;
}

int retest_check_pin(const struct run_options *o, const char *pin)
{
	struct retest r = {.name = pin, .options = o, .seed = 2, .checks_pin = true};
	FILE *out;
	int status, sig;

	fflush(stdout);
	retest_run(&r);
	status = r.status;
	sig = r.en.tally.signal;
	if (*r.e.msg) {
		printable_error(r.e.msg);
	} else if (status == STATUS_HARNESS) {
		retest_print(&r, stdout);
	} else if (!sig) {
		out = printable_stream(stdout);
		status = print_check(&r, out);
		fclose(out);
	}
	retest_clear(&r);
	sweep_reraise(sig);
	return status;
}

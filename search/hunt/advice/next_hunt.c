#include "search/hunt/advice/next_hunt.h"

#include "base/duration.h"
#include "base/mem.h"
#include "base/text.h"
#include "masking/placeholders.h"
#include "search/hunt/faults/profile.h"
#include "trial/reproduce.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

enum { LONGER = 10, LONGER_MIN_MINUTES = 10 };

/* Appends +NAME to a list for -faults, unless the hunt already had that kind of fault or the user has excluded it. */
static void offer_kind(const struct fault_config *given, const char *name, struct buf *out)
{
	const unsigned kind = kind_named(name);

	if (!given->kind[kind].off && profile_kind_weight(given, kind) == 0)
		buf_addf(out, "%s+%s", out->len ? "," : "", name);
}

/*
 * Appends the kinds to add to -faults, if any. It offers none if the user has listed the kinds. A power loss has an
 * effect only on nodes that write files.
 */
static void further_faults(const struct fault_config *given, const struct fault_tally *faults, struct buf *out)
{
	if (given->is_plan || given->preset == LEVEL_NONE || given->preset == LEVEL_MILD)
		return;
	offer_kind(given, "power", out);
	offer_kind(given, "disk-slow", out);
	if (out->len || !faults->kind[kind_named("power")].effective)
		return;
	if (!faults->kind[kind_named("disk-full")].effective && !faults->kind[kind_named("disk-error")].effective) {
		offer_kind(given, "disk-full", out);
		offer_kind(given, "disk-error", out);
	}
	if (!out->len)
		offer_kind(given, "fsync-error", out);
}

static void add_option(struct buf *out, const char *name, const char *value)
{
	if (!value)
		return;
	buf_addf(out, "-%s ", name);
	shell_quote(out, value);
	buf_addc(out, ' ');
}

/* Returns the offset of the last value of -faults in options that shell_quote() has quoted, or 0 if there is none. */
static size_t value_of_faults(const char *options)
{
	static const char name[] = "-faults ";
	bool is_quoted = false;
	size_t value = 0;

	for (size_t at = 0; options[at]; at++) {
		if (!is_quoted && (!at || options[at - 1] == ' ') && !strncmp(options + at, name, strlen(name)))
			value = at + strlen(name);
		if (!is_quoted && options[at] == '\\' && options[at + 1])
			at++;
		else if (options[at] == '\'')
			is_quoted = !is_quoted;
	}
	return value;
}

/*
 * Appends the options, with `kinds` added to their -faults. The kinds go first in that list, since a kind's settings
 * take the commas that follow them.
 */
static void add_options(const char *options, const struct buf *kinds, struct buf *out)
{
	const size_t at = value_of_faults(options);

	if (!kinds->len)
		buf_adds(out, options);
	else if (at)
		buf_addf(out, "%.*s%s,%s", (int)at, options, kinds->data, options + at);
	else
		buf_addf(out, "%s-faults %s ", options, kinds->data);
}

const char *next_hunt_command(const struct hunt_options *hunt, const struct fault_tally *faults, bool is_incomplete,
			      bool *has_untried, struct buf *out)
{
	const struct run_options *o = &hunt->run;
	struct buf further = {0};
	struct run_options program = *o;
	const char *reason = is_incomplete
				     ? "the search ended before it had tried everything"
				     : "a hunt is only a sample, and a longer one tries more timings and combinations";
	char stall[32];

	if (!is_incomplete)
		further_faults(&o->faults, faults, &further);
	*has_untried = is_incomplete || further.len;
	shell_quote(out, program_invocation_name);
	buf_adds(out, " hunt ");
	add_options(o->repro.len ? o->repro.data : "", &further, out);
	add_option(out, "known", hunt->known);
	add_option(out, "corpus", hunt->corpus);
	if (hunt->max_stall_ns != HUNT_MAX_STALL_NS) {
		duration_print(hunt->max_stall_ns, stall, sizeof stall);
		add_option(out, "max-stall", stall);
	}
	if (o->jobs_given)
		buf_addf(out, "-j %" PRIu64 " ", o->jobs);
	if (further.len)
		reason = "this hunt left out the kinds of fault that this command adds";
	else
		buf_addf(out, "-for %" PRId64 "m ", MAX(o->for_s * LONGER / 60, (int64_t)LONGER_MIN_MINUTES));
	buf_clear(&further);
	program.repro = (struct buf){0};
	repro_arguments(out, &program);
	secrets_replace_in_command(out);
	return reason;
}

#include "search/hunt/advice/next_hunt.h"

#include "base/duration.h"
#include "base/mem.h"
#include "base/text.h"
#include "engine/trial/reproduce.h"
#include "run/secrets/placeholders.h"
#include "search/hunt/faults/profile.h"

#include <errno.h>
#include <inttypes.h>

enum { LONGER = 10, LONGER_MIN_MINUTES = 10 };

/* Appends +NAME, unless the hunt had that kind or the user has excluded it. */
static void offer_kind(const struct fault_config *given, const char *name, struct buf *out)
{
	const unsigned kind = kind_named(name);

	if (!given->kind[kind].off && profile_kind_weight(given, kind) == 0)
		buf_addf(out, "%s+%s", out->len ? "," : "", name);
}

/* The value of -faults to add, if any. A power loss has an effect only on nodes that write files. */
static void further_faults(const struct fault_config *given, const struct fault_tally *faults, struct buf *out)
{
	if (given->is_plan || given->none_said || given->preset == LEVEL_MILD)
		return;
	if (given->preset == LEVEL_NONE)
		buf_adds(out, "default");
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

void next_hunt_command(const struct hunt_options *hunt, const struct fault_tally *faults, bool learns, struct buf *out)
{
	const struct run_options *o = &hunt->run;
	struct buf further = {0};
	struct run_options program = *o;
	char stall[32];

	if (!learns)
		further_faults(&o->faults, faults, &further);
	shell_quote(out, program_invocation_name);
	buf_addf(out, " hunt %s", o->repro.len ? o->repro.data : "");
	add_option(out, "known", hunt->known);
	add_option(out, "corpus", hunt->corpus);
	if (hunt->max_stall_ns != HUNT_MAX_STALL_NS) {
		duration_print(hunt->max_stall_ns, stall, sizeof stall);
		add_option(out, "max-stall", stall);
	}
	if (o->jobs_given)
		buf_addf(out, "-j %" PRIu64 " ", o->jobs);
	if (further.len)
		buf_addf(out, "-faults %s ", further.data);
	else
		buf_addf(out, "-for %" PRId64 "m ", MAX(o->for_s * LONGER / 60, (int64_t)LONGER_MIN_MINUTES));
	buf_clear(&further);
	program.repro = (struct buf){0};
	repro_arguments(out, &program);
	secrets_replace_in_command(out);
}

#include "search/hunt/advice/next_hunt.h"

#include "base/duration.h"
#include "base/mem.h"
#include "base/text.h"
#include "engine/trial/reproduce.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>

enum { LONGER = 10, LONGER_MIN_MINUTES = 10 };

static size_t kind_index(const char *name)
{
	return (size_t)(fault_kind_find(name, strlen(name)) - fault_kinds);
}

/* The value of -faults to add, or NULL. A power loss has an effect only on nodes that write files. */
static const char *further_faults(const struct fault_config *given, const struct fault_tally *faults)
{
	const struct fault_setting *sync_errors = &given->kind[kind_index("fsync-error")];

	if (given->is_plan || given->none_said)
		return NULL;
	if (given->preset == LEVEL_NONE)
		return "default";
	if (faults->kind[kind_index("power")].effective && !sync_errors->on && !sync_errors->off)
		return given->by_default ? "default,fsync-error" : "fsync-error";
	return NULL;
}

static void add_option(struct buf *out, const char *name, const char *value)
{
	if (!value)
		return;
	buf_addf(out, "-%s ", name);
	shell_quote(out, value);
	buf_addc(out, ' ');
}

void next_hunt_command(const struct hunt_options *hunt, const struct fault_tally *faults, bool still_learns,
		       struct buf *out)
{
	const struct run_options *o = &hunt->run;
	const char *further = still_learns ? NULL : further_faults(&o->faults, faults);
	struct run_options program = *o;
	char stall[32];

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
	if (further)
		buf_addf(out, "-faults %s ", further);
	else
		buf_addf(out, "-for %" PRId64 "m ", MAX(o->for_s * LONGER / 60, (int64_t)LONGER_MIN_MINUTES));
	program.repro = (struct buf){0};
	repro_arguments(out, &program);
}

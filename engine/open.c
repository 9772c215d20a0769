/* Opens a command's engine: checks that this host can make its runs, and chooses their sandbox. */
#include "engine/job.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "binary/debug_file.h"
#include "masking/of_run.h"
#include "run/config/switch_spec.h"
#include "run/sandbox.h"

static int choose_sandbox(struct engine *en)
{
	static bool told;

	if (sandbox_check_variable(&en->e) < 0)
		return -1;
	sandbox_adapt(&en->o->cfg);
	if (sandbox_is_fallback() && !told && !en->o->quiet)
		reporter_message(&en->reporter,
				 "using the plain sandbox, because this host refuses namespaces or mounts");
	told = true;
	return 0;
}

/*
 * Returns -1 with *e if the configuration needs to decode or patch instructions, which only x86-64 supports; otherwise
 * 0. It checks the configuration, so it covers both options and pins.
 */
static int refuse_instructions(const struct run_config *cfg, struct err *e)
{
	const char *what = NULL;

	for (size_t i = 0; i < json_array_size(cfg->switches); i++) {
		struct switch_spec spec;

		if (switch_spec_read(json_array_get(cfg->switches, i), &spec, e) < 0)
			return -1;
		if (spec.at == SWITCH_AT_ACCESS)
			what = "-switch at=access";
		else if (spec.at == SWITCH_AT_CODE && spec.place.file)
			what = "-switch in native code";
	}
	if (json_is_true(json_object_get(cfg->thread_profile, "deep")))
		what = "-thread-profile deep";
	if (cfg->draws)
		what = "a stored random choice of Go";
	if (cfg->preempt != PREEMPT_OFF)
		what = "-preempt";
	if (cfg->gdb)
		return err_set(e, 0,
			       "-gdb is not supported on " ARCH_NAME "; use pin, and retest the pin on an x86-64 host");
	return what ? err_set(e, 0, "%s is not supported on " ARCH_NAME "; use an x86-64 host for it", what) : 0;
}

int engine_open(struct engine *en, struct run_options *o, enum report_style style)
{
	ENSURE(engine_simulator);
	*en = (struct engine){.o = o, .tally.accepted_gaps = o->accepted_gaps, .trace_file = -1};
	masking_learn_run(&o->cfg);
	debug_file_cache(); /* it must be known before any sandbox exists */
	if (reporter_init(&en->reporter, o, style, &en->e) < 0 || files_options_prepare(o, &en->e) < 0)
		return -1;
	if (!ARCH_X86_CODE && refuse_instructions(&o->cfg, &en->e) < 0)
		return -1;
	return choose_sandbox(en) < 0 ? -1 : job_files_open(en);
}

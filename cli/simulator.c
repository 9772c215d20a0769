#include "cli/simulator.h"

#include "adapters/compose/compose.h"
#include "adapters/gdb/session.h"
#include "cli/script/tool_commands.h"
#include "store/rundir/image_users.h"
#include "tracer/doctor/doctor.h"

int simulator_run(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	static const struct tool_commands tool = {tool_has_command, tool_step, tool_clear};

	if (cfg->gdb && !cfg->debug)
		return gdb_session(simulator_run, cfg, res, e);
	return run_seed(cfg, &tool, res, e);
}

const struct simulator real_simulator = {simulator_run, image_helper_start, doctor_preflight, doctor_explain,
					 compose_translate_origin};

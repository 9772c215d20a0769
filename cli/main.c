/* simrun: the command. */
#include "binary/simrun_note.h"
#include "cli/help/commands.h"
#include "cli/simulator.h"
#include "engine/engine.h"
#include "tracer/doctor/doctor.h"

#include <jansson.h>

TOOL_DEFINE_NOTE();

int main(int argc, char **argv)
{
	/* Or jansson would read the clock for its seed, also in a run's process, which may not. */
	json_object_seed(1);
	sandbox_use_probes(&doctor_sandbox_probes);
	engine_use(&real_simulator);
	return command_main(argc, argv);
}

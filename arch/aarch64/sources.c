#include "arch/sources.h"

#include <sys/auxv.h>

extern const unsigned char sources_program[], sources_program_end[];

struct arch_sources arch_sources(void)
{
	const unsigned long has_pacga = 1UL << 31;

	return (struct arch_sources){
		.caveat = "simrun on aarch64 is experimental, and has been tested only under emulation",
		.v = {{"counter", "the virtual counter"},
		      {"random", "RNDR and RNDRRS"},
		      {"cpu-id", "the ID registers"},
		      {"pointers", "pointer authentication"}},
		.program = sources_program,
		.program_end = sources_program_end,
		.argument = getauxval(AT_HWCAP) & has_pacga ? "pacga" : "",
	};
}

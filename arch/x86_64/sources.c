#include "arch/sources.h"

struct arch_sources arch_sources(void)
{
	return (struct arch_sources){0};
}

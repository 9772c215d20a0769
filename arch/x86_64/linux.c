#include "arch/linux.h"

#include "arch/arch.h"

const struct arch_linux arch_linux = {
	.random_base_bits = 44,
	.hotspot_bytecode = -8,
	.hotspot_wrapper = -6,
	.counter_advice = "use a real Linux kernel, not gVisor or qemu-user",
};

uint64_t arch_stack_top(void)
{
	return ARCH_ADDRESS_END;
}

/* Nothing is added to the image. */
bool arch_vdso_fits(const void *image, uint64_t size)
{
	return true;
}

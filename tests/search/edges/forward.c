/* Passes edges on to Antithesis' library, as programs do that were made for it. */
#include <dlfcn.h>
#include <stdint.h>
#include <stdio.h>

static void (*pass)(uint32_t *guard, uint64_t edge);

void __sanitizer_cov_trace_pc_guard_init(uint32_t *start, uint32_t *stop)
{
	void *lib = dlopen("/usr/lib/libvoidstar.so", RTLD_NOW);
	void (*init)(uint32_t *, uint32_t *);

	if (!lib)
		return;
	*(void **)&init = dlsym(lib, "__sanitizer_cov_trace_pc_guard_init");
	*(void **)&pass = dlsym(lib, "__sanitizer_cov_trace_pc_guard_internal");
	init(start, stop);
}

void __sanitizer_cov_trace_pc_guard(uint32_t *guard)
{
	if (pass)
		pass(guard, (uint64_t)__builtin_return_address(0));
}

/*
 * The library that every SDK of Antithesis looks for at /usr/lib/libvoidstar.so. In the view of a run it is this one:
 * what programs say goes to the simulation. Freestanding, so that it suits any libc; it exists nowhere else, so it need
 * not ask whether there is a simulation.
 */
#include "arch/guest.h"
#include "sdk/c/simrun_wire.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

static long call(long wire, const void *msg, size_t n, void *reply, size_t room)
{
	long ret;

	GUEST_SYSCALL5(ret, SIMRUN_NR, wire, msg, n, reply, room);
	return ret;
}

void fuzz_json_data(const char *message, size_t length);
void fuzz_flush(void);
uint64_t fuzz_get_random(void);
void fuzz_set_source_name(const char *name);
int fuzz_getchar(void);
void fuzz_info_message(const char *message);
void fuzz_error_message(const char *message);
bool fuzz_coin_flip(void);
uint64_t init_coverage_module(size_t num_edges, const char *symbols);
bool notify_coverage(size_t edge);
void __sanitizer_cov_trace_pc_guard_init(uint32_t *start, uint32_t *stop);
void __sanitizer_cov_trace_pc_guard(uint32_t *guard);
void __sanitizer_cov_trace_pc_guard_internal(uint32_t *guard, uint64_t edge);

void fuzz_json_data(const char *message, size_t length)
{
	call(SIMRUN_WIRE_ANTITHESIS, message, length, 0, 0);
}

void fuzz_flush(void)
{
}

uint64_t fuzz_get_random(void)
{
	static const char msg[] = "{\"simrun\":\"random\"}";
	uint64_t v = 0;

	call(SIMRUN_WIRE, msg, sizeof msg - 1, &v, sizeof v);
	return v;
}

int fuzz_getchar(void)
{
	return (int)(fuzz_get_random() & 0xff);
}

bool fuzz_coin_flip(void)
{
	return fuzz_get_random() & 1;
}

void fuzz_set_source_name(const char *name)
{
	(void)name;
}

void fuzz_info_message(const char *message)
{
	(void)message;
}

void fuzz_error_message(const char *message)
{
	(void)message;
}

/*
 * Edges of instrumented programs. In a run these functions are replaced by simrun's own (tracer/patch/edges.h), which for that looks for
 * weak ones in files that have guards, and needs some room.
 */
static const uint32_t guard_of_nothing __attribute__((section("__sancov_guards"), used)) = 0;

__attribute__((weak)) void __sanitizer_cov_trace_pc_guard_init(uint32_t *start, uint32_t *stop)
{
	(void)start, (void)stop;
	SIMRUN_REPLACED;
}

__attribute__((weak)) void __sanitizer_cov_trace_pc_guard(uint32_t *guard)
{
	(void)guard;
	SIMRUN_REPLACED;
}

__attribute__((weak)) void __sanitizer_cov_trace_pc_guard_internal(uint32_t *guard, uint64_t edge)
{
	(void)guard, (void)edge;
	SIMRUN_REPLACED;
}

/* This library's, not the program's own, which may call it. */
extern __typeof__(__sanitizer_cov_trace_pc_guard) replaced __attribute__((alias("__sanitizer_cov_trace_pc_guard"), visibility("hidden")));

enum { EDGE_BITS = 32 };

/* Of the Go instrumentor: what is added to the numbers of this module's edges, which are 1 to num_edges. */
uint64_t init_coverage_module(size_t num_edges, const char *symbols)
{
	long first;

	GUEST_SYSCALL3(first, SIMRUN_NR_EDGES, num_edges, 0, symbols);
	return first < 0 ? (uint64_t)1 << EDGE_BITS : (uint64_t)first;
}

/* Whether it is to be told of this edge again. */
bool notify_coverage(size_t edge)
{
	/* Not what the compiler takes it for. */
	void (*volatile pass)(uint32_t *guard) = replaced;
	uint32_t guard = (uint32_t)edge;

	if (!(edge >> EDGE_BITS))
		pass(&guard);
	return false;
}

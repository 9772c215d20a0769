#include "tracer/patch/debugreg.h"

#include "tracer/core/sim.h"

#include <errno.h>
#include <stddef.h>
#include <string.h>
#include <sys/debugreg.h>
#include <sys/ptrace.h>
#include <sys/user.h>

static size_t offset_of(unsigned n)
{
	return offsetof(struct user, u_debugreg) + n * sizeof(uint64_t);
}

static bool poke(const struct task *t, unsigned n, uint64_t v)
{
	return ptrace(PTRACE_POKEUSER, t->tid, offset_of(n), v) == 0;
}

static void set(struct sim *s, const struct task *t, const uint64_t at[DEBUG_REGS], unsigned watches, uint64_t access)
{
	bool ok = poke(t, DR_CONTROL, 0);
	uint64_t control = 0;

	for (unsigned i = 0; i < DEBUG_REGS; i++) {
		const uint64_t kind = DR_LEN_1 | (watches & 1u << i ? access : DR_RW_EXECUTE);
		if (!at[i])
			continue;
		ok &= poke(t, i, at[i]);
		control |= 1ull << DR_ENABLE_SIZE * i | kind << (DR_CONTROL_SHIFT + DR_CONTROL_SIZE * i);
	}
	if (control && (!poke(t, DR_CONTROL, control) || !ok))
		sim_warn(s, "no hardware breakpoint is available: %s", strerror(errno));
}

void debugreg_set(struct sim *s, const struct task *t, const uint64_t at[DEBUG_REGS], unsigned watches)
{
	set(s, t, at, watches, DR_RW_WRITE);
}

void debugreg_watch_accesses(struct sim *s, const struct task *t, const uint64_t at[DEBUG_REGS])
{
	set(s, t, at, ~0u, DR_RW_READ); /* which means reads and writes */
}

unsigned debugreg_hits(const struct task *t)
{
	return (unsigned)ptrace(PTRACE_PEEKUSER, t->tid, offset_of(DR_STATUS), 0) & ((1u << DEBUG_REGS) - 1);
}

void debugreg_forget_hits(const struct task *t)
{
	poke(t, DR_STATUS, 0);
}

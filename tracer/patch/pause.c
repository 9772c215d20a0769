#include "tracer/patch/pause.h"

#include "binary/delay.h"
#include "tracer/core/forced_signal.h"
#include "tracer/core/gmem.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/core/vtime.h"
#include "tracer/patch/state.h"

#include <signal.h>
#include <string.h>

/* Some milliseconds in the supervisor; a longer loop traps again. */
enum { PASSES = 1 << 20 };

/* The code as it was, a loop may have several PAUSEs, but for what lies beyond the mapping: nothing. */
static bool read_around(const struct task *t, uint64_t rip, unsigned char code[2 * DELAY_REACH])
{
	memset(code, 0, 2 * DELAY_REACH);
	if (gm_read_code(t->tid, code + DELAY_REACH, rip, DELAY_REACH, PATCH_BIT(PATCH_PAUSE)) < DELAY_PAUSE_LEN)
		return false;
	if (gm_read_code(t->tid, code, rip - DELAY_REACH, DELAY_REACH, PATCH_BIT(PATCH_PAUSE)) != DELAY_REACH)
		memset(code, 0, DELAY_REACH);
	return true;
}

bool pause_trap(struct sim *s, struct task *t)
{
	unsigned char code[2 * DELAY_REACH];
	struct regs r;
	struct delay_loop l;
	uint64_t pauses = 1;

	pt_getregs(t->tid, &r);
	if (patch_owner_at(t, r.pc, NULL) != PATCH_PAUSE)
		return false;
	if (read_around(t, r.pc, code) && delay_loop(code, sizeof code, DELAY_REACH, &l))
		pauses = (delay_pass(&l, &r, PASSES) - 1) * l.pauses + 1;
	else /* the guest has written other code since: the PAUSE alone is passed */
		r.pc += DELAY_PAUSE_LEN;
	pt_setregs(t->tid, &r);
	restore_forced(s, t, SIGILL);
	dispatch_pause(s, t, (int64_t)pauses * DELAY_PAUSE_NS);
	return true;
}

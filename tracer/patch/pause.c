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
	const struct hwrand_patches *p = &task_patch(t)->hwrand;
	const unsigned char pause[DELAY_PAUSE_LEN] = {DELAY_PAUSE}, ud2[DELAY_PAUSE_LEN] = {0x0f, 0x0b};

	memset(code, 0, 2 * DELAY_REACH);
	if (gm_read_some(t->tid, code + DELAY_REACH, rip, DELAY_REACH) < DELAY_PAUSE_LEN)
		return false;
	if (gm_read(t->tid, code, rip - DELAY_REACH, DELAY_REACH))
		memset(code, 0, DELAY_REACH);
	for (size_t i = 0; i < p->n; i++) {
		const uint64_t at = p->at[i].off - (rip - DELAY_REACH);
		if (p->at[i].kind == HW_PAUSE && at <= 2 * DELAY_REACH - DELAY_PAUSE_LEN && !memcmp(code + at, ud2, sizeof ud2))
			memcpy(code + at, pause, sizeof pause);
	}
	return true;
}

bool pause_trap(struct sim *s, struct task *t)
{
	unsigned char code[2 * DELAY_REACH];
	struct user_regs_struct r;
	struct delay_loop l;
	uint64_t pauses = 1;

	pt_getregs(t->tid, &r);
	if (hwrand_kind_at(&task_patch(t)->hwrand, r.rip) != HW_PAUSE)
		return false;
	if (read_around(t, r.rip, code) && delay_loop(code, sizeof code, DELAY_REACH, &l))
		pauses = (delay_pass(&l, &r, PASSES) - 1) * l.pauses + 1;
	else /* the guest has written other code since: the PAUSE alone is passed */
		r.rip += DELAY_PAUSE_LEN;
	pt_setregs(t->tid, &r);
	restore_forced(s, t, SIGILL);
	dispatch_pause(s, t, (int64_t)pauses * DELAY_PAUSE_NS);
	return true;
}

#include "tracer/preempt/hold_cost.h"

#include "base/mem.h"
#include "tracer/preempt/wait_site.h"

#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

void hold_cost_begin(struct sim *s, int64_t hold_ns)
{
	s->hold_cost.until_ns = MAX(s->hold_cost.until_ns, vclock_add(s->kern.clock.now_ns, hold_ns));
}

static int64_t own_cpu_ms(void)
{
	struct timespec used = {0};

	syscall(SYS_clock_gettime, CLOCK_PROCESS_CPUTIME_ID, &used);
	return used.tv_sec * 1000 + used.tv_nsec / 1000000;
}

/* Only the time between two ticks in holds counts. The clocks of a branch begin again at 0. */
static void sample(struct hold_cost *c, const struct task *running)
{
	const struct hold_cost before = *c;

	c->own_ms = own_cpu_ms() + 1;
	c->guest = running ? running->tgid : 0;
	c->guest_ms = running ? task_cpu_ms(running) : 0;
	if (!before.own_ms)
		return;
	c->spent_ms += MAX(c->own_ms - before.own_ms, (int64_t)0);
	if (c->guest == before.guest)
		c->spent_ms += MAX(c->guest_ms - before.guest_ms, (int64_t)0);
}

void hold_cost_check(struct sim *s, int64_t now_ms)
{
	struct hold_cost *c = &s->hold_cost;

	if (!s->cfg->hold_cpu_ms || s->kern.clock.now_ns >= c->until_ns || s->finished || s->decided) {
		c->own_ms = 0;
		return;
	}
	sample(c, s->current);
	if (c->spent_ms >= s->cfg->hold_cpu_ms || now_ms >= s->deadline_ms)
		s->finished = s->res->stopped = s->res->spun_in_hold = true;
}

#include "tracer/preempt/ticks.h"

#include "arch/syscall.h"
#include "binary/code/debug_frames.h"
#include "kernel/wall.h"
#include "run/after_loading.h"
#include "run/result/tick_id.h"
#include "tracer/core/trace.h"
#include "tracer/core/vtime.h"
#include "tracer/debug/thread_stack.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <unistd.h>

/*
 * A run is divided into periods. One begins with each output, as test runners print between tests, and after PERIOD_NS.
 * Ticks are likely at the first events of a period, and become rare in a loop.
 */
enum {
	PERIOD_NS = 50000000,
	TRAPS_PER_PERIOD = 256, /* of one thread; its further reads stay in the vDSO */
	TICKS_MAX = 1 << 17,
};

/* Event n of a period, up to `events`, has a tick with the probability 1 / (odds + n / 4). */
static const struct {
	unsigned odds, events;
} rates[TICK_KINDS] = {[TICK_IO] = {6, 16}, [TICK_MONOTONIC] = {4, 24}, [TICK_WALL] = {2, 96}};

static void update_period(struct sim *s, struct task *t)
{
	struct tick_state *ts = &s->ticks;

	if (ts->saw_output || s->kern.clock.now_ns >= ts->period_end_ns) {
		const int64_t step =
			ts->saw_output ? TICK_PERIODS_PER_OUTPUT - ts->period % TICK_PERIODS_PER_OUTPUT : 1;

		*ts = (struct tick_state){.period = ts->period + step,
					  .period_end_ns = vclock_add(s->kern.clock.now_ns, PERIOD_NS)};
	}
	if (t->time.ticks.period != ts->period)
		t->time.ticks = (struct task_ticks){.period = ts->period};
}

static bool has_ticks(const struct sim *s)
{
	return s->cfg->ticks && (s->res->test_was_read || !begins_after_loading(s->cfg));
}

bool ticks_need_reads(struct sim *s, struct task *t)
{
	if (!has_ticks(s))
		return false;
	update_period(s, t);
	return t->time.ticks.traps < TRAPS_PER_PERIOD;
}

static enum tick_kind kind_of_clock(clockid_t clock)
{
	switch (clock) {
	case CLOCK_REALTIME:
	case CLOCK_REALTIME_COARSE:
	case CLOCK_TAI:
		return TICK_WALL;
	case CLOCK_MONOTONIC:
	case CLOCK_MONOTONIC_RAW:
	case CLOCK_MONOTONIC_COARSE:
	case CLOCK_BOOTTIME:
		return TICK_MONOTONIC;
	default:
		return TICK_KINDS;
	}
}

/* A runnable thread may be about to arm a timer. */
static bool can_be_overtaken(const struct sim *s)
{
	return s->kern.sched.len || vclock_next(&s->kern.clock) - s->kern.clock.now_ns < TICK_IO_NS;
}

/* TICK_KINDS: the syscall gets no tick. */
static enum tick_kind kind_of(const struct sim *s, const struct call *c)
{
	switch (c->nr) {
	case SYS_time:
	case SYS_gettimeofday:
		return TICK_WALL;
	case SYS_clock_gettime:
		return kind_of_clock((clockid_t)c->arg[0]);
	case SYS_read:
	case SYS_readv:
	case SYS_pread64:
	case SYS_write:
	case SYS_writev:
	case SYS_pwrite64:
	case SYS_open:
	case SYS_openat:
	case SYS_statx:
	case SYS_fsync:
	case SYS_fdatasync:
	case SYS_connect:
	case SYS_sendto:
	case SYS_sendmsg:
		return can_be_overtaken(s) ? TICK_IO : TICK_KINDS;
	default:
		return TICK_KINDS;
	}
}

/* It may go to a runner's pipe. output_emit() sees the run's own output, also through other descriptors. */
static bool is_output(const struct call *c)
{
	return (c->nr == SYS_write || c->nr == SYS_writev) &&
	       ((int)c->arg[0] == STDOUT_FILENO || (int)c->arg[0] == STDERR_FILENO);
}

/* The other ticks make timers late, which hides a timer that is early by the wall clock. */
static bool has_only_wall_ticks(const struct run_config *cfg)
{
	struct rng r;

	rng_init(&r, seed_after_loading(cfg, cfg->seed), "kinds of ticks");
	return rng_below(&r, 2);
}

static bool is_chosen(const struct run_config *cfg, const struct tick *tick, unsigned n)
{
	struct rng r;

	if (tick->id < cfg->first_tick || (cfg->last_tick && tick->id > cfg->last_tick))
		return false;
	if (cfg->ticks == TICKS_SECONDS && tick->kind != TICK_WALL)
		return false;
	if (tick->id == cfg->last_tick)
		return true;
	if (tick->kind != TICK_WALL && has_only_wall_ticks(cfg))
		return false;
	rng_init(&r, seed_after_loading(cfg, cfg->seed) ^ (uint64_t)tick->id << 20, "ticks");
	return !rng_below(&r, rates[tick->kind].odds + n / 4);
}

static int64_t delay_of(const struct sim *s, const struct task *t, enum tick_kind kind)
{
	const struct node *node = t->thread->proc->node;
	const int64_t unit = s->cfg->ticks == TICKS_SECONDS ? NS_PER_S : NS_PER_MS;
	const int64_t offset = kind == TICK_WALL ? wall_offset(&s->kern, node) : mono_offset(&s->kern, node);

	return kind == TICK_IO ? TICK_IO_NS : unit - vclock_add(s->kern.clock.now_ns, offset) % unit;
}

static void note_location(struct sim *s, struct task *t)
{
	struct stack stack = {0};
	struct raw_stack raw;

	raw_stack_take(s, t, &raw);
	raw_stack_leave_vdso(s, t, &raw);
	raw_stack_symbolise(&raw, &stack);
	stack_use_debug_files(&stack);
	if (stack_first_own(&stack) && stack_first_own(&stack)->line) { /* else it is probably an engine such as V8 */
		json_t *frames = stack_to_json(&stack);
		char *text = json_dumps(frames, JSON_COMPACT);

		buf_adds(&s->res->tick_location, text);
		free(text);
		json_decref(frames);
	}
	raw_stack_clear(&raw);
	stack_clear(&stack);
}

static void inject(struct sim *s, struct task *t, struct tick *tick)
{
	tick->delay_ns = (int32_t)delay_of(s, t, tick->kind);
	if (tick->id == s->cfg->last_tick && tick->id == s->cfg->first_tick && !s->res->tick_location.len)
		note_location(s, t);
	sim_event(s, t->thread->proc, "tick %" PRId64 ": %d us pass before thread %d %s", tick->id,
		  (int)(tick->delay_ns / NS_PER_US), t->thread->tid,
		  tick->kind == TICK_IO ? "performs I/O" : "reads the clock");
	if (s->cfg->ticks == TICKS_SECONDS)
		s->kern.wall_offset_ns += tick->delay_ns;
	else
		charge_io(s, t, tick->delay_ns);
}

void ticks_before_call(struct sim *s, struct task *t)
{
	struct tick tick;
	unsigned n;

	if (!has_ticks(s))
		return;
	if (is_output(&t->call)) {
		s->ticks.saw_output = true;
		return;
	}
	tick = (struct tick){.at_ns = sim_elapsed_ns(s), .kind = (int32_t)kind_of(s, &t->call)};
	if (tick.kind == TICK_KINDS || ticks_count(&s->res->ticks) >= TICKS_MAX)
		return;
	update_period(s, t);
	/* The background threads of runtimes read the monotonic clock, and must not change the others' numbers. */
	n = tick.kind == TICK_MONOTONIC ? t->time.ticks.monotonic_reads++ : s->ticks.events[tick.kind]++;
	if (n >= rates[tick.kind].events)
		return;
	tick.id = tick_id(s->ticks.period, tick.kind, n);
	if (is_chosen(s->cfg, &tick, n))
		inject(s, t, &tick);
	if (tick.delay_ns || s->cfg->first_tick == TICK_NONE)
		buf_add(&s->res->ticks, &tick, sizeof tick);
}

#include "adapters/gdb/timeline.h"

#include "base/mem.h"
#include "base/printable.h"
#include "binary/memo.h"
#include "engine/snapshots/pool.h"

#include <errno.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* ---- positions ---- */

static size_t leg_count(const struct position *p)
{
	return p->legs.len / sizeof(struct debug_leg);
}

static struct debug_leg *last_leg(const struct position *p)
{
	return leg_count(p) ? (struct debug_leg *)(void *)p->legs.data + leg_count(p) - 1 : NULL;
}

static void position_extend(struct position *p, struct debug_leg leg)
{
	struct debug_leg *last = last_leg(p);

	if (last && last->kind == leg.kind && last->address == leg.address && last->length == leg.length)
		last->count += leg.count;
	else if (leg.count)
		buf_add(&p->legs, &leg, sizeof leg);
}

static void position_set(struct position *p, uint64_t moment, int tid)
{
	p->moment = moment;
	p->tid = tid;
	buf_reset(&p->legs);
}

static void position_copy(struct position *to, const struct position *from)
{
	position_set(to, from->moment, from->tid);
	buf_add(&to->legs, from->legs.data, from->legs.len);
}

/* ---- supervisors ---- */

/* worker_start() passes no context. */
static const struct timeline *starting;

static int supervise(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	close(starting->link);
	if (starting->debugger >= 0)
		close(starting->debugger);
	const int rc = starting->run(cfg, res, e);

	shutdown(cfg->debug->fd, SHUT_WR); /* the first run of a family outlives its result */
	return rc;
}

/* Waits for the supervisor's end. Its result replaces an earlier one, unless that one is of a whole run. */
static void collect(struct timeline *t, bool keep)
{
	struct run_result res = {0};

	close(t->link);
	t->link = -1;
	while (t->worker.pipe >= 0 && !t->worker.ended) {
		poll(&(struct pollfd){.fd = t->worker.pipe, .events = POLLIN}, 1, -1);
		worker_read(&t->worker);
	}
	if (t->worker.pid && !t->worker.ended)
		waitpid(t->worker.pid, &t->worker.status, 0);
	worker_result(&t->worker, &res);
	t->was_void = !snapshots_finish(0, &res);
	t->straight |= t->was_void;
	t->moving = false;
	while (waitpid(-1, NULL, WNOHANG) > 0) /* earlier supervisors */
		continue;
	if (!keep || t->was_void || (t->has_result && res.stopped)) {
		run_result_clear(&res);
		return;
	}
	run_result_clear(&t->result);
	t->result = res;
	t->has_result = true;
}

static void send_op(const struct timeline *t, enum debug_op op)
{
	debug_send(t->link, &(struct debug_message){.op = op}, NULL, -1);
}

static bool is_regular(int fd)
{
	struct stat st;

	return fd >= 0 && !fstat(fd, &st) && S_ISREG(st.st_mode);
}

/* Snapshots are spread over the run, and one is close to the present position, for single steps. */
static int start_supervisor(struct timeline *t, uint64_t before_moment)
{
	enum { PARTS = 12, GAIN_MIN = 500, NEAR = 64 };
	const struct snapshot_points points = {.syscall = {(MAX(t->calls, (uint64_t)NEAR) - NEAR / 2) / NEAR * NEAR},
					       .nsyscalls = t->calls >= GAIN_MIN,
					       .every_syscalls = MAX(t->calls / PARTS, (uint64_t)GAIN_MIN),
					       .min_syscalls = NEAR / 2};
	int rc;

	starting = t;
	t->cfg.snapshot_points = before_moment && !t->straight ? &points : NULL;
	rc = snapshots_start((struct lane_run){.lanes = 1, .before_moment = before_moment}, &t->worker, supervise,
			     &t->cfg, &t->error);
	t->in_family = t->cfg.snapshot_points != NULL;
	t->cfg.snapshot_points = NULL;
	return rc;
}

/* Killing a supervisor ends its snapshots too, so one that waits is asked to quit. */
static void discard_supervisor(struct timeline *t)
{
	if (t->stop.run_over || (t->in_family && !t->moving)) {
		send_op(t, DEBUG_QUIT);
	} else {
		worker_kill(&t->worker);
		snapshots_cancel(0);
	}
	collect(t, t->stop.run_over);
}

/*
 * Replaces the supervisor with one that is before the moment; with 0, at the start of the run. This is the only place
 * that goes back in time.
 */
static bool rewind_supervisor(struct timeline *t, uint64_t before_moment)
{
	const bool has_trace = (t->link >= 0 || t->was_void) && is_regular(t->cfg.trace_fd);
	int pair[2], rc;

	if (t->link >= 0)
		discard_supervisor(t);
	if (has_trace && ftruncate(t->cfg.trace_fd, 0) < 0)
		printable_error("cannot discard the trace of the previous replay");
	t->was_void = false;
	t->stop.run_over = t->modified = false;
	if (socketpair(AF_UNIX, SOCK_STREAM | SOCK_CLOEXEC, 0, pair) < 0) {
		err_set(&t->error, errno, "cannot create a socket for the supervisor");
		return false;
	}
	t->link = pair[0];
	t->target.fd = pair[1];
	rc = start_supervisor(t, before_moment);
	close(pair[1]);
	if (rc < 0) {
		close(t->link);
		t->link = -1;
	}
	return rc == 0;
}

int64_t timeline_request(struct timeline *t, struct debug_message m, const void *data, struct buf *reply, int *fd)
{
	struct buf ignored = {0};
	bool ok = t->link >= 0 && debug_send(t->link, &m, data, -1) &&
		  debug_receive(t->link, &m, reply ? reply : &ignored, fd);

	buf_clear(&ignored);
	return ok ? m.value : -ESRCH;
}

/* ---- plans ---- */

enum on_interrupt { INTERRUPT_IGNORED, INTERRUPT_FORWARDED, INTERRUPT_ABANDONS };

/* gdb sends nothing but Ctrl-C while it waits for a stop. A closed connection interrupts too. */
static enum move wait_for_stop(struct timeline *t, enum on_interrupt how)
{
	struct pollfd fds[] = {{.fd = t->link, .events = POLLIN},
			       {.fd = how == INTERRUPT_IGNORED ? -1 : t->debugger, .events = POLLIN}};
	struct debug_message m;
	struct buf data = {0};
	bool ok;

	t->moving = true;
	while (!fds[0].revents) {
		char c;

		if (poll(fds, ARRAY_LEN(fds), -1) <= 0 || !fds[1].revents)
			continue;
		if ((recv(fds[1].fd, &c, 1, 0) <= 0 && how == INTERRUPT_FORWARDED) || how == INTERRUPT_ABANDONS)
			return MOVE_INTERRUPTED;
		send_op(t, DEBUG_INTERRUPT);
	}
	ok = debug_receive(t->link, &m, &data, NULL);
	t->moving = false;
	snapshots_collect(0);
	if (ok)
		memcpy(&t->stop, data.data, sizeof t->stop);
	else
		collect(t, true);
	buf_clear(&data);
	return ok ? MOVE_STOPPED : MOVE_FAILED;
}

static void send_plan(struct timeline *t, struct debug_message m, struct debug_plan plan, const struct buf *points,
		      const struct position *goal)
{
	struct buf data = {0};

	plan.program = t->program;
	plan.npoints = points ? (uint32_t)(points->len / sizeof(struct debug_point)) : 0;
	plan.moment = goal ? goal->moment : 0;
	plan.nlegs = goal ? (uint32_t)leg_count(goal) : 0;
	buf_add(&data, &plan, sizeof plan);
	if (points)
		buf_add(&data, points->data, points->len);
	if (goal)
		buf_add(&data, goal->legs.data, goal->legs.len);
	m.length = data.len;
	debug_send(t->link, &m, data.data, -1);
	buf_clear(&data);
}

static void report_divergence(struct timeline *t)
{
	if (!t->diverged)
		printable_error("the replay took another path than before; has one of the run's input files changed?");
	t->diverged = true;
}

/* The pass starts before the moment `from`. One that looks for hits of `points`, or for a trail, can be interrupted. */
static enum move seek_from(struct timeline *t, uint64_t from, const struct position *goal, const struct buf *points,
			   bool trail)
{
	struct debug_plan plan = {.mode = DEBUG_SEEK, .quiet = true, .trail = trail};
	enum move move;

	do {
		if (!rewind_supervisor(t, from))
			return MOVE_FAILED;
		send_plan(t, (struct debug_message){.op = DEBUG_GO}, plan, points, goal);
		move = wait_for_stop(t, points || trail ? INTERRUPT_ABANDONS : INTERRUPT_IGNORED);
	} while (move == MOVE_FAILED && t->was_void);
	if (move == MOVE_STOPPED && (t->stop.missed || (t->stop.moment == t->here.moment && t->stop.hash != t->hash)))
		report_divergence(t);
	return move;
}

static enum move seek(struct timeline *t, const struct position *goal, bool trail)
{
	return seek_from(t, goal->moment, goal, NULL, trail);
}

static void note_moment(struct timeline *t)
{
	position_set(&t->here, t->stop.moment, t->stop.slice_tid);
	t->hash = t->stop.hash;
	t->calls = t->stop.calls;
	t->beyond = false;
}

static enum move go_to(struct timeline *t, const struct position *goal)
{
	struct position copy = {0};
	enum move move;

	position_copy(&copy, goal);
	move = seek(t, &copy, false);
	note_moment(t);
	if (t->stop.moment == copy.moment)
		buf_add(&t->here.legs, copy.legs.data, copy.legs.len);
	buf_clear(&copy.legs);
	return move;
}

static void warn_if_beyond(const struct timeline *t)
{
	if (t->beyond)
		printable_error(
			"the position of an interrupted computation is unknown; using the last known one before it");
}

enum move timeline_run(struct timeline *t, struct debug_plan plan)
{
	enum move move;

	if (t->modified) {
		printable_error("replaying to this point to undo gdb's changes to the process");
		warn_if_beyond(t);
		if (go_to(t, &t->here) == MOVE_FAILED)
			return MOVE_FAILED;
	}
	plan.mode = DEBUG_RUN;
	t->ntrail = 0;
	send_plan(t, (struct debug_message){.op = DEBUG_GO}, plan, &t->points, NULL);
	move = wait_for_stop(t, INTERRUPT_FORWARDED);
	if (move == MOVE_INTERRUPTED)
		send_op(t, DEBUG_INTERRUPT);
	if (move != MOVE_STOPPED)
		return move;
	if (t->stop.moment != t->here.moment)
		note_moment(t);
	t->beyond |= t->stop.uncounted;
	if (!t->beyond)
		position_extend(&t->here, t->stop.leg);
	t->program = t->stop.program;
	return MOVE_STOPPED;
}

enum move timeline_call(struct timeline *t, struct debug_plan plan, int tid)
{
	plan.mode = DEBUG_RUN;
	plan.only_tid = 0;
	send_plan(t, (struct debug_message){.op = DEBUG_CALL, .tid = tid}, plan, &t->points, NULL);
	return wait_for_stop(t, INTERRUPT_FORWARDED);
}

/* ---- backwards ---- */

/* Makes the last leg as short as possible, because it will be single-stepped. */
static void split_last_leg(struct position *p)
{
	struct debug_leg unit = *last_leg(p);

	if (unit.kind == DEBUG_STEP || unit.count == 1)
		return;
	last_leg(p)->count--;
	unit.count = 1;
	buf_add(&p->legs, &unit, sizeof unit);
}

/* Fills the trail with the instructions that thread `tid` executed last before *p. It changes *p. */
static enum move find_trail(struct timeline *t, struct position *p, int tid)
{
	enum move move = MOVE_STOPPED;

	while (move == MOVE_STOPPED) {
		int64_t earlier;

		if (p->tid == tid && leg_count(p)) {
			split_last_leg(p);
			move = seek(t, p, true);
			p->legs.len -= sizeof(struct debug_leg);
			if (move != MOVE_STOPPED || !t->stop.ntrail)
				continue;
			position_copy(&t->trail_start, p);
			t->ntrail = t->stop.ntrail;
			memcpy(t->trail, t->stop.trail, sizeof t->trail);
			break;
		}
		if (t->stop.moment != p->moment && seek(t, p, false) == MOVE_FAILED)
			return MOVE_FAILED;
		earlier =
			timeline_request(t, (struct debug_message){.op = DEBUG_PREVIOUS, .tid = tid}, NULL, NULL, NULL);
		if (earlier <= 0)
			return MOVE_AT_START;
		position_set(p, (uint64_t)earlier, tid);
		position_extend(p, (struct debug_leg){.kind = DEBUG_END, .count = 1});
	}
	return move;
}

static enum move follow_trail(struct timeline *t)
{
	struct position goal = {0};
	enum move move;

	position_copy(&goal, &t->trail_start);
	position_extend(&goal, t->trail[--t->ntrail]);
	move = go_to(t, &goal);
	buf_clear(&goal.legs);
	return move;
}

/* A search has ended without a new position. */
static enum move return_here(struct timeline *t, enum move why)
{
	return why == MOVE_FAILED || go_to(t, &t->here) == MOVE_FAILED ? MOVE_FAILED : why;
}

enum move timeline_reverse_step(struct timeline *t, int tid)
{
	struct position p = {0};
	enum move move = MOVE_STOPPED;

	warn_if_beyond(t);
	position_copy(&p, &t->here);
	if (!t->ntrail || t->trail_start.tid != tid) {
		t->ntrail = 0;
		move = find_trail(t, &p, tid);
	}
	buf_clear(&p.legs);
	move = move == MOVE_STOPPED ? follow_trail(t) : return_here(t, move);
	t->stop.reason = DEBUG_STEPPED;
	return move;
}

/* gdb expects the stop before the instruction that triggers a watchpoint, where the value is still the old one. */
static enum move go_to_hit(struct timeline *t, struct debug_hit hit)
{
	struct position p = {.moment = hit.moment, .tid = hit.tid};
	enum move move;

	position_extend(&p, hit.leg);
	if (hit.point.kind == DEBUG_BREAK) {
		move = go_to(t, &p);
	} else {
		move = find_trail(t, &p, hit.tid);
		if (move == MOVE_AT_START)
			move = go_to(t, &p);
		else
			move = move == MOVE_STOPPED ? follow_trail(t) : return_here(t, move);
	}
	buf_clear(&p.legs);
	t->stop.reason = DEBUG_HIT;
	t->stop.point = hit.point;
	return move;
}

static enum move go_to_start(struct timeline *t)
{
	return go_to(t, &(struct position){.moment = t->stop.begin}) == MOVE_FAILED ? MOVE_FAILED : MOVE_AT_START;
}

/* Searches from the latest snapshot, then from the one before it up to there, and so on. */
static enum move find_last_hit(struct timeline *t, const struct buf *points)
{
	const struct position *goal = &t->here;
	struct position earlier = {0};
	uint64_t from = goal->moment;

	for (;;) {
		const enum move move = seek_from(t, from, goal, points, false);
		const struct debug_stop *stop = &t->stop;

		if (move != MOVE_STOPPED || !stop->since || stop->hit.moment > stop->since || stop->begin > stop->since)
			return move;
		from = stop->since;
		/* A syscall's change is reported at an earlier time slice, which may precede a hit that this pass has
		 * not seen. */
		if (!stop->hit.moment) {
			earlier.moment = from;
			goal = &earlier;
		}
	}
}

enum move timeline_reverse_continue(struct timeline *t)
{
	const struct debug_point *all = (const void *)t->points.data;
	struct buf points = {0};
	enum move move;

	warn_if_beyond(t);
	/* Backwards through those, gdb would unload the libraries and their breakpoints. */
	for (size_t i = 0; i < t->points.len / sizeof *all; i++)
		if (!all[i].code.loader_hook)
			buf_add(&points, &all[i], sizeof *all);
	t->ntrail = 0;
	move = find_last_hit(t, &points);
	buf_clear(&points);
	if (move != MOVE_STOPPED)
		return return_here(t, move);
	return t->stop.hit.moment ? go_to_hit(t, t->stop.hit) : go_to_start(t);
}

/* ---- the first and the last move ---- */

enum move timeline_open(struct timeline *t, run_fn *run, const struct run_config *cfg)
{
	bool until = cfg->until_ns || cfg->until_event;
	struct debug_plan plan = {.mode = DEBUG_LOCATE, .quiet = cfg->gdb_start};

	*t = (struct timeline){.run = run, .cfg = *cfg, .link = -1, .debugger = -1};
	t->cfg.debug = &t->target;
	memo_open(); /* later replays need not scan the programs again */
	t->straight = cfg->pcap || cfg->verbose || (cfg->trace_fd >= 0 && lseek(cfg->trace_fd, 0, SEEK_CUR) < 0);
	if (!rewind_supervisor(t, 0))
		return MOVE_FAILED;
	send_plan(t, (struct debug_message){.op = DEBUG_GO}, plan, NULL, NULL);
	if (wait_for_stop(t, INTERRUPT_IGNORED) == MOVE_FAILED)
		return MOVE_FAILED;
	note_moment(t);
	t->until_missed = t->stop.until_missed;
	t->target.pid = t->stop.pid ? t->stop.pid : t->stop.ended_pid;
	memcpy(t->target.exe, t->stop.exe, sizeof t->target.exe);
	if (!t->stop.pid && t->stop.run_over && t->stop.ended_pid &&
	    go_to(t, &(struct position){.moment = t->stop.ended_moment}) == MOVE_FAILED)
		return MOVE_FAILED;
	t->program = t->stop.program;
	if (!cfg->gdb_start || t->stop.reason == DEBUG_NO_PROCESS)
		return MOVE_STOPPED;
	if (!until && !timeline_request(t, (struct debug_message){.op = DEBUG_PREVIOUS}, NULL, NULL, NULL))
		return MOVE_STOPPED; /* it has not run yet */
	return seek(t, &t->here, false) == MOVE_FAILED ? MOVE_FAILED : go_to_start(t);
}

static void end_supervisor(struct timeline *t, bool to_end)
{
	/* A trace or a capture must be of the run that the result is of. */
	bool for_files = t->has_result && (is_regular(t->cfg.trace_fd) || t->cfg.pcap);
	struct debug_plan plan = {.mode = DEBUG_FINISH, .quiet = !to_end || t->modified};

	if (t->stop.run_over || !(to_end || for_files))
		send_op(t, DEBUG_QUIT);
	else if (!t->modified || rewind_supervisor(t, 0))
		send_plan(t, (struct debug_message){.op = DEBUG_GO}, plan, NULL, NULL);
	if (t->link >= 0)
		collect(t, true);
}

int timeline_close(struct timeline *t, bool to_end, struct run_result *res, struct err *e)
{
	if (t->link >= 0)
		end_supervisor(t, to_end);
	snapshots_end();
	if (t->was_void && !t->has_result)
		err_set(&t->error, 0, "the replay could not go on from a snapshot; use -snapshots off");
	buf_clear(&t->here.legs);
	buf_clear(&t->trail_start.legs);
	buf_clear(&t->points);
	*res = t->result;
	if (*t->error.msg) {
		*e = t->error;
		return -1;
	}
	if (t->diverged && res->cls != CLASS_HARNESS) {
		res->cls = CLASS_NONDETERMINISM;
		res->stopped = false;
		strcpy(res->message, "two replays of the gdb session differ");
	}
	return 0;
}

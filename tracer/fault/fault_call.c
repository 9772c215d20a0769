/*
 * Faults at calls. Matching happens once, before the call is performed for the first time; what it is to suffer is written
 * into c->fault, and the dispatcher and the handlers go by that:
 *
 *     answered   it is not performed; answer is its result
 *     cap        it moves no more bytes than this
 *     interrupt  when it would have to wait, it ends as by a signal
 *     until_ns   it is performed at that time
 */
#include "arch/syscall.h"
#include "run/behaviour.h"
#include "run/result/trace/events.h"
#include "tracer/core/gmem.h"
#include "tracer/core/trace.h"
#include "tracer/disk/disks.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/space/disk_space.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/fault_journal.h"
#include "tracer/fault/hits/failed_calls.h"
#include "tracer/fault/online/online.h"
#include "tracer/fault/ops.h"
#include "tracer/fault/survey.h"
#include "tracer/net/hosts.h"
#include "kernel/abi/syscalls.h"

#include "base/mem.h"
#include "netsim/sock.h"

#include <fcntl.h>
#include <sched.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

/* ---- matching ---- */

/* Whose calls: a name makes a node take part that otherwise would not. */
enum fault_match fault_match_caller(const struct faults *fs, const struct fault *f, const struct fault_origin *o)
{
	int i = fault_param_index(f->spec.kind, "node", 4);
	const char *name = fault_trigger_recurs(&f->spec.trigger) ? NULL : f->spec.on;

	if (!name && i >= 0 && !fault_spec_by_call(&f->spec))
		name = f->spec.val[i].text;
	else if (!name && i >= 0)
		name = f->dynamic ? f->written.val[i].text : f->of_caller ? NULL : f->spec.val[i].text;
	return name ? fault_match_name(fs, f, name, o) : fault_match_target(fs, f, o);
}

bool fault_slows_disk(const struct faults *fs, const struct fault *f)
{
	return fault_ops_of(f->spec.kind)->act == fault_disk_slow_act && !f->spec.calls &&
	       run_has(fs->s->cfg, BEHAVIOUR_SLOW_SYNCHRONOUS_WRITES);
}

bool fault_fails_dsync(const struct faults *fs, const struct fault_spec *spec)
{
	return fault_ops_of(spec->kind)->act == fault_fsync_error_act && !spec->calls &&
	       run_has(fs->s->cfg, BEHAVIOUR_FAILED_PAGES);
}

static bool is_matched(const struct faults *fs, struct fault *f, struct call *c)
{
	const struct fault_origin origin = {.node = sim_node_of(fs->s, c->proc)};
	const struct fault_spec *m = &f->spec;

	if (f->state == FAULT_ACTIVE && !list_empty(&f->in_later) && f->later_ns < fault_now(fs))
		return false; /* its window has ended */
	if (m->trigger.since_ns && (f->state == FAULT_OVER || sim_elapsed_ns(fs->s) < m->trigger.since_ns))
		return false;
	return (callset_has(&m->set, c->nr) || (fault_slows_disk(fs, f) && waits_for_disk(c)) ||
		((fault_awaits_sync(f) || fault_fails_dsync(fs, m)) && writes_synchronously(c))) &&
	       fault_match_caller(fs, f, &origin) == FAULT_MATCHES &&
	       (!m->path || fault_path_matches(c, m->path)) &&
	       (!m->peer || m->trigger.type == TRIGGER_DATA || fault_peer_matches(c, m->peer)) &&
	       (!fault_ops_of(m->kind)->concerns || fault_ops_of(m->kind)->concerns(c));
}

static bool is_lucky(const struct fault *f, struct rng *r)
{
	int i = fault_param_index(f->spec.kind, "p", 1);
	int64_t p = i < 0 ? 1000000 : fault_spec_number(&f->spec, "p");

	return p >= 1000000 || (int64_t)rng_below(r, 1000000) < p;
}

/* The call is the one for a fault that is no fault of calls: it starts before the call is performed, or after. */
static void occasion(struct faults *fs, struct fault *f, struct call *c)
{
	if (!fault_is_idle(f))
		return;
	f->node = f->source = sim_node_of(fs->s, c->proc);
	f->caller_tid = c->thread->tid;
	if (f->spec.after || f->after_call || fault_tears_write(f, c)) {
		if (c->fault.nafter < CALL_FAULTS_AFTER)
			c->fault.after[c->fault.nafter++] = f;
		return;
	}
	c->fault.aside |= !fault_lags(f);
	fault_triggered(fs, f);
}

static void consider(struct faults *fs, struct fault *f, struct call *c)
{
	if (fault_forbidden_for(fs, f) || !is_matched(fs, f, c) ||
	    !(fault_when_is(&f->pick, ++f->seen) || disk_space_stays_full(f)))
		return;
	if (!(f->spec.kind->flags & KIND_CALL)) {
		occasion(fs, f, c);
		return;
	}
	/* One fault a call: which, would be hard to tell afterwards. */
	if (c->fault.by || !is_lucky(f, &f->rng) || fault_spares_call(f, c))
		return;
	fault_ops_of(f->spec.kind)->act(fs, f, c);
}

bool fault_fires_at(struct call *c)
{
	struct faults *fs = c->sim->faults;

	if (mapped_holes_concern(c))
		return true;
	list_each(f, &fs->live, struct fault, in_live) {
		struct rng peek = f->rng;
		if (fault_forbidden_for(fs, f) || !is_matched(fs, f, c) || !fault_when_is(&f->pick, f->seen + 1))
			continue;
		if (f->spec.kind->flags & KIND_CALL ? is_lucky(f, &peek) : fault_is_idle(f) && !fault_lags(f))
			return true;
	}
	return false;
}

void fault_acted(struct fault *f)
{
	if (fault_spec_by_call(&f->spec))
		f->applied++;
	if (f->first_ns >= 0)
		return;
	f->first_ns = fault_now(f->fs);
	fault_announce(f->fs, f, TRIGGER_START_OF);
}

void fault_tell_call(struct fault *f, struct call *c, const char *fmt, ...)
{
	enum { LINES = 20 };
	char text[128];
	va_list ap;

	if (f->told++ >= LINES)
		return;
	va_start(ap, fmt);
	vsnprintf(text, sizeof text, fmt, ap);
	va_end(ap);
	sim_event(f->fs->s, c->proc, TRACED_FAULT_HITS "%s %s%s", f->spec.id, c->row->name, text,
		  f->told == LINES ? TRACED_LAST_HIT : "");
}

/* The thread is tried again: at once, or when its time has come. */
static enum fault_says put_aside(struct faults *fs, struct call *c)
{
	struct kern *k = &fs->s->kern;

	if (c->aio || !c->fault.until_ns) {
		if (!c->aio) /* a request waits without its thread */
			thread_wake(k, c->thread);
		fault_reckon(fs);
		return FAULT_PUT_ASIDE;
	}
	c->thread->wait_what = "an injected delay";
	thread_wait_until(k, c->thread, c->fault.until_ns);
	thread_block(k, c->thread);
	fault_reckon(fs);
	return FAULT_PUT_ASIDE;
}

/* A quiet period suppresses what goes on as well: said of each fault once in each. */
static void suppressed(struct faults *fs, struct call *c)
{
	list_each(f, &fs->live, struct fault, in_live) {
		if (!(f->spec.kind->flags & KIND_CALL) || f->quiet_told_ns == fs->quiet_until_ns || disk_space_stays_full(f) ||
		    !is_matched(fs, f, c))
			continue;
		f->quiet_told_ns = fs->quiet_until_ns;
		sim_event(fs->s, c->proc, TRACED_FAULT_SUPPRESSED "a quiet period", f->spec.id);
	}
}

static bool tells_stores_apart(const struct faults *fs)
{
	if (fs->by_call)
		list_each(f, &fs->live, struct fault, in_live)
			if (f->by_call && f->state == FAULT_WAITING)
				return true;
	return false;
}

/* While faults can start. */
static void look_at_call(struct faults *fs, struct call *c)
{
	const struct node *n = sim_node_of(fs->s, c->proc);
	const bool stores = callset_has(&fs->watched, c->nr) && tells_stores_apart(fs) && disks_stored(fs->s, n);

	if (fs->s->cfg->survey && fault_takes_part(fs, n, NULL))
		survey_call(c, stores);
	if (fs->online)
		online_call(fs, c);
}

enum fault_says fault_before(struct call *c)
{
	struct faults *fs = c->sim->faults;

	c->fault = (struct call_fault){0};
	if (c->row && c->row->cls == CLS_REFUSE) /* a set may have it for runs with kernel AIO */
		return FAULT_GOES_ON;
	dependency_before(c);
	if (fs->journal)
		fault_journal_call(fs, c);
	if (!c->row)
		return FAULT_GOES_ON;
	fault_note_data(c);
	disk_space_before(c);
	mapped_holes_before(c);
	if (!fault_forbidden(fs))
		look_at_call(fs, c);
	else if (fs->quiet_until_ns > fault_now(fs))
		suppressed(fs, c);
	failed_calls_count(c);
	if (!callset_has(&fs->watched, c->nr))
		return FAULT_GOES_ON;
	list_each_safe(f, tmp, &fs->live, struct fault, in_live)
		consider(fs, f, c);
	if (c->fault.by) {
		fault_acted(c->fault.by);
		fault_note_disk_error(c);
	}
	if (c->fault.aside || c->fault.until_ns)
		return put_aside(fs, c);
	return c->fault.answered ? FAULT_ANSWERED : FAULT_GOES_ON;
}

bool fault_interrupts(struct call *c, int64_t value)
{
	c->fault.interrupt = false;
	if (value == -K_ERESTARTNOINTR)
		return false;
	fault_did(c->fault.by, EFFECT_CALLS_INTERRUPTED, 1);
	fault_tell_call(c->fault.by, c, "ends with EINTR");
	return true;
}

static void trigger_deferred(struct fault *f, struct call *c)
{
	if (!fault_is_idle(f))
		return;
	f->node = f->source = sim_node_of(c->sim, c->proc);
	f->caller_tid = c->thread->tid;
	fault_triggered(f->fs, f);
}

bool fault_before_sync(struct call *c)
{
	const unsigned deferred = c->fault.nafter;

	c->fault.nafter = 0;
	for (unsigned i = 0; i < deferred; i++)
		if (fault_tears_write(c->fault.after[i], c))
			trigger_deferred(c->fault.after[i], c);
		else
			c->fault.after[c->fault.nafter++] = c->fault.after[i];
	if (c->fault.nafter == deferred)
		return false;
	thread_wake(c->k, c->thread);
	fault_reckon(c->sim->faults);
	return true;
}

void fault_after(struct call *c, int64_t result)
{
	struct faults *fs = c->sim->faults;

	fault_watch_request(fs, c, result);
	dependency_after(c, result);
	fault_watch_addresses(c, result);
	disk_space_after(c, result);
	if (result == -EMFILE)
		lasting_note_exhaustion(fs);
	if (c->fault.cap && result == (int64_t)c->fault.cap) {
		fault_did(c->fault.by, EFFECT_CALLS_SHORTENED, 1);
		fault_tell_call(c->fault.by, c, "moves %lld bytes only", (long long)result);
		fault_short_done(c);
	}
	for (unsigned i = 0; i < c->fault.nafter; i++)
		trigger_deferred(c->fault.after[i], c);
	c->fault.nafter = 0;
	fault_reckon(fs);
}

/* ---- windows ---- */

bool fault_call_start(struct faults *fs, struct fault *f)
{
	f->seen = f->used = f->freed = 0;
	fault_watch(fs, f, true);
	return true;
}

void fault_call_stop(struct faults *fs, struct fault *f)
{
	fault_watch(fs, f, false);
}

/* ---- what happens to calls ---- */

void fault_answer_with(struct fault *f, struct call *c, int64_t value, enum fault_effect e, const char *what)
{
	c->fault.by = f;
	c->fault.answered = true;
	c->fault.answer = value;
	fault_did(f, e, 1);
	fault_tell_call(f, c, "%s", what);
}

void fault_note_failure(struct fault *f, struct call *c, int error)
{
	const char *name = strerrorname_np(error);
	char text[64];

	snprintf(text, sizeof text, "fails with %s", name ? name : "an error");
	fault_did(f, EFFECT_CALLS_FAILED, 1);
	fault_tell_call(f, c, "%s", text);
	fault_hit_syscall(f, c, text, 0);
}

void fault_answer(struct fault *f, struct call *c, int64_t value)
{
	c->fault.by = f;
	c->fault.answered = true;
	c->fault.answer = value;
	fault_note_failure(f, c, (int)-value);
}

void fault_errno_act(struct faults *fs, struct fault *f, struct call *c)
{
	fault_answer(f, c, -fault_spec_number(&f->spec, "errno"));
}

bool fault_concerns_thread(struct call *c)
{
	uint64_t flags = c->arg[0];

	if (!strcmp(c->row->name, "clone3"))
		return !copy_in_raw(c, &flags, c->arg[0], sizeof flags) && (flags & CLONE_THREAD);
	return !strcmp(c->row->name, "clone") && (flags & CLONE_THREAD);
}

bool fault_concerns_fork(struct call *c)
{
	return !fault_concerns_thread(c);
}

void fault_delay_act(struct faults *fs, struct fault *f, struct call *c)
{
	c->fault.by = f;
	c->fault.until_ns = vclock_add(fault_now(fs), fault_spec_number(&f->spec, "by"));
	fault_did(f, EFFECT_CALLS_DELAYED, 1);
	if (c->fault.until_ns == VCLOCK_NEVER)
		fault_tell_call(f, c, "hangs");
	else
		fault_tell_call(f, c, "begins %.6fs later", (double)fault_spec_number(&f->spec, "by") / 1e9);
}

void fault_end_delays(struct faults *fs)
{
	if (!run_has(fs->s->cfg, BEHAVIOUR_DELAYS_END_WITH_FAULTS))
		return;
	list_each(p, &fs->s->kern.proc_list, struct proc, in_kern)
		list_each(th, &p->threads, struct thread, in_proc) {
			struct task *t = thread_task(th);

			if (t && t->in_call && call_is_delayed(&t->call)) {
				t->call.fault.until_ns = fault_now(fs);
				thread_wake(&fs->s->kern, th);
			}
		}
	fs->s->hooks->end_request_delays(fs->s);
}

static bool opens(const struct call *c)
{
	return !strncmp(c->row->name, "open", 4);
}

static bool stats(const struct call *c)
{
	return strstr(c->row->name, "stat");
}

/* Returns whether the syscall opens /etc/hosts for reading, or asks for its status by that path. */
static bool reads_hosts(struct call *c)
{
	const bool has_dirfd = strcmp(c->row->name, "open") != 0 && strcmp(c->row->name, "stat") != 0;
	char path[sizeof HOSTS_PATH];

	if (opens(c) && (c->nr == SYS_openat2 || (c->arg[1 + has_dirfd] & (O_ACCMODE | O_CREAT | O_TRUNC))))
		return false;
	return !copy_in_raw(c, path, c->arg[has_dirfd], sizeof path) && !memcmp(path, HOSTS_PATH, sizeof path);
}

bool fault_concerns_names(struct call *c)
{
	if (run_has(c->sim->cfg, BEHAVIOUR_RESOLVE_HIDES_OTHER_NODES) && (opens(c) || stats(c)))
		return reads_hosts(c);
	if (stats(c))
		return false;
	if (opens(c))
		return fault_path_matches(c, HOSTS_PATH) || fault_path_matches(c, "/etc/resolv.conf");
	/* In 0.1.0, the other ways to send on a connected socket were not affected. */
	return (c->sim->cfg->name_server || !strcmp(c->row->name, "connect") || !strcmp(c->row->name, "sendto")) &&
	       fault_peer_matches(c, ":53");
}

void fault_resolve_act(struct faults *fs, struct fault *f, struct call *c)
{
	if (!run_has(fs->s->cfg, BEHAVIOUR_RESOLVE_HIDES_OTHER_NODES) || !(opens(c) || stats(c))) {
		fault_answer(f, c, opens(c) ? -ENOENT : -ENETUNREACH);
		return;
	}
	c->fault.by = f; /* fault_hosts_path() then replaces the file */
	fault_did(f, EFFECT_CALLS_FAILED, 1);
	fault_tell_call(f, c, "finds no other node in " HOSTS_PATH);
}

void fault_hosts_path(struct call *c, char *path, size_t size)
{
	if (c->fault.by && c->fault.by->spec.kind->need == NEED_LOOKUPS && !strcmp(path, HOSTS_PATH))
		hosts_write_own(c->sim, sim_node_of(c->sim, c->proc), path, size);
}

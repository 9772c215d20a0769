/* Sorts syscalls into classes that a fault's `call`, `path` and `peer` can name, and notes the timeouts of waits. */
#include "tracer/observe/observe.h"

#include "arch/syscall.h"
#include "kernel/abi/syscalls.h"
#include "base/mem.h"
#include "run/config/fault_config.h"
#include "netsim/sock.h"
#include "tracer/core/gmem.h"
#include "tracer/core/sim.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/call_place.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/observe/observer.h"
#include "tracer/vfs/realfile.h"
#include "tracer/core/nodehost.h"

#include <fcntl.h>
#include <limits.h>
#include <string.h>
#include <sys/mman.h>

/* ---- timeouts ---- */

#define LEAD_MAX_NS (5 * NS_PER_S) /* a longer timeout is rather the limit that a runner gives every test */

/* Notes the time of the event that has `n` before it. Each is equally likely to be among the samples. */
static void sample_time(const struct sim *s, int64_t samples[OBSERVED_WAIT_SAMPLES], uint64_t salt, uint64_t n)
{
	const uint64_t slot = n < OBSERVED_WAIT_SAMPLES ? n : mix_word(salt, n) % (n + 1);

	if (slot < OBSERVED_WAIT_SAMPLES)
		samples[slot] = sim_elapsed_ns(s);
}

void observe_timeout(const struct call *c, int64_t ns)
{
	struct observer *o = c->sim->observer;
	unsigned range = 0;

	if (ns >= NS_PER_MS && ns <= LEAD_MAX_NS)
		observe_lead(c->sim);
	/* The timeouts of a dependency that gets no faults could only hide those of the test. */
	if (!o || ns < NS_PER_MS || (node_is_dependency(c->proc->node) && node_host(c->proc->node)->exempt))
		return;
	for (int64_t limit = NS_PER_MS * 99 / 70; limit <= ns; limit = limit * 99 / 70) /* the square root of two */
		if (++range == OBSERVED_TIMEOUTS)
			return;
	o->run.timeout_ns[range] = MAX(o->run.timeout_ns[range], ns);
	if (!node_is_dependency(c->proc->node)) /* stalls are aimed at these waits */
		sample_time(c->sim, o->run.wait_ns[range], range, o->waits[range]++);
}

void observe_wait(const struct call *c)
{
	const int64_t ns = c->thread->deadline.at_ns - c->k->clock.now_ns;

	if (c->tries != 1 || !timer_armed(&c->thread->deadline))
		return;
	observe_timeout(c, ns);
	if (c->sim->observer)
		long_waits_begin(&c->sim->observer->long_waits, c, ns);
}

/* `setting` points to a struct itimerspec or itimerval, whose second half is the time to the first expiry. */
static void note_timer(struct call *c, uint64_t setting, int64_t unit_ns)
{
	int64_t v[4];

	if (setting && !gm_read(c->task->tid, v, setting, sizeof v) && v[2] >= 0 && v[2] < INT_MAX && v[3] >= 0 &&
	    v[3] < NS_PER_S)
		observe_timeout(c, v[2] * NS_PER_S + v[3] * unit_ns);
}

void observe_timer(struct call *c)
{
	if (c->nr == SYS_alarm)
		observe_timeout(c, (int64_t)(unsigned)c->arg[0] * NS_PER_S);
	else if (c->nr == SYS_setitimer)
		note_timer(c, c->arg[1], NS_PER_US);
	else if ((c->nr == SYS_timer_settime || c->nr == SYS_timerfd_settime) && !(c->arg[1] & TIMER_ABSTIME))
		note_timer(c, c->arg[2], 1);
}

/* ---- files ---- */

static long file_class(struct call *c, const struct node *n, enum event_kind kind)
{
	char path[2 * PATH_MAX], pattern[NAME_PATTERN_MAX] = "";

	if (fault_any_path(c, path, sizeof path))
		name_pattern(pattern, path);
	return observer_class(c->sim, n, kind, c->row->name, pattern, pattern);
}

/* The path of a descriptor costs a syscall of the host, so its class is cached. */
static long descriptor_class(struct call *c, const struct node *n, enum event_kind kind, const struct file *f)
{
	struct map *cache = &c->sim->observer->class_of_file;
	const uint64_t key = (f->id * OBSERVED_NODES_MAX + n->index) * SYSROW_MAX + (uint64_t)c->nr;
	long index = (long)(intptr_t)map_get(cache, key) - 1;

	if (index == NO_CLASS && (index = file_class(c, n, kind)) != NO_CLASS) {
		map_put(cache, key, (void *)(intptr_t)(index + 1));
		if (writes_synchronously(c))
			observer_mark_synchronous(c->sim, index);
	}
	return index;
}

static bool changes_file(const struct call *c)
{
	const bool opens = c->row->flags & (SYSF_OPEN_ARG1 | SYSF_OPEN_ARG2);

	return !opens || c->arg[c->row->flags & SYSF_OPEN_ARG1 ? 1 : 2] & (O_CREAT | O_TRUNC);
}

static void observe_file(struct call *c, const struct node *n, const struct file *f)
{
	struct observer *o = c->sim->observer;
	const bool syncs = callset_has(&o->syncs, c->nr), changes = changes_file(c);
	const enum event_kind kind = syncs ? EVENT_SYNC : EVENT_FILE;

	o->node[n->index].syncs |= syncs;
	o->node[n->index].changes_files |= changes;
	if (changes || observer_faults_allowed(c->sim))
		observer_count(c->sim, f ? descriptor_class(c, n, kind, f) : file_class(c, n, kind), changes);
	if (c->nr == SYS_rename || c->nr == SYS_renameat || c->nr == SYS_renameat2)
		map_clear(&o->class_of_file);
}

/* disks_has_mappings() needs the disk model, which a run without faults may lack. */
static bool maps_file_for_stores(struct call *c)
{
	const bool is_shared = c->nr == SYS_mmap && (c->arg[3] & (MAP_SHARED | MAP_ANONYMOUS)) == MAP_SHARED;
	struct file *f = is_shared && (c->arg[2] & PROT_WRITE) ? call_file(c, c->arg[4]) : NULL;
	const struct realfile *rf = f ? realfile_io(f) : NULL;
	char path[PATH_MAX];

	/* Shared memory and the JVM's counters are no stored data. */
	return rf && !rf->memfd && fault_any_path(c, path, sizeof path) && !strstr(path, "/dev/shm/") &&
	       !strstr(path, "/hsperfdata_");
}

/* These are the syscalls that a slow disk can delay. */
static void observe_driver_file(struct call *c, struct file *written)
{
	struct observer *o = c->sim->observer;
	const struct realfile *rf = written ? realfile_io(written) : NULL;

	if (callset_has(&o->syncs, c->nr))
		sample_time(c->sim, o->run.sync_ns, 0, o->driver_syncs++);
	else if (rf && !rf->memfd)
		sample_time(c->sim, o->run.write_ns, 0, o->driver_writes++);
}

/* ---- races between processes ---- */

/* Hunts take these classes from their first run, so the runs with faults need not pay for them. */
static bool samples_races(const struct sim *s)
{
	return observer_faults_allowed(s) && !s->cfg->faults->plan.n;
}

static void observe_child(struct call *c, const struct node *n)
{
	if (c->proc->exec_done || !c->proc->parent || c->nr == SYS_exit_group || !samples_races(c->sim))
		return;
	c->sim->observer->driver_has_forked |= !n->index;
	observer_sample(c->sim, observer_class(c->sim, n, EVENT_CHILD, c->row->name, "", ""));
}

static void observe_driver_change(struct call *c, const struct node *n, const struct file *f)
{
	if (c->sim->observer->driver_has_forked && samples_races(c->sim) && changes_file(c))
		observer_sample(c->sim,
				f ? descriptor_class(c, n, EVENT_DRIVER_FILE, f) : file_class(c, n, EVENT_DRIVER_FILE));
}

/* ---- sockets and pipes ---- */

static void observe_send(struct call *c, const struct node *n, struct file *f)
{
	struct observed_node *from = &c->sim->observer->node[n->index];
	struct sock *s = sock_of(f);
	const struct node *to;

	if (s && c->nr != SYS_connect)
		startup_sends(&c->sim->observer->startup, c, n->index, s);
	if (!s || (s->family != K_AF_INET && s->family != K_AF_INET6)) {
		if (n->index && (s || !strcmp(f->ops->kind, "pipe")))
			observer_count(c->sim, observer_class(c->sim, n, EVENT_PIPE, c->row->name, "", ""), true);
		return;
	}
	from->sends++;
	from->has_sending_threads |= c->thread->tid != c->proc->pid;
	if (s->type == K_SOCK_DGRAM) {
		from->sends_datagrams = true;
		from->peers = ~(1ull << n->index); /* each datagram names its own peer */
	}
	to = s->remote.family ? fault_peer_node(c->sim, s, NULL) : NULL;
	if (to == n || (to && to->index >= OBSERVED_NODES_MAX) || (!to && s->type != K_SOCK_DGRAM))
		return;
	if (to)
		from->peers |= 1ull << to->index;
	observer_count(
		c->sim,
		observer_class(c->sim, n, EVENT_SEND, c->row->name, to ? to->name : "", to && to->index ? "node" : ""),
		true);
}

/* Notes whether a program of the node looks up a name after its start. */
static void note_lookup(struct call *c, const struct node *n)
{
	struct observed_node *on = &c->sim->observer->node[n->index];
	const bool may_look_up = (c->row->flags & (SYSF_OPEN_ARG1 | SYSF_OPEN_ARG2)) || c->nr == SYS_connect ||
				 c->nr == SYS_sendto ||
				 c->nr == SYS_newfstatat; /* Go only checks whether /etc/hosts has changed */

	if (may_look_up && !on->looks_up_names && samples_races(c->sim) && !node_is_dependency(n) &&
	    fault_is_past_first_lookups(c))
		on->looks_up_names = fault_concerns_names(c);
}

/* ---- all syscalls ---- */

static void note_progress(struct sim *s, struct node *n)
{
	struct observer *o = s->observer;
	struct observed_node *on = &o->node[n->index];
	const int64_t now = sim_elapsed_ns(s);

	if (!on->first_ns)
		on->first_ns = now;
	if (!n->wall_reads) /* a clock fault counts for itself meanwhile */
		n->wall_reads = &on->wall_reads;
	if (!observer_faults_allowed(s) || (s->nnodes == 1 && !s->cfg->faults->plan.driver))
		return;
	if (!o->run.first_ns)
		o->run.first_ns = now;
	o->run.last_ns = now;
}

void observe_call(struct call *c)
{
	struct observer *o = c->sim->observer;
	struct node *n = sim_node_of(c->sim, c->proc);
	const bool files = callset_has(&o->files, c->nr) || callset_has(&o->syncs, c->nr);
	const bool writes = callset_has(&o->writes, c->nr);
	const char *args;
	struct file *f;

	if (c->row)
		expense_watch_call(&o->expenses, c);
	if (!c->row || n->index >= OBSERVED_NODES_MAX)
		return;
	note_progress(c->sim, n);
	long_waits_end(&o->long_waits, c, &o->node[n->index]);
	note_lookup(c, n);
	startup_call(&o->startup, c);
	observer_note_zones(c);
	observe_timer(c);
	observe_child(c, n);
	if (!o->node[n->index].maps_files)
		o->node[n->index].maps_files = maps_file_for_stores(c);
	if (!files && !writes)
		return;
	args = c->row->args;
	f = sysarg_next(&args) == ARG_FD ? call_file(c, c->arg[0]) : NULL;
	if (!n->index)
		observe_driver_file(c, writes ? f : NULL);
	if (f && !realfile_of(f)) {
		if (writes)
			observe_send(c, n, f);
	} else if (files && !node_is_dependency(n) &&
		   (n->index || (c->sim->faults && c->sim->cfg->faults->plan.driver))) {
		observe_file(c, n, f);
	} else if (files && !n->index) {
		observe_driver_change(c, n, f);
	} else if (files) { /* the node is a dependency */
		o->node[n->index].syncs |= callset_has(&o->syncs, c->nr);
	}
}

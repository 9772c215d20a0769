#include "tracer/switches/sync.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "binary/code/code_cache.h"
#include "kernel/abi/syscalls.h"
#include "tracer/hooks/state.h"
#include "tracer/sandbox/files.h"
#include "tracer/switches/explain.h"
#include "tracer/switches/profile.h"
#include "tracer/switches/state.h"
#include "tracer/vfs/vfs.h"

#include <fcntl.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

/* ---- life cycle ---- */

static void start_profile(struct sync_state *y, const struct run_config *cfg)
{
	const enum profile_purpose purpose = thread_profile_purpose(cfg->thread_profile);
	bool needs_sites = purpose == PROFILE_SEARCH;

	if (purpose == PROFILE_DELAYS)
		y->delays = delays_new();
	if (purpose == PROFILE_CALM)
		y->calm = calm_new(cfg->thread_profile);
	if (purpose == PROFILE_EXPLAIN)
		y->explain = explain_new(cfg->thread_profile);
	/* A watchpoint or a stall needs no sites, and they would change where -preempt puts its points. */
	for (size_t i = 0; y->explain && cfg->preempt == PREEMPT_OFF && i < y->nswitches; i++)
		needs_sites |= y->switches[i].spec.at != SWITCH_AT_ACCESS && !y->switches[i].spec.stall;
	if (needs_sites)
		y->profile = profile_new(cfg->thread_profile);
}

struct sync_state *sync_state_new(const struct sim *s)
{
	const size_t n = json_array_size(s->cfg->switches);
	const bool records_draws = thread_profile_purpose(s->cfg->thread_profile) == PROFILE_DRAWS;
	struct sync_state *y = xnew(struct sync_state);
	struct err e = {0};

	y->switches = xnewn(struct switch_state, n + 1);
	for (; y->nswitches < n; y->nswitches++)
		if (switch_spec_read(json_array_get(s->cfg->switches, y->nswitches), &y->switches[y->nswitches].spec,
				     &e) < 0)
			BUG("switch %zu was not checked: %s", y->nswitches + 1, e.msg);
	if (s->cfg->thread_profile)
		start_profile(y, s->cfg);
	if (s->cfg->draws || records_draws)
		y->draws = draws_new(s->cfg->draws, records_draws);
	return y;
}

void sync_init(struct sim *s)
{
	if (json_array_size(s->cfg->switches) || s->cfg->thread_profile || s->cfg->draws)
		s->preempt->sync = sync_state_new(s);
}

static void close_files(struct sync_state *y)
{
	while (y->files) {
		struct sync_file *file = y->files;
		y->files = file->next;
		map_clear(&file->sites);
		free(file);
	}
}

void sync_end(struct sim *s)
{
	struct sync_state *y = s->preempt->sync;
	json_t *result;
	char *text;

	if (!y)
		return;
	result = json_pack("{s:o}", "switches", switch_result(s));
	if (y->delays)
		delays_end(y->delays, result);
	if (y->calm)
		calm_end(y->calm, result);
	if (y->draws)
		draws_end(y->draws, result);
	if (y->explain)
		json_object_set_new(result, "holds", explain_end(s));
	else if (y->profile)
		json_object_set_new(result, "profile", profile_result(y->profile));
	text = json_dumps(result, JSON_COMPACT);
	if (text)
		buf_adds(&s->res->threads, text);
	free(text);
	json_decref(result);
	profile_free(y->profile);
	close_files(y);
	for (unsigned i = 0; i < y->npoints; i++)
		free(y->points[i].where);
	for (size_t i = 0; i < y->nswitches; i++)
		free(y->switches[i].first_hold);
	free(y->switches);
	free(y);
	s->preempt->sync = NULL;
	map_each(&s->tasks, i)
		((struct task *)s->tasks.vals[i])->preempt->sync.actor = NULL;
}

void sync_task_new(struct sim *s, struct task *t)
{
	const struct sync_state *y = s->preempt->sync;

	t->preempt->sync.started = !s->turn; /* the run's first processes */
	t->preempt->sync.creator = s->kern.current ? s->kern.current->tid : 0;
	if (y && y->profile)
		t->preempt->sync.actor = profile_thread_starts(y->profile, t);
	if (y)
		explain_new_thread(s, t);
}

void sync_task_free(struct task *t)
{
	struct hooks_state *hooks = t->sim->preempt->hooks;

	timer_cancel(&t->sim->kern.clock, &t->preempt->sync.late);
	if (hooks && hooks->logging == t)
		hooks->logging = NULL;
	if (t->preempt->sync.actor)
		t->preempt->sync.actor->ended = true;
}

struct sync_proc *sync_proc_copy(const struct sync_proc *parent)
{
	struct sync_proc *p = parent ? xmemdup(parent, sizeof *parent) : NULL;

	if (p)
		p->profile = profile_proc_copy(parent->profile);
	return p;
}

void sync_proc_free(struct sync_proc *p)
{
	if (p)
		profile_proc_free(p->profile);
	free(p);
}

struct sync_proc *sync_proc_of(const struct task *t)
{
	struct preempt_proc *p = proc_host(t->thread->proc)->preempt;

	if (!p->sync)
		p->sync = xnew(struct sync_proc);
	return p->sync;
}

/* ---- files ---- */

struct sync_file *sync_file_open(struct sim *s, const char *path)
{
	struct sync_state *y = s->preempt->sync;
	struct sync_file *file = y->files;
	struct code_map *map = code_cache_open(&s->code_cache, path);

	if (!map)
		return NULL;
	while (file && code_file_id(&file->map->symbols.image.st) != code_file_id(&map->symbols.image.st))
		file = file->next;
	if (!file) {
		file = xnew(struct sync_file);
		*file = (struct sync_file){.next = y->files, .map = map, .name = strrchr(map->path, '/') + 1};
		y->files = file;
	}
	return file;
}

bool sync_is_go(const char *path)
{
	const int fd = view_open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct elf_file file = {0};
	const bool go = fd >= 0 && elf_file_open_fd(&file, fd) && elf_file_has_section(&file, ".go.buildinfo");

	elf_file_close(&file);
	if (fd >= 0)
		close(fd);
	return go;
}

/* The switches' files are known by name, so other files are not opened. */
static bool is_wanted(const struct sync_state *y, const char *path)
{
	for (const struct switch_state *w = y->switches; w < y->switches + y->nswitches; w++)
		if (w->spec.at == SWITCH_AT_CODE && !switch_place_is_hooked(&w->spec.place) &&
		    (!w->spec.place.file || !strcmp(w->spec.place.file, strrchr(path, '/') + 1)))
			return true;
	return false;
}

void sync_mapped(struct sim *s, struct task *t, int host_fd, uint64_t off, uint64_t len, uint64_t addr)
{
	const struct sync_state *y = s->preempt->sync;
	struct sync_file *file;
	char path[PATH_MAX];

	if (!y || !(y->nswitches || y->draws) || vfs_fd_path(s, host_fd, path) <= 0 || *path != '/')
		return;
	if (y->draws && sync_is_go(path) && (file = sync_file_open(s, path)))
		draws_mapped(y->draws, t, file->map, off, addr);
	file = is_wanted(y, path) ? sync_file_open(s, path) : NULL;
	if (!file)
		return;
	if (!file->located)
		locate_switches(s, file);
	switch_patch(s, t, file, off, len, addr);
}

/* ---- the running thread ---- */

struct sched_node *sync_pick(struct sim *s)
{
	const struct sync_state *y = s->preempt->sync;
	struct sched_node *n;

	wake_end_slice(s);
	while ((n = y && y->calm ? calm_pick(s, y->calm) : sched_pick(&s->kern.sched))) {
		struct task *t = thread_task(container_of(n, struct thread, run));

		t->preempt->sync.is_held = false;
		if (!wake_is_late(s, t))
			break;
	}
	s->preempt->past.runnable = s->kern.sched.len;
	return n;
}

static bool has_read_clock(const struct task *t)
{
	return t->park != PARK_STOP && t->call.row && (t->call.row->flags & SYSF_CLOCK);
}

bool sync_holds_slice(struct sim *s, struct task *t)
{
	struct sync_task *own = &t->preempt->sync;
	struct sync_past *past = &s->preempt->past;
	const bool is_new = !own->started;

	past->slice_ns = sim_elapsed_ns(s) + 1;
	past->start_ns = is_new ? past->slice_ns : past->start_ns;
	own->started = true;
	if (!s->preempt->sync)
		return false;
	if (s->preempt->hooks)
		events_drain(s);
	if (switch_keep_stalled(s, t))
		return true;
	explain_slice(s, t);
	if (own->released)
		own->released = false;
	else
		own->released = (is_new && switch_arrive(s, t, SWITCH_AT_START)) ||
				(has_read_clock(t) && switch_arrive(s, t, SWITCH_AT_CLOCK_READ)) ||
				switch_arrive(s, t, SWITCH_AT_STEP);
	return own->released;
}

/*
 * Returns whether the profile observes native code in the thread's process. It observes none in a JVM with hooks. In
 * Python, the explanation of a switch at a Python line leaves it out, because its accesses would displace the line's.
 */
static bool profiles_native_code(const struct sync_state *y, const struct task *t)
{
	bool has_native_point = false;

	if (!hooked_python(t))
		return !hooks_proc_of(t);
	for (unsigned i = 0; i < y->npoints; i++)
		has_native_point |= y->points[i].file != NULL;
	return !y->explain || has_native_point;
}

void sync_load(struct sim *s, struct task *t)
{
	const struct sync_state *y = s->preempt->sync;

	if (preempt_could_race(s, t->thread->proc))
		s->preempt->past.race_ns = sim_elapsed_ns(s) + 1;
	if (s->preempt->hooks) {
		hooked_sites_load(s, t);
		events_load(s, t);
	}
	if (y && y->npoints)
		switch_load(s, t);
	if (ARCH_X86_CODE && y && y->profile && profiles_native_code(y, t))
		profile_load(s, t);
}

bool sync_holds_call(struct sim *s, struct task *t)
{
	const struct sync_state *y = s->preempt->sync;

	if (s->preempt->hooks)
		events_drain(s);
	if (switch_hook_park(s, t))
		return true;
	if (y && y->profile)
		profile_syscall(s, t);
	if (y && y->calm)
		calm_call(y->calm, t);
	if (y)
		explain_call(s, t);
	if (y && (t->call.nr == SYS_clone || t->call.nr == SYS_clone3))
		explain_clone(s, t);
	return y && t->call.nr == SYS_exit_group && t->thread->proc->nthreads > 1 &&
	       switch_arrive(s, t, SWITCH_AT_EXIT);
}

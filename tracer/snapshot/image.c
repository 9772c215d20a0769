/* Saves the processes of a snapshot: the memory as a fork, the threads as data. */
#include "base/mem.h"
#include "tracer/fault/space/disk_space.h"
#include "tracer/sandbox/view.h"
#include "tracer/snapshot/branch.h"
#include "tracer/snapshot/state.h"
#include "tracer/core/maps.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/waiting.h"
#include "tracer/guest/vdso_image.h"
#include "tracer/process/spawn.h"
#include "tracer/sandbox/alias.h"

#include <elf.h>
#include <errno.h>
#include <sched.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>

/* The kernel has yet to perform the syscall, on directories that a branch may have to create again. */
static bool changes_directory(const struct task *t)
{
	return (t->park == PARK_NOTIFY || t->held) && t->reply.kind == V_CONTINUE &&
	       (t->call.nr == SYS_chdir || t->call.nr == SYS_fchdir || t->call.nr == SYS_chroot);
}

const char *images_obstacle(struct sim *s)
{
	if (s->ndoomed)
		return "a process is ending";
	map_each(&s->tasks, i) {
		const struct task *t = s->tasks.vals[i];
		const struct proc *p = t->thread->proc;

		if (t->exited || t->park == PARK_RUNNING)
			return "a process is ending";
		if (t->park == PARK_VFORK || p->mm->refs > 1)
			return "two processes share an address space";
		if (t->tid == t->tgid && !t->fs && p->nthreads == 1 && proc_host(p)->fs->refs > 1)
			return "two processes share their current directory";
		if (!map_get(&s->tasks, (uint64_t)t->tgid))
			return "the main thread of a process has exited";
		if (mapped_holes_are_protected(s, p)) /* the pieces of the mapping would not join again in a branch */
			return "a full disk protects the holes of a mapped file";
		if (changes_directory(t))
			return "a process is changing its directory";
		if (t->park == PARK_NOTIFY && t->call.nr < 0)
			return "a thread is in a syscall of the 32-bit ABI";
	}
	return NULL;
}

/* ---- mappings ---- */

static bool has_flag(const struct mapping *m, const char *flag)
{
	return strstr(m->flags, flag) != NULL;
}

static int inspect_shared(struct sim *s, const struct mapping *line, const struct saved_mapping *m, struct err *e)
{
	struct shared_file *f = shared_file_of(s->branching, m->file);

	if (f) {
		f->mapped = true;
		f->writable |= m->may_write;
		return 0;
	}
	/* The supervisor holds the clock page's file anyway. */
	if (!strcmp(line->path, "/memfd:clock (deleted)"))
		return 0;
	return err_set(e, 0, "a process has shared memory that cannot be saved: %s", line->path);
}

/* The path misses other hard links, and before Linux 6.8 the inode may be that of a layer below the overlay. */
static void note_file(struct map *files, const struct mapping *line, uint64_t key)
{
	map_put(files, path_hash(line->path), files);
	map_put(files, key, files);
}

static int inspect_mapping(struct sim *s, struct run_snapshot *snap, struct process_image *image,
			   const struct mapping *line, struct err *e)
{
	const bool private_file = line->ino && line->perm[3] == 'p';
	const bool pinned = line->own_bytes || line->perm[2] == 'x';
	const struct saved_mapping m = {
		.lo = line->lo,
		.hi = line->hi,
		.offset = line->off,
		.file = inodes_key(makedev(line->major, line->minor), line->ino),
		.path = private_file && !pinned ? path_hash(line->path) : 0,
		.prot = (line->perm[0] == 'r' ? PROT_READ : 0) | (line->perm[1] == 'w' ? PROT_WRITE : 0) |
			(line->perm[2] == 'x' ? PROT_EXEC : 0),
		.shared = line->perm[3] == 's',
		.may_write = has_flag(line, " mw"),
		.dont_fork = has_flag(line, " dc"),
		.wipe_on_fork = has_flag(line, " wf"),
	};

	if (has_flag(line, " dp"))
		return err_set(e, 0, "a process has memory that is mapped with MAP_DROPPABLE");
	/* Until its first execve a process has only the supervisor's mappings, like the template. */
	if (m.shared && proc_host(image->proc)->vdso && inspect_shared(s, line, &m, e) < 0)
		return -1;
	if (m.shared || m.path || m.dont_fork || m.wipe_on_fork)
		buf_add(&image->mappings, &m, sizeof m);
	if (m.shared)
		return 0;
	snap->process_bytes += line->private_dirty;
	if (private_file)
		note_file(&snap->private_files, line, m.file);
	if (private_file && pinned)
		note_file(&snap->pinned_files, line, m.file);
	return 0;
}

int images_inspect(struct sim *s, struct run_snapshot *snap, struct err *e)
{
	enum { PROCESS_OVERHEAD = 256 << 10 }; /* page tables and the kernel's structures, roughly */
	int rc = 0;

	each_in(f, &s->branching->shared_files, struct shared_file)
		f->mapped = f->writable = false;
	list_each(p, &s->kern.proc_list, struct proc, in_kern) {
		const struct hostproc *h = proc_host(p);
		struct process_image image = {.proc = p};
		struct smaps it;

		if (!h || !p->nthreads)
			continue;
		image.gadget = h->vdso ? h->vdso + vdso_image_symbol("__simrun_syscall") : spawn_syscall_address();
		if (smaps_open(&it, s->host_proc, h->tgid) < 0)
			rc = err_set(e, errno, "cannot read the mappings of process %d", p->pid);
		while (!rc && smaps_next(&it))
			rc = inspect_mapping(s, snap, &image, &it.m, e);
		smaps_close(&it);
		buf_add(&snap->images, &image, sizeof image);
		snap->process_bytes += PROCESS_OVERHEAD;
		if (rc < 0)
			return -1;
	}
	shared_files_prune(s->branching);
	return 0;
}

/* The kernel does not join mappings that a fork has inherited: is_mergeable_anon_vma() in mm/vma.c. */
void branch_maps_shown(struct sim *s, const struct proc *p)
{
	if (proc_host(p)->copied_in == proc_host(p)->execs + 1)
		branch_abandon(s, "a core file or /proc/PID/maps shows the mappings of a copy, which may have more");
}

void branch_image_ran(struct sim *s)
{
	branch_abandon(s, "a process of a snapshot was continued from outside");
}

/* ---- threads ---- */

static bool save_thread(struct saved_thread *t, pid_t tid)
{
	struct __ptrace_peeksiginfo_args first = {.nr = 1};
	struct __ptrace_syscall_info info = {0};
	siginfo_t pending;

	if (!arch_save_thread(tid, &t->regs, &t->rest) ||
	    ptrace(PTRACE_GETSIGMASK, tid, sizeof t->sigmask, &t->sigmask) < 0 ||
	    ptrace(PTRACE_GET_SYSCALL_INFO, tid, sizeof info, &info) < 0 ||
	    ptrace(PTRACE_PEEKSIGINFO, tid, &first, &pending))
		return false;
	t->in_entry = info.op == PTRACE_SYSCALL_INFO_SECCOMP && regs_syscall(&t->regs) >= 0;
	return true;
}

/* The leader's alternate stack comes with the fork. */
static bool save_altstack(struct sim *s, const struct process_image *image, struct saved_thread *t)
{
	const struct remote r = {s, t->task->tid, image->gadget, &t->regs};
	const uint64_t spare = proc_host(image->proc)->vdso - s->vvar_len + CLOCK_PAGE_SPARE;

	if (remote_call(&r, SYS_sigaltstack, (uint64_t[6]){0, spare}) < 0)
		return false;
	memcpy(t->altstack, (char *)s->page + CLOCK_PAGE_SPARE, sizeof t->altstack);
	memset((char *)s->page + CLOCK_PAGE_SPARE, 0, sizeof t->altstack);
	return !remote_settle(r.tid, t);
}

static bool add_thread(struct sim *s, struct process_image *image, struct task *task)
{
	struct saved_thread t = {.task = task};
	bool ok;

	waiting_hold_now(s, task);
	ok = task->park == PARK_STOP && !task->exited && save_thread(&t, task->tid) &&
	     (task->tid == task->tgid || save_altstack(s, image, &t));
	buf_add(&image->threads, &t, sizeof t);
	return ok;
}

/* ---- forks ---- */

/*
 * An image is not traced, and the plain sandbox has no pid namespace to end it. Under Yama, a branch may trace it only
 * by its leave, because it is not the branch's descendant. Without Yama that prctl fails.
 */
static bool tie_to_family(const struct remote *r)
{
	const pid_t head = family_head(r->sim);

	remote_call(r, SYS_prctl, (uint64_t[6]){PR_SET_PTRACER, (uint64_t)head});
	return !remote_call(r, SYS_prctl, (uint64_t[6]){PR_SET_PDEATHSIG, SIGKILL});
}

static int fork_image(struct sim *s, struct process_image *image, pid_t leader)
{
	const struct saved_thread *t = (const struct saved_thread *)image->threads.data;
	const struct remote r = {s, leader, image->gadget, &t->regs};
	int64_t pid = remote_fork_advice(&r, image, false);

	if (!pid)
		pid = remote_call(&r, SYS_clone, (uint64_t[6]){CLONE_PARENT | SIGCHLD});
	if (pid < 0)
		return (int)pid;
	image->pid = (pid_t)pt_result(leader); /* as branches know it */
	if (view_is_plain() && !tie_to_family(&(struct remote){s, (pid_t)pid, image->gadget, &t->regs}))
		return -ESRCH;
	if (kill((pid_t)pid, SIGSTOP) < 0 || ptrace(PTRACE_DETACH, (pid_t)pid, 0, 0) < 0)
		return -errno;
	return remote_fork_advice(&r, image, true) < 0 ? -ESRCH : remote_settle(leader, t);
}

static int make_image(struct sim *s, struct process_image *image)
{
	struct task *leader = map_get(&s->tasks, (uint64_t)proc_host(image->proc)->tgid);

	if (!add_thread(s, image, leader))
		return -ESRCH;
	list_each(th, &image->proc->threads, struct thread, in_proc)
		if (thread_task(th) != leader && !add_thread(s, image, thread_task(th)))
			return -ESRCH;
	return fork_image(s, image, leader->tid);
}

/* One image of it serves the whole family. */
static int make_template_image(struct sim *s, struct process_image *image)
{
	struct saved_thread t = {0};

	image->gadget = spawn_syscall_address();
	if (!save_thread(&t, s->seed_tid))
		return -ESRCH;
	buf_add(&image->threads, &t, sizeof t);
	return fork_image(s, image, s->seed_tid);
}

int images_make(struct sim *s, struct run_snapshot *snap, struct err *e)
{
	int rc = s->branching->template.pid ? 0 : make_template_image(s, &s->branching->template);

	each_in(image, &snap->images, struct process_image)
		if (!rc)
			rc = make_image(s, image);
	return rc < 0 ? err_set(e, -rc, "cannot fork a process for a snapshot") : 0;
}

void images_kill(const struct run_snapshot *snap)
{
	each_in(image, &snap->images, const struct process_image)
		if (image->pid)
			kill(image->pid, SIGKILL);
}

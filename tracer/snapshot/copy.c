/* Makes running processes of a snapshot's images. */
#include "base/io.h"
#include "base/mem.h"
#include "tracer/snapshot/branch.h"
#include "tracer/snapshot/state.h"
#include "tracer/core/gmem.h"
#include "tracer/core/ptrace.h"
#include "tracer/disk/disks.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/parts.h"
#include "tracer/switches/sync.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

static const struct saved_thread *leader_of(const struct process_image *image)
{
	return (const struct saved_thread *)image->threads.data;
}

/* A new image may not have taken its SIGSTOP yet. */
static bool seize(pid_t pid)
{
	int status = pt_seize(pid) < 0 ? -1 : pt_wait(pid);

	if (status != -1 && WIFSTOPPED(status) && !pt_event(status) && WSTOPSIG(status) == SIGSTOP)
		status = pt_cont(pid, SIGSTOP) < 0 ? -1 : pt_wait(pid);
	return status != -1 && WIFSTOPPED(status);
}

/* The pid of the copy, or -errno. The image returns to its group stop when it is detached (ptrace(2)). */
static int64_t fork_copy(struct sim *s, const struct process_image *image)
{
	const struct remote r = {s, image->pid, image->gadget, &leader_of(image)->regs};
	cpu_set_t cpus;
	int64_t pid;

	if (!sched_getaffinity(0, sizeof cpus, &cpus))
		sched_setaffinity(image->pid, sizeof cpus, &cpus);
	if (!seize(image->pid))
		return -ESRCH;
	pid = remote_call(&r, SYS_clone, (uint64_t[6]){CLONE_PARENT | SIGCHLD});
	ptrace(PTRACE_DETACH, image->pid, 0, 0);
	return pid;
}

/* ---- mappings of files that were created again ---- */

/* It closes `fd`, which may be -1 with errno. */
static int map_again(const struct remote *r, const struct saved_mapping *m, int fd)
{
	const uint64_t flags = (m->shared ? MAP_SHARED : MAP_PRIVATE | MAP_NORESERVE) | MAP_FIXED;
	const uint64_t arg[6] = {m->lo, m->hi - m->lo, (uint64_t)m->prot, flags, SPARE_FD, m->offset};
	int rc = fd < 0 ? -errno : remote_install_fd(r, fd);
	struct gm_mapping before, now;

	close_keeping_errno(fd);
	if (rc < 0)
		return rc;
	if (!gm_mapping_at(r->sim, r->tid, m->lo, &before) || remote_call(r, SYS_mmap, arg) != (int64_t)m->lo ||
	    !gm_mapping_at(r->sim, r->tid, m->lo, &now))
		return -EFAULT;
	/* Before Linux 6.8 the maps show the inode of the upper layer, which has no alias yet. */
	if (!sandbox.plain)
		alias_inode(&(struct stat){.st_dev = makedev(now.major, now.minor), .st_ino = now.ino},
			    &(struct stat){.st_dev = makedev(before.major, before.minor), .st_ino = before.ino});
	return (int)remote_call(r, SYS_close, (uint64_t[6]){SPARE_FD});
}

/* A mapping from before a copy-up shows the host's file, whatever has been written since. */
static bool shows_file(const struct remote *r, const struct saved_mapping *m, int fd)
{
	static char mapped[1 << 16], saved[sizeof mapped];
	ssize_t n = 0;

	for (uint64_t at = 0; at < m->hi - m->lo; at += (uint64_t)n) {
		n = pread(fd, saved, MIN(sizeof saved, m->hi - m->lo - at), (off_t)(m->offset + at));
		if (n <= 0)
			break;
		if (gm_read(r->tid, mapped, m->lo + at, (size_t)n) || memcmp(mapped, saved, (size_t)n) != 0)
			return false;
	}
	return n >= 0;
}

static int map_privately_again(const struct remote *r, const struct saved_mapping *m, const struct saved_inode *n)
{
	const int fd = open(n->path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);

	if (fd < 0 || shows_file(r, m, fd))
		return map_again(r, m, fd);
	close(fd);
	return -ESTALE;
}

static int follow_mappings(const struct remote *r, const struct run_snapshot *snap, const struct process_image *image)
{
	int rc = 0;

	each_in(m, &image->mappings, const struct saved_mapping) {
		const struct shared_file *f = m->shared ? shared_file_of(r->sim->branching, m->file) : NULL;
		const struct saved_inode *n = f ? map_get(&snap->tree.inodes, f->key) : NULL;

		if (!rc && n && n->ino != n->st.st_ino)
			rc = map_again(r, m, reopen_fd(f->fd, m->may_write ? O_RDWR : O_RDONLY));
		n = m->path ? map_get(&snap->replaced_files, m->path) : NULL;
		if (!rc && n)
			rc = map_privately_again(r, m, n);
	}
	return rc < 0 ? rc : remote_fork_advice(r, image, true);
}

/* ---- threads ---- */

static bool set_altstack(struct sim *s, const struct process_image *image, const struct saved_thread *t, pid_t tid)
{
	const uint64_t spare = proc_host(image->proc)->vdso - s->vvar_len + CLOCK_PAGE_SPARE;
	int64_t rc;

	memcpy((char *)s->page + CLOCK_PAGE_SPARE, t->altstack, sizeof t->altstack);
	rc = remote_call(&(struct remote){s, tid, image->gadget, &t->regs}, SYS_sigaltstack, (uint64_t[6]){spare});
	memset((char *)s->page + CLOCK_PAGE_SPARE, 0, sizeof t->altstack);
	return !rc;
}

/* `unused`: the thread is still in its first stop, which is as good as that of remote_settle(). */
static bool load_thread(const struct saved_thread *t, pid_t tid, bool unused)
{
	if (unused && !t->in_entry)
		pt_setregs(tid, &t->regs);
	else if (remote_settle(tid, t) < 0)
		return false;
	return arch_load_thread(tid, &t->regs, &t->rest) &&
	       !ptrace(PTRACE_SETSIGMASK, tid, sizeof t->sigmask, &t->sigmask);
}

static void attach_task(struct sim *s, struct task *t, pid_t tid, pid_t tgid)
{
	t->tid = tid;
	t->tgid = tgid;
	map_put(&s->tasks, (uint64_t)tid, t);
}

static int copy_process(struct sim *s, const struct run_snapshot *snap, const struct process_image *image)
{
	const uint64_t flags = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM;
	const struct saved_thread *leader = leader_of(image);
	const int64_t pid = fork_copy(s, image);
	const struct remote r = {s, (pid_t)pid, image->gadget, &leader->regs};
	struct hostproc *h = proc_host(image->proc);
	int rc;

	if (pid < 0)
		return (int)pid;
	h->tgid = r.tid;
	h->copied_in = h->execs + 1;
	attach_task(s, leader->task, r.tid, r.tid);
	rc = follow_mappings(&r, snap, image);
	each_in(t, &image->threads, const struct saved_thread) {
		const bool has_altstack = t->altstack[2] != 0;
		int64_t tid;

		if (t == leader || rc < 0)
			continue;
		tid = remote_call(&r, SYS_clone, (uint64_t[6]){flags});
		if (tid < 0)
			return (int)tid;
		attach_task(s, t->task, (pid_t)tid, r.tid);
		if ((has_altstack && !set_altstack(s, image, t, (pid_t)tid)) ||
		    !load_thread(t, (pid_t)tid, !has_altstack))
			return -ESRCH;
	}
	return rc < 0 || load_thread(leader, r.tid, false) ? rc : -ESRCH;
}

int images_copy(struct sim *s, const struct run_snapshot *snap, struct err *e)
{
	each_in(image, &snap->images, const struct process_image) {
		const int rc = copy_process(s, snap, image);

		if (rc == -ESTALE)
			return err_set(e, 0,
				       "a run has changed and removed a file that process %d has mapped privately",
				       image->proc->pid);
		if (rc < 0)
			return err_set(e, -rc, "cannot copy process %d", image->proc->pid);
	}
	return 0;
}

int images_equip(struct sim *s, const struct run_snapshot *snap, struct err *e)
{
	each_in(image, &snap->images, const struct process_image) {
		const struct saved_thread *leader = leader_of(image);
		const bool watched = s->disks && image->proc->mm->has_shared;

		if (watched)
			disks_copied(s, leader->task);
		/* Both may execute syscalls in the leader. */
		if ((sync_patch_again(s, leader->task) || watched) && remote_settle(leader->task->tid, leader) < 0)
			return err_set(e, ESRCH, "cannot copy process %d", image->proc->pid);
	}
	return 0;
}

void branch_copy_template(struct sim *s)
{
	const struct process_image *image = &s->branching->template;
	const int64_t pid = fork_copy(s, image);

	if (pid > 0)
		s->seed_tid = (pid_t)pid;
	if (pid < 0 || !load_thread(leader_of(image), (pid_t)pid, true))
		branch_abandon(s, "cannot copy the template of new processes");
}

#include "tracer/process/task_life.h"

#include "base/mem.h"
#include "tracer/core/launch.h"
#include "tracer/core/sim.h"
#include "tracer/debug/double_close.h"
#include "tracer/patch/patch.h"
#include "tracer/preempt/life.h"
#include "tracer/process/writers.h"
#include "tracer/vfs/vfs.h"

#include <sched.h>
#include <stdlib.h>
#include <unistd.h>

struct task *task_new(struct sim *s, struct thread *th, pid_t tid, pid_t tgid)
{
	struct task *t = xnew(struct task);

	t->thread = th;
	t->sim = s;
	t->tid = tid;
	t->tgid = tgid;
	t->park = PARK_STOP;
	th->host = t;
	preempt_task_new(s, t);
	map_put(&s->tasks, (uint64_t)tid, t);
	return t;
}

static struct hostproc *allocate(pid_t tgid, const struct hostproc *parent, bool share_vm)
{
	struct hostproc *h = xnew(struct hostproc);

	h->tgid = tgid;
	h->statm = -1;
	h->patch = patch_proc_new(parent ? parent->patch : NULL, share_vm);
	h->preempt = preempt_proc_new(parent ? parent->preempt : NULL);
	return h;
}

struct hostproc *hostproc_new(struct sim *s, pid_t tgid)
{
	return allocate(tgid, NULL, false);
}

/*
 * Threads that do not share all with their process are rare (Samba's have a current directory each), so calls look at their
 * process's tables only. The real threads do share: what they hold is a cache, and they do not follow into a directory.
 */
void task_swap_tables(struct task *t)
{
	struct proc *p = t->thread->proc;
	struct hostproc *h = proc_host(p);
	struct fdtab *fds = p->fds;
	struct fs *fs;

	if (t->fds) {
		p->fds = t->fds;
		t->fds = fds;
	}
	if (t->fs && h) {
		fs = h->fs;
		h->fs = t->fs;
		t->fs = fs;
	}
}

void task_unshare_files(struct task *t)
{
	struct proc *p = t->thread->proc;
	struct fdtab *shared = p->fds;
	bool with_process = !t->fds && p->nthreads > 1;

	if (shared->refs == 1 && !with_process)
		return;
	p->fds = fdtab_copy(&t->sim->kern, shared);
	if (with_process)
		t->fds = shared;
	else
		fdtab_unref(&t->sim->kern, shared, NULL); /* others go on using it */
}

static struct fs *copy_apart(struct sim *s, const struct fs *fs)
{
	struct fs *own = fs_copy(s, fs);

	own->followed = false;
	own->apart = true;
	return own;
}

void task_unshare_fs(struct task *t)
{
	struct hostproc *h = proc_host(t->thread->proc);
	struct fs *shared = h->fs;
	bool with_process = !t->fs && t->thread->proc->nthreads > 1;

	if (shared->refs == 1 && !with_process)
		return;
	h->fs = copy_apart(t->sim, shared);
	if (with_process)
		t->fs = shared;
	else
		fs_unref(t->sim, shared);
}

void task_inherit_tables(struct task *t, const struct task *from, uint64_t flags)
{
	struct proc *p = t->thread->proc;
	struct hostproc *h = proc_host(p);

	if (!(flags & CLONE_FILES)) {
		t->fds = fdtab_copy(&t->sim->kern, p->fds);
	} else if (from->fds) {
		t->fds = p->fds;
		t->fds->refs++;
	}
	if (!(flags & CLONE_FS))
		t->fs = copy_apart(t->sim, h->fs);
	else if (from->fs)
		t->fs = fs_ref(h->fs);
}

void task_drop_tables(struct task *t)
{
	struct kern *k = &t->sim->kern;

	for (unsigned fd = 0; t->fds && t->fds->refs == 1 && fd < t->fds->cap; fd++)
		fdtab_close(k, t->fds, t->thread->proc, (int)fd);
	if (t->fds)
		fdtab_unref(k, t->fds, NULL);
	fs_unref(t->sim, t->fs);
	t->fds = NULL;
	t->fs = NULL;
}

struct hostproc *hostproc_copy(struct sim *s, const struct hostproc *o, pid_t tgid, bool share_fs, bool share_vm)
{
	struct hostproc *h = allocate(tgid, o, share_vm);

	h->fs = share_fs ? fs_ref(o->fs) : fs_copy(s, o->fs);
	if (o->ninstalled) {
		h->installed = xmemdup(o->installed, o->ninstalled * sizeof *o->installed);
		h->ninstalled = o->ninstalled;
	}
	h->writer_installed = o->writer_installed;
	if (o->auxv_len)
		h->auxv = xmemdup(o->auxv, o->auxv_len);
	h->auxv_len = o->auxv_len;
	h->exe = o->exe ? xstrdup(o->exe) : NULL;
	h->program_id = o->program_id;
	h->launch = launch_ref(o->launch);
	h->visit = o->visit;
	h->vdso = o->vdso;
	h->execs = o->execs;
	h->first_lookup_ns = o->first_lookup_ns;
	h->copied_in = o->copied_in;
	return h;
}

void hostproc_free(struct sim *s, struct hostproc *h)
{
	if (!h)
		return;
	if (h->fs)
		fs_unref(s, h->fs);
	launch_unref(s, h->launch);
	if (h->statm >= 0)
		close(h->statm);
	patch_proc_free(h->patch);
	preempt_proc_free(h->preempt);
	free(h->installed);
	closed_fds_free(h->closed);
	free(h->auxv);
	free(h->exe);
	buf_clear(&h->stderr_text);
	buf_clear(&h->recent_text);
	writers_forget(h);
	free(h);
}

/*
 * What one process may take from another as a debugger does, without being one: process_vm_readv(2), process_vm_writev(2),
 * pidfd_getfd(2) and kcmp(2). Sandboxes and libraries that pass messages by copying use them, and programs that look whether an address of
 * their own can be read. The other process is parked, so what is read is what it had at its last call.
 */
#include "tracer/core/call.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "kernel/cred.h"
#include "kernel/pidfd.h"
#include "tracer/core/gmem.h"
#include "tracer/sys/table.h"
#include "tracer/core/task.h"

#include <errno.h>
#include <linux/kcmp.h>

enum { CHUNK = 65536, PAGE = ARCH_PAGE_MIN, DUMP_USER = 1 };

/* __ptrace_may_access() in kernel/ptrace.c, with real credentials. */
static bool may_access(struct call *c, struct proc *p)
{
	const struct proc *me = c->proc;

	if (me == p || !me->euid)
		return true;
	return me->uid == p->euid && me->uid == p->suid && me->uid == p->uid && me->gid == p->egid && me->gid == p->sgid &&
	       me->gid == p->gid && cred_of(c->k, p)->dumpable == DUMP_USER;
}

/* 0 or -errno. */
static int find_peer(struct call *c, int pid, struct proc **p)
{
	*p = proc_find_any(c->k, pid);
	if (pid == INIT_PID)
		return -EPERM; /* it has no memory or descriptors */
	if (!*p || (*p)->zombie || !proc_main_thread(*p))
		return -ESRCH;
	return may_access(c, *p) ? 0 : -EPERM;
}

/* Page by page, as the kernel does: what lies before the first page that is not there is written. Bytes or -EFAULT. */
static int64_t write_some(pid_t tid, uint64_t to, const char *from, size_t len)
{
	size_t done = 0;

	while (done < len) {
		size_t n = MIN(PAGE - (to + done) % PAGE, len - done);
		if (gm_write(tid, to + done, from + done, n))
			break;
		done += n;
	}
	return done ? (int64_t)done : -EFAULT;
}

/* Up to len bytes between the caller's vector, from `skip` on, and one place of the other process. Bytes or -EFAULT. */
static int64_t move(struct call *c, const struct guest_iov *mine, size_t skip, pid_t tid, uint64_t theirs, size_t len, bool write)
{
	char *buf = call_scratch(c, CHUNK);
	int64_t n;

	len = MIN(len, (size_t)CHUNK);
	if (!write) {
		n = gm_read_some(tid, buf, theirs, len);
		return n < 0 ? n : iov_copy_out(c, mine, c->arg[2], skip, buf, (size_t)n);
	}
	n = iov_copy_in(c, mine, c->arg[2], skip, buf, len);
	return n < 0 ? n : write_some(tid, theirs, buf, (size_t)n);
}

/* process_vm_rw() in mm/process_vm_access.c. */
static struct verdict vm_rw(struct call *c, bool write)
{
	struct guest_iov mine[GUEST_IOV_MAX], theirs[GUEST_IOV_MAX];
	size_t total, wanted, done = 0;
	struct proc *p;
	pid_t tid;
	int rc;

	if (c->arg[5])
		return FAIL(EINVAL);
	rc = iov_read(c, c->arg[1], c->arg[2], mine, &total);
	if (rc || !total)
		return REPLY(rc);
	rc = iov_read(c, c->arg[3], c->arg[4], theirs, &wanted);
	if (rc || !wanted)
		return REPLY(rc);
	rc = find_peer(c, (int)c->arg[0], &p);
	if (rc)
		return REPLY(rc);
	tid = thread_task(proc_main_thread(p))->tid;
	for (size_t i = 0; i < c->arg[4] && done < total; i++)
		for (uint64_t at = 0; at < theirs[i].len && done < total;) {
			int64_t n = move(c, mine, done, tid, theirs[i].base + at, MIN(theirs[i].len - at, total - done), write);
			if (n <= 0)
				return done ? REPLY(done) : FAIL(EFAULT);
			at += (uint64_t)n;
			done += (size_t)n;
		}
	return REPLY(done);
}

struct verdict sys_process_vm_readv(struct call *c)
{
	return vm_rw(c, false);
}

struct verdict sys_process_vm_writev(struct call *c)
{
	return vm_rw(c, true);
}

struct verdict sys_pidfd_getfd(struct call *c)
{
	struct file *pidfd = call_file(c, c->arg[0]), *f;
	struct proc *p;
	int rc;

	if ((uint32_t)c->arg[2])
		return FAIL(EINVAL);
	if (!pidfd || !file_is_pidfd(pidfd))
		return FAIL(EBADF);
	p = pidfd_proc(pidfd);
	rc = p ? find_peer(c, p->pid, &p) : -ESRCH;
	if (rc)
		return REPLY(rc);
	f = fdtab_get(p->fds, (int)c->arg[1]);
	return f ? REPLY(call_install(c, file_ref(f), true)) : FAIL(EBADF);
}

/* ---- kcmp ---- */

static const void *table_of(const struct proc *p, int type)
{
	return type == KCMP_FILES ? (void *)p->fds : type == KCMP_FS ? (void *)proc_host(p)->fs : (void *)p->sighand;
}

/* What orders tables, where Linux takes addresses: the eldest process that uses it. */
static uint64_t eldest_with(struct kern *k, const struct proc *p, int type)
{
	list_each(q, &k->proc_list, struct proc, in_kern)
		if (!q->zombie && proc_host(q) && table_of(q, type) == table_of(p, type))
			return (uint64_t)q->pid;
	return (uint64_t)p->pid;
}

struct verdict sys_kcmp(struct call *c)
{
	int type = (int)c->arg[2], rc;
	uint64_t id[2];

	for (int i = 0; i < 2; i++) {
		const struct file *f;
		struct proc *p;
		rc = find_peer(c, (int)c->arg[i], &p);
		if (rc)
			return REPLY(rc);
		switch (type) {
		case KCMP_FILE:
			f = fdtab_get(p->fds, (int)c->arg[3 + i]);
			if (!f)
				return FAIL(EBADF);
			id[i] = f->id;
			break;
		case KCMP_VM:
			id[i] = p->mm->id;
			break;
		case KCMP_FILES:
		case KCMP_FS:
		case KCMP_SIGHAND:
			id[i] = eldest_with(c->k, p, type);
			break;
		default:
			return call_refuse(c, EINVAL, "kcmp of kind %d", type);
		}
	}
	return REPLY(id[0] < id[1] ? 1 : id[0] > id[1] ? 2 : 0);
}

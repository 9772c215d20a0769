/* execve: the kernel replaces the program; the simulator keeps up and puts its clock page and vDSO into the new one. */
#include "arch/stubs.h"
#include "base/array.h"
#include "run/result/trace/events.h"
#include "tracer/core/call.h"
#include "catalog/catalog.h"
#include "tracer/core/host/kill.h"
#include "tracer/core/proc_file.h"
#include "tracer/process/futex_exit.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/view.h"
#include "tracer/snapshot/branch.h"
#include "tracer/core/maps.h"
#include "tracer/core/trace.h"
#include "tracer/disk/busy_text.h"
#include "tracer/core/gmem.h"
#include "tracer/patch/line_coverage.h"
#include "tracer/patch/hwrand.h"
#include "tracer/patch/patch.h"
#include "tracer/preempt/count.h"
#include "tracer/process/exit.h"
#include "tracer/process/node.h"
#include "tracer/core/ptrace.h"
#include "tracer/process/task_life.h"
#include "tracer/sandbox/node_root.h"
#include "tracer/sys/proc/exec_layout.h"
#include "tracer/vfs/simrun_alias.h"
#include "tracer/scenario/sdk.h"
#include "tracer/scenario/stage.h"
#include "tracer/core/sim.h"
#include "tracer/mirror/processor.h"
#include "tracer/sys/aio/request.h"
#include "tracer/sys/table.h"
#include "tracer/tool/tool_guest.h"
#include "tracer/tool/tool_image.h"
#include "tracer/guest/vdso.h"
#include "tracer/guest/vdso_image.h"
#include "tracer/hooks/jvm.h"
#include "tracer/vfs/input_use.h"
#include "tracer/vfs/vfs.h"

#include "base/mem.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/ptrace.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { ARG_BYTES_MAX = 2 << 20, PAGE_BYTES = ARCH_PAGE_MIN };

/* ---- the new program ---- */

static int read_auxv(struct sim *s, struct task *t, struct hostproc *h)
{
	unsigned char b[2048];
	char path[32];
	ssize_t n;
	int fd;

	snprintf(path, sizeof path, "%d/auxv", t->tid);
	fd = proc_file_open(s->host_proc, path, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return -errno;
	n = read(fd, b, sizeof b);
	close(fd);
	if (n <= 0)
		return -EIO;
	free(h->auxv);
	h->auxv = xmemdup(b, (size_t)n);
	h->auxv_len = (size_t)n;
	return 0;
}

/* Our image over the host's vDSO, whose pages a forced write copies first; the host's code is gone afterwards. */
static int put_vdso(struct sim *s, struct task *t, uint64_t vdso, uint64_t page)
{
	unsigned char *image = xcalloc(1, s->vdso_len);
	int rc;

	memcpy(image, vdso_image_start, vdso_image_size());
	memcpy(image + vdso_image_slot(), &page, sizeof page);
	stub_complete_vdso(image, s->vdso_len);
	rc = gm_poke(t->tid, s->host_proc, vdso, image, s->vdso_len);
	free(image);
	return rc;
}

/* The clock page takes the place of the host's vvar pages: whoever looks there sees virtual time. */
static int put_clock_page(struct sim *s, struct task *t, uint64_t page)
{
	const uint64_t arg[6] = {page, s->vvar_len, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_FIXED, 0, 0};
	int64_t got = pt_remote_call(s, t, SYS_mmap, arg);

	return got == (int64_t)page ? 0 : got < 0 ? (int)got : -EINVAL;
}

/* The executable mappings of files that stand right after exec: the program and its interpreter. */
static void patch_mappings(struct sim *s, struct task *t)
{
	struct maps it;
	int fd;

	maps_open(&it, s->host_proc, t->tid);
	while (maps_next(&it)) {
		if (it.m.perm[2] != 'x' || it.m.path[0] != '/')
			continue;
		fd = view_open(it.m.path, O_RDONLY | O_CLOEXEC);
		if (fd < 0)
			continue;
		hwrand_mapped(s, t, fd, it.m.off, it.m.hi - it.m.lo, it.m.lo);
		count_mapped(s, t, fd, it.m.off, it.m.hi - it.m.lo, it.m.lo);
		if (it.m.perm[1] != 'w')
			line_coverage_mapped(t, fd, it.m.off, it.m.hi - it.m.lo, it.m.lo);
		close(fd);
	}
	maps_close(&it);
}

/* In the stop right after exec: clock page, vDSO, AT_RANDOM. */
static int exec_setup(struct sim *s, struct task *t, const struct exec_program *program)
{
	struct hostproc *h = proc_host(t->thread->proc);
	unsigned char random[16];
	uint64_t at;
	int rc = read_auxv(s, t, h);

	if (!rc && program->argc)
		rc = exec_lay_out(s, t, program);
	if (rc)
		return rc;
	h->execs++;
	h->first_lookup_ns = 0;
	h->resident = (struct resident){0};
	patch_exec(t);
	h->vdso = hostproc_aux(h, AT_SYSINFO_EHDR);
	if (!h->vdso)
		return -ENOEXEC; /* a 32-bit program that simrun may not read, or a kernel without a vDSO */
	rc = put_vdso(s, t, h->vdso, h->vdso - s->vvar_len);
	if (!rc)
		rc = put_clock_page(s, t, h->vdso - s->vvar_len);
	at = hostproc_aux(h, AT_RANDOM);
	rng_bytes(&sim_node_of(s, t->thread->proc)->rng, random, sizeof random);
	if (!rc && at)
		rc = gm_write(t->tid, at, random, sizeof random);
	if (!rc)
		rc = processor_exec(s, t);
	count_exec(s, t);
	if (!rc)
		jvm_exec(s, t);
	if (!rc)
		patch_mappings(s, t);
	return rc;
}

/* ---- the call ---- */

static void free_strings(char **v)
{
	for (size_t i = 0; v && v[i]; i++)
		free(v[i]);
	free(v);
}

/* Arguments and environment lie close together: whole pages are read, and kept while they are gone through. */
struct pages {
	uint64_t page[16];
	char (*data)[PAGE_BYTES];
	unsigned next;
};

/* The rest of the page from addr on, and its length; NULL: it cannot be read. */
static const char *page_at(struct call *c, struct pages *p, uint64_t addr, size_t *len)
{
	uint64_t page = addr & ~(uint64_t)(PAGE_BYTES - 1);
	unsigned i = 0;

	while (i < ARRAY_LEN(p->page) && p->page[i] != page)
		i++;
	if (!page)
		return NULL;
	if (i == ARRAY_LEN(p->page)) {
		i = p->next++ % ARRAY_LEN(p->page);
		p->page[i] = 0;
		if (copy_in_raw(c, p->data[i], page, PAGE_BYTES))
			return NULL;
		p->page[i] = page;
	}
	*len = PAGE_BYTES - (addr - page);
	return p->data[i] + (addr - page);
}

/* As copy_in_str(). */
static int near_str(struct call *c, struct pages *p, char *dst, size_t n, uint64_t src)
{
	size_t at = 0, len;

	while (at < n) {
		const char *s = page_at(c, p, src + at, &len), *end;
		if (!s)
			return -EFAULT;
		len = MIN(len, n - at);
		end = memchr(s, 0, len);
		memcpy(dst + at, s, end ? (size_t)(end - s) + 1 : len);
		at += end ? (size_t)(end - s) : len;
		if (end) {
			saw_bytes(c, '<', dst, at);
			return (int)at;
		}
	}
	return -ENAMETOOLONG;
}

/* A NULL-terminated array of strings of the guest; *v on the heap. The kernel refuses what we cannot read. */
static int read_strings(struct call *c, struct pages *pages, uint64_t addr, char ***v)
{
	size_t n = 0, cap = 16, bytes = 0, room;
	char *s = call_scratch(c, ARG_BYTES_MAX / 16);
	const char *at;
	int rc = 0;

	*v = xcalloc(cap, sizeof **v);
	for (uint64_t p; addr && !rc; addr += sizeof p) {
		int len;
		at = page_at(c, pages, addr, &room);
		if (at && room >= sizeof p) {
			memcpy(&p, at, sizeof p);
		} else if (copy_in_raw(c, &p, addr, sizeof p)) {
			rc = -EFAULT;
			break;
		}
		if (!p)
			break;
		len = near_str(c, pages, s, ARG_BYTES_MAX / 16, p);
		bytes += len > 0 ? (size_t)len + 9 : 9;
		if (len < 0 || bytes > ARG_BYTES_MAX) {
			rc = len == -EFAULT ? len : -E2BIG;
			break;
		}
		ARRAY_RESERVE(*v, cap, n + 2);
		(*v)[n++] = xstrndup(s, (size_t)len);
		(*v)[n] = NULL;
	}
	return rc;
}

static int collect(struct call *c, int argi, struct launch **l)
{
	char path[PATH_MAX], cwd[PATH_MAX], **argv = NULL, **envp = NULL;
	struct pages pages = {.data = xmalloc(sizeof *pages.data * ARRAY_LEN(pages.page))};
	const struct fs *fs = call_fs(c);
	int rc = copy_in_str(c, path, sizeof path, c->arg[argi]);

	*l = NULL;
	if (rc >= 0) {
		call_note(c, "%s", path);
		rc = read_strings(c, &pages, c->arg[argi + 1], &argv);
	}
	if (!rc)
		rc = read_strings(c, &pages, c->arg[argi + 2], &envp);
	if (!rc && (fs_getcwd(c->sim, fs, cwd) < 0 || (fs_as_seen(c->sim, fs, cwd), *cwd != '/')))
		strcpy(cwd, "/");
	if (!rc)
		*l = launch_new(path, cwd, argv, envp);
	if (!rc && fs->root >= 0 && vfs_fd_path(c->sim, fs->root, path) > 0)
		(*l)->root = xstrdup(path);
	free_strings(argv);
	free_strings(envp);
	free(pages.data);
	return rc;
}

/* Lets the kernel do it. True: the program was replaced, and the thread (now with the leader's tid) stands in the exit
 * stop. Threads of the same process that exec kills are reaped on the way, or it would never end. */
static bool perform(struct sim *s, struct task *t, int64_t *result)
{
	bool replaced = false;

	if (ptrace(PTRACE_SYSCALL, t->tid, 0, 0) < 0)
		goto gone;
	for (;;) {
		int status;
		pid_t tid = waitpid(-1, &status, __WALL);
		struct task *o;
		if (tid < 0 && errno == EINTR)
			continue;
		if (tid < 0)
			goto gone;
		if (WIFSTOPPED(status) && pt_event(status) == PTRACE_EVENT_EXEC && tid == t->tgid) {
			replaced = true;
			ptrace(PTRACE_SYSCALL, tid, 0, 0);
		} else if (WIFSTOPPED(status) && WSTOPSIG(status) == PT_SYSCALL_STOP) {
			*result = pt_result(tid);
			return replaced;
		} else if ((o = map_get(&s->tasks, (uint64_t)tid)) && !WIFSTOPPED(status)) {
			host_kill_check_status(s, o->thread->proc, status);
			o->exited = true;
			if (o == t)
				goto gone;
		}
	}
gone:
	t->exited = true;
	proc_doom(&s->kern, t->thread->proc, SIGKILL);
	*result = 0;
	return false;
}

/* The other threads are gone; the caller is the leader now. */
static void become_leader(struct sim *s, struct task *t)
{
	struct proc *p = t->thread->proc;

	list_each_safe(th, tmp, &p->threads, struct thread, in_proc)
		if (th != t->thread)
			task_forget(s, thread_task(th));
	if (t->tid == t->tgid)
		return;
	map_del(&s->tasks, (uint64_t)t->tid);
	t->tid = t->tgid;
	map_put(&s->tasks, (uint64_t)t->tid, t);
	thread_set_tid(&s->kern, t->thread, p->pid);
}

static void set_comm(struct thread *t, const char *path)
{
	const char *base = strrchr(path, '/');

	memset(t->comm, 0, sizeof t->comm);
	strncpy(t->comm, base ? base + 1 : path, sizeof t->comm - 1);
	t->run.urgent = false; /* it is no compiler any more */
}

static char *real_exe(struct sim *s, struct task *t, const struct exec_program *program)
{
	char link[32], path[PATH_MAX];
	ssize_t n;

	if (*program->path)
		return xstrdup(program->path);
	snprintf(link, sizeof link, "%d/exe", t->tid);
	n = proc_file_readlink(s->host_proc, link, path, sizeof path - 1);
	path[MAX(n, 0)] = 0;
	return xstrdup(n > 0 ? view_shown_path(path) : "?");
}

/* `simrun` is the path of the simrun binary if the built-in tool runs in its place, else NULL. */
static void replaced(struct call *c, struct launch *l, const char *simrun, const struct exec_program *program)
{
	struct sim *s = c->sim;
	struct task *t = c->task;
	struct proc *p = c->proc;
	struct hostproc *h = proc_host(p);
	struct launch *before = h->launch;
	int rc;

	become_leader(s, t);
	task_drop_tables(t); /* its process's: its own are the process's now */
	requests_drop(c->sim, p);
	proc_exec(c->k, p);
	c->sim->res->new_programs++;
	set_comm(t->thread, l->path);
	/* Every real descriptor but the clock page's is close-on-exec. */
	free(h->installed);
	h->installed = NULL;
	h->ninstalled = 0;
	free(h->exe);
	h->exe = real_exe(s, t, program);
	h->program_id = program->id;
	if (!simrun && digest_note(&s->executed, h->exe))
		catalog_elf(&s->sdk->props, h->exe);
	l->driver = p == s->driver;
	l->uid = p->euid;
	l->gid = p->egid;
	h->launch = l;
	vfork_release(s, p);
	node_on_exec(s, p, before);
	launch_unref(s, before);
	sim_event(s, p, TRACED_EXEC "%s", l->path);
	rc = exec_setup(s, t, program);
	if (rc)
		sim_verdict(s, CLASS_HARNESS, "cannot prepare %s for simulation: %s%s", l->path, strerror(-rc),
			    rc == -ENOEXEC ? " (32-bit programs are not supported)" :
			    rc == -EADDRNOTAVAIL ? " (if it has file capabilities, run a copy without them)" : "");
	if (simrun) { /* only now, because exec_setup() inspects the file of this name */
		free(h->exe);
		h->exe = xstrdup(simrun);
	}
}

/* Names a program that the real process cannot reach by the same words: a virtual descriptor. */
static bool by_descriptor(const struct fs *fs, int dirfd, const char *path)
{
	return ((dirfd != AT_FDCWD || fs->cwd < 0) && path[0] != '/') || !strncmp(path, "/dev/", 5) ||
	       (!strncmp(path, "/proc/", 6) && (strstr(path, "/fd/") || node_root_of_fd(fs->root)));
}

/* Turns the call into execveat(SPARE_FD, "", argv, envp, AT_EMPTY_PATH). */
static int aim_at_descriptor(struct call *c, int argi, size_t path_length, int host_fd)
{
	const uint64_t empty = c->arg[argi] + path_length; /* the path's terminator */
	const uint64_t arg[] = {SPARE_FD, empty, c->arg[argi + 1], c->arg[argi + 2], AT_EMPTY_PATH};
	struct regs r;
	int rc = pt_install_fd(c->sim, c->task, host_fd, SPARE_FD);

	if (rc)
		return rc;
	pt_getregs(c->task->tid, &r);
	regs_replace_syscall(&r, SYS_execveat, arg, ARRAY_LEN(arg));
	pt_setregs(c->task->tid, &r);
	return 0;
}

/* Replaces *fd with the built-in tool. */
static int open_tool(struct call *c, const char *path, int *fd)
{
	close(*fd);
	*fd = tool_image_open();
	if (*fd < 0)
		sim_verdict(c->sim, CLASS_HARNESS, "cannot run %s in the simulation: cannot create an executable memfd: %s%s", path,
			    strerror(-*fd), *fd == -EACCES ? " (set the sysctl vm.memfd_noexec to 0 or 1)" : "");
	return MIN(*fd, 0);
}

/* The kernel looks for a relative path where the real process is, which could not follow every chdir. */
static int catch_up(struct call *c, int dirfd, const char *path)
{
	struct fs *fs = call_fs(c);
	int rc, dir;

	if (dirfd != AT_FDCWD || path[0] == '/' || fs->cwd < 0 || fs->followed || view_is_plain())
		return 0;
	dir = vfs_reopen(c->sim, fs->cwd, O_RDONLY | O_DIRECTORY);
	if (dir < 0)
		return dir;
	rc = pt_enter_dir(c->sim, c->task, dir);
	close(dir);
	fs->followed = !rc;
	return rc;
}

/* A failed exec leaves the registers of arguments as they were. */
static void restore_args(struct call *c)
{
	int64_t result;
	struct regs r;

	pt_getregs(c->task->tid, &r);
	result = regs_result(&r);
	regs_set_args(&r, c->arg, 5);
	regs_set_result(&r, result);
	pt_setregs(c->task->tid, &r);
}

/* Nobody else would say so: a driver or a node that is started anew has no shell that complains. */
static struct verdict not_executed(struct call *c, const struct launch *l, int rc)
{
	if (!proc_host(c->proc)->launch)
		sim_warn(c->sim, "%s, started in %s, cannot be executed: %s", l->path, l->cwd, strerror(-rc));
	stage_start_failed(c->sim, c->proc, launch_env(l, "SIMRUN_NODE"));
	return observe_fail(c, rc);
}

/* The same for a file that exists, and that the host's kernel has refused. */
static void hint_refused(struct call *c, const struct launch *l, int error)
{
	const char *why = strerror(error);

	if (proc_host(c->proc)->launch || !error)
		return;
	if (error == ENOENT)
		why = "its interpreter or dynamic linker is missing; check its #! line, which must not end with CR LF";
	else if (error == ENOEXEC)
		why = "it is no " ARCH_TITLE " program, and has no #! line";
	sim_hint(c->sim, "%s cannot be executed: %s", l->path, why);
}

/* One execve in progress. */
struct execution {
	struct launch *launch;
	int argi;           /* the index of the path among the arguments */
	size_t path_length; /* as the guest gave it */
	int fd;
	char *abs;
	bool tool, indirect;
	struct exec_program program; /* empty if the kernel does all the work */
};

static int open_target(struct call *c, struct execution *x, int dirfd, int flags)
{
	struct launch *l = x->launch;
	const char *path = simrun_alias(c, l->path);
	int rc;

	x->path_length = strlen(l->path);
	x->fd = vfs_open_exec(c, dirfd, path, flags, &x->abs);
	rc = x->fd < 0 ? x->fd : bigfile_fill_fd(c->sim, x->fd, 0, UINT64_MAX);
	if (!rc)
		rc = catch_up(c, dirfd, l->path);
	if (rc)
		return rc;
	x->tool = tool_replaces(c->sim, x->fd, l->argv);
	x->indirect = by_descriptor(call_fs(c), dirfd, path);
	if (x->tool)
		rc = open_tool(c, l->path, &x->fd);
	else
		use_program(c, x->fd);
	if (x->indirect) {
		free(l->path);
		l->path = xstrdup(x->abs);
		node_root_strip(call_fs(c)->root, l->path);
	}
	return rc;
}

/* Makes the syscall name the right file. */
static int aim(struct call *c, struct execution *x)
{
	const bool nameless = x->tool || x->indirect;
	char name[32];
	int rc = 0;

	snprintf(name, sizeof name, "/dev/fd/%d", SPARE_FD);
	if (view_is_plain() || c->sim->cfg->layout != LAYOUT_KERNEL)
		rc = exec_program_find(&x->program, c, x->launch, nameless ? name : x->launch->path, &x->fd);
	else if ((rc = exec_program_check(c, x->launch, x->fd)) < 0 || !nameless)
		return rc;
	if (!rc && view_is_plain())
		futex_before_exec(c->sim, c->proc);
	return rc ? rc : aim_at_descriptor(c, x->argi, x->path_length, x->fd);
}

static struct verdict execute(struct call *c, struct execution *x)
{
	const int rc = aim(c, x);
	int64_t result = rc;
	struct regs entry;

	pt_getregs(c->task->tid, &entry);
	close(x->fd);
	x->fd = -1;
	if (!rc && (perform(c->sim, c->task, &result) ||
		    (result == -ETXTBSY && busy_text_retry(c, &entry) && perform(c->sim, c->task, &result)))) {
		replaced(c, launch_ref(x->launch), x->tool ? x->abs : NULL, &x->program);
		return TRACED(0);
	}
	hint_refused(c, x->launch, (int)-result);
	if (result)
		stage_start_failed(c->sim, c->proc, launch_env(x->launch, "SIMRUN_NODE"));
	restore_args(c);
	return rc ? observe_fail(c, rc) : TRACED(result);
}

static struct verdict exec(struct call *c, int argi, int dirfd, int flags)
{
	struct execution x = {.argi = argi};
	int rc = collect(c, argi, &x.launch);
	struct verdict v;

	if (rc < 0)
		return observe_fail(c, rc);
	branch_before_exec(c->sim, c->proc);
	rc = open_target(c, &x, dirfd, flags);
	v = rc ? not_executed(c, x.launch, rc) : execute(c, &x);
	if (x.fd >= 0)
		close(x.fd);
	launch_unref(c->sim, x.launch);
	exec_program_clear(&x.program);
	free(x.abs);
	return v;
}

struct verdict sys_execve(struct call *c)
{
	return exec(c, 0, AT_FDCWD, 0);
}

struct verdict sys_execveat(struct call *c)
{
	if (c->arg[4] & ~(uint64_t)(AT_SYMLINK_NOFOLLOW | AT_EMPTY_PATH))
		return observe_fail(c, -EINVAL);
	return exec(c, 1, (int)c->arg[0], (int)c->arg[4]);
}

#include "tracer/debug/core.h"

#include "arch/thread.h"
#include "base/array.h"
#include "base/mem.h"
#include "kernel/cred.h"
#include "tracer/core/proc_file.h"
#include "tracer/core/trace.h"
#include "tracer/debug/report.h"
#include "tracer/disk/disks.h"
#include "tracer/core/maps.h"
#include "tracer/limits/pagemap.h"
#include "tracer/sandbox/copy_up.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/procfs.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* Longer mappings are shadows of sanitizers and their like, which ask to be left out (MADV_DONTDUMP). */
#define LONGEST (64ull << 30)

struct core {
	struct sim *s;
	struct proc *p;
	int fd, mem;
	struct pagemap pagemap;
	uint64_t limit;
	struct buf notes;
	Elf64_Phdr *segments;
	size_t nsegments;
	struct buf sparse;          /* of each segment, a byte: are pages that the process does not have zeros? */
};

static int open_proc(const struct core *c, const char *name)
{
	char path[64];

	snprintf(path, sizeof path, "%d/%s", proc_host(c->p)->tgid, name);
	return proc_file_open(c->s->host_proc, path, O_RDONLY | O_CLOEXEC);
}

/* ---- notes ---- */

static void note(struct buf *b, unsigned type, const void *data, size_t n)
{
	const Elf64_Nhdr h = {.n_namesz = 5, .n_descsz = (Elf64_Word)n, .n_type = type};

	buf_add(b, &h, sizeof h);
	buf_add(b, "CORE\0\0\0", 8);
	buf_add(b, data, n);
	buf_add(b, "\0\0\0", -n % 4);
}

static void note_thread(struct core *c, struct thread *th)
{
	struct elf_prstatus st = {.pr_fpvalid = 1};
	struct fp_regs fp;
	struct regs r;
	struct task *t = thread_task(th);

	if (!t || !report_stop_thread(c->s, t) || !arch_get_regs(t->tid, &r) || !arch_get_fp_regs(t->tid, &fp))
		return;
	st.pr_info.si_signo = st.pr_cursig = WTERMSIG(c->p->exit_status);
	st.pr_sighold = th->sigmask;
	st.pr_pid = th->tid;
	st.pr_ppid = c->p->parent ? c->p->parent->pid : 0;
	st.pr_pgrp = c->p->pgid;
	st.pr_sid = c->p->sid;
	memcpy(&st.pr_reg, &r, sizeof st.pr_reg);
	note(&c->notes, NT_PRSTATUS, &st, sizeof st);
	note(&c->notes, NT_FPREGSET, &fp, sizeof fp);
}

static void note_process(struct core *c)
{
	struct elf_prpsinfo ps = {.pr_sname = 'R', .pr_uid = c->p->uid, .pr_gid = c->p->gid, .pr_pid = c->p->pid,
				  .pr_ppid = c->p->parent ? c->p->parent->pid : 0, .pr_pgrp = c->p->pgid, .pr_sid = c->p->sid};
	const struct hostproc *h = proc_host(c->p);
	int fd = open_proc(c, "cmdline");
	ssize_t n;

	snprintf(ps.pr_fname, sizeof ps.pr_fname, "%s", c->p->comm);
	n = fd < 0 ? 0 : read(fd, ps.pr_psargs, sizeof ps.pr_psargs - 1);
	if (fd >= 0)
		close(fd);
	for (ssize_t i = 0; i + 1 < n; i++)
		if (!ps.pr_psargs[i])
			ps.pr_psargs[i] = ' ';
	note(&c->notes, NT_PRPSINFO, &ps, sizeof ps);
	note(&c->notes, NT_AUXV, h->auxv, h->auxv_len);
}

/* The thread that died first, as debuggers expect. */
static void note_all(struct core *c)
{
	struct thread *first = c->s->kern.current;

	if (first && first->proc != c->p)
		first = NULL;
	if (first)
		note_thread(c, first);
	list_each(th, &c->p->threads, struct thread, in_proc)
		if (th != first)
			note_thread(c, th);
	note_process(c);
}

/* simrun's own, not the guest's. */
static bool is_clock_page(const struct mapping *m)
{
	return !strncmp(m->path, "/memfd:clock", 12);
}

/* NT_FILE: which file lies where. */
static void note_files(struct core *c)
{
	struct buf places = {0}, names = {0}, all = {0};
	struct maps it;
	uint64_t head[2] = {0, ARCH_PAGE};

	maps_open(&it, c->s->host_proc, proc_host(c->p)->tgid);
	while (maps_next(&it)) {
		const uint64_t place[3] = {it.m.lo, it.m.hi, it.m.off / ARCH_PAGE};
		if (it.m.path[0] != '/' || is_clock_page(&it.m))
			continue;
		head[0]++;
		buf_add(&places, place, sizeof place);
		buf_add(&names, it.m.path, strlen(it.m.path) + 1);
	}
	maps_close(&it);
	buf_add(&all, head, sizeof head);
	buf_add(&all, places.data, places.len);
	buf_add(&all, names.data, names.len);
	note(&c->notes, NT_FILE, all.data, all.len);
	buf_clear(&places);
	buf_clear(&names);
	buf_clear(&all);
}

/* ---- memory ---- */

/* Does the process have a page here that no file does? */
static bool own_page(struct core *c, uint64_t addr, uint64_t end)
{
	return pagemap_state(&c->pagemap, addr, end) == PAGE_PRIVATE;
}

static bool any_own_page(struct core *c, const struct mapping *m)
{
	for (uint64_t at = m->lo; at < m->hi; at += ARCH_PAGE)
		if (own_page(c, at, m->hi))
			return true;
	return false;
}

/*
 * How much of a mapping is written, by the process's coredump_filter (vma_dump_size() in fs/coredump.c). By default: memory that
 * no file has, and the first page of ELF files.
 */
static uint64_t dumped_size(struct core *c, const struct mapping *m)
{
	const uint32_t filter = cred_of(&c->s->kern, c->p)->coredump_filter;
	char magic[SELFMAG];

	if (m->hi - m->lo > LONGEST || is_clock_page(m) || !strcmp(m->path, "[vsyscall]") || !strncmp(m->path, "[vvar", 5))
		return 0;
	if (m->perm[3] == 's')
		return filter & (strstr(m->path, " (deleted)") ? DUMP_ANON_SHARED : DUMP_FILE_SHARED) ? m->hi - m->lo : 0;
	if (((filter & DUMP_ANON_PRIVATE) && any_own_page(c, m)) || ((filter & DUMP_FILE_PRIVATE) && m->path[0] == '/'))
		return m->hi - m->lo;
	if (!(filter & DUMP_ELF_HEADERS))
		return 0;
	if (!m->off && m->perm[0] == 'r' && pread(c->mem, magic, SELFMAG, (off_t)m->lo) == SELFMAG && !memcmp(magic, ELFMAG, SELFMAG))
		return ARCH_PAGE;
	return 0;
}

static void find_segments(struct core *c)
{
	struct maps it;

	maps_open(&it, c->s->host_proc, proc_host(c->p)->tgid);
	while (maps_next(&it)) {
		const Elf64_Phdr ph = {
			.p_type = PT_LOAD,
			.p_flags = (it.m.perm[0] == 'r' ? PF_R : 0u) | (it.m.perm[1] == 'w' ? PF_W : 0u) |
				   (it.m.perm[2] == 'x' ? PF_X : 0u),
			.p_vaddr = it.m.lo,
			.p_memsz = it.m.hi - it.m.lo,
			.p_filesz = dumped_size(c, &it.m),
			.p_align = ARCH_PAGE,
		};
		ARRAY_APPEND(c->segments, c->nsegments, ph);
		buf_addc(&c->sparse, it.m.perm[3] == 'p' && it.m.path[0] != '/');
	}
	maps_close(&it);
}

/* False: the limit has come; what is there stays. */
static bool emit(struct core *c, const void *data, size_t n, uint64_t at)
{
	return at + n <= c->limit && pwrite(c->fd, data, n, (off_t)at) == (ssize_t)n;
}

/* Pages of zeros are holes. */
static bool emit_memory(struct core *c, const Elf64_Phdr *ph, bool sparse)
{
	static const char zeros[ARCH_PAGE_MAX];
	char page[ARCH_PAGE_MAX];

	for (uint64_t i = 0; i < ph->p_filesz; i += ARCH_PAGE) {
		uint64_t at = ph->p_vaddr + i;
		if ((sparse && !own_page(c, at, ph->p_vaddr + ph->p_filesz)) ||
		    pread(c->mem, page, ARCH_PAGE, (off_t)at) != ARCH_PAGE || !memcmp(page, zeros, ARCH_PAGE))
			continue;
		if (!emit(c, page, ARCH_PAGE, ph->p_offset + i))
			return false;
	}
	return true;
}

static void write_core(struct core *c)
{
	Elf64_Phdr *ph = c->segments;
	size_t n = c->nsegments;
	const Elf64_Ehdr eh = {
		.e_ident = {ELFMAG0, ELFMAG1, ELFMAG2, ELFMAG3, ELFCLASS64, ELFDATA2LSB, EV_CURRENT},
		.e_type = ET_CORE, .e_machine = ARCH_ELF_MACHINE, .e_version = EV_CURRENT, .e_phoff = sizeof eh,
		.e_ehsize = sizeof eh, .e_phentsize = sizeof *ph, .e_phnum = (Elf64_Half)n,
	};
	uint64_t end = sizeof eh + n * sizeof *ph;

	ph[0].p_offset = end;
	ph[0].p_filesz = c->notes.len;
	end += c->notes.len;
	for (size_t i = 1; i < n; i++) {
		end = arch_page_up(end);
		ph[i].p_offset = end;
		end += ph[i].p_filesz;
	}
	if (ftruncate(c->fd, (off_t)(end < c->limit ? end : c->limit)) < 0 || !emit(c, &eh, sizeof eh, 0) ||
	    !emit(c, ph, n * sizeof *ph, sizeof eh) || !emit(c, c->notes.data, c->notes.len, ph[0].p_offset))
		return;
	for (size_t i = 1; i < n && emit_memory(c, ph + i, c->sparse.data[i]); i++)
		;
}

/* ---- the file ---- */

/* With the identity of the process, and never into what it could not have meant (do_coredump() in fs/coredump.c). */
static int open_core(struct sim *s, struct proc *p)
{
	struct call as = {.sim = s, .k = &s->kern, .proc = p};
	const struct fs *fs = proc_host(p)->fs;
	struct stat st;
	int fd;

	if (!fs || fs->cwd < 0)
		return -1;
	vfs_enter_ids(&as);
	sim_await_file_clock(s);
	fd = (int)WITH_COPY_UP(s, fs->cwd, view_openat(fs->cwd, "core", O_CREAT | O_RDWR | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC, 0600));
	vfs_leave_ids(&as);
	if (fd >= 0 && (view_fstat(fd, &st) < 0 || !S_ISREG(st.st_mode) || st.st_nlink != 1 || ftruncate(fd, 0) < 0)) {
		close(fd);
		return -1;
	}
	return fd;
}

bool core_dump(struct sim *s, struct proc *p)
{
	struct core c = {.s = s, .p = p, .limit = MIN(p->rlim[RLIMIT_CORE][0], p->rlim[RLIMIT_FSIZE][0])};
	const Elf64_Phdr notes = {.p_type = PT_NOTE};
	bool done;

	if (!WIFSIGNALED(p->exit_status) || sig_default_action(WTERMSIG(p->exit_status)) != SIG_DEF_CORE || c.limit < (uint64_t)ARCH_PAGE ||
	    cred_of(&s->kern, p)->dumpable != 1)
		return false;
	c.fd = open_core(s, p);
	if (c.fd < 0)
		return false;
	s->hooks->maps_shown(s, p);
	if (s->disks)
		disks_changed_untold(s);
	c.mem = open_proc(&c, "mem");
	done = pagemap_open(&c.pagemap, s->host_proc, proc_host(p)->tgid) && c.mem >= 0;
	if (done) {
		note_all(&c);
		note_files(&c);
		ARRAY_APPEND(c.segments, c.nsegments, notes);
		buf_addc(&c.sparse, 0);
		find_segments(&c);
		write_core(&c);
		sim_event(s, p, "process %d leaves a core file in %s", p->pid, fs_cwd_path(proc_host(p)->fs));
	}
	close(c.fd);
	if (c.mem >= 0)
		close(c.mem);
	pagemap_close(&c.pagemap);
	buf_clear(&c.notes);
	free(c.segments);
	buf_clear(&c.sparse);
	return done;
}

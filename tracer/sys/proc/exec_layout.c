#include "tracer/sys/proc/exec_layout.h"

#include "base/array.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/layout.h"
#include "tracer/core/maps.h"
#include "tracer/core/proc_file.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/remote.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/view.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <unistd.h>

#define PAGE ((uint64_t)ARCH_PAGE)
#define PROGRAM_BASE (LAYOUT_END / 3 * 2) /* ELF_ET_DYN_BASE */
#define DETOUR (UINT64_C(1) << 38)        /* an address that nothing has yet */
#define ANONYMOUS (MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE)

enum piece { PROGRAM, LINKER, VDSO, STACK, PIECES };

struct span {
	uint64_t lo, hi;
};

struct arrangement {
	const struct exec_program *program;
	struct hostproc *host;
	struct remote remote;
	struct span *mappings;
	size_t nmappings;
	struct span from[PIECES];
	uint64_t to[PIECES];
	bool executable_stack;
	struct prctl_mm_map bounds;
	int error; /* of the first step that failed; later ones do nothing */
};

static void perform(struct arrangement *a, long nr, const uint64_t arg[6])
{
	const int64_t rc = a->error ? 0 : remote_call(&a->remote, nr, arg);

	if (rc < 0)
		a->error = (int)rc;
}

static bool holds(struct span s, uint64_t address)
{
	return s.lo <= address && address < s.hi;
}

static uint64_t size_of(struct span s)
{
	return s.hi - s.lo;
}

/* ---- what exec has made ---- */

static void read_mappings(struct arrangement *a)
{
	const uint64_t bias = hostproc_aux(a->host, AT_ENTRY) - a->program->entry;
	struct maps it;

	if (!a->program->by_linker)
		a->from[PROGRAM] = (struct span){a->program->lo + bias, a->program->hi + bias};
	maps_open(&it, a->remote.sim->host_proc, a->remote.tid);
	while (maps_next(&it) && it.m.lo < LAYOUT_END) {
		const enum piece piece = !strcmp(it.m.path, "[stack]")  ? STACK
					 : !strncmp(it.m.path, "[v", 2) ? VDSO
									: LINKER;

		ARRAY_APPEND(a->mappings, a->nmappings, (struct span){it.m.lo, it.m.hi});
		if (piece == LINKER && holds(a->from[PROGRAM], it.m.lo))
			continue;
		a->from[piece] = (struct span){a->from[piece].lo ? a->from[piece].lo : it.m.lo, it.m.hi};
		a->executable_stack |= piece == STACK && it.m.perm[2] == 'x';
	}
	maps_close(&it);
	for (enum piece i = 0; i < PIECES; i++)
		a->to[i] = a->from[i].lo;
}

static void read_bounds(struct arrangement *a)
{
	enum { START_CODE = 26, END_CODE, START_DATA = 45, END_DATA, START_BRK, FIELDS }; /* proc_pid_stat(5) */
	uint64_t field[FIELDS] = {0};
	char text[2048] = "", path[32];
	const char *at;
	int fd;

	snprintf(path, sizeof path, "%d/stat", a->remote.tid);
	fd = proc_file_open(a->remote.sim->host_proc, path, O_RDONLY | O_CLOEXEC);
	at = fd >= 0 && read(fd, text, sizeof text - 1) > 0 ? strrchr(text, ')') : NULL;
	close_keeping_errno(fd);
	for (unsigned i = 3; i < FIELDS && at && (at = strchr(at, ' ')); i++)
		field[i] = strtoull(++at, NULL, 10);
	if (!at)
		a->error = -EIO;
	a->bounds = (struct prctl_mm_map){.start_code = field[START_CODE],
					  .end_code = field[END_CODE],
					  .start_data = field[START_DATA],
					  .end_data = field[END_DATA],
					  .start_brk = field[START_BRK],
					  .exe_fd = (uint32_t)-1};
}

/* ---- moving ---- */

static uint64_t moved(const struct arrangement *a, uint64_t address)
{
	for (enum piece i = STACK; i-- > 0;)
		if (holds(a->from[i], address))
			return address - a->from[i].lo + a->to[i];
	return address;
}

static void move_piece(struct arrangement *a, enum piece piece, uint64_t from, uint64_t to)
{
	for (const struct span *m = a->mappings; from != to && m < a->mappings + a->nmappings; m++) {
		const uint64_t offset = m->lo - a->from[piece].lo;

		if (!holds(a->from[piece], m->lo) || (piece != VDSO && holds(a->from[VDSO], m->lo)))
			continue;
		perform(a, SYS_mremap,
			(uint64_t[6]){from + offset, size_of(*m), size_of(*m), MREMAP_MAYMOVE | MREMAP_FIXED,
				      to + offset});
		if (a->remote.gadget == from + offset)
			a->remote.gadget = to + offset;
	}
}

/* As load_elf_binary() in fs/binfmt_elf.c does without randomization, with mappings below `top`. */
static void choose_addresses(struct arrangement *a, uint64_t top)
{
	const struct exec_program *p = a->program;
	const bool among_mappings = p->relocatable && !p->has_linker;
	uint64_t distance;

	if (among_mappings)
		top = a->to[PROGRAM] = (top - size_of(a->from[PROGRAM])) & -p->align;
	else if (p->relocatable && !p->by_linker)
		a->to[PROGRAM] = PROGRAM_BASE & -p->align;
	a->to[LINKER] = top - size_of(a->from[LINKER]);
	a->to[VDSO] = a->to[LINKER] - size_of(a->from[VDSO]);
	distance = a->to[PROGRAM] - a->from[PROGRAM].lo;
	a->bounds.start_code += distance;
	a->bounds.end_code += distance;
	a->bounds.start_data += distance;
	a->bounds.end_data += distance;
	a->bounds.start_brk = among_mappings ? (PROGRAM_BASE + PAGE - 1) & -PAGE : a->from[PROGRAM].hi + distance;
}

static void move_all(struct arrangement *a, uint64_t filler)
{
	struct rlimit stack = {0};
	uint64_t top, program = a->from[PROGRAM].lo;

	prlimit(a->remote.tid, RLIMIT_STACK, NULL, &stack);
	top = layout_base(stack.rlim_cur) - filler;
	choose_addresses(a, top);
	if (a->from[VDSO].lo < top || (a->from[LINKER].lo && a->from[LINKER].lo < top))
		a->error = -EADDRNOTAVAIL; /* vm.mmap_rnd_bits is higher than it was found to be */
	if (program != a->to[PROGRAM] &&
	    program - a->to[PROGRAM] < size_of(a->from[PROGRAM])) { /* mremap refuses an overlap */
		move_piece(a, PROGRAM, program, DETOUR);
		program = DETOUR;
	}
	move_piece(a, PROGRAM, program, a->to[PROGRAM]);
	move_piece(a, LINKER, a->from[LINKER].lo, a->to[LINKER]);
	move_piece(a, VDSO, a->from[VDSO].lo, a->to[VDSO]);
	perform(a, SYS_mmap, (uint64_t[6]){top, filler, PROT_NONE, ANONYMOUS | MAP_NORESERVE, (uint64_t)-1});
}

/* ---- loading a program whose linker was executed in its place ---- */

/* elf_load() in fs/binfmt_elf.c. The program is at SPARE_FD. */
static void load_segment(struct arrangement *a, const Elf64_Phdr *segment, uint64_t bias)
{
	static const char zeros[ARCH_PAGE_MIN];
	const uint64_t start = segment->p_vaddr + bias, lo = start & -PAGE, end = start + segment->p_filesz;
	const uint64_t file_hi = segment->p_filesz ? arch_page_up(end) : lo,
		       hi = arch_page_up(start + segment->p_memsz);
	const uint64_t executable = segment->p_flags & PF_X ? PROT_EXEC : 0;
	const uint64_t prot =
		(segment->p_flags & PF_R ? PROT_READ : 0) | (segment->p_flags & PF_W ? PROT_WRITE : 0) | executable;
	const bool has_bss = segment->p_memsz > segment->p_filesz;

	if (segment->p_filesz)
		perform(a, SYS_mmap,
			(uint64_t[6]){lo, file_hi - lo, prot, MAP_PRIVATE | MAP_FIXED, SPARE_FD,
				      segment->p_offset - (start - lo)});
	for (uint64_t at = end; !a->error && has_bss && (prot & PROT_WRITE) && at < file_hi; at += sizeof zeros)
		a->error = gm_write(a->remote.tid, at, zeros, MIN(sizeof zeros, file_hi - at));
	if (hi > file_hi)
		perform(a, SYS_mmap,
			(uint64_t[6]){file_hi, hi - file_hi, PROT_READ | PROT_WRITE | executable,
				      MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED, (uint64_t)-1});
	if (executable) {
		a->bounds.start_code = MIN(a->bounds.start_code, start);
		a->bounds.end_code = MAX(a->bounds.end_code, end);
	}
	a->bounds.start_data = MAX(a->bounds.start_data, start);
	a->bounds.end_data = MAX(a->bounds.end_data, end);
}

static void set_aux(const struct arrangement *a, uint64_t type, uint64_t value)
{
	for (Elf64_auxv_t *e = (Elf64_auxv_t *)a->host->auxv; e->a_type != AT_NULL; e++)
		if (e->a_type == type)
			e->a_un.a_val = value;
}

/* Maps the program, and describes it to the linker as load_elf_binary() does. update_auxv() moves AT_BASE later. */
static void load_program(struct arrangement *a)
{
	const struct exec_program *p = a->program;
	const uint64_t bias = p->relocatable ? (PROGRAM_BASE & -p->align) - p->lo : 0;

	a->bounds = (struct prctl_mm_map){.start_code = UINT64_MAX, .start_brk = p->hi + bias, .exe_fd = (uint32_t)-1};
	a->executable_stack = false;
	if (!a->error)
		a->error = MIN(0, remote_install_fd(&a->remote, p->fd));
	for (const Elf64_Phdr *segment = p->segments; segment < p->segments + p->nsegments; segment++) {
		a->executable_stack |= segment->p_type == PT_GNU_STACK && (segment->p_flags & PF_X);
		if (segment->p_type != PT_LOAD)
			continue;
		load_segment(a, segment, bias);
		if (p->header_offset - segment->p_offset < segment->p_filesz)
			set_aux(a, AT_PHDR, bias + segment->p_vaddr + p->header_offset - segment->p_offset);
	}
	set_aux(a, AT_PHNUM, p->nsegments);
	set_aux(a, AT_ENTRY, bias + p->entry);
	set_aux(a, AT_BASE, a->from[LINKER].lo);
}

/* ---- the stack: create_elf_tables() ---- */

/* Writes the addresses of the next `n` strings and a NULL. Returns the address after those strings. */
static uint64_t put_pointers(const struct arrangement *a, uint64_t **word, uint64_t address, size_t n)
{
	for (; n; n--) {
		*(*word)++ = address;
		address += strlen(a->program->strings.data + (address - a->bounds.arg_start)) + 1;
	}
	*(*word)++ = 0;
	return address;
}

static void update_auxv(const struct arrangement *a, uint64_t random, uint64_t platform)
{
	for (Elf64_auxv_t *e = (Elf64_auxv_t *)a->host->auxv; e->a_type != AT_NULL; e++) {
		uint64_t *value = &e->a_un.a_val;

		if (e->a_type == AT_SYSINFO_EHDR || e->a_type == AT_PHDR || e->a_type == AT_BASE ||
		    e->a_type == AT_ENTRY)
			*value = moved(a, *value);
		else if (e->a_type == AT_RANDOM || e->a_type == AT_PLATFORM)
			*value = e->a_type == AT_RANDOM ? random : platform;
		else if (e->a_type == AT_EXECFN)
			*value = a->bounds.env_end;
		else if (e->a_type == AT_UID || e->a_type == AT_EUID)
			*value = view_uid();
		else if (e->a_type == AT_GID || e->a_type == AT_EGID)
			*value = view_gid();
	}
}

static void build_stack(struct arrangement *a)
{
	static const char machine[] = ARCH_NAME;
	const struct exec_program *p = a->program;
	const uint64_t strings = LAYOUT_END - sizeof(uint64_t) - p->strings.len, spare = 128 << 10;
	const uint64_t platform = strings / 16 * 16 - sizeof machine, random = platform - 16;
	const uint64_t sp = (random - a->host->auxv_len - (p->argc + p->envc + 3) * sizeof sp) / 16 * 16;
	const uint64_t bottom = MIN(strings - spare, sp) & -PAGE;
	const uint64_t prot = PROT_READ | PROT_WRITE | (a->executable_stack ? PROT_EXEC : 0);
	char *image = xcalloc(1, LAYOUT_END - sp);
	uint64_t *word = (uint64_t *)image;

	a->bounds.start_stack = sp;
	a->bounds.arg_start = strings;
	*word++ = p->argc;
	a->bounds.env_start = a->bounds.arg_end = put_pointers(a, &word, strings, p->argc);
	a->bounds.env_end = put_pointers(a, &word, a->bounds.env_start, p->envc);
	update_auxv(a, random, platform);
	a->bounds.auxv = (void *)(uintptr_t)(sp + (uint64_t)((char *)word - image));
	a->bounds.auxv_size = (uint32_t)a->host->auxv_len;
	memcpy(word, a->host->auxv, a->host->auxv_len);
	memcpy(image + (platform - sp), machine, sizeof machine);
	memcpy(image + (strings - sp), p->strings.data, p->strings.len);
	perform(a, SYS_mmap, (uint64_t[6]){bottom, LAYOUT_END - bottom, prot, ANONYMOUS | MAP_GROWSDOWN, (uint64_t)-1});
	if (!a->error)
		a->error = gm_write(a->remote.tid, sp, image, LAYOUT_END - sp);
	free(image);
}

/* For brk(2), /proc/PID/cmdline and the names in /proc/PID/maps. The argument lies in the vDSO, which is replaced next.
 */
static void tell_kernel(struct arrangement *a)
{
	const uint64_t argument = a->remote.gadget + 16;

	a->bounds.brk = a->bounds.start_brk;
	if (!a->error)
		a->error = gm_poke(a->remote.tid, a->remote.sim->host_proc, argument, &a->bounds, sizeof a->bounds);
	perform(a, SYS_prctl, (uint64_t[6]){PR_SET_MM, PR_SET_MM_MAP, argument, sizeof a->bounds});
}

int exec_lay_out(struct sim *s, struct task *t, const struct exec_program *p)
{
	struct hostproc *h = proc_host(t->thread->proc);
	struct regs regs;
	struct arrangement a = {
		.program = p, .host = h, .remote = {s, t->tid, hostproc_aux(h, AT_SYSINFO_EHDR), &regs}};

	if (!a.remote.gadget)
		return -ENOEXEC;
	pt_getregs(t->tid, &regs);
	a.error = gm_poke(t->tid, s->host_proc, a.remote.gadget, ARCH_SYSCALL_CODE, ARCH_SYSCALL_LENGTH);
	read_mappings(&a);
	read_bounds(&a);
	perform(&a, SYS_munmap, (uint64_t[6]){a.from[STACK].lo, size_of(a.from[STACK])});
	if (s->cfg->layout != LAYOUT_KERNEL)
		move_all(&a, layout_filler_size(s->cfg->layout));
	else if (a.from[STACK].hi !=
		 LAYOUT_END) /* the kernel has turned randomization on again, as for file capabilities */
		a.error = -EADDRNOTAVAIL;
	if (p->by_linker)
		load_program(&a);
	build_stack(&a);
	tell_kernel(&a);
	regs.sp = a.bounds.start_stack;
	regs.pc = moved(&a, regs.pc);
	pt_setregs(t->tid, &regs);
	free(a.mappings);
	return a.error;
}

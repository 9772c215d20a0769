#include "tracer/patch/hwrand.h"

#include "arch/sysreg.h"
#include "arch/x86_code.h"
#include "base/mem.h"
#include "tracer/core/launch.h"
#include "tracer/patch/edges.h"
#include "tracer/core/gmem.h"
#include "tracer/patch/insn.h"
#include "tracer/patch/linker_cpuid.h"
#include "tracer/core/maps.h"
#include "binary/code/code_cache.h"
#include "binary/emit.h"
#include "binary/memo.h"
#include "tracer/core/sim.h"
#include "tracer/guest/vdso.h"
#include "tracer/guest/vdso_image.h"
#include "tracer/patch/state.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"
#include "tracer/mirror/processor.h"

#include <elf.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* ---- which places: once per file and command ---- */

struct scanned_file {
	struct hwrand_sites sites;
	struct linker_cpuid cpuid;
};

static void scan_fd(struct sim *s, int fd, struct hwrand_sites *sites)
{
	struct mapped_file f;
	struct memo_key key = {.kind = MEMO_PATCHES};
	char path[PATH_MAX];
	const void *known;
	size_t len;

	if (!mapped_file_open_fd(&f, fd))
		return;
	key.of = vfs_fd_path(s, fd, path) > 0 ? memo_identify_file(path, &f.st, f.data, f.size) : memo_digest(f.data, f.size);
	known = memo_get(&key, &len);
	if (known) {
		sites->at = len ? xmemdup(known, len) : NULL;
		sites->n = len / sizeof *sites->at;
	} else {
		hwrand_scan(f.data, f.size, sites);
		edges_scan(f.data, f.size, sites);
		memo_put(&key, sites->at, sites->n * sizeof *sites->at);
	}
	mapped_file_close(&f);
}

static struct scanned_file *file_of(struct sim *s, int fd)
{
	struct scanned_file *file;
	struct stat st;
	uint64_t key;

	if (view_fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
		return NULL;
	key = code_file_id(&st);
	file = map_get(&s->patch->hwrand_files, key);
	if (!file) {
		file = xnew(struct scanned_file);
		scan_fd(s, fd, &file->sites);
		map_put(&s->patch->hwrand_files, key, file);
	}
	return file;
}

/* ---- patches ---- */

static void make_trap(struct sim *s, struct task *t, uint64_t at, enum hwrand_kind kind)
{
	const enum patch_owner owner = kind == HW_CPUID ? PATCH_CPUID : kind == HW_PAUSE ? PATCH_PAUSE : PATCH_RANDOM;
	const unsigned char ud2[2] = {0x0f, 0x0b};
	const uint32_t word = SYSREG_TRAP;

	if (!(ARCH_X86_CODE ? patch_replace(t, owner, at, ud2, sizeof ud2) : patch_replace(t, owner, at, &word, sizeof word)))
		sim_warn(s, "cannot patch an instruction that reads hardware state");
}

/* A call of our function, which is as long as the instruction; from code too far away it stays. */
static void divert(struct sim *s, struct task *t, uint64_t at, const char *function)
{
	unsigned char call[5];
	struct emitter e = {.bytes = call, .room = sizeof call, .address = at};

	emit_relative(&e, "\xe8", proc_host(t->thread->proc)->vdso + vdso_image_symbol(function), 4);
	if (e.failed)
		return;
	if (!patch_replace(t, PATCH_REDIRECT, at, call, sizeof call))
		sim_warn(s, "cannot patch an XSAVE instruction in the dynamic linker");
}

/* A jump to ours, from anywhere. A function may change rax. */
static void replace(struct sim *s, struct task *t, uint64_t at, const char *function)
{
	unsigned char jump[EDGES_JUMP];
	struct emitter e = {.bytes = jump, .room = sizeof jump, .address = at};

	emit_operand(&e, "\x48\xb8", proc_host(t->thread->proc)->vdso + vdso_image_symbol(function), 8); /* movabs to, %rax */
	EMIT(&e, "\xff\xe0"); /* jmp *%rax */
	if (!patch_replace(t, PATCH_REDIRECT, at, jump, sizeof jump))
		sim_warn(s, "cannot patch a coverage callback");
}

/* Only in the process's interpreter, mapped from `base` on, and if nobody has asked for its statistics. Where it stays, it traps. */
static void drop_stopwatch(const struct task *t, uint64_t at, uint64_t base)
{
	const struct hostproc *h = proc_host(t->thread->proc);
	const unsigned char nop[2] = {0x66, 0x90};

	if (base == hostproc_aux(h, AT_BASE) && !launch_env(h->launch, "LD_DEBUG"))
		patch_replace(t, PATCH_REDIRECT, at, nop, sizeof nop);
}

void hwrand_mapped(struct sim *s, struct task *t, int host_fd, uint64_t off, uint64_t len, uint64_t addr)
{
	struct scanned_file *file = file_of(s, host_fd);
	const struct hwrand_sites *sites = file ? &file->sites : NULL;

	patch_forget(t, addr, len);
	if (!sites || !sites->n)
		return;
	if (ARCH_X86_CODE && addr - off == hostproc_aux(proc_host(t->thread->proc), AT_BASE))
		linker_cpuid_patch(s, &file->cpuid, sites, &(struct linker_mapping){t, host_fd, off, len, addr});
	for (size_t i = 0; i < sites->n; i++) {
		const struct hwrand_site *site = sites->at + i;
		uint64_t at = addr + (site->off - off);
		if (!ARCH_X86_CODE && site->kind == HW_EDGES)
			sim_warn(s, "coverage edges are not counted on " ARCH_NAME);
		if (site->off < off || site->off >= off + len)
			continue;
		if (site->kind == HW_TRAPS || site->kind == HW_CPUID || site->kind == HW_PAUSE)
			make_trap(s, t, at, site->kind);
		else if (site->kind == HW_EDGE || site->kind == HW_EDGES)
			replace(s, t, at, site->kind == HW_EDGE ? "__simrun_edge" : "__simrun_edges");
		else if (site->kind == HW_STOPWATCH)
			drop_stopwatch(t, at, addr - off);
		else if (site->off + 5 <= off + len)
			divert(s, t, at, site->kind == HW_XSAVE ? "__simrun_xsave" : "__simrun_xsavec");
	}
}

void hwrand_xsave_layout(uint64_t *parts, uint64_t *size)
{
	if (ARCH_X86_CODE)
		x86_xsave_layout(XSAVE_PARTS, parts, size);
}

/* ---- the trap ---- */

/* What this processor says, but for the number of the CPU (Intel SDM, volume 2, CPUID). */
static void emulate_cpuid(struct sim *s, struct regs *r)
{
	const unsigned leaf = (unsigned)X86_REG(r, rax), cpu = (unsigned)s->page->cpu;
	uint32_t reg[4];

	processor_cpuid(s, leaf, (unsigned)X86_REG(r, rcx), reg);
	X86_REG(r, rax) = reg[0];
	X86_REG(r, rbx) = leaf == 1 ? (reg[1] & 0xffffff) | cpu << 24 : reg[1];
	X86_REG(r, rcx) = reg[2];
	X86_REG(r, rdx) = reg[3];
	r->pc += 2;
}

static bool emulate_sysreg(struct sim *s, struct task *t, struct regs *r)
{
	uint32_t original;

	return !gm_read(t->tid, &original, r->pc, sizeof original) &&
	       sysreg_emulate(original, processor_shown(s), &sim_node_of(s, t->thread->proc)->rng, r);
}

bool hwrand_emulate(struct sim *s, struct task *t, struct regs *r)
{
	enum { CF = 1, PF = 4, AF = 0x10, ZF = 0x40, SF = 0x80, OF = 0x800 };
	unsigned char b[6] = {0};
	unsigned i = 0, rex = 0;
	bool word = false, cpu = false;
	uint64_t v;

	if (!ARCH_X86_CODE)
		return emulate_sysreg(s, t, r);
	if (patch_owner_at(t, r->pc, NULL) == PATCH_CPUID) {
		emulate_cpuid(s, r);
		return true;
	}
	if (gm_read_code(t->tid, b, r->pc, sizeof b, 0) < 3)
		return false;
	for (; b[i] == 0x66 || b[i] == 0xf3; i++) {
		word |= b[i] == 0x66;
		cpu |= b[i] == 0xf3;
		if (i == 2)
			return false;
	}
	if ((b[i] & 0xf0) == 0x40)
		rex = b[i++];
	if (b[i] != 0x0f || b[i + 1] != 0x0b || b[i + 2] < 0xf0 || patch_owner_at(t, r->pc + i, NULL) != PATCH_RANDOM)
		return false;
	unsigned long long *to = insn_reg(r, (b[i + 2] & 7u) | (rex & 1u) << 3);
	if (cpu) { /* RDPID changes no flag */
		*to = (uint64_t)s->page->cpu;
		r->pc += i + 3;
		return true;
	}
	v = rng_u64(&sim_node_of(s, t->thread->proc)->rng);
	if (rex & 8)
		*to = v;
	else if (word)
		*to = (*to & ~0xffffull) | (v & 0xffff);
	else
		*to = v & 0xffffffff;
	X86_REG(r, eflags) = (X86_REG(r, eflags) & ~(unsigned long long)(PF | AF | ZF | SF | OF)) | CF; /* a value was there */
	r->pc += i + 3;
	return true;
}

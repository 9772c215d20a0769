#include "tracer/patch/syscall_site.h"

#include "binary/functions.h"
#include "binary/x86.h"
#include "tracer/core/gmem.h"
#include "tracer/coverage/coverage.h"
#include "tracer/guest/fast_page.h"
#include "tracer/guest/vdso_image.h"
#include "tracer/patch/state.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum {
	OFTEN = 128, /* passes; patching costs about half as many round trips */
	SYSCALL_LEN = 2,
	INSN_MAX = 15,
	TRAMPOLINE_SIZE = 48,
	CODE_ALIGN = 64,
};

/* The instruction before SYSCALL, and SYSCALL itself. */
struct syscall_code {
	uint64_t at;
	unsigned len; /* of the first */
	unsigned char code[INSN_MAX + SYSCALL_LEN];
};

/* ---- finding the instruction ---- */

/* It loads a register, has the same effect at any address, and cannot fault. */
static bool is_movable(const ZydisDecodedInstruction *i, const ZydisDecodedOperand *op)
{
	return i->mnemonic == ZYDIS_MNEMONIC_MOV && i->length >= JMP_LEN && op[0].type == ZYDIS_OPERAND_TYPE_REGISTER &&
	       (op[1].type == ZYDIS_OPERAND_TYPE_IMMEDIATE ||
		(op[1].type == ZYDIS_OPERAND_TYPE_MEMORY && op[1].mem.base == ZYDIS_REGISTER_RSP));
}

/* Decodes the function from its start up to the SYSCALL at file offset `end`. */
static bool decode_until(const struct functions *f, const Elf64_Phdr *p, uint64_t end, struct syscall_code *x)
{
	const uint64_t start = functions_of(f, p->p_vaddr + (end - p->p_offset));
	ZydisDecodedOperand op[ZYDIS_MAX_OPERAND_COUNT];
	ZydisDecodedInstruction i;

	if (!start || start < p->p_vaddr)
		return false;
	for (uint64_t at = p->p_offset + (start - p->p_vaddr); at < end; at += i.length) {
		if (!insn_decode(f->data + at, end - at, &i, op))
			return false;
		if (at + i.length == end && is_movable(&i, op)) {
			x->len = i.length;
			memcpy(x->code, f->data + at, x->len + SYSCALL_LEN);
			return true;
		}
	}
	return false;
}

static bool find_in_image(const void *data, size_t size, uint64_t end, struct syscall_code *x)
{
	struct functions f;
	bool found = false;

	if (functions_open(&f, data, size))
		for (const Elf64_Phdr *p = f.file.segments; !found && p < f.file.segments + f.file.nsegments; p++)
			found = functions_code(&f, p) && end >= p->p_offset &&
				end + SYSCALL_LEN - p->p_offset <= p->p_filesz && decode_until(&f, p, end, x);
	functions_close(&f);
	return found;
}

static bool find_in_file(const char *path, uint64_t end, struct syscall_code *x)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	void *data = MAP_FAILED;
	struct stat st;
	bool found;

	if (fd < 0)
		return false;
	if (!fstat(fd, &st) && S_ISREG(st.st_mode) && st.st_size)
		data = mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_PRIVATE, fd, 0);
	close(fd);
	if (data == MAP_FAILED)
		return false;
	found = find_in_image(data, (size_t)st.st_size, end, x);
	munmap(data, (size_t)st.st_size);
	return found;
}

/* False also if the memory differs from the file: the guest or another part of simrun has changed it. */
static bool find_site(struct sim *s, const struct task *t, struct syscall_code *x)
{
	const uint64_t syscall_at = t->ip - SYSCALL_LEN;
	unsigned char now[sizeof x->code];
	struct gm_mapping m;

	if (!gm_mapping_at(s, t->tid, syscall_at, &m) || m.file[0] != '/' || strcmp(m.perm, "r-xp") != 0 ||
	    coverage_applies_to(s, m.file) || !find_in_file(m.file, m.off + (syscall_at - m.lo), x))
		return false;
	x->at = syscall_at - x->len;
	return x->at >= m.lo && !gm_read_raw(t->tid, now, x->at, x->len + SYSCALL_LEN) &&
	       !memcmp(now, x->code, x->len + SYSCALL_LEN);
}

/* ---- patching ---- */

struct emitter {
	uint64_t at; /* the address of bytes[0] in the guest */
	unsigned char bytes[TRAMPOLINE_SIZE];
	unsigned n;
	bool too_far;
};

static void emit(struct emitter *e, const void *bytes, size_t n)
{
	memcpy(e->bytes + e->n, bytes, n);
	e->n += (unsigned)n;
}

/* An instruction that ends with a displacement of 32 bits. */
static void emit_relative(struct emitter *e, const char *opcode, uint64_t target)
{
	const int64_t distance = (int64_t)(target - (e->at + e->n + strlen(opcode) + sizeof(int32_t)));

	emit(e, opcode, strlen(opcode));
	emit(e, &(int32_t){(int32_t)distance}, sizeof(int32_t));
	e->too_far |= distance != (int32_t)distance;
}

/* Without a grant it changes only rcx, as SYSCALL will. It may therefore be single-stepped. */
static void emit_trampoline(struct emitter *e, const struct syscall_code *x, uint64_t left, uint64_t code)
{
	emit(e, x->code, x->len);
	emit_relative(e, "\x48\x8b\x0d", left);                         /* mov left(%rip), %rcx */
	emit(e, "\xe3\x0c", 2);                                         /* jrcxz 1f */
	emit_relative(e, "\x48\x8d\x0d", x->at + x->len + SYSCALL_LEN); /* lea after(%rip), %rcx */
	emit_relative(e, "\xe9", code + FAST_CODE_ENTRY);               /* jmp fast_entry */
	emit_relative(e, "\xe9", x->at + x->len);                       /* 1: jmp syscall */
}

/* A guest may have moved or unmapped its vDSO. */
static bool has_vdso(const struct task *t, uint64_t vdso, uint64_t clock)
{
	uint64_t slot;

	return !gm_read_raw(t->tid, &slot, vdso + vdso_image_slot(), sizeof slot) && slot == clock;
}

static bool patch(struct sim *s, struct task *t, unsigned index)
{
	const size_t code_size = (size_t)(fast_code_end - fast_code_start);
	const uint64_t vdso = proc_host(t->thread->proc)->vdso, clock = vdso - s->vvar_len;
	const uint64_t left = clock + FAST_PAGE_OFFSET + offsetof(struct fast_page, left);
	const uint64_t code = (vdso + vdso_image_size() + CODE_ALIGN - 1) / CODE_ALIGN * CODE_ALIGN;
	struct emitter trampoline = {.at = code + code_size + (uint64_t)index * TRAMPOLINE_SIZE}, jump = {0};
	struct syscall_code x;
	bool done;
	int memory;

	if (trampoline.at + TRAMPOLINE_SIZE > vdso + s->vdso_len || !has_vdso(t, vdso, clock) || !find_site(s, t, &x))
		return false;
	emit_trampoline(&trampoline, &x, left, code);
	jump.at = x.at;
	emit_relative(&jump, "\xe9", trampoline.at);
	while (jump.n < x.len)
		emit(&jump, "\x90", 1);
	if (trampoline.too_far || jump.too_far || (memory = gm_poke_open(t->tid, s->host_proc)) < 0)
		return false;
	done = (index || (!gm_poke_fd(memory, code, fast_code_start, code_size) &&
			  !gm_poke_fd(memory, code, &left, sizeof left))) &&
	       !gm_poke_fd(memory, trampoline.at, trampoline.bytes, trampoline.n) &&
	       !gm_poke_fd(memory, jump.at, jump.bytes, jump.n);
	close(memory);
	return done;
}

void syscall_site_passed(struct sim *s, struct task *t)
{
	struct syscall_sites *sites = &task_patch(t)->syscalls;
	unsigned i = 0;

	/* A child of vfork shares the code, but not this table. */
	if (task_patch(t)->emulates || t->thread->proc->mm->refs > 1)
		return;
	while (i < sites->n && sites->v[i].ip != t->ip)
		i++;
	if (i == SYSCALL_SITES)
		return;
	if (i == sites->n)
		sites->v[sites->n++].ip = t->ip;
	if (sites->v[i].passes < OFTEN && ++sites->v[i].passes == OFTEN)
		sites->patched += patch(s, t, sites->patched);
}

bool syscall_sites_patched(const struct task *t)
{
	return task_patch(t)->syscalls.patched;
}

bool syscall_sites_contain(const struct task *t, uint64_t address)
{
	const uint64_t offset = address - proc_host(t->thread->proc)->vdso;

	return syscall_sites_patched(t) && offset >= vdso_image_size() && offset < t->sim->vdso_len;
}

#include "arch/x86_code.h"

#include "base/mem.h"

#include <string.h>
#include <sys/user.h>

struct all_registers {
	struct regs general;
	struct user_fpregs_struct fp;
};

/* `count` registers of gdb's default description for x86-64 Linux. */
struct register_run {
	size_t offset;   /* in struct all_registers */
	unsigned stored; /* bytes there; 0: the x87 tag word, which is stored in an abridged form */
	unsigned size;   /* bytes in a packet */
	unsigned count, stride;
};

/* clang-format off */
#define WORD(name) {offsetof(struct all_registers, general.name), 8, 8, 1, 0}
#define HALF(name) {offsetof(struct all_registers, general.name), 4, 4, 1, 0}
#define FP(name, skip, bytes) {offsetof(struct all_registers, fp.name) + (skip), bytes, 4, 1, 0}
static const struct register_run layout[] = {
	WORD(rax), WORD(rbx), WORD(rcx), WORD(rdx), WORD(rsi), WORD(rdi), WORD(rbp), WORD(sp),
	WORD(r8), WORD(r9), WORD(r10), WORD(r11), WORD(r12), WORD(r13), WORD(r14), WORD(r15), WORD(pc),
	HALF(eflags), HALF(cs), HALF(ss), HALF(ds), HALF(es), HALF(fs), HALF(gs),
	{offsetof(struct all_registers, fp.st_space), 10, 10, 8, 16},
	FP(cwd, 0, 2), FP(swd, 0, 2), FP(ftw, 0, 0), FP(rip, 4, 4), FP(rip, 0, 4), FP(rdp, 4, 4), FP(rdp, 0, 4), FP(fop, 0, 2),
	{offsetof(struct all_registers, fp.xmm_space), 16, 16, 16, 16},
	FP(mxcsr, 0, 4), WORD(orig_rax), WORD(fs_base), WORD(gs_base),
};
/* clang-format on */

/* Two bits for each x87 register: 3 if it is empty. */
static uint32_t full_tag_word(unsigned abridged)
{
	uint32_t word = 0;

	for (unsigned i = 0; i < 8; i++)
		word |= abridged & 1U << i ? 0 : 3U << 2 * i;
	return word;
}

void x86_gdb_encode(const struct regs *general, const struct fp_regs *fp, struct buf *out)
{
	struct all_registers r = {.general = *general};

	memcpy(&r.fp, fp, sizeof r.fp);
	for (const struct register_run *run = layout; run < layout + ARRAY_LEN(layout); run++)
		for (size_t i = 0; i < run->count; i++) {
			uint32_t value[4] = {run->stored ? 0 : full_tag_word(r.fp.ftw)};

			memcpy(value, (const char *)&r + run->offset + i * run->stride, run->stored);
			buf_add(out, value, run->size);
		}
}

void x86_gdb_decode(struct regs *general, struct fp_regs *fp, const struct buf *in)
{
	struct all_registers r = {.general = *general};
	size_t at = 0;

	memcpy(&r.fp, fp, sizeof r.fp);
	for (const struct register_run *run = layout; run < layout + ARRAY_LEN(layout); run++)
		for (size_t i = 0; i < run->count; i++, at += run->size)
			if (at + run->size <= in->len)
				memcpy((char *)&r + run->offset + i * run->stride, in->data + at, run->stored);
	*general = r.general;
	memcpy(fp, &r.fp, sizeof r.fp);
}

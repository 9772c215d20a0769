/*
 * From the stack pointer upwards, a new stack has argc, argv, envp, the auxiliary vector, the bytes of AT_RANDOM and
 * the strings. The kernel builds it downwards, so the length of the vector moves only what lies below its end. An entry
 * has 16 bytes, which keeps the stack pointer aligned.
 */
#include "tracer/mirror/stack.h"

#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/mirror/state.h"

#include <elf.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>

uint64_t stack_find_auxv(const struct task *t)
{
	const struct hostproc *h = proc_host(t->thread->proc);
	const uint64_t end = hostproc_aux(h, AT_RANDOM);
	struct regs r;
	const char *found = NULL;
	char *stack;
	uint64_t at;

	pt_getregs(t->tid, &r);
	if (end <= r.sp)
		return 0;
	stack = xmalloc(end - r.sp);
	if (!gm_read(t->tid, stack, r.sp, end - r.sp))
		found = memmem(stack, end - r.sp, h->auxv, MIN(h->auxv_len, 4 * sizeof(Elf64_auxv_t)));
	at = found ? r.sp + (uint64_t)(found - stack) : 0;
	free(stack);
	return at;
}

static const Elf64_auxv_t *host_entry(const struct hostproc *h, uint64_t type)
{
	const Elf64_auxv_t *auxv = (const Elf64_auxv_t *)h->auxv;

	for (size_t i = 0; i < h->auxv_len / sizeof *auxv; i++)
		if (auxv[i].a_type == type)
			return &auxv[i];
	return NULL;
}

static Elf64_auxv_t shown_entry(const struct mirror *mirror, const struct hostproc *h, uint64_t type)
{
	const Elf64_auxv_t *entry = host_entry(h, type);

	if (type == AT_RSEQ_FEATURE_SIZE)
		return (Elf64_auxv_t){type, {mirror->in->auxv.rseq_feature_size}};
	if (type == AT_RSEQ_ALIGN)
		return (Elf64_auxv_t){type, {mirror->in->auxv.rseq_align}};
	if (type == AT_MINSIGSTKSZ)
		return (Elf64_auxv_t){type, {mirror->cpu.min_signal_stack}};
	return entry ? *entry : (Elf64_auxv_t){AT_IGNORE, {0}};
}

/* Replaces the vector with one that ends at the same address, and moves argc, argv and envp along. */
static int replace_auxv(const struct sim *s, const struct task *t, const Elf64_auxv_t *auxv, size_t len)
{
	const size_t old_len = proc_host(t->thread->proc)->auxv_len;
	const uint64_t at = stack_find_auxv(t);
	struct regs r;
	size_t pointers, size;
	char *image;
	int rc;

	if (!at)
		return -EFAULT;
	pt_getregs(t->tid, &r);
	pointers = at - r.sp;
	size = pointers + MAX(len, old_len);
	image = xcalloc(1, size); /* what a shorter vector frees is zero, as on a new stack */
	memcpy(image + size - len, auxv, len);
	rc = gm_read(t->tid, image + size - len - pointers, r.sp, pointers);
	if (!rc) /* unlike gm_write(), this grows the stack */
		rc = gm_poke(t->tid, s->host_proc, at + old_len - size, image, size);
	free(image);
	if (rc)
		return rc;
	r.sp = r.sp + old_len - len;
	pt_setregs(t->tid, &r);
	return 0;
}

int stack_present_layout(const struct sim *s, const struct task *t)
{
	struct hostproc *h = proc_host(t->thread->proc);
	const struct auxv_layout *recorded = &s->mirror->in->auxv;
	const struct auxv_layout host =
		auxv_layout_of((const Elf64_auxv_t *)h->auxv, h->auxv_len / sizeof(Elf64_auxv_t));
	const Elf64_auxv_t *execfd = host_entry(h, AT_EXECFD);
	Elf64_auxv_t auxv[AUXV_TYPES_MAX + 2];
	size_t n;
	int rc;

	if (!auxv_layouts_differ(recorded, &host))
		return 0;
	for (n = 0; n < recorded->n; n++)
		auxv[n] = shown_entry(s->mirror, h, recorded->type[n]);
	if (execfd)
		auxv[n++] = *execfd;
	auxv[n++] = (Elf64_auxv_t){AT_NULL, {0}};
	rc = replace_auxv(s, t, auxv, n * sizeof *auxv);
	if (rc)
		return rc;
	free(h->auxv);
	h->auxv_len = n * sizeof *auxv;
	h->auxv = xmemdup(auxv, h->auxv_len);
	return 0;
}

#include "tracer/patch/edges.h"

#include "arch/arch.h"
#include "base/array.h"
#include "base/mem.h"
#include "binary/elf_file.h"
#include "tracer/core/gmem.h"
#include "tracer/core/observe.h"
#include "tracer/patch/hwrand.h"
#include "tracer/patch/state.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/guest/vdso.h"
#include "tracer/guest/vdso_image.h"

#include <errno.h>
#include <inttypes.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

void edges_scan(const unsigned char *elf, size_t size, struct hwrand_sites *out)
{
	static const struct {
		const char *name;
		enum hwrand_kind kind;
	} functions[] = {
		{"__sanitizer_cov_trace_pc_guard", HW_EDGE},
		{"__sanitizer_cov_trace_pc_guard_internal", HW_EDGE}, /* of libvoidstar.so: the guard, and where the edge is */
		{"__sanitizer_cov_trace_pc_guard_init", HW_EDGES},
	};
	struct elf_file file;
	const bool instrumented = elf_file_open_memory(&file, elf, size) && elf_file_has_section(&file, "__sancov_guards");

	if (!ARCH_X86_CODE && instrumented) /* only for the warning in hwrand_mapped() */
		ARRAY_APPEND(out->at, out->n, (struct hwrand_site){UINT64_MAX, HW_EDGES});
	/* What is not instrumented, nearly everything, is not looked at any further. */
	for (size_t i = 0; ARCH_X86_CODE && instrumented && i < ARRAY_LEN(functions); i++) {
		uint64_t at = elf_file_weak_function(&file, functions[i].name, EDGES_JUMP);
		if (!at)
			continue;
		ARRAY_APPEND(out->at, out->n, (struct hwrand_site){at, functions[i].kind});
	}
	elf_file_close(&file);
}

/* The bytes lie behind the clock page, in its file, which every guest holds as its real descriptor 0. */
static int make_bytes(struct sim *s)
{
	void *p;

	if (s->patch->edges.bytes)
		return 0;
	if (ftruncate(s->clock_fd, (off_t)(s->vvar_len + EDGES_MAX)) < 0)
		return -errno;
	p = mmap(NULL, EDGES_MAX, PROT_READ | PROT_WRITE, MAP_SHARED, s->clock_fd, (off_t)s->vvar_len);
	if (p == MAP_FAILED)
		return -errno;
	s->patch->edges.bytes = p;
	s->patch->edges.used = 1; /* a guard of 0 is none */
	return 0;
}

/* The same file in another process has the same edges. */
static const struct edge_file *find(struct edges *e, const char *name, uint32_t n)
{
	for (size_t i = 0; i < e->n; i++)
		if (e->v[i].n == n && !strcmp(e->v[i].name, name))
			return &e->v[i];
	if (n >= EDGES_MAX - e->used)
		return NULL;
	e->v = array_grow(e->v, e->n + 1, sizeof *e->v);
	e->v[e->n] = (struct edge_file){.name = xstrdup(name), .first = e->used, .n = n};
	e->used += n + 1;
	return &e->v[e->n++];
}

/* Maps them into the caller and tells its vDSO where. */
static struct verdict map_bytes(struct call *c)
{
	const uint64_t arg[6] = {0, EDGES_MAX, PROT_READ | PROT_WRITE, MAP_SHARED, 0, c->sim->vvar_len};
	struct hostproc *h = proc_host(c->proc);
	struct verdict v = observe_perform_other(c, SYS_mmap, arg);
	uint64_t at = (uint64_t)v.value;

	if (v.kind != V_TRACED || (v.value < 0 && v.value >= -4095))
		return v;
	if (gm_poke(c->task->tid, c->sim->host_proc, h->vdso + vdso_image_symbol("__simrun_edge_bytes"), &at, sizeof at))
		return TRACED(-EFAULT);
	h->patch->edge_bytes = at;
	at = h->vdso + vdso_image_symbol("__simrun_edge_trap"); /* a nop and the return */
	h->patch->edge = (struct detour){.stub = h->vdso + vdso_image_symbol("__simrun_edge"), .trap = at, .at = at + 1, .end = at + 2,
				  .site = SITE_COUNTERS};
	return TRACED(0);
}

struct verdict edges_add(struct call *c, const char *name, uint32_t n)
{
	const struct edge_file *f;
	int rc;

	if (!ARCH_X86_CODE)
		return observe_fail(c, call_refuse(c, ENOSYS, "coverage edges on " ARCH_NAME).value);
	rc = make_bytes(c->sim);
	if (rc)
		return observe_fail(c, rc);
	f = find(&c->sim->patch->edges, name, n);
	if (!f)
		return observe_fail(c, call_refuse(c, ENOSPC, "more than %d coverage edges in instrumented programs", EDGES_MAX).value);
	if (!proc_host(c->proc)->patch->edge_bytes) {
		struct verdict v = map_bytes(c);
		if (v.kind != V_TRACED || v.value < 0)
			return v.kind == V_TRACED ? observe_fail(c, v.value) : v;
	}
	return observe_fail(c, f->first);
}

void edges_result(struct sim *s)
{
	struct buf *out = &s->res->edges;

	for (size_t i = 0; i < s->patch->edges.n; i++) {
		const struct edge_file *f = &s->patch->edges.v[i];
		const unsigned char *b = s->patch->edges.bytes + f->first;
		buf_addf(out, "%" PRIu32 " ", f->n);
		for (uint32_t k = 0; k <= f->n; k += 4) {
			unsigned digit = 0;
			for (uint32_t j = 0; j < 4 && k + j <= f->n; j++)
				digit |= (b[k + j] != 0) << j;
			buf_addc(out, "0123456789abcdef"[digit]);
		}
		buf_addf(out, " %s\n", f->name);
	}
	if (out->len)
		runhash_bytes(&s->hash, out->data, out->len);
}

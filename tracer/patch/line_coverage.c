#include "tracer/patch/line_coverage.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "binary/code/code_cache.h"
#include "binary/code/code_role.h"
#include "binary/simrun_note.h"
#include "run/line_store.h"
#include "tracer/patch/state.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"

#include <limits.h>

/* A mapping with breakpoints. A forked child shares its parent's list, so the entries last until the run ends. */
struct covered_mapping {
	const struct covered_mapping *earlier;
	const struct line_program *program;
	uint64_t lo, hi;
	uint64_t base; /* the address of the file's offset 0 */
};

/* A branch gets its snapshot's breakpoints, so the first run of a family sets them for all. */
static bool takes_coverage(const struct sim *s)
{
	return ARCH_X86_CODE && line_store_is_open() && (s->cfg->covers_lines || s->cfg->family);
}

/* A file that is not the program's own has no blocks. */
static const struct line_program *program_of(struct sim *s, int fd)
{
	static const struct line_program none;
	struct line_program *p;
	char path[PATH_MAX];
	struct stat st;

	if (view_fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
		return &none;
	p = map_get(&s->patch->line_programs, code_file_id(&st));
	if (p)
		return p;
	p = xnew(struct line_program);
	map_put(&s->patch->line_programs, code_file_id(&st), p);
	if (vfs_fd_path(s, fd, path) > 0 && code_own_file(path) && !tool_is_simrun(fd))
		line_store_add(path, fd, p);
	return p;
}

/* The first block at or after the address. */
static const struct line_block *block_from(const struct covered_mapping *m, uint64_t address)
{
	size_t lo = 0, hi = m->program->nblocks;

	while (lo < hi) {
		const size_t middle = lo + (hi - lo) / 2;

		if (m->base + m->program->blocks[middle].offset < address)
			lo = middle + 1;
		else
			hi = middle;
	}
	return m->program->blocks + lo;
}

/* Sets the breakpoints that the range needs, or removes those that it no longer needs. Returns whether it needs any. */
static bool update(const struct task *t, const struct covered_mapping *m, uint64_t lo, uint64_t hi, bool sets)
{
	const struct line_block *end = block_from(m, hi);
	bool any = false;

	patch_batch_begin();
	for (const struct line_block *b = block_from(m, lo); b < end;) {
		const uint32_t offset = b->offset;
		bool needed = false;

		for (; b < end && b->offset == offset; b++)
			needed |= m->program->marks[b->line] == LINE_NOT_RUN;
		if (needed && sets)
			patch_set_breakpoint(t, PATCH_COVERAGE, m->base + offset);
		else if (!needed && !sets)
			patch_clear_breakpoint(t, PATCH_COVERAGE, m->base + offset);
		any |= needed;
	}
	patch_batch_end();
	return any;
}

void line_coverage_mapped(struct task *t, int host_fd, uint64_t off, uint64_t len, uint64_t addr)
{
	struct patch_proc *patch = task_patch(t);
	struct covered_mapping m = {.earlier = patch->covered, .lo = addr, .hi = addr + len, .base = addr - off};

	if (!takes_coverage(t->sim))
		return;
	m.program = program_of(t->sim, host_fd);
	if (!m.program->nblocks || !update(t, &m, m.lo, m.hi, true))
		return;
	patch->covered = xmemdup(&m, sizeof m);
	t->sim->res->had_line_breakpoints = true;
}

void line_coverage_hit(struct task *t, uint64_t pc, bool after_fault)
{
	const enum line_mark mark = after_fault ? LINE_AFTER_FAULT : LINE_WITHOUT_FAULT;
	const struct covered_mapping *m = task_patch(t)->covered;
	const uint64_t page = pc - pc % ARCH_PAGE_MIN;
	bool is_new = false;

	while (m && (pc < m->lo || pc >= m->hi))
		m = m->earlier;
	if (!m) /* another process with the same memory has mapped the file */
		return;
	for (const struct line_block *b = block_from(m, pc), *end = block_from(m, pc + 1); b < end; b++) {
		const enum line_mark old = m->program->marks[b->line];

		is_new |= old == LINE_NOT_RUN;
		if (old < mark)
			m->program->marks[b->line] = (unsigned char)mark;
	}
	/* The process follows the path of another one, and would trap at each further block. */
	if (!is_new)
		update(t, m, MAX(page, m->lo), MIN(page + ARCH_PAGE_MIN, m->hi), false);
}

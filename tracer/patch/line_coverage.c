#include "tracer/patch/line_coverage.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "binary/code/code_cache.h"
#include "binary/code/code_role.h"
#include "binary/simrun_note.h"
#include "run/line_store.h"
#include "tracer/core/nodehost.h"
#include "tracer/patch/state.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"

#include <limits.h>

/* A smaller program of the distribution, such as sleep or curl, is taken to serve the test. */
enum { TOOL_BYTES_MAX = 1 << 20 };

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
static const struct line_program *program_of(struct sim *s, int fd, bool is_dependency)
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
	if (vfs_fd_path(s, fd, path) <= 0 || !code_own_file(path) || tool_is_simrun(fd) || !line_store_add(path, fd, p))
		return p;
	if (!is_dependency && (p->size >= TOOL_BYTES_MAX || !code_of_distribution(path)))
		*p->is_tested = true;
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

/* Lists the blocks of the page that have a line that has not run, or else the others. Returns their number. */
static size_t list_blocks(const struct covered_mapping *m, uint64_t page, bool needed, uint16_t offsets[ARCH_PAGE_MIN])
{
	const struct line_block *end = block_from(m, MIN(page + ARCH_PAGE_MIN, m->hi));
	const atomic_uchar *marks = m->program->marks;
	size_t n = 0;

	for (const struct line_block *b = block_from(m, MAX(page, m->lo)); b < end;) {
		const uint32_t offset = b->offset;
		bool is_new = false;

		for (; b < end && b->offset == offset; b++)
			is_new |= marks[b->line] == LINE_NOT_RUN;
		if (is_new == needed)
			offsets[n++] = (uint16_t)(m->base + offset - page);
	}
	return n;
}

/* Returns whether the mapping needs any. */
static bool set_breakpoints(const struct task *t, const struct covered_mapping *m)
{
	uint16_t offsets[ARCH_PAGE_MIN];
	bool any = false;

	for (uint64_t page = m->lo - m->lo % ARCH_PAGE_MIN; page < m->hi; page += ARCH_PAGE_MIN) {
		const size_t n = list_blocks(m, page, true, offsets);

		patch_set_breakpoints(t, PATCH_COVERAGE, page, offsets, n);
		any |= n > 0;
	}
	return any;
}

static void clear_known_blocks(const struct task *t, const struct covered_mapping *m, uint64_t page)
{
	uint16_t offsets[ARCH_PAGE_MIN];
	const size_t n = list_blocks(m, page, false, offsets);

	patch_batch_begin();
	for (size_t i = 0; i < n; i++)
		patch_clear_breakpoint(t, PATCH_COVERAGE, page + offsets[i]);
	patch_batch_end();
}

void line_coverage_mapped(struct task *t, int host_fd, uint64_t off, uint64_t len, uint64_t addr)
{
	struct patch_proc *patch = task_patch(t);
	struct covered_mapping m = {.earlier = patch->covered, .lo = addr, .hi = addr + len, .base = addr - off};

	if (!takes_coverage(t->sim))
		return;
	m.program = program_of(t->sim, host_fd, node_is_dependency(t->thread->proc->node));
	if (!m.program->nblocks || !set_breakpoints(t, &m))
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
		clear_known_blocks(t, m, page);
}

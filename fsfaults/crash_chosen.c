/* A power loss that takes the selected operations, and as little else as the file system allows. */
#include "fsfaults/crash_parts.h"

#include "base/mem.h"
#include "fsfaults/disk_int.h"
#include "fsfaults/selector.h"

#include <stdlib.h>

/* For each pending operation, the first selector that selects it, or NULL. */
static const struct disk_selector **select_ops(const struct disk_crash *c)
{
	const struct disk_selector **by_op = xnewn(const struct disk_selector *, c->nloss + 1);

	for (size_t k = c->chosen->n; k-- > 0;) {
		const struct disk_selector *selector = &c->chosen->v[k];
		uint64_t nth = 0;

		for (size_t i = c->nloss; i-- > 0 && nth < selector->last;) {
			const struct disk_op *op = c->loss[i].op;

			if (op->path && disk_action_of(op) == selector->action &&
			    disk_pattern_fits(selector->pattern, c->base, op->path) && ++nth >= selector->first)
				by_op[i] = selector;
		}
	}
	return by_op;
}

static uint64_t first_page(const struct disk_op *op)
{
	return op->off / DISK_PAGE;
}

static uint64_t last_page(const struct disk_op *op)
{
	return (op->off + op->len - 1) / DISK_PAGE;
}

/* An operation that has no such portion, such as a hole or a rename within a directory, is lost as a whole. */
static bool is_taken(const struct disk_parts *ps, const struct disk_part *p, enum disk_portion portion)
{
	const struct disk_op *op = ps->op[p->op];

	if (p->kind == PART_NAMES)
		return !p->half || portion == PORTION_ALL || (p->half == 1) == (portion == PORTION_REMOVAL);
	if (portion == PORTION_ALL || op->kind != DISK_WRITE)
		return true;
	if (p->kind == PART_SIZE && ps->d->unwritten_extents) /* each page's size follows that page */
		return portion == PORTION_TAIL && p > ps->part && p[-1].op == p->op && p[-1].page == last_page(op);
	if (p->kind == PART_SIZE) /* a journal's size needs the pages, or is committed before them */
		return portion == PORTION_TAIL && ps->d->profile == DISK_POSIX;
	return portion == PORTION_DATA || p->page == (portion == PORTION_HEAD ? first_page(op) : last_page(op));
}

/* Where the last page or sector of a write starts; for one within a sector, where the write starts. */
static uint64_t tail_start(const struct disk_op *op)
{
	const uint64_t grain = first_page(op) < last_page(op) ? DISK_PAGE : DISK_SECTOR;

	return MAX(op->off, (op->off + op->len - 1) / grain * grain);
}

static bool is_one_end(enum disk_portion portion)
{
	return portion == PORTION_HEAD || portion == PORTION_TAIL || portion == PORTION_TAIL_DATA;
}

/* The sectors that survive of a write within one page. */
static uint8_t surviving_sectors(const struct disk_op *op, enum disk_portion portion)
{
	if (portion == PORTION_HEAD)
		return (uint8_t)(0xffU << (op->off % DISK_PAGE / DISK_SECTOR + 1));
	return (uint8_t)((1U << (tail_start(op) % DISK_PAGE / DISK_SECTOR)) - 1);
}

/* A rename that is not selected survives the loss of its file's writes, which then leave zeros. */
static void spare_renames(const struct disk_parts *ps, bool *taken)
{
	for (size_t i = 0; i < ps->n; i++) {
		const struct disk_part *p = &ps->part[i];

		if (p->kind == PART_NAMES && taken[i])
			return; /* the journal ends here */
		for (size_t k = 0; ps->op[p->op]->replaces && k < p->nneeds; k++) {
			const size_t needed = ps->need[p->need + k];
			const struct disk_op *rename = ps->op[p->op], *op = ps->op[ps->part[needed].op];

			if (op->kind == DISK_WRITE && op->file->id == rename->change[rename->nchanges - 1].after)
				taken[needed] = false;
		}
	}
}

/* Sets ps->there. Returns the sectors that survive of the page ps->torn, if there is one. */
static uint8_t choose_parts(struct disk_parts *ps, const struct disk_selector **by_op)
{
	bool *taken = xnewn(bool, ps->n + 1);
	uint8_t mask = 0;

	for (size_t i = 0; i < ps->n; i++) {
		const struct disk_part *p = &ps->part[i];

		if (by_op[p->op] && is_taken(ps, p, by_op[p->op]->portion))
			taken[p->tied ? p->tied - 1 : i] = true;
	}
	if (ps->d->unwritten_extents)
		spare_renames(ps, taken);
	for (size_t i = 0; i < ps->n; i++) {
		const struct disk_op *op = ps->op[ps->part[i].op];
		const struct disk_selector *selector = by_op[ps->part[i].op];
		const bool possible = disk_part_has_needs(ps, i);

		ps->there[i] = possible && !taken[i];
		if (possible && taken[i] && selector && is_one_end(selector->portion) && disk_part_can_tear(ps, i) &&
		    first_page(op) == last_page(op)) {
			ps->torn = i + 1; /* only one page is being written: the newest */
			mask = surviving_sectors(op, selector->portion);
		}
	}
	free(taken);
	return mask;
}

/* On posix a size is one part. Where it was taken with the tail of a write, the file ends where that tail starts. */
static void end_before_tails(const struct disk_parts *ps, const struct disk_selector **by_op, struct disk_crash *c)
{
	for (size_t i = 0; i < ps->n; i++) {
		const struct disk_part *p = &ps->part[i];
		struct disk_loss *l = &c->loss[p->op];

		if (p->kind != PART_SIZE || l->op->kind != DISK_WRITE || !l->op->len || !by_op[p->op] ||
		    by_op[p->op]->portion != PORTION_TAIL || !disk_part_has_needs(ps, i) ||
		    tail_start(l->op) <= MAX(l->op->off, l->op->old_size))
			continue;
		l->meta = true;
		l->size = tail_start(l->op);
	}
}

void disk_decide_chosen(struct disk *d, struct disk_crash *c)
{
	struct disk_parts *ps = disk_parts_new(d, c->owner);
	const struct disk_selector **by_op = select_ops(c);
	const uint8_t mask = choose_parts(ps, by_op);

	disk_decide_parts(ps, c);
	c->mask = mask;
	if (d->profile == DISK_POSIX)
		end_before_tails(ps, by_op, c);
	free(by_op);
	disk_parts_free(ps);
}

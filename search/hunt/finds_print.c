/* The order of a hunt's finds, and the lines that only a hunt adds to their text. */
#include "search/hunt/finds.h"

#include "base/mem.h"
#include "engine/report/text/find_text.h"
#include "run/result/wording.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static void add_line(struct buf *out, const char *prefix, const char *text)
{
	buf_adds(out, prefix);
	wording_add(WORDING_FAILURE, text, out);
	buf_addc(out, '\n');
}

struct find_text find_as_text(const struct find *find, const struct reporter *r)
{
	return (struct find_text){.cls = find->failure.cls,
				  .node = find->failure.node,
				  .text = find->failure.text,
				  .symptom = find->failure.symptom,
				  .needs = find->needs.data,
				  .dir = find->dir,
				  .command = find->command.data,
				  .count = find->count,
				  .run = find->run,
				  .shrunk = find->shrunk,
				  .verbose = r->o->cfg.verbose};
}

static void add_avoidance(const struct find *find, struct buf *out)
{
	if (find->avoided_runs)
		buf_addf(out, "  avoided in %" PRIu64 " run%s: %s\n", find->avoided_runs,
			 find->avoided_runs == 1 ? "" : "s", find->avoided_by.data);
}

enum find_status find_status_of(const struct find *find)
{
	return find->pin ? FIND_KNOWN : find->tolerated ? FIND_TOLERATED : find->matched ? FIND_MATCH : FIND_NEW;
}

static void report_find(const struct find *find, struct reporter *r)
{
	struct find_text text = find_as_text(find, r);
	struct summary_find *entry = summary_add_find(&r->summary, find_status_of(find), &text);
	struct buf needs = {0};

	buf_add(&needs, find->needs.data, find->needs.len);
	if (entry->status == FIND_KNOWN) {
		entry->pin = xstrdup(find->pin);
		add_avoidance(find, &entry->remark);
	} else if (entry->status == FIND_TOLERATED) {
		entry->label = find->stall_ns ? "beyond -max-stall" : "only at a later date";
	} else {
		for (size_t i = 0; i < find->also.n; i++)
			add_line(&needs, "  the same remedy removes: ", find->also.v[i]);
		add_avoidance(find, &needs);
	}
	text.needs = needs.data;
	summary_find_add_body(entry, &text);
	buf_clear(&needs);
}

/* 0 for a find that is explained. */
static unsigned obscurity(const struct find *find)
{
	return !find->shrunk ? 2 : find->cut_short || find->is_diffuse;
}

/*
 * Explained finds come first, and among them the mildest cause. The finds that need -disk posix follow the others,
 * because the common file systems do not show them. Those that need a slow machine follow, the shortest stall first.
 * Those that only show a script without retries come last.
 */
static bool goes_before(const struct find *a, const struct find *b)
{
	if (a->lacks_retry != b->lacks_retry)
		return b->lacks_retry;
	if (a->stall_ns != b->stall_ns)
		return a->stall_ns < b->stall_ns;
	if (causes_need_posix(&a->causes) != causes_need_posix(&b->causes))
		return causes_need_posix(&b->causes);
	if (obscurity(a) != obscurity(b))
		return obscurity(a) < obscurity(b);
	return a->harm < b->harm;
}

/* Equal finds keep their order. The caller frees the result. */
static const struct find **ranked(const struct finds *f)
{
	const struct find **v = xnewn(const struct find *, f->n + 1);

	for (size_t i = 0; i < f->n; i++) {
		size_t at = i;

		for (; at && goes_before(f->v[i], v[at - 1]); at--)
			v[at] = v[at - 1];
		v[at] = f->v[i];
	}
	return v;
}

void finds_report(const struct finds *f, struct reporter *r)
{
	const struct find **v = ranked(f);

	for (size_t i = 0; i < f->n; i++)
		if (!v[i]->pin)
			report_find(v[i], r);
	for (size_t i = 0; i < f->n; i++)
		if (f->v[i]->pin)
			report_find(f->v[i], r);
	free(v);
}

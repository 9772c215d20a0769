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

static void add_runs(const struct find_text *find, struct buf *out)
{
	buf_addf(out, "in %" PRIu64 " run%s", find->count, find->count == 1 ? "" : "s");
	if (find->verbose)
		buf_addf(out, ", first in run %" PRIu64, find->run);
}

static void add_avoidance(const struct find *find, struct buf *out)
{
	if (find->avoided_runs)
		buf_addf(out, "  avoided in %" PRIu64 " run%s: %s\n", find->avoided_runs,
			 find->avoided_runs == 1 ? "" : "s", find->avoided_by.data);
}

static void add_body(struct find_text text, struct reporter *r)
{
	text.terminal = r->raw;
	find_text_body(&text, &r->hunt_finds);
}

static void print_failure(const struct find *find, size_t number, size_t total, struct reporter *r)
{
	struct find_text text = find_as_text(find, r);
	struct buf *out = &r->hunt_finds, needs = {0};

	buf_adds(&needs, find->needs.len ? find->needs.data : "");
	for (size_t i = 0; i < find->also.n; i++)
		add_line(&needs, "  the same remedy removes: ", find->also.v[i]);
	add_avoidance(find, &needs);
	text.needs = needs.data;
	buf_addf(out, "\nfailure %zu of %zu, ", number, total);
	add_runs(&text, out);
	buf_adds(out, ": ");
	find_text_heading(&text, out);
	buf_addc(out, '\n');
	add_body(text, r);
	find_text_command(&text, out);
	reporter_find(r, &text);
	buf_clear(&needs);
}

static void print_known(const struct find *find, struct reporter *r)
{
	const struct find_text text = find_as_text(find, r);
	struct buf *out = &r->hunt_finds;

	buf_adds(out, "\nknown, ");
	if (find->count)
		add_runs(&text, out);
	else
		buf_adds(out, "not seen");
	add_line(out, ": ", find->pin);
	add_line(out, "  ", find->failure.text);
	add_avoidance(find, out);
	if (find->count && find->dir)
		add_line(out, "  run folder: ", find->dir);
}

static void print_tolerated(const struct find *find, struct reporter *r)
{
	const struct find_text text = find_as_text(find, r);
	struct buf *out = &r->hunt_finds;

	buf_adds(out, find->stall_ns ? "\nbeyond -max-stall, " : "\nonly at a later date, ");
	add_runs(&text, out);
	buf_adds(out, ": ");
	find_text_heading(&text, out);
	buf_addc(out, '\n');
	add_body(text, r);
	add_line(out, "  replay: ", find->command.len ? find->command.data : "");
}

static void print_match(const struct find *find, struct reporter *r)
{
	const struct find_text text = find_as_text(find, r);

	buf_addf(&r->hunt_finds, "\noutput matched in run %" PRIu64 "\n", find->run);
	add_body(text, r);
	find_text_command(&text, &r->hunt_finds);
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

void finds_print(const struct finds *f, struct reporter *r)
{
	const struct find **v = ranked(f);
	size_t number = 0;

	for (size_t i = 0; i < f->n; i++)
		if (f->v[i]->pin)
			print_known(f->v[i], r);
	for (size_t i = 0; i < f->n; i++)
		if (v[i]->tolerated)
			print_tolerated(v[i], r);
	for (size_t i = 0; i < f->n; i++)
		if (!find_is_accepted(v[i]) && !v[i]->matched)
			print_failure(v[i], ++number, finds_failures(f), r);
	for (size_t i = 0; i < f->n; i++)
		if (f->v[i]->matched)
			print_match(f->v[i], r);
	free(v);
}

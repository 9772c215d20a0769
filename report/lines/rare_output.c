#include "report/lines/rare_output.h"

#include "base/array.h"
#include "base/parse/line_template.h"
#include "base/mem.h"
#include "run/observed.h"
#include "protocol/text/mask.h"

#include <stdlib.h>
#include <string.h>

enum { KINDS_MAX = 20000, TEXT_MAX = 1000 };

/*
 * Returns a copy of the start of `text`, which the caller frees. All that follows a label such as "password" is left
 * out, because the line may come from a node's log, which no other report of a pass quotes.
 */
static char *excerpt(const char *text)
{
	struct buf out = {0};

	mask_add(&(struct mask){0}, text, strlen(text), TEXT_MAX, &out);
	return out.data ? out.data : xstrdup("");
}

void rare_output_add(struct rare_output *r, const struct buf *observed, uint64_t run)
{
	struct observed o;

	observed_view(observed, &o);
	r->runs += o.run.nnodes > 0;
	for (size_t i = 0; i < o.run.nclasses; i++) {
		const struct event_class *cls = &o.cls[i];
		size_t known = (uintptr_t)map_get(&r->index_of_family, cls->family);

		if (cls->kind != EVENT_LINE || (!known && r->n == KINDS_MAX))
			continue;
		if (!known) {
			ARRAY_APPEND(r->v, r->n,
				     (struct output_line){xstrdup(o.node[cls->node].name), excerpt(cls->text),
							  .first_run = run, .key = mix_text(0, cls->text)});
			known = r->n;
			map_put(&r->index_of_family, cls->family, (void *)known);
		}
		r->v[known - 1].runs += r->v[known - 1].last_run != run;
		r->v[known - 1].last_run = run;
	}
}

void rare_output_hide(struct rare_output *r, const char *line)
{
	char text[sizeof((struct event_class){0}).text];

	if (r->hidden.len < KINDS_MAX && line_template(text, sizeof text, line_message(line)))
		map_increment(&r->hidden, mix_text(0, text));
}

static int by_rarity(const void *a, const void *b)
{
	const struct output_line *x = a, *y = b;

	if (x->runs != y->runs)
		return x->runs < y->runs ? -1 : 1;
	if (x->first_run != y->first_run)
		return x->first_run < y->first_run ? -1 : 1;
	return strcmp(x->text, y->text);
}

static void drop_last(struct rare_output *r)
{
	r->n--;
	free(r->v[r->n].node);
	free(r->v[r->n].text);
}

void rare_output_end(struct rare_output *r)
{
	map_clear(&r->index_of_family);
	for (size_t i = 0; i < r->n; i++)
		if (map_count(&r->hidden, r->v[i].key))
			r->v[i].runs = r->runs; /* so it is not rare */
	if (r->n)
		qsort(r->v, r->n, sizeof *r->v, by_rarity);
	while (r->n && 2 * r->v[r->n - 1].runs > r->runs)
		drop_last(r);
}

void rare_output_clear(struct rare_output *r)
{
	while (r->n)
		drop_last(r);
	free(r->v);
	map_clear(&r->hidden);
	map_clear(&r->index_of_family);
	*r = (struct rare_output){0};
}

#include "symptom/digest.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/mix.h"
#include "base/parse/line_template.h"
#include "symptom/exception.h"

#include <stdlib.h>
#include <string.h>

/* Only the older half of a full window is read, so a report of half that length is always whole. */
enum { WINDOW = 1024, LINES_MAX = 20000, ENTRIES_MAX = LINES_MAX + 1000, TEMPLATE_BYTES = 200 };

/* The lines of one node that are not read yet. */
struct window {
	char *node;
	struct buf text;
	struct origin {
		int64_t time_ns;
		uint64_t line;
	} origin[WINDOW];
	size_t n;
};

static void count(struct output_digest *d, struct digest_entry entry, const char *text)
{
	char shape[TEMPLATE_BYTES];
	struct digest_entry *known;

	if (!line_template(shape, sizeof shape, line_message(text)))
		return;
	entry.shape = mix_text(entry.key, shape);
	entry.key = mix_text(mix_text(entry.key, entry.node), shape);
	known = map_get(&d->by_key, entry.key);
	if (!known && d->n >= (entry.is_exception ? ENTRIES_MAX : LINES_MAX))
		return;
	if (!known) {
		*(known = xnew(struct digest_entry)) = entry;
		known->text = xstrdup(text);
		map_put(&d->by_key, entry.key, known);
		d->v = array_grow(d->v, d->n + 1, sizeof(struct digest_entry *));
		d->v[d->n++] = known;
	}
	known->count++;
}

/* Returns the number of lines that make the entry. */
static size_t read_entry(struct output_digest *d, const struct window *w, const struct printed *p, size_t at)
{
	struct symptom exception;
	const size_t of_exception = exception_read(p, at, &exception), lines = MAX(of_exception, (size_t)1);
	struct buf text = {0};

	if (!of_exception && d->only_exceptions)
		return lines;
	for (size_t i = 0; d->on_exception_line && i < of_exception; i++)
		d->on_exception_line(d->ctx, printed_at(p, at + i));
	if (of_exception)
		symptom_text(&exception, &text);
	count(d,
	      (struct digest_entry){.key = of_exception ? mix_text(exception.line, exception.file) : 0,
				    .is_exception = of_exception > 0,
				    .node = w->node,
				    .time_ns = w->origin[at].time_ns,
				    .line = w->origin[at].line},
	      text.data ?: printed_at(p, at));
	buf_clear(&text);
	return lines;
}

static void read_window(struct output_digest *d, struct window *w, size_t lines)
{
	struct printed p;
	size_t at = 0;

	printed_split(&p, w->text.data, w->text.len);
	while (at < lines)
		at += read_entry(d, w, &p, at);
	w->n -= at;
	memmove(w->origin, w->origin + at, w->n * sizeof *w->origin);
	buf_reset(&w->text);
	for (; at < p.n; at++)
		buf_addf(&w->text, "%s\n", printed_at(&p, at));
	printed_clear(&p);
}

void output_digest_add(struct output_digest *d, const struct spool_line *line)
{
	const uint64_t node = mix_text(0, line->node);
	const char *newline = line->len ? memchr(line->text, '\n', line->len) : NULL; /* in a damaged trace */
	struct window *w = map_get(&d->pending, node);

	if (!w) {
		map_put(&d->pending, node, w = xnew(struct window));
		w->node = xstrdup(line->node);
	}
	buf_add(&w->text, line->text,
		MIN(newline ? (size_t)(newline - line->text) : line->len, (size_t)PRINTED_LINE_MAX));
	buf_addc(&w->text, '\n');
	w->origin[w->n++] = (struct origin){line->time_ns, ++d->lines};
	if (w->n == WINDOW)
		read_window(d, w, WINDOW / 2);
}

static int by_line(const void *a, const void *b)
{
	const struct digest_entry *x = *(struct digest_entry *const *)a, *y = *(struct digest_entry *const *)b;

	return (x->line > y->line) - (x->line < y->line);
}

void output_digest_end(struct output_digest *d)
{
	map_each(&d->pending, i) {
		struct window *w = d->pending.vals[i];

		read_window(d, w, w->n);
	}
	if (d->n)
		qsort(d->v, d->n, sizeof(struct digest_entry *), by_line);
}

static int add_spooled(void *d, const struct spool_line *line)
{
	output_digest_add(d, line);
	return 0;
}

void output_digest_spool(struct output_digest *d, int spool)
{
	if (spool >= 0)
		spool_each(spool, UINT64_MAX, add_spooled, d);
	output_digest_end(d);
}

void output_digest_clear(struct output_digest *d)
{
	map_each(&d->pending, i) {
		struct window *w = d->pending.vals[i];

		free(w->node);
		buf_clear(&w->text);
		free(w);
	}
	for (size_t i = 0; i < d->n; i++) {
		free(d->v[i]->text);
		free(d->v[i]);
	}
	free(d->v);
	map_clear(&d->by_key);
	map_clear(&d->pending);
	*d = (struct output_digest){0};
}

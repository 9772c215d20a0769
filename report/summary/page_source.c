#include "report/summary/page_source.h"

#include "base/mem.h"
#include "base/printable.h"
#include "report/markup.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum { PLACES_MAX = 6, LINES_AROUND = 3, LINE_NUMBER_MAX = 10000000 };

/* Returns the length of the source location, such as "db.c:7", with which `word` begins; or 0 if there is none. */
static size_t location_length(const char *word)
{
	const size_t name = strcspn(word, " \n:(),\"");
	const char *dot = memrchr(word, '.', name);
	size_t n;

	if (!dot || !isalpha((unsigned char)dot[1]) || word[name] != ':' || !isdigit((unsigned char)word[name + 1]))
		return 0;
	n = name + 1 + strspn(word + name + 1, "0123456789");
	n += strspn(word + n, ":0123456789");
	n -= word[n - 1] == ':';
	/* A tag within a word could hide a secret from `pack -mask`. */
	return strchr(" ", word[n + strspn(word + n, "):,;")]) ? n : 0;
}

void page_add_marking_locations(struct buf *b, const char *text)
{
	const char *from = text;

	for (const char *c = text; *c; c++) {
		const size_t n = c == text || strchr(" (", c[-1]) ? location_length(c) : 0;

		if (!n)
			continue;
		markup_add(b, from, (size_t)(c - from));
		buf_adds(b, "<mark>");
		markup_add(b, c, n);
		buf_adds(b, "</mark>");
		from = c + n;
	}
	markup_adds(b, from);
}

struct places {
	struct sources *sources;
	struct place {
		const char *path;
		unsigned line;
	} v[PLACES_MAX];
	size_t n;
};

static void add_place(struct places *p, const char *location)
{
	char *name = xstrndup(location, strcspn(location, ":"));
	const unsigned long line = strtoul(location + strlen(name) + 1, NULL, 10);
	const char *path = line && line < LINE_NUMBER_MAX && p->n < PLACES_MAX ? sources_find(p->sources, name) : NULL;

	free(name);
	for (size_t i = 0; i < p->n; i++)
		if (p->v[i].path == path && p->v[i].line == line)
			return;
	if (path)
		p->v[p->n++] = (struct place){path, (unsigned)line};
}

static void add_places(struct places *p, const char *text)
{
	for (const char *c = text; *c; c++)
		if ((c == text || strchr(" (", c[-1])) && location_length(c))
			add_place(p, c);
}

static int by_position(const void *a, const void *b)
{
	const struct place *x = a, *y = b;

	return x->path != y->path ? strcmp(x->path, y->path) : (x->line > y->line) - (x->line < y->line);
}

static void add_text(struct buf *b, const char *text)
{
	struct buf printable = {0};

	printable_add(&printable, text, strlen(text));
	markup_add(b, printable.len ? printable.data : "", printable.len);
	buf_clear(&printable);
}

/* Appends one excerpt of source code that covers the nearby locations from `first` to `last` of one file. */
static void add_block(struct buf *b, const struct place *first, const struct place *last)
{
	const unsigned from = first->line - MIN(first->line - 1, (unsigned)LINES_AROUND);
	struct strvec lines = {0};

	sources_read(first->path, from, last->line + LINES_AROUND, &lines);
	if (from + lines.n > last->line) { /* otherwise it is not the file that was built */
		buf_adds(b, SOURCES_BEGIN "<pre class=\"source\"><b>");
		add_text(b, first->path);
		buf_adds(b, "</b>");
		for (unsigned i = 0; i < lines.n; i++) {
			const bool is_named = first <= last && first->line == from + i;

			buf_addf(b, "<span%s><i>%u</i>", is_named ? " class=\"named\"" : "", from + i);
			add_text(b, lines.v[i]);
			buf_adds(b, "</span>");
			first += is_named;
		}
		buf_adds(b, "</pre>" SOURCES_END "\n");
	}
	strvec_clear(&lines);
}

/*
 * Appends the excerpts of source code for a find. Only locations in simrun's own words count, because guests' text may
 * name the files of libraries, or any other.
 */
void page_add_sources(struct buf *b, struct sources *sources, const struct summary_find *find)
{
	struct places p = {.sources = sources};

	add_places(&p, find->location ?: "");
	for (const struct find_line *line = find->body.v; line < find->body.v + find->body.n; line++)
		if ((line->role == ROLE_CAUSE && !line->is_quotation) || line->role == ROLE_STACKS ||
		    line->role == ROLE_NOTE || line->role == ROLE_CRASH || line->role == ROLE_WAIT)
			add_places(&p, line->text);
	for (size_t i = find->body.n; i--;)
		if (find->body.v[i].role == ROLE_MESSAGE && find->body.v[i].notes_at)
			add_places(&p, find->body.v[i].text + find->body.v[i].notes_at);
	qsort(p.v, p.n, sizeof *p.v, by_position);
	for (const struct place *first = p.v, *last; first < p.v + p.n; first = last + 1) {
		for (last = first; last + 1 < p.v + p.n && last[1].path == last->path &&
				   last[1].line <= last->line + 2 * LINES_AROUND + 1;)
			last++;
		add_block(b, first, last);
	}
}

#include "report/lines/branches.h"

#include "base/array.h"
#include "base/err.h"
#include "base/mem.h"
#include "report/sources/sources.h"

#include <limits.h>
#include <regex.h>
#include <stdlib.h>
#include <string.h>

enum { LINES_BEFORE = 2, ABORT_LINES_MAX = 4 };

/* The bits of branch.interest, in rising order of weight. */
enum { SEVERAL_LINES = 1 << 0, NEAR_FAULTS = 1 << 1, HAS_STRING = 1 << 2, HAS_MESSAGE = 1 << 3 };

/* abort(), serverPanic(), log.Fatalf(), unreachable!() and their like. */
static const char abort_pattern[] = "(panic|fatal)[a-z_]*!?\\(|(^|[^a-z.>]|os\\.)(abort|exit|die|errx?|unreachable|"
				    "unimplemented|todo)!?\\(|assert!?\\((0|false)";

/*
 * Reads all lines of a source file, and returns whether it could. Unlike sources_find(), it accepts links and files
 * outside the working directory, because the line table has only the program's own files.
 */
static bool read_source(const char *path, struct strvec *lines)
{
	char *real = *path == '/' ? realpath(path, NULL) : NULL;
	const bool is_read = real && sources_read(real, 1, UINT_MAX, lines);

	free(real);
	return is_read;
}

/*
 * Returns HAS_MESSAGE if the line's first string literal has a blank, HAS_STRING if it has none, and 0 without a
 * string. A string with a blank is more often a message than a key.
 */
static unsigned strings_in(const char *line)
{
	const char *open = strchr(line, '"'), *close = open ? strchr(open + 1, '"') : NULL;

	return !close ? 0 : memchr(open, ' ', (size_t)(close - open)) ? HAS_MESSAGE : HAS_STRING;
}

struct search {
	struct branches *out;
	regex_t aborts;
	const struct table_file *file;
	struct strvec source; /* from line 1 on */
};

/*
 * Records the `n` source lines at `v`, which never ran, as an uncovered branch, unless they have no statement or only
 * end the program. `before` is the line with code before them, or NULL.
 */
static void add_branch(struct search *s, const struct table_line *v, size_t n, const struct table_line *before)
{
	struct branch b = {.path = s->file->path, .from = v->number, .telling = v->number, .last = v[n - 1].number};
	size_t statements = 0;
	bool aborts = false;

	if (b.last > s->source.n) /* the file has changed since the build */
		return;
	for (const struct table_line *line = v; line < v + n; line++) {
		const char *text = s->source.v[line->number - 1];

		statements += text[strspn(text, " \t{}();,")] != 0;
		aborts |= !regexec(&s->aborts, text, 0, NULL, 0);
		if (strings_in(text) > b.interest) {
			b.interest = strings_in(text);
			b.telling = line->number;
		}
	}
	if (!statements || (aborts && statements <= ABORT_LINES_MAX))
		return;
	b.interest |=
		(statements > 1 ? SEVERAL_LINES : 0) | (before && before->mark == LINE_AFTER_FAULT ? NEAR_FAULTS : 0);
	b.first = b.from - MIN(b.from - 1, (uint32_t)LINES_BEFORE);
	for (uint32_t number = b.first; number <= b.last; number++)
		strvec_add(&b.source, s->source.v[number - 1]);
	ARRAY_APPEND(s->out->v, s->out->n, b);
}

static bool has_run(const struct table_line *v, size_t n)
{
	for (size_t i = 0; i < n; i++)
		if (v[i].mark != LINE_NOT_RUN)
			return true;
	return false;
}

static void search_function(struct search *s, const struct table_line *v, size_t n)
{
	for (size_t i = has_run(v, n) ? 0 : n; i < n; i++) {
		const size_t from = i;

		while (i < n && v[i].mark == LINE_NOT_RUN)
			i++;
		if (i > from)
			add_branch(s, v + from, i - from, from ? v + from - 1 : NULL);
	}
}

static void search_file(struct search *s, const struct table_file *f)
{
	s->file = f;
	if (!read_source(f->path, &s->source))
		s->out->missing_sources++;
	for (size_t from = 0, i = 1; s->source.n && i <= f->n; i++)
		if (i == f->n || f->lines[i].begins_function) {
			search_function(s, f->lines + from, i - from);
			from = i;
		}
	strvec_clear(&s->source);
}

void branches_find(const struct line_table *t, struct branches *out)
{
	struct search s = {.out = out};
	const int error = regcomp(&s.aborts, abort_pattern, REG_EXTENDED | REG_ICASE | REG_NOSUB);

	ENSURE(!error);
	*out = (struct branches){0};
	for (const struct table_file *f = t->files; f < t->files + t->nfiles; f++)
		if (has_run(f->lines, f->n))
			search_file(&s, f);
	regfree(&s.aborts);
}

size_t branches_best(const struct branches *b, const struct branch **best, size_t max)
{
	size_t n = 0;

	for (unsigned interest = 2 * HAS_MESSAGE; interest-- && n < max;)
		for (size_t i = 0; i < b->n && n < max; i++)
			if (b->v[i].interest == interest)
				best[n++] = &b->v[i];
	return n;
}

void branches_clear(struct branches *b)
{
	for (size_t i = 0; i < b->n; i++)
		strvec_clear(&b->v[i].source);
	free(b->v);
	*b = (struct branches){0};
}

#include "report/lines/line_table.h"

#include "base/array.h"
#include "base/mem.h"
#include "run/result.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static const char *const gap_names[LINE_GAPS] = {"", "stripped", "no-sources", "interpreted", "too-many", "large"};

const char *line_gap_reason(enum line_gap why)
{
	static const char *const reasons[LINE_GAPS] = {[LINES_STRIPPED] = "no line table",
						       [LINES_NO_SOURCES] = "sources not found",
						       [LINES_INTERPRETED] = "interpreted",
						       [LINES_TOO_MANY] = "too many lines",
						       [LINES_NOT_BY_DEFAULT] = "large, so only with -coverage FILE"};

	return reasons[why];
}

static void add_gap(struct line_table *t, const char *name, enum line_gap why, uint64_t size, bool is_tested)
{
	for (size_t i = 0; i < t->ngaps; i++)
		if (!strcmp(t->gaps[i].name, name))
			return;
	ARRAY_APPEND(t->gaps, t->ngaps, (struct table_gap){xstrdup(name), why, size, is_tested});
}

/*
 * Appends an empty file to the table, and returns it. The table is then unsorted, and may have duplicates, until
 * sort_and_merge().
 */
static struct table_file *add_file(struct line_table *t, const char *path)
{
	ARRAY_APPEND(t->files, t->nfiles, (struct table_file){.path = xstrdup(path)});
	return &t->files[t->nfiles - 1];
}

static int by_path(const void *a, const void *b)
{
	return strcmp(((const struct table_file *)a)->path, ((const struct table_file *)b)->path);
}

static int by_number(const void *a, const void *b)
{
	const struct table_line *x = a, *y = b;

	return (x->number > y->number) - (x->number < y->number);
}

static int by_size(const void *a, const void *b)
{
	const struct table_gap *x = a, *y = b;

	return x->size == y->size ? strcmp(x->name, y->name) : x->size < y->size ? 1 : -1;
}

static void join_lines(struct table_file *f)
{
	size_t kept = 1;

	qsort(f->lines, f->n, sizeof *f->lines, by_number);
	for (size_t i = 1; i < f->n; i++) {
		struct table_line *last = &f->lines[kept - 1];

		if (last->number != f->lines[i].number) {
			f->lines[kept++] = f->lines[i];
		} else {
			last->mark = MAX(last->mark, f->lines[i].mark);
			last->begins_function |= f->lines[i].begins_function;
			last->changes_files |= f->lines[i].changes_files;
			last->function = last->function ?: f->lines[i].function;
			last->callee = last->callee ?: f->lines[i].callee;
		}
	}
	f->n = kept;
}

static void join_files(struct line_table *t)
{
	struct table_file *all = t->files, *last = NULL;
	const size_t n = t->nfiles;

	t->files = NULL;
	t->nfiles = 0;
	qsort(all, n, sizeof *all, by_path);
	for (const struct table_file *f = all; f < all + n; f++) {
		if (f->n && (!last || by_path(last, f)))
			last = add_file(t, f->path);
		for (size_t i = 0; last && i < f->n; i++)
			ARRAY_APPEND(last->lines, last->n, f->lines[i]);
		free(f->path);
		free(f->lines);
	}
	free(all);
}

static int by_location(const void *a, const void *b)
{
	const struct table_call *x = a, *y = b;

	return strcmp(x->path, y->path) ?: (x->number > y->number) - (x->number < y->number);
}

/* Sorts the modules' calls, and merges those that several programs or shards have. */
static void join_module_calls(struct line_table *t)
{
	struct table_call *v = t->module_calls;
	size_t kept = 1;

	qsort(v, t->nmodule_calls, sizeof *v, by_location);
	for (size_t i = 1; i < t->nmodule_calls; i++)
		if (by_location(&v[kept - 1], &v[i]))
			v[kept++] = v[i];
		else
			v[kept - 1].has_run |= v[i].has_run;
	t->nmodule_calls = kept;
}

static void sort_and_merge(struct line_table *t)
{
	if (t->nmodule_calls)
		join_module_calls(t);
	if (t->ngaps)
		qsort(t->gaps, t->ngaps, sizeof *t->gaps, by_size);
	if (t->nfiles)
		join_files(t);
	memset(t->count, 0, sizeof t->count);
	for (struct table_file *f = t->files; f < t->files + t->nfiles; f++) {
		join_lines(f);
		for (size_t i = 0; i < f->n; i++)
			t->count[f->lines[i].mark]++;
	}
}

/*
 * Adds the lines of one program to the coverage table. If the program has no line coverage, records the reason instead.
 * A library that merely lacks line information is not recorded, because most programs have some.
 */
static void add_program(void *table, const struct line_program *p)
{
	struct line_table *t = table;
	const size_t first = t->nfiles;
	const char *path = p->sources, **paths = xnewn(const char *, p->nsources + 1);

	if (p->gap && (p->gap == LINES_TOO_MANY || p->gap == LINES_NOT_BY_DEFAULT || !strstr(p->name, ".so")))
		add_gap(t, p->name, p->gap, p->size, *p->is_tested);
	for (size_t i = 0; i < p->nsources; i++, path += strlen(path) + 1)
		add_file(t, paths[i] = path);
	for (size_t i = 0; i < p->nlines; i++) {
		const struct code_line *line = &p->lines[i];
		struct table_file *f = &t->files[first + line->source];

		if (line->is_of_module) {
			ARRAY_APPEND(t->module_calls, t->nmodule_calls,
				     (struct table_call){paths[line->source], p->names + line->callee - 1, line->number,
							 p->marks[i] != LINE_NOT_RUN});
			continue;
		}
		ARRAY_APPEND(f->lines, f->n,
			     (struct table_line){line->number, p->marks[i], line->begins_function, line->changes_files,
						 line->function ? p->names + line->function - 1 : NULL,
						 line->callee ? p->names + line->callee - 1 : NULL});
	}
	free(paths);
}

void line_table_add_store(struct line_table *t)
{
	line_store_each(add_program, t);
	if (memo_is_full())
		add_gap(t, "further programs", LINES_TOO_MANY, 0, false);
	sort_and_merge(t);
}

/* ---- JSON: a file's lines are one string, with a number and a letter for each; a capital begins a function ---- */

static const char mark_letters[] = "nfrNFR"; /* not run, after a fault, run */
enum { MARKS = LINE_WITHOUT_FAULT + 1 };

/* Returns [index of the line, whether it changes files, function, callee] for each line that has any of those. */
static json_t *symbols_json(const struct table_file *f)
{
	json_t *all = json_array();

	for (const struct table_line *line = f->lines; line < f->lines + f->n; line++)
		if (line->function || line->changes_files)
			json_array_append_new(all, json_pack("[I, b, o?, o?]", (json_int_t)(line - f->lines),
							     line->changes_files,
							     line->function ? json_exact(line->function) : NULL,
							     line->callee ? json_exact(line->callee) : NULL));
	return all;
}

json_t *line_table_json(const struct line_table *t)
{
	json_t *files = json_array(), *gaps = json_array(), *calls = json_array();
	struct buf text = {0};

	for (const struct table_file *f = t->files; f < t->files + t->nfiles; f++) {
		buf_reset(&text);
		for (const struct table_line *line = f->lines; line < f->lines + f->n; line++)
			buf_addf(&text, "%" PRIu32 "%c", line->number,
				 mark_letters[line->mark + MARKS * line->begins_function]);
		json_array_append_new(files, json_pack("[o, s, o]", json_exact(f->path), text.data, symbols_json(f)));
	}
	for (const struct table_gap *g = t->gaps; g < t->gaps + t->ngaps; g++)
		json_array_append_new(gaps, json_pack("[o, s, I, b]", json_exact(g->name), gap_names[g->why],
						      (json_int_t)g->size, g->is_tested));
	for (const struct table_call *c = t->module_calls; c < t->module_calls + t->nmodule_calls; c++)
		json_array_append_new(calls, json_pack("[o, o, I, b]", json_exact(c->path), json_exact(c->callee),
						       (json_int_t)c->number, c->has_run));
	buf_clear(&text);
	return json_pack("{s:o, s:o, s:o}", "files", files, "gaps", gaps, "module_calls", calls);
}

static void parse_lines(struct table_file *f, const char *text)
{
	for (char *end; *text; text = end + 1) {
		const unsigned long number = strtoul(text, &end, 10);
		const char *letter = *end ? strchr(mark_letters, *end) : NULL;
		const ptrdiff_t code = letter ? letter - mark_letters : 0;

		if (!letter || !number || number > UINT32_MAX)
			return;
		ARRAY_APPEND(f->lines, f->n,
			     (struct table_line){(uint32_t)number, code % MARKS, .begins_function = code >= MARKS});
	}
}

/* Returns a copy of the symbol that the table owns, or NULL if `j` is no text. */
static const char *keep_symbol(struct line_table *t, const json_t *j)
{
	char *symbol = json_exact_text(j);

	if (!symbol)
		return NULL;
	strvec_add(&t->symbols, symbol);
	free(symbol);
	return t->symbols.v[t->symbols.n - 1];
}

static void parse_symbols(struct line_table *t, const struct table_file *f, const json_t *all)
{
	const json_t *row;

	for (size_t i = 0; (row = json_array_get(all, i)); i++) {
		const size_t at = (size_t)json_integer_value(json_array_get(row, 0));

		if (at >= f->n)
			continue;
		f->lines[at].changes_files = json_is_true(json_array_get(row, 1));
		f->lines[at].function = keep_symbol(t, json_array_get(row, 2));
		f->lines[at].callee = keep_symbol(t, json_array_get(row, 3));
	}
}

static void parse_module_calls(struct line_table *t, const json_t *all)
{
	const json_t *row;

	for (size_t i = 0; (row = json_array_get(all, i)); i++) {
		const char *path = keep_symbol(t, json_array_get(row, 0));
		const char *callee = keep_symbol(t, json_array_get(row, 1));
		const json_int_t number = json_integer_value(json_array_get(row, 2));

		if (path && callee && number > 0 && number <= INT32_MAX)
			ARRAY_APPEND(t->module_calls, t->nmodule_calls,
				     (struct table_call){path, callee, (uint32_t)number,
							 json_is_true(json_array_get(row, 3))});
	}
}

void line_table_add_json(struct line_table *t, const json_t *j)
{
	const json_t *files = json_object_get(j, "files"), *gaps = json_object_get(j, "gaps");

	for (size_t i = 0; i < json_array_size(files); i++) {
		char *path = json_exact_text(json_array_get(json_array_get(files, i), 0));
		const char *lines = json_string_value(json_array_get(json_array_get(files, i), 1));

		if (path && lines) {
			struct table_file *f = add_file(t, path);

			parse_lines(f, lines);
			parse_symbols(t, f, json_array_get(json_array_get(files, i), 2));
		}
		free(path);
	}
	for (size_t i = 0; i < json_array_size(gaps); i++) {
		const json_t *gap = json_array_get(gaps, i);
		const char *why = json_string_value(json_array_get(gap, 1));
		char *name = json_exact_text(json_array_get(gap, 0));

		for (enum line_gap k = LINES_STRIPPED; name && why && k < LINE_GAPS; k++)
			if (!strcmp(why, gap_names[k]))
				add_gap(t, name, k, (uint64_t)json_integer_value(json_array_get(gap, 2)),
					json_is_true(json_array_get(gap, 3)));
		free(name);
	}
	parse_module_calls(t, json_object_get(j, "module_calls"));
	sort_and_merge(t);
}

/* Writes the tracefile. A file whose path has a line break is skipped, because the format cannot express it. */
void line_table_write_lcov(const struct line_table *t, FILE *out)
{
	for (const struct table_file *f = t->files; f < t->files + t->nfiles; f++) {
		size_t ran = 0;

		if (strpbrk(f->path, "\r\n"))
			continue;
		fprintf(out, "TN:\nSF:%s\n", f->path);
		for (const struct table_line *line = f->lines; line < f->lines + f->n; line++) {
			fprintf(out, "DA:%" PRIu32 ",%d\n", line->number, line->mark != LINE_NOT_RUN);
			ran += line->mark != LINE_NOT_RUN;
		}
		fprintf(out, "LF:%zu\nLH:%zu\nend_of_record\n", f->n, ran);
	}
}

void line_table_clear(struct line_table *t)
{
	for (size_t i = 0; i < t->nfiles; i++) {
		free(t->files[i].path);
		free(t->files[i].lines);
	}
	for (size_t i = 0; i < t->ngaps; i++)
		free(t->gaps[i].name);
	free(t->files);
	free(t->gaps);
	free(t->module_calls);
	strvec_clear(&t->symbols);
	*t = (struct line_table){0};
}

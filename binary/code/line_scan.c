/*
 * The line table gives the addresses at which lines begin. Each function that has such an address is decoded, and the
 * address is moved back to the start of its basic block, so that one breakpoint serves all lines of the block. A call
 * ends a block, because it may never return. A function that does not decode exactly is left out with its lines, since
 * a breakpoint in data or inside an instruction would change the program.
 */
#include "binary/code/line_scan.h"

#include "base/array.h"
#include "base/mem.h"
#include "binary/code/code_role.h"
#include "binary/code/code_scan.h"
#include "binary/code/file_calls.h"
#include "binary/code/folding.h"
#include "binary/code/module_calls.h"
#include "binary/code/package.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

struct row {
	uint64_t address;
	uint32_t source, number;
	const char *defined; /* of a definition: its function, or NULL if that is unknown or was inlined */
	bool is_unoptimised;
};

enum { FOREIGN = 1, FIRST_SOURCE };
static const uint32_t no_source = UINT32_MAX; /* of a row that only ends the one before it */

struct scan {
	struct code_map *m;
	source_locator *locate;
	struct line_scan *out;
	struct map source_of_pointer; /* a path's address -> FOREIGN, or FIRST_SOURCE + its index */
	struct map source_of_name;    /* the same by the hash of its name, since each unit has its own paths */
	struct map foreign_folders;   /* of Go: the hashes of the directories of the library and of packages */
	struct map definition_of;     /* of Go: the hash of a function's name -> 1 + its index in `definitions` */
	struct map line_of;           /* line_key() -> 1 + the index of the line */
	struct map foldable_lines;    /* 1 + the index of each line of a function whose calls may leave no code */
	struct file_calls calls;
	struct folding folding;
	struct row *rows, *definitions;
	size_t nrows, ndefinitions;
};

static uint64_t line_key(uint32_t source, uint32_t number)
{
	return (uint64_t)source << 32 | number;
}

static uint64_t folder_key(const char *path)
{
	return XXH3_64bits(path, (size_t)(basename(path) - path));
}

/* ---- which files count ---- */

/* Programs compile their own copy of the C SDK. */
static bool is_of_sdk(const char *path)
{
	return !fnmatch("simrun?(_call|_json|_listen|_wire).[ch]", basename(path), FNM_EXTMATCH);
}

static bool is_own(const struct scan *s, const struct line_row *row, const char *path)
{
	const char *function = row->at.function;

	if (!function)
		return code_own_in_native(NULL, path) && !is_of_sdk(path) &&
		       !package_in_native(s->m->debug ?: s->m, row->address, path);
	return !map_get(&s->foreign_folders, folder_key(path)) && code_own_in_go(function, path) &&
	       !package_in_go(s->m, function, path) && fnmatch("simrun[./]*", function, 0) != 0; /* the Go SDK */
}

/* Returns the path of the row's file, with its directory. The caller frees it. */
static char *full_path(const struct line_row *row)
{
	const bool is_relative = *row->at.path != '/' && row->directory;

	return xasprintf("%s%s%s", is_relative ? row->directory : "", is_relative ? "/" : "", row->at.path);
}

/* Returns the source of a definition whose path no row has had. Rows may name the same file through another table. */
static uintptr_t find_source(const struct scan *s, const struct line_row *row)
{
	char *path = full_path(row), *name = code_own_in_native(NULL, path) ? s->locate(path) : NULL;
	const uintptr_t source = name ? (uintptr_t)map_get(&s->source_of_name, XXH3_64bits(name, strlen(name))) : 0;

	free(name);
	free(path);
	return source ?: FOREIGN;
}

static uintptr_t add_source(struct scan *s, const struct line_row *row)
{
	char *path = full_path(row);
	const bool own = is_own(s, row, path);
	char *name = own ? s->locate(path) : NULL;
	const uint64_t key = name ? XXH3_64bits(name, strlen(name)) : 0;
	uintptr_t source = name ? (uintptr_t)map_get(&s->source_of_name, key) : FOREIGN;

	s->out->has_refused |= own && !name;
	if (!source) {
		source = FIRST_SOURCE + s->out->sources.n;
		strvec_add(&s->out->sources, name);
		map_put(&s->source_of_name, key, (void *)source);
	}
	free(name);
	free(path);
	return source;
}

/* A function that Go has inlined everywhere has no entry, so the lowest line under each name stands for it. */
static void add_go_definition(struct scan *s, const char *function, struct row row)
{
	const uint64_t key = XXH3_64bits_withSeed(function, strlen(function), row.source);
	const uintptr_t known = (uintptr_t)map_get(&s->definition_of, key);

	if (known) {
		s->definitions[known - 1].number = MIN(s->definitions[known - 1].number, row.number);
	} else if (!strstr(function, ".func") && !strstr(function, "-range")) { /* closures */
		row.defined = function;
		ARRAY_APPEND(s->definitions, s->ndefinitions, row);
		map_put(&s->definition_of, key, (void *)s->ndefinitions);
	}
}

static bool add_row(void *ctx, const struct line_row *from)
{
	struct scan *s = ctx;
	uintptr_t source = (uintptr_t)map_get(&s->source_of_pointer, (uintptr_t)from->at.path);
	struct row row;

	if (!source) {
		source = from->address ? add_source(s, from) : find_source(s, from);
		map_put(&s->source_of_pointer, (uintptr_t)from->at.path, (void *)source);
	}
	if (source < FIRST_SOURCE) {
		if (from->at.function)
			ARRAY_APPEND(s->rows, s->nrows, (struct row){from->address, .source = no_source});
		return false;
	}
	row = (struct row){from->address, (uint32_t)(source - FIRST_SOURCE), (uint32_t)from->at.line, from->defined,
			   from->is_unoptimised};
	if (row.address)
		ARRAY_APPEND(s->rows, s->nrows, row);
	else
		ARRAY_APPEND(s->definitions, s->ndefinitions, row);
	if (from->at.function)
		add_go_definition(s, from->at.function, row);
	return true;
}

/* Go names an inlined function's closure after the caller. Its directory still shows where it comes from. */
static void add_go_rows(struct scan *s)
{
	struct code_map *m = s->m;
	bool *own = xnewn(bool, m->go.n);

	for (size_t i = 0; i < m->go.n; i++) {
		const struct code_function f = {.is_go = true, .go_index = i};
		struct source_location at;

		if (go_table_is_assembly(&m->go, i))
			continue;
		go_table_inlined(&m->go, &m->symbols.file, m->unwind.data, i, go_table_address(&m->go, i), &at, 1);
		if (!at.path || map_get(&s->foreign_folders, folder_key(at.path)))
			continue;
		if (code_role_of(m, &f) == CODE_OWN && !package_in_go(m, at.function, at.path))
			own[i] = code_own_in_go(at.function, at.path);
		else if (strchr(at.path, '/') && strchr(at.function, '.'))
			map_put(&s->foreign_folders, folder_key(at.path), s);
	}
	for (size_t i = 0; i < m->go.n; i++)
		if (own[i])
			go_table_each_line(&m->go, &m->symbols.file, m->unwind.data, i, add_row, s);
	free(own);
}

/* ---- blocks ---- */

static int by_address(const void *a, const void *b)
{
	const struct row *x = a, *y = b;

	return (x->address > y->address) - (x->address < y->address);
}

static void add_block(struct scan *s, uint64_t offset, const struct row *row)
{
	struct line_scan *out = s->out;
	uintptr_t line = (uintptr_t)map_get(&s->line_of, line_key(row->source, row->number));

	if (!line) {
		ARRAY_APPEND(out->lines, out->nlines, (struct code_line){row->source, .number = row->number});
		line = out->nlines;
		map_put(&s->line_of, line_key(row->source, row->number), (void *)line);
	}
	for (size_t i = out->nblocks; i && out->blocks[i - 1].offset == offset; i--)
		if (out->blocks[i - 1].line == line - 1)
			return;
	ARRAY_APPEND(out->blocks, out->nblocks, (struct line_block){(uint32_t)offset, (uint32_t)line - 1});
}

/*
 * Adds the rows of one function, and returns the first row after it. Go has a row only where the line changes, and that
 * may be in dead code after a call of log.Fatal(). So there each block up to the next row counts for the line.
 */
static const struct row *add_function(struct scan *s, const struct code_function *f, const struct row *row)
{
	const struct row *end = s->rows + s->nrows;
	const uint64_t offset = (uint64_t)(f->bytes - s->m->unwind.data);
	const struct row *open = NULL;
	uintptr_t line = 0; /* 1 + the index of the latest own line, to which inlined code of a library belongs */
	struct code_body b = {0};
	const bool is_foldable = !row->is_unoptimised && folding_may_remove(&s->folding, f);
	uint64_t block = 0;

	if (offset + f->size <= UINT32_MAX)
		code_scan(s->m, f, &b);
	for (const struct code_insn *i = b.v; i < b.v + b.n; i++) {
		/* A jump table may lead to any line. A syscall may wait, like a call. */
		if (i == b.v || i->branch_target || i[-1].ends_block || !i[-1].steppable || b.indirect_jump)
			block = i->address;
		for (; row < end && row->address <= i->address; row++) {
			open = row->address == i->address && row->source != no_source ? row : NULL;
			if (!open)
				continue;
			add_block(s, offset + block - f->address, open);
			line = (uintptr_t)map_get(&s->line_of, line_key(open->source, open->number));
			if (is_foldable)
				map_put(&s->foldable_lines, line, s);
		}
		if (line)
			file_calls_add(&s->calls, f, i, (uint32_t)line - 1);
		if (open && s->m->go.n && i->branch_target)
			add_block(s, offset + block - f->address, open);
	}
	code_body_clear(&b);
	while (row < end && row->address < f->address + f->size)
		row++;
	return row;
}

/* Adds the symbol to the scan's names, and returns 1 + its offset; or 0 for NULL. */
static uint32_t add_name(struct line_scan *out, const char *symbol)
{
	const size_t offset = out->names.len;

	if (!symbol)
		return 0;
	buf_add(&out->names, symbol, strlen(symbol) + 1);
	return (uint32_t)offset + 1;
}

static void mark_file_calls(struct scan *s)
{
	file_calls_end(&s->calls);
	for (const struct file_call *c = s->calls.v; c < s->calls.v + s->calls.n; c++) {
		struct code_line *line = &s->out->lines[c->line];
		struct code_function callee;

		line->changes_files |= c->changes_files;
		if (c->library_function && !line->callee)
			line->callee = add_name(s->out, c->library_function);
		if (c->is_to_own && !line->callee && code_map_find(s->m, c->target, &callee))
			line->callee = add_name(s->out, code_map_name(s->m, &callee));
	}
	file_calls_clear(&s->calls);
}

/* The first lines of a function may have no code. */
static void mark_definitions(struct scan *s)
{
	enum { HEAD_LINES_MAX = 100 };
	struct map named_from = {0}; /* 1 + the index of a line -> the rank of the definition that has named it */

	for (const struct row *d = s->definitions; d < s->definitions + s->ndefinitions; d++) {
		const uintptr_t rank = 2 * (uintptr_t)d->number + !d->defined;
		struct code_line *first;
		uintptr_t line = 0;

		for (uint32_t k = 0; k < HEAD_LINES_MAX && !line; k++)
			line = (uintptr_t)map_get(&s->line_of, line_key(d->source, d->number + k));
		if (!line)
			continue;
		first = &s->out->lines[line - 1];
		first->begins_function = true;
		/*
		 * A function without code, such as an unused one, must not lend its name to the next one. A function
		 * that any unit has inlined gets no name, and nor does one that may have been folded away.
		 */
		if (rank > (uintptr_t)map_get(&named_from, line)) {
			first->function = map_get(&s->foldable_lines, line) ? 0 : add_name(s->out, d->defined);
			map_put(&named_from, line, (void *)rank);
		}
	}
	map_clear(&named_from);
}

static int by_offset(const void *a, const void *b)
{
	const struct line_block *x = a, *y = b;

	return x->offset != y->offset ? (x->offset > y->offset) - (x->offset < y->offset)
				      : (x->line > y->line) - (x->line < y->line);
}

/* Adds a line for each call in a Go module that changes files. Its block begins at the call. */
static void add_module_calls(struct scan *s)
{
	struct line_scan *out = s->out;
	size_t n;
	struct module_call *calls = module_calls_find(s->m, &n);

	for (const struct module_call *c = calls; c < calls + n; c++) {
		const uint64_t key = XXH3_64bits(c->path, strlen(c->path));
		uintptr_t source = (uintptr_t)map_get(&s->source_of_name, key);
		const size_t nlines = out->nlines;

		if (!source) {
			source = FIRST_SOURCE + out->sources.n;
			strvec_add(&out->sources, c->path);
			map_put(&s->source_of_name, key, (void *)source);
		}
		add_block(s, c->offset, &(struct row){.source = (uint32_t)(source - FIRST_SOURCE), .number = c->line});
		if (out->nlines > nlines) {
			out->lines[nlines].is_of_module = true;
			out->lines[nlines].callee = add_name(out, c->callee);
		}
	}
	if (n)
		qsort(out->blocks, out->nblocks, sizeof *out->blocks, by_offset);
	free(calls);
}

void line_scan(struct code_map *m, source_locator *locate, struct line_scan *out)
{
	struct scan s = {.m = m, .locate = locate, .out = out, .calls.map = m, .folding.calls = &s.calls};
	struct code_function f;

	*out = (struct line_scan){0};
	if (m->go.n)
		add_go_rows(&s);
	else
		lines_each(code_map_lines(code_of_distribution(m->path) ? m : code_map_debug(m)), add_row, &s);
	if (s.nrows)
		qsort(s.rows, s.nrows, sizeof *s.rows, by_address);
	for (const struct row *row = s.rows; row < s.rows + s.nrows;)
		row = code_map_find(m, row->address, &f) ? add_function(&s, &f, row) : row + 1;
	mark_definitions(&s);
	mark_file_calls(&s);
	out->nown = out->nlines;
	if (m->go.n && out->nown)
		add_module_calls(&s);
	folding_clear(&s.folding);
	map_clear(&s.foldable_lines);
	map_clear(&s.source_of_pointer);
	map_clear(&s.source_of_name);
	map_clear(&s.foreign_folders);
	map_clear(&s.definition_of);
	map_clear(&s.line_of);
	free(s.rows);
	free(s.definitions);
}

void line_scan_clear(struct line_scan *scan)
{
	strvec_clear(&scan->sources);
	buf_clear(&scan->names);
	free(scan->lines);
	free(scan->blocks);
	*scan = (struct line_scan){0};
}

#include "tracer/hooks/python_line.h"

#include "base/array.h"
#include "base/buf.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "catalog/python_lexer.h"
#include "tracer/sandbox/node_root.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

enum { SOURCE_BYTES_MAX = 4 << 20 };

static const char keywords[] =
	"False None True and as assert async await break class continue def del elif else except "
	"finally for from global if import in is lambda nonlocal not or pass raise return try while "
	"with yield";
/* The methods by which the built-in collections change. */
static const char mutators[] = "add append appendleft clear discard extend extendleft insert move_to_end pop popitem "
			       "popleft remove reverse rotate setdefault sort update";

static bool has_word(const char *list, const char *word)
{
	const size_t n = strlen(word);

	for (const char *at = list; at && (at = strstr(at, word)); at++)
		if ((at == list || at[-1] == ' ') && (!at[n] || at[n] == ' '))
			return true;
	return false;
}

/* ---- tokens ---- */

static bool is_one_of(const struct py_token *t, const char *characters)
{
	return t->kind == PY_OTHER && *t->text && strchr(characters, *t->text);
}

static bool is_name(const struct py_token *t)
{
	return t->kind == PY_NAME && !isdigit((unsigned char)*t->text) && !has_word(keywords, t->text);
}

static bool ends_statement(const struct py_token *t)
{
	return t->kind == PY_END || t->kind == PY_NEWLINE || is_one_of(t, ";");
}

static int nesting(const struct py_token *t)
{
	return is_one_of(t, "([{") - is_one_of(t, ")]}");
}

/* A statement that begins on the line, or the line's part of one. */
struct statement {
	const struct py_token *begin, *end;
	const struct py_token *targets_end; /* what is before it, and outside of brackets, is assigned */
	bool calls;                         /* after the targets */
	bool updates;                       /* as in +=, the targets are also read */
};

static struct statement statement_at(const struct py_token *begin, bool continues)
{
	struct statement st = {.begin = begin, .end = begin, .targets_end = begin};
	int depth = 0;

	for (; !ends_statement(st.end) && st.end->line == begin->line; st.end++) {
		const struct py_token *t = st.end;

		depth += nesting(t);
		st.calls |= st.targets_end > begin && is_one_of(t, "(") && is_name(t - 1);
		/* In a continued line, '=' belongs to a keyword argument. */
		if (continues || depth || t == begin || !is_one_of(t, "=") || is_one_of(t + 1, "=") ||
		    is_one_of(t - 1, "=!") ||
		    (is_one_of(t - 1, "<>") && (t - 1 == begin || *t[-2].text != *t[-1].text)))
			continue;
		st.targets_end = t;
		st.updates = is_one_of(t - 1, "+-*/%&|^@<>");
	}
	if (begin->kind == PY_NAME && !strcmp(begin->text, "del"))
		st.targets_end = st.end;
	return st;
}

/* ---- variables ---- */

/* Adds the dotted name from `first` to `last`. */
static void add(struct line_variables *out, const struct py_token *first, const struct py_token *last, bool written,
		bool assigned)
{
	struct line_variable v = {
		.key = XXH3_64bits(last->text, strlen(last->text)), .written = written, .assigned = assigned};
	struct buf text = {0};

	for (size_t i = 0; i < out->n; i++)
		if (out->v[i].key == v.key && out->v[i].written == written)
			return;
	if (out->n >= LINE_VARIABLES_MAX - (written ? 0 : 2)) /* writes matter more */
		return;
	for (; first <= last; first++)
		buf_adds(&text, first->text);
	v.text = text.data;
	ARRAY_APPEND(out->v, out->n, v);
}

/* Adds what the dotted name at `first` reads, or what it writes. Returns its last token. */
static const struct py_token *add_use(const struct statement *st, const struct py_token *first, bool assigned,
				      const char *locals, bool writes, struct line_variables *out)
{
	const struct py_token *end = first, *last;
	bool called, mutated, subscripted;

	while (end + 2 < st->end && is_one_of(end + 1, ".") && is_name(end + 2))
		end += 2;
	called = is_one_of(end + 1, "(");
	subscripted = is_one_of(end + 1, "[");
	if ((called && end == first) || (!assigned && is_one_of(end + 1, "=") && !is_one_of(end + 2, "=")))
		return end; /* a function, or a keyword argument */
	last = called ? end - 2 : end;
	mutated = called && has_word(mutators, end->text);
	/* A local variable is not shared, but the collection that it names may be. */
	if (last == first && has_word(locals, first->text) && !mutated && !subscripted)
		return end;
	if (writes ? mutated || (assigned && !called) : !assigned || called || st->updates)
		add(out, first, last, writes, writes && !called);
	return end;
}

static void add_uses(const struct statement *st, const char *locals, bool writes, struct line_variables *out)
{
	int depth = 0;

	for (const struct py_token *t = st->begin; t < st->end; t++) {
		depth += nesting(t);
		if (is_name(t))
			t = add_use(st, t, !depth && t < st->targets_end, locals, writes, out);
	}
}

/* ---- files ---- */

static const struct py_token *tokens_of(struct map *sources, int root, const char *path)
{
	const uint64_t key = XXH3_64bits(path, strlen(path));
	struct py_token *tokens = map_get(sources, key);
	struct buf text = {0};
	int fd;

	if (tokens)
		return tokens;
	fd = *path == '/' ? node_root_read(root, path) : -1;
	if (fd >= 0) {
		whole_file_read_fd(fd, &text, SOURCE_BYTES_MAX);
		close(fd);
	}
	tokens = py_tokenize(text.len ? text.data : "");
	map_put(sources, key, tokens);
	buf_clear(&text);
	return tokens;
}

void python_line_variables(struct map *sources, int root, const char *path, unsigned line, const char *locals,
			   struct line_variables *out)
{
	const struct py_token *all = tokens_of(sources, root, path), *first = all;

	while (first->kind != PY_END && first->line < line)
		first++;
	for (const struct py_token *t = first; t->kind != PY_END && t->line == line;) {
		const struct statement st = statement_at(t, t > all && !ends_statement(t - 1));

		add_uses(&st, locals, st.calls, out);
		add_uses(&st, locals, !st.calls, out);
		t = st.end + (st.end == t);
	}
}

void line_variables_clear(struct line_variables *variables)
{
	for (size_t i = 0; i < variables->n; i++)
		free(variables->v[i].text);
	free(variables->v);
	*variables = (struct line_variables){0};
}

void python_sources_clear(struct map *sources)
{
	map_each(sources, i)
		py_tokens_free(sources->vals[i]);
	map_clear(sources);
}

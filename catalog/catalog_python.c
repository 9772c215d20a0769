/* Finds the calls of sdk/python's properties in Python sources. The message must consist of string literals. */
#include "catalog/catalog.h"

#include "base/mem.h"
#include "base/strvec.h"
#include "base/whole_file.h"
#include "catalog/python_lexer.h"

#include <errno.h>
#include <fnmatch.h>
#include <fts.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const struct function {
	const char *name;
	enum property_kind kind;
	int message; /* its position among the arguments */
} functions[] = {
	{"always", PROP_ALWAYS, 1},
	{"always_or_unreachable", PROP_ALWAYS_OR_UNREACHABLE, 1},
	{"unreachable", PROP_UNREACHABLE, 0},
	{"sometimes", PROP_SOMETIMES, 1},
	{"reachable", PROP_REACHABLE, 0},
	{"eventually", PROP_EVENTUALLY, 1},
	{"eventually_async", PROP_EVENTUALLY, 1},
	{"always_greater_than", PROP_ALWAYS, 2},
	{"always_greater_than_or_equal_to", PROP_ALWAYS, 2},
	{"always_less_than", PROP_ALWAYS, 2},
	{"always_less_than_or_equal_to", PROP_ALWAYS, 2},
	{"sometimes_greater_than", PROP_SOMETIMES, 2},
	{"sometimes_greater_than_or_equal_to", PROP_SOMETIMES, 2},
	{"sometimes_less_than", PROP_SOMETIMES, 2},
	{"sometimes_less_than_or_equal_to", PROP_SOMETIMES, 2},
	{"always_some", PROP_ALWAYS, 1},
	{"sometimes_all", PROP_SOMETIMES, 1},
};

/* The names that a file's imports bind. */
struct imports {
	struct strvec package;
	struct strvec function[ARRAY_LEN(functions)];
};

static bool is(const struct py_token *t, const char *text)
{
	return t->kind != PY_STRING && !strcmp(t->text, text);
}

static bool has(const struct strvec *names, const struct py_token *t)
{
	for (size_t i = 0; i < names->n; i++)
		if (is(t, names->v[i]))
			return true;
	return false;
}

/* Reads the list after `import`. With `members`, it is that of `from simrun import`. */
static void read_import(struct imports *im, const struct py_token *t, bool members)
{
	for (t += is(t, "("); t->kind == PY_NAME || is(t, "*"); t++) {
		const struct py_token *first = t, *bound = t;

		while (is(t + 1, ".") && t[2].kind == PY_NAME)
			t += 2;
		if (is(t + 1, "as") && t[2].kind == PY_NAME)
			bound = t += 2;
		if (!members && is(first, "simrun"))
			strvec_add(&im->package, bound->text);
		for (size_t i = 0; members && i < ARRAY_LEN(functions); i++)
			if (is(first, "*") || is(first, functions[i].name))
				strvec_add(&im->function[i], is(first, "*") ? functions[i].name : bound->text);
		if (!is(++t, ","))
			return;
	}
}

/* A function may use a name that a later line imports, so this is a pass of its own. */
static void read_imports(struct imports *im, const struct py_token *t)
{
	for (; t->kind != PY_END; t++) {
		if (is(t, "import")) {
			read_import(im, t + 1, false);
		} else if (is(t, "from")) {
			const struct py_token *module = t + 1;

			while (!is(t + 1, "import") && (t[1].kind == PY_NAME || is(t + 1, ".")) && !is(t + 1, "from"))
				if (t++ > module && t->kind == PY_NAME && t[-1].kind == PY_NAME)
					break; /* an expression after `yield from` */
			if (is(t + 1, "import") && ++t == module + 1 && is(module, "simrun"))
				read_import(im, t + 1, true);
		}
	}
}

/* Returns the first token of an argument, or NULL. `t` is the token after the opening parenthesis. */
static const struct py_token *find_argument(const struct py_token *t, int position)
{
	for (int depth = 0, lambdas = 0; position; t++) {
		depth += is(t, "(") + is(t, "[") + is(t, "{") - is(t, ")") - is(t, "]") - is(t, "}");
		if (t->kind == PY_END || depth < 0)
			return NULL;
		if (depth)
			continue;
		/* The commas between a lambda's parameters do not separate arguments. */
		lambdas += is(t, "lambda") - is(t, ":");
		position -= is(t, ",") && lambdas <= 0;
	}
	return t;
}

/* Appends the argument's value. Returns false unless it consists of literals, which may be joined by + and grouped. */
static bool read_literal(const struct py_token *t, struct buf *value)
{
	for (int depth = 0; depth || !(is(t, ",") || is(t, ")")); t++) {
		if (t->kind == PY_STRING)
			buf_adds(value, t->text);
		else if (is(t, "(") || is(t, ")"))
			depth += is(t, "(") ? 1 : -1;
		else if (!is(t, "+"))
			return false;
	}
	return value->len;
}

static void read_call(struct properties *ps, const struct imports *im, const struct py_token *t, const char *path)
{
	const bool qualified = has(&im->package, t) && is(t + 1, ".") && t[2].kind == PY_NAME;
	const struct py_token *name = qualified ? t + 2 : t;

	for (size_t i = 0; is(name + 1, "(") && i < ARRAY_LEN(functions); i++) {
		if (!(qualified ? is(name, functions[i].name) : has(&im->function[i], name)))
			continue;
		const struct py_token *argument = find_argument(name + 2, functions[i].message);
		struct buf message = {0};

		if (argument && read_literal(argument, &message)) {
			char *location = xasprintf("%s:%u", path, t->line);

			property_note(ps, functions[i].kind, message.data, location);
			free(location);
		}
		buf_clear(&message);
	}
}

static void scan_text(struct properties *ps, const char *path, const char *text)
{
	struct py_token *tokens = py_tokenize(text);
	struct imports im = {0};

	read_imports(&im, tokens);
	for (const struct py_token *t = tokens; t->kind != PY_END; t++)
		if (t->kind == PY_NAME && (t == tokens || !is(t - 1, ".")))
			read_call(ps, &im, t, path);
	strvec_clear(&im.package);
	for (size_t i = 0; i < ARRAY_LEN(functions); i++)
		strvec_clear(&im.function[i]);
	py_tokens_free(tokens);
}

static int scan_file(struct properties *ps, const char *path, struct err *e)
{
	struct buf text = {0};
	const int rc =
		whole_file_read(AT_FDCWD, path, &text, SIZE_MAX) ? err_set(e, errno, "cannot read '%s'", path) : 0;

	while (!strncmp(path, "./", 2))
		path += 2;
	if (!rc && strstr(text.data, "simrun"))
		scan_text(ps, path, text.data);
	buf_clear(&text);
	return rc;
}

static bool matches(const char *name, const char *const *patterns)
{
	while (*patterns && fnmatch(*patterns, name, 0) != 0)
		patterns++;
	return *patterns;
}

/* Dependencies and build results are not the project's sources. */
static bool is_skipped_directory(const FTSENT *entry)
{
	static const char *const names[] = {".*", "site-packages", "node_modules", "vendor", "testdata", NULL};
	char *marker = xasprintf("%s/pyvenv.cfg", entry->fts_path);
	const bool skipped = matches(entry->fts_name, names) || !access(marker, F_OK);

	free(marker);
	return skipped;
}

static bool is_scanned_file(const char *name)
{
	static const char *const skipped[] = {".*", "test_*.py", "*_test.py", "conftest.py", NULL};

	return !fnmatch("*.py", name, 0) && !matches(name, skipped);
}

static int by_name(const FTSENT **a, const FTSENT **b)
{
	return strcmp((*a)->fts_name, (*b)->fts_name);
}

int catalog_python(struct properties *ps, const char *path, struct err *e)
{
	char *const roots[] = {(char *)path, NULL};
	FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, by_name);
	int rc = tree ? 0 : err_set(e, errno, "cannot open '%s'", path);

	for (FTSENT *entry; !rc && (entry = fts_read(tree));) {
		const bool root = entry->fts_level == FTS_ROOTLEVEL;

		if (entry->fts_info == FTS_D && !root && is_skipped_directory(entry))
			fts_set(tree, entry, FTS_SKIP);
		else if (entry->fts_info == FTS_F &&
			 (root ? fnmatch("*.go", path, 0) : is_scanned_file(entry->fts_name)))
			rc = scan_file(ps, entry->fts_path, e);
	}
	if (tree)
		fts_close(tree);
	return rc;
}

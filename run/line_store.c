#include "run/line_store.h"

#include "base/buf.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "binary/code/interpreter.h"
#include "binary/code/package.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { ENTRY_MAX = 32 << 20, GO_MOD_MAX = 1 << 20 };
/* A larger program would add about a tenth to a hunt of a minute, or more (bench/coverage.sh). */
enum { DEFAULT_LINES_MAX = 40000 };

/* An entry of the cache. The lines, the blocks, the marks, the byte is_tested, the symbols, the name and the sources
 * follow it. */
struct entry {
	uint64_t gap, size, nlines, nblocks, nsources, names_size;
};

/* Supervisors inherit this. */
static struct {
	bool is_open, by_default;
	char *module, *module_dir; /* the Go module around the command's directory; NULL: there is none */
} store;

/* ---- the paths of sources ---- */

static void find_go_module(void)
{
	char *dir = getcwd(NULL, 0), name[256];
	struct buf text = {0};

	for (char *end; dir && !store.module && (end = strrchr(dir, '/'));) {
		char *path = xasprintf("%s/go.mod", dir);
		const char *line;

		buf_reset(&text);
		buf_addc(&text, '\n');
		line = whole_file_read(AT_FDCWD, path, &text, GO_MOD_MAX) < 0 ? NULL : strstr(text.data, "\nmodule ");
		if (line && sscanf(line, " module %255s", name) == 1) {
			store.module = xasprintf("%s/", name);
			store.module_dir = xstrdup(dir);
		}
		*end = 0;
		free(path);
	}
	buf_clear(&text);
	free(dir);
}

/* Removes each "./" and "name/../" in place, so that a header has one path in all units. */
static void simplify(char *path)
{
	char *const root = path + (*path == '/'), *floor = root, *to = root;

	for (const char *from = root; *from;) {
		const size_t n = strcspn(from, "/"), whole = n + (from[n] == '/');
		const bool is_up = n == 2 && !strncmp(from, "..", 2);

		if (is_up && to > floor) {
			for (to--; to > floor && to[-1] != '/';)
				to--;
		} else if (n && (n != 1 || *from != '.')) {
			to = (char *)memmove(to, from, whole) + whole;
			floor = is_up ? to : floor;
		}
		from += whole;
	}
	*to = 0;
}

/* With -trimpath, Go's paths begin with the module's name. Other relative paths have lost their directory. */
static char *locate(const char *path)
{
	const bool in_module = store.module && !strncmp(path, store.module, strlen(store.module));
	char *name = in_module ? xasprintf("%s/%s", store.module_dir, path + strlen(store.module)) : xstrdup(path);

	simplify(name);
	if (!store.by_default || (*name == '/' && !access(name, R_OK)))
		return name;
	free(name);
	return NULL;
}

/* ---- the store ---- */

void line_store_open(bool by_default)
{
	memo_open();
	if (!store.module)
		find_go_module();
	store.is_open = true;
	store.by_default = by_default;
}

bool line_store_is_open(void)
{
	return store.is_open;
}

void line_store_close(void)
{
	store.is_open = false;
}

static struct line_program view(const struct entry *e)
{
	struct line_program p = {.gap = (enum line_gap)e->gap,
				 .size = e->size,
				 .nlines = e->nlines,
				 .nblocks = e->nblocks,
				 .nsources = e->nsources};

	p.lines = (const void *)(e + 1);
	p.blocks = (const void *)(p.lines + p.nlines);
	p.marks = (void *)(p.blocks + p.nblocks);
	p.is_tested = p.marks + p.nlines;
	p.names = (const char *)(p.is_tested + 1);
	p.name = p.names + e->names_size;
	p.sources = p.name + strlen(p.name) + 1;
	return p;
}

static enum line_gap scan_file(struct code_map *m, struct line_scan *scan)
{
	if (code_is_interpreter(m))
		return LINES_INTERPRETED;
	if (package_in_native(m, 0, NULL))
		return LINES_NO_SOURCES;
	line_scan(m, locate, scan);
	if (scan->nblocks * sizeof *scan->blocks + scan->nlines * sizeof *scan->lines + scan->names.len > ENTRY_MAX)
		return LINES_TOO_MANY;
	if (store.by_default && scan->nown > DEFAULT_LINES_MAX)
		return LINES_NOT_BY_DEFAULT;
	return scan->nlines ? LINES_COVERED : scan->has_refused ? LINES_NO_SOURCES : LINES_STRIPPED;
}

static void add_entry(struct code_map *m, const struct memo_key *key)
{
	struct line_scan scan = {0};
	struct entry e = {.gap = scan_file(m, &scan), .size = m->symbols.image.size};
	struct buf b = {0};

	if (e.gap)
		line_scan_clear(&scan);
	e.nlines = scan.nlines;
	e.nblocks = scan.nblocks;
	e.nsources = scan.sources.n;
	e.names_size = scan.names.len;
	buf_add(&b, &e, sizeof e);
	if (e.nlines) {
		buf_add(&b, scan.lines, e.nlines * sizeof *scan.lines);
		buf_add(&b, scan.blocks, e.nblocks * sizeof *scan.blocks);
		memset(buf_reserve(&b, e.nlines), LINE_NOT_RUN, e.nlines);
		b.len += e.nlines;
	}
	buf_addc(&b, 0);
	if (e.names_size)
		buf_add(&b, scan.names.data, e.names_size);
	buf_add(&b, basename(m->path), strlen(basename(m->path)) + 1);
	for (size_t i = 0; i < e.nsources; i++)
		buf_add(&b, scan.sources.v[i], strlen(scan.sources.v[i]) + 1);
	if (!memo_get(key, &(size_t){0})) /* a concurrent run may have been faster */
		memo_put(key, b.data, b.len);
	buf_clear(&b);
	line_scan_clear(&scan);
}

bool line_store_add(const char *path, int fd, struct line_program *out)
{
	const struct entry *e = NULL;
	struct code_map m;
	struct stat st;

	if (fstat(fd, &st) < 0 || !code_map_open(&m, path))
		return false;
	if (m.symbols.image.st.st_ino == st.st_ino && m.symbols.image.st.st_size == st.st_size) {
		const struct memo_key key = {.of = code_map_digest(&m), .kind = MEMO_LINES};

		if (!memo_get(&key, &(size_t){0}) && !memo_is_full())
			add_entry(&m, &key);
		e = memo_get(&key, &(size_t){0});
	}
	code_map_close(&m);
	if (e)
		*out = view(e);
	return e;
}

struct visitor {
	void (*fn)(void *ctx, const struct line_program *p);
	void *ctx;
};

static void visit(void *visitor, const void *entry)
{
	const struct visitor *v = visitor;
	const struct line_program p = view(entry);

	v->fn(v->ctx, &p);
}

void line_store_each(void (*fn)(void *ctx, const struct line_program *p), void *ctx)
{
	memo_each(MEMO_LINES, visit, &(struct visitor){fn, ctx});
}

static void count_reached(void *count, const struct line_program *p)
{
	for (size_t i = 0; i < p->nlines; i++)
		*(uint64_t *)count += p->marks[i] != LINE_NOT_RUN && !p->lines[i].is_of_module;
}

uint64_t line_store_count_reached(void)
{
	uint64_t count = 0;

	line_store_each(count_reached, &count);
	return count;
}

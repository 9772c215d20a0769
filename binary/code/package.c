#include "binary/code/package.h"

#include "base/mem.h"
#include "binary/code/code_map.h"

#include <fnmatch.h>
#include <string.h>
#include <xxhash.h>

static uint64_t number_of(const char *name, size_t n)
{
	return XXH3_64bits(name, n) | 1;
}

/* The package is the directory that lies `depth` levels below the mark. */
static uint64_t package_below(const char *path, const char *mark, unsigned depth)
{
	const char *start = path ? strstr(path, mark) : NULL, *end;

	if (!start)
		return 0;
	for (end = start + strlen(mark) - 1; *end && depth; depth--)
		end += 1 + strcspn(end + 1, "/");
	return number_of(start, (size_t)(end - start));
}

/* A symbol has %2e for a dot in the last element of its import path. */
static bool is_in_module(const char *function, const char *module, const char *end)
{
	for (; module < end; module++, function++)
		if (*module == '.' && !strncmp(function, "%2e", 3))
			function += 2;
		else if (!*function || *function != *module)
			return false;
	return *function == '.' || *function == '/';
}

/* A line with "=>" follows that of a replaced module. Only a directory can begin with a dot or a slash. */
static bool is_replaced_by_directory(const char *line, const char *end)
{
	const char *next = memchr(line, '\n', (size_t)(end - line));

	return next && end - next > 4 && !memcmp(next, "\n=>\t", 4) && (next[4] == '.' || next[4] == '/');
}

/* The section has the lines that `go version -m` prints. Test binaries of older releases list no modules. */
uint64_t package_in_go(const struct code_map *m, const char *function, const char *path)
{
	static const char mark[] = "\ndep\t";
	size_t size = 0, longest = 0;
	uint64_t package = 0;
	const char *info = elf_file_section(&m->symbols.file, ".go.buildinfo", &size), *tab;

	if (!info || !function || !memmem(info, size, mark, strlen(mark)))
		return path && strstr(path, "@v") ? number_of(path, strcspn(path, "@")) : 0;
	for (const char *at = info, *end = info + size; (at = memmem(at, (size_t)(end - at), mark, strlen(mark)));) {
		at += strlen(mark);
		tab = memchr(at, '\t', (size_t)(end - at));
		if (!tab || tab + 1 == end || (size_t)(tab - at) < longest || !is_in_module(function, at, tab))
			continue;
		longest = (size_t)(tab - at); /* modules can be nested */
		package = tab[1] == 'v' && !is_replaced_by_directory(tab, end) ? number_of(at, longest) : 0;
	}
	return package;
}

uint64_t package_in_native(const struct code_map *m, uint64_t address, const char *path)
{
	if (path && *path != '/' && !strstr(path, "/vendor/")) /* Cargo compiles each crate in its own directory */
		path = lines_directory(&m->lines, address);
	return package_below(path, "/registry/src/", 2) | package_below(path, "/git/checkouts/", 1) |
	       package_below(path, "/vendor/", 1) | package_below(m->path, "-packages/", 1);
}

/* The first two elements of the package: "org.postgresql". */
static uint64_t package_in_java(const char *method)
{
	const char *first = strchr(method, '.'), *second = first ? strchr(first + 1, '.') : NULL;

	return second ? number_of(method, (size_t)((strchr(second + 1, '.') ? second : first) - method)) : 0;
}

uint64_t package_in_managed(const char *function, const char *path)
{
	if (!function || !path)
		return 0;
	if (!fnmatch("*.@(java|kt|scala|groovy|clj)", path, FNM_EXTMATCH))
		return package_in_java(function);
	/* pip installs a script that only starts the program. */
	return package_below(path, strchr(basename(path), '.') ? "-packages/" : "bin/", 1);
}

#include "binary/lines.h"

#include <dlfcn.h>
#include <elfutils/libdw.h>
#include <fcntl.h>
#include <stddef.h>
#include <string.h>
#include <unistd.h>

/* What is used of libdw, as the loader found it. */
static struct {
	bool loaded;
	__typeof__(dwarf_begin) *begin;
	__typeof__(dwarf_end) *end;
	__typeof__(dwarf_addrdie) *addrdie;
	__typeof__(dwarf_get_units) *get_units;
	__typeof__(dwarf_haspc) *haspc;
	__typeof__(dwarf_getsrc_die) *getsrc_die;
	__typeof__(dwarf_lineno) *lineno;
	__typeof__(dwarf_linesrc) *linesrc;
} dw;

static bool get(void *library, const char *name, void *function)
{
	void *found = dlsym(library, name);

	memcpy(function, &found, sizeof found); /* POSIX: a pointer to data holds one to a function */
	return found != NULL;
}

void lines_library(void)
{
	void *l = dw.loaded ? NULL : dlopen("libdw.so.1", RTLD_NOW | RTLD_LOCAL);

	if (l)
		dw.loaded = get(l, "dwarf_begin", &dw.begin) && get(l, "dwarf_end", &dw.end) && get(l, "dwarf_addrdie", &dw.addrdie) &&
			    get(l, "dwarf_get_units", &dw.get_units) && get(l, "dwarf_haspc", &dw.haspc) &&
			    get(l, "dwarf_getsrc_die", &dw.getsrc_die) && get(l, "dwarf_lineno", &dw.lineno) &&
			    get(l, "dwarf_linesrc", &dw.linesrc);
}

void lines_open(struct lines *l, const char *path)
{
	*l = (struct lines){.fd = dw.loaded ? open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK) : -1};
	if (l->fd >= 0)
		l->dwarf = dw.begin(l->fd, DWARF_C_READ);
}

void lines_close(struct lines *l)
{
	if (l->dwarf)
		dw.end(l->dwarf);
	if (l->fd >= 0)
		close(l->fd);
	*l = (struct lines){.fd = -1};
}

/* The compilation unit of an address: by the file's index, which gcc writes and clang does not, else by looking at each. */
static bool unit_of(struct Dwarf *d, uint64_t addr, Dwarf_Die *unit)
{
	Dwarf_CU *cu = NULL;

	if (dw.addrdie(d, addr, unit))
		return true;
	while (dw.get_units(d, cu, &cu, NULL, NULL, unit, NULL) == 0)
		if (dw.haspc(unit, addr) == 1)
			return true;
	return false;
}

bool lines_find(const struct lines *l, uint64_t addr, const char **file, int *line)
{
	const char *path, *slash;
	Dwarf_Line *at;
	Dwarf_Die unit;

	if (!l->dwarf || !unit_of(l->dwarf, addr, &unit) || !(at = dw.getsrc_die(&unit, addr)) || dw.lineno(at, line) || !*line ||
	    !(path = dw.linesrc(at, NULL, NULL)))
		return false;
	slash = strrchr(path, '/');
	*file = slash ? slash + 1 : path;
	return true;
}

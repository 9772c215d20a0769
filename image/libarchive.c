#include "image/libarchive.h"

#include "base/mem.h"

#include <dlfcn.h>
#include <stddef.h>
#include <string.h>

#define LIBRARY "libarchive.so.13"

struct libarchive libarchive;

int libarchive_load(struct err *e)
{
	static const struct {
		const char *name;
		size_t offset;
	} functions[] = {
#define X(name) {"archive_" #name, offsetof(struct libarchive, name)},
		LIBARCHIVE_FUNCTIONS(X)
#undef X
	};
	struct libarchive loaded;
	void *library;

	if (libarchive.read_new) /* loaded, or linked in by tools/static_libraries.c */
		return 0;
	library = dlopen(LIBRARY, RTLD_NOW | RTLD_LOCAL);
	if (!library)
		return err_set(e, 0, "archives need libarchive (Debian: libarchive13): %s", dlerror());
	for (size_t i = 0; i < ARRAY_LEN(functions); i++) {
		void *found = dlsym(library, functions[i].name);

		if (!found)
			return err_set(e, 0, LIBRARY " lacks %s; install version 3.3.3 or later", functions[i].name);
		memcpy((char *)&loaded + functions[i].offset, &found, sizeof found);
	}
	libarchive = loaded;
	return 0;
}

int libarchive_error(struct archive *a, struct err *e)
{
	const char *text = libarchive.error_string(a);

	return err_set(e, 0, "%s", text ? text : "unexpected end of the data");
}

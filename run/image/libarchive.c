#include "run/image/libarchive.h"

#include "base/mem.h"

#include <dlfcn.h>
#include <stddef.h>
#include <string.h>

#define LIBRARY "libarchive.so.13"
#define FALLBACK "$ORIGIN/../lib/simrun/fallback/"

struct libarchive libarchive;

/*
 * Debian's libarchive needs the C++ runtime, through libxml2 and ICU. The binary archive has it outside the search
 * path, because a user's model can need the host's newer one.
 */
static void *open_library(void)
{
	void *library = dlopen(LIBRARY, RTLD_NOW | RTLD_LOCAL);

	if (library)
		return library;
	dlopen(FALLBACK "libgcc_s.so.1", RTLD_NOW | RTLD_LOCAL);
	dlopen(FALLBACK "libstdc++.so.6", RTLD_NOW | RTLD_LOCAL);
	return dlopen(LIBRARY, RTLD_NOW | RTLD_LOCAL);
}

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
	void *library = open_library();

	if (!library)
		return err_set(e, 0, "archives need libarchive (Debian: libarchive13): %s", dlerror());
	for (size_t i = 0; i < ARRAY_LEN(functions); i++) {
		void *found = dlsym(library, functions[i].name);

		if (!found)
			return err_set(e, 0, LIBRARY " lacks %s; install version 3.3.3 or later", functions[i].name);
		memcpy((char *)&libarchive + functions[i].offset, &found, sizeof found);
	}
	return 0;
}

int libarchive_error(struct archive *a, struct err *e)
{
	const char *text = libarchive.error_string(a);

	return err_set(e, 0, "%s", text ? text : "unexpected end of the data");
}

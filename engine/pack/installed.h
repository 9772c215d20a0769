/* Recognises the files of package managers, toolchains and the system, which hold nothing of the user's. */
#ifndef PACK_INSTALLED_H
#define PACK_INSTALLED_H

#include "base/buf.h"

#include <stdbool.h>

/* Only directories below `project` count for a file within it. `project` may be NULL. Looks at the path alone. */
bool installed_by_path(const char *path, const char *project);
/* Whether this machine's file is part of a toolchain or a vendor directory, wherever that was unpacked. */
bool installed_by_marker(const char *path, const char *project);
/* Whether this machine's file is a package's default configuration. `conffiles` caches dpkg's list. */
bool installed_as_default(const char *path, struct buf *conffiles);

#endif

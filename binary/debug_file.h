/*
 * The separate debug file of a program, from the places where gdb looks (docs/guides/debugging.md).
 *
 * It is no input of a run: it can be installed or removed at any time. So only text for readers and line coverage may
 * depend on it, and never a switch, a verdict, the trace or the key of a symptom or cause.
 */
#ifndef BINARY_DEBUG_FILE_H
#define BINARY_DEBUG_FILE_H

#include "base/strvec.h"
#include "binary/symbols.h"

#define SYSTEM_DEBUG_DIR "/usr/lib/debug"

struct debug_search {
	struct strvec dirs;                           /* of -debug-dir; absolute */
	void (*call_on_host)(void (*function)(void)); /* leaves the sandbox; NULL: there is none */
};

extern struct debug_search debug_search;

struct debug_file {
	char *path;            /* NULL: none was found, and then both files are closed */
	struct symbols main;   /* its image is writable, because libelf decompresses sections in place */
	struct symbols shared; /* the part that dwz has moved to a file for several programs; may be empty */
	char *wanted;          /* the build ID of the missing file, if debuginfod may have it; or NULL */
	struct strvec ignored; /* for each unusable file, its path and the reason */
};

/* `program` is the absolute path of `elf`. */
void debug_file_find(struct debug_file *d, const char *program, const struct elf_file *elf);
void debug_file_close(struct debug_file *d);
/*
 * Returns the absolute path of the cache of debuginfod's clients, or NULL without DEBUGINFOD_URLS. The first call
 * decides, so make it before a sandbox changes the working directory and hides the host's files.
 */
const char *debug_file_cache(void);

#endif

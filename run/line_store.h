/*
 * Line coverage while a command runs: the lines of each executable file, and which of them have run.
 *
 * The store is in the analysis cache (binary/memo.h), which the command shares with all its supervisors. So the first
 * run that maps a file scans it for all, a line counts as soon as it runs, and a branch of an old snapshot knows what
 * later runs have reached. The marks decide only where breakpoints are, which no guest can observe.
 */
#ifndef RUN_LINE_STORE_H
#define RUN_LINE_STORE_H

#include "binary/code/line_scan.h"

#include <stdatomic.h>

/* In rising order: of two marks of a line, the greater holds. */
enum line_mark { LINE_NOT_RUN, LINE_AFTER_FAULT, LINE_WITHOUT_FAULT };

/* Why a file has no line coverage. The names are in shards' journals. */
enum line_gap {
	LINES_COVERED,
	LINES_STRIPPED,
	LINES_NO_SOURCES,
	LINES_INTERPRETED,
	LINES_TOO_MANY,
	LINES_NOT_BY_DEFAULT,
	LINE_GAPS
};

/* One executable file. It never changes, apart from its marks and `is_tested`. */
struct line_program {
	enum line_gap gap;
	uint64_t size;
	size_t nlines, nblocks, nsources;
	const struct code_line *lines;
	const struct line_block *blocks;
	atomic_uchar *marks; /* an enum line_mark for each line */
	atomic_uchar
		*is_tested;  /* a node under test or the driver has mapped it, and it is no small tool of the system */
	const char *names;   /* as in struct line_scan */
	const char *name;    /* without its directory */
	const char *sources; /* their paths, each ending with a NUL */
};

/* In the command, before its first run. `by_default` leaves out large programs, and sources that this host lacks. */
void line_store_open(bool by_default);
/* Whether runs take coverage. */
bool line_store_is_open(void);
/* Later runs take none. The marks stay. */
void line_store_close(void);

/*
 * In a supervisor. Scans the open file, unless a run has done so. False: it is no native ELF file, it is no longer at
 * the path, or there is no room.
 */
bool line_store_add(const char *path, int fd, struct line_program *out);
void line_store_each(void (*fn)(void *ctx, const struct line_program *p), void *ctx);
/* The lines that have run so far. */
uint64_t line_store_count_reached(void);

#endif

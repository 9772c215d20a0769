/*
 * The source lines of a program's own code, and the basic blocks in which they begin. Own code is what a stack counts
 * as such (code_role.h), without installed packages (package.h). Of a Go program's modules, the scan has only the lines
 * that change files.
 */
#ifndef BINARY_CODE_LINE_SCAN_H
#define BINARY_CODE_LINE_SCAN_H

#include "base/buf.h"
#include "base/strvec.h"
#include "binary/code/code_map.h"

struct code_line {
	uint32_t source; /* an index of line_scan.sources */
	uint32_t number;
	bool begins_function; /* it is the first line with code of a function that is no closure */
	bool changes_files;   /* by a call that file_calls.h recognises */
	bool is_of_module;    /* of a Go module; it has a callee, and does not count as a line of the program */
	/* The next two are 1 + an offset in line_scan.names, or 0. */
	uint32_t function; /* the symbol of the function that it begins */
	uint32_t callee;   /* that of the function through which it changes files */
};

/* A thread that reaches this offset of the file executes the line before it can branch or wait. */
struct line_block {
	uint32_t offset;
	uint32_t line; /* an index of line_scan.lines */
};

struct line_scan {
	struct strvec sources;
	struct code_line *lines;
	struct line_block *blocks; /* by offset, which several may share */
	struct buf names;          /* symbols, each ending with a NUL */
	size_t nlines, nblocks;
	size_t nown;      /* the lines that are not of a module; they come first */
	bool has_refused; /* a source file was left out because of `locate` */
};

/* The name under which a source file is listed, on the heap; NULL leaves the file out. */
typedef char *source_locator(const char *path);

void line_scan(struct code_map *m, source_locator *locate, struct line_scan *out);
void line_scan_clear(struct line_scan *scan);

#endif

/* The line coverage of a whole command by source file, from all its programs or from the journals of shards. */
#ifndef REPORT_LINES_LINE_TABLE_H
#define REPORT_LINES_LINE_TABLE_H

#include "run/line_store.h"

#include <jansson.h>
#include <stdio.h>

struct table_line {
	uint32_t number;
	enum line_mark mark;
	bool begins_function, changes_files;
	const char *function, *callee; /* symbols as in struct code_line, or NULL; the store or the table owns them */
};

struct table_file {
	char *path;
	struct table_line *lines; /* by number */
	size_t n;
};

/* A program without line coverage. */
struct table_gap {
	char *name;
	enum line_gap why;
	uint64_t size;
	bool is_tested; /* as in struct line_program */
};

/* A call in a Go module that changes files. The store or the table owns the texts. */
struct table_call {
	const char *path, *callee;
	uint32_t number;
	bool has_run;
};

struct line_table {
	struct table_file *files;        /* by path */
	struct table_gap *gaps;          /* the largest program first, since a test's shell commands are small */
	struct table_call *module_calls; /* by path and line */
	struct strvec symbols;           /* the texts that came from JSON */
	size_t nfiles, ngaps, nmodule_calls;
	uint64_t count[LINE_WITHOUT_FAULT + 1]; /* of lines, by mark */
};

/* Returns why a program has no line coverage, in a few words. */
const char *line_gap_reason(enum line_gap why);
/* Adds the coverage that this command's runs have collected (run/line_store.h) to the table. */
void line_table_add_store(struct line_table *t);
/* Adds the coverage in the JSON of line_table_json() to the table. The JSON is untrusted; damaged parts are skipped. */
void line_table_add_json(struct line_table *t, const json_t *j);
json_t *line_table_json(const struct line_table *t);
/* Writes the table in the tracefile format of geninfo(1). A line that ran has the count 1. */
void line_table_write_lcov(const struct line_table *t, FILE *out);
void line_table_clear(struct line_table *t);

#endif

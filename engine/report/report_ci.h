/* What continuous integration reads: JUnit's XML (-junit), and the step summary of GitHub ($GITHUB_STEP_SUMMARY). */
#ifndef TRACER_REPORT_CI_H
#define TRACER_REPORT_CI_H

#include "base/buf.h"
#include "base/err.h"
#include "engine/report/coverage.h"
#include "engine/report/text/find_text.h"
#include "engine/trial/tally.h"

#include <stdio.h>

struct junit {
	FILE *file; /* NULL: not wanted */
	char *name; /* of the suite: the program */
	struct buf cases;
	struct junit_body {
		uint64_t run;
		char *command;
		size_t at;        /* in `cases` */
		const char *find; /* one of `finds`, or NULL */
	} *bodies;          /* where the text of each failing run of a hunt starts */
	size_t nbodies;
	struct strvec finds; /* their texts, as XML */
	uint64_t tests, failures, errors, skipped;
};

/* path NULL: nothing is written. */
int junit_open(struct junit *j, const char *path, const char *program, struct err *e);
/* command: what reproduces it. */
void junit_seed(struct junit *j, const struct trial *o, const char *command);
/* Puts the text of a find before that of each of its runs. */
void junit_find(struct junit *j, const struct find_text *find);
/* A test case that is not a run. */
struct junit_test {
	const char *name;
	enum outcome outcome;
	const char *type, *message, *text; /* unless it has passed; `text` may be NULL */
	int64_t ms;
};
void junit_test(struct junit *j, const struct junit_test *test);
/* The same without a text and a time. */
void junit_case(struct junit *j, const char *name, enum outcome outcome, const char *type, const char *message);
/* Adds a test case for each reason why the command does not pass, other than a run. */
void junit_verdict(struct junit *j, const struct tally *tally, const struct coverage *c);
/* Writes it all; false when it could not. */
bool junit_close(struct junit *j, int64_t elapsed_ms);

/* Appends a section to the summary of the step that runs us: a heading and the report as it stands on the terminal. */
void step_summary(const char *heading, const struct buf *report);

#endif

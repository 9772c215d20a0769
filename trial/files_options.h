/* The options -keep-files, -copy-out, -copy-args and -exec, and the request that they make of each run. */
#ifndef TRIAL_FILES_OPTIONS_H
#define TRIAL_FILES_OPTIONS_H

#include "base/err.h"
#include "run/files_request.h"

struct run_options;

/* The values of those options. All zeros are the defaults. */
struct files_options {
	uint64_t max_bytes;
	bool max_given;
	struct strvec patterns, dests; /* of each -copy-out; a destination is absolute, or "" */
	bool copy_args;
	bool test_reports; /* see struct files_request */
	struct exec_request exec;
	bool many;       /* there is more than one seed */
	uint64_t stored; /* bytes in the run directories so far */
};

/* Setters for the option tables; `to` is a struct run_options. */
int files_set_keep(void *to, const char *value, struct err *e);
int files_set_keep_inputs(void *to, const char *value, struct err *e);
int files_set_copy_out(void *to, const char *value, struct err *e);
void files_options_clear(struct files_options *o);

/*
 * Checks and prepares -copy-out and -exec: hides the destinations of a sweep from guests, and reserves standard output
 * for the command of -exec. Call it once, before the first run and before anything is printed. Returns 0, or -1 with
 * *e.
 */
int files_options_prepare(struct run_options *o, struct err *e);

/*
 * Returns a new request for the files of one run, for run_config.files. `rundir` says that the run may get a run
 * directory. Returns NULL if no file is wanted, or with e->msg set after an error.
 */
struct files_request *files_request_new(const struct run_options *o, bool rundir, struct err *e);
/* Frees the request, and adds the bytes that it has stored to o->stored. `r` may be NULL. */
void files_request_free(struct files_options *o, struct files_request *r);

#endif

/*
 * Run folders, .simrun/seed-N below the launch directory: run.json (what the run is), result.json, plan.json, trace.jsonl
 * and output/NODE. Folders appear whole or not at all: they are made under another name and renamed.
 *
 * A run that is not to be kept touches no file until it has failed: its run.json is made up before the first guest starts,
 * but held in memory, so that a simrun that is killed leaves nothing. With -keep it is written at once.
 */
#ifndef TRACER_RUNDIR_H
#define TRACER_RUNDIR_H

#include "base/buf.h"
#include "base/err.h"
#include "run/result/cause.h"
#include "run/run.h"
#include "trial/settings.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* What a run directory keeps of the end of the output and of the trace when the limit on output was exceeded. */
enum { RUNDIR_RUNAWAY_BYTES = 4 << 20 };

/* Appends the page of the run directory `dir`, as run_page_build() does. Returns a negative number with *e on failure. */
typedef long rundir_page_fn(struct buf *out, int dir, const char *path, int output_fd, struct err *e);

/* The path of a seed's folder, relative to the launch directory. Heap. */
char *rundir_path(uint64_t seed);
/* What run.json says before the run. The caller releases it. */
json_t *rundir_header(const struct run_config *cfg);
/* Of the seed, the options and the plan in that header. */
uint64_t rundir_config_digest(const struct run_config *cfg);
/* Writes a folder with nothing but run.json. */
int rundir_begin(const char *path, const json_t *header, struct err *e);
/*
 * Writes the whole folder in place of an older one, whose failure is kept (earlier.h). Only the owner may enter a folder
 * that holds a secret. trace_fd: a file with the trace, or -1.
 */
int rundir_write(const char *path, json_t *header, const struct run_config *cfg, const struct run_result *res, int trace_fd,
		 rundir_page_fn *build_page, struct err *e);

/* Writes history.jsonl and timeline.html, where the run has them, into an existing folder. */
int rundir_add_history(const char *path, const struct run_result *res, struct err *e);
/* The same for the conversation. The user knows the directory as `name`. */
int rundir_add_conversation(const char *path, const char *name, const struct run_result *res, struct err *e);

/* What a folder tells of an earlier run. */
struct rundir_record {
	char *directory;   /* the launch directory */
	char *version;
	struct strvec argv;
	bool has_result;   /* result.json was there; then: */
	uint64_t hash, calls;
	char *cls;         /* the name of its class, "" when it passed */
	bool at_wall_limit; /* the wall-clock limit has ended it */
	bool no_evidence;  /* it says that the run has none */
	int64_t early_failure_ns; /* the time of a failure that was noticed only later; otherwise 0 */
	struct strvec binaries; /* "path digest" */
	struct sites sites;
	struct causes causes; /* of a shrunk run */
	enum sandbox_kind sandbox;  /* as recorded: the engine replaces these two in cfg with this host's */
	enum address_layout layout;
	json_t *header;    /* run.json, which cfg points into */
};
/* The folder that a word of the command line means: "seed-7" and "7" are of the present directory. Heap. */
char *rundir_find(const char *word);
/*
 * Fills in o->cfg, o->env and o->seeds, and *rec, which must live as long as *o is used. What the command line has set
 * stays. It fails if run.json, result.json, plan.json or inputs.json is damaged, or if the run is of another architecture.
 */
int rundir_load(const char *dir, struct run_options *o, struct rundir_record *rec, struct err *e);
/* Only the check for damage, for a command that makes no run. */
int rundir_check(const char *dir, struct err *e);
/* rundir_load() from the contents of run.json alone. *rec must be zero. */
int rundir_load_header(json_t *j, struct run_options *o, struct rundir_record *rec, struct err *e);
void rundir_record_clear(struct rundir_record *rec);

/* Appends the file `from`, from offset `at` on, to the descriptor `to`. */
int copy_file(int from, off_t at, int to, struct err *e);
/* An array of json_exact() strings. `v` ends with NULL, or is NULL. */
json_t *strings_json(const char *const *v);

#endif

/* The settings of a sweep, from the command line or from a run directory. */
#ifndef SWEEP_SETTINGS_H
#define SWEEP_SETTINGS_H

#include "base/buf.h"
#include "base/err.h"
#include "run/config/fault_config.h"
#include "run/config/guestenv.h"
#include "run/config/scenario.h"
#include "run/config_table.h"
#include "run/result/gaps.h"
#include "trial/files_options.h"
#include "trial/seeds.h"

#include <stdbool.h>

/* -shard K/N: this command makes one part of a sweep or hunt (store/journal/). */
struct shard_options {
	enum { SHARD_OF_SWEEP, SHARD_OF_HUNT, SHARD_OF_TESTS } of; /* what the command can divide */
	uint64_t number, count; /* K, from 1, and N; 0: not given */
	const char *dir;        /* of -shard-dir; NULL: the default */
};

struct run_options {
	struct run_config cfg; /* what is the same for every seed; cfg.seed and descriptors are filled in per run */
	struct seeds seeds;
	bool seeds_given;      /* by -seed or -seeds */
	struct shard_options shard;
	uint64_t jobs;         /* runs at once, >= 1 */
	bool jobs_given;
	uint64_t chosen_jobs;  /* that share the default limits, if simrun has chosen their number; else 0 */
	bool until_fail;
	uint64_t max_failures; /* 0: no limit */
	uint64_t max_runs;     /* -runs; 0: not given */
	int64_t for_s;         /* 0: no limit */
	bool remember;         /* seeds that fail are remembered, and run first the next time */
	bool check;            /* every seed twice */
	bool strict;           /* a hunt finishes every costly run at once */
	gap_set accepted_gaps; /* of -accept */
	bool explore;          /* losses of power, see explore.h: */
	uint64_t explore_states; /* at each point at most */
	bool keep;             /* run folders of passing runs too */
	struct files_options files;
	bool keep_inputs_given;
	uint64_t keep_inputs;  /* the size limit of store/rundir/input_store.h; 0: nothing is stored */
	enum { INPUTS_AUTO, INPUTS_RECORDED, INPUTS_CURRENT } inputs; /* what a stored run gets of files that have changed */
	bool quiet;
	bool fault_counts;     /* a sweep prints the table of faults */
	const char *scenario_path; /* of -c, or of the first -compose; NULL */
	struct strvec compose_files; /* of -compose */
	const char *images_path;     /* of -images; NULL: none */
	struct scenario scenario;  /* of -c, and of the options that say the same; cfg.scenario points to it */
	const char *json_path; /* "-": standard output; NULL: none */
	const char *junit_path; /* NULL: none */
	const char *finds_path; /* NULL: none */
	const char *unreached_path; /* likewise */
	const char *html_path;  /* NULL: none */
	const char *coverage_path; /* NULL: none */
	bool coverage_off;      /* -coverage off */
	const char *messages;   /* of -messages: "all", or nodes joined by +; NULL: none */
	const char *pcap_dir;   /* of -pcap; NULL: none */
	const char *trace_path; /* NULL: trace.jsonl in the run folder */
	struct strvec env_added; /* of -env */
	struct strvec env_options; /* what cfg.env_options points to */
	struct strvec hidden;  /* what cfg.hidden points to */
	struct strvec env;     /* the whole environment of the guests */
	struct fault_config faults; /* cfg.faults, when there is something */
	struct strvec fault_options; /* the values of -fault, which -faults none does not take back */
	json_t *switches, *no_switch, *thread_profile, *durable; /* what cfg points to; owned */
	json_t *test_origin;   /* "runner" of run.json, which simrun flaky writes for retest; owned; NULL: none */
	json_t *compose_origin; /* the same for "compose": see run/config/node/compose_origin.h */
	json_t *bounds;        /* the same for "bounds", which searches write */
	bool faults_said;      /* by -faults or -fault, not only by the file of -c */
	config_given given;    /* see INPUT_GIVEN() */
	bool parallel;         /* the command makes many runs, whatever `seeds` holds */
	bool epoch_given, epoch_now; /* -epoch; with the value "now" */
	bool env_from_caller;  /* `env` was made from this process's environment, not read from a run directory */
	bool faults_by_default; /* nobody said which */
	struct buf repro;      /* the options that change a run, but -seed; quoted, each followed by a space */
};

void run_options_init(struct run_options *o);
void run_options_clear(struct run_options *o);
/* Applies the inputs and limits of a command line to a stored run that was loaded into other options. */
void run_options_override(struct run_options *stored, const struct run_options *given);

/* Whether the command line has set this member of o->cfg, by an option of run/config_table.c. */
#define INPUT_GIVEN(o, member) ((o)->given[offsetof(struct run_config, member)])
/* Whether the user has named faults, rather than left them to the default. */
bool options_ask_for_faults(const struct run_options *o);

#endif

/*
 * A log of the runs that a command starts, in simrun-debug. With SIMRUN_DEBUG_RUNS=FILE, each run appends its run.json
 * and the settings that are not recorded there, as one line. With SIMRUN_DEBUG_SLOW, each also takes over a second.
 */
#include "binary/debug_file.h"
#include "engine/snapshots/pool.h"
#include "run/files_request.h"
#include "store/rundir/rundir.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

enum { SLOW_US = 1100000 };

/* The linker's --wrap puts this between the engine and its snapshots. */
int real_snapshots_start(struct lane_run where, struct worker *w, run_fn *run, const struct run_config *cfg,
			 struct err *e) __asm__("__real_snapshots_start");
int logged_snapshots_start(struct lane_run where, struct worker *w, run_fn *run, const struct run_config *cfg,
			   struct err *e) __asm__("__wrap_snapshots_start");

static void log_run(const char *path, unsigned jobs, const struct run_config *cfg)
{
	json_t *j = rundir_header(cfg);
	FILE *log = fopen(path, "ae");

	ENSURE(log);
	json_object_update_new(j, json_pack("{s:i, s:b, s:b, s:b, s:I, s:s?, s:b}", "jobs", jobs, "fast_path",
					    cfg->fast_path != FAST_PATH_OFF, "repeat", cfg->unjudged, "observe",
					    cfg->observe, "keep_files",
					    (json_int_t)(cfg->files ? cfg->files->max_bytes : 0), "gdb", cfg->gdb,
					    "gdb_start", cfg->gdb_start));
	json_object_set_new(j, "debug_dirs", json_integer((json_int_t)debug_search.dirs.n));
	json_dumpf(j, log, JSON_COMPACT);
	fputc('\n', log);
	ENSURE(fclose(log) == 0);
	json_decref(j);
}

int logged_snapshots_start(struct lane_run where, struct worker *w, run_fn *run, const struct run_config *cfg,
			   struct err *e)
{
	if (getenv("SIMRUN_DEBUG_RUNS"))
		log_run(getenv("SIMRUN_DEBUG_RUNS"), where.lanes, cfg);
	if (getenv("SIMRUN_DEBUG_SLOW"))
		usleep(SLOW_US);
	return real_snapshots_start(where, w, run, cfg, e);
}

/*
 * observers OPTIONS PROGRAM: makes the plain run of a command line, and then the same run with each observer in turn.
 * For each it prints "NAME HASH VIRTUAL_NS CLASS", and "idle" after that if the observer has reported nothing.
 */
#include "base/mem.h"
#include "base/tmpdir.h"
#include "cli/run_options.h"
#include "cli/simulator.h"
#include "engine/snapshots/pool.h"
#include "run/result.h"
#include "store/rundir/rundir.h"
#include "tracer/doctor/doctor.h"

#include <inttypes.h>
#include <poll.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>

enum { SURVEY_STATES = 4, SNAPSHOT_SYSCALLS = 40 };

static struct run_config plain;

static void run(const struct run_config *cfg, struct run_result *res)
{
	struct worker w = {0};
	struct err e = {0};

	if (snapshots_start((struct lane_run){.lanes = 1}, &w, simulator_run, cfg, &e) < 0)
		BUG("%s", e.msg);
	while (w.pipe >= 0 && !w.ended && poll(&(struct pollfd){.fd = w.pipe, .events = POLLIN}, 1, -1) > 0)
		worker_read(&w);
	worker_result(&w, res);
	ENSURE(snapshots_finish(0, res));
}

static void print(const char *name, const struct run_result *res, bool reported)
{
	printf("%s %016" PRIx64 " %" PRId64 " %s%s\n", name, res->hash, res->virtual_ns, verdict_name(res->cls),
	       reported ? "" : " idle");
	fflush(stdout);
}

/* Runs with the assignments to `cfg`. `reported` is a condition on `res`. */
#define OBSERVE(name, reported, ...)                                                                                   \
	do {                                                                                                           \
		struct run_config cfg = plain;                                                                         \
		struct run_result res;                                                                                 \
                                                                                                                       \
		__VA_ARGS__;                                                                                           \
		run(&cfg, &res);                                                                                       \
		print(name, &res, reported);                                                                           \
		run_result_clear(&res);                                                                                \
	} while (0)

static void observe_each(void)
{
	static const struct store_profile_options births, stores = {.node = "worker"};
	static const struct snapshot_points points = {.every_syscalls = SNAPSHOT_SYSCALLS};
	const int trace = unnamed_file(&(struct err){0});

	OBSERVE("plain", res.calls);
	OBSERVE("trace", res.trace_hash, cfg.trace = TRACE_BYTES, cfg.trace_fd = trace);
	OBSERVE("births", res.stores.len, cfg.store_profile = &births);
	OBSERVE("store_profile", res.stores.len, cfg.store_profile = &stores);
	OBSERVE("observe", res.observed.len, cfg.observe = true);
	OBSERVE("survey", res.survey.len, cfg.survey = SURVEY_STATES);
	OBSERVE("conversation", true, cfg.conversation = 16);
	OBSERVE("log_accesses", res.accesses.len, cfg.log_accesses = true);
	OBSERVE("log_turns", res.turns.len, cfg.log_turns = true);
	OBSERVE("since", res.host_changes.len, cfg.since.tv_sec = 1);
	OBSERVE("record_to", res.recorded.len, cfg.record_from = 1, cfg.record_to = SNAPSHOT_SYSCALLS);
	OBSERVE("hash_files", res.branch.files_hash, cfg.hash_files = true);
	OBSERVE("unjudged", true, cfg.unjudged = true);
	OBSERVE("fast_path", true, cfg.fast_path = FAST_PATH_OFF);
	OBSERVE("debug_stores", true, cfg.debug_stores = STORES_VERIFY);
	OBSERVE("find_sites", true, cfg.find_sites = true);
	OBSERVE("sites_complete", true, cfg.find_sites = cfg.sites_complete = true);
	OBSERVE("snapshot_points", true, cfg.snapshot_points = &points);
	OBSERVE("family", res.branch.is_branch, cfg.snapshot_points = &points);
	snapshots_end();
	OBSERVE("all_of_a_hunt", res.stores.len && res.observed.len, cfg.store_profile = &births, cfg.observe = true,
		cfg.log_accesses = true, cfg.snapshot_points = &points);
	snapshots_end();
}

int main(int argc, char **argv)
{
	struct run_options o;
	struct err e = {0};

	json_object_seed(1);
	run_options_init(&o);
	if (run_options_parse(&o, FOR_RUN, argc - 1, argv + 1, &e) < 0)
		BUG("%s", e.msg);
	sandbox_use_probes(&doctor_sandbox_probes);
	if (doctor_preflight(&e) < 0)
		BUG("%s", e.msg);
	sandbox_adapt(&o.cfg);
	plain = o.cfg;
	plain.trace = TRACE_OFF;
	seeds_next(&o.seeds, &plain.seed);
	observe_each();
	while (wait(NULL) > 0)
		continue;
	run_options_clear(&o);
	return 0;
}

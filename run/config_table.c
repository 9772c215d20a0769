#include "run/config_table.h"

#include "base/mem.h"
#include "run/behaviour.h"
#include "run/config/draws.h"
#include "run/config/fault_config.h"
#include "run/config/scenario.h"
#include "run/config/source_range.h"
#include "run/config/switch_spec.h"
#include "fsfaults/selector.h"
#include "run/host_files/epoch.h"

#include <stdlib.h>
#include <string.h>

/* Without any cost, a loop of syscalls would keep the clock from moving. */
enum { SYSCALL_COST_MIN_NS = 100, CPUS_MAX = 64, STORED_CPUS_MAX = 1024 };

/* ---- members whose type is their own ---- */

/* It is only for human readers: a replay chooses the same values from the seed. */
static json_t *write_preempt_drawn(const struct run_config *cfg)
{
	struct rng r;
	const struct preempt_drawn d = preempt_drawn(cfg->preempt, cfg->seed, &r);
	json_t *j;

	if (cfg->preempt == PREEMPT_OFF)
		return NULL;
	j = json_object();
	json_object_set_new(j, "behind_calls", json_boolean(d.steps));
	json_object_set_new(j, "at_points", json_boolean(d.points));
	json_object_set_new(j, "at_probes", json_boolean(d.probes));
	json_object_set_new(j, "cut_short_one_in", json_integer(1LL << d.rarity));
	json_object_set_new(j, "accesses_at_most", json_integer(1LL << d.reach));
	json_object_set_new(j, "instructions", json_integer((json_int_t)d.budget));
	json_object_set_new(j, "count_one_in", json_integer(1LL << d.every));
	json_object_set_new(j, "passes_at_most", json_integer(1LL << d.passes));
	json_object_set_new(j, "functions_around", json_integer(d.around));
	json_object_set_new(j, "points_at_accesses", json_boolean(d.accesses));
	json_object_set_new(j, "points_where_threads_go", json_boolean(d.meets));
	json_object_set_new(j, "passes", json_integer(d.budget_passes));
	json_object_set_new(j, "probe_one_in", json_integer(1LL << d.probed));
	json_object_set_new(j, "hits_at_most", json_integer(1LL << d.hits));
	json_object_set_new(j, "hits", json_integer((json_int_t)d.budget_hits));
	return j;
}

static json_t *write_switches(const struct run_config *cfg)
{
	return json_array_size(cfg->switches) ? json_incref(cfg->switches) : NULL;
}

static int read_switches(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	cfg->switches = value;
	return value ? switches_check(value, e) : 0;
}

static json_t *write_durable(const struct run_config *cfg)
{
	return json_array_size(cfg->durable) ? json_incref(cfg->durable) : NULL;
}

static int read_durable(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	cfg->durable = value;
	if (value && !json_is_array(value))
		return err_set(e, 0, "expected an array of rules");
	for (size_t i = 0; i < json_array_size(value); i++) {
		const char *rule = json_string_value(json_array_get(value, i));

		if (disk_rule_check(rule ? rule : "", e) < 0)
			return -1;
	}
	return 0;
}

static json_t *write_no_switch(const struct run_config *cfg)
{
	return json_array_size(cfg->no_switch) ? json_incref(cfg->no_switch) : NULL;
}

static int read_no_switch(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	cfg->no_switch = value;
	return value ? source_ranges_check(value, e) : 0;
}

static json_t *write_draws(const struct run_config *cfg)
{
	return json_array_size(cfg->draws) ? json_incref(cfg->draws) : NULL;
}

static int read_draws(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	cfg->draws = value;
	return value ? draws_check(value, e) : 0;
}

static json_t *write_thread_profile(const struct run_config *cfg)
{
	return json_incref(cfg->thread_profile);
}

static int read_thread_profile(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	cfg->thread_profile = value;
	return value ? thread_profile_check(value, e) : 0;
}

static json_t *write_hook_code(const struct run_config *cfg)
{
	return json_incref(cfg->hook_code);
}

static int read_hook_code(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	const char *runtime;
	json_t *code;

	cfg->hook_code = value;
	if (value && !json_is_object(value))
		return err_set(e, 0, "expected an object");
	json_object_foreach(value, runtime, code)
	{
		const size_t n = json_string_length(code);

		if (!n || n % 2 || strspn(json_string_value(code), "0123456789abcdef") != n)
			return err_set(e, 0, "expected pairs of hexadecimal digits for each runtime");
	}
	return 0;
}

/* The policy that "auto" stands for with this seed. */
static json_t *write_sched(const struct run_config *cfg)
{
	return json_string(sched_policy_name(sched_policy_for(cfg->sched, cfg->seed)));
}

static json_t *write_faults(const struct run_config *cfg)
{
	return cfg->faults ? fault_config_json(cfg->faults) : json_object();
}

static int read_faults(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	cfg->faults = to->faults;
	return fault_config_from_json(to->faults, value, e);
}

static json_t *write_scenario(const struct run_config *cfg)
{
	return cfg->scenario ? scenario_json(cfg->scenario) : NULL;
}

static int read_scenario(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	char *text = value ? json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY) : NULL;
	const int rc = text ? scenario_parse(to->scenario, "line", text, strlen(text), e) : 0;

	cfg->scenario = to->scenario;
	free(text);
	return rc;
}

static json_t *write_without(const struct run_config *cfg)
{
	return behaviour_set_json(&cfg->without);
}

static int read_without(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	return behaviour_set_from_json(&cfg->without, value, e);
}

static json_t *write_limits(const struct run_config *cfg)
{
	return limits_json(&cfg->limits);
}

static int read_limits(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	return limits_from_json(&cfg->limits, value, e);
}

static json_t *write_exit_answers(const struct run_config *cfg)
{
	return exit_answers_json(&cfg->exit_answers);
}

static int read_exit_answers(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	return exit_answers_from_json(&cfg->exit_answers, value, e);
}

static json_t *write_sites(const struct run_config *cfg)
{
	return cfg->sites && cfg->sites->n ? sites_json(cfg->sites) : NULL;
}

static int read_sites(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e)
{
	cfg->sites = to->sites;
	return value ? sites_from_json(to->sites, value, e) : 0;
}

static int set_at(void *to, const char *v, struct err *e)
{
	static const char *const taken[] = {"/proc", "/sys", "/dev"};

	if (v[0] != '/')
		return err_set(e, 0, "the directory in the sandbox must be absolute; use /%s", v);
	if (!v[strspn(v, "/.")])
		return err_set(e, 0, "the sandbox's root cannot be replaced; name a directory below it");
	for (size_t i = 0; i < ARRAY_LEN(taken); i++) {
		size_t n = strlen(taken[i]);
		if (!strncmp(v, taken[i], n) && (v[n] == '/' || !v[n]))
			return err_set(e, 0, "%s is reserved by simrun; name a directory outside it", taken[i]);
	}
	((struct run_config *)to)->at = v;
	return 0;
}

/* ---- the table ---- */

#define CFG struct run_config

/* clang-format off */
const struct config_row config_table[] = {
	{"preempt", ROW_REQUIRED,
	 .option = {"preempt", "off|light|default|heavy", FOR_NEW,
		    "how often threads are preempted between syscalls; default off",
		    CHOICE_IN(CFG, preempt, "level", "off|light|default|heavy"), .group = GROUP_THREADS}},
	{"preempt_drawn", ROW_LOCAL, .write = write_preempt_drawn},
	{"switches", ROW_BRANCH, .option = {OTHER_IN(CFG, switches)}, .write = write_switches, .read = read_switches},
	{"no_switch", 0, .option = {OTHER_IN(CFG, no_switch)}, .write = write_no_switch, .read = read_no_switch},
	{"thread_profile", ROW_BRANCH, .option = {OTHER_IN(CFG, thread_profile)},
	 .write = write_thread_profile, .read = read_thread_profile},
	{"runtime_hooks", 0,
	 .option = {"runtime-hooks", "on|off", FOR_NEW,
		    "whether Python and Java code has switch points; default on\nin hunts and with -switch",
		    FLAG_IN(CFG, runtime_hooks), .group = GROUP_REPRODUCTION}},
	{"sched", ROW_REQUIRED | ROW_AFTER_LOADING, .initial = SCHED_POLICY_AUTO, .write = write_sched,
	 .option = {"sched", "auto|random|sticky|pct|fifo", FOR_NEW,
		    "the scheduling policy; default auto: chosen at random by\nthe seed",
		    CHOICE_IN(CFG, sched, "policy", "auto|random|sticky|pct|fifo"), .group = GROUP_THREADS}},
	{"sched_seed", 0,
	 .option = {"sched-seed", "N", FOR_NEW, "give the policy other random choices, and change nothing else;\ndefault 0",
		    NUMBER_IN(CFG, sched_seed, 0, INT32_MAX), .group = GROUP_REPRODUCTION}},
	{"random_seed", 0,
	 .option = {"random-seed", "N", FOR_NEW, "give guests other random numbers, and change nothing else;\ndefault 0",
		    NUMBER_IN(CFG, random_seed, 0, INT32_MAX), .group = GROUP_REPRODUCTION}},
	{"draws", 0, .option = {OTHER_IN(CFG, draws)}, .write = write_draws, .read = read_draws},
	{"disk", ROW_REQUIRED,
	 .option = {"disk", "ext4|xfs|btrfs|posix", FOR_NEW,
		    "the nodes' file system, which determines what survives a\npower loss (-faults +power); default ext4",
		    CHOICE_IN(CFG, disk, "file system", "ext4|xfs|btrfs|posix"), .group = GROUP_FAULTS}},
	{"durable", 0, .option = {OTHER_IN(CFG, durable)}, .write = write_durable, .read = read_durable},
	{"faults", ROW_REQUIRED | ROW_BRANCH | ROW_LOCAL, .option = {OTHER_IN(CFG, faults)},
	 .write = write_faults, .read = read_faults},
	{"epoch_s", ROW_REQUIRED | ROW_AFTER_LOADING, .initial = EPOCH_EARLIEST_DEFAULT, .option = {NUMBER_IN(CFG, epoch_s, 0, INT64_MAX)}},
	{"epoch_fraction_ns", ROW_AFTER_LOADING,
	 .option = {"epoch-fraction", "D", FOR_NEW, "the part of a second that is added to -epoch; default 0:\nchosen by the seed",
		    TIME_IN(CFG, epoch_fraction_ns, 0, NS_PER_S), .group = GROUP_REPRODUCTION}},
	{"usual_epoch_s", ROW_AFTER_LOADING, .option = {NUMBER_IN(CFG, usual_epoch_s, 0, EPOCH_LATEST_FILE)}},
	{"ticks", ROW_AFTER_LOADING,
	 .option = {"ticks", "off|on|seconds", FOR_NEW,
		    "let a millisecond elapse before some clock reads and I/O;\nseconds steps the wall clock instead; default off",
		    CHOICE_IN(CFG, ticks, "value", "off|on|seconds"), .group = GROUP_MACHINE}},
	{"first_tick", 0,
	 .option = {"first-tick", "ID", FOR_NEW, "omit the ticks before this one",
		    NUMBER_IN(CFG, first_tick, 0, TICK_NONE), .group = GROUP_REPRODUCTION}},
	{"last_tick", 0,
	 .option = {"last-tick", "ID", FOR_NEW, "inject this tick, and omit those after it",
		    NUMBER_IN(CFG, last_tick, 0, TICK_NONE), .group = GROUP_REPRODUCTION}},
	{"cpus", ROW_REQUIRED, .initial = 2, .stored = {1, STORED_CPUS_MAX},
	 .option = {"cpus", "N", FOR_NEW, "the number of CPUs that guests see; default 2",
		    NUMBER_IN(CFG, cpus, 1, CPUS_MAX), .group = GROUP_MACHINE}},
	{"call_cost_ns", ROW_REQUIRED, .initial = 1000, .stored = {0, INT64_MAX},
	 .option = {"syscall-cost", "D", FOR_NEW, "the virtual time that a syscall takes; default 1us",
		    TIME_IN(CFG, call_cost_ns, SYSCALL_COST_MIN_NS, 10 * NS_PER_MS), .group = GROUP_REPRODUCTION}},
	{"clock_read_cost_ns", ROW_REQUIRED, .initial = 5, .option = {TIME_IN(CFG, clock_read_cost_ns, 0, INT64_MAX)}},
	{"timeout_s", ROW_REQUIRED | ROW_BRANCH, .initial = 600,
	 .option = {"timeout", "D", FOR_ALL, "wall-clock time limit for each run; default 10m, or as\nrecorded",
		    SECONDS_IN(CFG, timeout_s), .group = GROUP_LIMITS}},
	{"trace", ROW_REQUIRED | ROW_LOCAL, .initial = TRACE_EVENTS,
	 .option = {CHOICE_IN(CFG, trace, "level", "off|events|calls|bytes")}},
	{"scenario", 0, .option = {OTHER_IN(CFG, scenario)}, .write = write_scenario, .read = read_scenario},
	{"auto_nodes", 0, .initial = AUTO_NODES_RESTARTABLE, .absent = AUTO_NODES_LISTENERS,
	 .option = {"auto-nodes", "restartable|listeners", FOR_NEW,
		    "which unnamed listening processes become nodes: restartable\n"
		    "(default) for those that can be restarted, listeners for all",
		    CHOICE_IN(CFG, auto_nodes, "rule", "listeners|restartable"), .group = GROUP_MACHINE}},
	{"panics", 0, .initial = PANICS_FAIL, .absent = PANICS_WARN,
	 .option = {"panics", "warn|fail", FOR_NEW | FOR_RETEST,
		    "whether a node's uncaught panic or exception, or a sanitizer's report,\nfails the run; default fail",
		    CHOICE_IN(CFG, panics, "value", "warn|fail"), .group = GROUP_MACHINE}},
	{"fail_stop", 0, .initial = true,
	 .option = {"fail-stop", "on|off", FOR_NEW | FOR_RETEST,
		    "a node may stop after any injected disk error, and is\nrestarted; default on",
		    FLAG_IN(CFG, fail_stop), .group = GROUP_MACHINE}},
	{"disk_error_panics", 0,
	 .option = {"disk-error-panics", "named|any", FOR_NEW | FOR_RETEST,
		    "which panics, aborts and exits are accepted after a disk error:\nthose that name the error (default), or any",
		    CHOICE_IN(CFG, disk_error_panics, "value", "named|any"), .group = GROUP_MACHINE}},
	{"workload_end", ROW_BRANCH, .option = {CHOICE_IN(CFG, workload_end, "value", "unknown|endless|finite")}},
	{"giving_up", ROW_BRANCH, .option = {CHOICE_IN(CFG, giving_up, "value", "fails|allowed|confirmed")}},
	{"exit_answers", ROW_BRANCH | ROW_LOCAL, .option = {OTHER_IN(CFG, exit_answers)},
	 .write = write_exit_answers, .read = read_exit_answers},
	{"zeroed_exit", ROW_LOCAL, .option = {NUMBER_IN(CFG, zeroed_exit, 0, INT64_MAX)}},
	{"leftover_check", ROW_LOCAL, .option = {CHOICE_IN(CFG, leftover_check, "value", "watch|control|examine|cleared")}},
	{"failed_exit", ROW_LOCAL, .option = {TEXT_IN(CFG, failed_exit)}},
	{"disk_error_restart_ns", 0, .stored = {0, INT64_MAX},
	 .option = {"disk-error-restart", "D", FOR_NEW | FOR_RETEST,
		    "restart a node that runs on after a disk error, once its disk\nhas worked for D, such as 10s; default 0, which is off",
		    TIME_IN(CFG, disk_error_restart_ns, 0, 3600 * NS_PER_S), .group = GROUP_MACHINE}},
	{"behaviour", ROW_REQUIRED | ROW_BEHAVIOUR, .initial = RELEASE_NEWEST,
	 .option = {NUMBER_IN(CFG, behaviour, RELEASE_0_1_0, RELEASE_NEWEST)}},
	{"without", ROW_BEHAVIOUR, .option = {OTHER_IN(CFG, without)}, .write = write_without, .read = read_without},
	{"limits", ROW_LOCAL, .option = {OTHER_IN(CFG, limits)}, .write = write_limits, .read = read_limits},
	{"name_server", 0, .initial = true,
	 .option = {"name-server", "on|off", FOR_NEW,
		    "whether a simulated name server answers for node names;\ndefault on",
		    FLAG_IN(CFG, name_server), .group = GROUP_MACHINE}},
	{"decrypt", 0, .initial = true, .absent = true,
	 .option = {"decrypt", "on|off", FOR_NEW,
		    "whether finds and faults use the plaintext of TLS between\nguests; default on",
		    FLAG_IN(CFG, decrypt), .group = GROUP_FAULTS}},
	{"tls_text", ROW_LOCAL,
	 .option = {"tls-text", NULL, FOR_NEW | FOR_REPLAY,
		    "show the decrypted text of protocols without a decoder,\nwhich may have passwords",
		    FLAG_IN(CFG, tls_text), .group = GROUP_FAULTS}},
	{"disk_cost_ns", 0, .stored = {0, INT64_MAX},
	 .option = {"disk-cost", "D", FOR_NEW, "the virtual time that a sync or direct I/O takes; default 0",
		    TIME_IN(CFG, disk_cost_ns, 0, 10 * NS_PER_S), .group = GROUP_MACHINE}},
	{"io_uring", 0, .initial = true,
	 .option = {"io-uring", "on|off", FOR_NEW, "off refuses io_uring, as Docker does; default on",
		    FLAG_IN(CFG, io_uring), .group = GROUP_MACHINE}},
	{"throttle", ROW_BRANCH,
	 .option = {"throttle", "on|off", FOR_NEW, "slow down storms of retries, polls and sleeps; default off",
		    FLAG_IN(CFG, throttle), .group = GROUP_REPRODUCTION}},
	{"throttle_from_ns", ROW_BRANCH,
	 .option = {"throttle-from", "D", FOR_NEW, "the virtual time at which -throttle begins; default 0",
		    TIME_IN(CFG, throttle_from_ns, 0, INT64_MAX), .group = GROUP_REPRODUCTION}},
	{"at", 0,
	 .option = {"at", "DIR", FOR_NEW,
		    "the path at which guests see the current directory;\ndefault: its path on the host",
		    TEXT_IN(CFG, at), .set = set_at, .group = GROUP_MACHINE}},
	{"sandbox", ROW_LOCAL, .option = {CHOICE_IN(CFG, sandbox, "sandbox", "namespaces|plain")}},
	{"layout", ROW_LOCAL, .option = {CHOICE_IN(CFG, layout, "layout", "kernel|lower|lowest")}},
	{"open_files", .option = {NUMBER_IN(CFG, open_files, 0, 1 << 20)}},
	{"wake_delay_ns", .option = {TIME_IN(CFG, wake_delay_ns, 0, NS_PER_S)}},
	{"test", ROW_BRANCH, .option = {TEXT_IN(CFG, test)}},
	{"test_order", ROW_BRANCH, .option = {TEXT_IN(CFG, test_order)}},
	{"pass_seed", ROW_AFTER_LOADING, .option = {NUMBER_IN(CFG, pass_seed, 0, INT32_MAX)}},
	{"loading_epoch_s", 0, .option = {NUMBER_IN(CFG, loading_epoch_s, 0, EPOCH_LATEST_FILE)}},
	{"until_output", 0, .option = {REGEX_IN(CFG, until_output)}},
	{"counting_sites", ROW_LOCAL, .option = {OTHER_IN(CFG, sites)}, .write = write_sites, .read = read_sites},
	{"hook_code", ROW_LOCAL, .option = {OTHER_IN(CFG, hook_code)}, .write = write_hook_code, .read = read_hook_code},
	{"debug_leak", 0,
	 .option = {"debug-leak", "N", FOR_NEW | OPTION_HIDDEN, "", NUMBER_IN(CFG, debug_leak, 0, INT32_MAX)}},

	/* What cannot change a run needs a row only if an option sets it, or if a branch may change it. */
	{"fast_path", ROW_UNRECORDED,
	 .option = {"fast-path", "on|off|stats", FOR_ALL,
		    "off disables the shortcuts for busy loops and resident\nsizes; same results; default on",
		    CHOICE_IN(CFG, fast_path, "value", "on|off|stats"), .group = GROUP_REPRODUCTION}},
	{"debug_stores", ROW_UNRECORDED,
	 .option = {"debug-stores", "compare|verify", FOR_NEW | OPTION_HIDDEN | OPTION_REPRO, "",
		    CHOICE_IN(CFG, debug_stores, "value", "watch|compare|verify")}},
	{"until_ns", ROW_UNRECORDED | ROW_BRANCH, .option = {TIME_IN(CFG, until_ns, 0, INT64_MAX)}},
	{"until_calls", ROW_UNRECORDED | ROW_BRANCH, .option = {NUMBER_IN(CFG, until_calls, 0, INT64_MAX)}},
	{"survey", ROW_UNRECORDED | ROW_BRANCH, .option = {NUMBER_IN(CFG, survey, 0, INT32_MAX)}},
	{"survey_scope", ROW_UNRECORDED | ROW_BRANCH, .option = {NUMBER_IN(CFG, survey_scope, 0, SURVEY_RECOVERY)}},
	{"survey_from_ns", ROW_UNRECORDED | ROW_BRANCH, .option = {TIME_IN(CFG, survey_from_ns, 0, INT64_MAX)}},
	{"brief_stacks", ROW_UNRECORDED | ROW_BRANCH, .option = {FLAG_IN(CFG, brief_stacks)}},
	{"omits_waits", ROW_UNRECORDED | ROW_BRANCH, .option = {FLAG_IN(CFG, omits_waits)}},
	{"check_ns", ROW_UNRECORDED | ROW_BRANCH, .option = {TIME_IN(CFG, check_ns, 0, INT64_MAX)}},
	{"checks_history", ROW_UNRECORDED | ROW_BRANCH, .option = {FLAG_IN(CFG, checks_history)}},
	{"ends_at_verdict", ROW_UNRECORDED | ROW_BRANCH, .option = {FLAG_IN(CFG, ends_at_verdict)}},
	{"epoch_follows", ROW_UNRECORDED | ROW_BRANCH, .option = {FLAG_IN(CFG, epoch_follows)}},
	{"unjudged", ROW_UNRECORDED | ROW_BRANCH, .option = {FLAG_IN(CFG, unjudged)}},
	{"hash_files", ROW_UNRECORDED | ROW_BRANCH, .option = {FLAG_IN(CFG, hash_files)}},
	{"pin_cpu", ROW_UNRECORDED | ROW_BRANCH, .initial = -1, .absent = -1,
	 .option = {NUMBER_IN(CFG, pin_cpu, 0, INT32_MAX)}},
	{0},
};
/* clang-format on */

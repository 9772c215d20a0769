#include "cli/run_options.h"

#include "base/duration.h"
#include "base/mem.h"
#include "adapters/compose/compose.h"
#include "binary/debug_file.h"
#include "store/journal/options.h"
#include "fsfaults/selector.h"
#include "run/host_files/epoch.h"
#include "run/config/hidden.h"
#include "run/config/plan/actions.h"
#include "run/config/source_range.h"
#include "run/config/switch_spec.h"
#include "run/config/vary/varied.h"
#include "engine/snapshots/pool.h"
#include "run/sandbox.h"
#include "run/vary/values.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int set_seed(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;
	uint64_t seed;

	if (parse_u64(v, &seed, e) < 0)
		return -1;
	seeds_set(&o->seeds, seed, seed);
	o->seeds_given = true;
	return 0;
}

static int set_seeds(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;

	o->seeds_given = true;
	return seeds_parse(&o->seeds, v, e);
}

int restore_given_faults(struct run_options *o, struct err *e)
{
	if (o->faults.plan.n)
		return 0;
	for (size_t i = 0; i < o->fault_options.n; i++)
		if (fault_config_add_spec(&o->faults, o->fault_options.v[i], e) < 0)
			return -1;
	return 0;
}

static int set_faults(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;

	o->cfg.faults = &o->faults;
	if (fault_config_add(&o->faults, v, e) < 0 || restore_given_faults(o, e) < 0)
		return -1;
	o->faults_said = !fault_config_empty(&o->faults);
	return 0;
}

static int set_fault(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;

	o->cfg.faults = &o->faults;
	o->faults_said = true;
	strvec_add(&o->fault_options, v);
	return fault_config_add_spec(&o->faults, v, e);
}

static int set_action(void *to, const char *v, struct err *e)
{
	return actions_parse(&((struct run_options *)to)->scenario.actions, v, e);
}

static int set_dependency(void *to, const char *v, struct err *e)
{
	return scenario_add_dependencies(&((struct run_options *)to)->scenario, v, e);
}

static int set_plan(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;

	o->cfg.faults = &o->faults;
	if (!o->faults_said) /* instead of what the file of -c says */
		fault_config_clear(&o->faults);
	return fault_config_load_plan(&o->faults, v, e);
}

static int set_switch(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;
	const int rc = switches_add(&o->switches, v, e);

	o->cfg.switches = o->switches;
	if (!rc && !INPUT_GIVEN(o, runtime_hooks))
		o->cfg.runtime_hooks = switches_may_need_hooks(o->switches);
	return rc;
}

static int set_durable(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;
	json_t *rule;

	if (disk_rule_check(v, e) < 0)
		return -1;
	rule = json_string(v);
	if (!rule)
		return err_set(e, 0, "the rule is not UTF-8; use ? for each other byte");
	if (!o->durable)
		o->durable = json_array();
	json_array_append_new(o->durable, rule);
	o->cfg.durable = o->durable;
	return 0;
}

static int set_no_switch(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;
	const int rc = source_ranges_add(&o->no_switch, v, e);

	o->cfg.no_switch = o->no_switch;
	return rc;
}

static int set_thread_profile(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;
	const int rc = thread_profile_parse(&o->thread_profile, v, e);

	o->cfg.thread_profile = o->thread_profile;
	return rc;
}

static int set_explore(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;

	o->explore = true;
	o->explore_states = 32;
	if (!strcmp(v, "crashes"))
		return 0;
	if (strncmp(v, "crashes:", 8) || parse_u64(v + 8, &o->explore_states, e) < 0 || !o->explore_states || o->explore_states > 10000)
		return err_set(e, 0, "expected crashes, or crashes:N for up to N disk states per crash point");
	return 0;
}

static int set_epoch(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;

	o->epoch_given = true;
	o->epoch_now = !strcmp(v, "now");
	if (o->epoch_now)
		o->cfg.epoch_s = epoch_now();
	return o->epoch_now ? 0 : parse_epoch(v, &o->cfg.epoch_s, e);
}

/* For tests: the earliest default date, in place of 2027-01-01. */
static int set_debug_epoch(void *to, const char *v, struct err *e)
{
	return parse_epoch(v, &((struct run_options *)to)->cfg.epoch_s, e);
}

#define LIMIT_SETTER(name, kind) \
	static int name(void *to, const char *v, struct err *e) \
	{ \
		return limits_set(&((struct run_options *)to)->cfg.limits, kind, v, e); \
	}
LIMIT_SETTER(set_max_memory, LIMIT_MEMORY)
LIMIT_SETTER(set_max_files, LIMIT_FILES)
LIMIT_SETTER(set_max_output, LIMIT_OUTPUT)
LIMIT_SETTER(set_max_processes, LIMIT_PROCESSES)

static int set_vary(void *to, const char *v, struct err *e)
{
	return varied_parse(&((struct run_options *)to)->scenario.vary, v, e);
}

static int set_env(void *to, const char *v, struct err *e)
{
	char *name = xstrndup(v, strcspn(v, "="));

	json_object_del(((struct run_options *)to)->scenario.vary, name);
	free(name);
	strvec_add(&((struct run_options *)to)->env_options, v);
	return guestenv_add(&((struct run_options *)to)->env_added, v, e);
}

static int set_trace(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;
	size_t n = strcspn(v, ":");
	const int level = word_index(config_row_find("trace")->option.value.words, v, n);

	if (level < 0)
		return err_set(e, 0, "unknown level; expected off, events, calls or bytes, optionally followed by :FILE");
	o->cfg.trace = level;
	o->trace_path = v[n] ? v + n + 1 : NULL;
	if (o->trace_path && !*o->trace_path)
		return err_set(e, 0, "no file after ':'");
	return 0;
}

static int set_coverage(void *to, const char *v, struct err *e)
{
	struct run_options *o = to;

	o->coverage_off = !strcmp(v, "off");
	o->cfg.covers_lines = !o->coverage_off;
	o->coverage_path = o->coverage_off ? NULL : v;
	return *v ? 0 : err_set(e, 0, "expected a file name, or off");
}

static int set_accept(void *to, const char *v, struct err *e)
{
	return gap_set_parse(&((struct run_options *)to)->accepted_gaps, v, e);
}

static int set_hide(void *to, const char *v, struct err *e)
{
	return hide_path(&((struct run_options *)to)->hidden, v, e) ? 0 : -1;
}

static int set_debug_dir(void *to, const char *v, struct err *e)
{
	char *slashed = xasprintf("%s/", v), *dir = realpath(*v ? slashed : v, NULL);
	const int rc = dir ? 0 : err_set(e, errno, "expected a directory with debug files");

	if (dir && !strvec_has(&debug_search.dirs, dir))
		strvec_add(&debug_search.dirs, dir);
	free(slashed);
	free(dir);
	return rc;
}

#define OPTS struct run_options

/*
 * The options of a command, and those that do more than set one member of run_config. The others are in
 * run/config_table.c. A row without a name begins a group.
 */
/* clang-format off */
static const struct option options[] = {
	{.group = GROUP_SCENARIO},
	{"c", "FILE", FOR_NEW | OPTION_REPRO,
	 "read the configuration from this file (simrun-config(5));\nlater options override the file",
	 .set = set_config},
	{"compose", "FILE", FOR_NEW | OPTION_REPRO,
	 "run the services of this Compose file as nodes; may be\nrepeated; later options override the file",
	 .set = set_compose},
	{"images", "FILE", FOR_NEW | OPTION_REPRO,
	 "the archive or OCI layout with the images of -compose;\ndefault: take them from docker or podman", .set = set_images},
	{"templates", "[NODE:]DIR", FOR_NEW | OPTION_REPRO,
	 "run the Antithesis test templates in DIR as the workload;\nwith NODE, on that node and in its root",
	 .set = set_templates},
	{"model", "MODEL", FOR_NEW | OPTION_REPRO, "the model for checking the recorded history; default kv",
	 .set = set_model},
	{"catalog", "PATH", FOR_RUN | FOR_HUNT, "declare the properties in Go or Python sources, or an ELF file",
	 LIST_IN(OPTS, scenario.catalog)},
	{"grace", "D", FOR_NEW | OPTION_REPRO,
	 "virtual time from SIGTERM to SIGKILL for nodes that still run\n"
	 "at the end; default 5s; 0 sends SIGKILL at once", .set = set_grace},
	{"inconclusive-exit", "STATUS", FOR_NEW | OPTION_REPRO,
	 "a driver or workload that exits with this status makes the\nrun inconclusive: it neither passes nor fails",
	 .set = set_inconclusive_exit},

	{.group = GROUP_SEEDS},
	{"seed", "N", FOR_NEW | FOR_RETEST, "the seed to run; default 1", .set = set_seed},
	{"seeds", "A-B,C", FOR_RUN | FOR_EXPLORE | FOR_MUTATE, "run several seeds, for example 1-500,7",
	 .set = set_seeds},
	{"shard", "K/N", FOR_RUN | FOR_HUNT, "run part K of N of the seeds, for simrun merge", .set = shard_set},
	{"shard-dir", "DIR", FOR_RUN | FOR_HUNT, "where shards write their results; default: below " SHARDS_DIR,
	 NAME_IN(OPTS, shard.dir, "a directory name")},
	{"j", "N", FOR_ALL & ~(FOR_REPLAY | FOR_SHRINK), "number of parallel runs, each on its own CPU",
	 NUMBER_IN(OPTS, jobs, 1, JOBS_MAX), .given = offsetof(OPTS, jobs_given)},
	{"until-fail", NULL, FOR_NEW | FOR_RETEST,
	 "stop at the first run that does not pass; without -seeds,\ntry seeds from 1 upwards",
	 FLAG_IN(OPTS, until_fail)},
	{"until-output", "REGEX", FOR_RUN | FOR_HUNT,
	 "stop at the first run in which a process prints a matching\nline; without -seeds, try seeds from 1 upwards",
	 REGEX_IN(OPTS, cfg.until_output)},
	{"max-failures", "N", FOR_RUN | FOR_EXPLORE | FOR_HUNT | FOR_RETEST,
	 "stop after this many failures; without -seeds,\ntry seeds from 1 upwards",
	 NUMBER_IN(OPTS, max_failures, 1, UINT64_MAX)},
	{"for", "D", FOR_NEW | FOR_SHRINK | FOR_RETEST,
	 "start no run after this wall-clock time, for example 10m;\nwithout -seeds, try seeds from 1 upwards",
	 SECONDS_IN(OPTS, for_s)},
	{"R", NULL, FOR_RUN,
	 "record failing seeds, and first run those that failed\nearlier with the same options",
	 FLAG_IN(OPTS, remember)},
	{"accept", "GAP[,GAP]", FOR_NEW | FOR_RETEST,
	 "pass although this was not tested; the last line names the GAP", .set = set_accept},
	{"strict", NULL, FOR_NEW | FOR_RETEST, "in a hunt, finish every costly run at once", FLAG_IN(OPTS, strict)},
	{"check", NULL, FOR_NEW | FOR_RETEST, "run every seed twice and compare; show the first\nintercepted syscall that differs",
	 FLAG_IN(OPTS, check)},

	{.group = GROUP_LIMITS},
	{"max-memory", "SIZE", FOR_ALL | OPTION_REPRO,
	 "limit on the memory of each run, or none; default: half of\nthe machine's, divided by -j",
	 .set = set_max_memory},
	{"max-files", "SIZE", FOR_ALL | OPTION_REPRO,
	 "limit on the files that a run writes; default: a quarter of\nthe machine's memory, divided by -j",
	 .set = set_max_files},
	{"max-output", "SIZE", FOR_ALL | OPTION_REPRO, "limit on what a run prints; default: at most 512M",
	 .set = set_max_output},
	{"max-processes", "N", FOR_ALL | OPTION_REPRO,
	 "limit on a run's processes and threads; default: at most 32768", .set = set_max_processes},

	{.group = GROUP_FAULTS},
	{"faults", "WORDS", FOR_NEW | OPTION_REPRO,
	 "random faults to inject into servers: none, mild, light, default\n(if omitted), heavy, or kinds, as in crash,partition;\n"
	 "simrun faults lists them. KIND:rate=R,SETTING=A..B tunes a kind", .set = set_faults},
	{"fault", "KIND:SETTINGS", FOR_NEW | OPTION_REPRO,
	 "inject one fault, as in crash:node=n2,call=fdatasync,when=3,after\n"
	 "or partition:at=2s,for=1s; may be repeated", .set = set_fault},
	{"action", "NAME=COMMAND", FOR_NEW | OPTION_REPRO,
	 "inject this shell command like a fault, with a node's name in\n$NODE, as for an upgrade; may be repeated", .set = set_action},
	{"plan", "FILE", FOR_NEW | OPTION_REPRO,
	 "inject only the faults in a run directory's plan.json;\nuses the plan's seed unless another is given",
	 .set = set_plan},
	{"dependency", "NAME[,NAME]", FOR_NEW | OPTION_REPRO,
	 "these nodes are not under test: they get only outages,\nrestarts, delays and resets; may be repeated", .set = set_dependency},
	{"durable", "setup|ACTION:PATTERN", FOR_NEW | OPTION_REPRO,
	 "sync in the program's place: once at the end of set-up, or\n"
	 "after each create, rename, remove, write or resize of a\n"
	 "matching path, as in 'create:data/*'; may be repeated", .set = set_durable},
	{"explore", "crashes[:N]", FOR_RUN | FOR_EXPLORE,
	 "instead of random faults, simulate a power loss at every\ncrash point of one run, and try up to N (32) disk states\n"
	 "at each", .set = set_explore},

	{.group = GROUP_THREADS},
	{"switch", "auto|SETTINGS", FOR_NEW | OPTION_REPRO,
	 "preempt a thread at a location, as in at=bank.c:31,hold=5ms;\n"
	 "may be repeated; auto: each seed chooses from a profile", .set = set_switch},
	{"no-switch", "LINES", FOR_NEW | OPTION_REPRO,
	 "let no switch preempt a thread in these lines, as in\nbank.c:31..33, or in this function; may be repeated",
	 .set = set_no_switch},

	{.group = GROUP_MACHINE},
	{"epoch", "T", FOR_NEW | OPTION_REPRO,
	 "the date at which runs start, or now; default 2027-01-01, or\n"
	 "the first full hour after the newest file that the run reads", .set = set_epoch},
	{"sandbox", SANDBOX_WORDS, FOR_ALL, SANDBOX_HELP, .set = sandbox_option},
	{"hide", "PATH", FOR_NEW | OPTION_REPRO,
	 "hide this host file or directory from guests, for example\none that changes during runs", .set = set_hide},
	{"env", "K[=V]", FOR_NEW | FOR_RETEST | OPTION_REPRO, "give a variable to the guests, with its current value or V",
	 .set = set_env},
	{"vary", "NAME=A,B,C", FOR_RUN | FOR_HUNT | OPTION_REPRO,
	 "try these values of a variable; A is the usual one", .set = set_vary},
	{"env-all", NULL, FOR_NEW | OPTION_REPRO, "give the whole environment to the guests; run.json records it",
	 FLAG_IN(OPTS, cfg.env_all)},

	{.group = GROUP_OUTPUT},
	{"json", "FILE", FOR_ALL, "write one JSON object per seed; - is standard output", TEXT_IN(OPTS, json_path)},
	{"junit", "FILE", FOR_NEW | FOR_RETEST, "write the results as JUnit XML", TEXT_IN(OPTS, junit_path)},
	{"html", "FILE", FOR_NEW, "write the report as an HTML page", TEXT_IN(OPTS, html_path)},
	{"finds", "FILE", FOR_HUNT, "write one JSON object per find, with its causes", TEXT_IN(OPTS, finds_path)},
	{"unreached", "FILE", FOR_HUNT, "write the functions that never ran and the waits that never timed out, as JSON",
	 TEXT_IN(OPTS, unreached_path)},
	{"coverage", "FILE|off", FOR_RUN | FOR_HUNT | FOR_RETEST, "write which source lines ran, as an LCOV tracefile",
	 .set = set_coverage},
	{"debug-dir", "DIR", FOR_ALL, "also look for separate debug files here; may be repeated", .set = set_debug_dir},
	{"fault-counts", NULL, FOR_RUN | FOR_HUNT, "after a sweep, print a table of the injected faults",
	 FLAG_IN(OPTS, fault_counts)},
	{"trace", "off|events|calls|bytes[:FILE]", FOR_NEW | FOR_REPLAY,
	 "trace level (default events) and trace file (default\ntrace.jsonl in the run directory)", .set = set_trace},
	{"pcap", "DIR", FOR_RUN | FOR_REPLAY,
	 "write each node's packets to DIR/NODE.pcap;\nwith several seeds, under DIR/seed-N",
	 NAME_IN(OPTS, pcap_dir, "a directory name")},
	{"keep", NULL, FOR_NEW, "keep the run directory of passing runs too", FLAG_IN(OPTS, keep)},
	{"keep-files", "SIZE|all|off", FOR_NEW | FOR_SHRINK,
	 "how much of the files that a run wrote goes into its run\ndirectory; default 64M", .set = files_set_keep},
	{"keep-inputs", "SIZE|all|off", FOR_NEW | FOR_SHRINK | FOR_RETEST,
	 "the space in .simrun for copies of the files that runs read;\ndefault 1G, and off with -shard", .set = files_set_keep_inputs},
	{"inputs", "auto|recorded|current", FOR_REPLAY | FOR_SHRINK | FOR_WHY,
	 "the version of changed files that guests get; auto is the\nrecorded one if only system files have changed",
	 CHOICE_IN(OPTS, inputs, "value", "auto|recorded|current")},
	{"copy-out", "PATTERN[:DIR]", FOR_RUN | FOR_REPLAY,
	 "copy the matching files that the run wrote to the host, in\nplace or into DIR; with several seeds into DIR/seed-N\n"
	 "(default .simrun/copied); may be repeated", .set = files_set_copy_out},
	{"copy-args", NULL, FOR_RUN | FOR_REPLAY,
	 "like -copy-out for each file that the program's arguments name", FLAG_IN(OPTS, files.copy_args)},
	{"v", NULL, FOR_RUN | FOR_HUNT | FOR_REPLAY | FOR_SHRINK, "show the output of every node, with virtual timestamps",
	 FLAG_IN(OPTS, cfg.verbose)},
	{"q", NULL, FOR_NEW | FOR_REPLAY | FOR_SHRINK, "do not show the output of guests", FLAG_IN(OPTS, quiet)},
	{"debug-epoch", "T", FOR_NEW | OPTION_HIDDEN, "", .set = set_debug_epoch},

	{.group = GROUP_REPRODUCTION},
	{"thread-profile", "own|deep|explain", FOR_NEW | OPTION_REPRO,
	 "write the accesses that threads share to threads.json in\nthe run directory", .set = set_thread_profile},
	{"ops", "N", FOR_NEW | OPTION_REPRO, "upper limit on the result of simrun_budget()",
	 NUMBER_IN(OPTS, scenario.ops, 1, INT64_MAX)},
	{"snapshots", "on|off|stats", FOR_ALL,
	 "whether runs with a common start continue from a snapshot of it;\ndefault on. stats also counts them",
	 .set = snapshots_option},
};
/* clang-format on */

/* The option of a row of run/config_table.c, for a struct run_options. */
static struct option option_of_row(const struct config_row *row)
{
	struct option o = row->option;

	_Static_assert(offsetof(struct run_options, cfg) == 0, "a row's offset must fit both structs");
	o.given = offsetof(struct run_options, given) + o.value.offset;
	if (!(row->flags & ROW_UNRECORDED))
		o.flags |= OPTION_REPRO;
	return o;
}

static struct option *add_group(struct option *end, enum option_group group)
{
	enum option_group current = GROUP_OWN;

	for (const struct option *o = options; o < options + ARRAY_LEN(options); o++) {
		if (!o->name) {
			current = o->group;
		} else if (current == group) {
			*end = *o;
			end++->group = group;
		}
	}
	for (const struct config_row *row = config_table; row->key; row++)
		if (row->option.name && row->option.group == group)
			*end++ = option_of_row(row);
	return end;
}

static bool stores_value(const struct option *o)
{
	return o->set || o->value.type != VALUE_OTHER;
}

struct option *run_option_table(unsigned command, const struct option *own)
{
	static const struct option none[] = {OPTIONS_END};
	size_t n = ARRAY_LEN(options);
	struct option *table, *shared, *end;

	own = own ? own : none;
	for (const struct config_row *row = config_table; row->key; row++)
		n++;
	for (const struct option *o = own; o->name; o++)
		n++;
	end = table = xnewn(struct option, n + 1);
	for (const struct option *o = own; o->name; o++)
		if (stores_value(o))
			*end++ = *o;
	shared = end;
	for (enum option_group group = 0; group < OPTION_GROUPS; group++)
		end = add_group(end, group);
	for (struct option *o = shared; o < end; o++) {
		const struct option *text = options_named(own, o->name);

		if (!(o->flags & command)) {
			o->flags |= OPTION_HIDDEN | OPTION_REFUSED;
			o->help = NULL;
		}
		if (text)
			o->help = text->help;
	}
	return table;
}

/* -explore makes run another command, and may follow the options that it does not honour. */
static int check_for_explore(const struct option *table, int argc, char **argv, struct err *e)
{
	for (int i = 0; i < argc; i += option_words(table, argv[i])) {
		const struct option *o = options_named(table, argv[i]);

		if (o && !(o->flags & FOR_EXPLORE))
			return option_refuse(o, "-explore", e);
	}
	return 0;
}

int run_options_parse(struct run_options *o, unsigned command, int argc, char **argv, struct err *e)
{
	struct option *table = run_option_table(command, NULL);
	const int rc = run_options_parse_with(table, o, argc, argv, e);

	free(table);
	if (!rc && o->trace_path && (o->explore || command == FOR_MUTATE))
		return err_set(e, 0, "option '-trace' takes no file here; give only the level, and see the run directories");
	return rc;
}

/* For a scenario that nothing ends. A Compose file has no duration of its own, so it gets a default. */
static int limit_duration(struct run_options *o, struct err *e)
{
	if (o->compose_files.n)
		return duration_parse(COMPOSE_DURATION, &o->scenario.duration_ns, e);
	err_set(e, 0, "nothing ends the run: add a \"workload\" or a \"duration\", or give a script");
	return scenario_blame(&o->scenario, o->scenario_path, scenario_has(&o->scenario, ROLE_NODE) ? "nodes" : "finally", e);
}

/* Commands that vary nothing keep these. */
static void add_usual_values(struct run_options *o)
{
	json_t *usual = json_object(), *values;
	const char *name;

	json_object_foreach(o->scenario.vary, name, values)
		json_object_set(usual, name, json_array_get(values, 0));
	values_put(&o->env_added, usual);
	values_put(&o->env_options, usual);
	json_decref(usual);
}

int run_options_parse_with(const struct option *table, struct run_options *o, int argc, char **argv, struct err *e)
{
	int n;

	find_compose_options(o, table, argc, argv);
	n = options_parse(table, o, argc, argv, &o->repro, e);
	if (n < 0)
		return n;
	if (n == argc ? !scenario_runs(&o->scenario) : !*argv[n])
		return err_set(e, 0, "no program to run; usage: simrun [OPTIONS] PROGRAM [ARGS]; see simrun -h");
	if (n == argc && !scenario_has(&o->scenario, ROLE_WORKLOAD) && !o->scenario.templates.dir && !o->scenario.duration_ns &&
	    limit_duration(o, e) < 0)
		return -1;
	if (o->quiet && o->cfg.verbose)
		return err_set(e, 0, "options '-v' and '-q' contradict each other; give one of them");
	if (o->until_fail && o->cfg.until_output)
		return err_set(e, 0, "options '-until-fail' and '-until-output' contradict each other; give one of them");
	if (o->explore && check_for_explore(table, n, argv, e) < 0)
		return -1;
	if (o->check && o->cfg.until_output)
		return err_set(e, 0, "options '-check' and '-until-output' contradict each other; give one of them");
	if ((o->until_fail || o->cfg.until_output || o->max_failures || o->for_s) && !o->seeds_given && !o->explore)
		seeds_set(&o->seeds, 1, UINT64_MAX);
	else if (o->faults.plan.has_seed && !o->seeds_given)
		seeds_set(&o->seeds, o->faults.plan.seed, o->faults.plan.seed);
	if (!o->explore && fault_config_complete(&o->faults))
		o->cfg.faults = &o->faults;
	if (actions_enable(o->scenario.actions, &o->faults, e) < 0)
		return -1;
	o->faults_by_default = o->faults.by_default && !fault_config_asks(&o->faults);
	if (o->shard.count && !o->keep_inputs_given) /* a shard's .simrun is usually published */
		o->keep_inputs = 0;
	o->cfg.argv = argv + n;
	o->cfg.scenario = &o->scenario;
	add_usual_values(o);
	if (o->cfg.env_all)
		guestenv_inherit(&o->env_added, environ);
	o->env = guestenv_make(&o->env_added, environ);
	o->cfg.env = (const char *const *)o->env.v;
	o->cfg.env_options = (const char *const *)o->env_options.v;
	o->cfg.hidden_given = (unsigned)o->hidden.n;
	o->env_from_caller = true;
	o->cfg.epoch_follows = !o->epoch_given;
	if (o->cfg.epoch_follows)
		o->cfg.epoch_s = epoch_estimate(&o->cfg, (const char *const *)o->hidden.v, o->scenario_path);
	limits_default(&o->cfg.limits, host_capacity(), o->explore || o->parallel ? o->jobs : MIN(o->jobs, seeds_count(&o->seeds)));
	return shard_options_check(o, e);
}

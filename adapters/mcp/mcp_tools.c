#include "adapters/mcp/mcp_tools.h"

#include "base/mem.h"
#include "adapters/mcp/bound.h"
#include "adapters/mcp/run_file.h"
#include "run/result/cause.h"
#include "run/result/conversation/excerpt.h"
#include "run/result/conversation/conversation.h"
#include "report/coverage.h"
#include "run/exit_codes.h"
#include "run/result.h"
#include "store/migrate/load.h"
#include "store/rundir/rundir.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum kind { TEXT, NUMBER, FLAG, TEXTS };

/* An argument of a tool: its place in the schema, and on the command line. */
struct param {
	const char *name, *about;
	enum kind kind;
	const char *option; /* NULL: a word by itself, or, with TEXTS, words at the end */
	bool required;
};

enum style {
	CHECKS,   /* takes -json; the exit status is a verdict */
	ANALYSES, /* takes -json; the exit status is no verdict */
	UTILITY,  /* makes no run, and has no -json */
	EXECUTES, /* takes -json; standard output and the exit status are those of the caller's command */
};

struct mcp_tool {
	const char *name, *command, *about;
	const struct param *params;
	json_t *(*tell)(const json_t *args, const struct mcp_tally *tally); /* runs in the call's directory */
	enum style style;
	const char *printed_key; /* the member of the result that repeats the text, or NULL */
	mcp_builtin *builtin;
};

/* ---- results ---- */

/* Only what a reader wants of a run at once; the rest is in its folder. */
static json_t *brief(json_t *seed)
{
	json_object_del(seed, "cpu_us");
	json_object_del(seed, "edges");
	json_object_del(seed, "links");
	return seed;
}

static json_t *margin_of(const struct property *p)
{
	return p->integer ? json_integer((json_int_t)p->margin) : json_real((double)p->margin);
}

/* The table of properties of all seeds. */
static json_t *properties(const struct coverage *c)
{
	json_t *list = json_array();

	for (size_t i = 0; i < c->n; i++) {
		const struct covered *v = &c->v[i];
		json_t *j = json_pack("{s:s, s:o, s:I, s:I}", "kind", property_kind_name(v->p.kind), "message",
				      json_bytes(v->p.message, strlen(v->p.message)), "seeds_reached", (json_int_t)v->seeds_reached,
				      "seeds_true", (json_int_t)v->seeds_true);
		if (v->p.has_margin)
			json_object_set_new(j, "margin", margin_of(&v->p));
		if (v->p.location)
			json_object_set_new(j, "location", json_bytes(v->p.location, strlen(v->p.location)));
		if (coverage_missing_how(v))
			json_object_set_new(j, "missing", json_string(coverage_missing_how(v)));
		json_array_append_new(list, j);
	}
	return list;
}

static json_int_t passed(const struct mcp_tally *tally)
{
	return (json_int_t)tally->runs.count[OUTCOME_PASSED];
}

/* Invalid runs are listed with the failures. */
static json_int_t inconclusive(const struct mcp_tally *tally)
{
	return (json_int_t)(tally->runs.count[OUTCOME_UNDECIDED] - tally->runs.invalid);
}

static json_t *tell_sweep(const json_t *args, const struct mcp_tally *tally)
{
	json_t *j = json_object(), *seed;
	size_t i;

	if (tally->objects == 1) {
		json_object_update(j, brief(tally->first));
		return j;
	}
	json_object_set_new(j, "properties", properties(&tally->properties));
	json_array_foreach(tally->failures, i, seed)
		brief(seed);
	json_object_set_new(j, "seeds", json_integer(tally->objects));
	json_object_set_new(j, "passed", json_integer(passed(tally)));
	if (inconclusive(tally))
		json_object_set_new(j, "inconclusive", json_integer(inconclusive(tally)));
	json_object_set(j, "first_failures", tally->failures);
	return j;
}

static void name_file(json_t *j, const char *key, const char *dir, const char *name)
{
	char *path = xasprintf("%s/%s", dir, name);

	if (access(path, R_OK) == 0)
		json_object_set_new(j, key, json_bytes(path, strlen(path)));
	free(path);
}

/* A replay leaves history and timeline in the run folder. */
static json_t *tell_folder(const json_t *args, const struct mcp_tally *tally)
{
	const char *run = json_string_value(json_object_get(args, "run"));
	json_t *j = json_object();
	char *dir = rundir_find(run);

	if (tally->last)
		json_object_update(j, brief(tally->last));
	if (!json_object_get(j, "run_folder")) {
		json_object_set_new(j, "run_folder", json_bytes(dir, strlen(dir)));
		name_file(j, "history_file", dir, "history.jsonl");
		name_file(j, "timeline_file", dir, "timeline.html");
	}
	free(dir);
	return j;
}

static json_t *tell_check(const json_t *args, const struct mcp_tally *tally)
{
	json_t *j = json_object();

	if (tally->first)
		json_object_update(j, tally->first);
	return j;
}

/* A JSON file in a run directory that the tool's command named. NULL if it cannot be read. */
static json_t *load_stored(const char *dir, const char *name)
{
	char *path = xasprintf("%s/%s", dir, name);
	json_t *j = json_load_file(path, 0, NULL);

	free(path);
	return j;
}

/* A failure as its run directory has it: the run's object describes the run before shrinking. */
static json_t *stored_failure(json_t *run, const char *dir)
{
	static const char *const of_run[] = {"run_folder", "run", "retest", "neighbour", "same_failure", "out_of_retries"};
	static const char *const of_result[] = {"verdict", "class", "node", "message", "last_line", "symptoms", "seed",
						"determinism_hash", "vary"};
	json_t *j = json_object(), *result = stored_load(AT_FDCWD, dir, STORED_RESULT), *plan = load_stored(dir, "plan.json");

	/* json_object_set() skips a member that is absent. */
	for (size_t i = 0; i < ARRAY_LEN(of_run); i++)
		json_object_set(j, of_run[i], json_object_get(run, of_run[i]));
	for (size_t i = 0; i < ARRAY_LEN(of_result); i++)
		json_object_set(j, of_result[i], json_object_get(result ? result : run, of_result[i]));
	json_object_set(j, "faults", json_object_get(plan, "faults"));
	json_object_set_new(j, "causes", stored_load(AT_FDCWD, dir, STORED_CAUSES));
	json_object_set_new(j, "conversation",
			    excerpt_events(conversation_load(AT_FDCWD, dir, "all"), json_array_get(json_object_get(j, "symptoms"), 0)));
	json_decref(result);
	json_decref(plan);
	return j;
}

/* The counts of a hunt or a retest, and the failures that have a run directory. */
static json_t *tell_search(const json_t *args, const struct mcp_tally *tally)
{
	json_t *failures = json_array(), *run;
	size_t i;

	json_array_foreach(tally->finds, i, run)
		json_array_append_new(failures, stored_failure(run, json_string_value(json_object_get(run, "run_folder"))));
	return json_pack("{s:I, s:I, s:I, s:o, s:o, s:O*}", "runs", tally->objects, "passed", passed(tally), "inconclusive",
			 inconclusive(tally), "failures", failures, "properties", properties(&tally->properties),
			 "unreached", tally->unreached);
}

static json_t *tell_tests(const json_t *args, const struct mcp_tally *tally)
{
	return json_pack("{s:O, s:O}", "results", tally->test_counts, "tests", tally->tests);
}

/* The report says all. */
static json_t *tell_nothing(const json_t *args, const struct mcp_tally *tally)
{
	return json_object();
}

/* ---- tools ---- */

#define DIRECTORY {"directory", "working directory; default: that of this server", TEXT, NULL, false}

#define VARY {"vary", "variables with several values, the usual one first, as in \"SNAPSHOT_EVERY=10000,5\"", TEXTS, "-vary", false}

static const struct param run_params[] = {
	{"config", "a simrun.json, see simrun-config(5)", TEXT, "-c", false},
	{"seeds", "the seeds to run, as in \"1-100\" or \"7\"; default 1", TEXT, "-seeds", false},
	{"faults", "random faults: none, mild, light, default (if omitted), heavy, or kinds, as in \"crash,partition\"", TEXT,
	 "-faults", false},
	{"fault", "explicit faults, as in \"crash:node=n2,call=fdatasync,when=3,after\"", TEXTS, "-fault", false},
	{"model", "the model for checking the recorded history; default kv", TEXT, "-model", false},
	{"jobs", "number of parallel runs", NUMBER, "-j", false},
	VARY,
	{"check", "run every seed twice and compare", FLAG, "-check", false},
	{"until_fail", "stop at the first run that does not pass", FLAG, "-until-fail", false},
	{"options", "further options, as on the command line (simrun help run)", TEXTS, "", false},
	DIRECTORY,
	{"command", "the program and its arguments; it may start a whole cluster; not needed with config", TEXTS, NULL, false},
	{0},
};

static const struct param folder_params[] = {
	{"run", "a run directory, as in \"seed-7\"", TEXT, NULL, true},
	{"options", "further options, as on the command line", TEXTS, "", false},
	DIRECTORY,
	{0},
};

static const struct param check_params[] = {
	{"history", "the file: a run's history.jsonl, or one of Jepsen, Elle, Knossos or Porcupine", TEXT, "-history", true},
	{"model", "inferred from the operations if omitted", TEXT, "-model", false},
	{"consistency", "the isolation level of transactions; default serializable", TEXT, "-consistency", false},
	{"order", "realtime (default), process, explicit or none", TEXT, "-order", false},
	{"options", "further options, as on the command line (simrun help check)", TEXTS, "", false},
	DIRECTORY,
	{0},
};

#define RUN_DIRECTORY {"run", "a run directory, as in \"hunt-1-7\" or \"seed-7\"", TEXT, NULL, true}
#define OPTIONS_OF(command) {"options", "further options, as on the command line (simrun " command " -h)", TEXTS, "", false}

static const struct param replay_params[] = {
	RUN_DIRECTORY,
	{"messages", "report what these nodes sent and received: \"all\", or names joined by +", TEXT, "-messages", false},
	OPTIONS_OF("replay"),
	DIRECTORY,
	{0},
};

static const struct param hunt_params[] = {
	{"config", "a simrun.json, see simrun-config(5)", TEXT, "-c", false},
	{"for", "the wall-clock budget, as in \"30s\"; default 1m, unless runs is given", TEXT, "-for", false},
	{"runs", "stop after this many runs", NUMBER, "-runs", false},
	{"seed", "the seed of the hunt; default 1, or the next one of the corpus", NUMBER, "-seed", false},
	{"faults", "narrows or widens the kinds of fault, as in \"crash,partition\" or \"+fsync-error\"", TEXT, "-faults", false},
	{"model", "the model for checking the recorded history; default kv", TEXT, "-model", false},
	{"corpus", "a directory that keeps what was learnt for the next hunt", TEXT, "-corpus", false},
	{"jobs", "number of parallel runs; default: one for each available CPU, or 1 with runs or seed", NUMBER, "-j", false},
	{"until_fail", "stop at the first failure that is not unclear", FLAG, "-until-fail", false},
	VARY,
	OPTIONS_OF("hunt"),
	DIRECTORY,
	{"command", "the program and its arguments; it may start a whole cluster; not needed with config", TEXTS, NULL, false},
	{0},
};

static const struct param flaky_params[] = {
	{"for", "the wall-clock budget after the build, as in \"30s\"; default 1m, unless runs_per_test is given", TEXT, "-for", false},
	{"runs_per_test", "the most runs for each test", NUMBER, "-runs", false},
	{"seed", "varies the runs of all tests; default 1", NUMBER, "-seed", false},
	{"failed", "logs, JUnit XML files, directories or patterns; only their failures are searched for", TEXTS, "-failed", false},
	{"fail_on", "the flaky tests that give exit status 1: any (default) or likely", TEXT, "-fail-on", false},
	{"config", "a simrun.json whose nodes are the services of the tests", TEXT, "-c", false},
	{"list", "only build the tests, and name them in the report", FLAG, "-list", false},
	{"jobs", "number of parallel tests; default: one for each available CPU, or 1 with runs_per_test or seed", NUMBER, "-j", false},
	{"until_fail", "start no hunt after the first failing test", FLAG, "-until-fail", false},
	OPTIONS_OF("flaky"),
	DIRECTORY,
	{"command", "the test command, as in [\"go\", \"test\", \"./...\"] or [\"pytest\"]", TEXTS, NULL, true},
	{0},
};

static const struct param exec_params[] = {
	RUN_DIRECTORY,
	{"exec", "the shell command, as in \"redis-cli -p 7001 get k\"", TEXT, "-exec", true},
	{"until", "a virtual time such as \"2.5s\", or a regular expression for a line of output or trace; default: the end of the run",
	 TEXT, "-until", false},
	{"node", "the node on which the command runs; default: the driver", TEXT, "-exec-node", false},
	OPTIONS_OF("replay"),
	DIRECTORY,
	{0},
};

static const struct param read_params[] = {
	RUN_DIRECTORY,
	{"path", "relative to the run directory, as in \"output/n1\" or \"files/tmp/server.log\"; default: the run directory itself",
	 TEXT, NULL, false},
	{"offset", "the first byte; a negative value counts from the end; default 0", NUMBER, NULL, false},
	DIRECTORY,
	{0},
};

static const struct param why_params[] = {
	RUN_DIRECTORY,
	{"samples", "runs from each moment; default 20", NUMBER, "-samples", false},
	{"moments", "the most moments to sample; default 24", NUMBER, "-moments", false},
	{"later", "drop (default) or keep the faults and switches after the moment", TEXT, "-later", false},
	{"seed", "chooses other samples; default 1", NUMBER, "-seed", false},
	{"jobs", "number of parallel runs", NUMBER, "-j", false},
	OPTIONS_OF("why"),
	DIRECTORY,
	{0},
};

static const struct param retest_params[] = {
	{"targets", "run directories and pin files", TEXTS, "", true},
	{"runs", "runs for each target; default 100", NUMBER, "-runs", false},
	{"seed", "chooses other runs; default 1", NUMBER, "-seed", false},
	{"jobs", "number of parallel runs", NUMBER, "-j", false},
	{"until_fail", "go on to the next target at the first failure", FLAG, "-until-fail", false},
	OPTIONS_OF("retest"),
	DIRECTORY,
	{0},
};

static const struct param pin_params[] = {
	RUN_DIRECTORY,
	{"file", "the file to write; default: the run's name and .pin.json", TEXT, NULL, false},
	{"replace", "replace the file if it exists", FLAG, "-f", false},
	OPTIONS_OF("pin"),
	DIRECTORY,
	{0},
};

static const struct param pack_params[] = {
	RUN_DIRECTORY,
	{"file", "the archive to write; default: the run directory's path and .tar.zst", TEXT, "-o", false},
	{"list", "name every file whose content is in the archive", FLAG, "-list", false},
	{"public", "besides the secrets that simrun recognises, leave out files of unknown origin", FLAG, "-public", false},
	DIRECTORY,
	{0},
};

static const struct param export_params[] = {
	RUN_DIRECTORY,
	{"perfetto", "write the trace as JSON for Perfetto; give either this or html", FLAG, "-perfetto", false},
	{"html", "write the run's page", FLAG, "-html", false},
	{"file", "the file to write; default: perfetto.json or report.html in the run directory", TEXT, "-o", false},
	DIRECTORY,
	{0},
};

static const struct mcp_tool tools[] = {
	{"simrun_run", "run",
	 "Runs an unmodified program, or a script that starts a cluster, in a deterministic simulation, for one seed or many, with faults "
	 "injected. Reports failures, properties, and the command that reproduces each failure. Failing runs leave a run directory for "
	 "simrun_replay and simrun_shrink.",
	 run_params, tell_sweep, CHECKS, NULL, NULL},
	{"simrun_replay", "replay",
	 "Replays a recorded run exactly. Reports its events, the end of its trace, and the paths of its history and timeline.",
	 replay_params, tell_folder, CHECKS, NULL, NULL},
	{"simrun_shrink", "shrink", "Finds the fewest faults and operations with which a recorded run still fails in the same way.",
	 folder_params, tell_folder, CHECKS, NULL, NULL},
	{"simrun_check", "check",
	 "Checks a recorded history for linearizability or serializability. Reports the reason and a minimal counterexample.",
		check_params, tell_check, CHECKS, NULL, NULL},
	{"simrun_hunt", "hunt",
	 "Looks for bugs in an unmodified program, or a script that starts a cluster. Chooses faults and thread switches by itself, and "
	 "learns from each run. Reports each distinct failure, shrunk, with its run directory, and says what was and was not tested. "
	 "Its member unreached has the functions that never ran and the waits that never timed out, with their source lines.",
	 hunt_params, tell_search, CHECKS, "report", NULL},
	{"simrun_flaky", "flaky",
	 "Finds the flaky tests of a suite of go test, cargo test, pytest or another runner. It first builds and lists the tests outside "
	 "the sandbox. Reports how many tests have each result, and the failing tests with their causes and run directories.",
	 flaky_params, tell_tests, CHECKS, "report", NULL},
	{"simrun_why", "why",
	 "Finds the moment at which a recorded failure became inevitable. Continues the run from successive moments with fresh "
	 "randomness, and counts how often the same failure follows. Reports the interval and the events in it.",
	 why_params, tell_check, ANALYSES, "report", NULL},
	{"simrun_exec", "replay",
	 "Replays a recorded run up to a time or an event, and runs a shell command inside the simulation, with the run's files and "
	 "network. Returns the command's output and exit status; 124 means that it did not end, and 125 that it was not run.",
	 exec_params, tell_nothing, EXECUTES, "report", NULL},
	{"simrun_read", "read",
	 "Reads a file of a run directory, or lists a directory in it. output/NODE is what a node printed, trace.jsonl has the events, "
	 "files.jsonl lists the files that the run wrote, and files/ holds them under their absolute paths. A long file comes in "
	 "parts: pass next_offset as offset.",
	 read_params, tell_check, UTILITY, "text", mcp_read_run_file},
	{"simrun_retest", "retest",
	 "Tests changed code against recorded failures. Runs each stored plan and neighbours of it, and hunts for its symptom "
	 "again, because a change shifts the timing. Other failures of that hunt give exit status 2. "
	 "For a find of simrun flaky, it first builds the tests outside the sandbox.",
	 retest_params, tell_search, CHECKS, "report", NULL},
	{"simrun_pin", "pin", "Writes a recorded run as one small JSON file to commit as a regression test, for simrun_retest.",
	 pin_params, tell_nothing, UTILITY, "report", NULL},
	{"simrun_pack", "pack",
	 "Writes one archive with a recorded run and every file that it read, which simrun_replay accepts on another machine. Reports "
	 "what the archive holds, which can include secrets.",
	 pack_params, tell_nothing, UTILITY, "report", NULL},
	{"simrun_export", "export", "Writes a recorded run as a trace for Perfetto or as a web page. Reports the file's path.",
	 export_params, tell_nothing, UTILITY, "report", NULL},
};

const struct mcp_tool *mcp_tool_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(tools); i++)
		if (!strcmp(tools[i].name, name))
			return &tools[i];
	return NULL;
}

mcp_builtin *mcp_tool_builtin(const struct mcp_tool *t)
{
	return t->builtin;
}

bool mcp_tool_executes(const struct mcp_tool *t)
{
	return t->style == EXECUTES;
}

static json_t *schema(const struct param *p)
{
	static const char *const types[] = {[TEXT] = "string", [NUMBER] = "integer", [FLAG] = "boolean", [TEXTS] = "array"};
	json_t *all = json_object(), *required = json_array();

	for (; p->name; p++) {
		json_t *one = json_pack("{s:s, s:s}", "type", types[p->kind], "description", p->about);
		if (p->kind == TEXTS)
			json_object_set_new(one, "items", json_pack("{s:s}", "type", "string"));
		json_object_set_new(all, p->name, one);
		if (p->required)
			json_array_append_new(required, json_string(p->name));
	}
	return json_pack("{s:s, s:o, s:o, s:b}", "type", "object", "properties", all, "required", required, "additionalProperties", 0);
}

json_t *mcp_tools_list(void)
{
	json_t *list = json_array();

	for (size_t i = 0; i < ARRAY_LEN(tools); i++)
		json_array_append_new(list, json_pack("{s:s, s:s, s:o}", "name", tools[i].name, "description", tools[i].about,
						      "inputSchema", schema(tools[i].params)));
	return list;
}

/* ---- the command ---- */

static void add_param(const struct param *p, const json_t *v, struct strvec *words)
{
	char number[32];

	if (p->kind == TEXTS) {
		for (size_t i = 0; i < json_array_size(v); i++) {
			if (p->option && *p->option)
				strvec_add(words, p->option);
			strvec_add(words, json_string_value(json_array_get(v, i)));
		}
		return;
	}
	if (p->option && !json_is_false(v))
		strvec_add(words, p->option);
	snprintf(number, sizeof number, "%" JSON_INTEGER_FORMAT, json_integer_value(v));
	if (p->kind != FLAG)
		strvec_add(words, p->kind == TEXT ? json_string_value(v) : number);
}

static int check_text(const struct param *p, const json_t *v, struct err *e)
{
	if (!json_is_string(v))
		return err_set(e, 0, "\"%s\": expected %s", p->name, p->kind == TEXTS ? "an array of strings" : "a string");
	if (strlen(json_string_value(v)) != json_string_length(v))
		return err_set(e, 0, "\"%s\": a string must not contain a NUL character", p->name);
	return 0;
}

static int check_param(const struct param *p, const json_t *v, struct err *e)
{
	if (p->kind == TEXT)
		return check_text(p, v, e);
	if (p->kind == FLAG)
		return json_is_boolean(v) ? 0 : err_set(e, 0, "\"%s\": expected true or false", p->name);
	if (p->kind == NUMBER)
		return json_is_integer(v) ? 0 : err_set(e, 0, "\"%s\": expected a number without a fraction", p->name);
	if (!json_is_array(v))
		return err_set(e, 0, "\"%s\": expected an array of strings", p->name);
	for (size_t i = 0; i < json_array_size(v); i++)
		if (check_text(p, json_array_get(v, i), e) < 0)
			return -1;
	return 0;
}

static int unknown_argument(const struct mcp_tool *t, const json_t *args, struct err *e)
{
	const char *key;
	json_t *v;

	json_object_foreach((json_t *)(uintptr_t)args, key, v) {
		const struct param *p = t->params;
		while (p->name && strcmp(p->name, key))
			p++;
		if (!p->name)
			return err_set(e, 0, "%s has no argument \"%s\"", t->name, key);
	}
	return 0;
}

int mcp_tool_check(const struct mcp_tool *t, const json_t *args, struct err *e)
{
	if (unknown_argument(t, args, e) < 0)
		return -1;
	for (const struct param *p = t->params; p->name; p++) {
		const json_t *v = json_object_get(args, p->name);
		if (!v && p->required)
			return err_set(e, 0, "%s needs \"%s\": %s", t->name, p->name, p->about);
		if (v && check_param(p, v, e) < 0)
			return -1;
	}
	return 0;
}

void mcp_tool_words(const struct mcp_tool *t, const json_t *args, const char *json_path, const char *unreached_path,
		    struct strvec *words)
{
	bool needs_json = t->style != UTILITY;

	strvec_add(words, t->command);
	if (t->params == hunt_params) {
		strvec_add(words, "-unreached");
		strvec_add(words, unreached_path);
	}
	for (const struct param *p = t->params; p->name; p++) {
		const json_t *v = json_object_get(args, p->name);
		bool last = p->kind == TEXTS && !p->option;
		if (last) {
			needs_json = false;
			strvec_add(words, "-json");
			strvec_add(words, json_path);
			if (v)
				strvec_add(words, "--");
		}
		if (v && strcmp(p->name, "directory"))
			add_param(p, v, words);
	}
	if (needs_json) {
		strvec_add(words, "-json");
		strvec_add(words, json_path);
	}
}

/* The paths in a command's objects are relative to the call's directory. */
static json_t *tell_in_directory(const struct mcp_tool *t, const json_t *args, const struct mcp_tally *tally)
{
	const char *directory = json_string_value(json_object_get(args, "directory"));
	int home = directory ? open(".", O_PATH | O_CLOEXEC) : -1;
	json_t *j;

	if (home < 0)
		return t->tell(args, tally);
	/* If the directory is missing, the command has not run, and the result names no files. */
	j = chdir(directory) == 0 || t->tell != tell_folder ? t->tell(args, tally) : json_object();
	if (fchdir(home) < 0) {
		perror("simrun: cannot return to the server's directory");
		exit(STATUS_HARNESS);
	}
	close(home);
	return j;
}

static void add_status(json_t *j, int status, bool explain)
{
	static const struct { int code; const char *meaning; } meanings[] = {
#define X(name, code, meaning) {code, meaning},
		EXIT_CODES(X)
#undef X
	};

	json_object_set_new(j, "exit_status", json_integer(status));
	for (size_t i = 0; explain && i < ARRAY_LEN(meanings); i++)
		if (meanings[i].code == status)
			json_object_set_new(j, "meaning", json_string(meanings[i].meaning));
}

json_t *mcp_tool_result(const struct mcp_tool *t, const json_t *args, const struct mcp_outcome *o)
{
	json_t *j = mcp_bound(tell_in_directory(t, args, &o->tally));
	json_t *content = json_pack("[{s:s, s:O}]", "type", "text", "text", o->printed);
	/* A run that fails is what was asked for; that nothing was run at all is an error. */
	bool failed = o->status >= STATUS_HARNESS && !o->tally.objects;

	add_status(j, o->status, t->style == CHECKS || failed);
	if (t->printed_key) /* some clients show only the structured result */
		json_object_set(j, t->printed_key, o->printed);
	if (t->style == EXECUTES) {
		json_object_set(j, "output", o->output);
		json_array_insert_new(content, 0, json_pack("{s:s, s:O}", "type", "text", "text", o->output));
		failed = failed || o->status == STATUS_HARNESS;
	}
	return json_pack("{s:o, s:o, s:b}", "content", content, "structuredContent", j, "isError", failed);
}

json_t *mcp_usage_result(const char *message)
{
	json_t *text = json_bytes(message, strlen(message)), *j = json_pack("{s:O}", "report", text);

	add_status(j, STATUS_USAGE, false);
	return json_pack("{s:[{s:s, s:o}], s:o, s:b}", "content", "type", "text", "text", text, "structuredContent", j, "isError", 1);
}

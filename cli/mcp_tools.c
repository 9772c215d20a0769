#include "cli/mcp_tools.h"

#include "base/mem.h"
#include "report/coverage.h"
#include "run/exit_codes.h"
#include "run/result.h"
#include "sweep/rundir.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	FAILURES_SHOWN = 5,  /* of a sweep; all of them are in the run folders */
	PRINTED_MAX = 24000, /* bytes of what the command printed */
};

enum kind { TEXT, NUMBER, FLAG, TEXTS };

/* An argument of a tool: its place in the schema, and on the command line. */
struct param {
	const char *name, *about;
	enum kind kind;
	const char *option; /* NULL: a word by itself, or, with TEXTS, words at the end */
	bool required;
};

struct mcp_tool {
	const char *name, *command, *about;
	const struct param *params;
	json_t *(*tell)(const json_t *args, int status, json_t *objects);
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
static json_t *properties(const json_t *seeds)
{
	struct coverage c = {0};
	json_t *list = json_array(), *seed;
	size_t i;

	json_array_foreach(seeds, i, seed) {
		char *text = json_dumps(json_object_get(seed, "properties"), JSON_COMPACT);
		struct buf b = {0};
		buf_adds(&b, text ? text : "[]");
		coverage_add(&c, &b);
		buf_clear(&b);
		free(text);
	}
	for (i = 0; i < c.n; i++) {
		const struct covered *v = &c.v[i];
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
	coverage_clear(&c);
	return list;
}

static json_t *tell_sweep(const json_t *args, int status, json_t *seeds)
{
	json_t *j = json_object(), *failures = json_array(), *seed;
	json_int_t passed = 0, inconclusive = 0;
	size_t i;

	if (json_array_size(seeds) == 1) {
		json_object_update(j, brief(json_array_get(seeds, 0)));
		return j;
	}
	json_object_set_new(j, "properties", properties(seeds));
	json_array_foreach(seeds, i, seed) {
		const char *verdict = json_string_value(json_object_get(seed, "verdict"));
		if (verdict && !strcmp(verdict, "pass"))
			passed++;
		else if (verdict && !strcmp(verdict, "inconclusive"))
			inconclusive++;
		else if (json_array_size(failures) < FAILURES_SHOWN)
			json_array_append(failures, brief(seed));
	}
	json_object_set_new(j, "seeds", json_integer((json_int_t)json_array_size(seeds)));
	json_object_set_new(j, "passed", json_integer(passed));
	if (inconclusive)
		json_object_set_new(j, "inconclusive", json_integer(inconclusive));
	json_object_set_new(j, "first_failures", failures);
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
static json_t *tell_folder(const json_t *args, int status, json_t *runs)
{
	const char *run = json_string_value(json_object_get(args, "run"));
	json_t *j = json_object();
	char *dir = rundir_find(run);

	if (json_array_size(runs))
		json_object_update(j, brief(json_array_get(runs, json_array_size(runs) - 1)));
	if (!json_object_get(j, "run_folder")) {
		json_object_set_new(j, "run_folder", json_bytes(dir, strlen(dir)));
		name_file(j, "history_file", dir, "history.jsonl");
		name_file(j, "timeline_file", dir, "timeline.html");
	}
	free(dir);
	return j;
}

static json_t *tell_check(const json_t *args, int status, json_t *results)
{
	json_t *j = json_object();

	if (json_array_size(results))
		json_object_update(j, json_array_get(results, 0));
	return j;
}

/* ---- tools ---- */

#define DIRECTORY {"directory", "working directory; default: that of this server", TEXT, NULL, false}

static const struct param run_params[] = {
	{"config", "a simrun.json, see simrun-config(5)", TEXT, "-c", false},
	{"seeds", "the seeds to run, as in \"1-100\" or \"7\"; default 1", TEXT, "-seeds", false},
	{"faults", "random faults to inject: none, light, default (if omitted), heavy, or kinds, as in \"crash,partition\"", TEXT,
	 "-faults", false},
	{"fault", "explicit faults, as in \"crash:node=n2,call=fdatasync,when=3,after\"", TEXTS, "-fault", false},
	{"model", "the model for checking the recorded history; default kv", TEXT, "-model", false},
	{"jobs", "number of parallel runs", NUMBER, "-j", false},
	{"check", "run every seed twice and compare", FLAG, "-check", false},
	{"until_fail", "stop at the first run that does not pass", FLAG, "-until-fail", false},
	{"options", "further options, as on the command line (simrun run -h)", TEXTS, "", false},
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
	{"options", "further options, as on the command line (simrun check -h)", TEXTS, "", false},
	DIRECTORY,
	{0},
};

static const struct mcp_tool tools[] = {
	{"simrun_run", "run",
	 "Runs an unmodified program, or a script that starts a cluster, in a deterministic simulation, for one seed or many, with faults "
	 "injected. Reports failures, properties, and the command that reproduces each failure. Failing runs leave a run directory for "
	 "simrun_replay and simrun_shrink.",
	 run_params, tell_sweep},
	{"simrun_replay", "replay",
	 "Replays a recorded run exactly. Reports its events, the end of its trace, and the paths of its history and timeline.",
	 folder_params, tell_folder},
	{"simrun_shrink", "shrink", "Finds the fewest faults and operations with which a recorded run still fails in the same way.",
	 folder_params, tell_folder},
	{"simrun_check", "check",
	 "Checks a recorded history for linearizability or serializability. Reports the reason and a minimal counterexample.",
		check_params, tell_check},
};

const struct mcp_tool *mcp_tool_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(tools); i++)
		if (!strcmp(tools[i].name, name))
			return &tools[i];
	return NULL;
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

static int add_texts(const struct param *p, const json_t *v, struct strvec *words, struct err *e)
{
	json_t *one;
	size_t i;

	json_array_foreach(v, i, one) {
		if (!json_is_string(one))
			return err_set(e, 0, "\"%s\": expected an array of strings", p->name);
		if (p->option && *p->option)
			strvec_add(words, p->option);
		strvec_add(words, json_string_value(one));
	}
	return 0;
}

static int add_param(const struct param *p, const json_t *v, struct strvec *words, struct err *e)
{
	char number[32];

	if (p->kind == TEXTS)
		return json_is_array(v) ? add_texts(p, v, words, e) : err_set(e, 0, "\"%s\": expected an array of strings", p->name);
	if (p->kind == FLAG) {
		if (!json_is_boolean(v))
			return err_set(e, 0, "\"%s\": expected true or false", p->name);
		if (json_is_true(v))
			strvec_add(words, p->option);
		return 0;
	}
	if (p->kind == TEXT ? !json_is_string(v) : !json_is_integer(v))
		return err_set(e, 0, "\"%s\": expected %s", p->name, p->kind == TEXT ? "a string" : "a number");
	if (p->option)
		strvec_add(words, p->option);
	snprintf(number, sizeof number, "%" JSON_INTEGER_FORMAT, json_integer_value(v));
	strvec_add(words, p->kind == TEXT ? json_string_value(v) : number);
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

int mcp_tool_words(const struct mcp_tool *t, const json_t *args, const char *json_path, struct strvec *words, struct err *e)
{
	if (unknown_argument(t, args, e) < 0)
		return -1;
	strvec_add(words, t->command);
	for (const struct param *p = t->params; p->name; p++) {
		const json_t *v = json_object_get(args, p->name);
		bool last = p->kind == TEXTS && !p->option;
		if (!v && p->required)
			return err_set(e, 0, "%s needs \"%s\": %s", t->name, p->name, p->about);
		if (last) {
			strvec_add(words, "-json");
			strvec_add(words, json_path);
			if (v)
				strvec_add(words, "--");
		}
		if (v && strcmp(p->name, "directory") && add_param(p, v, words, e) < 0)
			return -1;
	}
	if (t->params != run_params) {
		strvec_add(words, "-json");
		strvec_add(words, json_path);
	}
	return 0;
}

/* The beginning and the end, where the verdicts are. */
static json_t *shortened(const struct buf *printed)
{
	struct buf b = {0};
	json_t *j;

	if (printed->len <= PRINTED_MAX)
		return json_bytes(printed->data, printed->len);
	buf_add(&b, printed->data, PRINTED_MAX / 4);
	buf_addf(&b, "\n… %zu bytes left out …\n", printed->len - PRINTED_MAX);
	buf_add(&b, printed->data + printed->len - PRINTED_MAX * 3 / 4, PRINTED_MAX * 3 / 4);
	j = json_bytes(b.data, b.len);
	buf_clear(&b);
	return j;
}

static json_t *parse_lines(const struct buf *objects)
{
	json_t *list = json_array();

	for (size_t at = 0; at < objects->len;) {
		const char *s = objects->data + at, *end = memchr(s, '\n', objects->len - at);
		size_t n = end ? (size_t)(end - s) : objects->len - at;
		json_t *j = json_loadb(s, n, 0, NULL);
		if (j)
			json_array_append_new(list, j);
		at += n + 1;
	}
	return list;
}

json_t *mcp_tool_result(const struct mcp_tool *t, const json_t *args, int status, const struct buf *printed, const struct buf *objects)
{
	static const struct { int code; const char *meaning; } meanings[] = {
#define X(name, code, meaning) {code, meaning},
		EXIT_CODES(X)
#undef X
	};
	json_t *list = parse_lines(objects), *j = t->tell(args, status, list);
	/* A run that fails is what was asked for; that nothing was run at all is an error. */
	bool failed = status >= STATUS_HARNESS && !json_array_size(list);

	json_object_set_new(j, "exit_status", json_integer(status));
	for (size_t i = 0; i < ARRAY_LEN(meanings); i++)
		if (meanings[i].code == status)
			json_object_set_new(j, "meaning", json_string(meanings[i].meaning));
	json_decref(list);
	return json_pack("{s:[{s:s, s:o}], s:o, s:b}", "content", "type", "text", "text", shortened(printed), "structuredContent", j,
			 "isError", failed);
}

/* The member "generate" of a workload in simrun.json. It becomes the command line of simrun workload. */
#include "run/config/scenario_read.h"

#include "base/buf.h"
#include "base/mem.h"
#include "workload/spec.h"

#include <stdlib.h>
#include <string.h>

struct generate {
	struct workload_spec spec; /* its strings point into the JSON, and into `targets` */
	struct buf targets;
	struct strvec options;
};

/* Each member is the option of its name, with '-' for '_'. */
static int add_option(const struct parser *p, struct generate *g, const char *value)
{
	char *option = xasprintf("-%s", p->way[p->depth - 1].key);

	for (char *at = option; (at = strchr(at, '_'));)
		*at = '-';
	strvec_add(&g->options, option);
	strvec_add(&g->options, value);
	free(option);
	return 0;
}

static int take_string(struct parser *p, const json_t *j, const char **out)
{
	char *checked = NULL;
	const int rc = json_take_text(p, j, &checked);

	free(checked);
	*out = json_string_value(j);
	return rc;
}

static int take_text(struct parser *p, const json_t *j, struct generate *g, const char **out)
{
	return take_string(p, j, out) < 0 ? -1 : add_option(p, g, *out);
}

static int take_count(struct parser *p, const json_t *j, struct generate *g, int64_t *out, int64_t most)
{
	char text[24];

	if (json_take_count(p, j, out) < 0)
		return -1;
	if (*out > most)
		return json_fail(p, "must be at most %lld", (long long)most);
	snprintf(text, sizeof text, "%lld", (long long)*out);
	return add_option(p, g, text);
}

static int take_duration(struct parser *p, const json_t *j, void *to)
{
	char text[32];
	int64_t ns;

	if (json_take_duration(p, j, &ns) < 0)
		return -1;
	if (ns > WORKLOAD_TIME_MAX)
		return json_fail(p, "must be at most a year");
	duration_print(ns, text, sizeof text);
	return add_option(p, to, text);
}

static struct workload_spec *spec_of(void *to)
{
	return &((struct generate *)to)->spec;
}

static int take_timeout(struct parser *p, const json_t *j, void *to)
{
	return take_duration(p, j, to) < 0 ? -1 : json_take_duration(p, j, &spec_of(to)->timeout_ns);
}

static int take_available(struct parser *p, const json_t *j, void *to)
{
	return take_duration(p, j, to) < 0 ? -1 : json_take_duration(p, j, &spec_of(to)->available_ns);
}

static int take_name(struct parser *p, const json_t *j, void *to)
{
	return take_string(p, j, &spec_of(to)->name);
}

static int take_targets(struct parser *p, const json_t *j, void *to)
{
	struct generate *g = to;
	struct strvec targets = {0};
	int rc = json_take_strings(p, j, &targets);

	for (size_t i = 0; !rc && i < targets.n; i++) {
		if (strchr(targets.v[i], ','))
			rc = json_fail(p, "a target cannot contain a comma");
		buf_addf(&g->targets, "%s%s", i ? "," : "", targets.v[i]);
	}
	strvec_clear(&targets);
	g->spec.targets = g->targets.data;
	if (!rc && !g->targets.data)
		return json_fail_example(p, "there is no target");
	return rc < 0 ? -1 : add_option(p, g, g->targets.data);
}

static int take_clients(struct parser *p, const json_t *j, void *to)
{
	return take_count(p, j, to, &spec_of(to)->clients, WORKLOAD_CLIENTS_MAX);
}

static int take_rate(struct parser *p, const json_t *j, void *to)
{
	return take_count(p, j, to, &spec_of(to)->rate, WORKLOAD_RATE_MAX);
}

static int take_write_percent(struct parser *p, const json_t *j, void *to)
{
	return take_count(p, j, to, &spec_of(to)->write_percent, 100);
}

static int take_keys(struct parser *p, const json_t *j, void *to)
{
	return take_count(p, j, to, &spec_of(to)->keys, WORKLOAD_KEYS_MAX);
}

static int take_fill(struct parser *p, const json_t *j, void *to)
{
	if (json_is_integer(j) && !json_integer_value(j))
		return add_option(p, to, "0");
	return take_count(p, j, to, &spec_of(to)->fill, WORKLOAD_FILL_MAX);
}

static int take_min_ops(struct parser *p, const json_t *j, void *to)
{
	return take_count(p, j, to, &spec_of(to)->min_ops, INT64_MAX);
}

static int take_model(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->model);
}

static int take_consistency(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->consistency);
}

static int take_order(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->order);
}

static int take_undone_reads(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->undone_reads);
}

static int take_retention(struct parser *p, const json_t *j, void *to)
{
	struct err e = {0};
	const char *text;

	if (!json_is_string(j))
		return take_count(p, j, to, &spec_of(to)->retention, INT64_MAX - 1);
	if (take_text(p, j, to, &text) < 0)
		return -1;
	return workload_parse_retention(text, &spec_of(to)->retention, &e) < 0 ? json_fail(p, "%s", e.msg) : 0;
}

static int take_lease(struct parser *p, const json_t *j, void *to)
{
	return take_duration(p, j, to) < 0 ? -1 : json_take_duration(p, j, &spec_of(to)->lease_ns);
}

static int take_isolation(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->isolation);
}

static int take_etcd_reads(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->etcd_reads);
}

static int take_http_read(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->http_read);
}

static int take_http_write(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->http_write);
}

static int take_http_delete(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->http_delete);
}

static int take_http_value(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->http_value);
}

static int take_http_error(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->http_error);
}

static int take_command(struct parser *p, const json_t *j, void *to)
{
	return take_text(p, j, to, &spec_of(to)->command[shell_op_find(p->way[p->depth - 1].key)]);
}

static const struct field generate_fields[] = {
	{"name", take_name, "\"register\"", .help = "the workload; `simrun workload -h` lists them"},
	{"targets", take_targets, "[\"n1:7001\", \"n2:7001\"]",
	 .help = "what the clients connect to; without a command, URLs select a built-in client"},
	{"clients", take_clients, "8", .help = "the number of clients; default 4, or one for each target"},
	{"for", take_duration, "\"5s\"", .help = "how long operations are generated; default `duration`, or else 10s"},
	{"rate", take_rate, "50", .help = "operations a second, of all clients; default 20"},
	{"write_percent", take_write_percent, "90", .help = "the share of writes among the operations; default 50"},
	{"keys", take_keys, "2", .help = "the number of keys or accounts"},
	{"fill", take_fill, "300",
	 .help = "for kv, list-append, log and queue, the number of writes before the load; by default, a hunt chooses"},
	{"timeout", take_timeout, "\"1s\"", .help = "the time after which an operation is unknown; default 2s"},
	{"setup", take_duration, "\"2m\"", .help = "the time limit until every target answers; default 60s"},
	{"within", take_duration, "\"30s\"", .help = "the time limit of the final phase; default: that of `liveness`"},
	{"available", take_available, "\"30s\"",
	 .help = "while only one node or link is faulty, writes must succeed again within this time"},
	{"min_ops", take_min_ops, "50", .help = "a run with fewer ok operations is inconclusive; default 10"},
	{"model", take_model, "\"set-full\"", .help = "a weaker model than the workload's first"},
	{"consistency", take_consistency, "\"serializable\"",
	 .help = "the level of transactions; default `strict-serializable`, or what `isolation` promises"},
	{"order", take_order, "\"process\"", .help = "`realtime`, or `process` for sequential consistency"},
	{"undone_reads", take_undone_reads, "\"accept\"",
	 .help = "`fail` (default), or `accept` that a power loss undoes a read of an unacknowledged write"},
	{"retention", take_retention, "100",
	 .help = "the store may drop all but so many of its newest messages or changes; with `any`, keys may expire in a hunt's probe"},
	{"lease", take_lease, "\"5s\"", .help = "for lock, how long an acquire or renew lasts; default 2s"},
	{"isolation", take_isolation, "\"repeatable-read\"",
	 .help = "for postgres://, serializable (default), repeatable-read or read-committed"},
	{"etcd_reads", take_etcd_reads, "\"serializable\"",
	 .help = "for etcd://, linearizable (default) or serializable"},
	{"http_read", take_http_read, "\"GET /kv/$KEY\"",
	 .help = "for http://, the request of a read (default: GET /$KEY)"},
	{"http_write", take_http_write, "\"POST /kv/$KEY $VALUE\"",
	 .help = "for http://, the request of a write (default: PUT /$KEY $VALUE)"},
	{"http_delete", take_http_delete, "\"DELETE /kv/$KEY\"",
	 .help = "for http://, the request of a delete (default: DELETE /$KEY)"},
	{"http_value", take_http_value, "\"node.value\"",
	 .help = "for http://, the member of a JSON reply that has the value"},
	{"http_error", take_http_error, "\"error\"", .help = "for http://, a reply with this text is no success"},
	{"read", take_command, "\"kv get $KEY\"", .help = "the shell command that prints the value, set or count"},
	{"write", take_command, "\"kv put $KEY $VALUE\"", .help = "the shell command that writes a register"},
	{"delete", take_command, "\"kv del $KEY\"", .help = "the shell command that deletes a key"},
	{"cas", take_command, "\"kv cas $KEY $FROM $TO\"",
	 .help = "the shell command that compares and sets; it prints 1 or 0"},
	{"add", take_command, "\"kv add $VALUE\"", .help = "the shell command that adds to the set or the counter"},
	{"enqueue", take_command, "\"kv push $VALUE\"", .help = "the shell command that appends to the queue"},
	{"dequeue", take_command, "\"kv pop\"", .help = "the shell command that removes and prints the first element"},
	{"generate", take_command, "\"kv id\"", .help = "the shell command that prints a new id"},
	{0},
};

const struct schema generate_schema = {
	.title = "Generated workloads",
	.intro = "The members match the options of `simrun workload`.",
	.fields = generate_fields,
};

static void generate_clear(struct generate *g)
{
	buf_clear(&g->targets);
	strvec_clear(&g->options);
}

int scenario_check_generate(struct parser *p, const json_t *j, void *to)
{
	struct generate g = {0};
	const int rc = json_take_object(p, j, &generate_schema, &g);

	generate_clear(&g);
	return rc;
}

static void replace_command(struct program *program, const struct generate *g)
{
	struct strvec argv = {0};

	strvec_add(&argv, "simrun");
	strvec_add(&argv, "workload");
	strvec_add(&argv, g->spec.name);
	for (size_t i = 0; i < g->options.n; i++)
		strvec_add(&argv, g->options.v[i]);
	if (program->argv.n)
		strvec_add(&argv, "--");
	for (size_t i = 0; i < program->argv.n; i++)
		strvec_add(&argv, program->argv.v[i]);
	strvec_clear(&program->argv);
	program->argv = argv;
}

int scenario_take_generate(struct parser *p, const json_t *j, struct program *program)
{
	struct generate g = {.spec.client = program->argv.v};
	struct err e = {0};
	int rc;

	json_enter_key(p, "generate");
	if (program->role != ROLE_WORKLOAD)
		return json_fail(p, "only a program of \"workload\" can have it");
	if (program->count > 1)
		return json_fail(p, "a run can have only one generated workload; replace \"count\" by \"clients\"");
	rc = json_take_object(p, j, &generate_schema, &g);
	if (!rc && workload_spec_check(&g.spec, &e) < 0)
		rc = json_fail(p, "%s", e.msg);
	if (!rc) {
		json_leave(p);
		replace_command(program, &g);
		p->sc->faults_after_setup = true;
	}
	generate_clear(&g);
	return rc;
}

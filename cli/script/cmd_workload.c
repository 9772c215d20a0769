/* simrun workload NAME [OPTIONS] [-- CLIENT [ARGS]]: the command line. The executors of run/tool.h do the work. */
#include "cli/cmd.h"

#include "cli/help/help.h"
#include "cli/script/tool_commands.h"
#include "run/host_files/program_search.h"
#include "workload/kind.h"

#include <errno.h>
#include <string.h>

#define SPEC struct workload_spec
#define DURATION_IN(member) TIME_IN(SPEC, member, 1, WORKLOAD_TIME_MAX)

static int set_targets(void *to, const char *value, struct err *e)
{
	struct workload_spec *spec = to;

	if (spec->targets && spec->nreplaced < WORKLOAD_CLIENTS_MAX)
		spec->replaced_targets[spec->nreplaced++] = spec->targets;
	spec->targets = value;
	return 0;
}

static int set_retention(void *to, const char *value, struct err *e)
{
	return workload_parse_retention(value, &((struct workload_spec *)to)->retention, e);
}

static int set_fill(void *to, const char *value, struct err *e)
{
	return workload_parse_fill(value, &((struct workload_spec *)to)->fill, e);
}

static const struct option table[] = {
	{"targets", "A,B,C", 0, "URLs, or any names that your clients get in SIMRUN_TARGET", .set = set_targets},
	{"clients", "N", 0, "number of clients (default: 4, or one for each target)",
	 NUMBER_IN(SPEC, clients, 1, WORKLOAD_CLIENTS_MAX)},
	{"for", "DURATION", 0, "how long operations are generated (default: 10s)", DURATION_IN(for_ns)},
	{"rate", "N", 0, "operations a second, of all clients (default: 20)",
	 NUMBER_IN(SPEC, rate, 1, WORKLOAD_RATE_MAX)},
	{"write-percent", "N", 0, "share of writes among the operations (default: 50)",
	 NUMBER_IN(SPEC, write_percent, 1, 100)},
	{"keys", "N", 0, "number of keys or accounts", NUMBER_IN(SPEC, keys, 1, WORKLOAD_KEYS_MAX)},
	{"fill", "N", 0, "kv, list-append, log, queue: writes before the load (default: a hunt chooses)",
	 .set = set_fill},
	{"timeout", "DURATION", 0, "after this time an operation is unknown (default: 2s)", DURATION_IN(timeout_ns)},
	{"setup", "DURATION", 0, "time limit until every target answers (default: 60s)", DURATION_IN(setup_ns)},
	{"within", "DURATION", 0, "time limit of the final phase (default: 60s or more)", DURATION_IN(within_ns)},
	{"available", "DURATION", 0, "under one fault, writes must succeed again within this time",
	 DURATION_IN(available_ns)},
	{"min-ops", "N", 0, "a run with fewer ok operations is inconclusive (default: 10)",
	 NUMBER_IN(SPEC, min_ops, 1, INT64_MAX)},
	{"model", "NAME", 0, "a weaker model than the workload's first", TEXT_IN(SPEC, model)},
	{"consistency", "LEVEL", 0, "of transactions (default: strict-serializable, or what -isolation promises)",
	 TEXT_IN(SPEC, consistency)},
	{"order", "ORDER", 0, "realtime (default), or process for sequential consistency", TEXT_IN(SPEC, order)},
	{"undone-reads", "WHAT", 0,
	 "fail (default), or accept that a power loss undoes a read of an unacknowledged write",
	 TEXT_IN(SPEC, undone_reads)},
	{"retention", "N|any", 0,
	 "the store may drop all but its newest N messages or changes; any: also, keys may expire in a hunt's probe",
	 .set = set_retention},
	{"lease", "DURATION", 0, "lock: how long an acquire or renew lasts (default: 2s)", DURATION_IN(lease_ns)},
	{"isolation", "LEVEL", 0, "postgres://: serializable (default), repeatable-read or read-committed",
	 TEXT_IN(SPEC, isolation)},
	{"etcd-reads", "KIND", 0, "etcd://: linearizable (default) or serializable", TEXT_IN(SPEC, etcd_reads)},
	{"http-read", "TEMPLATE", 0, "http://: the request of a read (default: GET /$KEY)", TEXT_IN(SPEC, http_read)},
	{"http-write", "TEMPLATE", 0, "http://: the request of a write (default: PUT /$KEY $VALUE)",
	 TEXT_IN(SPEC, http_write)},
	{"http-delete", "TEMPLATE", 0, "http://: the request of a delete (default: DELETE /$KEY)",
	 TEXT_IN(SPEC, http_delete)},
	{"http-value", "PATH", 0, "http://: the member of a JSON reply that has the value", TEXT_IN(SPEC, http_value)},
	{"http-error", "TEXT", 0, "http://: a reply with this text is no success", TEXT_IN(SPEC, http_error)},
	{"read", "COMMAND", 0, "prints the value of $KEY, the set's elements or the count",
	 TEXT_IN(SPEC, command[SHELL_READ])},
	{"write", "COMMAND", 0, "sets $KEY to $VALUE", TEXT_IN(SPEC, command[SHELL_WRITE])},
	{"delete", "COMMAND", 0, "deletes $KEY, which may be absent", TEXT_IN(SPEC, command[SHELL_DELETE])},
	{"cas", "COMMAND", 0, "sets $KEY to $TO if it is $FROM; prints 1 if so, and else 0",
	 TEXT_IN(SPEC, command[SHELL_CAS])},
	{"add", "COMMAND", 0, "adds $VALUE to the set or the counter", TEXT_IN(SPEC, command[SHELL_ADD])},
	{"enqueue", "COMMAND", 0, "appends $VALUE to the queue", TEXT_IN(SPEC, command[SHELL_ENQUEUE])},
	{"dequeue", "COMMAND", 0, "removes the queue's first element and prints it, if there is one",
	 TEXT_IN(SPEC, command[SHELL_DEQUEUE])},
	{"generate", "COMMAND", 0, "prints a new id", TEXT_IN(SPEC, command[SHELL_GENERATE])},
	OPTIONS_END,
};

/* Prints the workloads with their models. Those whose only model has their own name share the last line. */
static void list_workloads(FILE *out)
{
	struct buf shared = {0};

	for (const struct workload_kind *const *kind = workload_kinds; *kind; kind++) {
		const struct workload_model *model = (*kind)->models;

		if (!model[1].name && !strcmp(model->name, (*kind)->name)) {
			buf_addf(&shared, "%s%s", shared.len ? ", " : "", model->name);
			continue;
		}
		fprintf(out, "  %-12s", (*kind)->name);
		for (; model->name; model++)
			fprintf(out, " %s%s", model->name, model[1].name ? "," : "\n");
	}
	if (shared.len)
		fprintf(out, "  %s: the model of the same name\n", shared.data);
	buf_clear(&shared);
}

static void help(FILE *out)
{
	fputs("usage: simrun workload NAME [OPTIONS] -targets URL,...\n"
	      "       simrun workload NAME [OPTIONS] -- CLIENT [ARGS]\n"
	      "       simrun workload NAME [OPTIONS] -read COMMAND -write COMMAND ...\n"
	      "\n"
	      "Generates operations from the seed, records their history and has it checked.\n"
	      "There are built-in clients for tcp://, redis://, postgres://, etcd:// and http://.\n"
	      "CLIENT reads one JSON request a line and answers each with one line:\n"
	      "  {\"type\":\"write\",\"msg_id\":1,\"key\":0,\"value\":3}     {\"type\":\"write_ok\"}\n"
	      "\n"
	      "A COMMAND is for the shell, and gets $TARGET. Its exit status 0 means ok, and any\n"
	      "other unknown. Beware of clients that exit with 0 after an error.\n"
	      "\n"
	      "workloads, and their models from the strongest:\n",
	      out);
	list_workloads(out);
	fputc('\n', out);
	help_options_to(out, table, "workload", "targets for read write");
}

int workload_command_step(struct tool *t, int argc, char **argv, struct err *e)
{
	struct workload_spec *spec = &t->workload;
	const int first = argc > 1 && argv[1][0] != '-' ? 2 : 1;
	int n;

	*spec = (struct workload_spec){.name = first == 2 ? argv[1] : NULL};
	n = options_parse(table, spec, argc - first, argv + first, NULL, e);
	if (n == OPTIONS_HELP) {
		if (!tool_fixed_help(t, argv[0]))
			help(t->out);
		return 0;
	}
	if (n < 0)
		return -1;
	spec->client = first + n < argc ? argv + first + n : NULL;
	if (workload_spec_check(spec, e) < 0)
		return -1;
	if (spec->client) {
		t->client_path = program_search(t->guest, spec->client[0], env_get(t->env, "PATH"));
		if (!t->client_path)
			return err_set(e, errno, "cannot execute the client '%s'", spec->client[0]);
	}
	t->action = TOOL_WORKLOAD;
	return 0;
}

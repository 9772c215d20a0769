#include "workload/spec.h"

#include "base/buf.h"
#include "base/mem.h"
#include "base/text.h"
#include "checker/txn/txn.h"
#include "vclock/clock.h"
#include "workload/kind.h"
#include "workload/wire/target.h"
#include "workload/wire/wire.h"

#include <stdlib.h>
#include <string.h>

static const char *const shell_op_names[SHELL_OPS] = {"read",    "write",   "cas",      "add",
						      "enqueue", "dequeue", "generate", "delete"};

enum shell_op shell_op_find(const char *type)
{
	for (enum shell_op op = 0; op < SHELL_OPS; op++)
		if (!strcmp(shell_op_names[op], type))
			return op;
	BUG("no shell command can perform '%s'", type);
}

static const int64_t usual_timeout_ns = 2 * NS_PER_S, usual_lease_ns = 2 * NS_PER_S;

int workload_parse_retention(const char *text, int64_t *retention, struct err *e)
{
	char *end;

	*retention = strtoll(text, &end, 10);
	if (!strcmp(text, "any"))
		*retention = RETENTION_ANY;
	else if (*end || *retention < 1 || *retention == INT64_MAX)
		return err_set(e, 0, "expected the number of messages or changes that the store keeps, from 1, or any");
	return 0;
}

int workload_parse_fill(const char *text, int64_t *fill, struct err *e)
{
	uint64_t writes;

	if (parse_u64(text, &writes, &(struct err){0}) < 0 || writes > WORKLOAD_FILL_MAX)
		return err_set(e, 0, "expected a number of writes from 0 to %d", WORKLOAD_FILL_MAX);
	*fill = (int64_t)writes ?: FILL_OFF;
	return 0;
}

static unsigned count_targets(const struct workload_spec *spec)
{
	unsigned n = 1;

	for (const char *at = spec->targets; at && *at; at++)
		n += *at == ',';
	return n;
}

void workload_split_targets(const struct workload_spec *spec, const char *list, struct strvec *targets)
{
	char *copy = xstrdup(list);

	if (wire_is_wanted(spec))
		target_split(list, targets);
	else
		for (char *rest = copy; rest;)
			strvec_add(targets, strsep(&rest, ","));
	free(copy);
}

static int unknown_kind(const char *name, struct err *e)
{
	struct buf all = {0};

	for (const struct workload_kind *const *kind = workload_kinds; *kind; kind++)
		buf_addf(&all, "%s%s", all.len ? ", " : "", (*kind)->name);
	if (name)
		err_set(e, 0, "unknown workload '%s'; expected one of %s", name, all.data);
	else
		err_set(e, 0, "missing the workload's name; expected one of %s", all.data);
	buf_clear(&all);
	return -1;
}

static int check_checker(const struct workload_spec *spec, const struct workload_kind *kind, struct err *e)
{
	if (!workload_model_find(kind, spec->model)) {
		struct buf all = {0};

		for (const struct workload_model *model = kind->models; model->name; model++)
			buf_addf(&all, "%s%s", all.len ? ", " : "", model->name);
		err_set(e, 0, "the model '%s' does not fit the workload %s; expected %s", spec->model, kind->name,
			all.data);
		buf_clear(&all);
		return -1;
	}
	if (spec->consistency && !kind->has_transactions)
		return err_set(e, 0, "the workload %s has no consistency level; name a model instead", kind->name);
	if (spec->consistency && level_find(spec->consistency) < 0)
		return err_set(e, 0, "unknown consistency level '%s'; simrun check -h lists them", spec->consistency);
	if (spec->order && strcmp(spec->order, "realtime") != 0 && strcmp(spec->order, "process") != 0)
		return err_set(e, 0, "invalid order '%s'; expected realtime or process", spec->order);
	if (spec->undone_reads && strcmp(spec->undone_reads, "fail") != 0 && strcmp(spec->undone_reads, "accept") != 0)
		return err_set(e, 0, "invalid -undone-reads '%s'; expected fail or accept", spec->undone_reads);
	if (spec->order && !(workload_model_find(kind, spec->model)->flags & MODEL_LINEARIZABLE))
		return err_set(e, 0, "an order applies only to a model that demands linearizability; leave it out");
	return 0;
}

static int check_commands(const struct workload_spec *spec, const struct workload_kind *kind, struct err *e)
{
	const unsigned optional = 1U << SHELL_CAS;

	if (!spec->client && !kind->shell_ops)
		return err_set(e, 0, "the workload %s needs URLs as targets, or a client program", kind->name);
	for (unsigned op = 0; op < SHELL_OPS; op++) {
		const char *name = shell_op_names[op], *command = spec->command[op];

		if (command && spec->client)
			return err_set(e, 0, "give a client program or a command for '%s', but not both", name);
		if (command && !(kind->shell_ops >> op & 1))
			return err_set(e, 0, "the workload %s has no operation '%s'", kind->name, name);
		if (command && !*command)
			return err_set(e, 0, "the command for '%s' is empty", name);
		if (!command && !spec->client && (kind->shell_ops & ~optional) >> op & 1)
			return err_set(e, 0,
				       "the workload %s needs URLs as targets, a client program, or a command for '%s'",
				       kind->name, name);
	}
	if (spec->command[SHELL_CAS] && !(workload_model_find(kind, spec->model)->flags & MODEL_CAS))
		return err_set(e, 0, "the model %s has no operation 'cas'; leave out its command", spec->model);
	return 0;
}

int workload_spec_check(const struct workload_spec *spec, struct err *e)
{
	const struct workload_kind *kind = spec->name ? workload_kind_find(spec->name) : NULL;
	const char *targets = spec->targets;

	if (!kind)
		return unknown_kind(spec->name, e);
	if (targets && (!*targets || *targets == ',' || strstr(targets, ",,") || targets[strlen(targets) - 1] == ','))
		return err_set(e, 0, "a target is empty; expected names with commas between them");
	if (count_targets(spec) > WORKLOAD_CLIENTS_MAX)
		return err_set(e, 0, "too many targets; at most %d are allowed", WORKLOAD_CLIENTS_MAX);
	if (spec->keys && !kind->keys)
		return err_set(e, 0, "the workload %s has no keys; leave out their number", kind->name);
	if (spec->keys && spec->keys < kind->fewest_keys)
		return err_set(e, 0, "the workload %s needs at least %u keys", kind->name, kind->fewest_keys);
	if (spec->available_ns && spec->available_ns <= 2 * (spec->timeout_ns ?: usual_timeout_ns))
		return err_set(e, 0,
			       "-available must be more than twice -timeout (default: 2s); raise it, or lower that");
	if (spec->retention && kind != &kind_watch && !kind->fill)
		return err_set(
			e, 0,
			"-retention applies only to the workloads log, watch, kv, queue and list-append; leave it out");
	if (spec->retention > 0 && !kind->catch_up)
		return err_set(e, 0, "the workload %s cannot check a bound; use -retention any", kind->name);
	if (spec->fill > 0 && !kind->fill)
		return err_set(e, 0,
			       "-fill applies only to the workloads kv, list-append, log and queue; leave it out");
	if (spec->lease_ns && kind != &kind_lock)
		return err_set(e, 0, "-lease applies only to the workload lock; leave it out");
	if (spec->lease_ns % NS_PER_MS)
		return err_set(e, 0, "-lease must be a whole number of milliseconds");
	if (kind == &kind_lock && spec->within_ns && spec->within_ns < 2 * (spec->lease_ns ?: usual_lease_ns))
		return err_set(e, 0, "-within must be at least twice -lease (default: 2s); raise it, or lower that");
	if (check_checker(spec, kind, e) < 0 || wire_check(spec, e) < 0)
		return -1;
	return wire_is_wanted(spec) ? 0 : check_commands(spec, kind, e);
}

static void default_to(int64_t *member, int64_t value)
{
	if (!*member)
		*member = value;
}

void workload_spec_complete(struct workload_spec *spec)
{
	const struct workload_kind *kind = workload_kind_find(spec->name);
	const struct wire_protocol *protocol = wire_protocol_of(spec);

	default_to(&spec->clients, MAX(count_targets(spec), 4U));
	default_to(&spec->keys, spec->fill > 0 && kind->filled_keys ? kind->filled_keys : kind->keys);
	default_to(&spec->rate, 20);
	default_to(&spec->write_percent, 50);
	default_to(&spec->for_ns, 10 * NS_PER_S);
	default_to(&spec->timeout_ns, usual_timeout_ns);
	default_to(&spec->setup_ns, 60 * NS_PER_S);
	default_to(&spec->lease_ns, usual_lease_ns);
	/* A connection that a fault has stalled may need twice the fault's length to send again. */
	default_to(&spec->within_ns, MAX(60 * NS_PER_S, 3 * MIN(MAX(spec->for_ns, spec->lease_ns), WORKLOAD_TIME_MAX)));
	if (!spec->model)
		spec->model = kind->models[0].name;
	if (!spec->consistency && kind->has_transactions)
		spec->consistency =
			protocol && protocol->consistency ? protocol->consistency(spec) : "strict-serializable";
}

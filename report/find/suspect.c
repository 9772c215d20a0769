#include "report/find/suspect.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/result.h"
#include "run/result/conversation/conversation.h"
#include "run/result/conversation/exchanges.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <inttypes.h>
#include <string.h>
#include <unistd.h>

/*
 * Returns whether the program is a shell or a shell script. That is no suspect, because it only starts the programs
 * under test and checks their answers.
 */
static bool is_shell(const char *program)
{
	const int fd = strchr(program, '/') ? open(program, O_RDONLY | O_NONBLOCK | O_CLOEXEC) : -1;
	char start[80] = "";

	if (fd >= 0) {
		const ssize_t n = read(fd, start, sizeof start - 1);

		start[n > 0 ? strcspn(start, "\n") : 0] = 0;
		close(fd);
	}
	return !fnmatch("?(*/)?(ba|da|z)sh", program, FNM_EXTMATCH) ||
	       !fnmatch("#!*[/ ]?(ba|da|z)sh?( *)", start, FNM_EXTMATCH);
}

/* Returns whether the driver sent a message from a known source line. It is then the user's own client, unlike curl. */
static bool has_own_client(const json_t *events)
{
	const json_t *event;

	for (size_t i = 0; (event = json_array_get(events, i)); i++)
		if (!strcmp(json_text_at(event, "from"), "driver") && *json_text_at(event, "source") &&
		    strcmp(json_text_at(event, "source"), TALK_SOURCE_OMITTED) != 0)
			return true;
	return false;
}

static const char *node_of_race(const struct causes *causes)
{
	for (size_t i = 0; i < causes->n; i++) {
		const char *node =
			json_text_at(json_array_get(json_object_get(causes->v[i].details, "holds"), 0), "node");

		if (*node)
			return node;
	}
	return NULL;
}

/* Returns the server that answered the last operation of the history's violation, or NULL if that is not known. */
static const char *node_of_violation(const json_t *symptom, const json_t *events)
{
	const json_t *operations = json_object_get(json_object_get(symptom, "example"), "operations");
	const struct turn *request = NULL;
	struct exchanges x;
	const char *node;

	exchanges_index(&x, operations ? events : NULL);
	if (json_array_size(operations))
		request = exchange_of_operation(&x, json_array_get(operations, json_array_size(operations) - 1));
	node = request ? request->to : NULL;
	exchanges_clear(&x);
	return node;
}

/* Returns the target of the latest fault that mattered and had exactly one target; or NULL. */
static const char *node_of_fault(const struct plan *plan)
{
	const struct plan_entry *last = NULL;

	plan_each(entry, plan) {
		const char *node = plan_mattered(entry) ? plan_target(entry) : NULL;

		if (node && *node && !strpbrk(node, "+,|>*") && (!last || plan_fired_at(entry) >= plan_fired_at(last)))
			last = entry;
	}
	return last ? plan_target(last) : NULL;
}

/* Returns "driver", or in a run without a driver, the name of the scenario's first node or workload. */
static const char *first_node(const json_t *run)
{
	const json_t *scenario = json_object_get(json_object_get(run, "config"), "scenario");
	const json_t *first = json_array_get(json_object_get(scenario, "nodes"), 0)
				      ?: json_array_get(json_object_get(scenario, "workload"), 0);

	return *json_text_at(first, "name") && !json_array_size(json_object_get(run, "argv"))
		       ? json_text_at(first, "name")
		       : "driver";
}

static bool is_dependency(const struct evidence_of_find *e, const char *node)
{
	const char *name;

	for (size_t i = 0; (name = json_string_value(json_array_get(json_object_get(e->result, "dependencies"), i)));
	     i++)
		if (!strcmp(name, node))
			return true;
	return false;
}

/*
 * Returns the node under test to which a failure at `node` points. That is `node` itself, unless it is a dependency.
 * For a dependency, it is the client whose message a fault has hit, or else its last client.
 */
static const char *under_test(const struct evidence_of_find *e, const char *node)
{
	const char *last = NULL, *hit = NULL;
	const json_t *event;

	if (!is_dependency(e, node))
		return node;
	for (size_t i = 0; (event = json_array_get(e->events, i)); i++) {
		const char *from = json_text_at(event, "from"), *to = json_text_at(event, "to");
		const char *client = !strcmp(from, node) ? to : !strcmp(to, node) ? from : node;

		if (!is_dependency(e, client)) {
			last = client;
			hit = *json_text_at(event, "hit_by") || *json_text_at(event, "triggers") ? client : hit;
		}
	}
	return hit ?: last ?: first_node(e->run);
}

/*
 * Returns the first "wait" event of `node`, or of any node if that is NULL; or NULL if there is none. With
 * `is_cut_off`, only a wait that no server can end counts.
 */
static const json_t *first_wait(const json_t *events, const char *node, bool is_cut_off)
{
	const json_t *event;

	for (size_t i = 0; (event = json_array_get(events, i)); i++)
		if (!strcmp(json_text_at(event, "kind"), "wait") && (!is_cut_off || json_flag_at(event, "cut_off")) &&
		    (!node || !strcmp(json_text_at(event, "node"), node)))
			return event;
	return NULL;
}

/* Returns the node of the first wait that no server can end, or NULL. That node's code lacks a timeout. */
static const char *node_cut_off(const json_t *events)
{
	return json_string_value(json_object_get(first_wait(events, NULL, true), "node"));
}

/*
 * Returns the node under test, other than the driver, whose messages to or from a dependency all the faults have hit;
 * or NULL. The driver's check then only sees what that node has made of them.
 */
static const char *hit_client_of_dependency(const struct evidence_of_find *e)
{
	const char *client = NULL;

	plan_each(entry, e->plan) {
		const char *from = entry->spec.on, *to = entry->spec.peer, *own;

		if (!plan_mattered(entry))
			continue;
		if (!(entry->spec.kind->flags & KIND_MESSAGE) || !from || !to ||
		    is_dependency(e, from) == is_dependency(e, to))
			return NULL;
		own = is_dependency(e, from) ? to : from;
		if (!strcmp(own, "driver") || strpbrk(own, "+,|>*:") || (client && strcmp(client, own) != 0))
			return NULL;
		client = own;
	}
	return client;
}

static const char *suspect_node(const struct find_record *f, const struct evidence_of_find *e)
{
	const json_t *symptom = f->failure.symptom;
	const char *program = json_string_value(json_array_get(json_object_get(e->run, "argv"), 0));
	const char *node = f->failure.node;

	if (e->busiest)
		return under_test(e, e->busiest);
	if (strcmp(json_text_at(symptom, "source"), "checker") != 0) {
		if (*node && strcmp(node, "driver") != 0)
			return node;
		if (f->failure.cls != CLASS_CRASH && !node_of_race(&f->causes) && hit_client_of_dependency(e))
			return hit_client_of_dependency(e);
		if (*json_text_at(symptom, "location") || (program && !is_shell(program)) || has_own_client(e->events))
			return *node ? node : node_of_race(&f->causes) ?: first_node(e->run);
	}
	node = node_of_race(&f->causes) ?: node_of_violation(symptom, e->events);
	node = node ?: node_cut_off(e->events) ?: node_of_fault(e->plan);
	return under_test(e, node ?: e->last_server ?: first_node(e->run));
}

char *find_suspect(const struct find_record *f, const struct evidence_of_find *e)
{
	const char *node = suspect_node(f, e);
	const json_t *wait = first_wait(e->events, node, true);

	if (!wait && (verdict_is_stuck(f->failure.cls) || f->failure.cls == CLASS_TIMEOUT))
		wait = first_wait(e->events, node, false);
	if (!json_count_at(wait, "process"))
		return xstrdup(node);
	return xasprintf("%s:%" PRId64, node, json_count_at(wait, "process"));
}

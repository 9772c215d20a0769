#include "report/page/recording.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "report/page/run_page.h"
#include "run/result/cause.h"
#include "run/result/message.h"
#include "store/migrate/load.h"
#include "symptom/failure.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

const char *node_state_name(enum node_state state)
{
	static const char *const names[] = {"up", "paused", "down", "exited"};

	return names[state];
}

const char *op_outcome_name(enum op_outcome outcome)
{
	static const char *const names[] = {"ok", "fail", "info", "pending"};

	return names[outcome];
}

/* ---- nodes ---- */

size_t recording_node(struct recording *r, const char *name)
{
	const json_t *number = json_object_get(r->node_numbers, name);

	if (number)
		return (size_t)json_integer_value(number);
	json_object_set_new_nocheck(r->node_numbers, name, json_integer((json_int_t)r->nnodes));
	r->nodes = array_grow(r->nodes, r->nnodes + 1, sizeof *r->nodes);
	r->nodes[r->nnodes] = (struct node_lane){.name = xstrdup(name)};
	return r->nnodes++;
}

static struct node_lane *node_named(struct recording *r, const char *name, size_t n)
{
	char *copy = xstrndup(name, n);
	size_t i = recording_node(r, copy);

	free(copy);
	return &r->nodes[i];
}

static void update_state(struct node_lane *node, int64_t time_ns)
{
	enum node_state state = node->life == NODE_UP && node->pauses ? NODE_PAUSED : node->life;

	if (node->nchanges && node->changes[node->nchanges - 1].state == state)
		return;
	node->changes = array_grow(node->changes, node->nchanges + 1, sizeof *node->changes);
	node->changes[node->nchanges++] = (struct state_change){time_ns, state};
}

static void take_node_line(struct recording *r, const struct traced_line *line)
{
	struct node_lane *node = node_named(r, line->event.subject.at, line->event.subject.n);

	node->life = line->event.what == HAPPENED_NODE_START ? NODE_UP : NODE_EXITED;
	node->root_pid = line->pid;
	node->stopping = false;
	update_state(node, line->time_ns);
}

static void take_exit(struct node_lane *node, const struct traced_line *line)
{
	if (line->pid == node->root_pid)
		node->root_pid = 0;
	if (!node->stopping || node->root_pid)
		return;
	node->life = NODE_DOWN;
	update_state(node, line->time_ns);
	node->changes[node->nchanges - 1].time_ns = line->time_ns;
}

static void take_fault_line(struct recording *r, const struct traced_line *line)
{
	const struct fault_span *fault = fault_spans_take(&r->faults, line);
	const struct fault_kind *kind = fault ? fault->kind : NULL;
	bool starts = fault && fault->to_ns == SPAN_OPEN;

	if (!kind || !(kind->flags & KIND_NODES_ONLY) || !(kind->flags & (KIND_DOWN | KIND_AT_START | KIND_ACTION)))
		return;
	for (const char *s = fault->target; *s; s += strcspn(s, "+"), s += *s == '+') {
		struct node_lane *node = node_named(r, s, strcspn(s, "+"));

		if (kind->flags & KIND_WINDOW)
			node->pauses = starts ? node->pauses + 1 : node->pauses - (node->pauses > 0);
		else if (starts && (kind->flags & (KIND_GRACEFUL | KIND_ACTION)))
			node->stopping = true;
		else if (starts && node->life == NODE_UP)
			node->life = NODE_DOWN;
		update_state(node, line->time_ns);
	}
}

struct reading {
	struct recording *r;
	const struct line_visitor *visitor;
};

static void take_trace_line(void *ctx, const struct traced_line *line)
{
	const struct reading *reading = ctx;
	struct recording *r = reading->r;

	r->has_trace = true;
	r->end_ns = MAX(r->end_ns, line->time_ns);
	if (line->event.what == HAPPENED_NODE_START || line->event.what == HAPPENED_NODE_END)
		take_node_line(r, line);
	else if (line->kind == LINE_FAULT)
		take_fault_line(r, line);
	else if (line->event.what == HAPPENED_PROCESS_END && line->pid)
		take_exit(node_named(r, line->node, strlen(line->node)), line);
	reading->visitor->visit(reading->visitor->ctx, line);
}

int64_t recording_state_end(const struct recording *r, const struct node_lane *node, size_t change)
{
	return change + 1 < node->nchanges ? node->changes[change + 1].time_ns : r->end_ns;
}

int64_t recording_fault_end(const struct recording *r, const struct fault_span *fault)
{
	return MIN(fault->to_ns, r->end_ns);
}

/* ---- operations ---- */

static char *value_of(const struct message *m, const char *key)
{
	enum { WIDTH_MAX = 300 };
	const struct member *v = message_get(m, key);

	if (!v || member_is(v, "null"))
		return xstrdup("");
	return v->n > WIDTH_MAX ? xasprintf("%.*s…", WIDTH_MAX, v->raw) : xstrndup(v->raw, v->n);
}

static char *name_of(const struct message *m, const char *key)
{
	char *text = message_text(m, key);

	return text ? text : value_of(m, key);
}

static bool take_op(struct recording *r, const struct message *m)
{
	const struct member *type = message_get(m, "type");
	struct recorded_op *op;
	int64_t id, time_ns;

	if (!message_int(m, "id", &id) || !message_int(m, "time", &time_ns) || id < 0 || time_ns < 0)
		return false;
	r->end_ns = MAX(r->end_ns, time_ns);
	if (member_is(type, "\"invoke\"") && (size_t)id == r->nops) {
		r->ops = array_grow(r->ops, r->nops + 1, sizeof *r->ops);
		r->ops[r->nops++] = (struct recorded_op){
			.from_ns = time_ns,
			.outcome = OUTCOME_PENDING,
			.process = name_of(m, "process"),
			.f = name_of(m, "f"),
			.key = value_of(m, "key"),
			.input = value_of(m, "value"),
		};
		return true;
	}
	if ((size_t)id >= r->nops || r->ops[id].outcome != OUTCOME_PENDING || time_ns < r->ops[id].from_ns)
		return false;
	op = &r->ops[id];
	op->to_ns = time_ns;
	op->outcome = member_is(type, "\"ok\"")     ? OUTCOME_OK
		      : member_is(type, "\"fail\"") ? OUTCOME_FAIL
						    : OUTCOME_INFO;
	op->output = op->outcome == OUTCOME_OK ? value_of(m, "value") : xstrdup("");
	return true;
}

static void take_history_line(void *ctx, const char *text, size_t n)
{
	struct recording *r = ctx;
	struct message m;
	struct err e = {0};

	if (message_parse(&m, text, n, "history", &e) < 0) {
		r->malformed++;
		return;
	}
	r->malformed += !take_op(r, &m);
	message_clear(&m);
}

static void finish_ops(struct recording *r)
{
	const json_t *marked = json_object_get(json_object_get(r->result, "violation"), "operations");

	for (size_t i = 0; i < r->nops; i++)
		if (r->ops[i].outcome == OUTCOME_PENDING) {
			r->ops[i].to_ns = r->end_ns;
			r->ops[i].output = xstrdup("");
		}
	for (size_t i = 0; i < json_array_size(marked); i++) {
		size_t id = (size_t)json_integer_value(json_array_get(marked, i));

		if (id < r->nops)
			r->ops[id].in_violation = true;
	}
}

/* ---- files ---- */

static int open_at(int dir, const char *name)
{
	return openat(dir, name, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
}

static json_t *json_at(int dir, const char *name)
{
	int fd = open_at(dir, name);
	FILE *file = fd < 0 ? NULL : fdopen(fd, "r");
	json_t *j = file ? json_loadf(file, JSON_ALLOW_NUL, NULL) : NULL;

	if (file)
		fclose(file);
	return j;
}

static int read_trace(struct recording *r, int dir, const struct line_visitor *visitor, struct err *e)
{
	struct reading reading = {r, visitor};
	int fd = open_at(dir, "trace.jsonl");
	int64_t malformed;

	if (fd < 0)
		return errno == ENOENT ? 0 : err_set(e, errno, "cannot open trace.jsonl");
	malformed = trace_each_line(fd, visitor->syscalls, take_trace_line, &reading);
	if (malformed < 0)
		err_set(e, errno, "cannot read trace.jsonl");
	else
		r->malformed += malformed;
	close(fd);
	return malformed < 0 ? -1 : 0;
}

static int read_history(struct recording *r, int dir, struct err *e)
{
	int fd = open_at(dir, "history.jsonl"), rc;

	if (fd < 0)
		return errno == ENOENT ? 0 : err_set(e, errno, "cannot open history.jsonl");
	rc = file_each_line(fd, take_history_line, r) < 0 ? err_set(e, errno, "cannot read history.jsonl") : 0;
	close(fd);
	return rc;
}

int recording_read(struct recording *r, int dir, const struct line_visitor *visitor, struct err *e)
{
	json_t *plan = json_at(dir, "plan.json");

	*r = (struct recording){
		.header = stored_load(dir, ".", STORED_RUN),
		.result = stored_load(dir, ".", STORED_RESULT),
		.why = json_at(dir, RUN_WHY_NAME),
		.causes = stored_load(dir, ".", STORED_CAUSES),
		.node_numbers = json_object(),
	};
	plan_from_json(&r->plan, plan, &(struct err){0}); /* a page shows what there is of a damaged run */
	json_decref(plan);
	r->end_ns = json_count_at(r->result, "virtual_ns");
	r->failure_ns = failure_time_in_json(r->result);
	update_state(node_named(r, "driver", strlen("driver")), 0);
	if (read_trace(r, dir, visitor, e) < 0 || read_history(r, dir, e) < 0)
		return -1;
	fault_spans_resolve(&r->faults, &r->plan);
	finish_ops(r);
	return 0;
}

void recording_clear(struct recording *r)
{
	for (size_t i = 0; i < r->nnodes; i++) {
		free(r->nodes[i].name);
		free(r->nodes[i].changes);
	}
	for (size_t i = 0; i < r->nops; i++) {
		free(r->ops[i].process);
		free(r->ops[i].f);
		free(r->ops[i].key);
		free(r->ops[i].input);
		free(r->ops[i].output);
	}
	free(r->nodes);
	free(r->ops);
	fault_spans_clear(&r->faults);
	json_decref(r->header);
	json_decref(r->result);
	plan_clear(&r->plan);
	json_decref(r->why);
	json_decref(r->causes);
	json_decref(r->node_numbers);
	*r = (struct recording){0};
}

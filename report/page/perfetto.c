#include "report/page/perfetto.h"

#include "base/mem.h"
#include "base/parse/json_text.h"
#include "report/page/recording.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* Perfetto expects a thread id to be unique among all processes and threads. */
enum { PID_RUN = 1, PID_FAULTS, PID_OPERATIONS, PID_FIRST_NODE, TID_FIRST = 100000 };

struct exporter {
	FILE *out;
	struct recording run;
	/* "PID NAME" -> an array of [tid, end of its last slice]. Slices that overlap need threads of their own. */
	json_t *tracks;
	json_int_t next_tid;
	bool any;
};

static json_t *text(const char *s)
{
	return json_bytes(s, strlen(s));
}

static void emit(struct exporter *x, json_t *event)
{
	fputs(x->any ? ",\n" : "\n", x->out);
	x->any = true;
	json_dumpf(event, x->out, JSON_COMPACT | JSON_REAL_PRECISION(16));
	json_decref(event);
}

static void emit_metadata(struct exporter *x, const char *what, int pid, json_int_t tid, json_t *args)
{
	emit(x, json_pack("{s:s, s:s, s:i, s:I, s:o}", "ph", "M", "name", what, "pid", pid, "tid", tid, "args", args));
}

static void name_process(struct exporter *x, int pid, const char *name)
{
	emit_metadata(x, "process_name", pid, pid, json_pack("{s:o}", "name", text(name)));
	emit_metadata(x, "process_sort_index", pid, pid, json_pack("{s:i}", "sort_index", pid));
}

/*
 * Returns the id of the first thread of a track that is free from `from_ns` on, and occupies it until `to_ns`. Adds a
 * thread if all are busy.
 */
static json_int_t thread_of(struct exporter *x, int pid, const char *name, int64_t from_ns, int64_t to_ns)
{
	char *key = xasprintf("%d %s", pid, name);
	json_t *threads = json_object_get(x->tracks, key);

	if (!threads)
		json_object_set_new_nocheck(x->tracks, key, threads = json_array());
	free(key);
	for (size_t i = 0; i < json_array_size(threads); i++) {
		json_t *thread = json_array_get(threads, i), *end = json_array_get(thread, 1);

		if (json_integer_value(end) <= from_ns) {
			json_integer_set(end, to_ns);
			return json_integer_value(json_array_get(thread, 0));
		}
	}
	json_array_append_new(threads, json_pack("[I, I]", x->next_tid, (json_int_t)to_ns));
	emit_metadata(x, "thread_name", pid, x->next_tid, json_pack("{s:o}", "name", text(name)));
	return x->next_tid++;
}

struct slice {
	int pid;
	const char *track, *category, *name;
	int64_t from_ns, to_ns; /* equal for an instant */
	json_t *args;           /* is released; may be NULL */
};

static void emit_slice(struct exporter *x, struct slice s)
{
	bool instant = s.to_ns <= s.from_ns;
	json_t *event =
		json_pack("{s:s, s:s, s:o, s:i, s:I, s:f, s:o*}", "ph", instant ? "i" : "X", "cat", s.category, "name",
			  text(s.name), "pid", s.pid, "tid", thread_of(x, s.pid, s.track, s.from_ns, s.to_ns), "ts",
			  (double)s.from_ns / 1000, "args", s.args);

	if (instant)
		json_object_set_new(event, "s", json_string("t"));
	else
		json_object_set_new(event, "dur", json_real((double)(s.to_ns - s.from_ns) / 1000));
	emit(x, event);
}

static void take_line(void *ctx, const struct traced_line *line)
{
	struct exporter *x = ctx;
	const char *kind = line_kind_name(line->kind);
	char thread[32];

	if (line->kind == LINE_OPERATION) /* the history has them */
		return;
	snprintf(thread, sizeof thread, "thread %" PRId64, line->tid);
	emit_slice(x, (struct slice){
			      .pid = *line->node ? PID_FIRST_NODE + (int)recording_node(&x->run, line->node) : PID_RUN,
			      .track = line->kind == LINE_SYSCALL ? thread : kind,
			      .category = kind,
			      .name = line->text,
			      .from_ns = line->time_ns,
			      .to_ns = line->time_ns,
			      .args = line->pid ? json_pack("{s:I}", "pid", (json_int_t)line->pid) : NULL,
		      });
}

static void emit_nodes(struct exporter *x)
{
	for (size_t i = 0; i < x->run.nnodes; i++) {
		const struct node_lane *node = &x->run.nodes[i];
		int pid = PID_FIRST_NODE + (int)i;

		name_process(x, pid, node->name);
		for (size_t k = 0; k < node->nchanges; k++)
			emit_slice(x, (struct slice){pid, "state", "state", node_state_name(node->changes[k].state),
						     node->changes[k].time_ns, recording_state_end(&x->run, node, k),
						     NULL});
	}
}

static void emit_faults(struct exporter *x)
{
	if (x->run.faults.n)
		name_process(x, PID_FAULTS, "faults");
	for (size_t i = 0; i < x->run.faults.n; i++) {
		const struct fault_span *f = &x->run.faults.v[i];
		char *name = xasprintf("%s%s%s", f->id, *f->target ? " on " : "", f->target);
		json_t *args =
			json_pack("{s:o, s:o*}", "spec", text(f->spec), "effect", fault_effects_json(f->outcome));

		emit_slice(x, (struct slice){PID_FAULTS, f->kind ? f->kind->name : f->id, "fault", name, f->from_ns,
					     recording_fault_end(&x->run, f), args});
		free(name);
	}
}

static void emit_operations(struct exporter *x)
{
	if (x->run.nops)
		name_process(x, PID_OPERATIONS, "operations");
	for (size_t i = 0; i < x->run.nops; i++) {
		const struct recorded_op *op = &x->run.ops[i];
		const char *outcome = op_outcome_name(op->outcome);
		char *client = xasprintf("client %s", op->process);
		char *name = op->outcome == OUTCOME_OK ? xstrdup(op->f) : xasprintf("%s (%s)", op->f, outcome);
		struct slice s = {PID_OPERATIONS, client, "operation", name, op->from_ns, op->to_ns, NULL};

		s.args = json_pack("{s:I, s:s, s:o, s:o, s:o}", "id", (json_int_t)i, "type", outcome, "key",
				   text(op->key), "input", text(op->input), "output", text(op->output));
		if (op->in_violation)
			emit_slice(x, (struct slice){PID_RUN, "violation", "violation", name, s.from_ns, s.to_ns,
						     json_incref(s.args)});
		emit_slice(x, s);
		free(client);
		free(name);
	}
}

long perfetto_write(FILE *out, int dir, struct err *e)
{
	struct exporter x = {.out = out, .tracks = json_object(), .next_tid = TID_FIRST};
	long rc;

	fputs("{\"displayTimeUnit\":\"ns\",\"traceEvents\":[", out);
	name_process(&x, PID_RUN, "simrun");
	rc = recording_read(&x.run, dir, &(struct line_visitor){.syscalls = true, .visit = take_line, .ctx = &x}, e);
	if (!rc) {
		emit_nodes(&x);
		emit_faults(&x);
		emit_operations(&x);
		fputs("\n]}\n", out);
		rc = x.run.malformed;
	}
	recording_clear(&x.run);
	json_decref(x.tracks);
	return rc;
}

/* Puts a recording into the page as JSON. model.js describes the members. */
#include "report/page/run_page.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/text.h"
#include "base/whole_file.h"
#include "masking/masking.h"
#include "report/find/describe.h"
#include "report/page/page_find.h"
#include "report/page/recording.h"
#include "report/page/run_page_files.h"
#include "run/result.h"
#include "run/result/conversation/conversation.h"
#include "run/result/conversation/excerpt.h"
#include "run/result/fault_sentence.h"
#include "run/result/message.h"
#include "run/spool.h"
#include "store/migrate/load.h"
#include "store/rundir/rundir.h"
#include "symptom/example.h"
#include "symptom/symptom.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* A page keeps the operations and lines nearest to the failure, so that a browser can open it. */
enum { OPS_MAX = 200000, OPS_BYTES_MAX = 24 << 20, LINE_BYTES_MAX = 2000, WINDOW_BYTES_MAX = 3 << 20 };

/* Each class of lines has its own window and limit, so that routine lines do not displace output. */
enum { WINDOW_OUTPUT, WINDOW_EVENTS, WINDOW_SWITCHES, WINDOW_ROUTINE, WINDOWS };
static const size_t window_lines[WINDOWS] = {120000, 40000, 20000, 20000};

/* The lines of one class that the page keeps, as JSON arrays, each followed by ",\n". */
struct window {
	struct buf text;
	size_t start; /* of the oldest line that is kept */
	size_t lines;
};

struct builder {
	struct recording run;
	struct window window[WINDOWS];
	uint64_t lines, lines_omitted;
};

static void add_string(struct buf *b, const char *before, const char *s)
{
	buf_adds(b, before);
	json_add_string(b, s, strlen(s));
}

static void add_json(struct buf *b, const char *key, const json_t *value)
{
	char *text = value ? json_dumps(value, JSON_COMPACT | JSON_ENCODE_ANY) : NULL;

	buf_addf(b, "\"%s\":%s,", key, text ? text : "null");
	free(text);
}

/* Ends a JSON list or object: removes the separator after its last element, and appends `end`. */
static void close_list(struct buf *b, const char *end)
{
	if (b->data[b->len - 1] == '\n')
		b->len--;
	if (b->data[b->len - 1] == ',')
		b->len--;
	buf_adds(b, end);
}

static bool is_full(const struct window *w, size_t lines, size_t quarters)
{
	return w->lines >= lines / 4 * quarters || w->text.len - w->start >= WINDOW_BYTES_MAX / 4 * quarters;
}

static void drop_oldest(struct window *w)
{
	w->start = (size_t)(strchr(w->text.data + w->start, '\n') + 1 - w->text.data);
	w->lines--;
	if (w->start > w->text.len / 4) {
		buf_drop(&w->text, w->start);
		w->start = 0;
	}
}

static int window_of(enum line_kind kind)
{
	if (kind == LINE_PROCESS || kind == LINE_CONNECTION)
		return WINDOW_ROUTINE;
	return kind == LINE_OUTPUT ? WINDOW_OUTPUT : kind == LINE_SWITCH ? WINDOW_SWITCHES : WINDOW_EVENTS;
}

static void take_line(void *ctx, const struct traced_line *line)
{
	struct builder *p = ctx;
	struct window *w = &p->window[window_of(line->kind)];
	size_t limit = window_lines[window_of(line->kind)], n = strlen(line->text);

	if (line->kind == LINE_OPERATION) /* the history has them */
		return;
	/* A quarter of the room is for what follows the failure. */
	for (; line->time_ns <= p->run.failure_ns && is_full(w, limit, 3); p->lines_omitted++)
		drop_oldest(w);
	if (is_full(w, limit, 4)) {
		p->lines_omitted++;
		return;
	}
	buf_addf(&w->text, "[%" PRIu64 ",%" PRId64 ",\"%s\",%ld,", p->lines++, line->time_ns,
		 line_kind_name(line->kind), *line->node ? (long)recording_node(&p->run, line->node) : -1);
	json_add_string(&w->text, line->text, MIN(n, (size_t)LINE_BYTES_MAX));
	if (n > LINE_BYTES_MAX)
		buf_addf(&w->text, ",%zu", n - LINE_BYTES_MAX);
	buf_adds(&w->text, "],\n");
	w->lines++;
}

static int take_spool_line(void *ctx, const struct spool_line *line)
{
	char *text = xstrndup(line->text, line->len);

	take_line(ctx, &(struct traced_line){
			       .time_ns = line->time_ns, .kind = LINE_OUTPUT, .node = line->node, .text = text});
	free(text);
	return 0;
}

/*
 * Appends JSON text with each '<' escaped, so that no guest's text can end the script element or open a comment. JSON
 * has that character only in strings.
 */
static void add_escaped(struct buf *out, const char *json, size_t n)
{
	const char *end = json + n;

	for (const char *tag; (tag = memchr(json, '<', (size_t)(end - json))); json = tag + 1) {
		buf_add(out, json, (size_t)(tag - json));
		buf_adds(out, "\\u003c");
	}
	buf_add(out, json, (size_t)(end - json));
}

static void add_lines(struct buf *b, const struct builder *p)
{
	buf_addf(b, "\"linesOmitted\":%" PRIu64 ",\"lines\":[", p->lines_omitted);
	for (const struct window *w = p->window; w < p->window + WINDOWS; w++)
		if (w->lines)
			add_escaped(b, w->text.data + w->start, w->text.len - w->start);
	close_list(b, "]");
}

static void add_nodes(struct buf *b, const struct recording *r)
{
	buf_adds(b, "\"nodes\":[");
	for (const struct node_lane *node = r->nodes; node < r->nodes + r->nnodes; node++) {
		add_string(b, "{\"name\":", node->name);
		buf_adds(b, ",\"states\":[");
		for (size_t i = 0; i < node->nchanges; i++)
			buf_addf(b, "[%" PRId64 ",%" PRId64 ",\"%s\"],", node->changes[i].time_ns,
				 recording_state_end(r, node, i), node_state_name(node->changes[i].state));
		close_list(b, "]},\n");
	}
	close_list(b, "],\n");
}

static void add_faults(struct buf *b, const struct recording *r)
{
	buf_adds(b, "\"faults\":[");
	for (size_t i = 0; i < r->faults.n; i++) {
		const struct fault_span *f = &r->faults.v[i];
		json_t *effect = fault_effects_json(f->outcome);

		add_string(b, "{\"id\":", f->id);
		add_string(b, ",\"kind\":", f->kind ? f->kind->name : f->id);
		add_string(b, ",\"group\":", f->kind ? fault_group_name(f->kind->group) : "");
		add_string(b, ",\"spec\":", f->spec);
		add_string(b, ",\"target\":", f->target);
		buf_addf(b, ",\"from\":%" PRId64 ",\"to\":%" PRId64 ",\"open\":%d,\"idle\":%d,", f->from_ns,
			 recording_fault_end(r, f), f->to_ns == SPAN_OPEN, f->idle);
		add_json(b, "effect", effect);
		json_decref(effect);
		close_list(b, "},\n");
	}
	close_list(b, "],\n");
}

/* Appends the member "sentences", which describes each fault of the plan in words, by its id. */
static void add_sentences(struct buf *b, const struct recording *r, int dir)
{
	json_t *events = conversation_load(dir, ".", "all");

	buf_adds(b, "\"sentences\":[");
	plan_each(entry, &r->plan) {
		struct buf sentence = {0};

		fault_sentence(&r->plan, entry, events, &sentence);
		add_string(b, "[", entry->spec.id);
		add_string(b, ",", sentence.data);
		buf_addf(b, ",%d],\n", plan_had_effect(entry) && fault_spec_is_fault(&entry->spec));
		buf_clear(&sentence);
	}
	json_decref(events);
	close_list(b, "],\n");
}

static size_t op_bytes(const struct recorded_op *op)
{
	return strlen(op->process) + strlen(op->f) + strlen(op->key) + strlen(op->input) + strlen(op->output);
}

static void add_ops(struct buf *b, const struct recording *r)
{
	size_t first = 0, end, bytes = 0, kept = 0;

	while (first < r->nops && r->ops[first].from_ns <= r->failure_ns)
		first++;
	for (end = first; end - first < MIN(r->nops, (size_t)OPS_MAX) && bytes < OPS_BYTES_MAX;) {
		bool earlier = first && (end == r->nops || (end - first) % 4 != 3);

		bytes += op_bytes(&r->ops[earlier ? --first : end++]);
	}
	buf_adds(b, "\"ops\":[");
	for (size_t i = 0; i < r->nops; i++) {
		const struct recorded_op *op = &r->ops[i];

		if ((i < first || i >= end) && !op->in_violation)
			continue;
		kept++;
		buf_addf(b, "[%zu,%" PRId64 ",%" PRId64 ",%d", i, op->from_ns, op->to_ns - op->from_ns, op->outcome);
		add_string(b, ",", op->process);
		add_string(b, ",", op->f);
		add_string(b, ",", op->key);
		add_string(b, ",", op->input);
		add_string(b, ",", op->output);
		buf_adds(b, "],\n");
	}
	close_list(b, "],\n");
	buf_addf(b, "\"opsOmitted\":%zu,", r->nops - kept);
}

/* Appends the member "heading" of a failed run: the words that the console has for it. */
static void add_heading(struct buf *b, const json_t *result)
{
	struct run_result *res = xnew(struct run_result);
	struct buf heading = {0};

	if (result_verdict_from_json(result, res) && verdict_status(res->cls) == STATUS_FAIL) {
		snprintf(res->message, sizeof res->message, "%s", json_text_at(result, "message"));
		snprintf(res->last_line, sizeof res->last_line, "%s", json_text_at(result, "last_line"));
		snprintf(res->node, sizeof res->node, "%s", json_text_at(result, "node"));
		if (json_is_array(json_object_get(result, "symptoms")))
			symptoms_store(&res->symptoms, json_deep_copy(json_object_get(result, "symptoms")));
		find_heading_of_run(res, &heading);
		add_string(b, "\"heading\":", heading.data ?: "");
		buf_addc(b, ',');
	}
	buf_clear(&heading);
	buf_clear(&res->symptoms);
	free(res);
}

static void add_summary(struct buf *b, const struct recording *r, int dir, const char *path)
{
	static const char *const keys[] = {"verdict",  "class",     "message",       "details",          "hints",
					   "warnings", "violation", "recent_faults", "determinism_hash", "host_calls",
					   "sched",    "symptoms"};
	const json_t *seed = json_object_get(r->header, "seed");
	struct buf word = {0};

	shell_quote(&word, path);
	add_string(b, "\"path\":", word.data);
	buf_clear(&word);
	/* A number of JavaScript has only 53 bits. */
	if (json_is_string(seed))
		add_string(b, ",\"seed\":", json_string_value(seed));
	else
		buf_addf(b, ",\"seed\":\"%" JSON_INTEGER_FORMAT "\"", json_integer_value(seed));
	buf_addf(b, ",\"end\":%" PRId64 ",\"failure\":%" PRId64 ",\"hasTrace\":%d,\"hasTimeline\":%d,", r->end_ns,
		 r->failure_ns, r->has_trace, !faccessat(dir, "timeline.html", F_OK, 0));
	add_heading(b, r->result);
	add_json(b, "why", r->why);
	for (size_t i = 0; i < json_array_size(r->causes); i++)
		json_object_del(json_array_get(r->causes, i), "places"); /* they can be values of -vary */
	add_json(b, "causes", r->causes);
	add_json(b, "argv", json_object_get(r->header, "argv"));
	for (size_t i = 0; i < ARRAY_LEN(keys); i++)
		add_json(b, keys[i], json_object_get(r->result, keys[i]));
}

/*
 * Appends two members to the page's JSON: "conversation", the messages between nodes, and "example", the heading of a
 * counterexample. Of a long conversation it keeps the end, and the events near those that matter for the failure. The
 * heading is derived from the whole conversation.
 */
static void add_conversation(struct buf *b, int dir, const json_t *symptom)
{
	enum { LAST = 2000, NEAR = 100 };
	json_t *all = conversation_load(dir, ".", "all"), *kept = json_array();
	json_t *shown = excerpt_events(json_incref(all), symptom);
	const size_t n = json_array_size(all);
	struct buf heading = {0};

	for (size_t i = 0, next = 0, k = 0; i < n; i++) {
		const bool is_shown = json_array_get(all, i) == json_array_get(shown, k);

		k += is_shown;
		json_object_del(json_array_get(all, i), "excerpt");
		if (is_shown)
			json_object_set_new(json_array_get(all, i), "excerpt", json_true());
		if (i + LAST < n && !is_shown)
			continue;
		for (next = MAX(next, i - MIN(i, (size_t)NEAR)); next < MIN(i + NEAR, n); next++)
			json_array_append(kept, json_array_get(all, next));
	}
	add_json(b, "conversation", kept);
	if (example_heading(symptom, all, &heading)) {
		add_string(b, "\"example\":", heading.data);
		buf_addc(b, ',');
	}
	buf_clear(&heading);
	json_decref(shown);
	json_decref(kept);
	json_decref(all);
}

static void add_page(struct buf *out, const struct builder *p, int dir, const char *path)
{
	const char *rest = run_page_html;
	struct buf data = {0};

	buf_adds(&data, "{");
	add_summary(&data, &p->run, dir, path);
	add_nodes(&data, &p->run);
	add_faults(&data, &p->run);
	add_sentences(&data, &p->run, dir);
	add_conversation(&data, dir, json_array_get(json_object_get(p->run.result, "symptoms"), 0));
	add_ops(&data, &p->run);
	template_copy_to(out, &rest, "{{style}}");
	buf_adds(out, run_page_css);
	template_copy_to(out, &rest, "{{data}}");
	add_escaped(out, data.data, data.len);
	add_lines(out, p);
	buf_adds(out, "}");
	template_copy_to(out, &rest, "{{script}}");
	buf_adds(out, run_page_js);
	buf_adds(out, rest);
	buf_clear(&data);
}

long run_page_build(struct buf *out, int dir, const char *path, int output_fd, struct err *e)
{
	struct builder p = {0};
	long rc = recording_read(&p.run, dir, &(struct line_visitor){.visit = take_line, .ctx = &p}, e);

	if (!rc) {
		if (!p.run.has_trace)
			spool_each(output_fd, UINT64_MAX, take_spool_line, &p);
		add_page(out, &p, dir, path);
		page_find_insert(dir, out);
		masking_apply(out,
			      MASK_MARKUP); /* a merge copies the page on a machine that may not know the secrets */
		rc = p.run.malformed;
	}
	for (size_t i = 0; i < WINDOWS; i++)
		buf_clear(&p.window[i].text);
	recording_clear(&p.run);
	return rc;
}

int run_page_replace(int dir, const char *path, struct err *e)
{
	struct buf page = {0};
	int rc = run_page_build(&page, dir, path, -1, e) < 0 ? -1 : 0;

	if (!rc && whole_file_replace(dir, RUN_PAGE_NAME, page.data, page.len))
		rc = err_set(e, errno, "cannot write " RUN_PAGE_NAME);
	buf_clear(&page);
	return rc;
}

int run_page_add_conversation(const char *path, const char *name, const struct run_result *res, struct err *e)
{
	int dir, rc = 0;

	if (rundir_add_conversation(path, name, res, e) < 0)
		return -1;
	dir = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
	if (dir < 0)
		return err_set(e, errno, "cannot open %s", name);
	if (!faccessat(dir, "trace.jsonl", F_OK, 0)) /* without it, a new page would lose the output */
		rc = run_page_replace(dir, name, e);
	close(dir);
	return rc < 0 ? err_wrap(e, "%s", name) : 0;
}

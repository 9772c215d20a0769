#include "report/text/output_excerpt.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/printable.h"
#include "report/text/unusual_output.h"
#include "run/result/conversation/conversation.h"
#include "run/result/trace/lines.h"
#include "symptom/printed.h"
#include "symptom/symptom.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { LAST_LINES = 2, LINE_BYTES = 400, OTHER_NODES = 3 };

struct kept_line {
	uint64_t number; /* in the output of all nodes, from 1; 0: none was kept */
	int64_t time_ns;
	struct buf node, text; /* the text is cut one byte after LINE_BYTES */
	enum output_reason reason;
};

struct picker {
	const struct output_excerpt *x;
	const json_t *quoted;
	size_t nquoted;
	uint64_t lines, lines_of_node;
	struct output_digest digest;
	struct kept_line unusual[UNUSUAL_MAX], last[LAST_LINES];
	/* Output may repeat the quoted lines. The last occurrence of all of them in their order counts. */
	struct kept_line partial[SYMPTOM_LINES], complete[SYMPTOM_LINES];
	size_t npartial;
	struct other_node {
		const char *name;
		uint64_t lines;
		struct kept_line last[LAST_LINES];
	} others[OTHER_NODES];
	size_t nothers;
};

static struct other_node *other_node(struct picker *p, const char *name)
{
	for (size_t i = 0; i < p->nothers; i++)
		if (!strcmp(p->others[i].name, name))
			return &p->others[i];
	return NULL;
}

static void add_other_node(struct picker *p, const char *name)
{
	if (*name && p->nothers < OTHER_NODES && !other_node(p, name) && !(p->x->node && !strcmp(name, p->x->node)))
		p->others[p->nothers++].name = name;
}

/*
 * Returns the initial state for selecting the lines of output that *x describes. If the run's output is available, it
 * ignores a symptom that quotes only the node's last line, because several last lines say more.
 */
static struct picker start(const struct output_excerpt *x, bool has_output)
{
	struct picker p = {.x = x, .quoted = json_object_get(x->symptom, "lines")};

	if (!has_output || strcmp(json_text_at(x->symptom, "source"), "last_line") != 0)
		p.nquoted = MIN(json_array_size(p.quoted), (size_t)SYMPTOM_LINES);
	if (x->adds_driver)
		add_other_node(&p, "driver");
	for (size_t i = 0; x->fault_ns < 0 && i < json_array_size(x->conversation); i++) {
		add_other_node(&p, json_text_at(json_array_get(x->conversation, i), "from"));
		add_other_node(&p, json_text_at(json_array_get(x->conversation, i), "to"));
	}
	return p;
}

static const char *quoted_line(const struct picker *p, size_t i)
{
	const char *text = json_string_value(json_array_get(p->quoted, i));

	return text ? text : "";
}

/*
 * Returns OUTPUT_LAST if line `i` of the output that the symptom quotes is one of its main lines, and otherwise
 * OUTPUT_DETAIL. The main ones are the first, with which an error report begins; for a failed property, which only
 * quotes what the node printed last, they are the last.
 */
static enum output_reason reason_of_quoted(const struct picker *p, size_t i)
{
	const bool is_property = !strcmp(json_text_at(p->x->symptom, "source"), "property");

	return (is_property ? p->nquoted - 1 - i : i) < LAST_LINES ? OUTPUT_LAST : OUTPUT_DETAIL;
}

static void keep(const struct picker *p, struct kept_line *slot, const struct spool_line *line)
{
	slot->number = p->lines;
	slot->time_ns = line->time_ns;
	buf_reset(&slot->node);
	buf_addf(&slot->node, "%s", line->node);
	buf_reset(&slot->text);
	buf_add(&slot->text, line->text, MIN(line->len, (size_t)LINE_BYTES + 1));
}

static bool is_quoted(const struct picker *p, size_t i, const struct spool_line *line)
{
	return memmem(line->text, MIN(line->len, (size_t)LINE_BYTES), quoted_line(p, i), strlen(quoted_line(p, i)));
}

static void match_quoted(struct picker *p, const struct spool_line *line)
{
	if (!is_quoted(p, p->npartial, line)) {
		if (!is_quoted(p, 0, line))
			return;
		p->npartial = 0;
	}
	keep(p, &p->partial[p->npartial++], line);
	if (p->npartial < p->nquoted)
		return;
	for (p->npartial = 0; p->npartial < p->nquoted; p->npartial++) {
		const struct kept_line older = p->complete[p->npartial];

		p->complete[p->npartial] = p->partial[p->npartial];
		p->partial[p->npartial] = older;
	}
	p->npartial = 0;
}

static struct spool_line without_test_event(struct spool_line line)
{
	static const char mark[] = TEST_EVENT_MARK "{";
	const char *event = line.len ? memmem(line.text, line.len, mark, strlen(mark)) : NULL;

	if (event)
		line.len = (size_t)(event - line.text);
	return line;
}

static int take_line(void *ctx, const struct spool_line *whole)
{
	const struct spool_line shown = without_test_event(*whole), *line = &shown;
	struct picker *p = ctx;
	struct other_node *other = other_node(p, line->node);

	if (p->x->until_ns && line->time_ns > p->x->until_ns)
		return 0;
	p->lines++;
	if (p->x->adds_unusual)
		output_digest_add(&p->digest, line);
	if (!line->len || (p->x->until_ns && line->time_ns < p->x->fault_ns))
		return 0;
	if (other && ((p->x->adds_driver && !strcmp(line->node, "driver")) ||
		      line->time_ns >= json_count_at(json_array_get(p->x->conversation, 0), "time_ns")))
		keep(p, &other->last[other->lines++ % LAST_LINES], line);
	if (!p->x->node || strcmp(line->node, p->x->node) != 0)
		return 0;
	keep(p, &p->last[p->lines_of_node++ % LAST_LINES], line);
	if (p->nquoted)
		match_quoted(p, line);
	return 0;
}

static void take_traced_line(void *ctx, const struct traced_line *line)
{
	if (line->kind == LINE_OUTPUT)
		take_line(ctx, &(struct spool_line){line->time_ns, line->node, line->text, strlen(line->text), false,
						    false});
}

static void hand_over(const struct kept_line *line, output_excerpt_visitor *visit, void *ctx)
{
	if (line->number)
		visit(ctx,
		      &(struct spool_line){line->time_ns, line->node.len ? line->node.data : "", line->text.data,
					   line->text.len, false, false},
		      line->reason);
}

static void release(struct kept_line *lines, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		buf_clear(&lines[i].node);
		buf_clear(&lines[i].text);
	}
}

static int by_number(const void *a, const void *b)
{
	const struct kept_line *x = a, *y = b;

	return x->number < y->number ? -1 : x->number > y->number;
}

/* Returns whether the line precedes the first fault, while the node's last line follows it. */
static bool is_before_fault(const struct picker *p, const struct kept_line *line)
{
	return line->time_ns < p->x->fault_ns && p->last[(p->lines_of_node - 1) % LAST_LINES].time_ns >= p->x->fault_ns;
}

static void keep_unusual(struct picker *p, struct failure_lines quoted)
{
	const struct digest_entry *entries[UNUSUAL_MAX];

	output_digest_end(&p->digest);
	for (size_t i = unusual_output_choose(&p->digest, p->x, quoted, entries); i--;) {
		const struct digest_entry *e = entries[i];

		keep(p, &p->unusual[i],
		     &(struct spool_line){e->time_ns, e->node, e->text, strlen(e->text), false, false});
		p->unusual[i].number = e->line;
		p->unusual[i].reason = e->is_exception            ? OUTPUT_EXCEPTION
				       : unusual_line_is_error(e) ? OUTPUT_ERROR
								  : OUTPUT_RARE;
	}
	output_digest_clear(&p->digest);
}

/* Visits the chosen lines, and releases all. */
static void finish(struct picker *p, output_excerpt_visitor *visit, void *ctx)
{
	const struct kept_line *older = &p->last[p->lines_of_node < LAST_LINES ? 0 : p->lines_of_node % LAST_LINES];
	const bool quotes = p->complete[0].number;
	const uint64_t first = quotes ? p->complete[0].number : older->number;
	struct kept_line chosen[UNUSUAL_MAX + SYMPTOM_LINES + OTHER_NODES * LAST_LINES];
	size_t n = 0;

	keep_unusual(p, (struct failure_lines){first, quotes && json_object_get(p->x->symptom, "format"),
					       p->complete[0].time_ns});
	for (size_t i = 0; i < UNUSUAL_MAX; i++)
		chosen[n++] = p->unusual[i];
	for (size_t i = 0; quotes && i < p->nquoted; i++) {
		p->complete[i].reason = reason_of_quoted(p, i);
		chosen[n++] = p->complete[i];
	}
	for (size_t i = 0; !quotes && i < LAST_LINES; i++)
		if (&p->last[i] != older || p->lines_of_node < LAST_LINES || !is_before_fault(p, older))
			chosen[n++] = p->last[i];
	for (size_t i = 0; i < p->nothers * LAST_LINES; i++)
		chosen[n++] = p->others[i / LAST_LINES].last[i % LAST_LINES];
	qsort(chosen, n, sizeof *chosen, by_number);
	for (size_t i = 0; i < n; i++)
		if (!i || chosen[i].number != chosen[i - 1].number)
			hand_over(&chosen[i], visit, ctx);
	for (size_t i = 0; i < p->nothers; i++)
		release(p->others[i].last, LAST_LINES);
	release(p->unusual, UNUSUAL_MAX);
	release(p->last, LAST_LINES);
	release(p->partial, SYMPTOM_LINES);
	release(p->complete, SYMPTOM_LINES);
}

void output_excerpt_each(const struct output_excerpt *x, int spool, output_excerpt_visitor *visit, void *ctx)
{
	struct picker p = start(x, true);

	spool_each(spool, UINT64_MAX, take_line, &p);
	finish(&p, visit, ctx);
}

void output_excerpt_format(const struct spool_line *line, struct buf *out)
{
	struct spool_line cut = *line;

	cut.len = MIN(cut.len, (size_t)LINE_BYTES);
	if (line->time_ns < 0) {
		printable_add(out, line->node, strlen(line->node));
		buf_adds(out, " | ");
		printable_add(out, cut.text, cut.len);
	} else {
		spool_format(out, &cut);
		out->data[--out->len] = 0;
	}
	buf_adds(out, cut.len < line->len ? "..." : "");
}

void output_excerpt_of_dir(const struct output_excerpt *x, const char *dir, output_excerpt_visitor *visit, void *ctx)
{
	char *path = xasprintf("%s/trace.jsonl", dir);
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct picker p = start(x, fd >= 0);

	if (fd >= 0) {
		trace_each_line(fd, false, take_traced_line, &p);
		close(fd);
	}
	for (size_t i = 0; !p.lines && i < p.nquoted; i++)
		visit(ctx,
		      &(struct spool_line){-1, x->node ?: "driver", quoted_line(&p, i), strlen(quoted_line(&p, i)),
					   false, false},
		      reason_of_quoted(&p, i));
	finish(&p, visit, ctx);
	free(path);
}

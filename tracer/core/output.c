/*
 * What guests print. Each node's standard output and error are taken line by line; with -v every line is shown as
 * "12.345678s node | line", else the driver's bytes pass through as they come.
 */
#include "tracer/core/output.h"

#include "symptom/formats.h"
#include "tracer/core/sim.h"

#include "base/io.h"
#include "base/mem.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/trace.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { KEPT_BYTES = 256 << 10 }; /* of each node's output, for the symptoms */
enum { LOG_BYTES = 16 << 20, LOG_LINE_OVERHEAD = 64 }; /* of each node; the trace stores each line as an object */

/* The verdict follows the driver's output in the file of guest_out, and must begin a line. */
static struct {
	bool gets_stderr, in_line;
} report_file;

/* Another attempt at the seed would continue the line (engine/restart.c). */
void output_end_line(struct sim *s)
{
	const struct run_result *res = s->res;

	if (report_file.in_line && !run_wants_restart(res))
		echo_write(&s->echo[0], "\n", 1);
}

void output_begin(struct sim *s)
{
	report_file.gets_stderr = fds_share_file(s->cfg->guest_out, s->cfg->guest_err);
	s->spool.fd = s->cfg->output_fd;
	echo_init(&s->echo[0], s->cfg->guest_out, s->cfg->echoed[0]);
	echo_init(&s->echo[1], s->cfg->guest_err, s->cfg->echoed[1]);
}

void output_mute(struct sim *s)
{
	for (int err = 0; err < 2; err++) {
		echo_finish(&s->echo[err], true);
		s->echo[err].fd = -1;
	}
}

static void store_line(struct sim *s, const struct spool_line *line)
{
	struct buf b = {0};

	spool_add(&s->spool, line);
	if (s->cfg->verbose) {
		spool_format(&b, line);
		echo_write(&s->echo[1], b.data, b.len);
		buf_clear(&b);
	}
}

/* Passes on the line that `part` holds, and empties it. */
static void whole_line(struct sim *s, struct node *nd, const struct proc *p, struct buf *part, bool continues)
{
	struct spool_line line = {sim_elapsed_ns(s), nd->name, NULL, part->len, continues, false};

	buf_addc(part, 0);
	line.text = part->data;
	part->len = 0;
	store_line(s, &line);
	if (s->has_until && !regexec(&s->until, line.text, 0, NULL, 0)) {
		s->res->matched_output = true;
		sim_event(s, NULL, "output matched");
	}
	if (line.text[strspn(line.text, " \t\r")])
		snprintf(node_host(nd)->last_line, sizeof node_host(nd)->last_line, "%.255s", line.text);
	buf_add(&node_host(nd)->output, line.text, strnlen(line.text, PRINTED_LINE_MAX));
	formats_capture(&node_host(nd)->output, "\n", 1, KEPT_BYTES);
	trace_output(s, nd, p, line.text);
	s->hooks->output_line(s, nd, line.text);
}

void output_emit(struct sim *s, struct proc *p, bool err, const void *data, size_t n)
{
	struct node *nd = p && proc_host(p) && proc_host(p)->visit.pid ? proc_host(p)->visit.caller : sim_node_of(s, p);
	struct buf *part = &s->partial[nd->index][err];
	const char *at = data, *end = at + n, *nl;

	if (!s->hooks->output_allowed(s, nd, data, n))
		return;
	s->ticks.saw_output = true;
	if (!s->cfg->verbose && nd->index == 0) {
		echo_write(&s->echo[err], data, n);
		if (n && (!err || report_file.gets_stderr))
			report_file.in_line = end[-1] != '\n';
	}
	while (at < end) {
		size_t piece = MIN((size_t)(end - at), SPOOL_LINE_MAX - part->len);
		nl = memchr(at, '\n', piece);
		buf_add(part, at, nl ? (size_t)(nl - at) : piece);
		at = nl ? nl + 1 : at + piece;
		if (nl || part->len == SPOOL_LINE_MAX)
			whole_line(s, nd, p, part, !nl);
	}
}

static bool log_is_full(const struct sim *s, const struct node *nd)
{
	return node_host(nd)->log_bytes >= MIN(s->cfg->limits.max[LIMIT_OUTPUT] ?: UINT64_MAX, (uint64_t)LOG_BYTES);
}

static void end_log_line(struct sim *s, const struct node *nd, const struct proc *p, struct buf *part)
{
	node_host(nd)->log_bytes += part->len + LOG_LINE_OVERHEAD;
	buf_addf(part, "%s", log_is_full(s, nd) ? " [simrun keeps no further lines of this log]" : "");
	store_line(s, &(struct spool_line){sim_elapsed_ns(s), nd->name, part->data, part->len, .is_log = true});
	trace_output(s, nd, p, part->data);
	part->len = 0;
}

void output_log(struct sim *s, const struct proc *p, bool err, const char *data, size_t n)
{
	struct buf *part = &node_host(p->node)->log_line[err];

	for (const char *end = data + n, *nl; !log_is_full(s, p->node); data = nl + 1) {
		nl = memchr(data, '\n', (size_t)(end - data));
		buf_add(part, data, MIN((size_t)((nl ?: end) - data), SPOOL_LINE_MAX - part->len));
		if (!nl)
			return;
		end_log_line(s, p->node, p, part);
	}
}

void output_finish(struct sim *s)
{
	for (unsigned i = 0; i < s->nnodes; i++)
		for (int err = 0; err < 2; err++) {
			struct buf *part = &s->partial[i][err];
			if (part->len)
				whole_line(s, s->nodes[i], NULL, part, false);
			buf_clear(part);
			if ((part = &node_host(s->nodes[i])->log_line[err])->len)
				end_log_line(s, s->nodes[i], NULL, part);
		}
}

void output_end(struct sim *s)
{
	output_finish(s);
	for (unsigned i = 0; i < s->nnodes && (s->res->cls == CLASS_EXIT || s->res->cls == CLASS_INCONCLUSIVE); i++)
		if (!strcmp(s->nodes[i]->name, s->res->node))
			memcpy(s->res->last_line, node_host(s->nodes[i])->last_line, sizeof s->res->last_line);
	spool_flush(&s->spool);
	if (s->spool.error)
		buf_addf(&s->res->warnings, "the stored output is incomplete: cannot write to $TMPDIR: %s\n",
			 strerror(s->spool.error));
	for (int err = 0; err < 2; err++) {
		/* An attempt for a second sample prints only what was shown. */
		echo_finish(&s->echo[err], !s->cfg->resample.turn);
		s->res->echoed[err] = s->echo[err].shown;
	}
}

void output_recent(const struct sim *s, struct buf *out)
{
	for (unsigned i = 0; i < s->nnodes; i++)
		buf_add(out, node_host(s->nodes[i])->output.data, node_host(s->nodes[i])->output.len);
	*buf_reserve(out, 1) = 0;
}

bool output_mentions(const struct sim *s, const char *const *words)
{
	struct buf text = {0};

	output_recent(s, &text);
	while (*words && !strcasestr(text.data, *words))
		words++;
	buf_clear(&text);
	return *words;
}

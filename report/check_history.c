#include "report/check_history.h"

#include "base/mem.h"
#include "checker/report/report.h"
#include "checker/report/terminal.h"
#include "checker/stream.h"
#include "run/exit_codes.h"
#include "masking/masked_stream.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

/* Processor time, so that the figures of -stats do not depend on what else runs. */
static int64_t cpu_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	return (int64_t)t.tv_sec * 1000000000 + t.tv_nsec;
}

static void checked(void *arg)
{
	struct check_command *c = arg;

	c->checked_ns = cpu_ns();
}

/* The quick ways and a second of searching did not do. */
static void searching(void *arg, uint32_t keys)
{
	const struct check_command *c = arg;

	if (!c->quiet)
		fprintf(stderr, "warning: %u key%s a long search (half a minute, or as set by -budget); it may end without a "
			"verdict\n", keys,
		        keys == 1 ? " needs" : "s need");
}

int check_usage_error(const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	terminal_vline(stderr, "simrun check: ", fmt, ap, " (see simrun check -h)");
	va_end(ap);
	return -1;
}

bool is_stdout(const char *path)
{
	return path && !strcmp(path, "-");
}

static int write_file(const char *path, const struct buf *b, enum mask_format format)
{
	FILE *f = masked_fopen(path, "wb", format);

	if (!f || (b->len && fwrite(b->data, 1, b->len, f) != b->len) || fclose(f)) {
		terminal_line(stderr, "simrun: cannot write '%s': %s", path, strerror(errno));
		return -1;
	}
	return 0;
}

static int bad_input(const struct err *e)
{
	terminal_line(stderr, "simrun: %s", e->msg);
	return STATUS_HARNESS;
}

static int bad_option(const struct err *e)
{
	check_usage_error("%s", e->msg);
	return STATUS_USAGE;
}

/* An operation that is not one of the model's, and where it stands. */
static int bad_operation(const struct check *c, const struct err *e)
{
	struct buf others = {0};

	terminal_line(stderr, "simrun: %s:%u:%u: %s", c->h->name, c->h->bad_line, c->h->bad_column, e->msg);
	if (!c->opt->model && !c->opt->own && !c->guessed) {
		model_candidates(c->h, &others);
		fprintf(stderr, "simrun: no -model was given, and %s%s\n",
		        others.len ? "the operations fit several models: -model " :
		                     "no model has all of these operations (simrun check -h)", others.len ? others.data : "");
	}
	buf_clear(&others);
	return STATUS_HARNESS;
}

static int write_timeline(const struct check_command *cmd, const struct check *c, struct buf *text)
{
	char *path = cmd->timeline ? xstrdup(cmd->timeline) : NULL;
	struct buf html = {0};
	int r;

	if (!path && c->verdict == NOT_LINEARIZABLE && strcmp(cmd->history, "-"))
		path = xasprintf("%s.html", cmd->history);
	if (!path || !strcmp(path, "none")) {
		free(path);
		return 0;
	}
	report_html(c, &html);
	/* The default place may be read-only; that is no reason to fail. */
	if (cmd->timeline) {
		r = write_file(path, &html, MASK_MARKUP);
	} else {
		FILE *f = masked_fopen(path, "wb", MASK_MARKUP);
		r = 0;
		if (f) {
			fwrite(html.data, 1, html.len, f);
			fclose(f);
		} else {
			terminal_add_line(text, "timeline  not written: %s: %s", path, strerror(errno));
			free(path);
			path = NULL;
		}
	}
	if (!r && path && !is_stdout(path))
		terminal_add_line(text, "timeline  %s", path);
	buf_clear(&html);
	free(path);
	return r;
}

static int report(const struct check_command *cmd, const struct check *c, struct buf *text)
{
	FILE *out = is_stdout(cmd->json) || is_stdout(cmd->timeline) ? stderr : stdout;
	struct buf json = {0}, tl = {0};
	int r = write_timeline(cmd, c, &tl);

	if (cmd->quiet) {
		terminal_line(out, "%s  %s", c->verdict == LINEARIZABLE ? "ok" : c->verdict == UNDECIDED ? "UNKNOWN" : "FAIL", c->summary);
	} else {
		buf_adds(text, tl.len ? tl.data : "");
		report_text(c, text);
		terminal_text(out, text);
	}
	if (cmd->json && !r) {
		report_json(c, &json);
		r = write_file(cmd->json, &json, MASK_JSON);
	}
	buf_clear(&json);
	buf_clear(&tl);
	return r ? STATUS_HARNESS : c->verdict == LINEARIZABLE ? STATUS_PASS : c->verdict == UNDECIDED ? STATUS_UNKNOWN : STATUS_FAIL;
}

/* The shortest of -repeat checks: what a check costs when nothing has to be paged in first. */
static int64_t measure(const struct check_command *cmd, struct history *h)
{
	struct check_options opt = cmd->opt;
	int64_t best = INT64_MAX;

	opt.checked = NULL;
	opt.limits.searching = NULL;
	opt.limits.explain = false;
	for (int i = 0; i < cmd->repeat; i++) {
		struct check c;
		struct err e = {0};
		uint32_t line;
		int64_t t0 = cpu_ns(), t1;
		int r = check_prepare(&c, h, &opt, &e, &line);
		if (!r)
			r = check_run(&c, &e, &line);
		t1 = cpu_ns();
		best = MIN(best, t1 - t0);
		check_clear(&c);
		if (r)
			break;
	}
	return best;
}

/* A file beyond -memory whose model can be judged as it goes by. */
static int check_stream(const struct check_command *cmd)
{
	struct stream_result r;
	struct err e = {0};

	if (cmd->json && err_set(&e, 0, "'%s' is larger than -memory and is read as a stream, which has no -json result", cmd->history))
		return bad_input(&e);
	if (stream_bank(cmd->history, &cmd->opt, &r, &e)) {
		buf_clear(&r.text);
		return r.bad_option ? bad_option(&e) : bad_input(&e);
	}
	terminal_line(stdout, "history   %s: larger than -memory, read as a stream: %" PRIu64 " events, %" PRIu64 " reads",
	              cmd->history, r.events, r.reads);
	puts("model     bank");
	terminal_text(stdout, &r.text);
	printf("%s  history of %" PRIu64 " events is %s (model bank)\n", r.bad ? "FAIL " : "ok   ", r.events, r.bad ?
		"not valid" : "valid");
	buf_clear(&r.text);
	return r.bad ? STATUS_FAIL : STATUS_PASS;
}

int check_history(struct check_command *cmd)
{
	struct history h;
	struct check c = {0};
	struct err e = {0};
	struct buf text = {0};
	uint32_t line = 0;
	int64_t t0 = cpu_ns(), t1, t2;
	int r;

	if (stream_wanted(cmd->history, cmd->opt.model, cmd->opt.limits.memory))
		return check_stream(cmd);
	if (hist_read_file(&h, cmd->history, cmd->format, cmd->opt.limits.memory, &e)) {
		r = bad_input(&e);
		hist_clear(&h);
		return r;
	}
	t1 = cpu_ns();
	cmd->opt.checked = checked;
	cmd->opt.checked_arg = cmd;
	cmd->opt.limits.arg = cmd;
	cmd->opt.limits.searching = searching;
	r = check_prepare(&c, &h, &cmd->opt, &e, &line);
	if (!r) {
		if (c.warnings.len) {
			terminal_text(stderr, &c.warnings);
			fflush(stderr);
		}
		r = check_run(&c, &e, &line);
	}
	t2 = cpu_ns();
	if (cmd->repeat && !r)
		fprintf(stderr, "shortest check %" PRId64 " ns\n", measure(cmd, &h));
	if (cmd->stats)
		fprintf(stderr, "read %" PRId64 " ns, %zu bytes, %.0f MB/s; check %" PRId64 " ns; explain %" PRId64
		                " ns; visited %" PRIu64 "\n", t1 - t0, h.len, (double)h.len * 1e3 / (double)(t1 - t0 + 1),
		        (cmd->checked_ns ? cmd->checked_ns : t2) - t1, cmd->checked_ns ? t2 - cmd->checked_ns : 0, c.lin.visited);
	if (!r && !h.nok && c.verdict == LINEARIZABLE)
		check_lacks_evidence(&c);
	if (!r)
		report_head(&c, &text); /* keys of transactions are known only now */
	r = !r ? report(cmd, &c, &text) : c.bad_option ? bad_option(&e) : line ? bad_operation(&c, &e) : bad_input(&e);
	check_clear(&c);
	hist_clear(&h);
	buf_clear(&text);
	return r;
}

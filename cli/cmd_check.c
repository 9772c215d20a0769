#include "cli/cmd_check.h"

#include "checker/check.h"
#include "checker/stream.h"
#include "checker/report/report.h"
#include "checker/report/terminal.h"
#include "checker/model/user.h"

#include "base/mem.h"
#include "cli/options.h"
#include "run/exit_codes.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

struct command {
	struct check_options opt;
	const char *history, *json, *timeline, *model;
	enum hist_format format;
	int64_t deadline_ns; /* of -timeout; 0: none */
	int64_t checked_ns;  /* when the verdict was there */
	int repeat;          /* -repeat: check so often, for measurements */
	bool stats, quiet;
};

/* Processor time, so that the figures of -stats do not depend on what else runs. */
static int64_t cpu_ns(void)
{
	struct timespec t;

	clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &t);
	return (int64_t)t.tv_sec * 1000000000 + t.tv_nsec;
}

static int64_t now_ns(void)
{
	struct timespec t;

	timespec_get(&t, TIME_UTC);
	return (int64_t)t.tv_sec * 1000000000 + t.tv_nsec;
}

static void checked(void *arg)
{
	struct command *c = arg;

	c->checked_ns = cpu_ns();
}

static bool expired(void *arg)
{
	const struct command *c = arg;

	return now_ns() > c->deadline_ns;
}

/* The quick ways and a second of searching did not do. */
static void searching(void *arg, uint32_t keys)
{
	const struct command *c = arg;

	if (!c->quiet)
		fprintf(stderr, "warning: %u key%s a long search (half a minute, or as set by -budget); it may end without a "
			"verdict\n", keys,
		        keys == 1 ? " needs" : "s need");
}

static int usage_error(const char *fmt, ...) __attribute__((format(printf, 1, 2)));
static int usage_error(const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	terminal_vline(stderr, "simrun check: ", fmt, ap, " (see simrun check -h)");
	va_end(ap);
	return -1;
}

static int set_history(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	c->history = arg;
	return 0;
}

static int set_model(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	c->model = arg;
	return 0;
}

static int set_order(void *to, const char *arg, struct err *e)
{
	struct command *c = to;
	static const struct { const char *name; unsigned order; } names[] = {
		{"realtime", ORDER_REALTIME | ORDER_EXPLICIT}, {"real-time", ORDER_REALTIME | ORDER_EXPLICIT},
		{"process", ORDER_PROCESS | ORDER_EXPLICIT}, {"explicit", ORDER_EXPLICIT}, {"none", 0}};
	bool none = false, others = false;

	c->opt.order = 0;
	for (const char *p = arg;; p++) {
		size_t n = strcspn(p, ","), k = 0;
		while (k < ARRAY_LEN(names) && (strlen(names[k].name) != n || strncmp(names[k].name, p, n)))
			k++;
		if (k == ARRAY_LEN(names))
			return err_set(e, 0, "'%.*s' is not one of realtime, process, explicit, none", (int)n, p);
		none |= !names[k].order;
		others |= names[k].order != 0;
		c->opt.order |= names[k].order;
		p += n;
		if (!*p)
			break;
	}
	if (none && others)
		return err_set(e, 0, "none cannot be combined with another order");
	if (none)
		c->opt.order = 8; /* nothing at all, but given */
	return 0;
}

static int set_consistency(void *to, const char *arg, struct err *e)
{
	struct command *c = to;
	int l = level_find(arg);

	if (l < 0)
		return err_set(e, 0, "unknown consistency level");
	c->opt.consistency = (enum level)l;
	return 0;
}

static int set_keys(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	if (keys_find(arg, &c->opt.keys))
		return 0;
	return err_set(e, 0, "expected any, sequential or linearizable");
}

static int set_initial(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	c->opt.initial = arg;
	return 0;
}

/* 100, 4k, 16M, 2G */
static int number(const char *arg, uint64_t *out, struct err *e)
{
	char *end;

	errno = 0;
	*out = strtoull(arg, &end, 10);
	if (end > arg && *end && !end[1] && strchr("kKmMgG", *end)) {
		int shift = *end == 'k' || *end == 'K' ? 10 : *end == 'm' || *end == 'M' ? 20 : 30;
		if (*out > UINT64_MAX >> shift)
			errno = ERANGE;
		*out <<= shift;
		end++;
	}
	if (errno || end == arg || *end || *arg == '-')
		return err_set(e, 0, "invalid number; expected digits and an optional k, M or G");
	return 0;
}

static int set_budget(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	if (number(arg, &c->opt.limits.configs, e))
		return -1;
	return c->opt.limits.configs ? 0 : err_set(e, 0, "must be greater than zero");
}

static int set_memory(void *to, const char *arg, struct err *e)
{
	struct command *c = to;
	uint64_t n;

	if (number(arg, &n, e))
		return -1;
	if (n < 1 << 20)
		return err_set(e, 0, "must be at least 1M");
	c->opt.limits.memory = n;
	return 0;
}

static int set_jobs(void *to, const char *arg, struct err *e)
{
	struct command *c = to;
	uint64_t n;

	if (number(arg, &n, e))
		return -1;
	if (!n || n > MAX_JOBS)
		return err_set(e, 0, "must be from 1 to %d", MAX_JOBS);
	c->opt.limits.jobs = (unsigned)n;
	return 0;
}

static int set_timeout(void *to, const char *arg, struct err *e)
{
	struct command *c = to;
	char *end;
	double t = strtod(arg, &end), unit = !strcmp(end, "ms") ? 1e-3 : !strcmp(end, "m") ? 60 : !*end || !strcmp(end, "s") ? 1 : 0;

	if (end == arg || unit == 0 || t <= 0 || t > 1e9)
		return err_set(e, 0, "invalid duration; expected a value such as 500ms, 30s or 5m");
	c->deadline_ns = now_ns() + (int64_t)(t * unit * 1e9);
	c->opt.limits.expired = expired;
	return 0;
}

static int set_json(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	c->json = arg;
	return 0;
}

static int set_timeline(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	c->timeline = arg;
	return 0;
}

static int set_format(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	c->format = !strcmp(arg, "json") ? FMT_JSON : !strcmp(arg, "edn") ? FMT_EDN : !strcmp(arg, "log") ? FMT_LOG : FMT_AUTO;
	if (c->format == FMT_AUTO && strcmp(arg, "auto"))
		return err_set(e, 0, "expected auto, json, edn or log");
	return 0;
}

static int set_group(void *to, const char *arg, struct err *e)
{
	struct command *c = to;
	uint64_t n;

	if (number(arg, &n, e))
		return -1;
	if (n < 2 || n > MAX_GROUP)
		return err_set(e, 0, "must be from 2 to %d", MAX_GROUP);
	c->opt.group = (int64_t)n;
	return 0;
}

static int set_negative(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	c->opt.negative_balances = true;
	return 0;
}

static int set_stats(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	c->stats = true;
	return 0;
}

static int set_repeat(void *to, const char *arg, struct err *e)
{
	struct command *c = to;
	uint64_t n;

	if (number(arg, &n, e))
		return -1;
	if (!n || n > 1000000)
		return err_set(e, 0, "must be from 1 to 1000000");
	c->repeat = (int)n;
	return 0;
}

static int set_verbose(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	c->opt.all_events = true;
	return 0;
}

static int set_quiet(void *to, const char *arg, struct err *e)
{
	struct command *c = to;

	c->quiet = true;
	return 0;
}

static const struct option options[] = {
	{"history", "FILE", 0, "the history to check; - is standard input", set_history},
	{"model", "NAME|./SO", 0, "a model from the list below, or a shared object with your own\n"
	 "(default: inferred from the operations)", set_model},
	{"order", "ORDER", 0, "the order that a linearization must respect: realtime (default), process,\n"
	 "explicit (\"after\" edges only) or none; separate several with commas", set_order},
	{"consistency", "LEVEL", 0, "the consistency level for transactions (default serializable)", set_consistency},
	{"keys", "KIND", 0, "rw-register: the guarantee assumed for each single key:\n"
	 "any (default), sequential or linearizable", set_keys},
	{"initial", "VALUE", 0, "the initial value, in the history's format", set_initial},
	{"budget", "N", 0, "visit at most N configurations in searches\n"
	 "(default 40,000,000; a third of that for deques and priority queues)", set_budget},
	{"memory", "BYTES", 0, "memory limit for the history's text, and for a search's cache and states\n(default 1G)", set_memory},
	{"timeout", "TIME", 0, "give up after this much wall-clock time", set_timeout},
	{"j", "N", 0, "check N keys in parallel, at most 16 (default 1)", set_jobs},
	{"json", "FILE", 0, "write the result as JSON; - is standard output", set_json},
	{"timeline", "FILE", 0, "write an HTML timeline; - is standard output, none disables it\n"
	 "(default: next to the history, if there is a violation)", set_timeline},
	{"format", "FORMAT", 0, "the history's format: auto (default), json, edn or log", set_format},
	{"group", "N", 0, "long-fork: the number of keys in a group", set_group},
	{"negative-balances", NULL, 0, "bank: allow balances below zero", set_negative},
	{"stats", NULL, 0, "print the CPU time for reading, checking and explaining to standard error", set_stats},
	{"repeat", "N", 0, "with -stats: check N times and print the shortest time", set_repeat},
	{"v", NULL, 0, "print witness orders and counterexamples in full", set_verbose},
	{"q", NULL, 0, "print only the verdict line", set_quiet},
	OPTIONS_END,
};

static void help(void)
{
	printf("Checks a recorded history for linearizability, serializability or another consistency model.\n"
	       "The history can come from a run, from Jepsen or from Porcupine.\n\n"
	       "  simrun check -history history.jsonl                        infer the model from the operations\n"
	       "  simrun check -history store.edn -model cas-register -v     print the full witness order\n"
	       "  simrun check -history txns.jsonl -consistency strict-serializable -json -\n"
	       "  simrun check -history h.jsonl -model ./mine.so             use your own model (docs/simrun-model.5)\n\n"
	       "A history has one line for each invocation and each completion (see docs/checkers.md for other formats):\n\n"
	       "  {\"type\":\"invoke\",\"process\":1,\"f\":\"put\",\"key\":\"x\",\"value\":\"a\",\"time\":5,\"id\":0}\n"
	       "  {\"type\":\"ok\",\"process\":1,\"f\":\"put\",\"key\":\"x\",\"value\":null,\"time\":9,\"id\":0}\n\n"
	       "The type of a completion is ok (the operation took effect; value is its output), fail (it did not)\n"
	       "or info (the outcome is unknown). Alternatively, a history has one line for each whole operation:\n\n"
	       "  {\"process\":1,\"f\":\"get\",\"key\":\"x\",\"output\":\"\",\"start\":5,\"end\":9}\n\n"
	       "usage: simrun check [options] [-history] FILE\n"
	       "Exit status: 0 the history passes, 1 it fails, 2 unknown (a budget was exhausted),\n"
	       "125 the history cannot be read, 129 bad command line.\n\n");
	options_help(options, stdout);
	printf("\nmodels:\n");
	for (size_t i = 0; models[i]; i++)
		printf("  %-23s %s\n", models[i]->name, models[i]->about);
	printf("\nlevels:");
	for (int l = 0; l < LEVELS; l++)
		printf(" %s", level_name((enum level)l));
	printf("\n");
}

static bool is_stdout(const char *path)
{
	return path && !strcmp(path, "-");
}

static int set_operand(void *to, const char *word, struct err *e)
{
	const struct command *c = to;

	return c->history ? err_set(e, 0, "unexpected argument '%s'", word) : set_history(to, word, e);
}

/* 0, OPTIONS_HELP, or -1 with *e filled in. */
static int parse(struct command *c, int argc, char **argv, struct err *e)
{
	int r = options_parse_mixed(options, c, argc - 1, argv + 1, set_operand, e);

	if (r)
		return r;
	if (is_stdout(c->json) && is_stdout(c->timeline))
		return err_set(e, 0, "-json and -timeline: only one of them can be standard output");
	return c->history ? 0 : err_set(e, 0, "no -history given");
}

static int write_file(const char *path, const struct buf *b)
{
	FILE *f = strcmp(path, "-") ? fopen(path, "wb") : stdout;

	if (!f || (b->len && fwrite(b->data, 1, b->len, f) != b->len) || (f == stdout ? fflush(f) : fclose(f))) {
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
	usage_error("%s", e->msg);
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

static int write_timeline(const struct command *cmd, const struct check *c, struct buf *text)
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
		r = write_file(path, &html);
	} else {
		FILE *f = fopen(path, "wb");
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

static int report(const struct command *cmd, const struct check *c, struct buf *text)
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
		r = write_file(cmd->json, &json);
	}
	buf_clear(&json);
	buf_clear(&tl);
	return r ? STATUS_HARNESS : c->verdict == LINEARIZABLE ? STATUS_PASS : c->verdict == UNDECIDED ? STATUS_UNKNOWN : STATUS_FAIL;
}

/* The shortest of -repeat checks: what a check costs when nothing has to be paged in first. */
static int64_t measure(const struct command *cmd, struct history *h)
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
static int check_stream(const struct command *cmd)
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

static int check_history(struct command *cmd)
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
	if (!r)
		report_head(&c, &text); /* keys of transactions are known only now */
	r = !r ? report(cmd, &c, &text) : c.bad_option ? bad_option(&e) : line ? bad_operation(&c, &e) : bad_input(&e);
	check_clear(&c);
	hist_clear(&h);
	buf_clear(&text);
	return r;
}

int check_main(int argc, char **argv)
{
	struct command c = {.opt = CHECK_DEFAULTS};
	struct err e = {0};
	int r = parse(&c, argc, argv, &e);

	if (r == OPTIONS_HELP) {
		help();
		return STATUS_PASS;
	}
	if (r)
		return bad_option(&e);
	if (c.model && strchr(c.model, '/')) {
		c.opt.own = model_load(c.model, &e);
		if (!c.opt.own) {
			usage_error("-model: %s", e.msg);
			return STATUS_USAGE;
		}
	} else if (c.model && !(c.opt.model = c.model, model_find(c.model))) {
		if (strstr(c.model, ".so"))
			usage_error("-model: unknown model '%s'; to load a file, use ./%s", c.model, c.model);
		else
			usage_error("-model: unknown model '%s'", c.model);
		return STATUS_USAGE;
	}
	r = check_history(&c);
	if (fflush(stdout) || ferror(stdout)) {
		fprintf(stderr, "simrun: cannot write standard output: %s\n", strerror(errno));
		r = STATUS_HARNESS;
	}
	free((struct model *)(uintptr_t)c.opt.own);
	return r;
}

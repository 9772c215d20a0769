#include "cli/cmd_check.h"

#include "base/duration.h"
#include "checker/model/user.h"

#include "base/mem.h"
#include "cli/help/help.h"
#include "report/check_history.h"
#include "trial/closed_pipe.h"
#include "run/exit_codes.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static int64_t now_ns(void)
{
	struct timespec t;

	timespec_get(&t, TIME_UTC);
	return (int64_t)t.tv_sec * 1000000000 + t.tv_nsec;
}

static bool expired(void *arg)
{
	const struct check_command *c = arg;

	return now_ns() > c->deadline_ns;
}

static int set_order(void *to, const char *arg, struct err *e)
{
	struct check_command *c = to;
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
	struct check_command *c = to;
	int l = level_find(arg);

	if (l < 0)
		return err_set(e, 0, "unknown consistency level");
	c->opt.consistency = (enum level)l;
	return 0;
}

static int set_keys(void *to, const char *arg, struct err *e)
{
	struct check_command *c = to;

	if (keys_find(arg, &c->opt.keys))
		return 0;
	return err_set(e, 0, "expected any, sequential or linearizable");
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
	struct check_command *c = to;

	if (number(arg, &c->opt.limits.configs, e))
		return -1;
	return c->opt.limits.configs ? 0 : err_set(e, 0, "must be greater than zero");
}

static int set_memory(void *to, const char *arg, struct err *e)
{
	struct check_command *c = to;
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
	struct check_command *c = to;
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
	struct check_command *c = to;
	int64_t ns;

	if (duration_parse(arg, &ns, e) < 0)
		return -1;
	c->deadline_ns = now_ns() + ns;
	c->opt.limits.expired = expired;
	return 0;
}

static int set_format(void *to, const char *arg, struct err *e)
{
	struct check_command *c = to;

	c->format = !strcmp(arg, "json") ? FMT_JSON : !strcmp(arg, "edn") ? FMT_EDN : !strcmp(arg, "log") ? FMT_LOG : FMT_AUTO;
	if (c->format == FMT_AUTO && strcmp(arg, "auto"))
		return err_set(e, 0, "expected auto, json, edn or log");
	return 0;
}

static int set_group(void *to, const char *arg, struct err *e)
{
	struct check_command *c = to;
	uint64_t n;

	if (number(arg, &n, e))
		return -1;
	if (n < 2 || n > MAX_GROUP)
		return err_set(e, 0, "must be from 2 to %d", MAX_GROUP);
	c->opt.group = (int64_t)n;
	return 0;
}

static int set_repeat(void *to, const char *arg, struct err *e)
{
	struct check_command *c = to;
	uint64_t n;

	if (number(arg, &n, e))
		return -1;
	if (!n || n > 1000000)
		return err_set(e, 0, "must be from 1 to 1000000");
	c->repeat = (int)n;
	return 0;
}

static const struct option options[] = {
	{"history", "FILE", 0, "the history to check; - is standard input", TEXT_IN(struct check_command, history)},
	{"model", "NAME|./SO", 0, "a built-in model, or a shared object with your own\n"
	 "(default: inferred from the operations)", TEXT_IN(struct check_command, model)},
	{"order", "ORDER", 0, "the order that a linearization must respect: realtime (default), process,\n"
	 "explicit (\"after\" edges only) or none; separate several with commas", .set = set_order},
	{"consistency", "LEVEL", 0, "the consistency level for transactions (default serializable)", .set = set_consistency},
	{"keys", "KIND", 0, "rw-register: the guarantee assumed for each single key:\n"
	 "any (default), sequential or linearizable", .set = set_keys},
	{"initial", "VALUE", 0, "the initial value, in the history's format",
	 TEXT_IN(struct check_command, opt.initial)},
	{"budget", "N", 0, "visit at most N configurations in searches\n"
	 "(default 40,000,000; a third of that for deques and priority queues)", .set = set_budget},
	{"memory", "BYTES", 0, "memory limit for the history's text, and for a search's cache and states\n(default 1G)", .set = set_memory},
	{"timeout", "TIME", 0, "give up after this much wall-clock time", .set = set_timeout},
	{"j", "N", 0, "check N keys in parallel, at most 16 (default 1)", .set = set_jobs},
	{"json", "FILE", 0, "write the result as JSON; - is standard output", TEXT_IN(struct check_command, json)},
	{"timeline", "FILE", 0, "write an HTML timeline; - is standard output, none disables it\n"
	 "(default: next to the history, if there is a violation)", TEXT_IN(struct check_command, timeline)},
	{"format", "FORMAT", 0, "the history's format: auto (default), json, edn or log", .set = set_format},
	{"group", "N", 0, "long-fork: the number of keys in a group", .set = set_group},
	{"negative-balances", NULL, 0, "bank: allow balances below zero",
	 FLAG_IN(struct check_command, opt.negative_balances)},
	{"stats", NULL, 0, "print the CPU time for reading, checking and explaining to standard error",
	 FLAG_IN(struct check_command, stats)},
	{"repeat", "N", 0, "with -stats: check N times and print the shortest time", .set = set_repeat},
	{"v", NULL, 0, "print witness orders and counterexamples in full",
	 FLAG_IN(struct check_command, opt.all_events)},
	{"q", NULL, 0, "print only the verdict line", FLAG_IN(struct check_command, quiet)},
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
	       "A history has one line for each invocation and each completion (see docs/reference/checkers.md for other formats):\n\n"
	       "  {\"type\":\"invoke\",\"process\":1,\"f\":\"put\",\"key\":\"x\",\"value\":\"a\",\"time\":5,\"id\":0}\n"
	       "  {\"type\":\"ok\",\"process\":1,\"f\":\"put\",\"key\":\"x\",\"value\":null,\"time\":9,\"id\":0}\n\n"
	       "The type of a completion is ok (the operation took effect; value is its output), fail (it did not)\n"
	       "or info (the outcome is unknown). Alternatively, a history has one line for each whole operation:\n\n"
	       "  {\"process\":1,\"f\":\"get\",\"key\":\"x\",\"output\":\"\",\"start\":5,\"end\":9}\n\n"
	       "usage: simrun check [options] [-history] FILE\n"
	       "Exit status: 0 the history passes, 1 it fails, 2 unknown (a budget was exhausted),\n"
	       "125 the history cannot be read, 129 bad command line.\n\n");
	help_options(options, "check", "history model consistency v");
	if (!help_is_full()) {
		printf("It also lists the models and the consistency levels.\n");
		return;
	}
	printf("\nmodels:\n");
	for (size_t i = 0; models[i]; i++)
		printf("  %-23s %s\n", models[i]->name, models[i]->about);
	printf("\nlevels:");
	for (int l = 0; l < LEVELS; l++)
		printf(" %s", level_name((enum level)l));
	printf("\n");
}

static int set_operand(void *to, const char *word, struct err *e)
{
	struct check_command *c = to;

	if (c->history)
		return err_set(e, 0, "unexpected argument '%s'", word);
	c->history = word;
	return 0;
}

/* 0, OPTIONS_HELP, or -1 with *e filled in. */
static int parse(struct check_command *c, int argc, char **argv, struct err *e)
{
	int r = options_parse_mixed(options, c, argc - 1, argv + 1, set_operand, e);

	if (r)
		return r;
	if (is_stdout(c->json) && is_stdout(c->timeline))
		return err_set(e, 0, "-json and -timeline: only one of them can be standard output");
	return c->history ? 0 : err_set(e, 0, "no -history given");
}

int check_main(int argc, char **argv)
{
	struct check_command c = {.opt = CHECK_DEFAULTS};
	struct err e = {0};
	int r = parse(&c, argc, argv, &e);

	if (r == OPTIONS_HELP) {
		help();
		return STATUS_PASS;
	}
	if (r)
		return check_usage_error("%s", e.msg), STATUS_USAGE;
	if (c.model && strchr(c.model, '/')) {
		c.opt.own = model_load(c.model, &e);
		if (!c.opt.own) {
			check_usage_error("-model: %s", e.msg);
			return STATUS_USAGE;
		}
	} else if (c.model && !(c.opt.model = c.model, model_find(c.model))) {
		if (model_nearest(c.model))
			check_usage_error("-model: unknown model '%s'; did you mean '%s'?", c.model, model_nearest(c.model));
		else if (strstr(c.model, ".so"))
			check_usage_error("-model: unknown model '%s'; to load a file, use ./%s", c.model, c.model);
		else
			check_usage_error("-model: unknown model '%s'", c.model);
		return STATUS_USAGE;
	}
	r = check_history(&c);
	if ((fflush(stdout) || ferror(stdout)) && !closed_pipe_signal()) {
		fprintf(stderr, "simrun: cannot write standard output: %s\n", strerror(errno));
		r = STATUS_HARNESS;
	}
	free((struct model *)(uintptr_t)c.opt.own);
	return r;
}

/*
 * The SDK for shell scripts: simrun op, prop, event, fail, inconclusive, setup-complete, quiet, buggify, budget, random.
 * They speak to the simulation that they run in. Anywhere else they do nothing and succeed, so that the same script runs
 * natively.
 */
#include "cli/cmd.h"
#include "run/exit_codes.h"
#include "run/result/message.h"
#include "run/result/property.h"
#include "run/config/scenario.h"
#include "cli/script/tool_commands.h"

#include "base/mem.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct words {
	bool json;           /* values are JSON, not text */
	const char *details; /* NULL: none */
	const char *after;   /* ids, with commas */
};

static int set_after(void *to, const char *v, struct err *e)
{
	((struct words *)to)->after = v;
	return v[strspn(v, "0123456789,")] ? err_set(e, 0, "expected comma-separated operation ids") : 0;
}

static const struct option no_options[] = {OPTIONS_END};
static const struct option op_options[] = {
	{"json", NULL, 0, "parse VALUE or OUTPUT as JSON (default: a string)", FLAG_IN(struct words, json)},
	{"after", "IDS", 0, "comma-separated ids of operations that happened before this one", .set = set_after},
	OPTIONS_END,
};
static const struct option prop_options[] = {
	{"details", "TEXT", 0, "run-specific details, shown on failure", TEXT_IN(struct words, details)},
	OPTIONS_END,
};

static void member(struct buf *b, const char *key, const char *text)
{
	buf_addf(b, "%s\"%s\":", b->len ? "," : "{", key);
	json_add_string(b, text, strlen(text));
}

static void raw_member(struct buf *b, const char *key, const char *json)
{
	buf_addf(b, "%s\"%s\":%s", b->len ? "," : "{", key, json);
}

static void value_member(struct buf *b, const struct words *w, const char *key, const char *value)
{
	if (!value)
		raw_member(b, key, "null");
	else if (w->json)
		raw_member(b, key, value);
	else
		member(b, key, value);
}

static void int_member(struct buf *b, const char *key, int64_t n)
{
	buf_addf(b, "%s\"%s\":%" PRId64, b->len ? "," : "{", key, n);
}

/* Sends and empties it; the answer. */
static int64_t send(struct tool *t)
{
	int64_t r;

	buf_adds(&t->message, "}");
	r = t->send(t, t->message.data);
	buf_clear(&t->message);
	return r;
}

/* ---- op ---- */

static int op_invoke(struct tool *t, const struct words *w, int argc, char **argv, struct err *e)
{
	struct buf *b = &t->message;
	int64_t id;

	if (argc < 2 || argc > 4)
		return err_set(e, 0, "expected simrun op invoke PROCESS F [KEY [VALUE]]");
	member(b, "type", "invoke");
	if (argv[0][strspn(argv[0], "0123456789")] || !*argv[0])
		member(b, "process", argv[0]);
	else
		raw_member(b, "process", argv[0]);
	member(b, "f", argv[1]);
	if (argc > 2)
		member(b, "key", argv[2]);
	value_member(b, w, "value", argc > 3 ? argv[3] : NULL);
	if (w->after) {
		char *ids = xasprintf("[%s]", w->after);
		raw_member(b, "after", ids);
		free(ids);
	}
	id = send(t);
	fprintf(t->out, "%" PRId64 "\n", MAX(id, (int64_t)0)); /* natively nobody counts: any number will do for what ends it */
	return 0;
}

static int op_complete(struct tool *t, const struct words *w, const char *type, int argc, char **argv, struct err *e)
{
	bool ok = !strcmp(type, "ok");
	struct buf *b = &t->message;

	if (argc < 1 || argc > (ok ? 2 : 1))
		return err_set(e, 0, "expected simrun op %s ID%s", !strcmp(type, "info") ? "unknown" : type, ok ? " [OUTPUT]" : "");
	if (!t->simulated)
		return 0;
	if (argv[0][strspn(argv[0], "0123456789")] || !*argv[0])
		return err_set(e, 0, "'%s' is not an operation id; expected the number that simrun op invoke printed", argv[0]);
	member(b, "type", type);
	raw_member(b, "id", argv[0]);
	if (ok)
		value_member(b, w, "value", argc > 1 ? argv[1] : NULL);
	send(t);
	return 0;
}

static int op(struct tool *t, const struct words *w, int argc, char **argv, struct err *e)
{
	const char *word = argc ? argv[0] : "";

	if (!strcmp(word, "invoke"))
		return op_invoke(t, w, argc - 1, argv + 1, e);
	if (!strcmp(word, "ok") || !strcmp(word, "fail"))
		return op_complete(t, w, word, argc - 1, argv + 1, e);
	if (!strcmp(word, "unknown"))
		return op_complete(t, w, "info", argc - 1, argv + 1, e);
	return err_set(e, 0, "expected simrun op invoke, ok, unknown or fail; simrun op -h shows the usage");
}

/* ---- prop ---- */

static bool truth(const char *word, bool *out)
{
	*out = !strcmp(word, "true") || !strcmp(word, "1");
	return *out || !strcmp(word, "false") || !strcmp(word, "0");
}

static bool is_number(const char *s)
{
	char *end;

	(void)strtold(s, &end);
	return end > s && !*end && strspn(s, "0123456789+-.eE") == strlen(s) && *s != '+';
}

static int compare(struct buf *b, char **argv, struct err *e)
{
	static const char *const ops[] = {">", ">=", "<", "<="};
	long double l = strtold(argv[0], NULL), r = strtold(argv[2], NULL);
	bool less = argv[1][0] == '<', cond;
	size_t i = 0;

	while (i < ARRAY_LEN(ops) && strcmp(ops[i], argv[1]))
		i++;
	if (i == ARRAY_LEN(ops) || !is_number(argv[0]) || !is_number(argv[2]))
		return err_set(e, 0, "a comparison is NUMBER, one of '>' '>=' '<' '<=', NUMBER");
	cond = l == r ? argv[1][1] == '=' : (l < r) == less;
	raw_member(b, "condition", cond ? "true" : "false");
	raw_member(b, "left", argv[0]);
	member(b, "op", argv[1]);
	raw_member(b, "right", argv[2]);
	return 0;
}

static void send_eventually(struct tool *t, const char *message, int64_t within, const char *condition)
{
	struct buf *b = &t->message;

	member(b, "simrun", "eventually");
	member(b, "message", message);
	if (condition)
		raw_member(b, "condition", condition);
	member(b, "location", "script");
	member(b, "function", "");
	int_member(b, "within", within);
	send(t);
}

/*
 * simrun prop eventually MESSAGE WITHIN COMMAND…: outside of a simulation it waits as well, and fails when it is in vain.
 * state.time_ns is the start time in a simulation. Outside it is the sum of the pauses: the command's own time is free.
 */
static int eventually(struct tool *t, int argc, char **argv, struct err *e)
{
	enum { MS = 1000000 };
	struct tool_state *s = &t->state;
	int64_t within, step;

	if (argc < 3)
		return err_set(e, 0, "expected simrun prop eventually MESSAGE WITHIN COMMAND [ARGS]");
	if (duration_parse(argv[1], &within, e) < 0)
		return -1;
	step = MAX(within / 100, 1);
	if (s->done == TOOL_BEGIN && t->simulated) {
		s->time_ns = t->now_ns;
		send_eventually(t, argv[0], within, NULL);
	}
	if (s->done != TOOL_RUN) {
		t->action = TOOL_RUN;
		t->argv = argv + 2;
	} else if (s->result && (t->simulated ? t->now_ns - s->time_ns : s->time_ns) < within) {
		t->action = TOOL_SLEEP;
		t->sleep_ns = t->simulated ? step : MIN(MAX(step / MS, 1), 1000000) * MS;
		s->time_ns += t->simulated ? 0 : MAX(step, MS);
	} else {
		send_eventually(t, argv[0], within, s->result ? "false" : "true");
		t->status = s->result ? STATUS_FAIL : STATUS_PASS;
	}
	return 0;
}

static int prop(struct tool *t, const struct words *w, int argc, char **argv, struct err *e)
{
	enum property_kind k;
	struct buf *b = &t->message;
	bool cond, bare;

	if (argc < 2 || !property_kind_find(argv[0], &k))
		return err_set(e, 0, "expected simrun prop KIND MESSAGE [CONDITION]; simrun prop -h shows the usage");
	if (k == PROP_EVENTUALLY)
		return eventually(t, argc - 1, argv + 1, e);
	bare = k == PROP_REACHABLE || k == PROP_UNREACHABLE;
	if (argc != (bare ? 2 : 3) && (bare || argc != 5))
		return err_set(e, 0, bare ? "%s takes a message and no condition" : "%s takes a message and true, false or a comparison",
			       argv[0]);
	member(b, "simrun", argv[0]);
	member(b, "message", argv[1]);
	if (argc == 3 && !truth(argv[2], &cond))
		return err_set(e, 0, "'%s' is not a condition; expected true or false", argv[2]);
	if (argc == 3)
		raw_member(b, "condition", cond ? "true" : "false");
	if (argc == 5 && compare(b, argv + 2, e) < 0)
		return -1;
	if (w->details)
		member(b, "details", w->details);
	send(t);
	return 0;
}

/* ---- the others ---- */

static int event(struct tool *t, int argc, char **argv, struct err *e)
{
	struct buf *b = &t->message;

	if (argc < 1 || argc > 2)
		return err_set(e, 0, "expected simrun event NAME [JSON]");
	member(b, "simrun", "event");
	member(b, "name", argv[0]);
	raw_member(b, "details", argc > 1 ? argv[1] : "null");
	send(t);
	return 0;
}

static int fail(struct tool *t, int argc, char **argv, struct err *e)
{
	struct buf *b = &t->message;

	if (argc != 1)
		return err_set(e, 0, "expected simrun fail MESSAGE");
	member(b, "simrun", "fail");
	member(b, "message", argv[0]);
	send(t);
	return 0;
}

static int inconclusive(struct tool *t, int argc, char **argv, struct err *e)
{
	if (argc > 1)
		return err_set(e, 0, "expected simrun inconclusive [REASON]; put a reason of several words in quotes");
	member(&t->message, "simrun", "inconclusive");
	if (argc)
		member(&t->message, "message", argv[0]);
	send(t);
	return 0;
}

static int quiet(struct tool *t, int argc, char **argv, struct err *e)
{
	int64_t ns;

	if (argc != 1)
		return err_set(e, 0, "expected simrun quiet DURATION");
	if (duration_parse(argv[0], &ns, e) < 0)
		return -1;
	/* The quiet period would end an outage with quiet=wait, so it begins only after that outage. */
	t->sleep_ns = t->outage_delay_ns ? t->outage_delay_ns(t) : 0;
	if (t->sleep_ns) {
		t->action = TOOL_SLEEP;
		return 0;
	}
	/* After a wait for an action, the quiet period begins again. */
	if (t->state.done == TOOL_BEGIN || !t->action_delay_ns(t)) {
		member(&t->message, "simrun", "quiet");
		int_member(&t->message, "for", ns);
		send(t);
	}
	t->sleep_ns = t->action_delay_ns ? t->action_delay_ns(t) : 0;
	if (t->sleep_ns)
		t->action = TOOL_SLEEP;
	return 0;
}

static int budget(struct tool *t, int argc, char **argv, struct err *e)
{
	uint64_t n;
	int64_t answer;

	if (argc != 1)
		return err_set(e, 0, "expected simrun budget N");
	if (parse_u64(argv[0], &n, e) < 0)
		return -1;
	n = MIN(n, (uint64_t)INT64_MAX);
	member(&t->message, "simrun", "budget");
	int_member(&t->message, "n", (int64_t)n);
	answer = send(t);
	fprintf(t->out, "%" PRId64 "\n", answer < 0 ? (int64_t)n : answer);
	return 0;
}

static const struct subcommand {
	const char *name, *usage, *about;
	const struct option *options;
} subcommands[] = {
	{"op", "invoke PROCESS F [KEY [VALUE]]\n       simrun op ok ID [OUTPUT]\n       simrun op unknown|fail ID",
	 "Records a client operation in the history. invoke prints the operation's ID.\n"
	 "Complete it with ok (took effect), unknown (may have) or fail (did not).",
	 op_options},
	{"prop", "KIND MESSAGE [true|false|LEFT OP RIGHT]\n       simrun prop eventually MESSAGE WITHIN COMMAND [ARGS]",
	 "Checks a property. always, always_or_unreachable and sometimes take a condition or\n"
	 "compare two numbers (OP: > >= < <=). reachable and unreachable take no condition.\n"
	 "eventually runs COMMAND until it succeeds, for at most the duration WITHIN.",
	 prop_options},
	{"event", "NAME [JSON]", "Records a named event in the trace.", no_options},
	{"fail", "MESSAGE", "Ends the run as failed.", no_options},
	{"inconclusive", "[REASON]", "Ends the run as inconclusive: it neither passes nor fails.", no_options},
	{"setup-complete", "", "Reports that setup is complete, so that faults may begin.", no_options},
	{"quiet", "DURATION", "Suppresses faults for DURATION.", no_options},
	{"buggify", "SITE", "Exits with 0 if the script should inject its own fault at SITE, otherwise with 1.", no_options},
	{"budget", "N", "Prints the number of operations to run: N, or fewer with -ops or during shrinking.", no_options},
	{"random", "", "Prints a random 64-bit number derived from the seed.", no_options},
};

static int perform(struct tool *t, const char *name, const struct words *w, int argc, char **argv, struct err *e)
{
	if (!strcmp(name, "op"))
		return op(t, w, argc, argv, e);
	if (!strcmp(name, "prop"))
		return prop(t, w, argc, argv, e);
	if (!strcmp(name, "event"))
		return event(t, argc, argv, e);
	if (!strcmp(name, "fail"))
		return fail(t, argc, argv, e);
	if (!strcmp(name, "inconclusive"))
		return inconclusive(t, argc, argv, e);
	if (!strcmp(name, "quiet"))
		return quiet(t, argc, argv, e);
	if (!strcmp(name, "budget"))
		return budget(t, argc, argv, e);
	if (!strcmp(name, "buggify")) {
		if (argc != 1)
			return err_set(e, 0, "expected simrun buggify SITE");
		member(&t->message, "simrun", "buggify");
		member(&t->message, "site", argv[0]);
		t->status = send(t) == 1 ? STATUS_PASS : STATUS_FAIL;
		return 0;
	}
	if (argc)
		return err_set(e, 0, "unexpected argument '%s'; simrun %s takes no arguments", argv[0], name);
	member(&t->message, "simrun", !strcmp(name, "random") ? "random" : "setup_complete");
	send(t);
	if (!strcmp(name, "random"))
		fprintf(t->out, "%" PRIu64 "\n", t->random);
	return 0;
}

static const struct subcommand *find_subcommand(const char *name)
{
	for (size_t i = 0; i < ARRAY_LEN(subcommands); i++)
		if (!strcmp(subcommands[i].name, name))
			return &subcommands[i];
	return NULL;
}

bool sdk_has_command(const char *name)
{
	return find_subcommand(name) != NULL;
}

int sdk_step(struct tool *t, int argc, char **argv, struct err *e)
{
	const struct subcommand *c = find_subcommand(argv[0]);
	struct words w = {0};
	int n = options_parse(c->options, &w, argc - 1, argv + 1, NULL, e);

	if (n == OPTIONS_HELP && tool_fixed_help(t, c->name))
		return 0;
	if (n == OPTIONS_HELP) {
		fprintf(t->out, "usage: simrun %s%s %s\n\n%s\nOutside a simulation, the command has no effect.\n", c->name,
			c->options->name ? " [OPTIONS]" : "", c->usage, c->about);
		if (c->options->name) {
			fprintf(t->out, "\noptions:\n");
			options_help(c->options, t->out);
		}
		return 0;
	}
	return n < 0 ? -1 : perform(t, c->name, &w, argc - 1 - n, argv + 1 + n, e);
}

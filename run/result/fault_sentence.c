/*
 * A sentence is the phrase of the fault's kind, its trigger, and a remark on its outcome. A phrase is text with:
 *
 *     {SETTING}        the setting's value, or its default
 *     {SETTING:a|b}    one text for each word that the setting can have
 *     [...]            only if the first setting in it was given, and is not its default
 *     {node}           the target
 *     {message}        the affected message
 *     {call:NOUN}      the affected syscalls; NOUN unless call= names them
 *     {links} {groups} the affected links
 *     {for} {stall}    how long the fault lasts, and how long it holds a syscall
 *     {p}              which occurrences it affects, and how likely
 *
 * Those of the last three rows bring their own space and preposition, and may be empty.
 */
#include "run/result/fault_sentence.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/config/plan/setup_time.h"
#include "run/config/plan/fault_selector.h"
#include "run/config/plan/lasting.h"
#include "run/result/conversation/quote.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct sentence {
	const struct plan *plan;
	const struct plan_entry *entry;
	const struct fault_spec *f;
	struct buf *out;
	const json_t *events;
};

/* ---- values ---- */

/* Rounds to so many significant digits. The plan has the exact value. */
static void add_rounded_time(struct buf *out, int64_t ns, int digits)
{
	static const char *const units[] = {"ns", "us", "ms", "s"};
	double value = (double)ns;
	size_t unit = ns ? 0 : ARRAY_LEN(units) - 1;

	for (; unit + 1 < ARRAY_LEN(units) && (value >= 1000 || value <= -1000); unit++)
		value /= 1000;
	if (value >= 999.5 || value <= -999.5)
		buf_addf(out, "%.0f %s", value, units[unit]);
	else
		buf_addf(out, "%.*g %s", digits, value, units[unit]);
}

void sentence_add_time(struct buf *out, int64_t ns)
{
	add_rounded_time(out, ns, 4);
}

static void add_span(struct buf *out, int64_t ns)
{
	add_rounded_time(out, ns, 3);
}

void sentence_add_ordinal(struct buf *out, uint64_t n)
{
	static const char *const endings[] = {"th", "st", "nd", "rd"};

	buf_addf(out, "%" PRIu64 "%s", n, endings[n % 100 / 10 == 1 || n % 10 > 3 ? 0 : n % 10]);
}

/* "a+b+c" as "a, b and c". The text of a selector stays as it is. */
static void add_list(struct buf *out, const char *list, size_t len, const char *conjunction)
{
	const char *end = list + len;

	for (const char *plus; !selector_used(list) && (plus = memchr(list, '+', (size_t)(end - list)));
	     list = plus + 1)
		buf_addf(out, "%.*s%s", (int)(plus - list), list,
			 memchr(plus + 1, '+', (size_t)(end - plus - 1)) ? ", " : conjunction);
	buf_addf(out, "%.*s", (int)(end - list), list);
}

static void add_nodes(struct buf *out, const char *preposition, const char *list)
{
	if (!list)
		return;
	buf_adds(out, preposition);
	add_list(out, list, strlen(list), " and ");
}

/* The nodes that a setting stood for, or NULL. */
static const char *nodes_of(const struct plan_entry *entry, const char *setting)
{
	const struct fault_kind *kind = entry->spec.kind;
	const int i = fault_param_index(kind, setting, strlen(setting));

	if (i < 0)
		return NULL;
	if (plan_nodes(entry, i))
		return plan_nodes(entry, i);
	return fault_kind_whom(kind) && !strcmp(fault_kind_whom(kind), setting) ? entry->outcome.caller : NULL;
}

static void add_value(const struct sentence *s, const char *setting)
{
	const struct fault_param *param = &s->f->kind->params[fault_param_index(s->f->kind, setting, strlen(setting))];
	const int64_t n = fault_spec_number(s->f, setting);

	if (fault_value_is_nodes(param->type))
		add_nodes(s->out, "", nodes_of(s->entry, setting));
	else if (param->type == FV_TEXT)
		buf_adds(s->out, fault_spec_text(s->f, setting));
	else if (param->type == FV_TIME)
		add_span(s->out, n);
	else if (param->type == FV_CHANCE && n < 995000) /* a higher one would be rounded to 100% */
		buf_addf(s->out, "%.2g%%", (double)n / 10000);
	else
		fault_value_print(param, &(struct fault_value){.set = true, .n = n}, s->out);
	if (param->type == FV_BYTES)
		buf_adds(s->out, n == 1 ? " byte" : " bytes");
}

/* The nth of "a|b|c". */
static void add_choice(struct buf *out, const char *choices, int64_t nth)
{
	for (; nth > 0; nth--) {
		choices = strchr(choices, '|');
		ENSURE(choices);
		choices++;
	}
	buf_addf(out, "%.*s", (int)strcspn(choices, "|"), choices);
}

/* Nothing for the occurrences that `usual` says, which is 1 for the first and UINT64_MAX for all. */
static void add_occurrences(struct buf *out, struct fault_when when, uint64_t usual)
{
	if (when.first == 1 && when.last == usual && (when.step == 1 || usual == 1))
		return;
	if (when.first == when.last) {
		buf_adds(out, " for the ");
		sentence_add_ordinal(out, when.first);
		buf_adds(out, " time");
		return;
	}
	buf_adds(out, " every ");
	if (when.step > 1)
		sentence_add_ordinal(out, when.step);
	buf_adds(out, when.step > 1 ? " time" : "time");
	if (when.first == 1 && when.last == UINT64_MAX)
		return;
	buf_adds(out, " from the ");
	sentence_add_ordinal(out, when.first);
	buf_adds(out, when.last == UINT64_MAX ? " on" : " to the ");
	if (when.last != UINT64_MAX)
		sentence_add_ordinal(out, when.last);
}

/* ---- the parts of a phrase ---- */

static void add_target(const struct sentence *s, const char *unused)
{
	const char *node = nodes_of(s->entry, "node");

	buf_adds(s->out, node ? node : "a node");
}

static void add_message(const struct sentence *s, const char *unused)
{
	buf_adds(s->out, s->f->trigger.type == TRIGGER_DATA ? "the " : "the next ");
	if (s->f->kind->flags & KIND_REQUEST)
		buf_adds(s->out, "request");
	else
		add_value(s, "which");
}

static void add_call_names(const struct sentence *s)
{
	add_list(s->out, s->f->calls, strlen(s->f->calls), " or ");
}

static void add_calls(const struct sentence *s, const char *noun)
{
	const struct fault_spec *f = s->f;
	const char *node = f->on && !fault_trigger_recurs(&f->trigger) ? f->on : nodes_of(s->entry, "node");

	if (f->calls)
		add_call_names(s);
	else
		buf_adds(s->out, noun);
	if (f->path)
		buf_addf(s->out, " of `%s`", f->path);
	if (f->peer && f->trigger.type != TRIGGER_DATA)
		buf_addf(s->out, " with peer %s", f->peer);
	add_nodes(s->out, " in ", node);
}

static void add_links(const struct sentence *s, const char *unused)
{
	const char *nodes = nodes_of(s->entry, "nodes");

	if (nodes) {
		add_nodes(s->out, strchr(nodes, '+') ? " between " : " from and to ", nodes);
		return;
	}
	add_nodes(s->out, " from ", nodes_of(s->entry, "from"));
	add_nodes(s->out, " to ", nodes_of(s->entry, "to"));
}

static void add_groups(const struct sentence *s, const char *unused)
{
	const char *groups = nodes_of(s->entry, "groups");

	if (!groups) {
		add_choice(s->out, " into halves| around one node| into a ring| into halves with a bridge",
			   fault_spec_number(s->f, "spec"));
		add_nodes(s->out, " among ", nodes_of(s->entry, "nodes"));
	} else if (!strchr(groups, '|')) {
		add_nodes(s->out, " around ", groups);
	} else if (selector_used(groups)) {
		add_nodes(s->out, " into ", groups);
	} else {
		for (const char *before = " into {"; *groups; before = " and {") {
			const size_t len = strcspn(groups, "|");

			buf_adds(s->out, before);
			add_list(s->out, groups, len, ", ");
			buf_adds(s->out, "}");
			groups += len + (groups[len] == '|');
		}
	}
}

/* Appends how long the fault lasts, after the words `lead`, which may be NULL. */
static void add_duration(const struct sentence *s, const char *lead)
{
	const int64_t ns = fault_spec_duration(s->f);

	if (fault_is_last(s->f) && !s->f->trigger.lag_ns) /* it ends at once */
		return;
	buf_adds(s->out, lead ?: "");
	if (ns == VCLOCK_NEVER) {
		buf_adds(s->out, s->f->kind->flags & KIND_DOWN ? " for good" : "");
		return;
	}
	if (s->f->kind->flags & KIND_GRACEFUL) /* see add_restart() */
		return;
	buf_adds(s->out, " for ");
	add_span(s->out, ns);
}

static void add_stall(const struct sentence *s, const char *unused)
{
	const int64_t ns = fault_spec_number(s->f, "by");

	buf_adds(s->out, ns == VCLOCK_NEVER ? " forever" : " by ");
	if (ns != VCLOCK_NEVER)
		add_span(s->out, ns);
}

static void add_chance(const struct sentence *s, const char *unused)
{
	const struct fault_spec *f = s->f;

	if ((f->kind->flags & KIND_CALL) && f->trigger.since_ns && f->when.first == 1 && s->entry->outcome.fired) {
		buf_adds(s->out, f->when.last == 1 ? " at " : " from ");
		sentence_add_time(s->out, s->entry->outcome.first_ns);
	} else if (f->kind->flags & KIND_CALL) {
		if (fault_trigger_recurs(&f->trigger) ? f->trigger.has_nth : f->has_when)
			add_occurrences(s->out, f->trigger.has_nth ? f->trigger.nth : f->when, UINT64_MAX);
		if (f->trigger.since_ns) {
			buf_adds(s->out, " after ");
			sentence_add_time(s->out, f->trigger.since_ns);
		}
	}
	if (!fault_kind_has(f->kind, "p") || fault_spec_number(f, "p") >= 1000000)
		return;
	buf_adds(s->out, " with a probability of ");
	add_value(s, "p");
}

/* `field` is what is between the braces. */
static void add_field(const struct sentence *s, char *field)
{
	static const struct {
		const char *name;
		void (*add)(const struct sentence *s, const char *argument);
	} parts[] = {{"node", add_target},  {"call", add_calls},  {"links", add_links}, {"groups", add_groups},
		     {"for", add_duration}, {"stall", add_stall}, {"p", add_chance},    {"message", add_message}};
	const char *name = strsep(&field, ":");

	for (size_t i = 0; i < ARRAY_LEN(parts); i++)
		if (!strcmp(parts[i].name, name)) {
			parts[i].add(s, field);
			return;
		}
	ENSURE(fault_kind_has(s->f->kind, name));
	/* The nodes that a run chose for spec= are in with=. */
	if (field && (strcmp(name, "spec") != 0 || !nodes_of(s->entry, "with")))
		add_choice(s->out, field, fault_spec_number(s->f, name));
	else if (!field)
		add_value(s, name);
}

static bool is_given(const struct sentence *s, const char *section)
{
	const char *name = strchr(section, '{') + 1;
	const int i = fault_param_index(s->f->kind, name, strcspn(name, ":}"));

	ENSURE(i >= 0);
	return plan_nodes(s->entry, i) || s->f->val[i].text ||
	       (s->f->val[i].set && s->f->val[i].n != s->f->kind->params[i].def);
}

static void add_phrase(const struct sentence *s)
{
	for (const char *at = s->f->kind->phrase; *at; at++) {
		if (*at == '{') {
			char *field = xstrndup(at + 1, strcspn(at + 1, "}"));

			at = strchr(at, '}');
			add_field(s, field);
			free(field);
		} else if (*at == '[' && !is_given(s, at)) {
			at = strchr(at, ']');
		} else if (*at != '[' && *at != ']') {
			buf_addf(s->out, "%c", *at);
		}
	}
}

/* ---- triggers ---- */

/* What a node does to a path or a peer with the syscall; NULL if there is no plain word for it. */
static const char *verb_of(const char *call)
{
	static const struct {
		const char *calls, *verb;
	} verbs[] = {
		{"rename|renameat|renameat2", "renames"},
		{"fsync|fdatasync|sync_file_range|%sync", "syncs"},
		{"write|pwrite64|writev|pwritev|pwritev2|%write", "writes to"},
		{"read|pread64|readv|preadv|preadv2|%read", "reads from"},
		{"sendto|sendmsg|sendmmsg", "sends to"},
		{"recvfrom|recvmsg|recvmmsg", "receives from"},
		{"open|openat|openat2", "opens"},
		{"creat|mkdir|mkdirat", "creates"},
		{"unlink|unlinkat|rmdir", "removes"},
		{"truncate|ftruncate", "truncates"},
		{"connect", "connects to"},
	};

	for (size_t i = 0; i < ARRAY_LEN(verbs); i++)
		if (word_index(verbs[i].calls, call, strlen(call)) >= 0)
			return verbs[i].verb;
	return NULL;
}

static bool is_write(const char *call)
{
	return word_index("write|writev", call, strlen(call)) >= 0;
}

/* `at_once` introduces a trigger without a lag. */
static void add_lag(const struct sentence *s, const char *at_once)
{
	if (s->f->trigger.lag_ns)
		add_span(s->out, s->f->trigger.lag_ns);
	buf_adds(s->out, s->f->trigger.lag_ns ? " after " : at_once);
}

static void add_source(const struct sentence *s, const char *otherwise)
{
	buf_adds(s->out, s->f->on ? s->f->on : otherwise);
	buf_adds(s->out, s->f->when.last == 1 && !s->f->trigger.since_ns ? " first " : " ");
}

/* The time of the syscall says more than the one from which the fault waited for it. */
static void add_since(const struct sentence *s)
{
	const struct fault_spec *f = s->f;

	if (f->when.last == 1 && s->entry->outcome.fired) {
		buf_adds(s->out, " at ");
		sentence_add_time(s->out, s->entry->outcome.first_ns - f->trigger.lag_ns);
		return;
	}
	buf_adds(s->out, f->when.last == 1 ? " for the first time after " : " after ");
	sentence_add_time(s->out, f->trigger.since_ns);
}

static void add_call_trigger(const struct sentence *s)
{
	const struct fault_spec *f = s->f;
	const char *verb = f->peer && is_write(f->calls) ? "sends to" : verb_of(f->calls);
	const char *object = f->path ? f->path : f->peer;
	const char *unnamed = s->entry->outcome.caller ? s->entry->outcome.caller : "a node";
	const bool is_inside = fault_kind_has(f->kind, "policy") &&
			       fault_spec_given(f, "moment") == 1 && /* before-sync */
			       strstr(f->calls, "write");

	add_lag(s, f->after ? "just after " : is_inside ? "while " : "just before ");
	add_source(s, nodes_of(s->entry, "node") ? "it" : unnamed);
	if (verb && object) {
		buf_addf(s->out, f->path ? "%s `%s`" : "%s %s", verb, object);
	} else if (!object && !strcmp(f->calls, "%any")) {
		buf_adds(s->out, "makes a syscall");
	} else {
		buf_adds(s->out, "calls ");
		add_call_names(s);
		if (object)
			buf_addf(s->out, f->path ? " on `%s`" : " with peer %s", object);
	}
	add_occurrences(s->out, f->when, 1);
	if (f->trigger.since_ns)
		add_since(s);
}

/* By its kind and node if no other fault of the plan has those, and otherwise by its id. */
static void add_other_fault(const struct sentence *s)
{
	const struct plan_entry *other = plan_lookup(s->plan, s->f->trigger.text);
	const char *node = other ? nodes_of(other, "node") : NULL;
	unsigned alike = 0;

	plan_each(entry, s->plan)
		if (other && entry->spec.kind == other->spec.kind)
			alike += !node || !nodes_of(entry, "node") || !strcmp(node, nodes_of(entry, "node"));
	if (alike != 1) {
		buf_addf(s->out, "fault %s", s->f->trigger.text);
		return;
	}
	buf_addf(s->out, "the %s fault", other->spec.kind->name);
	add_nodes(s->out, " of ", node);
}

/* A hunt's expression is a few words of the message. */
static void add_expression(struct buf *out, const char *text)
{
	for (const char *gap; (gap = strstr(text, ".*")); text = gap + 2)
		buf_addf(out, "%.*s ... ", (int)(gap - text), text);
	buf_adds(out, text);
}

/* when= counts all messages that fit the expression, so a later one is named by its time. */
static bool add_quoted_data(const struct sentence *s)
{
	const bool is_single = s->f->when.first == s->f->when.last;
	struct buf text = {0};
	const json_t *message;

	if (!strcmp(s->f->trigger.text, DATA_ANY) || s->f->trigger.request ||
	    !(message = conversation_quote_trigger(s->events, s->f->id, &text)))
		return false;
	add_source(s, is_single ? json_text_at(message, "from") : "a program");
	buf_addf(s->out, "sends %s\"%s\"", is_single ? "" : "a message like ", text.data);
	add_nodes(s->out, " to ", is_single ? json_text_at(message, "to") : s->f->peer);
	if (!is_single) {
		add_occurrences(s->out, s->f->when, 1);
	} else if (s->f->when.first > 1) {
		buf_adds(s->out, " at ");
		sentence_add_time(s->out, json_count_at(message, "time_ns"));
	}
	buf_clear(&text);
	return true;
}

static void add_data(const struct sentence *s)
{
	const struct fault_trigger *t = &s->f->trigger;

	add_source(s, "a program");
	if (t->request) {
		buf_addf(s->out, "%s \"%s\"%s", t->is_reply ? "answers" : "sends", t->request,
			 t->position ? " as " : "");
	} else if (strcmp(t->text, DATA_ANY) != 0) {
		buf_adds(s->out, "sends \"");
		add_expression(s->out, t->text);
		buf_adds(s->out, t->position ? "\" as " : "\"");
	} else {
		buf_adds(s->out, t->position ? "sends " : "sends a message");
	}
	if (t->position) {
		buf_adds(s->out, "a connection's ");
		sentence_add_ordinal(s->out, t->position);
		buf_adds(s->out, " message");
	}
	if (t->size)
		buf_addf(s->out, " of %" PRIu64 " byte%s", t->size, t->size == 1 ? "" : "s");
	add_nodes(s->out, t->is_reply ? " from " : " to ", s->f->peer);
}

static void add_cue(const struct sentence *s)
{
	const struct fault_trigger *t = &s->f->trigger;

	if (t->type == TRIGGER_EVENT && !strcmp(t->text, SETUP_EVENT) && !s->f->has_when) {
		add_lag(s, "at ");
		buf_adds(s->out, "the end of set-up");
		return;
	}
	if (fault_is_last(s->f)) {
		add_lag(s, "when ");
		buf_adds(s->out, "the faults end");
		return;
	}
	add_lag(s, "when ");
	switch (t->type) {
	case TRIGGER_SYSCALL:
		buf_addf(s->out, "the run has made %" PRIu64 " syscall%s", t->syscall, t->syscall == 1 ? "" : "s");
		return;
	case TRIGGER_EVENT:
		add_source(s, "a program");
		buf_addf(s->out, "reports the event `%s`", t->text);
		break;
	case TRIGGER_DATA:
		if (add_quoted_data(s))
			return;
		add_data(s);
		break;
	case TRIGGER_OUTPUT:
		add_source(s, "a program");
		buf_addf(s->out, "%s \"%s\"", t->log ? "logs" : "prints", t->text);
		if (t->log)
			buf_addf(s->out, " to `%s`", t->log);
		break;
	default:
		add_other_fault(s);
		buf_adds(s->out, t->type == TRIGGER_START_OF ? " starts" : " ends");
	}
	add_occurrences(s->out, s->f->when, 1);
}

/* With moment=, the trigger only makes the fault wait for a syscall. */
static void add_moment(const struct sentence *s)
{
	const int64_t moment = fault_spec_given(s->f, "moment");

	if (moment <= 0 || fault_spec_by_call(s->f))
		return;
	buf_adds(s->out, ", ");
	add_choice(s->out,
		   fault_kind_has(s->f->kind, "policy")
			   ? "|just before its next sync|just after its next sync|at its next change"
			   : "|around one of its next writes",
		   moment);
	if (s->f->path)
		buf_addf(s->out, " of `%s`", s->f->path);
}

static void add_trigger(const struct sentence *s)
{
	const struct fault_spec *f = s->f;
	const bool from_then_on = (f->kind->flags & KIND_CALL) || fault_spec_given(f, "moment") > 0 ||
				  f->kind->effects[0] == EFFECT_TIMERS_DELAYED;

	if ((f->kind->flags & KIND_AT_START) || ((f->kind->flags & KIND_CALL) && fault_spec_by_call(f)))
		return;
	add_moment(s);
	buf_adds(s->out, from_then_on && !fault_spec_by_call(f) ? ", starting " : ", ");
	if (fault_spec_by_call(f)) {
		add_call_trigger(s);
	} else if (f->trigger.type != TRIGGER_NONE) {
		add_cue(s);
	} else {
		buf_adds(s->out, "at ");
		sentence_add_time(s->out, vclock_add(f->at_ns, f->trigger.lag_ns));
	}
}

/* Says when an action with at= started if that was later, as after a wait for another action. */
static void add_late_start(const struct sentence *s)
{
	const struct fault_outcome *o = &s->entry->outcome;

	if (!(s->f->kind->flags & KIND_ACTION) || !o->fired ||
	    o->first_ns - NS_PER_MS <= vclock_add(s->f->at_ns, s->f->trigger.lag_ns))
		return;
	buf_adds(s->out, " (postponed to ");
	sentence_add_time(s->out, o->first_ns);
	buf_addc(s->out, ')');
}

/* ---- the whole ---- */

/* Returns whether add_outcome() says how many times the fault was applied. */
static bool shows_count(const struct fault_outcome *o)
{
	return !o->without_effect && o->applied > 1;
}

static void add_outcome(const struct fault_outcome *o, struct buf *out)
{
	if (o->without_effect && !o->fired && o->suppressed)
		buf_addf(out, " (suppressed: %s)", o->suppressed);
	else if (o->without_effect)
		buf_adds(out, " (without effect)");
	else if (shows_count(o))
		buf_addf(out, " (%u times)", o->applied);
	if (o->effect[EFFECT_ACTIONS_FAILED])
		buf_adds(out, "; its command failed");
}

/* Says how long a fault at a message lasts. The limit on its retries is left out if the actual count follows. */
static void add_lasting(const struct sentence *s)
{
	add_choice(s->out, "|, and so at every retry|, also beyond simrun quiet", fault_lasts(s->f));
	if (fault_lasts(s->f) == LASTS_RETRIES && is_given(s, "{times}") && !shows_count(&s->entry->outcome))
		buf_addf(s->out, " (at most %" PRId64 " times)", fault_spec_number(s->f, "times"));
}

static void add_sigkill(const struct sentence *s)
{
	if (!s->entry->outcome.effect[EFFECT_SIGKILLS] || !fault_kind_has(s->f->kind, "grace"))
		return;
	buf_adds(s->out, "; SIGKILL followed");
	if (fault_spec_number(s->f, "grace") == VCLOCK_NEVER)
		return;
	buf_adds(s->out, " (the grace period is ");
	add_value(s, "grace");
	buf_addc(s->out, ')');
}

/* The node takes its own time to end, so the fault lasts longer than its downtime. */
static void add_restart(const struct sentence *s)
{
	if (!(s->f->kind->flags & KIND_GRACEFUL) || fault_spec_duration(s->f) == VCLOCK_NEVER)
		return;
	buf_adds(s->out, "; it restarts ");
	add_span(s->out, fault_spec_duration(s->f));
	buf_adds(s->out, " after it has ended");
}

void fault_phrase(const struct plan *plan, const struct plan_entry *entry, struct buf *out)
{
	add_phrase(&(struct sentence){plan, entry, &entry->spec, out, NULL});
}

void fault_sentence(const struct plan *plan, const struct plan_entry *entry, const json_t *events, struct buf *out)
{
	const struct sentence s = {plan, entry, &entry->spec, out, events};

	ENSURE(entry->spec.kind->phrase);
	if ((s.f->kind->flags & KIND_MESSAGE) && s.f->trigger.type == TRIGGER_DATA) {
		add_cue(&s); /* it names the message of which the phrase speaks */
		buf_adds(out, ", ");
		add_phrase(&s);
	} else {
		add_phrase(&s);
		add_trigger(&s);
		add_late_start(&s);
	}
	add_lasting(&s);
	add_outcome(&entry->outcome, out);
	add_sigkill(&s);
	add_restart(&s);
}

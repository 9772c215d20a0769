#include "engine/threads/stall.h"

#include "base/duration.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "binary/code/stack.h"
#include "run/config/switch_spec.h"
#include "engine/threads/race.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

enum { FRAMES_SHOWN = 3, LIBRARY_FRAMES_SHOWN = 6 };

static const char fault_id[] = "slow-machine";

static const struct {
	const char *key, *subject;
} kinds[STALL_KINDS] = {
	[STALL_THREAD] = {"thread", "a thread"},    [STALL_PROCESS] = {"process", "a process"},
	[STALL_DISK] = {"disk", "the disk"},        [STALL_REPLY] = {"reply", "a reply"},
	[STALL_SYSCALL] = {"syscall", "a syscall"},
};

const char *stall_subject(enum stall_kind kind)
{
	return kinds[kind].subject;
}

int64_t stall_ns_of(const json_t *spec)
{
	struct switch_spec read;

	return spec && switch_spec_read(spec, &read, &(struct err){0}) == 0 && read.stall ? read.hold_ns : 0;
}

static bool is_late_reply(const struct fault_spec *fault)
{
	return !strcmp(fault->id, STALL_REPLY_ID) && !strcmp(fault->kind->name, "late-message") &&
	       fault->trigger.type == TRIGGER_DATA;
}

static bool is_late_syscall(const struct fault_spec *fault)
{
	return !strcmp(fault->id, STALL_SYSCALL_ID) && !strcmp(fault->kind->name, "delay") && fault->calls;
}

bool stall_is_fault(const struct fault_spec *fault)
{
	return is_late_reply(fault) || is_late_syscall(fault) ||
	       ((fault->kind->flags & KIND_STALL) && !strcmp(fault->id, fault_id));
}

/*
 * Sets how long the stall lasts. For syscalls the delay equals the fault's window, so a syscall that begins in the
 * window ends after it, and no thread is delayed twice.
 */
void stall_set_fault_length(struct fault_spec *fault, int64_t ns)
{
	fault_spec_put(fault, "for", ns);
	if (!is_late_reply(fault))
		fault_spec_put(fault, "by", ns);
}

void stall_add_fault(struct plan *plan, int64_t at_ns, int64_t ns)
{
	struct fault_spec fault;

	if (plan_lookup(plan, fault_id)) /* the user's own */
		return;
	fault = fault_spec_of("disk-slow");
	snprintf(fault.id, sizeof fault.id, "%s", fault_id);
	fault_spec_put_text(&fault, "node", "driver");
	fault_spec_put_text(&fault, "call", "fsync+fdatasync+msync+write+pwrite64+writev");
	fault_spec_put(&fault, "at", at_ns);
	stall_set_fault_length(&fault, ns);
	plan_insert(plan, plan->n, &fault);
}

struct stall stall_of(const json_t *switches, const struct plan *plan)
{
	struct stall longest = {0};

	for (size_t i = 0; i < json_array_size(switches); i++) {
		const json_t *spec = json_array_get(switches, i);
		const bool is_process = json_is_true(json_object_get(spec, "whole_process"));

		if (stall_ns_of(spec) > longest.ns)
			longest = (struct stall){stall_ns_of(spec), is_process ? STALL_PROCESS : STALL_THREAD, i, NULL};
	}
	for (size_t i = 0; plan && i < plan->n; i++) {
		const struct fault_spec *fault = &plan->v[i].spec;
		const bool is_reply = is_late_reply(fault);
		const int64_t ns = stall_is_fault(fault) ? fault_spec_number(fault, is_reply ? "for" : "by") : 0;
		const enum stall_kind kind = is_reply                 ? STALL_REPLY
					     : is_late_syscall(fault) ? STALL_SYSCALL
								      : STALL_DISK;

		if (ns > longest.ns && ns != VCLOCK_NEVER)
			longest = (struct stall){ns, kind, i, fault};
	}
	return longest;
}

int64_t stall_round_up(int64_t ns)
{
	int64_t unit = 1;

	while (ns / unit >= 100)
		unit *= 10;
	return (ns + unit - 1) / unit * unit;
}

/* Returns the record in `threads` of the thread that the stall delayed first, or NULL if there is none. */
static const json_t *hold_of(struct stall stall, const json_t *threads)
{
	const json_t *holds = json_object_get(threads, "holds");

	if (stall.kind == STALL_DISK)
		return json_object_get(threads, "delayed_call");
	for (size_t i = 0; i < json_array_size(holds); i++)
		if (json_integer_value(json_object_get(json_array_get(holds, i), "switch")) == (json_int_t)stall.index)
			return race_shown_hold(json_array_get(holds, i));
	return NULL;
}

/* Returns the member `name` of the run's report on the stall's switch; or NULL, also if the stall is a fault. */
static json_t *switch_member(struct stall stall, const json_t *threads, const char *name)
{
	if (!stall.ns || stall.fault)
		return NULL;
	return json_object_get(json_array_get(json_object_get(threads, "switches"), stall.index), name);
}

void stall_ask_for_pass(struct stall stall, const json_t *threads, json_t *options)
{
	if (switch_member(stall, threads, "after"))
		json_object_update(options, switch_member(stall, threads, "after"));
}

bool stall_victim_is_guessed(struct stall stall, const json_t *threads)
{
	return json_object_get(hold_of(stall, threads), "waiting");
}

bool stall_delays_goroutine_of(struct stall stall, const json_t *threads, const json_t *other)
{
	const json_t *waiting = json_object_get(hold_of(stall, threads), "waiting");

	for (size_t i = 0; i < json_array_size(waiting); i++)
		if (json_equal(json_array_get(waiting, i), json_object_get(hold_of(stall, other), "goroutine")))
			return true;
	return false;
}

static void add_subject(enum stall_kind kind, const json_t *hold, struct buf *out)
{
	const bool is_goroutine = kind == STALL_THREAD && json_integer_value(json_object_get(hold, "goroutine"));
	const char *key = is_goroutine ? "goroutine" : kinds[kind].key;

	if (hold && kind != STALL_DISK)
		buf_addf(out, "%s %lld", key, (long long)json_integer_value(json_object_get(hold, key)));
	else
		buf_adds(out, kinds[kind].subject);
}

/*
 * Returns whether the frame is worth showing when the stack has none of the program's own: it is in a managed language
 * or in Go's library, and not in the layers that only make the syscall.
 */
static bool is_worth_showing(const struct stack_frame *f)
{
	static const char *const go_layers[] = {"runtime.", "internal/", "syscall."};

	for (size_t i = 0; f->is_go && i < ARRAY_LEN(go_layers); i++)
		if (!f->function || !strncmp(f->function, go_layers[i], strlen(go_layers[i])))
			return false;
	return f->managed || f->is_go;
}

/*
 * Appends where the stalled thread is, such as " in f()" or " after read". Returns whether it has named a function of
 * the stack at which the stall began. It never gives an address in a system library, which would not help the reader.
 */
static bool add_location(const json_t *hold, struct buf *out)
{
	const char *syscall = json_string_value(json_object_get(hold, "syscall"));
	struct stack stack = {0}, next = {0};
	bool has_own, is_named;

	stack_from_json(&stack, json_object_get(hold, "stack"));
	stack_from_json(&next, json_object_get(hold, "next_stack"));
	has_own = stack_first_own(&stack);
	for (size_t i = 0; !has_own && i < stack.n; i++)
		stack.v[i].own = is_worth_showing(&stack.v[i]);
	is_named = !next.n && stack_first_own(&stack);
	if (is_named) {
		buf_adds(out, " in ");
		stack_short(&stack, has_own ? FRAMES_SHOWN : LIBRARY_FRAMES_SHOWN, out);
	} else if (next.n) {
		buf_adds(out, " on its way to ");
		stack_short(&next, FRAMES_SHOWN, out);
	} else if (syscall) {
		buf_addf(out, " after %s", syscall);
	}
	stack_clear(&stack);
	stack_clear(&next);
	return is_named;
}

/*
 * Adds a sentence on when the stall begins: at which call of a syscall or which execution of a line, or else at the
 * time `at`. That tells the iterations of a loop apart.
 */
static void say_when(struct cause *cause, const json_t *named_hold, const json_t *at)
{
	enum { MILLISECOND_NS = 1000000 };
	const char *syscall = json_string_value(json_object_get(named_hold, "syscall"));
	const long long pass = json_integer_value(json_object_get(named_hold, "syscall_pass"));

	if (syscall && pass == 1)
		cause_say(cause, "  the delay begins after the first %s syscall at that location", syscall);
	else if (syscall)
		cause_say(cause, "  the delay begins after %lld %s syscalls at that location", pass, syscall);
	else if (!strcmp(json_text_at(named_hold, "at"), switch_at_name(SWITCH_AT_CODE)))
		cause_say(cause, "  the delay precedes pass %lld of that line",
			  (long long)json_number_at(named_hold, "pass"));
	else if (at)
		cause_say(cause, "  the stall begins %lldms into the run",
			  (long long)json_integer_value(at) / MILLISECOND_NS);
}

/* Appends a regular expression of search/hunt/messages/words.h as readable words. */
static void add_words(const char *regex, struct buf *out)
{
	static const char *const plain[][2] = {{"[^ ]*", "*"}, {"[ ?]", ""}, {".*", " "}, {"^", ""}};

	while (*regex) {
		size_t i = 0;

		while (i < ARRAY_LEN(plain) && strncmp(regex, plain[i][0], strlen(plain[i][0])) != 0)
			i++;
		if (i == ARRAY_LEN(plain)) {
			buf_addc(out, *regex++);
			continue;
		}
		buf_adds(out, plain[i][1]);
		regex += strlen(plain[i][0]);
	}
}

static void say_late_reply(struct stall stall, struct cause *cause)
{
	const struct fault_spec *fault = stall.fault;
	const bool is_reply = fault_spec_number(fault, "which");
	const char *server = is_reply ? fault->peer : fault->on;
	struct buf text = {0};

	if (strcmp(fault->trigger.text, DATA_ANY) != 0) {
		buf_adds(&text, is_reply ? "the reply to " : "the server's message ");
		add_words(fault->trigger.text, &text);
		if (fault->when.first > 1)
			buf_addf(&text, " (occurrence %" PRIu64 ")", fault->when.first);
	} else {
		buf_addf(&text, "a %s of %s", is_reply ? "reply" : "message",
			 server && strcmp(server, "driver") != 0 ? server : "the test's server");
	}
	cause_say(cause, "fails if %s is %g ms late", text.data, (double)stall.ns / NS_PER_MS);
	buf_clear(&text);
}

static void say_late_syscall(struct stall stall, struct cause *cause)
{
	const struct fault_spec *fault = stall.fault;

	cause_say(cause, "fails if the syscall %s%s%s in %s is %g ms late", fault->calls, fault->path ? " of " : "",
		  fault->path ?: "", fault_spec_text(fault, "node") ?: "a node", (double)stall.ns / NS_PER_MS);
}

static bool has_line(const json_t *hold)
{
	static const char *const names[] = {"stack", "next_stack", "creator"};
	struct stack all = {0};
	bool has;

	for (size_t i = 0; i < ARRAY_LEN(names); i++)
		stack_from_json(&all, json_object_get(hold, names[i]));
	has = stack_first_own(&all);
	stack_clear(&all);
	return has;
}

bool stall_add_cause(struct stall stall, const json_t *threads, bool is_least, struct causes *out)
{
	const json_t *hold = hold_of(stall, threads);
	struct cause *cause = causes_add(out, CAUSE_SLOW_MACHINE);
	struct buf text = {0};
	char duration[32];
	bool is_named;

	ENSURE(stall.ns > 0);
	duration_print(stall.ns, duration, sizeof duration);
	add_subject(stall.kind, has_line(hold) ? hold : NULL, &text);
	buf_addf(&text, " is %s late", duration);
	is_named = add_location(hold, &text);
	if (stall.kind == STALL_REPLY)
		say_late_reply(stall, cause);
	else if (stall.kind == STALL_SYSCALL)
		say_late_syscall(stall, cause);
	else
		cause_say(cause, "needs a slow machine: fails if %s", text.data);
	cause->disturbs = true;
	say_when(cause, is_named ? hold : NULL, switch_member(stall, threads, "first_ns"));
	race_say_creator(cause, hold);
	if (!is_least)
		cause_say(cause, "  a shorter stall may be enough; simrun shrink continues");
	cause->details = json_pack("{s:I,s:s,s:O*,s:O*,s:O*}", "stall_ns", (json_int_t)stall.ns, "late",
				   kinds[stall.kind].key, "thread", json_object_get(hold, "thread"), "stack",
				   json_object_get(hold, "stack"), "pass", json_object_get(hold, "syscall_pass"));
	buf_clear(&text);
	return has_line(hold);
}

int64_t causes_stall_ns(const struct causes *causes)
{
	for (size_t i = 0; i < causes->n; i++)
		if (!strcmp(causes->v[i].kind, CAUSE_SLOW_MACHINE))
			return json_integer_value(json_object_get(causes->v[i].details, "stall_ns"));
	return 0;
}

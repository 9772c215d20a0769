#include "report/find/stacks.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "binary/code/stack.h"
#include "run/result/fault_sentence.h"

#include <inttypes.h>
#include <string.h>

enum { FRAMES_SHOWN = 8, FIRST_FRAMES = 3, BLOCKED_SHOWN = 3 };

static struct stack stack_of(const json_t *j)
{
	struct stack stack = {0};

	stack_from_json(&stack, json_object_get(j, "stack"));
	return stack;
}

/*
 * Returns `name` in the member "postmortem" of result.json, which describes the threads of a failed run; or
 * NULL if there is none.
 */
static const json_t *postmortem(const json_t *result, const char *name)
{
	return json_object_get(json_object_get(result, "postmortem"), name);
}

/* Returns the index of the frame of abort(), or 0. The frames inside it only send the signal. */
static size_t first_telling_frame(const struct stack *stack)
{
	for (size_t i = 0; i < MIN(stack->n, (size_t)FRAMES_SHOWN); i++)
		if (!strcmp(stack->v[i].function ?: "", "abort") || !strcmp(stack->v[i].function ?: "", "__GI_abort"))
			return i;
	return 0;
}

/*
 * Returns how many frames after the one at `first` to leave out, so that a deep standard library does not hide the
 * program's own code. The library's function that this code has called is kept.
 */
static size_t frames_to_skip(const struct stack *stack, size_t first)
{
	const struct stack_frame *own = stack_first_own(stack);
	const size_t at = own ? (size_t)(own - stack->v) : 0;

	return at > first + FRAMES_SHOWN - FIRST_FRAMES ? at - first - 2 : 0;
}

void stacks_add_crash(const json_t *result, struct find_lines *out)
{
	const json_t *signals = postmortem(result, "fatal_signals");
	const json_t *crash = json_array_get(signals, json_array_size(signals) - 1);
	struct stack stack = stack_of(crash);
	const size_t first = first_telling_frame(&stack), skipped = frames_to_skip(&stack, first);
	const char *address = json_text_at(crash, "address");
	struct buf text = {0};

	if (!crash)
		return;
	sentence_add_time(&text, json_count_at(crash, "time_ns"));
	find_say_as(out, ROLE_CRASH, "%s: thread %" PRId64 " (%s) got %s%s%s at %s%s", json_text_at(crash, "node"),
		    json_count_at(crash, "thread"), json_text_at(crash, "name"), json_text_at(crash, "signal"),
		    *address ? " for address " : "", address, text.data, stack.n ? ", in" : "");
	for (size_t i = 0; i < FRAMES_SHOWN && first + skipped + i < stack.n; i++) {
		const struct stack_frame *f = &stack.v[i ? first + skipped + i : first];

		buf_reset(&text);
		stack_frame_short(f, &text);
		if (!i && skipped)
			buf_addf(&text, ", and %zu more frames outside the program's own code", skipped);
		find_say_as(out, ROLE_CRASH, "  %s", text.data);
		if (i >= FIRST_FRAMES) {
			out->v[out->n - 1].rank = RANK_UNUSUAL;
			out->v[out->n - 1].follows = 1;
		}
		if (f->own && !strcmp(f->function ?: "", "main"))
			break;
	}
	stack_clear(&stack);
	buf_clear(&text);
}

/* Appends where the leftover's stack is: "at" its lines of the program, or else "in" its innermost functions. */
static void add_place(const json_t *leftover, struct buf *out)
{
	struct stack stack = stack_of(leftover);

	if (*json_text_at(leftover, "lines")) {
		buf_addf(out, "at %s", json_text_at(leftover, "lines"));
	} else {
		buf_adds(out, "in ");
		stack_callers(&stack, out);
	}
	stack_clear(&stack);
}

void stacks_add_leftover(const json_t *result, struct find_lines *out)
{
	const json_t *leftover = postmortem(result, "leftover");
	const int64_t since_ns = json_count_at(leftover, "since_ns");
	const double seconds = (double)(json_count_at(leftover, "time_ns") - since_ns) / 1e9;
	const char *syscall = json_text_at(leftover, "syscall"), *sender = json_text_at(leftover, "sender");
	const char *ending = json_flag_at(leftover, "ended") ? ", when the process ended" : "";
	struct buf since = {}, place = {};

	if (!leftover)
		return;
	sentence_add_time(&since, since_ns);
	add_place(leftover, &place);
	if (!json_object_get(leftover, "sockets")) {
		find_say(out, "thread %" PRId64 " repeats %s %s, and neither moves data nor blocks",
			 json_count_at(leftover, "thread"), syscall, place.data);
		find_say(out,
			 "it began at %s, and still used a whole CPU %.0f s later%s; without faults, no thread spins",
			 since.data, seconds, ending);
	} else {
		if (*sender)
			find_say(out, "a runtime opened the connections, for requests such as one at %s", sender);
		else
			find_say(out, "the connections were opened %s", place.data);
		find_say(out, "%s returned %s at %s, and descriptor %" PRId64 " was still open %.0f s later%s", syscall,
			 json_text_at(leftover, "error"), since.data, json_count_at(leftover, "descriptor"), seconds,
			 ending);
	}
	buf_clear(&since);
	buf_clear(&place);
}

/* Returns whether one of the first `n` lines already shows a thread of `node` that waits at the location of `stack`. */
static bool shows_wait(const struct find_lines *lines, size_t n, const char *node, const struct stack *stack)
{
	struct buf location = {0};
	bool is_shown = false;

	stack_short(stack, 1, &location);
	for (size_t i = 0; i < n; i++) {
		const char *text = lines->v[i].text;

		is_shown |= lines->v[i].role == ROLE_WAIT && !strncmp(text, node, strlen(node)) &&
			    text[strlen(node)] == ' ' && strstr(text, location.data);
	}
	buf_clear(&location);
	return is_shown;
}

static void describe_blocked(const json_t *thread, const struct stack *stack, struct buf *out)
{
	const bool has_ended = json_flag_at(thread, "ended");
	const char *has = has_ended ? "had" : "has", *what = json_text_at(thread, "waits_for");
	const double seconds = (double)json_count_at(thread, "waited_ns") / 1e9;

	buf_addf(out, "%s thread %" PRId64 " (%s) ", json_text_at(thread, "node"), json_count_at(thread, "thread"),
		 json_text_at(thread, "name"));
	if (json_flag_at(thread, "polls"))
		buf_addf(out, "%s polled for %.1f s", has, seconds);
	else if (seconds < 1) /* in a deadlock */
		buf_addf(out, "waits for %s", what);
	else
		buf_addf(out, "%s waited %.1f s for %s", has, seconds, what);
	if (has_ended)
		buf_adds(out, " when its process ended");
	else if (!json_flag_at(thread, "has_timeout"))
		buf_adds(out, " without a timeout");
	buf_adds(out, ", in ");
	stack_callers(stack, out);
	if (json_count_at(thread, "threads") > 1)
		buf_addf(out, "; %" PRId64 " threads have this stack", json_count_at(thread, "threads"));
}

void stacks_add_blocked(const json_t *result, const struct thread_focus *focus, struct find_lines *out)
{
	const json_t *threads = postmortem(result, "blocked");
	const size_t before = out->n;

	for (size_t i = 0, shown = 0; i < json_array_size(threads) && shown < BLOCKED_SHOWN; i++) {
		const json_t *thread = json_array_get(threads, i);
		const bool is_detail = focus && !thread_focus_has(focus, thread);
		struct stack stack = stack_of(thread);
		struct buf text = {0};

		describe_blocked(thread, &stack, &text);
		if (!shows_wait(out, before, json_text_at(thread, "node"), &stack)) {
			find_lines_add(out, ROLE_WAIT, shown ? RANK_CONTEXT : RANK_REACTION, text.data)->is_detail =
				is_detail;
			shown += !is_detail;
		}
		stack_clear(&stack);
		buf_clear(&text);
	}
}

static void say_call(const char *lead, const json_t *call, struct find_lines *out)
{
	struct stack stack = stack_of(call);
	struct buf text = {0};

	stack_callers(&stack, &text);
	find_say_as(out, ROLE_ALSO, "  %s by thread %" PRId64 " in %s", lead, json_count_at(call, "thread"), text.data);
	stack_clear(&stack);
	buf_clear(&text);
}

static void say_double_close(const json_t *error, struct find_lines *out)
{
	const char *node = json_text_at(error, "node"), *syscall = json_text_at(error, "syscall");
	const int64_t fd = json_count_at(error, "descriptor"), count = json_count_at(error, "count");
	const bool is_close = !strcmp(syscall, "close");
	struct buf when = {0};

	sentence_add_time(&when, json_count_at(error, "time_ns"));
	if (count > 1)
		buf_addf(&when, " (at least %" PRId64 " times in this run)", count);
	if (is_close)
		find_say_as(out, ROLE_ALSO,
			    "%s closed descriptor %" PRId64 " twice at %s, which can close another thread's file", node,
			    fd, when.data);
	else
		find_say_as(out, ROLE_ALSO,
			    "%s: %s failed with EBADF at %s, because another thread had closed descriptor %" PRId64,
			    node, syscall, when.data, fd);
	say_call("closed", json_object_get(error, "first"), out);
	say_call(is_close ? "closed again" : "used", json_object_get(error, "second"), out);
	buf_clear(&when);
}

/* Returns the first object of the array that has the greatest number under this key, or NULL if it is empty. */
static const json_t *with_greatest(const json_t *array, const char *key)
{
	const json_t *best = json_array_get(array, 0);

	for (size_t i = 1; i < json_array_size(array); i++)
		if (json_count_at(json_array_get(array, i), key) > json_count_at(best, key))
			best = json_array_get(array, i);
	return best;
}

/*
 * Adds lines on the most frequent and the last double close of a descriptor. The most frequent one is usually the bug
 * itself, and the last one its effect on another thread.
 */
void stacks_add_double_closes(const json_t *result, struct find_lines *out)
{
	const json_t *errors = json_object_get(result, "double_closes");
	const json_t *frequent = with_greatest(errors, "count"), *last = with_greatest(errors, "time_ns");

	if (frequent)
		say_double_close(frequent, out);
	if (last != frequent)
		say_double_close(last, out);
}

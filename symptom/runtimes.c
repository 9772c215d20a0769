/* Reads what runtimes, C libraries and sanitizers print when they end a program. */
#include "symptom/readers.h"

#include "base/mem.h"
#include "binary/code/code_role.h"
#include "symptom/python_group.h"

#include <stdlib.h>
#include <string.h>

enum { FRAMES_LINES = 200, MESSAGE_LINES = 20 }; /* how far a stack trace and a message are followed */

/* ---- Go ---- */

/* A frame has two lines: the function with its arguments, and the file. */
static void read_go_frames(const struct printed *p, size_t from, struct symptom *s)
{
	struct captures call, place;

	for (size_t i = from; i < from + FRAMES_LINES && *printed_at(p, i); i++) {
		const char *slash;

		if (!text_matches(printed_at(p, i), "^ *([^ ].*)\\([^()]*\\)$", &call) ||
		    !text_matches(printed_at(p, i + 1), "^[\t ]+(.+):([0-9]+)( |$)", &place) ||
		    !strcmp(call.group[1], "panic") || !code_own_in_go(call.group[1], place.group[1]))
			continue;
		slash = strrchr(call.group[1], '/');
		symptom_set_frame(s, slash ? slash + 1 : call.group[1], place.group[1], place.group[2]);
		symptom_quote(s, printed_at(p, i));
		symptom_quote(s, printed_at(p, i + 1));
		return;
	}
}

bool read_go_panic(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	const bool is_of_runtime = p->begins_with_report && !at;
	const size_t stack = printed_find(p, at + 1, is_of_runtime ? p->n : at + FRAMES_LINES, GO_STACK, NULL);
	size_t lock = p->n;
	char *recovered;

	/* With GOTRACEBACK=none, the message is the last output. */
	if (stack == p->n && p->n - at > 3 && !is_of_runtime)
		return false;
	SYMPTOM_SET(s->message, c->group[1]);
	recovered = strstr(s->message, " [recovered");
	if (recovered)
		*recovered = 0;
	symptom_quote(s, printed_at(p, at));
	/* The runtime writes its report in pieces. A program that has recovered logs the message and the stack at once.
	 */
	s->handled = (stack < p->n && !p->line[stack].begins_write) ||
		     text_matches(printed_at(p, stack + 1), "^runtime/debug\\.Stack\\(", NULL);
	/* In a deadlock, the first goroutine is the main one, which mostly waits for those that cause it. */
	if (strstr(s->message, "all goroutines are asleep"))
		lock = printed_find(p, stack, p->n, "^sync\\.\\(\\*(RW)?Mutex\\)\\.R?Lock\\(", NULL);
	read_go_frames(p, lock < p->n ? lock : stack + 1, s);
	if (printed_find(p, at + 1, at + FRAMES_LINES, "^goroutine [0-9]+ .*\\]:$", NULL) == p->n && stack < p->n)
		SYMPTOM_SET(s->former.unread_line, printed_at(p, p->n - 1)); /* every goroutine has labels */
	return true;
}

bool read_go_race(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	SYMPTOM_SET(s->message, "data race");
	symptom_quote(s, printed_at(p, at));
	symptom_quote(s, printed_at(p, at + 1));
	read_go_frames(p, at + 2, s);
	return true;
}

/* ---- Rust ---- */

/* Sets the location that a failed check of Rust, C or C++ has printed. */
static void set_native_frame(struct symptom *s, const char *function, const char *path, const char *line)
{
	symptom_set_frame(s, function, path, line);
	s->is_in_library = !code_own_in_native(nullptr, path);
}

/* Since Rust 1.73 the message follows the location. Before, it was quoted in front of it. */
static void read_rust_message(const struct printed *p, size_t at, const char *rest, struct symptom *s)
{
	const bool quoted = *rest == '\'';
	struct captures m;

	symptom_quote(s, printed_at(p, at));
	if (!quoted && text_matches(rest, "^(.+):([0-9]+):[0-9]+:$", &m))
		set_native_frame(s, "", m.group[1], m.group[2]);
	for (size_t i = at + !quoted; i < MIN(at + MESSAGE_LINES, p->n); i++) {
		const char *line = i == at ? rest + 1 : printed_at(p, i);

		if (!quoted && i > at + 1 && !text_matches(line, "^ +(left|right): ", NULL))
			return;
		if (i > at)
			symptom_quote(s, line);
		if (quoted && text_matches(line, "^(.*)', (.+):([0-9]+):[0-9]+$", &m)) {
			symptom_add_words(s, m.group[1]);
			set_native_frame(s, "", m.group[2], m.group[3]);
			return;
		}
		symptom_add_words(s, line);
	}
}

/* A thread that unwraps the result of join(), or a poisoned lock, only passes on the panic of another. */
static bool passes_on_panic(const struct printed *p, size_t at)
{
	return printed_find(p, at, at + 2,
			    ": (Any \\{ \\.\\. \\}|PoisonError|JoinError::Panic)|a scoped thread panicked|"
			    "panic in a (function that cannot unwind|destructor during cleanup)",
			    NULL) < p->n;
}

bool read_rust_panic(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	struct captures first = *c;

	for (size_t i = at; i > 0 && at - i < FRAMES_LINES && passes_on_panic(p, at); i--)
		if (text_matches(printed_at(p, i - 1), RUST_PANIC, &first))
			at = i - 1;
	if (!*s->test)
		SYMPTOM_SET(s->message, "panic:");
	read_rust_message(p, at, first.group[3], s);
	return true;
}

/* ---- Java ---- */

static bool is_java_library(const char *method)
{
	return text_matches(method,
			    "^(java|javax|jdk|sun|com\\.sun|kotlin|scala|clojure|junit|"
			    "org\\.(junit|opentest4j|hamcrest|assertj|testng|apache\\.maven))\\.",
			    NULL);
}

/* The symptom is the last "Caused by". Its frames may be abbreviated, and then the wrapping exception's frame stays. */
void read_java_trace(const struct printed *p, size_t at, const char *exception, struct symptom *s)
{
	bool has_frame = false, in_frames = false;
	struct captures m;

	SYMPTOM_SET(s->message, exception);
	symptom_quote(s, printed_at(p, at));
	for (size_t i = at + 1; i < MIN(at + FRAMES_LINES, p->n); i++) {
		const char *line = printed_at(p, i), *colon;

		if (text_matches(line, "^ *Caused by: (.*)", &m)) {
			SYMPTOM_SET(s->message, m.group[1]);
			symptom_quote(s, line);
			has_frame = false;
		} else if (text_matches(line, "^[\t ]+(at )?([^ (]*/)?([^ (/]+)\\(([^:)]*):?([0-9]*)\\)", &m)) {
			in_frames = true;
			if (has_frame || is_java_library(m.group[3]))
				continue;
			colon = strchr(strchr(line, '('), ':'); /* Logback appends " ~[app.jar:1.0]" */
			symptom_set_frame(s, m.group[3], m.group[4], colon ? colon + 1 : "");
			symptom_quote(s, line);
			has_frame = true;
		} else if (in_frames ? !text_matches(line, "^(\t| +\\[?\\.\\.\\.)", NULL) : i > at + MESSAGE_LINES) {
			return;
		}
	}
}

bool read_java_exception(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	read_java_trace(p, at, c->group[2], s);
	s->handled = strcmp(c->group[1], "main") != 0; /* the other threads end alone */
	return true;
}

/* ---- Python ---- */

#define PYTHON_LIBRARY "/lib(64)?/python[0-9.]*/|/site-packages/|^<frozen "
#define PYTHON_FRAME "^[ |]+File \"(.*)\", line ([0-9]+), in (.*)"

/* A stack without a frame of the program's own is shown with the innermost one of a package. */
static void show_python_package(const struct printed *p, size_t from, size_t to, struct symptom *s)
{
	struct captures m;

	for (size_t i = from; i < to; i++)
		if (text_matches(printed_at(p, i), PYTHON_FRAME, &m) &&
		    text_matches(m.group[1], "/(site|dist)-packages/", NULL))
			symptom_show_frame(s, m.group[3], m.group[1], m.group[2]);
}

void prefer_own_python_frame(const struct printed *p, size_t from, size_t to, struct symptom *s)
{
	struct captures m;

	for (size_t i = from; i < to; i++)
		if (text_matches(printed_at(p, i), PYTHON_FRAME, &m) &&
		    !text_matches(m.group[1], PYTHON_LIBRARY "|\\.(pyx|pxi|pxd)$|^<", NULL))
			symptom_set_frame(s, m.group[3], m.group[1], m.group[2]);
}

size_t read_python_trace(const struct printed *p, size_t at, struct symptom *s)
{
	size_t i = at + 1, frame = p->n;
	bool has_own = false;
	struct captures m;

	for (; text_matches(printed_at(p, i), "^(  \\|   |  [^|])", NULL); i++) {
		bool own;

		if (!text_matches(printed_at(p, i), PYTHON_FRAME, &m))
			continue;
		own = !text_matches(m.group[1], PYTHON_LIBRARY, NULL);
		if (has_own && !own)
			continue;
		symptom_set_frame(s, m.group[3], m.group[1], m.group[2]);
		has_own = own;
		frame = i;
	}
	symptom_quote(s, printed_at(p, frame));
	if (text_matches(printed_at(p, frame + 1), "^    ", NULL))
		symptom_quote(s, printed_at(p, frame + 1));
	symptom_quote(s, printed_at(p, i));
	SYMPTOM_SET(s->message, printed_at(p, i) + strspn(printed_at(p, i), " |"));
	s->shown = (struct symptom_shown){0}; /* of an earlier exception of the chain */
	if (!has_own)
		show_python_package(p, at, i, s);
	if (!strcmp(s->message, "AssertionError") && text_matches(printed_at(p, frame + 1), "^    .*assert", NULL))
		symptom_show_more(s, ": ", printed_at(p, frame + 1));
	return i;
}

size_t python_exception_line(const struct printed *p, size_t last)
{
	for (size_t at = last; at > 0 && last - at < MESSAGE_LINES && *printed_at(p, at); at--)
		if (text_matches(printed_at(p, at - 1), "^(  File \"|    |  \\[Previous line)", nullptr))
			return at;
	return last;
}

/*
 * The traceback of an uncaught exception begins in the main module. Until Python 3.12, the interpreter prints it
 * itself, and writes a frame's source line apart from its location. The module traceback, which later versions use and
 * which programs call, writes both at once. The module logging writes its own message first.
 */
static bool python_is_uncaught(const struct printed *p, size_t at, size_t exception)
{
	struct captures m;

	if (!p->line[at].begins_write || !text_matches(printed_at(p, at + 1), PYTHON_FRAME, &m) ||
	    !text_matches(m.group[3], "^(<module>|_run_module_as_main)$", NULL))
		return false;
	for (size_t i = at + 1; i + 1 < exception; i++) {
		if (!text_matches(printed_at(p, i), PYTHON_FRAME, NULL) ||
		    text_matches(printed_at(p, i + 1), PYTHON_FRAME, NULL))
			continue;
		if (p->line[i + 1].begins_write)
			return true;
		if (text_matches(p->program, "^python3\\.([0-9]|1[0-2])$", NULL))
			return false;
	}
	if (p->main_has_ended) /* the lines that follow are notes, or come from other threads or exit handlers */
		return true;
	for (size_t i = exception + 1; i < p->n; i++) /* a program that goes on has handled it */
		if (p->line[i].begins_write && *printed_at(p, i) != ' ')
			return text_matches(printed_at(p, i), "^Exception ignored|Warning: ", NULL);
	return true;
}

bool read_python_exception(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	size_t exception;

	if (at && text_matches(printed_at(p, at - 1), "^Exception ignored", NULL))
		return false;
	exception = read_python_trace(p, at, s);
	s->handled = !python_is_uncaught(p, at, exception);
	if (python_group_begins(p, at))
		python_group_read(p, at, s);
	return exception < p->n;
}

/* ---- Node.js ---- */

#define NODE_FRAME "^ +(at )?([^(]* \\()?([^ ()]+):([0-9]+):[0-9]+\\)?( \\{)?$"

/* For a stack without a frame of the program's own. A line of node:assert would say nothing. */
static void show_node_package(const struct printed *p, size_t from, size_t to, struct symptom *s)
{
	struct captures m;

	for (size_t i = from; i < to; i++) {
		if (!text_matches(printed_at(p, i), NODE_FRAME, &m) || text_matches(m.group[3], "^node:", NULL))
			continue;
		m.group[2][strcspn(m.group[2], "(")] = 0;
		symptom_show_frame(s, m.group[2], m.group[3], m.group[4]);
		return;
	}
}

/* The message of node:assert goes on with the expression, the values, or a difference whose lines have signs. */
static void show_node_assertion(const struct printed *p, size_t message, struct symptom *s)
{
	const bool is_diff = text_matches(printed_at(p, message + 1), "^\\+ actual - expected", NULL);

	if (!text_matches(s->message, "^AssertionError.*:$", NULL))
		return;
	for (size_t i = message + 1 + is_diff; i < MIN(message + MESSAGE_LINES, p->n); i++) {
		const char *line = printed_at(p, i);

		if (text_matches(line, "^    at ", NULL))
			return;
		if (*line && (!is_diff || strchr("+-", *line)))
			symptom_show_more(s, " ", line);
	}
}

void read_node_frames(const struct printed *p, size_t from, size_t to, struct symptom *s)
{
	struct captures m;

	show_node_assertion(p, from, s);
	for (size_t i = from; i < to; i++) {
		if (!text_matches(printed_at(p, i), NODE_FRAME, &m) ||
		    text_matches(m.group[3], "^node:|/node_modules/", NULL))
			continue;
		m.group[2][strcspn(m.group[2], "(")] = 0;
		symptom_set_frame(s, m.group[2], m.group[3], m.group[4]);
		symptom_quote(s, printed_at(p, i));
		return;
	}
	show_node_package(p, from, to, s);
}

/* The report ends with the version. It begins with a location, the source line, and carets below the throw. */
bool read_node_exception(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	size_t carets = at, message;
	struct captures m;

	s->handled = printed_find(p, at + 1, p->n, "[^ ]", NULL) < p->n; /* a banner, or the report of a child */
	while (carets > 0 && at - carets < FRAMES_LINES && !text_matches(printed_at(p, carets), "^[\t ]*\\^+$", NULL))
		carets--;
	message = printed_find(p, carets + 1, at, "[^ ]", NULL);
	if (carets < 2 || !text_matches(printed_at(p, carets - 2), "^(.+):([0-9]+)$", &m)) {
		SYMPTOM_SET(s->message, "uncaught exception");
		return true;
	}
	symptom_set_frame(s, "", m.group[1], m.group[2]);
	SYMPTOM_SET(s->message, printed_at(p, message));
	if (strstr(printed_at(p, carets - 1), "// Unhandled 'error' event")) /* it says that a listener is missing */
		symptom_quote(s, printed_at(p, carets - 1));
	symptom_quote(s, printed_at(p, message));
	read_node_frames(p, message, at, s);
	if (text_matches(m.group[1], "^node:", NULL) && !s->shown.has_frame &&
	    printed_find(p, message, at, "^ +at (.* \\()?(file:)?/", NULL) == p->n)
		symptom_show_frame(s, "", "", ""); /* every frame is the runtime's */
	return true;
}

/* ---- C and C++ ---- */

bool read_assertion(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	const char *line = printed_at(p, at);
	char *function;
	struct captures m;

	symptom_quote(s, line);
	if (text_matches(line, "Assertion failed: (.*) \\(([^ ]+): (.+): ([0-9]+)\\)$", &m)) { /* musl */
		set_native_frame(s, m.group[3], m.group[2], m.group[4]);
		SYMPTOM_SET(s->message, "Assertion failed:");
		symptom_add_words(s, m.group[1]);
	} else if (text_matches(line, "([^ :]+):([0-9]+): (.+): (Assertion [`'].*' failed)\\.$", &m)) {
		m.group[3][strcspn(m.group[3], "(")] = 0; /* C++ prints the whole declaration */
		function = strchr(m.group[3], '<') ? NULL : strrchr(m.group[3], ' ');
		set_native_frame(s, function ? function + 1 : m.group[3], m.group[1], m.group[2]);
		SYMPTOM_SET(s->message, m.group[4]);
	} else {
		return false;
	}
	SYMPTOM_SET(s->key, s->message); /* the numbers in source code do not change from run to run */
	return true;
}

bool read_terminate(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	struct captures m;

	SYMPTOM_SET(s->message, "uncaught");
	symptom_add_words(s, *c->group[2] ? c->group[2] : c->group[3]);
	symptom_quote(s, printed_at(p, at));
	if (text_matches(printed_at(p, at + 1), "^  what\\(\\): (.*)", &m)) {
		strncat(s->message, ":", sizeof s->message - strlen(s->message) - 1);
		symptom_add_words(s, m.group[1]);
		symptom_quote(s, printed_at(p, at + 1));
	}
	return true;
}

bool read_sanitizer(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	char *details;
	struct captures m;

	SYMPTOM_SET(s->message, c->group[2]);
	if ((details = strstr(s->message, " on ")) || (details = strstr(s->message, " (")))
		*details = 0;
	symptom_quote(s, printed_at(p, at));
	symptom_quote(s, printed_at(p, at + 1));
	for (size_t i = at + 1; i < MIN(at + FRAMES_LINES, p->n); i++) {
		const char *line = printed_at(p, i);

		if (!text_matches(line, "^ +#[0-9]+ (0x[0-9a-f]+ in )?(.+) ([^ :]+):([0-9]+)(:[0-9]+)?( \\(.*\\))?$",
				  &m) ||
		    !code_own_in_native(m.group[2], m.group[3]))
			continue;
		m.group[2][strcspn(m.group[2], "(")] = 0;
		symptom_set_frame(s, m.group[2], m.group[3], m.group[4]);
		symptom_quote(s, line);
		break;
	}
	return true;
}

/* By default the program goes on after this report. */
bool read_undefined_behaviour(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	symptom_set_frame(s, "", c->group[1], c->group[2]);
	SYMPTOM_SET(s->message, c->group[3]);
	symptom_quote(s, printed_at(p, at));
	s->handled = printed_find(p, at + 1, p->n, "^([^ S0]|S[^U]|0[^x])", NULL) < p->n;
	return true;
}

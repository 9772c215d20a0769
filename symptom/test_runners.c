/* Reads the name and the assertion of a failing test from what its runner prints. */
#include "symptom/readers.h"

#include "base/mem.h"
#include "base/parse/prefix.h"
#include "base/seen_path.h"
#include "base/whole_file.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

enum { REPORT_LINES = 400, MESSAGE_LINES = 4 }; /* how far the report of one test, and its message, are followed */

static bool ends_with(const char *string, const char *suffix)
{
	const size_t n = strlen(string), m = strlen(suffix);

	return n >= m && !strcmp(string + n - m, suffix);
}

static void add_message_line(struct symptom *s, const char *line)
{
	symptom_add_words(s, line);
	symptom_quote(s, line);
}

/* ---- Go ---- */

/* With -v, Go 1.14 begins the line with the name of the test. */
#define GO_LOG "^ +(Test[^ ]*: )?([^ :]+\\.go):([0-9]+): ?(.*)"

/* Only the source tells t.Log() from t.Error(). A Go test runs in the directory that has it. */
static bool source_only_logs(const char *file, unsigned long line)
{
	enum { SOURCE_MAX_BYTES = 1 << 20 };
	struct buf source = {0};
	struct stat st;
	char *rest, *text = NULL;
	bool logs;

	if (strchr(file, '/') || lstat(file, &st) < 0 || !S_ISREG(st.st_mode))
		return false;
	whole_file_read(AT_FDCWD, seen_path(file), &source, SOURCE_MAX_BYTES);
	for (rest = source.data; line && (text = strsep(&rest, "\n"));)
		line--;
	logs = text && text_matches(text, "^[\t ]*[A-Za-z0-9_.()]+\\.Logf?\\(", NULL);
	buf_clear(&source);
	return logs;
}

/* How likely a line of output is the failed assertion. */
enum go_rank { GO_NO_LOG, GO_ONLY_LOGS, GO_FROM_LIBRARY, GO_FROM_TEST };

static enum go_rank go_rank(const char *line)
{
	struct captures m;

	if (!text_matches(line, GO_LOG, &m))
		return GO_NO_LOG;
	if (source_only_logs(m.group[2], strtoul(m.group[3], NULL, 10)))
		return GO_ONLY_LOGS;
	return ends_with(m.group[2], "_test.go") ? GO_FROM_TEST : GO_FROM_LIBRARY;
}

/* Of lines with the same rank the last is taken, since t.Fatal() prints that one. */
static size_t later_go_log(const struct printed *p, size_t best, size_t i)
{
	const enum go_rank rank = go_rank(printed_at(p, i));

	return rank != GO_NO_LOG && rank >= go_rank(printed_at(p, best)) ? i : best;
}

static bool is_go_test(const char *name, const char *test, bool or_subtest)
{
	const size_t n = strlen(test);

	return !strncmp(name, test, n) && (!name[n] || !strcmp(name + n, ": ") || (or_subtest && name[n] == '/'));
}

/* With -v, the logs precede the result, and lines with "===" say to which test they belong. */
static size_t verbose_go_log(const struct printed *p, size_t at, const char *test, bool or_subtest)
{
	size_t best = p->n;
	bool is_ours = false;
	struct captures m;

	for (size_t i = 0; i < at; i++) {
		const char *line = printed_at(p, i);

		if (!strncmp(line, "=== ", 4))
			is_ours = strstr(line, test) && text_matches(line, "^=== [A-Z]+ +(.*)", &m) &&
				  is_go_test(m.group[1], test, or_subtest);
		else if (!strncmp(past_blanks(line), "Test", 4) && text_matches(line, GO_LOG, &m) && *m.group[1])
			is_ours = is_go_test(m.group[1], test, or_subtest);
		if (is_ours)
			best = later_go_log(p, best, i);
	}
	return best;
}

static bool has_subtest_result(const struct printed *p, const char *test)
{
	char *subtest = xasprintf(": %s/", test);
	bool found = false;

	for (size_t i = 0; !found && i < p->n; i++)
		found = !strncmp(past_blanks(printed_at(p, i)), "--- ", 4) && strstr(printed_at(p, i), subtest);
	free(subtest);
	return found;
}

static bool has_failing_subtest(const struct printed *p, size_t at, const char *test)
{
	char *subtest = xasprintf("--- FAIL: %s/", test);
	bool found = false;

	for (size_t i = at + 1; !found && *printed_at(p, i) == ' '; i++)
		found = strstr(printed_at(p, i), subtest) != NULL;
	free(subtest);
	return found;
}

bool read_go_test(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	size_t log = p->n, end = at + 1, more;
	struct captures m;

	if (has_failing_subtest(p, at, c->group[1]))
		return false;
	SYMPTOM_SET(s->test, c->group[1]);
	symptom_quote(s, printed_at(p, at));
	for (; *printed_at(p, end) == ' ' && strncmp(past_blanks(printed_at(p, end)), "--- ", 4) != 0; end++)
		log = later_go_log(p, log, end);
	if (text_matches(printed_at(p, end), GO_PANIC, &m) && strstr(m.group[1], " [recovered") &&
	    read_go_panic(p, end, &m, s))
		return true;
	if (log == p->n)
		log = verbose_go_log(p, at, c->group[1], false);
	if (log == p->n && !has_subtest_result(p, c->group[1])) /* the output was cut before them */
		log = verbose_go_log(p, at, c->group[1], true);
	if (!text_matches(printed_at(p, log), GO_LOG, &m))
		return true;
	symptom_set_frame(s, "", m.group[2], m.group[3]);
	SYMPTOM_SET(s->message, m.group[4]);
	symptom_quote(s, printed_at(p, log));
	more = *s->message ? p->n : printed_find(p, log + 1, log + 12, "^[\t ]+Error:[\t ]*(.*)", &m); /* testify */
	if (more < p->n) {
		add_message_line(s, m.group[1]);
		if (text_matches(printed_at(p, more + 1), "^ +\t +\t", NULL))
			add_message_line(s, printed_at(p, more + 1));
	}
	return true;
}

/* ---- libtest ---- */

/* The names are listed at the end, whatever the format of the progress. A test's thread has its name. */
bool read_libtest(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	char *section = xasprintf("---- %s stdout ----", c->group[1]);
	size_t list = at, report = p->n;
	bool in_section = false;
	struct captures m;

	while (list > 0 && !strncmp(printed_at(p, list), "    ", 4) && at - list < REPORT_LINES)
		list--;
	for (size_t i = 0; i < list && !strcmp(printed_at(p, list), "failures:"); i++) {
		const char *line = printed_at(p, i);

		if (!strncmp(line, "---- ", 5))
			in_section = !strcmp(line, section);
		else if (strstr(line, " panicked at ") && text_matches(line, RUST_PANIC, &m)
				 ? in_section || !strcmp(m.group[1], c->group[1])
				 : in_section && report == p->n &&
					   text_matches(line, "^(Error: |note: test did not panic)", NULL))
			report = i;
	}
	free(section);
	if (strcmp(printed_at(p, list), "failures:") != 0 ||
	    printed_find(p, at, at + REPORT_LINES, "^test result: FAILED", NULL) == p->n)
		return false;
	SYMPTOM_SET(s->test, c->group[1]);
	if (text_matches(printed_at(p, report), RUST_PANIC, &m))
		return read_rust_panic(p, report, &m, s);
	add_message_line(s, printed_at(p, report));
	return true;
}

/* ---- Python ---- */

/* The section whose heading names the test: "___ Fruit.test_apples ___" for "test_fruit.py::Fruit::test_apples". */
static size_t pytest_section(const struct printed *p, size_t before, const char *test)
{
	const char *name = strstr(test, "::");
	struct buf heading = {0};
	size_t found = p->n;

	buf_adds(&heading, " ");
	for (const char *at = name ? name + 2 : test; *at; at++) {
		const bool separator = at[0] == ':' && at[1] == ':';

		buf_addc(&heading, (char)(separator ? '.' : *at));
		at += separator;
	}
	buf_adds(&heading, " _");
	for (size_t i = 0; i < before && found == p->n; i++)
		if (*printed_at(p, i) == '_' && strstr(printed_at(p, i), heading.data))
			found = i;
	buf_clear(&heading);
	return found;
}

/* With --tb=native. Pin files have the summary's text, so this goes into the heading. */
static size_t show_pytest_trace(const struct printed *p, size_t at, struct symptom *s)
{
	struct symptom trace = {0};
	const size_t end = read_python_trace(p, at, &trace);

	symptom_take_heading(&trace);
	SYMPTOM_SET(s->shown.message, trace.message);
	SYMPTOM_SET(s->shown.file, trace.file);
	s->shown.line = trace.line;
	s->shown.has_frame = true;
	memcpy(s->lines, trace.lines, sizeof s->lines);
	return end;
}

/* The " - " between the test and its message in the summary, or NULL. A parameter may have one too, and brackets. */
static char *pytest_separator(const struct printed *p, size_t at, char *line)
{
	char *dash = strstr(line, " - "), *first = NULL;
	const char *name = strstr(line, "::");

	if (!dash || !name || name > dash || !memchr(name, '[', (size_t)(dash - name)))
		return dash;
	for (char *end = line; (end = strstr(end, "] - "));) {
		char *test = xstrndup(line, (size_t)(++end - line));
		const bool has_section = pytest_section(p, at, test) < p->n;

		free(test);
		if (has_section)
			return end;
		first = first ?: end;
	}
	if (pytest_section(p, at, line) < p->n)
		return NULL;
	return first || ends_with(line, "]") ? first : dash;
}

/* Reads the error and its location from the section with the heading `section`. Line `at` is in the summary. */
static void read_pytest_section(const struct printed *p, size_t section, size_t at, struct symptom *s)
{
	bool in_error = false;
	struct captures m;

	for (size_t i = section + 1;
	     i < at && !text_matches(printed_at(p, i), "^(__+ .* __+|_ [^_ ].* _|==+ .*|--+ Captured .*)$", NULL);
	     i++) {
		const char *line = printed_at(p, i);
		const bool is_error = !strncmp(line, "E  ", 3);

		if (is_error && s->shown.has_frame) { /* that trace was only a cause, such as a worker's */
			s->shown = (struct symptom_shown){0};
			*s->lines = 0;
		}
		if (is_error && !in_error)
			SYMPTOM_SET(s->message, line + 1);
		in_error = is_error;
		if (is_error || *line == '>')
			symptom_quote(s, line);
		if (text_matches(line, "^([^ :]+\\.py):([0-9]+): ", &m) &&
		    !text_matches(m.group[1], "/lib(64)?/python[0-9.]*/|/site-packages/", NULL))
			symptom_set_frame(s, "", m.group[1], m.group[2]);
		if (text_matches(line, PYTHON_TRACEBACK, NULL))
			i = show_pytest_trace(p, i, s);
	}
	if (!*s->lines)
		symptom_quote(s, printed_at(p, at));
}

/* Takes the test and its message from `text`, the summary's line `at` after its first word. */
static void read_pytest_summary(const struct printed *p, size_t at, char *text, struct symptom *s)
{
	char *message = pytest_separator(p, at, text);

	if (message) {
		*message = 0;
		SYMPTOM_SET(s->message, message + 3);
	}
	SYMPTOM_SET(s->test, text);
}

/* Reads the summary's line `at` if it is that of a subtest. The heading of its section ends with its label. */
static bool read_subtest_at(const struct printed *p, size_t at, struct symptom *s)
{
	struct captures m;
	char *name;

	if (!text_matches(printed_at(p, at), PYTEST_SUBTEST, &m))
		return false;
	read_pytest_summary(p, at, m.group[2], s);
	name = xasprintf("%s %s", s->test, m.group[1]);
	read_pytest_section(p, pytest_section(p, at, name), at, s);
	free(name);
	return true;
}

/* Pin files know such a test by the text "contains 1 failed subtest", so its first subtest goes into the heading. */
static void show_failed_subtest(const struct printed *p, size_t at, struct symptom *s)
{
	for (size_t i = at - MIN(at, (size_t)REPORT_LINES); i < at; i++) {
		struct symptom subtest = {0};

		if (!read_subtest_at(p, i, &subtest) || strcmp(subtest.test, s->test) != 0)
			continue;
		symptom_take_heading(&subtest);
		s->shown = (struct symptom_shown){.has_frame = true, .line = subtest.line};
		SYMPTOM_SET(s->shown.message, subtest.message);
		SYMPTOM_SET(s->shown.file, subtest.file);
		memcpy(s->lines, subtest.lines, sizeof s->lines);
		return;
	}
}

/* The summary's message is cut to the width of the terminal, so the test's section is preferred. */
bool read_pytest(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	struct captures m = *c;

	read_pytest_summary(p, at, m.group[2], s);
	read_pytest_section(p, pytest_section(p, at, s->test), at, s);
	if (!s->line && !s->shown.has_frame)
		show_failed_subtest(p, at, s);
	return true;
}

/* A test of unittest has no line of its own in the summary if only its subtests have failed. Other tests have one. */
bool read_pytest_subtest(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	struct captures m;

	read_subtest_at(p, at, s);
	for (size_t i = at + 1; text_matches(printed_at(p, i), "^(SUB)?FAILED ?(.*)", &m); i++) {
		const char *rest = *m.group[1] ? NULL : text_after(m.group[2], s->test);

		if (rest && (!*rest || *rest == ' '))
			return false;
	}
	return true;
}

bool read_unittest(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	char *name;

	if (!at || strncmp(printed_at(p, at - 1), "==========", 10) != 0)
		return false;
	/* Since Python 3.11 the parentheses hold the method too. */
	name = ends_with(c->group[3], c->group[2]) ? xstrdup(c->group[3])
						   : xasprintf("%s.%s", c->group[3], c->group[2]);
	SYMPTOM_SET(s->test, name);
	free(name);
	for (size_t i = at + 1; i < p->n && !text_matches(printed_at(p, i), "^(==========|Ran [0-9]+ test)", NULL); i++)
		if (text_matches(printed_at(p, i), PYTHON_TRACEBACK, NULL)) { /* the last of a chain */
			*s->lines = 0;
			i = read_python_trace(p, i, s);
		}
	return true;
}

/* ---- Java ---- */

#define JAVA_EXCEPTION "^([a-zA-Z_$][a-zA-Z0-9_$]*\\.)+[a-zA-Z0-9_$]+(:|$)"

/* JUnit 4 and Surefire 2 write "method(Class)". */
static void set_java_test(struct symptom *s, const char *name)
{
	struct captures m;
	char *joined = text_matches(name, "^([^ .(]+)\\(([^ ,()]+)\\)$", &m)
			       ? xasprintf("%s.%s", m.group[2], m.group[1])
			       : xstrdup(name);

	SYMPTOM_SET(s->test, joined);
	free(joined);
}

bool read_junit4(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	if (!text_matches(printed_at(p, at + 1), JAVA_EXCEPTION, NULL))
		return false;
	set_java_test(s, c->group[1]);
	read_java_trace(p, at + 1, printed_at(p, at + 1), s);
	return true;
}

bool read_junit5(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	char *name = xasprintf("%s.%s", c->group[1], c->group[2]);
	struct captures m;

	SYMPTOM_SET(s->test, name);
	free(name);
	if (text_matches(printed_at(p, at + 1), "^ +=> (.*)", &m))
		read_java_trace(p, at + 1, m.group[1], s);
	return true;
}

bool read_surefire(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	const size_t exception = at + 1 + !*printed_at(p, at + 1);
	struct captures m;

	if (strstr(printed_at(p, at), "Tests run: ")) /* the total of a class */
		return false;
	set_java_test(s, text_matches(c->group[2], "^(.*[^ -])[ -]*$", &m) ? m.group[1] : c->group[2]);
	if (text_matches(printed_at(p, exception), JAVA_EXCEPTION, NULL))
		read_java_trace(p, exception, printed_at(p, exception), s);
	return true;
}

/* ---- GoogleTest ---- */

bool read_googletest(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	size_t start = at, failure;
	struct captures m;

	while (start > 0 && strncmp(printed_at(p, start), "[ RUN      ] ", 13) != 0)
		start--;
	SYMPTOM_SET(s->test, c->group[1]);
	failure = printed_find(p, start, at, "^([^:]+):?([0-9]*): Failure$", &m);
	if (failure == p->n)
		return true;
	symptom_set_frame(s, "", *m.group[2] ? m.group[1] : "", m.group[2]);
	symptom_quote(s, printed_at(p, failure));
	for (size_t i = failure + 1; i < MIN(at, failure + 2 + MESSAGE_LINES); i++) {
		if (!*printed_at(p, i) || ends_with(printed_at(p, i), ": Failure"))
			break;
		add_message_line(s, printed_at(p, i));
	}
	return true;
}

/* ---- TAP ---- */

/* The YAML block of TAP 13, as Node.js fills it. False: the test has failed only because a subtest has. */
static bool read_tap_block(const struct printed *p, size_t from, struct symptom *s)
{
	const size_t end = printed_find(p, from, from + REPORT_LINES, "^ +\\.\\.\\.$", NULL);
	struct captures m;
	const size_t error = printed_find(p, from, end, "^ +(error|message): ['\"]?(.*[^'\"])", &m);

	if (error < p->n && strchr("|>", *m.group[2])) {
		for (size_t i = error + 1; i < MIN(end, error + 1 + MESSAGE_LINES); i++) {
			if (text_matches(printed_at(p, i), "^ +[a-z]+: ", NULL))
				break;
			add_message_line(s, printed_at(p, i));
		}
	} else if (error < p->n) {
		add_message_line(s, m.group[2]);
	}
	read_node_frames(p, from, MIN(end, from + REPORT_LINES), s);
	return printed_find(p, from, end, "^ +failureType: 'subtestsFailed'", NULL) == p->n;
}

/* node:test has reported the test as passed. TAP escapes some characters of the comment. */
bool read_late_error(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	const bool is_tap = *c->group[1] == '#';
	const char *error = c->group[4], *end = strstr(error, "\" and would have") ?: error + strlen(error);
	const char *newline = is_tap ? strstr(error, "\\n") : NULL;
	struct buf text = {0};

	for (const char *name = c->group[2]; *name; name++) {
		name += is_tap && *name == '\\' && (name[1] == '#' || name[1] == '\\');
		buf_addc(&text, *name);
	}
	SYMPTOM_SET(s->test, text.len ? text.data : "");
	buf_reset(&text);
	end = newline ? MIN(newline, end) : end;
	while (end > error && end[-1] == '\\')
		end--;
	buf_addf(&text, "after the test ended: %.*s", (int)(end - error), error);
	SYMPTOM_SET(s->message, text.data);
	symptom_quote(s, printed_at(p, at));
	buf_clear(&text);
	return *s->test;
}

/* node --test then fails the test's file, and says only "test failed". */
static void show_late_error(const struct printed *p, size_t at, struct symptom *s)
{
	struct symptom late = {0};
	struct captures c;

	while (!strcmp(s->message, "test failed") && *past_blanks(printed_at(p, --at)) == '#')
		if (text_matches(printed_at(p, at), LATE_ERROR, &c) && read_late_error(p, at, &c, &late)) {
			SYMPTOM_SET(s->shown.message, late.test);
			symptom_show_more(s, ": ", late.message);
		}
}

bool read_tap(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	struct captures m;

	if (text_matches(printed_at(p, at), "# *([Tt][Oo][Dd][Oo]|[Ss][Kk][Ii][Pp])", NULL))
		return false;
	SYMPTOM_SET(s->test, *c->group[3] ? c->group[3] : past_blanks(printed_at(p, at)));
	symptom_quote(s, printed_at(p, at));
	if (text_matches(printed_at(p, at + 1), "^ +---$", NULL)) {
		const bool has_failed = read_tap_block(p, at + 2, s);

		show_late_error(p, at, s);
		return has_failed;
	}
	for (size_t i = at + 1; i <= at + 1 + MESSAGE_LINES && *past_blanks(printed_at(p, i)) == '#'; i++) {
		const char *comment = past_blanks(printed_at(p, i)) + 1;

		if (text_matches(comment, "^ (Subtest:|Looks like)", NULL))
			break;
		if (text_matches(comment, " at (.+) line ([0-9]+)\\.$", &m))
			symptom_set_frame(s, "", m.group[1], m.group[2]);
		else if (!strstr(comment, "Failed test"))
			add_message_line(s, comment);
	}
	return true;
}

/* ---- Ruby ---- */

/* Returns whether the line is a frame. The symptom gets the first that is outside Ruby's libraries. */
static bool read_ruby_frame(const char *line, struct symptom *s)
{
	struct captures m;

	if (!text_matches(line, "^ +(# )?(.+):([0-9]+):in [`']", &m))
		return false;
	if (!s->line && !text_matches(m.group[2], "/gems/|/lib/ruby/|^<", NULL))
		symptom_set_frame(s, "", m.group[2], m.group[3]);
	return true;
}

/* Rails does not number the failures. */
bool read_minitest(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	struct captures m;

	if (!text_matches(printed_at(p, at - 1), "^( *[0-9]+\\) )?(Failure|Error):$", NULL))
		return false;
	SYMPTOM_SET(s->test, c->group[1]);
	if (text_matches(c->group[1], "^(.*) \\[(.*):([0-9]+)\\]$", &m)) {
		SYMPTOM_SET(s->test, m.group[1]);
		symptom_set_frame(s, "", m.group[2], m.group[3]);
	}
	symptom_quote(s, printed_at(p, at));
	for (size_t i = at + 1, taken = 0; i < at + REPORT_LINES && *printed_at(p, i); i++) {
		const char *line = printed_at(p, i);

		if (!read_ruby_frame(line, s) && !text_matches(line, "^(--- expected|\\+\\+\\+ actual|@@ )", NULL) &&
		    taken++ < MESSAGE_LINES)
			add_message_line(s, line);
	}
	return true;
}

/* A pending example has the same heading, but then its reason. The line "Failure/Error:" quotes the source. */
bool read_rspec(const struct printed *p, size_t at, const struct captures *c, struct symptom *s)
{
	if (!text_matches(printed_at(p, at + 1), "^ +(Failure/Error:|Got [0-9]+ failure|Expected pending )", NULL))
		return false;
	SYMPTOM_SET(s->test, c->group[1]);
	symptom_quote(s, printed_at(p, at));
	for (size_t i = at + 1, taken = 0; i < MIN(at + REPORT_LINES, p->n) && !s->line; i++) {
		const char *line = printed_at(p, i);

		if (*line && strncmp(line, "    ", 4) != 0)
			break;
		if (strstr(line, "Failure/Error:"))
			symptom_quote(s, line);
		else if (!read_ruby_frame(line, s) && !text_matches(line, "^ *(\\(compared using |# |$)", NULL) &&
			 taken++ < MESSAGE_LINES)
			add_message_line(s, line);
	}
	return true;
}

/*
 * The parsers of symptoms understand the output of most runners. Under simrun the other runners report through a
 * script, so only this file parses their own output. A log may have an added margin, which cannot be told from the
 * runner's own indentation. So each margin is tried, and the first result that says the most about a failure counts.
 */
#include "search/flaky/results/job_log.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/strvec.h"
#include "search/flaky/results/log_lines.h"
#include "symptom/formats.h"
#include "symptom/readers.h"

#include <stdlib.h>
#include <string.h>

enum { SECTION_LINES = 200, TITLE_LINES = 8, PATH_LINES = 2000, MARGIN_MAX = 8 };

/* ---- failures ---- */

struct log {
	struct printed p;
	struct reported_tests *out;
	const struct runner *runner;
	bool has_late_error;
	bool has_summary; /* a parser of symptoms has read the runner's list of failures */
};

static void add_failure(struct log *l, const char *file, const char *name, const char *message, const char *details)
{
	ARRAY_APPEND(l->out->v, l->out->n,
		     (struct reported_test){xstrdup(""), xstrdup(name), xstrdup(file), xstrdup(message),
					    REPORTED_FAILED, .details = xstrdup(details)});
}

static bool is_read(const struct log *l, const struct runner *runner)
{
	return l->runner == runner || l->runner == &any_runner;
}

/* The formats of symptoms that count for each runner. A job's log may also have the failures of other tools. */
static const struct {
	const char *format;
	const struct runner *runner;
} symptom_formats[] = {
	{"Go test", &go_runner},        {"libtest", &cargo_runner},
	{"pytest", &pytest_runner},     {"pytest subtest", &pytest_runner},
	{"unittest", &unittest_runner}, {"unittest", &django_runner},
	{"Surefire", &maven_runner},    {"GoogleTest", &googletest_runner},
	{"TAP", &node_runner},          {FORMAT_LATE_ERROR, &node_runner},
};

static bool reads_format(const struct log *l, const char *format)
{
	for (size_t i = 0; i < ARRAY_LEN(symptom_formats); i++)
		if (symptom_formats[i].runner == l->runner && !strcmp(symptom_formats[i].format, format))
			return true;
	return l->runner == &any_runner;
}

/*
 * Returns the symptom's location as PATH:LINE, or "" if it has none. The caller frees it. A symptom has only the file's
 * name, so the directories come from the nearest line of the log that has them.
 */
static char *location_of(const struct log *l, size_t at, const struct symptom *s)
{
	char *plain = xasprintf("%s:%u", s->file, s->line), *python = xasprintf("%s\", line %u", s->file, s->line);
	char *location = NULL;

	for (size_t n = 0; s->line && !location && n < 2 * MIN(l->p.n, (size_t)PATH_LINES); n++) {
		const char *line = printed_at(&l->p, n % 2 ? at - n / 2 - 1 : at + n / 2);
		const char *name = strstr(line, plain) ?: strstr(line, python), *start = name;

		if (!name || name == line || !strchr("/\\", name[-1]))
			continue;
		while (start > line && !strchr(" \t\"'(", start[-1]))
			start--;
		location = xasprintf("%.*s%s", (int)(name - start), start, plain);
	}
	location = location ?: xstrdup(s->line ? plain : "");
	free(plain);
	free(python);
	return location;
}

/*
 * Adds the failed test that a known format describes at line `at`, if any. For Go it also records the package, whose
 * result follows its tests, because tests of two packages may have the same name.
 */
static void read_symptom(struct log *l, size_t at)
{
	struct captures package;
	struct symptom s;
	char *location;
	bool has_package;

	if (!formats_failing_test_at(&l->p, at, &s) || !reads_format(l, s.format))
		return;
	if (word_in(s.format, "TAP") && *s.shown.message) /* this is a file; its late error names the test */
		return;
	l->has_late_error |= !strcmp(s.format, FORMAT_LATE_ERROR);
	l->has_summary |= strcmp(s.format, FORMAT_LATE_ERROR) != 0;
	if (!s.line)
		symptom_take_heading(&s);
	has_package = l->runner == &go_runner && printed_find(&l->p, at, l->p.n, "^FAIL\t([^\t ]+)", &package) < l->p.n;
	location = location_of(l, at, &s);
	add_failure(l, has_package ? package.group[1] : "", s.test, s.message, location);
	free(location);
}

/* ---- Go's panics ---- */

#define GO_PACKAGE_END "^(ok|FAIL)[ \t]+[^ \t]"

/* Returns whether the last line about a Go test before line `at` says that it runs. */
static bool is_running(const struct log *l, const char *test, size_t at)
{
	struct captures c;

	while (at--)
		if (strstr(printed_at(&l->p, at), test) &&
		    text_matches(printed_at(&l->p, at), "^(=== RUN|=== CONT|=== PAUSE|--- [A-Z]+:) +([^ ]+)", &c) &&
		    !strcmp(c.group[2], test))
			return !strcmp(c.group[1], "=== RUN") || !strcmp(c.group[1], "=== CONT");
	return false;
}

/* Appends the tests to blame for the panic at line `at`: the one in the goroutine's stack, or else all running ones. */
static void find_panicked_tests(const struct log *l, size_t at, struct strvec *tests)
{
	const size_t stack = printed_find(&l->p, at, at + SECTION_LINES, "^goroutine [0-9]+ ", NULL);
	const size_t end = printed_find(&l->p, stack, l->p.n, "^$|" GO_PACKAGE_END, NULL);
	struct captures c;

	if (printed_find(&l->p, stack, end, "^(created by )?([^ \t(]*/)?[^ \t(./]+\\.(Test[A-Za-z0-9_]*)([.( ]|$)",
			 &c) < end &&
	    strcmp(c.group[3], "TestMain") != 0) {
		strvec_add(tests, c.group[3]);
		return;
	}
	for (size_t i = at; i-- && !text_matches(printed_at(&l->p, i), GO_PACKAGE_END, NULL);)
		if (text_matches(printed_at(&l->p, i), "^=== RUN +([^ /]+)$", &c) && !strvec_has(tests, c.group[1]) &&
		    is_running(l, c.group[1], at))
			strvec_add(tests, c.group[1]);
}

/*
 * Adds the tests that failed by a Go panic at line `at`, if there is one. A panic outside the test's own goroutine ends
 * the program, so no test gets a result line.
 */
static void read_panic(struct log *l, size_t at)
{
	const char *line = printed_at(&l->p, at);
	struct strvec tests = {0};
	struct symptom s = {0};
	struct captures c;
	char *location;
	size_t next;

	if (!text_matches(line, GO_PANIC, &c) || strstr(line, " [recovered") || strstr(line, "test timed out") ||
	    !read_go_panic(&l->p, at, &c, &s))
		return;
	next = printed_find(&l->p, at, l->p.n, "^(=== (RUN|CONT)|--- [A-Z]+:|PASS$|ok[ \t]|FAIL)", NULL);
	if (next < l->p.n && !starts_with(printed_at(&l->p, next), "FAIL")) /* the tests went on */
		return;
	find_panicked_tests(l, at, &tests);
	location = location_of(l, at, &s);
	for (size_t i = 0; i < tests.n; i++)
		add_failure(l, text_matches(printed_at(&l->p, next), "^FAIL\t([^\t ]+)", &c) ? c.group[1] : "",
			    tests.v[i], s.message, location);
	free(location);
	strvec_clear(&tests);
}

/* ---- sections ---- */

#define ERROR_LINE "^[ \t]*(Uncaught )?([A-Za-z_.]*(Error|Exception)[ :].*)"
#define ANY_LINE "^[ \t]*()([^ \t].*)"

/* The patterns of a section, which is a heading and the lines below it about one failed test. Some may be NULL. */
static const struct section {
	const struct runner *runner;
	const char *after; /* headings count only after such a line */
	const char *heading;
	unsigned file, name; /* the heading's regex groups with the file and the test's name; 0: none */
	const char *not_heading;
	const char *file_line; /* the last such line before the heading has the file, in group 2 */
	const char *end;       /* the line that ends the section; the next heading does too */
	const char *stack;     /* `end` counts only after the first such line, since a message may match it */
	const char *message;   /* the line that has the failure's message, in group 2 */
	unsigned number;       /* the heading's group whose text, with ": ", starts the test's earlier lines */
	bool has_long_title;   /* the name continues on further lines, up to a colon */
} sections[] = {
	{&jest_runner, NULL, "^  \u25cf (.+)", 0, 1, "^  \u25cf (Console$|Test suite failed to run)",
	 "^ ?FAIL +([^ ]+ +)?([^ ]+\\.[cm]?[jt]sx?)( \\(.*)?$", "^( ?(PASS|FAIL) |Test Suites: )", .message = ANY_LINE},
	{&vitest_runner, NULL, "^ FAIL +([^ ]+ +)?([^ ]+) > (.+)", 2, 3, .end = "^\u23af", .message = ERROR_LINE},
	{&mocha_runner, "^  [0-9]+ failing", "^  [0-9]+\\) (.+)", 0, 1, .end = "^[^ ]", .stack = "^      at ",
	 .message = ERROR_LINE, .has_long_title = true},
	{&playwright_runner, NULL, "^  [0-9]+\\) (\\[.*\\] \u203a )?([^ ]+):[0-9]+:[0-9]+ \u203a (.+)", 2, 3,
	 .end = "^  [0-9]+ (failed|flaky|passed)", .message = ERROR_LINE},
	{&node_runner, "^\u2716 failing tests:", "^\u2716 (.+) \\([0-9.]+ms\\)", 0, 1, .end = "^[^ ]",
	 .message = ANY_LINE},
	{&ctest_runner, NULL,
	 "^ *[0-9]+/[0-9]+ Test +#([0-9]+): (.*[^ .]) \\.* *(\\*\\*\\*(Failed|Exception|Timeout)|[A-Za-z]+ aborted)", 0,
	 2, .number = 1, .end = "^( +Start +[0-9]+: | *[0-9]+/[0-9]+ Test |[0-9]+% tests passed)",
	 .message = "()(Assertion .*)"},
	/* pytest, if its short summary is missing. */
	{&pytest_runner, "^=+ FAILURES =+$", "^_+ ([^_ ].*) _+$", 0, 1, .end = "^(=+ .* =+|-+ Captured .*)$",
	 .message = "^(E +)(.*)"},
	/* gotestsum; and go test, whose -timeout gives the test no result. */
	{&go_runner, NULL, "^=== FAIL: ([^ ]+) ([^ ]+) \\(", 1, 2, .end = "^(=== |DONE )",
	 .message = "^ +([^ :]+\\.go:[0-9]+: )(.+)"},
	{&go_runner, "^panic: test timed out", "^\t\t?(Test[^ ]*) \\([0-9]", 0, 1, .end = "^"},
};

static size_t end_of_section(const struct log *l, const struct section *s, size_t from)
{
	const size_t most = MIN(from + SECTION_LINES, l->p.n);
	const size_t limit = MIN(printed_find(&l->p, from, most, s->heading, NULL), most);
	const size_t stack = s->stack ? printed_find(&l->p, from, limit, s->stack, NULL) : limit;

	return MIN(printed_find(&l->p, stack < limit ? stack : from, limit, s->end, NULL), limit);
}

/*
 * Appends the lines before the heading that start with the test's number. ctest -V prints a test's output as it comes,
 * and the result after it.
 */
static void add_numbered_lines(const struct log *l, size_t heading, const char *number, struct buf *out)
{
	char *prefix = xasprintf("%s: ", number);

	for (size_t i = heading - MIN(heading, (size_t)SECTION_LINES); i < heading; i++)
		if (starts_with(printed_at(&l->p, i), prefix))
			buf_addf(out, "%s\n", printed_at(&l->p, i) + strlen(prefix));
	free(prefix);
}

/* Appends the continuation lines of the title at line `at` to *name. Returns the index of the title's last line. */
static size_t read_title(const struct log *l, size_t at, struct buf *name)
{
	for (size_t n = 0; n < TITLE_LINES && name->data[name->len - 1] != ':' && *printed_at(&l->p, at + 1); n++)
		buf_addf(name, " %s", past_blanks(printed_at(&l->p, ++at)));
	return at;
}

/*
 * Replaces a runner's non-ASCII separators in a name by spaces, and trims its end. Names are compared word by word, and
 * non-ASCII characters would count as letters.
 */
static void remove_decoration(char *name)
{
	static const char *const marks[] = {"\u203a", "\u2500"};

	for (size_t i = 0; i < ARRAY_LEN(marks); i++)
		for (char *at = name; (at = strstr(at, marks[i]));)
			memset(at, ' ', strlen(marks[i]));
	for (size_t n = strlen(name); n && strchr(" :", name[n - 1]);)
		name[--n] = 0;
}

static void read_section(struct log *l, const struct section *s, size_t at, const struct captures *c, const char *file)
{
	struct buf name = {0}, details = {0};
	struct captures message;
	struct printed lines;
	bool has_message;
	size_t end;

	buf_adds(&name, c->group[s->name]);
	if (s->has_long_title)
		at = read_title(l, at, &name);
	if (s->number)
		add_numbered_lines(l, at, c->group[s->number], &details);
	end = end_of_section(l, s, at + 1);
	for (size_t i = at + 1; i < end; i++)
		buf_addf(&details, "%s\n", printed_at(&l->p, i));
	printed_split(&lines, details.data, details.len);
	has_message = s->message && printed_find(&lines, 0, lines.n, s->message, &message) < lines.n;
	printed_clear(&lines);
	remove_decoration(name.data);
	/* Node.js also fails the file of a test with a late error. */
	if (!l->has_late_error || !has_message || strcmp(message.group[2], "'test failed'") != 0)
		add_failure(l, s->file ? c->group[s->file] : file, name.data, has_message ? message.group[2] : "",
			    details.len ? details.data : "");
	buf_clear(&name);
	buf_clear(&details);
}

static void read_sections(struct log *l, const struct section *s)
{
	char *file = xstrdup("");
	struct captures c;

	for (size_t at = s->after ? printed_find(&l->p, 0, l->p.n, s->after, NULL) : 0; at < l->p.n; at++) {
		const char *line = printed_at(&l->p, at);

		if (s->file_line && text_matches(line, s->file_line, &c)) {
			free(file);
			file = xstrdup(c.group[2]);
		}
		if (text_matches(line, s->heading, &c) && !(s->not_heading && text_matches(line, s->not_heading, NULL)))
			read_section(l, s, at, &c, file);
	}
	free(file);
}

/* ---- readings ---- */

enum detail { NO_FAILURE, HAS_NAME, HAS_MESSAGE, HAS_LOCATION };

static enum detail detail_of(const struct reported_tests *tests)
{
	enum detail most = NO_FAILURE;

	for (const struct reported_test *test = tests->v; tests->n && test < tests->v + tests->n; test++) {
		if (text_matches(test->details, "\\.[a-z]+:[0-9]", NULL))
			return HAS_LOCATION;
		most = MAX(most, (enum detail)(*test->message ? HAS_MESSAGE : HAS_NAME));
	}
	return most;
}

/* Parses the failures in `lines`, and replaces *best by them if they have more detail. */
static void read_lines(struct reported_tests *best, const struct runner *runner, const struct printed *lines)
{
	struct reported_tests tests = {0};
	struct log l = {.p = *lines, .out = &tests, .runner = runner};

	for (size_t at = 0; at < l.p.n; at++)
		read_symptom(&l, at);
	for (size_t i = 0; !l.has_summary && i < ARRAY_LEN(sections); i++)
		if (is_read(&l, sections[i].runner))
			read_sections(&l, &sections[i]);
	for (size_t at = 0; is_read(&l, &go_runner) && at < l.p.n; at++)
		read_panic(&l, at);
	if (detail_of(&tests) > detail_of(best)) {
		reported_tests_clear(best);
		*best = tests;
	} else {
		reported_tests_clear(&tests);
	}
}

size_t job_log_parse(struct reported_tests *out, const struct runner *runner, const char *text, size_t len)
{
	/* Some formats allow a prefix on only some of their lines, so the unchanged log is tried last. */
	enum { OF_SERVICES, UNINDENTED, AS_IT_IS, FORMS };
	struct printed forms[FORMS] = {0}, part;
	struct reported_tests best = {0};

	log_lines_split(&forms[AS_IT_IS], text, len);
	log_lines_of_services(&forms[OF_SERVICES], &forms[AS_IT_IS]);
	if (log_lines_margin(&forms[AS_IT_IS]))
		log_lines_unindent(&forms[UNINDENTED], &forms[AS_IT_IS], log_lines_margin(&forms[AS_IT_IS]));
	for (size_t i = 0; i < FORMS; i++)
		read_lines(&best, runner, &forms[i]);
	for (size_t i = 0; i < FORMS; i++) {
		for (size_t width = 1; width <= MARGIN_MAX && detail_of(&best) < HAS_LOCATION; width++) {
			if (!log_lines_may_have_margin(&forms[i], width))
				continue;
			log_lines_unindent(&part, &forms[i], width);
			read_lines(&best, runner, &part);
			printed_clear(&part);
		}
		printed_clear(&forms[i]);
	}
	for (size_t i = 0; i < best.n; i++) {
		best.v[i].document = out->documents;
		ARRAY_APPEND(out->v, out->n, best.v[i]);
	}
	free(best.v);
	out->documents++;
	out->has_log = true;
	return best.n;
}

#include "search/flaky/results/log_lines.h"

#include "base/array.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/utf8.h"
#include "run/observed.h"
#include "search/flaky/runners/runner.h"

#include <stdlib.h>
#include <string.h>

#define MARGIN " \t>"
#define CLOCK_TIME "[0-9]{2}:[0-9]{2}:[0-9]{2}([.,][0-9]+)?"
#define DATE_TIME "[0-9]{4}-[0-9]{2}-[0-9]{2}[T ]" CLOCK_TIME "(Z|[+-][0-9:]+)?"

/* The prefixes that CI systems add to lines. Each is removed at most once, in this order. */
static const char *const prefixes[] = {
	"^(\xef\xbb\xbf)",
	"^([^\t]+\t[^\t]+\t(\xef\xbb\xbf)?)[0-9]{4}-[0-9]{2}-",     /* the job and step of gh run view --log */
	"^(\033_bk;t=[0-9]+\a)",                                    /* Buildkite */
	"^(" DATE_TIME "( [0-9a-f]{2}[OE][ +]| |$))",               /* GitHub, Azure, GitLab */
	"^(\\[(" DATE_TIME "|" CLOCK_TIME "| *[0-9.]+s?)\\]( |$))", /* Jenkins, build services */
	"^(" CLOCK_TIME "(  ?|$))",
	"^(#[0-9]+ [0-9]+\\.[0-9]+( |$))", /* docker build */
	"^(##\\[error\\])",
	"^(Error: ) +[^ :]+\\.go:[0-9]+:", /* the same, as GitHub's page shows it */
};

/* Appends a line, and restores the escape characters of its colour codes, which gh writes as ^[. */
static void add_plain(struct buf *out, const char *line)
{
	for (const char *colour; (colour = strstr(line, "^[[")); line = colour + strlen("^[["))
		buf_addf(out, "%.*s\033[", (int)(colour - line), line);
	buf_addf(out, "%s\n", line);
}

/*
 * Copies a line to *out without trailing blanks, because terminals pad lines and editors trim them. Restores the one
 * blank that Go prints before an empty message.
 */
static void trim_line(struct buf *out, const char *line)
{
	size_t n = strlen(line);

	while (n && strchr(" \t", line[n - 1]))
		n--;
	buf_reset(out);
	buf_addf(out, "%.*s", (int)n, line);
	if (n && line[n - 1] == ':' && text_matches(out->data, "\\.go:[0-9]+:$", NULL))
		buf_adds(out, " ");
}

/*
 * Appends the output in an event of go test -json. Restores the "=== NAME" lines that say which parallel test has
 * logged, which that format omits. `last` is the test of the previous output.
 */
static void add_go_event(struct buf *out, const json_t *event, struct buf *last)
{
	const char *test = json_text_at(event, "Test"), *output = json_text_at(event, "Output");

	if (!*output)
		return;
	if (*test && *output == ' ' && !starts_with(past_blanks(output), "--- ") &&
	    (!last->len || strcmp(test, last->data) != 0))
		buf_addf(out, "%s=== NAME  %s\n", out->len && out->data[out->len - 1] != '\n' ? "\n" : "", test);
	buf_reset(last);
	buf_adds(last, test);
	buf_adds(out, output);
}

static const char *past_prefixes(const char *line)
{
	struct captures c;

	for (size_t i = 0; i < ARRAY_LEN(prefixes); i++)
		if (text_matches(line, prefixes[i], &c))
			line += strlen(c.group[1]);
	return line;
}

static void add_line(struct buf *out, const char *line, struct buf *go_test)
{
	json_t *event = starts_with(line, "{\"") ? json_loads(line, 0, NULL) : NULL;

	if (json_object_get(event, "Action")) {
		add_go_event(out, event, go_test);
	} else if (starts_with(line, "Error:  ")) { /* GitHub's page shows Maven's [ERROR] lines like this */
		buf_addf(out, "[ERROR] %s\n", line + strlen("Error:  "));
	} else {
		add_plain(out, line);
	}
	json_decref(event);
}

/*
 * Appends UTF-16 text, which Windows PowerShell's redirections write, as UTF-8. Returns false if the text has no UTF-16
 * byte order mark.
 */
static bool decode_utf16(struct buf *out, const unsigned char *text, size_t len)
{
	enum { HIGH = 0xd800, LOW = 0xdc00, BITS = 10 };
	const bool is_big = len >= 2 && !memcmp(text, "\xfe\xff", 2);
	uint32_t high = 0;

	if (!is_big && (len < 2 || memcmp(text, "\xff\xfe", 2) != 0))
		return false;
	for (size_t i = 2; i + 1 < len; i += 2) {
		const uint32_t unit = (uint32_t)text[i + !is_big] << 8 | text[i + is_big];

		if (unit >> BITS == HIGH >> BITS)
			high = unit - HIGH;
		else
			utf8_add(out, unit >> BITS == LOW >> BITS ? 0x10000 + (high << BITS) + unit - LOW : unit);
	}
	return true;
}

/*
 * Splits text into lines, and replaces the no-break spaces that a copy from a web page has. A carriage return ends a
 * line only in a text without line feeds.
 */
static void split_raw(struct printed *out, const char *text, size_t len)
{
	const bool has_newline = len && memchr(text, '\n', len);
	struct buf plain = {0};

	for (size_t i = 0; i < len; i++) {
		const bool is_blank = i + 1 < len && text[i] == '\xc2' && text[i + 1] == '\xa0';

		buf_addc(&plain, (char)(is_blank ? ' ' : text[i] == '\r' && !has_newline ? '\n' : text[i]));
		i += is_blank;
	}
	printed_split(out, plain.data, plain.len);
	buf_clear(&plain);
}

void log_lines_split(struct printed *out, const char *text, size_t len)
{
	struct buf plain = {0}, line = {0}, go_test = {0};
	struct printed raw;

	if (decode_utf16(&plain, (const unsigned char *)text, len))
		split_raw(&raw, plain.data, plain.len);
	else
		split_raw(&raw, text, len);
	buf_reset(&plain);
	for (size_t i = 0; i < raw.n; i++) {
		trim_line(&line, past_prefixes(printed_at(&raw, i)));
		add_line(&plain, line.len ? line.data : "", &go_test);
	}
	printed_split(out, plain.data, plain.len);
	printed_clear(&raw);
	buf_clear(&plain);
	buf_clear(&line);
	buf_clear(&go_test);
}

void log_lines_of_services(struct printed *out, const struct printed *log)
{
	struct buf **services = NULL, all = {0};
	struct map by_name = {0};
	struct captures c;
	size_t n = 0;

	for (size_t i = 0; i < log->n; i++) {
		const char *line = printed_at(log, i);
		struct buf *own;

		if (!strstr(line, " |") || !text_matches(line, "^[" MARGIN "]*([A-Za-z][A-Za-z0-9_.-]+) +\\|( |$)", &c))
			continue;
		own = map_get(&by_name, mix_text(0, c.group[1]));
		if (!own) {
			own = xnew(struct buf);
			map_put(&by_name, mix_text(0, c.group[1]), own);
			ARRAY_APPEND(services, n, own);
		}
		buf_addf(own, "%s\n", line + strlen(c.group[0]));
	}
	for (size_t i = 0; i < n; i++) {
		buf_add(&all, services[i]->data, services[i]->len);
		buf_clear(services[i]);
		free(services[i]);
	}
	log_lines_split(out, all.data, all.len);
	buf_clear(&all);
	map_clear(&by_name);
	free(services);
}

/*
 * Returns the width of the indentation that the log's lines share. If the log has failures of Go tests, returns their
 * least indentation even if other text has less, because indented results would be read as those of subtests.
 */
size_t log_lines_margin(const struct printed *log)
{
	size_t least = PRINTED_LINE_MAX, of_go = PRINTED_LINE_MAX;

	for (size_t i = 0; i < log->n; i++) {
		const size_t margin = strspn(printed_at(log, i), MARGIN);

		if (starts_with(printed_at(log, i) + margin, "--- FAIL: "))
			of_go = MIN(of_go, margin);
		if (printed_at(log, i)[margin])
			least = MIN(least, margin);
	}
	return of_go < PRINTED_LINE_MAX ? of_go : least;
}

bool log_lines_may_have_margin(const struct printed *log, size_t width)
{
	enum { OWN_INDENT_MAX = 2 };

	for (size_t i = 0; i < log->n; i++) {
		const char *line = printed_at(log, i);
		const size_t margin = strspn(line, MARGIN);

		if (margin >= width && margin <= width + OWN_INDENT_MAX &&
		    text_matches(line, "FAIL|[Ff]ail|ERROR|Exception|Timeout|not ok|panic: |fatal error: | 1\\) ",
				 NULL))
			return true;
	}
	return false;
}

/*
 * Removes `width` columns of indentation from the lines, and drops those that have less. The line just before an
 * indented one is kept, because a pasted log often lacks the indentation in its first line.
 */
void log_lines_unindent(struct printed *out, const struct printed *log, size_t width)
{
	struct buf text = {0};

	for (size_t i = 0; i < log->n; i++) {
		const char *line = printed_at(log, i);
		const size_t margin = strspn(line, MARGIN);

		if (margin >= width || !line[margin])
			buf_addf(&text, "%s\n", line + MIN(margin, width));
		else if (strspn(printed_at(log, i + 1), MARGIN) >= width)
			buf_addf(&text, "%s\n", line);
	}
	log_lines_split(out, text.data, text.len);
	buf_clear(&text);
}

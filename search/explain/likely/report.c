#include "search/explain/likely/report.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/printable.h"
#include "binary/code/code_role.h"
#include "binary/code/java_packages.h"
#include "run/result.h"
#include "symptom/printed.h"
#include "symptom/symptom.h"

#include <stdlib.h>
#include <string.h>

enum { LINES_READ = 2000 };

#define SOURCE_FILE "[^][ \t\"'(),:=<>]+\\.(go|rs|py|java|kt|scala|groovy|[cm]?[jt]sx?|[ch]|cc|[ch]pp|cxx|rb)"
#define LOCATION "(" SOURCE_FILE ")(:|\", line )([0-9]+)"
/* Splits an exception's type from a message of several words. One word, as in "KeyError: 3", needs its type. */
#define TYPE_AND_MESSAGE "^[A-Za-z0-9_.$]*(Error|Exception)( \\[[A-Za-z_]+\\])?: ([^ ]+ +[^ ].*)"
#define LIBRARY                                                                                                        \
	"node_modules/|node:|(site|dist)-packages/|/lib(64)?/python|/\\.cargo/registry/|/pkg/mod/|"                    \
	"/src/(runtime|testing)/|(^|[ \t])testing\\.go:|at org\\.(assertj|hamcrest|mockito|awaitility)\\."

/* ---- reading ---- */

static bool is_frame_of_library(const char *line)
{
	struct captures c;

	if (text_matches(line, LIBRARY, NULL) ||
	    (text_matches(line, "(/[^][ \t\"'(),:=<>]+):[0-9]", &c) && !code_own_in_native(nullptr, c.group[1])))
		return true;
	if (!text_matches(line, "^[ \t]*at ([^ (]*/)?([A-Za-z0-9_.$<>]+)\\(", &c))
		return false;
	for (char *dot = c.group[2]; (dot = strchr(dot, '.'));)
		*dot = '/';
	return !code_own_in_java(c.group[2], strlen(c.group[2]));
}

/* Returns the file name at the end of a path, which may have the backslashes of Windows. */
static const char *file_of(const char *path)
{
	const char *name = basename(path);

	return strrchr(name, '\\') ? strrchr(name, '\\') + 1 : name;
}

/*
 * Returns whether the failing line of such a source file is the last one that a report mentions. Python prints the
 * innermost frame last, and Go logs the fatal line last. Other languages begin with it.
 */
static bool comes_last(const char *file)
{
	return text_matches(file, "(\\.py|_test\\.go)$", NULL);
}

static void add_locations(struct failure_report *r, const char *text, bool sets_source)
{
	struct printed p;
	struct captures c;

	printed_split(&p, text, strlen(text));
	for (size_t i = 0; i < MIN(p.n, (size_t)LINES_READ); i++) {
		const char *line = printed_at(&p, i);
		char *location;

		if (!text_matches(line, LOCATION, &c))
			continue;
		location = xasprintf("%s:%s", file_of(c.group[1]), c.group[4]);
		if (!strvec_has(&r->locations, location))
			strvec_add(&r->locations, location);
		free(location);
		if (!sets_source || is_frame_of_library(line) || (r->source && !comes_last(c.group[1])))
			continue;
		free(r->source);
		free(r->path);
		r->path = xstrdup(c.group[1]);
		r->source = xstrdup(file_of(c.group[1]));
		r->line = (unsigned)strtoul(c.group[4], NULL, 10);
	}
	printed_clear(&p);
}

void failure_report_add(struct failure_report *r, const char *message, const char *details)
{
	const bool sets_source = !r->source;
	struct printed p;

	add_locations(r, details, sets_source);
	add_locations(r, message, !r->source);
	printed_split(&p, message, strlen(message));
	message = past_blanks(printed_at(&p, 0));
	/* One word, as in "Failed", is the reporter's own. */
	if (strchr(message, ' ') && !strvec_has(&r->messages, message))
		strvec_add(&r->messages, message);
	printed_clear(&p);
}

bool failure_report_is_empty(const struct failure_report *r)
{
	return !r->source && !r->messages.n;
}

/* ---- matching ---- */

/*
 * Returns whether `words` contains every word of the message. It ignores numbers, which differ between runs, a leading
 * exception type, and words that a reporter has cut with "...".
 */
static bool has_words_of(const char *words, const char *message)
{
	struct buf wanted = {0};
	char *rest = NULL;
	struct captures c;
	bool has = true;

	symptom_add_template(&wanted, text_matches(message, TYPE_AND_MESSAGE, &c) ? c.group[3] : message);
	buf_addc(&wanted, ' ');
	for (char *word = strtok_r(wanted.data, " ", &rest); has && word; word = strtok_r(NULL, " ", &rest))
		has = strstr(words, word) || strstr(word, "...");
	buf_clear(&wanted);
	return has;
}

/*
 * Returns whether the message contains all words of the line, after a prefix such as a type or a location is skipped.
 */
static bool says_only(const char *message, const char *line)
{
	struct buf words = {0};
	bool says = strstr(message, "...");

	buf_addc(&words, ' ');
	symptom_add_template(&words, message);
	for (; !says && line && strchr(line, ' '); line = strstr(line, ": ") ? strstr(line, ": ") + 2 : NULL)
		says = has_words_of(words.data, line);
	buf_clear(&words);
	return says;
}

static bool has_line_of(const char *message, const struct failure *f)
{
	const json_t *lines = json_object_get(f->symptom, "lines");
	bool has = says_only(message, json_text_at(f->symptom, "message")) || says_only(message, f->text);

	for (size_t i = 0; !has && i < json_array_size(lines); i++)
		has = says_only(message, json_string_value(json_array_get(lines, i)));
	return has;
}

static bool has_message(const struct failure_report *r, const struct failure *f)
{
	const json_t *lines = json_object_get(f->symptom, "lines");
	const bool never_ended = f->cls == CLASS_DEADLOCK || f->cls == CLASS_HANG;
	struct buf words = {0};
	bool has = false;

	buf_addc(&words, ' ');
	symptom_add_template(&words, f->text ? f->text : "");
	symptom_add_template(&words, json_text_at(f->symptom, "heading"));
	for (size_t i = 0; i < json_array_size(lines); i++)
		symptom_add_template(&words, json_string_value(json_array_get(lines, i)) ?: "");
	for (size_t i = 0; !has && i < r->messages.n; i++)
		has = (has_words_of(words.data, r->messages.v[i]) && has_line_of(r->messages.v[i], f)) ||
		      (never_ended && text_matches(r->messages.v[i], "[Tt]ime(d )?out", NULL));
	buf_clear(&words);
	return has;
}

/*
 * Returns whether the failure has no parsed location, but its text names a source location of `r`, the report of a
 * failed CI job. simrun cannot parse a project's own macro for checks, but such a macro may print its line as the
 * test's last output.
 */
static bool ends_with_location(const struct failure_report *r, const struct failure *f)
{
	struct failure_report own = {0};
	bool has;

	if (f->cls == CLASS_EXIT && !json_object_get(f->symptom, "location"))
		add_locations(&own, json_text_at(f->symptom, "text"), false);
	has = own.locations.n && strvec_has(&r->locations, own.locations.v[0]);
	failure_report_clear(&own);
	return has;
}

/*
 * Returns how well the failure matches what a failed CI job has reported. Many assertions of a test have the same
 * message, so if both have a line, only an equal line gives REPORT_SAME.
 */
enum report_match failure_report_match(const struct failure_report *r, const struct failure *f)
{
	const char *location = failure_location(f);

	if (!r)
		return REPORT_ABSENT;
	if (failure_report_is_empty(r) || strvec_has(&r->locations, location) || ends_with_location(r, f))
		return REPORT_SAME;
	if (!has_message(r, f))
		return REPORT_OTHER;
	return r->source && *location ? REPORT_MOVED : REPORT_SAME;
}

bool failure_report_find(const struct failure_report *r, const struct run_result *res, struct failure *out)
{
	struct failures all = r && verdict_status(res->cls) == STATUS_FAIL ? failures_of(res) : (struct failures){0};
	bool found = false;

	for (size_t i = 0; !found && i < all.n; i++) {
		found = failure_report_match(r, &all.v[i]) == REPORT_SAME;
		if (found && out)
			failure_assign(out, &all.v[i]);
	}
	failures_clear(&all);
	return found;
}

void failure_report_describe(const struct failure_report *r, struct buf *out)
{
	if (r->messages.n)
		printable_add(out, r->messages.v[0], strlen(r->messages.v[0]));
	if (!r->source)
		return;
	buf_adds(out, r->messages.n ? " (" : "");
	printable_add(out, r->source, strlen(r->source));
	buf_addf(out, ":%u%s", r->line, r->messages.n ? ")" : "");
}

void failure_report_clear(struct failure_report *r)
{
	strvec_clear(&r->locations);
	strvec_clear(&r->messages);
	free(r->source);
	free(r->path);
	*r = (struct failure_report){0};
}

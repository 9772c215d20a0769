/* The tokens are those of "Lexical Structure" in PostgreSQL's manual, and of "Language Structure" in MySQL's. */
#include "protocol/text/sql_text.h"

#include "base/mem.h"
#include "protocol/text/mask.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>
#include <strings.h>

static bool begins(const char *p, const char *end, const char *prefix)
{
	return (size_t)(end - p) >= strlen(prefix) && !strncasecmp(p, prefix, strlen(prefix));
}

static const char *after(const char *p, const char *end, const char *mark, size_t n)
{
	const char *at = memmem(p, (size_t)(end - p), mark, n);

	return at ? at + n : end;
}

static const char *word_end(const char *p, const char *end, bool with_dollars)
{
	while (p < end &&
	       (isalnum((unsigned char)*p) || *p == '_' || (unsigned char)*p > 0x7f || (with_dollars && *p == '$')))
		p++;
	return p;
}

/* NULL if none begins at `p`. A nested one takes the rest of the text. */
static const char *comment_end(const char *p, const char *end)
{
	const char *close;

	if (begins(p, end, "--"))
		return after(p, end, "\n", 1);
	if (!begins(p, end, "/*"))
		return NULL;
	close = after(p + 2, end, "*/", 2);
	return after(p + 2, close, "/*", 2) < close ? end : close;
}

/* The same for any value. A setting decides whether a backslash escapes a quote, so such a string takes the rest. */
static const char *value_end(const char *p, const char *end, char previous)
{
	const char *close;

	if (*p == '\'') {
		close = after(p + 1, end, "'", 1);
		return close < end && close[-2] == '\\' ? end : close;
	}
	if (*p == '"' && previous == '=') { /* a string of another dialect, unless it names a table */
		close = after(p + 1, end, "\"", 1);
		return begins(close, end, ".") ? NULL : close;
	}
	if (*p == '$' && begins(close = word_end(p + 1, end, false), end, "$"))
		return after(close + 1, end, p, (size_t)(close + 1 - p));
	return isdigit((unsigned char)*p) ? word_end(p, end, false) : comment_end(p, end);
}

/* Either quote begins a string. */
static const char *mysql_value_end(const char *p, const char *end)
{
	const char *close;

	if (*p == '\'' || *p == '"') {
		close = after(p + 1, end, p, 1);
		return close < end && close[-2] == '\\' ? end : close;
	}
	if (*p == '#')
		return after(p, end, "\n", 1);
	return isdigit((unsigned char)*p) ? word_end(p, end, false) : comment_end(p, end);
}

bool sql_is_on_tables(const char *sql, size_t n)
{
	static const char *const verbs[] = {"select",       "insert",      "update",       "delete",
					    "with",         "merge",       "lock",         "truncate",
					    "begin",        "commit",      "rollback",     "drop",
					    "create table", "alter table", "create index", "create unique"};
	const char *end = sql + n, *next;

	while (sql < end && (next = isspace((unsigned char)*sql) || *sql == '(' ? sql + 1 : comment_end(sql, end)))
		sql = next;
	for (size_t i = 0; i < ARRAY_LEN(verbs); i++)
		if (begins(sql, end, verbs[i]))
			return true;
	return false;
}

void sql_add_masked(const char *sql, size_t n, enum sql_dialect dialect, size_t width, struct buf *out)
{
	const char *end = sql + n, *next;
	const size_t limit = out->len + width;
	const char name_quote = dialect == SQL_MYSQL ? '`' : '"';
	struct mask mask = {0};
	struct buf stars = {0};
	bool on_tables = false;
	char previous = ';';

	while (end > sql && isspace((unsigned char)end[-1]))
		end--;
	for (const char *p = sql; p < end && out->len <= limit; p = next) {
		const char *value = dialect == SQL_MYSQL ? mysql_value_end(p, end) : value_end(p, end, previous);
		const bool is_blank = isspace((unsigned char)*p);

		next = value ? value : *p == name_quote ? after(p + 1, end, p, 1) : MAX(word_end(p, end, true), p + 1);
		if (is_blank && (p == sql || isspace((unsigned char)p[-1])))
			continue;
		if (previous == ';')
			on_tables = sql_is_on_tables(p, (size_t)(end - p));
		if (!is_blank)
			previous = *p;
		for (const char *c = p; c < next && out->len <= limit; c++) {
			const char *shown = isspace((unsigned char)*c) ? " " : c;

			if (mask_is_in_value(sql, n, (size_t)(c - sql), &stars)) {
				mask_add(&mask, shown, 1, 0, out);
				mask_add_stars(out);
			} else if (on_tables && !value && mask.hiding) {
				buf_addc(out, *shown);
			} else {
				mask_add(&mask, shown, 1, 1, out);
			}
		}
	}
	buf_clear(&stars);
}

void sql_summary(const char *masked, char *out, size_t size)
{
	const size_t verb = strcspn(masked, " ");
	const char *table = strcasestr(masked, strncasecmp(masked, "insert", verb) ? " from " : " into ");

	table = table ? table + strlen(" from") : "";
	if (!strncasecmp(masked, "update", verb))
		table = masked + verb;
	snprintf(out, size, "%.*s%.*s", (int)verb, masked,
		 *table && table[1] != '(' ? 1 + (int)strcspn(table + 1, " (),;") : 0, table);
}

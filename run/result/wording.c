#include "run/result/wording.h"

#include "base/mem.h"
#include "base/parse/unformat.h"
#include "base/printable.h"
#include "run/result/older.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

#define STORED_OPERATION "%u's %s (line %u)" /* as checker/linear/words.c names one */
#define FORBIDDEN "$1 printed a forbidden line (it matches \"$2\"): $3"
#define REFUSED_MPTCP "refused socket family %d type %d protocol 262"
#define NO_MPTCP "simrun has no Multipath TCP; Go programs ask for it, and then use plain TCP"
#define REFUSED_AUDIT "refused socket family 16 type %d protocol 9"
#define NO_AUDIT "simrun has no kernel audit log; su, sudo and PAM ask for it, and then work without it"

/* The first rule that matches applies. $1 is its first field. */
static const struct rule {
	enum wording kind;
	unsigned one; /* the field that must be 1; 0: none */
	const char *stored, *shown;
} rules[] = {
	{WORDING_FAILURE, 0, STORED_FORBIDDEN, FORBIDDEN},
	{WORDING_FAILURE, 0, "output: " STORED_FORBIDDEN, "output: " FORBIDDEN},
	{WORDING_CAUSE, 1, STORED_STALL, "  the delay begins after the first $2 syscall at that location"},
	{WORDING_CAUSE, 0, STORED_STALL, "  the delay begins after $1 $2 syscalls at that location"},
	{WORDING_CAUSE, 0, STORED_ONE_RUN, "it passed once, and was not tried with another schedule or clock"},
	{WORDING_WARNING, 0, REFUSED_MPTCP, NO_MPTCP},
	{WORDING_WARNING, 0, REFUSED_MPTCP " (%s", NO_MPTCP},
	{WORDING_WARNING, 0, REFUSED_AUDIT, NO_AUDIT},
	{WORDING_WARNING, 0, REFUSED_AUDIT " (%s", NO_AUDIT},
	{WORDING_NOTE, 0, "%s" STORED_REPEATS "%s", "$1same request as on connection #$2$3"},
	{WORDING_DIFFERENCE, 0, "new", "the run without faults does not send this"},
	{WORDING_DIFFERENCE, 0, "new error", "this error occurs only with faults"},
	{WORDING_DIFFERENCE, 0, "missing", "not sent in this run"},
	{WORDING_DIFFERENCE, 2, STORED_SENT, "sent $1 times; without faults, once"},
	{WORDING_DIFFERENCE, 0, STORED_SENT, "sent $1 times; without faults, $2 times"},
	{WORDING_DIFFERENCE, 0, STORED_LAST, "never sent again; without faults, every $1"},
	{WORDING_DIFFERENCE, 0, STORED_USUAL_REPLY, "without faults, the reply is $1"},
};

static bool matches(const struct rule *r, const char *text, struct text_field fields[UNFORMAT_FIELDS])
{
	const char *rest = unformat(text, r->stored, fields);

	if (!rest || *rest || (r->kind == WORDING_FAILURE && text_field_has_blank(fields[0]))) /* a node's name */
		return false;
	return !r->one || (fields[r->one - 1].n == 1 && *fields[r->one - 1].at == '1');
}

static char *filled(const char *shown, const struct text_field *fields)
{
	struct buf text = {0};

	for (; *shown; shown++) {
		const struct text_field f = *shown == '$' ? fields[*++shown - '1'] : (struct text_field){shown, 1};

		buf_addf(&text, "%.*s", (int)f.n, f.at);
	}
	buf_addc(&text, 0);
	return text.data;
}

/* Returns a copy in which each operation whose process is a number has its noun: "process 24's read (line 3)". */
static char *with_process_nouns(const char *stored)
{
	struct buf text = {0};

	for (const char *at = stored; *at; at++) {
		struct text_field fields[UNFORMAT_FIELDS] = {0};

		if ((at == stored || strchr(" (", at[-1])) && *at >= '0' && *at <= '9' &&
		    unformat(at, STORED_OPERATION, fields) && !text_field_has_blank(fields[1]))
			buf_adds(&text, "process ");
		buf_addc(&text, *at);
	}
	buf_addc(&text, 0);
	return text.data;
}

char *wording_of(enum wording kind, const char *stored)
{
	const bool names_operations = kind == WORDING_CHECKER || kind == WORDING_FAILURE;
	char *text = kind == WORDING_NOTE         ? older_note(stored)
		     : kind == WORDING_DIFFERENCE ? older_difference(stored)
		     : names_operations           ? with_process_nouns(stored)
						  : xstrdup(stored);

	for (const struct rule *r = rules; r < rules + ARRAY_LEN(rules); r++) {
		struct text_field fields[UNFORMAT_FIELDS] = {0};

		if (r->kind == kind && matches(r, text, fields)) {
			char *shown = filled(r->shown, fields);

			free(text);
			return shown;
		}
	}
	return text;
}

void wording_add(enum wording kind, const char *stored, struct buf *out)
{
	char *text = wording_of(kind, stored);

	printable_add(out, text, strlen(text));
	free(text);
}

void wording_put(enum wording kind, const char *stored, FILE *out)
{
	char *text = wording_of(kind, stored);

	printable_put(out, text);
	free(text);
}

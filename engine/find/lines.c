#include "engine/find/lines.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/printable.h"
#include "engine/report/text/terminal.h"

#include <stdlib.h>
#include <string.h>

struct find_line *find_lines_add(struct find_lines *l, enum line_role role, enum line_rank rank, const char *text)
{
	const bool is_deep = role == ROLE_OUTPUT || (role > ROLE_TITLE && role <= ROLE_WAIT);
	struct buf escaped = {0};

	printable_add(&escaped, text, strlen(text));
	buf_addc(&escaped, 0);
	ARRAY_APPEND(l->v, l->n, (struct find_line){role, rank, is_deep, .text = escaped.data});
	return &l->v[l->n - 1];
}

void find_say(struct find_lines *l, const char *fmt, ...)
{
	struct buf text = {0};
	bool is_deep;
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&text, fmt, ap);
	va_end(ap);
	is_deep = strspn(text.data, " ") >= 2;
	find_lines_add(l, ROLE_CAUSE, RANK_CAUSE, text.data + (is_deep ? 2 : 0))->is_deep = is_deep;
	buf_clear(&text);
}

void find_say_each(struct find_lines *l, const char *text, size_t indent)
{
	for (size_t n; text && *text; text += n + (text[n] == '\n')) {
		text += MIN(strspn(text, " "), indent);
		n = strcspn(text, "\n");
		find_say(l, "%.*s", (int)n, text);
	}
}

void find_lines_copy(struct find_lines *to, const struct find_lines *from)
{
	for (size_t i = 0; i < from->n; i++) {
		ARRAY_APPEND(to->v, to->n, from->v[i]);
		to->v[to->n - 1].text = xstrdup(from->v[i].text);
	}
}

void find_lines_clear(struct find_lines *l)
{
	for (size_t i = 0; i < l->n; i++)
		free(l->v[i].text);
	free(l->v);
	*l = (struct find_lines){0};
}

static void add_whole(const struct find_line *line, struct buf *out)
{
	static const char *const leads[] = {[ROLE_PAGE] = "page:  ", [ROLE_DEBUG] = "debug: ", [ROLE_KEEP] = "keep:  "};
	const size_t start = out->len;

	buf_addf(out, "%s%s%s\n", line->is_deep ? "    " : "  ", leads[line->role] ?: "", line->text);
	if (line->is_kept || line->role == ROLE_OUTPUT || leads[line->role])
		terminal_keep_whole(out->data + start);
}

void find_lines_text(const struct find_lines *l, struct buf *out)
{
	for (size_t i = 0; i < l->n; i++)
		add_whole(&l->v[i], out);
}

void find_lines_print(const struct find_lines *l, FILE *out)
{
	struct buf text = {0};

	find_lines_text(l, &text);
	fputs(text.len ? text.data : "", out);
	buf_clear(&text);
}

/* ---- on one screen ---- */

static const char shortened[] = "  shortened to fit the screen; the page has the rest\n";

/* A line in its short form. */
struct offer {
	struct buf text;
	size_t rows;
	enum line_rank rank;
	struct offer *needs; /* its request, or else its title; or NULL */
	bool chosen;
};

/* Guests' text gets one row, or two for the symptom or an exception. Notes that do not fit there follow, if they
 * matter. */
static void add_briefly(const struct find_line *line, size_t columns, struct buf *out)
{
	const char *notes = line->notes_at ? line->text + line->notes_at : "";
	char *text = xasprintf("    %.*s", (int)(strlen(line->text) - strlen(notes)), line->text);

	terminal_add_cut(text, (line->role == ROLE_OUTPUT && line->rank <= RANK_SYMPTOM ? 2 : 1) * columns, out);
	if (out->len + strlen(notes) <= columns)
		buf_adds(out, notes);
	else if (*notes && line->notes_matter)
		buf_addf(out, "\n    %s", notes);
	buf_addc(out, '\n');
	if (line->role == ROLE_OUTPUT)
		terminal_keep_whole(out->data);
	free(text);
}

static struct offer *offers_of(const struct find_lines *l, size_t columns)
{
	struct offer *offers = xnewn(struct offer, l->n), *title = NULL;

	for (size_t i = 0; i < l->n; i++) {
		const struct find_line *line = &l->v[i];
		struct offer *o = &offers[i];

		buf_adds(&o->text, line->role == ROLE_PAGE ? shortened : "");
		if (line->role == ROLE_OUTPUT || line->role == ROLE_MESSAGE || line->role == ROLE_MISSING)
			add_briefly(line, columns, &o->text);
		else
			add_whole(line, &o->text);
		o->rows = terminal_rows(o->text.data, columns);
		o->rank = line->rank;
		title = line->role == ROLE_TITLE ? o : line->is_deep ? title : NULL;
		o->needs = line->follows ? o - line->follows : line->is_deep ? title : NULL;
	}
	return offers;
}

/* A long cause leaves half of the rows to the deciding messages. Its first line stays, and what scripts read. */
static void rank_cause(const struct find_lines *l, struct offer *offers, size_t rows)
{
	const size_t n = l->n;
	size_t used = 0;

	for (struct offer *o = offers; o < offers + n; o++)
		rows -= o->rank == RANK_ALWAYS ? MIN(o->rows, rows) : 0;
	for (struct offer *o = offers; o < offers + n; o++) {
		if (o->rank != RANK_CAUSE)
			continue;
		if (!used || l->v[o - offers].is_kept)
			o->rank = RANK_ALWAYS;
		else if (used >= rows / 2)
			o->rank = RANK_MORE_CAUSE;
		used += o->rows;
	}
}

/* A cause is read from its start, and must have no holes. Of other lines, those nearest to the failure say most. */
static void choose(struct offer *offers, size_t n, size_t rows)
{
	bool cause_is_cut = false;

	for (enum line_rank rank = 0; rank < RANK_NEVER; rank++)
		for (size_t i = 0; i < n; i++) {
			const bool is_cause = rank == RANK_CAUSE || rank == RANK_MORE_CAUSE;
			struct offer *o = &offers[is_cause ? i : n - 1 - i];
			size_t needed = 0;

			if (o->rank != rank || (is_cause && cause_is_cut))
				continue;
			for (const struct offer *part = o; part; part = part->needs)
				needed += part->chosen ? 0 : part->rows;
			if (needed <= rows || rank == RANK_ALWAYS) {
				rows -= MIN(needed, rows);
				for (struct offer *part = o; part; part = part->needs)
					part->chosen = true;
			}
			cause_is_cut |= is_cause && !o->chosen;
		}
}

void find_lines_fit(const struct find_lines *l, size_t columns, size_t rows, struct buf *out)
{
	const size_t start = out->len;
	bool has_page = false;
	struct offer *offers;

	find_lines_text(l, out);
	for (size_t i = 0; i < l->n; i++)
		has_page |= l->v[i].role == ROLE_PAGE;
	if (!has_page || terminal_rows(out->data + start, columns) <= rows)
		return;
	out->len = start;
	offers = offers_of(l, columns);
	rank_cause(l, offers, rows);
	choose(offers, l->n, rows);
	for (size_t i = 0; i < l->n; i++) {
		buf_adds(out, offers[i].chosen ? offers[i].text.data : "");
		buf_clear(&offers[i].text);
	}
	free(offers);
}

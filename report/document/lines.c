#include "report/document/lines.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/printable.h"
#include "report/document/terminal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { LABEL_INDENT = 2, TEXT_COLUMN = 10, BLOCK_INDENT = 4, DEEPER = 2 };

enum layout {
	LAYOUT_PROSE, /* the label and wrapped sentences */
	LAYOUT_WHOLE, /* the label and lines that users copy */
	LAYOUT_BLOCK, /* the label has its own row, above lines that keep their columns */
	LAYOUT_BARE,  /* no label */
};

static const struct {
	const char *name, *label;
	enum layout layout;
	enum console_colour colour;
} roles[ROLES] = {
	[ROLE_REASON] = {"reason", "reason:", LAYOUT_PROSE, CONSOLE_BOLD},
	[ROLE_CAUSE] = {"cause", "cause:", LAYOUT_PROSE, CONSOLE_RED},
	[ROLE_SOURCE] = {"source", "source:", LAYOUT_WHOLE, CONSOLE_BOLD},
	[ROLE_NEEDED] = {"needed", "fault:", LAYOUT_PROSE, CONSOLE_BOLD},
	[ROLE_FAULTS] = {"faults", "faults:", LAYOUT_PROSE, CONSOLE_BOLD},
	[ROLE_WRITES] = {"writes", "writes:", LAYOUT_PROSE, CONSOLE_BOLD},
	[ROLE_CRASH] = {"crash", "crash:", LAYOUT_PROSE, CONSOLE_BOLD},
	[ROLE_FIX] = {"fix", "fix:", LAYOUT_PROSE, CONSOLE_GREEN},
	[ROLE_SCOPE] = {"scope", "scope:", LAYOUT_PROSE, CONSOLE_BOLD},
	[ROLE_ALSO] = {"also", "also:", LAYOUT_PROSE, CONSOLE_BOLD},
	[ROLE_DISK] = {"disk", "disk:", LAYOUT_PROSE, CONSOLE_BOLD},
	[ROLE_HISTORY] = {"history", NULL, LAYOUT_BARE},
	[ROLE_STACKS] = {"stacks", NULL, LAYOUT_BARE},
	[ROLE_OUTPUT] = {"output", "timeline:", LAYOUT_BLOCK, CONSOLE_BOLD},
	[ROLE_MESSAGE] = {"message", NULL, LAYOUT_BLOCK},
	[ROLE_EVENT] = {"event", NULL, LAYOUT_BLOCK},
	[ROLE_FAULT_START] = {"fault-start", NULL, LAYOUT_BLOCK},
	[ROLE_TRAFFIC] = {"traffic", "messages:", LAYOUT_BLOCK, CONSOLE_BOLD},
	[ROLE_MISSING] = {"missing", "requests that only the run without faults sends:", LAYOUT_BLOCK, CONSOLE_BOLD},
	[ROLE_WAIT] = {"wait", "threads at the end:", LAYOUT_BLOCK, CONSOLE_BOLD},
	[ROLE_NOTE] = {"note", "note:", LAYOUT_PROSE, CONSOLE_BOLD},
	[ROLE_HINT] = {"hint", "hint:", LAYOUT_PROSE, CONSOLE_YELLOW},
	[ROLE_PAGE] = {"page", "page:", LAYOUT_WHOLE, CONSOLE_BOLD},
	[ROLE_DEBUG] = {"debug", "debug:", LAYOUT_WHOLE, CONSOLE_BOLD},
	[ROLE_RETEST] = {"retest", "retest:", LAYOUT_WHOLE, CONSOLE_BOLD},
	[ROLE_KEEP] = {"keep", "keep:", LAYOUT_WHOLE, CONSOLE_BOLD},
};

const char *line_role_name(enum line_role role)
{
	return roles[role].name;
}

enum line_role line_role_named(const char *name)
{
	for (enum line_role role = 0; role < ROLES; role++)
		if (!strcmp(roles[role].name, name))
			return role;
	return ROLE_CAUSE;
}

struct find_line *find_lines_add(struct find_lines *l, enum line_role role, enum line_rank rank, const char *text)
{
	struct buf escaped = {0};

	printable_add(&escaped, text, strlen(text));
	buf_addc(&escaped, 0);
	ARRAY_APPEND(l->v, l->n,
		     (struct find_line){role, rank, roles[role].layout == LAYOUT_BLOCK, .text = escaped.data});
	return &l->v[l->n - 1];
}

struct find_line *find_lines_add_at(struct find_lines *l, enum line_role role, enum line_rank rank, int64_t time_ns,
				    const char *text)
{
	char *timed =
		xasprintf("%3" PRId64 ".%03" PRId64 "s  %s", time_ns / 1000000000, time_ns / 1000000 % 1000, text);
	struct find_line *line = find_lines_add(l, role, rank, time_ns < 0 ? text : timed);

	line->time_ns = time_ns < 0 ? INT64_MAX : time_ns;
	free(timed);
	return line;
}

void find_say_as(struct find_lines *l, enum line_role role, const char *fmt, ...)
{
	struct buf text = {0};
	bool is_deep;
	va_list ap;

	va_start(ap, fmt);
	buf_vaddf(&text, fmt, ap);
	va_end(ap);
	is_deep = strspn(text.data, " ") >= DEEPER;
	find_lines_add(l, role, role == ROLE_HINT ? RANK_ALWAYS : RANK_CAUSE, text.data + (is_deep ? DEEPER : 0))
		->is_deep = is_deep;
	buf_clear(&text);
}

void find_say_each(struct find_lines *l, enum line_role role, const char *text, size_t indent)
{
	for (size_t n; text && *text; text += n + (text[n] == '\n')) {
		text += MIN(strspn(text, " "), indent);
		n = strcspn(text, "\n");
		find_say_as(l, role, "%.*s", (int)n, text);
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

/* ---- parts ---- */

/*
 * Returns the role under whose label a report shows the lines of `role`. That is `role` itself, except that all roles
 * of the timeline share the label of ROLE_OUTPUT.
 */
static enum line_role part_of(enum line_role role)
{
	return role > ROLE_OUTPUT && role <= ROLE_FAULT_START ? ROLE_OUTPUT : role;
}

static int by_place(const void *a, const void *b)
{
	const struct find_line *x = *(const struct find_line *const *)a, *y = *(const struct find_line *const *)b;

	if (part_of(x->role) != part_of(y->role))
		return x->role < y->role ? -1 : 1;
	if (part_of(x->role) == ROLE_OUTPUT && x->time_ns != y->time_ns)
		return x->time_ns < y->time_ns ? -1 : 1;
	return (x > y) - (x < y);
}

static void visit_in_order(const struct find_lines *l, bool with_details, find_line_visitor *visit, void *ctx)
{
	const struct find_line **sorted = xnewn(const struct find_line *, l->n + 1);
	bool has[ROLES] = {0};
	enum line_role previous = ROLES;
	size_t n = 0;

	for (size_t i = 0; i < l->n; i++)
		if (with_details || !l->v[i].is_detail) {
			sorted[n++] = &l->v[i];
			has[l->v[i].role] = true;
		}
	qsort(sorted, n, sizeof(const struct find_line *), by_place);
	for (size_t i = 0; i < n; i++) {
		const enum line_role role = sorted[i]->role;
		const enum line_role part = role == ROLE_NEEDED && !has[ROLE_CAUSE] ? ROLE_CAUSE : part_of(role);

		if (role == ROLE_FAULT_START && !has[ROLE_OUTPUT] && !has[ROLE_MESSAGE] && !has[ROLE_EVENT])
			continue;
		visit(ctx, sorted[i], part == previous ? NULL : roles[part].label);
		previous = part;
	}
	free(sorted);
}

void find_lines_each(const struct find_lines *l, find_line_visitor *visit, void *ctx)
{
	visit_in_order(l, true, visit, ctx);
}

static void show_line(void *out, const struct find_line *line, const char *label)
{
	const enum layout layout = roles[line->role].layout;
	const unsigned deeper = line->is_deep ? DEEPER : 0;
	struct console_form form = {.label = label, .indent = LABEL_INDENT, .column = TEXT_COLUMN + deeper};

	if (label)
		form.colour = roles[label == roles[ROLE_CAUSE].label ? ROLE_CAUSE : part_of(line->role)].colour;
	if (layout == LAYOUT_BLOCK && label)
		console_add(out, form, "%s", "");
	if (layout == LAYOUT_BLOCK)
		form = FORM(.indent = BLOCK_INDENT, .colour = line->role == ROLE_FAULT_START ? CONSOLE_YELLOW : 0);
	else if (layout == LAYOUT_BARE)
		form = FORM(.indent = LABEL_INDENT + deeper);
	if (layout != LAYOUT_WHOLE && line->role != ROLE_OUTPUT && !line->is_kept)
		form.fit = CONSOLE_WRAP;
	console_add_each(out, form, *line->text ? line->text : "\n");
}

void find_lines_show(const struct find_lines *l, struct console_text *out)
{
	visit_in_order(l, false, show_line, out);
}

static void show_unless_source(void *out, const struct find_line *line, const char *label)
{
	if (line->role != ROLE_SOURCE)
		show_line(out, line, label);
}

void find_lines_text(const struct find_lines *l, struct buf *out)
{
	struct console_text text = {0};

	visit_in_order(l, false, show_unless_source, &text);
	console_plain(&text, out);
	console_clear(&text);
}

/* ---- on one screen ---- */

/*
 * Returns a shortened copy of the line's text, which the caller frees. Guests' text is cut to one row, or two for the
 * symptom or an exception. If simrun's notes at the end of a message's line do not fit, they get their own row with
 * line->notes_matter, and are dropped otherwise.
 */
static char *brief_text(const struct find_line *line, size_t columns)
{
	const char *notes = line->notes_at ? line->text + line->notes_at : "";
	const size_t rows = line->role == ROLE_OUTPUT && line->rank <= RANK_SYMPTOM ? 2 : 1;
	struct buf brief = {0};
	char *text;

	if (roles[line->role].layout != LAYOUT_BLOCK || line->role == ROLE_WAIT)
		return xstrdup(line->text);
	text = xstrndup(line->text, strlen(line->text) - strlen(notes));
	terminal_add_cut(text, rows * columns - BLOCK_INDENT, &brief);
	if (BLOCK_INDENT + brief.len + strlen(notes) <= columns)
		buf_addf(&brief, "%s", notes);
	else if (*notes && line->notes_matter)
		buf_addf(&brief, "\n%s", notes);
	buf_addc(&brief, 0);
	free(text);
	return brief.data;
}

static size_t rows_of(const struct find_lines *l, size_t columns)
{
	struct console_text text = {0};
	size_t rows;

	find_lines_show(l, &text);
	rows = console_rows(&text, columns);
	console_clear(&text);
	return rows;
}

/* A screen that is being filled with some of the lines of `all`. */
struct screen {
	struct find_lines all;
	bool *is_chosen;
	size_t columns;
};

/*
 * Returns the lines that have been chosen so far to appear on the screen. The caller frees only the array, because the
 * texts belong to *s.
 */
static struct find_lines chosen_lines(const struct screen *s)
{
	struct find_lines chosen = {0};

	for (size_t i = 0; i < s->all.n; i++)
		if (s->is_chosen[i])
			ARRAY_APPEND(chosen.v, chosen.n, s->all.v[i]);
	return chosen;
}

/*
 * Chooses line `i` for the screen, with the earlier lines that it cannot be shown without, if the screen then has at
 * most `rows` rows. Returns whether they fit.
 */
static bool choose_within(struct screen *s, size_t i, size_t rows)
{
	bool *before = xmemdup(s->is_chosen, s->all.n), fits;
	struct find_lines chosen;

	for (s->is_chosen[i] = true; s->all.v[i].follows; s->is_chosen[i] = true)
		i -= s->all.v[i].follows;
	chosen = chosen_lines(s);
	fits = rows == SIZE_MAX || rows_of(&chosen, s->columns) <= rows;
	if (!fits)
		memcpy(s->is_chosen, before, s->all.n);
	free(chosen.v);
	free(before);
	return fits;
}

/*
 * Chooses which lines of a find appear on a screen of `rows` rows, in the order of their priority. Explanatory
 * sentences are taken from the start of each section and without holes, and at first leave a third of the rows to the
 * most relevant messages. Other lines are taken from the end, because those nearest to the failure say the most.
 */
static void fill_screen(struct screen *s, size_t rows)
{
	bool has_line[ROLES] = {0};

	for (size_t i = 0; i < s->all.n; i++) {
		const struct find_line *line = &s->all.v[i];

		if (line->rank == RANK_ALWAYS || line->is_kept || (line->rank == RANK_CAUSE && !has_line[line->role]))
			choose_within(s, i, SIZE_MAX);
		has_line[line->role] = true;
	}
	for (enum line_rank rank = RANK_CAUSE; rank < RANK_NEVER; rank++) {
		const bool is_prose = rank == RANK_CAUSE || rank == RANK_MORE_CAUSE;
		bool is_cut[ROLES] = {0};

		for (size_t k = 0; k < s->all.n; k++) {
			const size_t i = is_prose ? k : s->all.n - 1 - k;
			const struct find_line *line = &s->all.v[i];

			if (line->rank == (is_prose ? RANK_CAUSE : rank) && !s->is_chosen[i] && !is_cut[line->role])
				is_cut[line->role] =
					!choose_within(s, i, rank == RANK_CAUSE ? rows * 2 / 3 : rows) && is_prose;
		}
	}
}

void find_lines_fit(const struct find_lines *l, size_t columns, size_t rows, struct console_text *out)
{
	struct screen s = {.columns = columns};
	struct find_lines chosen;
	bool has_page = false;

	for (size_t i = 0; i < l->n; i++)
		has_page |= l->v[i].role == ROLE_PAGE;
	if (!has_page || rows_of(l, columns) <= rows) {
		find_lines_show(l, out);
		return;
	}
	for (size_t i = 0; i < l->n; i++) {
		ARRAY_APPEND(s.all.v, s.all.n, l->v[i]);
		s.all.v[i].text = brief_text(&l->v[i], columns);
	}
	find_lines_add(&s.all, ROLE_NOTE, RANK_ALWAYS, "shortened to fit the screen; the page has the rest");
	s.is_chosen = xnewn(bool, s.all.n);
	fill_screen(&s, rows);
	chosen = chosen_lines(&s);
	find_lines_show(&chosen, out);
	free(chosen.v);
	free(s.is_chosen);
	find_lines_clear(&s.all);
}

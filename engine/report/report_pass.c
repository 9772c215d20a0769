/* What a hunt that has passed says about the user's program. */
#include "engine/report/report_parts.h"

#include "base/mem.h"
#include "base/printable.h"
#include "engine/report/text/terminal.h"

#include <stdint.h>
#include <string.h>

enum { BRANCHES_MAX = 4, OUTPUT_MAX = 3, PIPE_ITEMS = 10, PIPE_COLUMNS = 200 };

/* In the order of their importance. The last gets only the rows that the others leave. */
enum { UNTESTED, EXCEPTIONS, STOPS, WRITES, BRANCHES, OUTPUT, LISTS };

struct listing {
	const char *title;
	bool is_essential;   /* it shows at least one item, and says how many more there are */
	struct strvec items; /* whole lines, which are printable */
	enum terminal_style style;
	size_t shown;
};

/* Takes the text, if there is any, and appends it as a line. */
static void add_line(struct buf *out, struct buf *text)
{
	if (text->len)
		buf_addf(out, "%s\n", text->data);
	buf_clear(text);
}

/* Takes the text. Only quotations of source and output are cut, and never advice. */
static void add_quotation(struct listing *list, struct buf *text, size_t columns)
{
	struct buf row = {0};

	terminal_add_cut(text->data, columns - 2, &row);
	strvec_addf(&list->items, "  %s\n", row.data);
	buf_clear(&row);
	buf_clear(text);
}

static void add_phrases(struct listing *list, const struct strvec *phrases)
{
	for (size_t i = 0; i < phrases->n; i++) {
		struct buf text = {0};

		printable_add(&text, phrases->v[i], strlen(phrases->v[i]));
		strvec_addf(&list->items, "  %s\n", text.data);
		buf_clear(&text);
	}
}

static void add_errors(struct listing *list, const struct unnoticed *errors, enum excuse excuse)
{
	for (size_t i = 0; i < errors->n; i++) {
		struct buf text = {0};

		if (errors->v[i].excuse != excuse)
			continue;
		unnoticed_text(&errors->v[i], &text);
		terminal_keep_whole(text.data);
		strvec_add(&list->items, text.data);
		buf_clear(&text);
	}
}

static void fill_lists(const struct reach *reach, size_t columns, struct listing lists[LISTS])
{
	const struct branch *best[BRANCHES_MAX];
	const size_t nbranches = branches_best(&reach->branches, best, BRANCHES_MAX);
	struct strvec writes = {0};
	struct buf text = {0};

	add_errors(&lists[EXCEPTIONS], &reach->unnoticed, EXCUSE_NONE);
	requests_untested_writes(&reach->requests, &writes);
	add_phrases(&lists[WRITES], &writes);
	strvec_clear(&writes);
	for (size_t i = 0; i < nbranches; i++) {
		reach_text_branch(best[i], &text);
		add_quotation(&lists[BRANCHES], &text, columns);
	}
	for (size_t i = 0; i < MIN(reach->output.n, (size_t)OUTPUT_MAX); i++) {
		reach_text_output(&reach->output.v[i], &text);
		add_quotation(&lists[OUTPUT], &text, columns);
	}
}

/* Takes the items. */
static void add_list(struct listing *list, struct buf *out)
{
	terminal_styled(list->title, list->style);
	if (list->is_essential && list->shown < list->items.n)
		buf_addf(out, "%s (%zu more on the page):\n", list->title, list->items.n - list->shown);
	else if (list->shown)
		buf_addf(out, "%s:\n", list->title);
	for (size_t i = 0; i < list->shown; i++)
		buf_adds(out, list->items.v[i]);
	strvec_clear(&list->items);
}

/* The lists take turns at the rows. Each needs one more for its title. Returns the rows that are left. */
static size_t share_rows(struct listing *lists, size_t n, size_t turns, size_t columns, size_t rows)
{
	for (size_t i = 0; i < turns; i++)
		for (struct listing *list = lists; list < lists + n; list++) {
			size_t needed;

			if (list->shown < i || i == list->items.n)
				continue;
			needed = !i + terminal_rows(list->items.v[i], columns);
			if (needed <= rows || (!i && list->is_essential)) {
				rows -= MIN(needed, rows);
				list->shown++;
			}
		}
	return rows;
}

/* Every script runs a shell and stock tools, which have no line coverage. */
static bool has_curable_gap(const struct line_table *table)
{
	for (size_t i = 0; i < table->ngaps; i++)
		if (table->gaps[i].why != LINES_INTERPRETED && table->gaps[i].why != LINES_STRIPPED)
			return true;
	return false;
}

static void add_pass(const struct reporter *r, bool on_screen, size_t columns, size_t rows, struct buf *out)
{
	struct listing lists[LISTS] = {
		[UNTESTED] = {.title = "not tested", .is_essential = true},
		[EXCEPTIONS] = {.title = "exceptions that the test did not notice",
				.style = STYLE_WARNING_TITLE,
				.is_essential = true},
		[STOPS] = {.title = "stops after a disk error", .style = STYLE_LIST_HEADING, .is_essential = true},
		[WRITES] = {.title = "untested faults at writes", .style = STYLE_LIST_HEADING, .is_essential = true},
		[BRANCHES] = {.title = "never ran, in functions that did"},
		[OUTPUT] = {.title = "rarest output"},
	};
	struct buf text = {0}, head = {0}, gaps = {0}, next = {0};

	reach_text_counts(&r->reach, true, &text);
	add_line(&head, &text);
	outages_text(&r->reach.outages, &text);
	add_line(&head, &text);
	requests_text_unknown_writes(&r->reach.requests, &text);
	add_line(&gaps, &text);
	reach_text_missing(&r->reach, &text);
	add_line(&gaps, &text);
	if (r->o->cfg.verbose || has_curable_gap(&r->reach.table))
		reach_text_gaps(&r->reach, &text);
	add_line(&gaps, &text);
	if (r->next_command.len) {
		buf_adds(&next, "next: ");
		printable_add(&next, r->next_command.data, r->next_command.len);
	}
	add_errors(&lists[STOPS], &r->summary.excused, EXCUSE_STOP);
	fill_lists(&r->reach, columns, lists);
	if (on_screen)
		add_phrases(&lists[UNTESTED], &r->summary.untested);

	buf_addf(&text, "%s%s%s\n", head.data ?: "", gaps.data ?: "", next.data ?: "");
	rows -= MIN(rows, terminal_rows(text.data, columns));
	rows = share_rows(lists, OUTPUT, on_screen ? rows + 1 : PIPE_ITEMS, columns, rows);
	share_rows(&lists[OUTPUT], 1, OUTPUT_MAX, columns, rows);

	buf_add(out, head.data, head.len);
	for (size_t i = EXCEPTIONS; i < LISTS; i++)
		add_list(&lists[i], out);
	buf_add(out, gaps.data, gaps.len);
	add_list(&lists[UNTESTED], out);
	add_line(out, &next);
	buf_clear(&text);
	buf_clear(&head);
	buf_clear(&gaps);
}

void reporter_pass_text(const struct reporter *r, struct buf *out)
{
	add_pass(r, false, PIPE_COLUMNS, SIZE_MAX, out);
}

void reporter_pass_screen(const struct reporter *r, size_t columns, size_t rows, struct buf *out)
{
	add_pass(r, true, columns, rows, out);
}

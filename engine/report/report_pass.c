/* What a hunt that has passed says about the user's program. */
#include "engine/report/report_parts.h"

#include "base/mem.h"
#include "base/printable.h"
#include "engine/report/text/terminal.h"

#include <stdint.h>
#include <string.h>

enum { BRANCHES_MAX = 4, OUTPUT_MAX = 3, PIPE_COLUMNS = 200 };

/* Takes the text, if there is any, and appends it as one row. */
static void add_row(struct buf *out, const char *indent, struct buf *text, size_t columns)
{
	if (text->len) {
		buf_adds(out, indent);
		terminal_add_cut(text->data, columns - strlen(indent), out);
		buf_addc(out, '\n');
	}
	buf_clear(text);
}

/* The two lists take turns at the rows. Each needs one more for its title. */
static void add_lists(const struct reach *reach, size_t columns, size_t rows, struct buf *out)
{
	const struct branch *best[BRANCHES_MAX];
	size_t nbranches = branches_best(&reach->branches, best, BRANCHES_MAX);
	size_t noutput = MIN(reach->output.n, (size_t)OUTPUT_MAX);
	struct buf text = {0};

	while (nbranches + !!nbranches + noutput + !!noutput > rows)
		--*(nbranches > noutput ? &nbranches : &noutput);
	buf_adds(out, nbranches ? "never ran, in functions that did:\n" : "");
	for (size_t i = 0; i < nbranches; i++) {
		reach_text_branch(best[i], &text);
		add_row(out, "  ", &text, columns);
	}
	buf_adds(out, noutput ? "rarest output:\n" : "");
	for (size_t i = 0; i < noutput; i++) {
		reach_text_output(&reach->output.v[i], &text);
		add_row(out, "  ", &text, columns);
	}
}

static void add_untested(const struct strvec *untested, struct buf *out)
{
	if (untested->n > 1)
		buf_addf(out, "not tested (%zu more on the page): ", untested->n - 1);
	else
		buf_adds(out, "not tested: ");
	printable_add(out, untested->v[0], strlen(untested->v[0]));
}

static void add_pass(const struct reporter *r, bool with_untested, size_t columns, size_t rows, struct buf *out)
{
	struct buf text = {0}, head = {0}, tail = {0};

	reach_text_counts(&r->reach, true, &text);
	add_row(&head, "", &text, columns);
	reach_text_missing(&r->reach, &text);
	add_row(&tail, "", &text, columns);
	reach_text_gaps(&r->reach, &text);
	add_row(&tail, "", &text, columns);
	if (with_untested && r->summary.untested.n)
		add_untested(&r->summary.untested, &text);
	add_row(&tail, "", &text, columns);
	if (r->next_command.len) { /* a command is never cut */
		buf_adds(&tail, "next: ");
		printable_add(&tail, r->next_command.data, r->next_command.len);
		buf_addc(&tail, '\n');
	}
	rows -= MIN(rows, (head.len > 0) + terminal_rows(tail.data ?: "", columns));
	buf_add(out, head.data, head.len);
	add_lists(&r->reach, columns, rows, out);
	buf_add(out, tail.data, tail.len);
	buf_clear(&head);
	buf_clear(&tail);
}

void reporter_pass_text(const struct reporter *r, struct buf *out)
{
	add_pass(r, false, PIPE_COLUMNS, SIZE_MAX, out);
}

void reporter_pass_screen(const struct reporter *r, size_t columns, size_t rows, struct buf *out)
{
	add_pass(r, true, columns, rows, out);
}

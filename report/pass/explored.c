#include "report/pass/explored.h"

#include "base/err.h"

#include <inttypes.h>

/* The text that follows "N of M", and the explanation that only the page adds. */
static const struct {
	const char *name, *meaning;
} rows[EXPLORED_ROWS] = {
	[EXPLORED_LINES] = {"source lines ran", ""},
	[EXPLORED_REQUESTS] = {"request faults tried", " (ways to lose, delay or fail a type of request to a server)"},
	[EXPLORED_CRASHES] = {"crash points seen so far were tried",
			      " (each is a file operation with one way to fail)"},
	[EXPLORED_RECOVERY] = {"crash points seen in recovery were tried", " (a second crash while a server restarts)"},
	[EXPLORED_SWITCHES] = {"thread switch points tried", " (places where threads access the same memory)"},
};

bool explored_is_thin(const struct explored *e)
{
	for (enum explored_row i = EXPLORED_REQUESTS; i < EXPLORED_ROWS; i++)
		if (2 * e->row[i].done < e->row[i].total)
			return true;
	return false;
}

void explored_text(const struct explored *e, size_t most, struct console_text *out)
{
	for (size_t i = 0, shown = 0; i < EXPLORED_ROWS && shown < most; i++) {
		const struct explored_count *c = &e->row[i];

		if (!c->total)
			continue;
		ENSURE(c->done <= c->total);
		console_add(out, FORM(shown++ ? NULL : "explored:", .column = sizeof "explored:"),
			    "%" PRIu64 " of %" PRIu64 " %s", c->done, c->total, rows[i].name);
	}
}

void explored_html(const struct explored *e, struct buf *out)
{
	size_t shown = 0;

	for (size_t i = 0; i < EXPLORED_ROWS; i++) {
		const struct explored_count *c = &e->row[i];

		if (c->total)
			buf_addf(out,
				 "%s<tr><td class=\"n\">%" PRIu64 " of %" PRIu64
				 "<td>%s%s<td><progress value=\"%" PRIu64 "\" max=\"%" PRIu64 "\"></progress></tr>\n",
				 shown++ ? "" : "<div class=\"panel\" id=\"explored\"><table>\n", c->done, c->total,
				 rows[i].name, rows[i].meaning, c->done, c->total);
	}
	buf_adds(out, shown ? "</table></div>\n" : "");
}

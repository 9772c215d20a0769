#include "engine/report/pass/explored.h"

#include "base/err.h"

#include <inttypes.h>

static const char *const names[EXPLORED_ROWS] = {
	[EXPLORED_LINES] = "source lines run",
	[EXPLORED_REQUESTS] = "request faults tried",
	[EXPLORED_CRASHES] = "crash points tried",
	[EXPLORED_RECOVERY] = "crash points in recovery",
	[EXPLORED_SWITCHES] = "thread switch points tried",
};

void explored_text(const struct explored *e, size_t most, struct console_text *out)
{
	enum { BAR = 10 };

	for (size_t i = 0, shown = 0; i < EXPLORED_ROWS && shown < most; i++) {
		const struct explored_count *c = &e->row[i];
		int full;

		if (!c->total)
			continue;
		ENSURE(c->done <= c->total);
		full = (int)(c->done * BAR / c->total);
		console_add(out, FORM(shown++ ? NULL : "explored:", .column = sizeof "explored:"),
			    "%-26s %5" PRIu64 " of %-5" PRIu64 " %.*s%.*s", names[i], c->done, c->total, full,
			    "##########", BAR - full, "..........");
	}
}

void explored_html(const struct explored *e, struct buf *out)
{
	size_t shown = 0;

	for (size_t i = 0; i < EXPLORED_ROWS; i++) {
		const struct explored_count *c = &e->row[i];

		if (c->total)
			buf_addf(out,
				 "%s<tr><td>%s<td class=\"n\">%" PRIu64 " of %" PRIu64 "<td><progress value=\"%" PRIu64
				 "\" max=\"%" PRIu64 "\"></progress></tr>\n",
				 shown++ ? "" : "<div class=\"panel narrow\" id=\"explored\"><table>\n", names[i],
				 c->done, c->total, c->done, c->total);
	}
	buf_adds(out, shown ? "</table></div>\n" : "");
}

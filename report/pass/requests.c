#include "report/pass/requests.h"

#include "base/array.h"
#include "base/duration.h"
#include "base/mem.h"
#include "base/printable.h"
#include "report/render/markup.h"

#include <inttypes.h>
#include <string.h>

static const struct {
	const char *name, *meaning;
} columns[REQUEST_FAULTS] = {
	[REQUEST_LATE] = {"late", "The request or its reply arrives late."},
	[REQUEST_LOST] = {"lost", "The connection breaks before the request arrives."},
	[REQUEST_REPLY_LOST] = {"reply lost", "The request takes effect, and then the connection breaks."},
	[REQUEST_CUT] = {"cut short", "Only a part of the request or its reply arrives."},
	[REQUEST_ERROR] = {"error", "The reply is an error, such as status 503."},
	[REQUEST_TWICE] = {"twice", "The request arrives twice."},
	[REQUEST_SILENCE] = {"silence", "The connection stays open, and delivers nothing."},
	[REQUEST_CRASH] = {"crash", "The client or the server crashes at this request."},
	[REQUEST_RETRIES] = {"until it gives up", "Each retry meets the fault too."},
	[REQUEST_LONG_SILENCE] = {"long silence", "The silence outlasts simrun quiet."},
	[REQUEST_LONG_OUTAGE] = {"long outage",
				 "The server crashes at this request, and stays down for up to minutes."},
	[REQUEST_DATA_LOST] = {"data lost", "The dependency replies, and then loses what it has not synced."},
};

static int by_link(const struct request_row *a, const struct request_row *b)
{
	return strcmp(a->client, b->client) ?: strcmp(a->server, b->server);
}

static int by_place(const struct request_row *a, const struct request_row *b)
{
	return by_link(a, b) ?: b->writes - a->writes ?: strcmp(a->name, b->name);
}

struct request_row *requests_row(struct request_table *t, const struct request_row *like)
{
	size_t at = 0;

	while (at < t->n && by_place(&t->v[at], like) < 0)
		at++;
	if (at == t->n || by_place(&t->v[at], like)) {
		t->v = array_grow(t->v, t->n + 1, sizeof *t->v);
		memmove(t->v + at + 1, t->v + at, (t->n++ - at) * sizeof *t->v);
		t->v[at] = *like;
	}
	return &t->v[at];
}

void request_cell_count(struct request_cell *cell, uint64_t run, bool passed)
{
	ENSURE(run);
	*(passed ? &cell->passed : &cell->failed) += cell->last_run != run;
	cell->last_run = run;
	cell->is_possible = true;
}

/*
 * Appends the names of the possible faults under which no run of this request has passed. Returns how many faults were
 * tried in any run. A run that did not pass is no test, because giving up or a known bug may hide another failure.
 */
static unsigned name_untested_cells(const struct request_row *row, struct buf *out)
{
	unsigned tried = 0;

	for (enum request_fault f = 0; f < REQUEST_FAULTS; f++) {
		const struct request_cell *cell = &row->cell[f];

		tried += cell->passed || cell->failed;
		if (cell->is_possible && !cell->passed)
			buf_addf(out, "%s%s%s", out->len ? ", " : "", columns[f].name,
				 cell->failed ? " (no run passed)" : "");
	}
	return tried;
}

void requests_untested_writes(const struct request_table *t, struct strvec *out)
{
	for (unsigned tried = 0; tried <= REQUEST_FAULTS; tried++)
		for (size_t i = 0; i < t->n; i++) {
			const struct request_row *row = &t->v[i];
			struct buf names = {0};

			if (row->writes && name_untested_cells(row, &names) == tried && names.len)
				strvec_addf(out, "%s (%s to %s): %s", row->name, row->client, row->server,
					    tried ? names.data : "all");
			buf_clear(&names);
		}
}

void requests_text_share(const struct request_table *t, struct buf *out)
{
	unsigned writes = 0, possible = 0, passed = 0;

	for (const struct request_row *row = t->v; row < t->v + t->n; row++) {
		const unsigned before = possible;

		for (enum request_fault f = 0; row->writes && f < REQUEST_FAULTS; f++) {
			possible += row->cell[f].is_possible;
			passed += row->cell[f].is_possible && row->cell[f].passed;
		}
		writes += possible > before;
	}
	if (possible)
		buf_addf(out, "%u of %u faults at %u write request%s were tested (%u%%)", passed, possible, writes,
			 writes == 1 ? "" : "s", 100 * passed / possible);
}

static bool has_unknown_writes(const struct request_table *t, const struct request_row *first_of_link)
{
	for (const struct request_row *row = first_of_link; row < t->v + t->n && !by_link(row, first_of_link); row++)
		if (row->may_write)
			return true;
	return false;
}

void requests_text_unknown_writes(const struct request_table *t, struct buf *out)
{
	enum { NAMED_LINKS = 2 };
	struct buf text = {0};
	size_t n = 0;

	for (size_t i = 0; i < t->n; i++) {
		const struct request_row *row = &t->v[i];

		if ((!i || by_link(row - 1, row)) && has_unknown_writes(t, row) && n++ < NAMED_LINKS)
			buf_addf(&text, "%s%s to %s", text.len ? ", " : "", row->client, row->server);
	}
	if (!n)
		return;
	if (n > NAMED_LINKS)
		buf_addf(&text, " and %zu more", n - NAMED_LINKS);
	buf_adds(out, "writes may be untested where simrun cannot recognise them: ");
	printable_add(out, text.data, text.len);
	buf_adds(out, "; to test one, name a part of its text, as in -fault late-message:data=TEXT,for=3s");
	buf_clear(&text);
}

/* ---- outages ---- */

static size_t index_of(const struct outages *all, const char *node)
{
	size_t i = 0;

	while (i < all->n && strcmp(all->v[i].node, node) != 0)
		i++;
	return i;
}

void outages_add(struct outages *all, const struct observed *run)
{
	for (size_t i = 0; i < run->run.nnodes; i++) {
		const struct observed_node *node = &run->node[i];
		const size_t at = index_of(all, node->name);

		if (!node->is_dependency || at == ARRAY_LEN(all->v))
			continue;
		all->n += at == all->n;
		memcpy(all->v[at].node, node->name, sizeof all->v[at].node);
		all->v[at].ns = MAX(all->v[at].ns, node->longest_outage_ns);
	}
}

bool outages_has_dependency(const struct outages *all, const char *node)
{
	return index_of(all, node) < all->n;
}

/* Returns `n` rounded down to two significant digits, so that the report claims no more than was tested. */
static int64_t two_digits(int64_t n)
{
	int64_t unit = 1;

	while (n / unit >= 100)
		unit *= 10;
	return n / unit * unit;
}

void outages_text(const struct outages *all, const char *before, struct buf *out)
{
	for (size_t i = 0; i < all->n; i++) {
		char length[32] = "";

		if (all->v[i].ns)
			duration_print(two_digits(all->v[i].ns), length, sizeof length);
		buf_addf(out, "%s`", i ? ", " : before);
		printable_add(out, all->v[i].node, strlen(all->v[i].node));
		buf_addf(out, "` was %s%s", all->v[i].ns ? "down for up to " : "never down", length);
	}
}

/* ---- the page ---- */

static void add_cell(const struct request_cell *cell, struct buf *out)
{
	if (cell->failed)
		buf_addf(out, "<td class=\"fail\">%" PRIu64 " of %" PRIu64, cell->passed, cell->passed + cell->failed);
	else if (cell->passed)
		buf_addf(out, "<td class=\"pass\">%" PRIu64, cell->passed);
	else
		buf_adds(out, cell->is_possible ? "<td class=\"open\">untested" : "<td class=\"dim\">–");
}

/* Appends the table's heading row for the link of `row`. `shown` has a bit for each column to include. */
static void add_link(const struct request_row *row, unsigned shown, struct buf *out)
{
	buf_adds(out, "<tbody><tr class=\"link\"><th scope=\"rowgroup\">");
	markup_adds(out, row->client);
	buf_adds(out, " → ");
	markup_adds(out, row->server);
	for (enum request_fault f = 0; f < REQUEST_FAULTS; f++)
		if (shown >> f & 1)
			buf_addf(out, "<th scope=\"col\" title=\"%s\">%s", columns[f].meaning, columns[f].name);
	buf_adds(out, "</tr>\n");
}

static void add_table(const struct request_table *t, unsigned shown, struct buf *out)
{
	buf_adds(out, "<p class=\"dim\">A cell counts the runs that passed with a fault aimed at the request. Writes "
		      "are bold. A dash means that the protocol or the options rule the fault out.</p>\n<table>\n");
	for (const struct request_row *row = t->v; row < t->v + t->n; row++) {
		if (row == t->v || by_link(row - 1, row))
			add_link(row, shown, out);
		buf_addf(out, "<tr><th scope=\"row\"%s>", row->writes ? " class=\"write\"" : "");
		markup_adds(out, row->name);
		for (enum request_fault f = 0; f < REQUEST_FAULTS; f++)
			if (shown >> f & 1)
				add_cell(&row->cell[f], out);
		buf_adds(out, "</tr>\n");
	}
	buf_adds(out, "</table>\n");
}

/* Appends `text` as an HTML paragraph unless it is empty, and clears it. */
static void add_paragraph(struct buf *text, struct buf *out)
{
	if (text->len) {
		buf_adds(out, "<p>");
		markup_adds(out, text->data);
		buf_adds(out, "</p>\n");
	}
	buf_clear(text);
}

void requests_html(const struct request_table *t, const struct outages *outages, struct buf *out)
{
	struct buf line = {0};
	unsigned shown = 0;
	bool has_name = false;

	for (size_t i = 0; i < t->n; i++)
		has_name |= !t->v[i].is_rest;
	for (size_t i = 0; i < t->n; i++)
		for (enum request_fault f = 0; f < REQUEST_FAULTS; f++)
			shown |= (unsigned)t->v[i].cell[f].is_possible << f;
	if (!shown && !outages->n)
		return;
	buf_adds(out, "<section id=\"requests\"><h2>Requests and faults</h2>\n<div class=\"panel\">\n");
	outages_text(outages, "", &line);
	add_paragraph(&line, out);
	requests_text_unknown_writes(t, &line);
	add_paragraph(&line, out);
	if (shown && has_name)
		add_table(t, shown, out);
	buf_adds(out, "</div></section>\n");
}

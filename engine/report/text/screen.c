#include "engine/report/text/screen.h"

#include "base/array.h"
#include "base/mem.h"
#include "engine/report/text/terminal.h"

#include <stdlib.h>
#include <string.h>

void screen_offer(struct screen *s, enum line_rank rank, const char *title, struct buf *text)
{
	if (text->len)
		ARRAY_APPEND(s->v, s->n, (struct screen_line){xstrndup(text->data, text->len), title, rank, false});
	buf_clear(text);
}

static size_t rows_for(const struct screen *s, const struct screen_line *line)
{
	bool has_title = false;

	for (size_t i = 0; i < s->n; i++)
		has_title |= s->v[i].chosen && !strcmp(s->v[i].title, line->title);
	return terminal_rows(line->text, s->columns) + (has_title ? 0 : terminal_rows(line->title, s->columns));
}

/* A cause is read from its start, and must have no holes. Of other lines, those nearest to the failure say most. */
static void choose(struct screen *s, size_t rows)
{
	bool cause_is_cut = false;

	for (enum line_rank rank = 0; rank < LINE_RANKS; rank++)
		for (size_t i = 0; i < s->n; i++) {
			const bool is_cause = rank == RANK_CAUSE || rank == RANK_MORE_CAUSE;
			struct screen_line *line = &s->v[is_cause ? i : s->n - 1 - i];
			size_t needed;

			if (line->rank != rank || (is_cause && cause_is_cut))
				continue;
			needed = rows_for(s, line);
			line->chosen = needed <= rows || rank == RANK_ALWAYS;
			rows -= line->chosen ? MIN(needed, rows) : 0;
			cause_is_cut |= is_cause && !line->chosen;
		}
}

void screen_fill(struct screen *s, size_t rows, struct buf *out)
{
	const char *title = "";

	choose(s, rows);
	for (size_t i = 0; i < s->n; i++) {
		const struct screen_line *line = &s->v[i];

		if (line->chosen) {
			buf_addf(out, "%s%s", strcmp(title, line->title) != 0 ? line->title : "", line->text);
			title = line->title;
		}
		free(line->text);
	}
	free(s->v);
	*s = (struct screen){0};
}

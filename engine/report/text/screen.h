/* Chooses the lines of a find that fit the rows of a terminal. The chosen ones keep their order. */
#ifndef REPORT_TEXT_SCREEN_H
#define REPORT_TEXT_SCREEN_H

#include "base/buf.h"

#include <stdbool.h>

/* In the order in which lines get room. */
enum line_rank {
	RANK_ALWAYS, /* even without room */
	RANK_CAUSE,
	RANK_DECIDING,
	RANK_SYMPTOM,
	RANK_MORE_CAUSE,
	RANK_UNUSUAL,
	RANK_REACTION,
	RANK_CONTEXT,
	RANK_ROUTINE,
	LINE_RANKS
};

struct screen {
	size_t columns;
	struct screen_line {
		char *text;
		const char *title;
		enum line_rank rank;
		bool chosen;
	} * v;
	size_t n;
};

/*
 * Takes the escaped lines out of `text`; they are shown or omitted together. `title` is a string constant with the
 * first line of their section, or "".
 */
void screen_offer(struct screen *s, enum line_rank rank, const char *title, struct buf *text);
/* Appends what fits, and releases all. */
void screen_fill(struct screen *s, size_t rows, struct buf *out);

#endif

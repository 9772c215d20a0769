/* The lines that explain a find. Each has a role, so that no renderer reads its words. */
#ifndef ENGINE_FIND_LINES_H
#define ENGINE_FIND_LINES_H

#include "base/buf.h"

#include <stdbool.h>
#include <stdio.h>

enum line_role {
	ROLE_CAUSE,   /* its faults, its causes, and what else it depends on */
	ROLE_OUTPUT,  /* of a guest */
	ROLE_TITLE,   /* of the lines of the next three roles */
	ROLE_MESSAGE, /* between nodes */
	ROLE_MISSING, /* a message of the run without faults */
	ROLE_WAIT,    /* a thread at the end of the run */
	ROLE_HINT,
	ROLE_PAGE,  /* the text is a path */
	ROLE_DEBUG, /* the text is a command */
	ROLE_KEEP,  /* likewise */
};

/* In the order in which lines get room on a screen. */
enum line_rank {
	RANK_ALWAYS, /* even without room */
	RANK_CAUSE,
	RANK_HIT,
	RANK_EXCEPTION,
	RANK_DECIDING,
	RANK_SYMPTOM,
	RANK_MORE_CAUSE,
	RANK_UNUSUAL,
	RANK_REACTION,
	RANK_CONTEXT,
	RANK_ROUTINE,
	RANK_NEVER
};

struct find_line {
	enum line_role role;
	enum line_rank rank;
	bool is_deep;      /* it belongs to the line before it, or keeps its columns */
	bool is_kept;      /* scripts read it, so a screen has it even without room */
	bool notes_matter; /* so they take a row of their own where the line is cut */
	char *text;        /* escaped for a terminal, without indentation */
	size_t follows;    /* it is not shown without the line that is so many before it; 0: there is none */
	size_t notes_at;   /* where the notes of a message begin in the text; 0: it has none */
};

struct find_lines {
	struct find_line *v;
	size_t n;
};

/* Escapes the text. The result is valid until the next line is added. */
struct find_line *find_lines_add(struct find_lines *l, enum line_role role, enum line_rank rank, const char *text);
/* Adds a line of ROLE_CAUSE. As in a cause's sentences, two blanks at its start make it deep. */
void find_say(struct find_lines *l, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* The same for each line of the text, which may be NULL, after `indent` blanks. */
void find_say_each(struct find_lines *l, const char *text, size_t indent);
void find_lines_copy(struct find_lines *to, const struct find_lines *from);
void find_lines_clear(struct find_lines *l);

/* Appends all lines, indented. */
void find_lines_text(const struct find_lines *l, struct buf *out);
void find_lines_print(const struct find_lines *l, FILE *out);
/* The same, but of a find with a page only what fits a screen. The lines keep their order. */
void find_lines_fit(const struct find_lines *l, size_t columns, size_t rows, struct buf *out);

#endif

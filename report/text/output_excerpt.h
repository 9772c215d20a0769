/* The few lines of a run's output that matter for its failure. */
#ifndef REPORT_TEXT_OUTPUT_EXCERPT_H
#define REPORT_TEXT_OUTPUT_EXCERPT_H

#include "base/buf.h"
#include "run/spool.h"

#include <jansson.h>

struct output_excerpt {
	const char *node;      /* that failed; NULL if no node's last lines matter */
	const json_t *symptom; /* the lines that it quotes take the place of the node's last lines; may be NULL */
	int64_t fault_ns;      /* of the first fault; negative: there is none */
	int64_t until_ns;      /* later lines are left out, and so are all before fault_ns; 0: none are */
	const json_t *clients; /* programs of a scenario, which only say that the fault has hit them; may be NULL */
	const json_t *conversation; /* without a fault: adds the last lines of this excerpt's nodes; may be NULL */
	bool adds_unusual;          /* see unusual_output.h */
	const json_t *usual;        /* what a run without faults prints; may be NULL */
	int64_t test_end_ns;        /* when the failed test was over; 0: not known */
	bool adds_driver;           /* its last lines, whichever node has failed */
};

enum output_reason {
	OUTPUT_LAST,   /* a node's last lines, or the main ones of the symptom */
	OUTPUT_DETAIL, /* the symptom's other lines */
	OUTPUT_RARE,
	OUTPUT_ERROR, /* a line of that level which only the failed run has printed */
	OUTPUT_EXCEPTION,
};

typedef void output_excerpt_visitor(void *ctx, const struct spool_line *line, enum output_reason reason);

/*
 * Calls visit() for each line of guests' output that *x selects from the file `spool`, in their order. A file with only
 * those lines gives the same selection.
 */
void output_excerpt_each(const struct output_excerpt *x, int spool, output_excerpt_visitor *visit, void *ctx);
/*
 * Like output_excerpt_each(), for the output in a run directory's trace. Without a trace it visits only the symptom's
 * lines, with negative times.
 */
void output_excerpt_of_dir(const struct output_excerpt *x, const char *dir, output_excerpt_visitor *visit, void *ctx);
/* Appends "1.500000s db | text", escaped for a terminal. */
void output_excerpt_format(const struct spool_line *line, struct buf *out);

#endif

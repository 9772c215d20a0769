/* Records which faults a hunt has aimed at each request, and the longest outage of each dependency. */
#ifndef REPORT_PASS_REQUESTS_H
#define REPORT_PASS_REQUESTS_H

#include "base/strvec.h"
#include "run/observed.h"

enum request_fault {
	REQUEST_LATE,
	REQUEST_LOST,
	REQUEST_REPLY_LOST,
	REQUEST_CUT,
	REQUEST_ERROR,
	REQUEST_TWICE,
	REQUEST_SILENCE,
	REQUEST_CRASH,
	REQUEST_RETRIES,
	REQUEST_LONG_SILENCE,
	REQUEST_LONG_OUTAGE,
	REQUEST_DATA_LOST,
	REQUEST_FAULTS,
};

struct request_cell {
	bool is_possible; /* with this protocol and these options */
	uint64_t passed, failed, last_run;
};

struct request_row {
	char client[64], server[64], name[64];
	bool writes;
	bool is_rest;   /* it stands for all requests without a name */
	bool may_write; /* although `writes` is false, because no decoder has read it */
	struct request_cell cell[REQUEST_FAULTS];
};

/*
 * The table of requests against faults; all zero is empty. The rows of a link are adjacent, and its writes come first.
 */
struct request_table {
	struct request_row *v;
	size_t n;
};

struct outages {
	struct outage {
		char node[64];
		int64_t ns;
	} v[OBSERVED_NODES_MAX];
	size_t n;
};

/*
 * Returns the row with the same link, name and `writes` as *like, and adds a copy of *like if there is none. The
 * pointer is valid until the next call.
 */
struct request_row *requests_row(struct request_table *t, const struct request_row *like);
/*
 * Counts a run as passed or failed in a cell of the table of requests, which stands for one fault at one sort of
 * request. A run counts once, however many such messages it has hit. The run's number `run` must not be 0.
 */
void request_cell_count(struct request_cell *cell, uint64_t run, bool passed);
/*
 * Adds a line such as "POST /charges (worker to provider): lost, error" for each writing request, with the possible
 * faults under which no run has passed. Fully tested requests are skipped, and the least tested come first.
 */
void requests_untested_writes(const struct request_table *t, struct strvec *out);
/*
 * Appends which share of the possible faults at writes some run has passed, such as "12 of 40 faults at 5 write
 * requests were tested (30%)". Appends nothing if no write can get a fault.
 */
void requests_text_share(const struct request_table *t, struct buf *out);
/* Names the links whose writes simrun cannot recognise. Appends one printable line without its newline, or nothing. */
void requests_text_unknown_writes(const struct request_table *t, struct buf *out);
/* Appends the page's section with the table of requests and the outages, or nothing if both are empty. */
void requests_html(const struct request_table *t, const struct outages *outages, struct buf *out);

/* Records the longest outage of each dependency in a run that has passed. */
void outages_add(struct outages *all, const struct observed *run);
bool outages_has_dependency(const struct outages *all, const char *node);
/* Appends `before` and the longest outage of each dependency as printable text, or nothing if there is no dependency.
 */
void outages_text(const struct outages *all, const char *before, struct buf *out);

#endif

/*
 * The rule that tells likely finds from those that are only possible. Every test with a timeout fails on some machine,
 * so a find counts as likely only if the project's own runs have what it needs. docs/guides/flaky.md states the rule.
 */
#ifndef HUNT_LIKELY_LIKELIHOOD_H
#define HUNT_LIKELY_LIKELIHOOD_H

#include "search/triage/find.h"

enum {
	LIKELY_DELAY_NS = 30000000,
	LIKELY_REPLY_NS = 100000000, /* real servers are often that late */
};

/* The likeliest is first. */
enum likelihood {
	LIKELIHOOD_LIKELY,
	LIKELIHOOD_UNDECIDED, /* its run has more than a likely find may need, and no run has shown that it needs that
			       */
	LIKELIHOOD_POSSIBLE,
	LIKELIHOODS,
};

/* What keeps a find from being likely. */
enum obstacle { OBSTACLE_NONE, OBSTACLE_DELAY, OBSTACLE_REPLY, OBSTACLE_ORDER, OBSTACLE_OUTAGE, OBSTACLE_NO_VERDICT };

/* What the rule needs to know of a test. */
struct likely_limits {
	int64_t max_stall_ns;
	bool failed_natively; /* -failed names it */
};

/* For a hunt of one test. */
struct likely_search {
	struct likely_limits limits;
	bool begins_short; /* its first stalls are those of a likely find, for the timeouts that these exceed */
	bool knows_margin; /* the test has a possible find with a stall, so most stalls are short */
	bool margin_is_shrunk, suspects_wait; /* that find is shrunk; other tests have yet to get a hunt */
	const struct failure_report *report;  /* of -failed; or NULL */
};

/* The longest delays with which a find is likely. */
struct likely_delays {
	int64_t delay_ns, reply_ns;
	int64_t stall_ns; /* the one of the two that applies to its stall */
};

struct rating {
	enum likelihood likelihood;
	enum obstacle obstacle;
	int64_t delay_ns; /* that exceeds `limit_ns`; without such a delay, the find's longest */
	int64_t limit_ns;
};

struct likely_delays likely_delays(const struct find *find, struct likely_limits limits);
/* For a find that fails a hunt. */
struct rating rate_find(const struct find *find, struct likely_limits limits);
/* Appends an indented line that says why the find is not likely. */
void rating_describe(struct rating rating, struct find_lines *out);
/* As in -json. */
const char *likelihood_key(enum likelihood likelihood);

#endif

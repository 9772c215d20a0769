/*
 * The rule that tells likely finds from those that are only possible. Every test with a timeout fails on some machine,
 * so a find counts as likely only if the project's own runs have what it needs. docs/guides/flaky.md states the rule.
 */
#ifndef SEARCH_EXPLAIN_LIKELY_LIKELIHOOD_H
#define SEARCH_EXPLAIN_LIKELY_LIKELIHOOD_H

#include "search/explain/finds/find.h"

enum {
	LIKELY_DELAY_NS = 30000000,
	LIKELY_REPLY_NS = 100000000, /* real servers are often that late */
};

/* How likely a project's own runs are to show a find, from the most likely to the least. */
enum likelihood {
	LIKELIHOOD_LIKELY,
	LIKELIHOOD_UNDECIDED, /* the run exceeds the limits of a likely find, but may not need to */
	LIKELIHOOD_POSSIBLE,
	LIKELIHOODS,
};

/* The demand that keeps a find from being likely. */
enum obstacle {
	OBSTACLE_NONE,
	OBSTACLE_DELAY,
	OBSTACLE_REPLY,
	OBSTACLE_ORDER,
	OBSTACLE_OUTAGE,
	OBSTACLE_MIDNIGHT,
	OBSTACLE_NO_VERDICT
};

/* The properties of a test that decide which delays count as likely. */
struct likely_limits {
	int64_t max_stall_ns;
	bool failed_natively; /* -failed names the test, so it has failed in a real run */
};

/* What simrun flaky tells the hunt of one test, so that the hunt can look for likely finds. */
struct likely_search {
	struct likely_limits limits;
	bool begins_short; /* the hunt begins with the short stalls of a likely find, which may exceed short timeouts */
	bool knows_margin; /* the test already has a find that needs a long stall, so most further stalls are short */
	bool margin_is_shrunk, suspects_wait; /* that find is shrunk; other tests have yet to get a hunt */
	const struct failure_report *report;  /* the failure that -failed reports for the test, or NULL */
};

/* The longest delays with which a find is likely. */
struct likely_delays {
	int64_t delay_ns, reply_ns;
	int64_t stall_ns; /* whichever of those two limits applies to the find's stall */
};

struct rating {
	enum likelihood likelihood;
	enum obstacle obstacle;
	int64_t delay_ns; /* the delay that exceeds `limit_ns`, or else the find's longest delay */
	int64_t limit_ns;
};

struct likely_delays likely_delays(const struct find *find, struct likely_limits limits);
/*
 * Rates how likely the find is to occur in the test's native runs, and returns that with what speaks against it, such
 * as a long delay or an outage. The rating is meaningful only for a find that fails the command.
 */
struct rating rate_find(const struct find *find, struct likely_limits limits);
/*
 * Appends an indented line that says why the find is not rated as likely to occur in the test's native runs, if there
 * is such a reason.
 */
void rating_describe(struct rating rating, struct find_lines *out);
/* Returns the name of the likelihood in -json. */
const char *likelihood_key(enum likelihood likelihood);

#endif

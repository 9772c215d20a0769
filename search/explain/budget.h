/*
 * How a hunt divides its cost between searching and explaining. There is one account, in which explaining gets as much
 * as the search. These functions know neither the time nor the hunt's limits, so a hunt with one job and -runs repeats.
 */
#ifndef SEARCH_EXPLAIN_BUDGET_H
#define SEARCH_EXPLAIN_BUDGET_H

#include <stdint.h>

/* The state of the account. All costs are those of run_cost_us(). */
struct balance {
	uint64_t search_us, explaining_us;
	uint64_t usual_us; /* the mean cost of the search's passing runs */
};

enum urgency {
	/* The work decides whether a failure counts, or it needs no run. It never waits for the account. */
	URGENCY_DECIDES,
	/* No find can have caused the failure. It gets an advance, because the search can avoid only a known cause. */
	URGENCY_NEW,
	URGENCY_SPARE, /* the failure is unclear, or an earlier find may have caused it */
};

/* What the explanation of one failed run asks of the account. */
struct claim {
	enum urgency urgency;
	uint64_t run_us;    /* the expected cost of each of its runs */
	uint64_t runs_left; /* an estimate */
	bool has_begun;
	bool has_turn; /* nothing else has been chosen since its last run */
};

/* Returns whether `a` gets its next run before `b`. Of two that are equally urgent, the one nearer its end does. */
bool budget_goes_before(struct claim a, struct claim b);
/* Returns whether `later` is so much cheaper than an earlier failure with its symptom that it need not wait for that.
 */
bool budget_overtakes(struct claim later, struct claim earlier);
/*
 * Returns whether the account pays for the claim's next run. An explanation begins or resumes only for several runs in
 * a row. It begins on the advance only if that pays for most of it.
 */
bool budget_affords(struct balance b, struct claim c);
/* Returns whether explaining has cost less than the search. Runs that only assign failures more exactly need that. */
bool budget_has_surplus(struct balance b);
/* Returns whether a run may be made that only polishes, or that tries a remedy on more neighbours than it needs. */
bool budget_may_polish(struct balance b, bool search_goes_on);
/* Returns the time after its start at which a hunt with this -for stops explaining failures. */
int64_t budget_deadline_ms(int64_t for_ms);

#endif

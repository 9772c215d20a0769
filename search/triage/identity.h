/*
 * Answers the question "is this the same failure?" for every command. The caller derives an identity from each of the
 * two finds or pins, and identity_compare() applies one table of rules, in which each command has a column. The
 * columns differ because a wrong "same" hides a bug in a hunt, but only causes a false alarm in a retest.
 * docs/reference/same-failure.md shows the table.
 *
 * The comparison makes no run, and most failed runs of a hunt never reach it: a run that fits a find (triage_fits() in
 * fit.h) or that a pin accepts (known.h) joins it without being shrunk. CONTRIBUTING.md says how to add a rule.
 */
#ifndef SEARCH_TRIAGE_IDENTITY_H
#define SEARCH_TRIAGE_IDENTITY_H

#include "search/triage/find.h"
#include "search/triage/likely/likelihood.h"

/* What the rules may know about a find or a pin. It only borrows what it points to. */
struct identity {
	const struct failure *failure; /* for a pin, the stored one; NULL if a retest compares only causes */
	const json_t *other_tests;     /* the keys of the other tests that fail in a pinned run; may be NULL */
	const struct causes *causes;
	const struct find *find; /* has the faults, the harm and the groups; NULL in a retest, which needs none */

	/* The caller adds these where its column needs them. */
	const struct run_config *cfg; /* -known: the options of the later failure's run */
	const json_t *switches;       /* retest: the context switches of the pinned run */
	struct {
		struct rating rating;
		bool is_reported;        /* it is the failure that -failed looks for */
		bool repeats_unreported; /* it is another failure, and an earlier find has its assertion */
		bool is_unisolated;      /* its run contains other tests too */
	} flaky;
};

/* The columns of the table. Each comment names the earlier and the later identity. */
enum identity_column {
	IDENTITY_HUNT,        /* two finds of one hunt */
	IDENTITY_KNOWN,       /* a pin of -known, and a find of a hunt */
	IDENTITY_RETEST,      /* the stored run, and a failure of the retest */
	IDENTITY_FLAKY,       /* two finds of one test, from different rounds of simrun flaky */
	IDENTITY_FLAKY_KNOWN, /* a pin of -known, and a failure that simrun flaky saw outside that test's own hunt */
	IDENTITY_MERGE,       /* two finds of the shards of one hunt */
	IDENTITY_COLUMNS,
};

enum sameness {
	SAMENESS_SKIP, /* only in the table: this column does not use the rule */
	SAMENESS_DIFFERENT,
	SAMENESS_SAME,
	SAMENESS_REPLACES, /* the same, and the later find should replace the earlier one if it is shrunk */
};

/* One row of the table: a condition, and the answer that it gives in each column. */
struct identity_rule {
	bool (*holds)(const struct identity *earlier, const struct identity *later);
	enum sameness answers[IDENTITY_COLUMNS];
};

/* The table, for tests. Its last row always holds, and has an answer in every column. */
extern const struct identity_rule identity_rules[];
extern const size_t identity_rule_count;

/*
 * Returns the facts about a find, or about a pin that -known has read as a find, that identity_compare() needs to tell
 * whether two failures are the same.
 */
struct identity identity_of(const struct find *find);
/* Returns whether `failure` has the pin's symptom, or is the failure of another test that the pin lists. */
bool identity_has_symptom(const struct identity *pin, const struct failure *failure);
/*
 * Returns whether the two failures are the same, by the rules of the command that `column` stands for. The first of its
 * rules in identity_rules[] that holds decides. It never returns SAMENESS_SKIP.
 */
enum sameness identity_compare(enum identity_column column, struct identity earlier, struct identity later);

#endif

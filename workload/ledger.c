#include "workload/ledger.h"

#include "base/array.h"
#include "base/err.h"
#include "base/mem.h"

#include <stdlib.h>

/* The problem is a subset sum. This decides it for at least 17 unknown transfers. */
enum { STEPS_MAX = 1 << 19 };

enum choice { UNDECIDED, OMITTED, APPLIED, CHOICES };

/* What an account's change can still be. */
struct range {
	int64_t least, most;
};

void ledger_init(struct ledger *l, size_t accounts)
{
	*l = (struct ledger){.accounts = accounts, .change = xnewn(int64_t, accounts + 1)};
}

void ledger_clear(struct ledger *l)
{
	free(l->change);
	free(l->unknown);
}

void ledger_add(struct ledger *l, struct transfer transfer, bool acknowledged)
{
	ENSURE((size_t)transfer.from < l->accounts && (size_t)transfer.to < l->accounts);
	if (acknowledged) {
		l->change[transfer.from] -= transfer.amount;
		l->change[transfer.to] += transfer.amount;
	} else {
		ARRAY_APPEND(l->unknown, l->nunknown, transfer);
	}
}

/* Adds the transfer to the ranges, or with a `sign` of -1 takes it out again. */
static void book(struct range *ranges, const struct transfer *t, enum choice choice, int sign)
{
	const int64_t least = choice == APPLIED ? sign * t->amount : 0, most = choice == OMITTED ? 0 : sign * t->amount;

	ranges[t->from].least -= most;
	ranges[t->from].most -= least;
	ranges[t->to].least += least;
	ranges[t->to].most += most;
}

static bool contains(struct range range, int64_t change)
{
	return range.least <= change && change <= range.most;
}

/* A depth-first search, which backtracks when an account's change leaves its range. */
static bool no_choice_fits(const struct ledger *l, struct range *ranges, const int64_t *change)
{
	enum choice *choices = xnewn(enum choice, l->nunknown + 1);
	ptrdiff_t at = 0;

	for (unsigned step = 0; step < STEPS_MAX && at >= 0 && (size_t)at < l->nunknown; step++) {
		const struct transfer *t = &l->unknown[at];

		book(ranges, t, choices[at], -1);
		choices[at] = (choices[at] + 1) % CHOICES;
		book(ranges, t, choices[at], 1);
		if (choices[at] == UNDECIDED)
			at--;
		else if (contains(ranges[t->from], change[t->from]) && contains(ranges[t->to], change[t->to]))
			at++;
	}
	free(choices);
	return at < 0;
}

bool ledger_refutes(const struct ledger *l, const int64_t *change)
{
	struct range *ranges = xnewn(struct range, l->accounts + 1);
	bool refuted = false;

	for (size_t i = 0; i < l->accounts; i++)
		ranges[i] = (struct range){l->change[i], l->change[i]};
	for (size_t i = 0; i < l->nunknown; i++)
		book(ranges, &l->unknown[i], UNDECIDED, 1);
	for (size_t i = 0; i < l->accounts; i++)
		refuted |= !contains(ranges[i], change[i]);
	refuted = refuted || no_choice_fits(l, ranges, change);
	free(ranges);
	return refuted;
}

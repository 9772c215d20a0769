#include "search/explain/budget.h"

#include "base/mem.h"

static uint64_t remaining_us(struct claim c)
{
	return c.run_us * c.runs_left;
}

bool budget_goes_before(struct claim a, struct claim b)
{
	return a.urgency != b.urgency ? a.urgency < b.urgency : remaining_us(a) < remaining_us(b);
}

bool budget_overtakes(struct claim later, struct claim earlier)
{
	constexpr uint64_t CHEAPER_FACTOR = 4;

	return remaining_us(later) * CHEAPER_FACTOR < remaining_us(earlier);
}

/*
 * Returns by how much a new failure may overdraw the account. That pays for a whole explanation if runs are cheap. With
 * expensive runs it pays only for a few, because the search would otherwise lose most of a short hunt. A failure whose
 * runs cost several usual ones gets no advance, since the search can do much more with that.
 */
static uint64_t advance_us(struct balance b, struct claim c)
{
	constexpr uint64_t ADVANCE_RUNS = 120;
	constexpr uint64_t ADVANCE_MAX_US = 10000000;
	constexpr uint64_t COSTLY_FACTOR = 3;

	return c.run_us > COSTLY_FACTOR * b.usual_us ? 0 : MIN(ADVANCE_RUNS * b.usual_us, ADVANCE_MAX_US);
}

bool budget_affords(struct balance b, struct claim c)
{
	/* Runs of the search that came between all of its own would evict its snapshots. */
	const uint64_t runs = c.has_turn ? 1 : 8;
	/* A costly failure would spend the advance without a result, and the search may meet it in a cheaper run. */
	const uint64_t advanced_runs = c.has_begun ? runs : MAX(c.runs_left * 2 / 3, 2 * runs);

	if (c.urgency == URGENCY_DECIDES || b.explaining_us + runs * c.run_us <= b.search_us)
		return true;
	return c.urgency == URGENCY_NEW && b.explaining_us + advanced_runs * c.run_us <= b.search_us + advance_us(b, c);
}

bool budget_has_surplus(struct balance b)
{
	return b.explaining_us < b.search_us;
}

/*
 * Polishing delays a find and does not change its cause. So it needs a large surplus, unless all explaining so far has
 * taken so little that nobody waits for it.
 */
bool budget_may_polish(struct balance b, bool search_goes_on)
{
	constexpr uint64_t UNNOTICED_US = 1000000;
	constexpr uint64_t SURPLUS_FACTOR = 4;

	return (search_goes_on && b.explaining_us < UNNOTICED_US) || b.explaining_us * SURPLUS_FACTOR < b.search_us;
}

int64_t budget_deadline_ms(int64_t for_ms)
{
	enum { OVERTIME_PARTS = 4, OVERTIME_MIN_MS = 60000 };

	return for_ms + MAX(for_ms / OVERTIME_PARTS, (int64_t)OVERTIME_MIN_MS);
}

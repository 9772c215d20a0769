/* How a hunt divides its cost between searching and explaining, and the order in which its finds are listed. */
#include "base/mem.h"
#include "search/explain/budget.h"
#include "search/explain/finds/finds.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

enum { MS = 1000, SECOND = 1000 * MS };

/* Returns how many runs in a row the account pays for. */
static unsigned runs_paid(struct balance b, struct claim c)
{
	unsigned runs = 0;

	c.runs_left = 30;
	for (; budget_affords(b, c); runs++) {
		b.explaining_us += c.run_us;
		c.has_begun = c.has_turn = true;
	}
	return runs;
}

static void a_new_failure_gets_an_advance(void **state)
{
	const struct balance cheap = {.usual_us = 20 * MS}, costly = {.search_us = 12 * SECOND, .usual_us = SECOND};

	assert_int_equal(runs_paid(cheap, (struct claim){.urgency = URGENCY_NEW, .run_us = 20 * MS}), 120);
	assert_int_equal(runs_paid(cheap, (struct claim){.urgency = URGENCY_SPARE, .run_us = 20 * MS}), 0);
	assert_int_equal(runs_paid(cheap, (struct claim){.urgency = URGENCY_NEW, .run_us = 70 * MS}), 0);
	assert_int_equal(runs_paid(costly, (struct claim){.urgency = URGENCY_NEW, .run_us = SECOND}), 22);
	assert_true(budget_affords(cheap, (struct claim){.urgency = URGENCY_DECIDES, .run_us = SECOND}));
}

/* An explanation that never ends leaves the search half of the cost, in turns of several runs. */
static void the_search_keeps_its_share(void **state)
{
	struct balance b = {.usual_us = 2 * SECOND};
	struct claim c = {.urgency = URGENCY_NEW, .run_us = 3 * SECOND, .runs_left = 30};
	unsigned turns = 0;

	while (b.search_us + b.explaining_us < 600 * SECOND) {
		const bool had_turn = c.has_turn;

		c.has_turn = budget_affords(b, c);
		c.has_begun |= c.has_turn;
		turns += c.has_turn && !had_turn;
		*(c.has_turn ? &b.explaining_us : &b.search_us) += c.has_turn ? c.run_us : b.usual_us;
	}
	assert_in_range(b.search_us, 290 * SECOND, 315 * SECOND);
	assert_in_range(turns, 5, 13);
}

static void the_cheaper_explanation_goes_first(void **state)
{
	const struct claim usual = {.urgency = URGENCY_NEW, .run_us = 20 * MS, .runs_left = 30};
	const struct claim begun = {.urgency = URGENCY_NEW, .run_us = 30 * MS, .runs_left = 10};
	const struct claim chain = {.urgency = URGENCY_NEW, .run_us = 90 * MS, .runs_left = 120};

	assert_true(budget_goes_before(begun, usual) && budget_goes_before(usual, chain));
	assert_true(budget_goes_before(chain, (struct claim){.urgency = URGENCY_SPARE, .run_us = MS, .runs_left = 1}));
	assert_true(budget_overtakes(usual, chain));
	assert_false(budget_overtakes(begun, usual));
}

static void polishing_needs_a_surplus_or_cheap_runs(void **state)
{
	assert_true(budget_may_polish((struct balance){.explaining_us = 500 * MS}, true));
	assert_false(budget_may_polish((struct balance){.explaining_us = 500 * MS}, false));
	assert_false(budget_may_polish((struct balance){.search_us = 9 * SECOND, .explaining_us = 3 * SECOND}, true));
	assert_true(budget_may_polish((struct balance){.search_us = 30 * SECOND, .explaining_us = 3 * SECOND}, false));
}

static void the_overtime_is_a_quarter_or_a_minute(void **state)
{
	assert_int_equal(budget_deadline_ms(1000), 61000);
	assert_int_equal(budget_deadline_ms(480000), 600000);
}

static struct find *add(struct finds *f, const char *text, struct find like)
{
	struct find *find = finds_append(f, xnew(struct find));

	*find = like;
	find->record.failure = (struct failure){.node = xstrdup(""), .text = xstrdup(text)};
	find->record.dir = xstrdup("/nonexistent");
	return find;
}

static void add_series(struct finds *f)
{
	struct find *find = add(f, "series", (struct find){.record.shrunk = true});

	assert_int_equal(plan_add_text(&find->record.plan, "stop:node=db,call=write", &(struct err){0}), 0);
	find->record.plan.v[0].outcome = (struct fault_outcome){.fired = true, .applied = 12};
	find_explain(find);
}

static void explained_finds_come_first(void **state)
{
	static const char *const order[] = {"explained", "series", "cut short", "unshrunk", "posix"};
	struct run_options o = {0};
	struct reporter r = {.o = &o};
	struct finds f = {0};
	struct find *posix = add(&f, "posix", (struct find){.record.shrunk = true});

	posix->record.causes = (struct causes){.v = xnew(struct cause), .n = 1};
	posix->record.causes.v->needs_posix = true;
	add(&f, "unshrunk", (struct find){.harm = HARM_MILD});
	add(&f, "cut short", (struct find){.record.shrunk = true, .record.cut_short = true, .harm = HARM_CRASH});
	add_series(&f);
	add(&f, "explained", (struct find){.record.shrunk = true, .harm = HARM_DISK});
	finds_report(&f, &r);
	assert_int_equal(r.document.nfinds, ARRAY_LEN(order));
	for (size_t i = 0; i < ARRAY_LEN(order); i++)
		assert_non_null(strstr(r.document.finds[i].heading, order[i]));
	document_clear(&r.document);
	finds_clear(&f);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_new_failure_gets_an_advance),
		cmocka_unit_test(the_search_keeps_its_share),
		cmocka_unit_test(the_cheaper_explanation_goes_first),
		cmocka_unit_test(polishing_needs_a_surplus_or_cheap_runs),
		cmocka_unit_test(the_overtime_is_a_quarter_or_a_minute),
		cmocka_unit_test(explained_finds_come_first),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* How finds share the time of a hunt, and the order in which they are listed. */
#include "base/mem.h"
#include "search/triage/budget.h"
#include "search/triage/finds.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

/* For a failure at 20 s of a minute, whose runs take a second. */
static unsigned runs_allowed(struct explaining x)
{
	x.for_ms = 60000;
	x.began_ms = x.began_ms ? x.began_ms : 20000;
	for (; budget_may_explain(&x); x.runs++)
		x.spent_ms += 1000;
	return (unsigned)x.runs;
}

#define RUNS(...) runs_allowed((struct explaining){__VA_ARGS__})

static void finds_share_the_time(void **state)
{
	assert_int_equal(RUNS(.is_first = true, .holds_search = true), 40);
	assert_int_equal(RUNS(.is_first = true, .waiting = 1), 20);
	assert_int_equal(RUNS(.is_first = true, .needs_posix = true), 40);
	assert_int_equal(RUNS(.is_first = true, .needs_posix = true, .holds_search = true), 20);
	assert_int_equal(RUNS(.is_first = true, .needs_posix = true, .waiting = 1), 8);
	assert_int_equal(RUNS(.is_first = true, .began_ms = 61000), 8);
	assert_int_equal(RUNS(.began_ms = 61000), 0);
	assert_true(budget_may_polish(&(struct explaining){.for_ms = 60000}));
	assert_false(budget_may_polish(&(struct explaining){.for_ms = 60000, .waiting = 1}));
}

static void time_does_not_matter_without_a_limit(void **state)
{
	const struct explaining x = {.spent_ms = INT32_MAX, .runs = 99, .waiting = 3};

	assert_true(budget_may_explain(&x) && budget_may_polish(&x));
}

#define WAITS(...) budget_postpones_explaining(&(struct explaining){.for_ms = 60000, __VA_ARGS__})

static void a_costly_chain_waits_for_the_search(void **state)
{
	assert_true(WAITS(.holds_search = true, .chain_calls = 50000));
	assert_false(WAITS(.holds_search = true, .chain_calls = 5000));
	assert_false(WAITS(.holds_search = true, .chain_calls = 50000, .began_ms = 41000));
	assert_false(WAITS(.holds_search = true, .chain_calls = 50000, .may_overrun = true));
	assert_true(WAITS(.holds_search = true, .chain_calls = 50000, .chain_ms = 500));
	assert_false(WAITS(.holds_search = true, .chain_calls = 50000, .chain_ms = 1500));
	assert_false(WAITS(.chain_calls = 50000));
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
		cmocka_unit_test(finds_share_the_time),
		cmocka_unit_test(time_does_not_matter_without_a_limit),
		cmocka_unit_test(a_costly_chain_waits_for_the_search),
		cmocka_unit_test(the_overtime_is_a_quarter_or_a_minute),
		cmocka_unit_test(explained_finds_come_first),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

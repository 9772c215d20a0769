/* Which find a failed run belongs to. A made-up program answers the further runs, in place of explain/runs.c. */
#include "base/mem.h"
#include "search/hunt/recipe.h"
#include "search/explain/runs.h"
#include "store/pin/recorded_failure.h"
#include "symptom/symptom.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

enum outcome_of_row { SAME, OTHER };

/*
 * A failure is written as its symptom and its faults, with ';' between them. The program fails if the plan has the
 * fault with the id "bug", and always if the failure has no such fault. The id "edge" is like it, but only after its
 * syscall. The program has no message or file with the word "gone".
 */
struct row {
	const char *name, *first, *second;
	enum outcome_of_row expected;
};

#define LATE "lost;late-message:for=2s,id=bug,data="
#define CRASH "lost;crash:node=db,downtime=1s,"
#define ERROR "lost;disk-error:id=bug,call=write,"

static const struct row after_a_find[] = {
	{"other numbers", "key 1 is lost", "key 22 is lost", SAME},
	{"another symptom", "lost", "stale", OTHER},
	{"another time", CRASH "id=bug,at=1s", CRASH "id=bug,at=2s", SAME},
	{"another family", CRASH "id=bug,at=1s", ERROR "path=log", OTHER},
	{"a needless fault of another family", CRASH "id=bug,at=1s", CRASH "id=bug,at=2s;disk-error:call=write", SAME},
	{"a milder cause", CRASH "id=bug,at=1s", "lost;pause:id=bug,node=db,at=1s,for=1ms", OTHER},
	{"a milder cause behind a crash", CRASH "id=bug,at=1s", CRASH "at=2s;pause:id=bug,node=db,at=1s,for=1ms",
	 OTHER},
	{"another message", LATE "INCR.*mails", LATE "INCR.*charges", SAME},
};

static const struct row after_a_pin[] = {
	{"no faults", "key 1 is lost", "key 22 is lost", SAME},
	{"another symptom", "lost", "stale", OTHER},
	{"a needless crash", CRASH "id=bug,at=1s", CRASH "at=1s", OTHER},
	{"a foreign fault", CRASH "id=bug,at=1s", ERROR "path=log;crash:node=db,at=1s", OTHER},
	{"another message", LATE "INCR.*mails", LATE "INCR.*charges", OTHER},
	{"the pinned message is needless", LATE "mails", LATE "charges;late-message:for=2s,data=mails", OTHER},
	{"the other message is needless", LATE "mails", LATE "mails;late-message:for=2s,data=charges", SAME},
	{"more words", LATE "^UPDATE accounts", LATE "UPDATE.*accounts.*SET", SAME},
	{"other ids", LATE "GET /cart/17/a3f9", LATE "GET /cart/4/77c1", SAME},
	{"classes of characters", LATE "GET\\s[a-z]* cart", LATE "GET.*old.*cart", SAME},
	{"alternatives", LATE "PUT|POST", LATE "POST.*cart", SAME},
	{"another replica", LATE "VOTE.*east,on=east,when=2", LATE "VOTE.*west,on=west,when=5", SAME},
	{"a message with its receiver's name", LATE "POST.*orders,peer=orders", LATE "POST.*users,peer=users", OTHER},
	{"a fault without a site", LATE "mails", "lost;pause:id=bug,node=db,at=1s,for=2s", SAME},
	{"the pinned message is gone", LATE "gone", "lost;pause:id=bug,node=db,at=1s,for=2s", OTHER},
	{"a pin without a site", "lost;pause:id=bug,node=db,at=1s,for=2s", LATE "mails", SAME},
	{"another file", ERROR "path=*.wal", ERROR "path=*.sst", OTHER},
	{"a wildcard within a word", ERROR "path=tmp*", ERROR "path=data/tmpqzkw_xhv", SAME},
	{"a replica's file", ERROR "node=east,path=a/east-01.wal", ERROR "node=west,path=b/west-[0-9]*.wal", SAME},
	{"a crash at another message", CRASH "id=bug,data=mails", CRASH "id=bug,data=charges", SAME},
	{"two windows", CRASH "id=edge,call=write,path=a,after", CRASH "id=edge,call=write,path=b,after", OTHER},
	{"a run inside the window", CRASH "id=edge,call=write,path=a,after", CRASH "id=bug,call=write,path=b,after",
	 SAME},
	{"a pin inside the window", CRASH "id=bug,call=write,path=a,after", CRASH "id=edge,call=write,path=b,after",
	 SAME},
};

/* ---- the program ---- */

static const char *current; /* the failure that is examined */
static unsigned shrinks;

static bool is_needed(const struct fault_spec *f)
{
	return !strcmp(f->id, "bug") || (!strcmp(f->id, "edge") && f->after);
}

static struct run_result run_with(const struct plan *given)
{
	struct symptom symptom = {.source = SYMPTOM_LAST_LINE};
	struct run_result res = {.cls = strstr(current, "id=") ? CLASS_PASS : CLASS_EXIT, .virtual_ns = 9000000000};
	struct plan plan;
	json_t *applied;
	char *text;

	plan_copy(&plan, given);
	plan_each(entry, &plan) {
		const bool fires = !entry->spec.trigger.text || !strstr(entry->spec.trigger.text, "gone");

		entry->outcome = (struct fault_outcome){
			.fired = fires, .first_ns = 1, .applied = fires, .without_effect = !fires};
		if (fires && is_needed(&entry->spec))
			res.cls = CLASS_EXIT;
	}
	applied = json_pack("{s:o}", "faults", plan_faults_json(&plan, true));
	text = json_dumps(applied, 0);
	buf_adds(&res.plan, text);
	if (!strcmp(current, UNDONE_READ_KEY))
		symptom = (struct symptom){.source = SYMPTOM_CHECKER, .key = UNDONE_READ_KEY};
	symptom_copy(symptom.message, strcspn(current, ";") + 1, current);
	symptoms_store(&res.symptoms, json_pack("[o]", symptom_json(&symptom, NULL)));
	free(text);
	json_decref(applied);
	plan_clear(&plan);
	return res;
}

int64_t triage_left_ms(const struct triage *tr)
{
	return INT64_MAX;
}

bool triage_search_goes_on(const struct triage *tr)
{
	return true;
}

struct balance triage_balance(const struct triage *tr)
{
	return (struct balance){.search_us = tr->en->searching.cost_us, .usual_us = 10000};
}

bool triage_affords_a_run(const struct triage *tr)
{
	return true;
}

void triage_probe(struct triage *tr, struct probe_request request, struct run_result *res)
{
	ENSURE(request.plan);
	*res = run_with(request.plan);
}

bool triage_passes(struct triage *tr, struct probe_request request)
{
	fail_msg("no row has a remedy");
	return false;
}

void triage_shrink(struct exam *x, struct find *find, const char *to)
{
	shrinks++;
	for (size_t i = find->record.plan.n; i--;)
		if (!is_needed(&find->record.plan.v[i].spec))
			plan_remove(&find->record.plan, i);
	find->record.shrunk = true;
	find_explain(find);
}

void triage_note_setup(const struct triage *tr, struct find *find, enum setup_state setup)
{
}

/* ---- the rows ---- */

static struct plan plan_of(const char *failure)
{
	struct plan plan = {0};

	for (const char *at = failure; (at = strchr(at, ';')); at++) {
		char *text = xstrndup(at + 1, strcspn(at + 1, ";"));
		struct err e = {0};

		if (plan_add_text(&plan, text, &e) < 0)
			fail_msg("%s: %s", text, e.msg);
		free(text);
	}
	return plan;
}

static void add_pin(struct triage *tr, const char *failure)
{
	struct find *find = finds_append(&tr->finds, xnew(struct find));
	char *symptom = xstrndup(failure, strcspn(failure, ";"));
	struct buf key = {0};
	json_t *record;

	buf_adds(&key, "last_line:");
	symptom_add_template(&key, symptom);
	record = json_pack("{s:s, s:s}", "class", "exit", "symptom", key.data);
	*find = (struct find){
		.record.plan = plan_of(failure), .pin = xstrdup("pin.json"), .pinned = recorded_failure_load(record)};
	find->record.failure.text = symptom;
	find_explain(find);
	json_decref(record);
	buf_clear(&key);
}

static json_t *run_options; /* of the next runs' recipes; or NULL */

/* Gives a failed run to triage. Its recipe must outlive it. */
static void queue_run(struct triage *tr, struct trial *t, struct recipe *recipe, const char *failure, uint64_t calls)
{
	*t = (struct trial){.plan = plan_of(failure), .user = recipe, .index = tr->started};
	current = failure;
	t->run = ++tr->started;
	t->res = run_with(&t->plan);
	t->res.calls = calls;
	triage_add(tr, t, "/nonexistent/run");
}

/* Examines a run of the queue at once, without a side job. */
static void examine(struct exam *x)
{
	x->tr->current = x;
	triage_examine(x);
	if (x->job)
		side_job_free(x->job);
	queue_remove(x);
}

/* Returns whether the run is known. */
static bool add_run(struct triage *tr, const char *failure)
{
	struct recipe recipe = {.options = run_options};
	struct trial t;
	bool known;

	queue_run(tr, &t, &recipe, failure, 0);
	if (tr->nexams)
		examine(tr->exams[0]);
	known = t.known;
	trial_clear(&t);
	return known;
}

static void check_rows(const struct row *rows, size_t n, bool pins_first, unsigned shrink_runs)
{
	const struct hunt_options o = {.shrink_runs = shrink_runs, .max_stall_ns = INT64_MAX, .run.keep = true};

	for (const struct row *row = rows; row < rows + n; row++) {
		struct triage tr = {.o = &o, .en = &(struct engine){0}};
		bool known;

		if (pins_first)
			add_pin(&tr, row->first);
		else
			add_run(&tr, row->first);
		known = add_run(&tr, row->second);
		if (tr.finds.n != (row->expected == SAME ? 1 : 2) || known != (pins_first && row->expected == SAME))
			fail_msg("%s: %zu finds, and the run is %s", row->name, tr.finds.n,
				 known ? "known" : "not known");
		triage_clear(&tr);
	}
}

static void runs_join_the_find_of_their_cause(void **state)
{
	check_rows(after_a_find, ARRAY_LEN(after_a_find), false, 30);
}

static void pins_accept_only_their_bug(void **state)
{
	check_rows(after_a_pin, ARRAY_LEN(after_a_pin), true, 30);
}

static void pins_do_so_without_shrinking(void **state)
{
	check_rows(after_a_pin, ARRAY_LEN(after_a_pin), true, 0);
}

/* Returns the number of the run whose turn it is, or 0 if the search goes on. */
static uint64_t chosen_run(struct triage *tr, bool is_last)
{
	return queue_choose(tr, is_last) ? tr->current->t->run : 0;
}

static void a_costly_failure_waits_for_a_cheap_one(void **state)
{
	const struct hunt_options o = {.shrink_runs = 30, .max_stall_ns = INT64_MAX, .run = {.keep = true, .jobs = 1}};
	struct triage tr = {.o = &o, .en = &(struct engine){0}};
	struct recipe recipe = {};
	struct trial costly, repeated, cheap;

	queue_run(&tr, &costly, &recipe, CRASH "id=bug,at=1s", 50000);
	queue_run(&tr, &repeated, &recipe, CRASH "id=bug,at=2s", 40000);
	assert_true(!costly.postponed && repeated.postponed);
	assert_int_equal(chosen_run(&tr, false), 0);
	queue_run(&tr, &cheap, &recipe, "stale;crash:id=bug,node=db,at=1s", 100);
	assert_int_equal(chosen_run(&tr, false), cheap.run);
	examine(tr.current);
	assert_int_equal(chosen_run(&tr, false), 0);
	assert_int_equal(chosen_run(&tr, true), costly.run); /* the search has ended */
	shrinks = 0;
	examine(tr.current);
	assert_int_equal(chosen_run(&tr, false), repeated.run); /* it needs no run */
	examine(tr.current);
	assert_true(shrinks == 1 && tr.finds.n == 2 && tr.finds.v[1]->count == 2);
	trial_clear(&costly);
	trial_clear(&repeated);
	trial_clear(&cheap);
	triage_clear(&tr);
}

static void the_cheaper_of_two_bugs_does_not_absorb_the_other(void **state)
{
	const struct hunt_options o = {.shrink_runs = 30, .max_stall_ns = INT64_MAX, .run = {.keep = true, .jobs = 1}};
	struct triage tr = {.o = &o, .en = &(struct engine){0}};
	struct recipe recipe = {};
	struct trial costly, cheap;

	/* The first run also has the fault of the second, so it would fit that find. */
	queue_run(&tr, &costly, &recipe, ERROR "path=log;crash:node=db,at=1s", 50000);
	queue_run(&tr, &cheap, &recipe, CRASH "id=bug,at=1s", 100);
	assert_int_equal(chosen_run(&tr, false), cheap.run);
	examine(tr.current);
	assert_int_equal(chosen_run(&tr, true), costly.run);
	examine(tr.current);
	assert_int_equal(tr.finds.n, 2);
	trial_clear(&costly);
	trial_clear(&cheap);
	triage_clear(&tr);
}

static void a_full_queue_holds_the_search(void **state)
{
	const struct hunt_options o = {.shrink_runs = 30, .max_stall_ns = INT64_MAX, .run = {.keep = true, .jobs = 2}};
	struct triage tr = {.o = &o, .en = &(struct engine){0}};
	struct recipe recipe = {};
	struct trial t[11];

	for (size_t i = 0; i < ARRAY_LEN(t); i++) {
		assert_false(queue_holds_search(&tr));
		queue_run(&tr, &t[i], &recipe, CRASH "id=bug,at=1s", 50000);
		assert_int_equal(chosen_run(&tr, false), i < 9 ? 0 : 1);
	}
	assert_true(queue_holds_search(&tr));
	while (chosen_run(&tr, false))
		examine(tr.current);
	assert_true(tr.finds.n == 1 && tr.finds.v[0]->count == ARRAY_LEN(t));
	for (size_t i = 0; i < ARRAY_LEN(t); i++)
		trial_clear(&t[i]);
	triage_clear(&tr);
}

static void a_remedy_that_was_not_tried_steers_no_run(void **state)
{
	for (int was_tried = 0; was_tried < 2; was_tried++) {
		struct find *find = xnew(struct find);

		causes_add(&find->record.causes, "missing-sync")->remedy = json_pack("{s:[s]}", "durable", "write:log");
		find->has_untried_remedy = !was_tried;
		find_explain(find);
		assert_int_equal(find->avoidance.remedy != NULL, was_tried);
		find_free(find);
	}
}

static void a_find_counts_the_runs_that_cannot_have_its_cause(void **state)
{
	const struct hunt_options o = {.shrink_runs = 30, .max_stall_ns = INT64_MAX, .run.keep = true};
	struct triage tr = {.o = &o, .en = &(struct engine){0}};

	add_run(&tr, ERROR "path=log");
	add_run(&tr, ERROR "path=log");
	assert_int_equal(tr.finds.v[0]->unexplained_runs, 0);
	tr.samples[0] = 100; /* no further run of the symptom is shrunk */
	add_run(&tr, "lost;power:id=bug,node=db,at=1s");
	assert_int_equal(tr.finds.n, 1);
	assert_int_equal(tr.finds.v[0]->unexplained_runs, 1);
	triage_clear(&tr);
}

static void a_long_stall_excuses_no_undone_read(void **state)
{
	const struct hunt_options o = {.max_stall_ns = 0, .run.keep = true};
	struct triage tr = {.o = &o, .en = &(struct engine){0}};

	run_options = json_pack("{s:{s:s, s:b, s:i}}", "stall", "at", "start", "stall", true, "hold_ns", 1000000000);
	assert_true(add_run(&tr, "lost"));
	assert_false(add_run(&tr, UNDONE_READ_KEY));
	json_decref(run_options);
	run_options = NULL;
	assert_false(add_run(&tr, UNDONE_READ_KEY));
	triage_clear(&tr);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(runs_join_the_find_of_their_cause),
		cmocka_unit_test(a_find_counts_the_runs_that_cannot_have_its_cause),
		cmocka_unit_test(a_long_stall_excuses_no_undone_read),
		cmocka_unit_test(pins_accept_only_their_bug),
		cmocka_unit_test(pins_do_so_without_shrinking),
		cmocka_unit_test(a_costly_failure_waits_for_a_cheap_one),
		cmocka_unit_test(the_cheaper_of_two_bugs_does_not_absorb_the_other),
		cmocka_unit_test(a_full_queue_holds_the_search),
		cmocka_unit_test(a_remedy_that_was_not_tried_steers_no_run),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* The runs that a hunt chooses for stores and clusters. Each run passes at once, with a made-up observation. */
#include "base/mem.h"
#include "run/config/vary/varied.h"
#include "run/vary/values.h"
#include "search/hunt/values/turns.h"
#include "vclock/clock.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

enum { RUNS = 400, SERVERS_MAX = 4, RICH_CLASSES = 8, VALUES = 3 };

struct system {
	unsigned servers;
	const char *faults;
	const char *pinned[3]; /* the faults of a find that is retested */
	bool exempts_n1, has_own_load;
};

static struct run_result result_of(const struct system *s, unsigned classes)
{
	struct run_result res = {.cls = CLASS_PASS, .calls = 100, .virtual_ns = 5 * NS_PER_S, .ops.ok = 9};
	struct observed_node node[1 + SERVERS_MAX] = {{.name = "driver", .peers = 2}};
	struct event_class cls[RICH_CLASSES];
	const struct observed_summary run = {.last_ns = res.virtual_ns, .nnodes = 1 + s->servers, .nclasses = classes};

	for (unsigned i = 1; i <= s->servers; i++) {
		node[i] = (struct observed_node){.program = 1, .sends = 9, .wall_reads = 9, .changes_files = true};
		node[i].kinds = s->exempts_n1 && i == 1 ? 0 : ALL_KINDS;
		node[i].peers = (2U << s->servers) - 1;
		snprintf(node[i].name, sizeof node[i].name, "n%u", i);
	}
	for (unsigned i = 0; i < classes; i++)
		cls[i] = (struct event_class){.id = 1 + i, .kind = EVENT_LINE, .node = s->servers};
	cls[0] = (struct event_class){.kind = EVENT_FILE, .node = s->servers, .call = "write", .text = "log"};
	cls[0].count = cls[0].sampled = 1;
	cls[0].sample[0] = (struct occurrence){NS_PER_S, 1};
	res.workload.clients = !s->has_own_load;
	observed_pack(&res.observed, &(struct observed){run, node, cls, {0}});
	return res;
}

/* ---- faults ---- */

/* The most nodes that one run has with such a fault at one time, and the numbers of runs. */
struct tried {
	unsigned crashed, stepped;
	unsigned long_lives;
};

static bool has_kind(const struct plan_entry *entry, const char *kind)
{
	return !strcmp(entry->spec.kind->name, kind);
}

static unsigned most_at_once(const struct plan *plan, const char *kind)
{
	unsigned most = 0;

	plan_each(first, plan) {
		unsigned nodes = 0;

		plan_each(entry, plan)
			if (has_kind(entry, kind) && entry->spec.at_ns == first->spec.at_ns &&
			    first->spec.at_ns != VCLOCK_NEVER)
				nodes |= 1U << (fault_spec_text(&entry->spec, "node")[1] - '0');
		most = MAX(most, (unsigned)__builtin_popcount(nodes));
	}
	return most;
}

static void add_plan(struct tried *tried, const struct plan *plan)
{
	tried->crashed = MAX(tried->crashed, most_at_once(plan, "crash"));
	tried->stepped = MAX(tried->stepped, most_at_once(plan, "clock-jump"));
	plan_each(entry, plan)
		tried->long_lives += has_kind(entry, "longer-load") && most_at_once(plan, "stop");
}

static struct tried hunt(struct system s)
{
	struct run_result res = result_of(&s, 1);
	struct plan find = {0};
	const struct hunt_focus focus = {.dimensions = DIMENSION_FAULTS, .find.plan = &find};
	struct hunt_options o = {.focus = *s.pinned ? &focus : NULL};
	struct tried tried = {0};
	struct search *search;

	run_options_init(&o.run);
	assert_int_equal(fault_config_add(&o.run.faults, s.faults, &(struct err){0}), 0);
	fault_config_complete(&o.run.faults);
	o.run.cfg.faults = &o.run.faults;
	for (size_t i = 0; i < ARRAY_LEN(s.pinned) && s.pinned[i]; i++)
		assert_int_equal(plan_add_text(&find, s.pinned[i], &(struct err){0}), 0);
	search = search_new(&o, 1, NULL);
	for (unsigned run = 0; run < RUNS; run++) {
		struct run_config cfg = o.run.cfg;
		struct recipe *t = search_next(search, &cfg);

		add_plan(&tried, &cfg.faults->plan);
		search_learn(search, t, &res, &(struct plan){0});
		search_release(search, t);
	}
	search_free(search);
	plan_clear(&find);
	buf_clear(&res.observed);
	run_options_clear(&o.run);
	return tried;
}

#define HUNT(n, ...) hunt((struct system){.servers = n, .faults = __VA_ARGS__})
#define CRASH(node) "crash:at=1s,id=" node ",node=" node

static void all_nodes_crash_in_place_of_a_power_loss(void **state)
{
	assert_int_equal(HUNT(4, "crash,pause").crashed, 4);
	assert_int_equal(HUNT(4, "crash,pause", .exempts_n1 = true).crashed, 3);
	assert_int_equal(HUNT(4, "crash,pause,max_down=3").crashed, 1);
	assert_int_equal(HUNT(4, "pause").crashed, 0);
}

static void a_retest_has_that_only_if_its_find_has_several_crashes(void **state)
{
	assert_int_equal(HUNT(4, "crash,pause", .pinned = {"pause:at=2s", CRASH("n1")}).crashed, 1);
	assert_int_equal(HUNT(4, "crash,pause", .pinned = {"pause:at=2s", CRASH("n1"), CRASH("n2")}).crashed, 4);
}

static void all_clocks_step_together(void **state)
{
	assert_int_equal(HUNT(4, "clock-jump").stepped, 4);
	assert_int_equal(HUNT(4, "clock-jump", .exempts_n1 = true).stepped, 3);
	assert_int_equal(HUNT(4, "clock-jump", .pinned = {"clock-jump:at=1s,by=1s"}).stepped, 1);
}

static void only_a_generated_load_gets_longer(void **state)
{
	assert_true(HUNT(1, "stop,disk-slow").long_lives);
	assert_false(HUNT(1, "stop,disk-slow", .has_own_load = true).long_lives);
	assert_false(HUNT(1, "stop,disk-slow", .pinned = {"stop:at=1s", "disk-slow:at=1s"}).long_lives);
}

/* ---- values ---- */

static unsigned number_of_values(const struct run_config *cfg)
{
	json_t *values = values_of(cfg), *value;
	unsigned number = 0;
	const char *name;

	json_object_foreach(values, name, value)
	{
		number = number * VALUES + (unsigned)(*json_string_value(value) - '0');
	}
	json_decref(values);
	return number;
}

/* Fills `order` with the combination of each run. Only that with the number `rich` has many classes of events. */
static void take_turns(const char *names, unsigned rich, unsigned order[RUNS])
{
	struct hunt_options o = {0};
	struct value_counts counts = {0};
	struct search *usual;
	struct turns *turns;

	run_options_init(&o.run);
	for (char option[] = "?=0,1,2"; (*option = *names); names++)
		assert_int_equal(varied_parse(&o.run.scenario.vary, option, &(struct err){0}), 0);
	o.run.cfg.faults = &o.run.faults;
	o.run.cfg.scenario = &o.run.scenario;
	o.run.cfg.env = (const char *[]){NULL};
	o.run.jobs = 1;
	usual = search_new(&o, 1, NULL);
	turns = turns_new(&o, 1, usual, NULL, NULL, &counts);
	for (unsigned run = 0; run < RUNS; run++) {
		struct trial t = {.cfg = o.run.cfg};
		struct search *search = turns_next(turns, 0, &t.cfg);

		order[run] = number_of_values(&t.cfg);
		t.user = search_next(search, &t.cfg);
		t.control = search_state(search) == SEARCH_WAITS;
		t.res = result_of(&(struct system){.servers = 1}, order[run] == rich ? RICH_CLASSES : 1);
		turns_learn(turns, &t);
		search_release(search, t.user);
		trial_clear(&t);
	}
	turns_free(turns);
	search_free(usual);
	value_counts_clear(&counts);
	run_options_clear(&o.run);
}

static void values_with_more_events_get_more_runs(void **state)
{
	unsigned order[RUNS], runs[VALUES] = {0};

	take_turns("A", 2, order);
	for (unsigned run = 0; run < RUNS; run++)
		runs[order[run]]++;
	assert_in_range(runs[0], RUNS / 3 - 2, RUNS / 3 + 2);
	assert_true(runs[1] > 1 && runs[2] > 4 * runs[1]);
}

/* The hunt is too short to try all combinations. An active one never waits while four others begin. */
static void a_combination_returns_before_all_are_tried(void **state)
{
	enum { ALL = VALUES * VALUES * VALUES * VALUES };
	unsigned order[RUNS], begun_at_last_run[ALL] = {0}, begun = 0, returns = 0;

	take_turns("ABCD", ALL, order);
	for (unsigned run = 0; run < RUNS; run++) {
		unsigned *last = &begun_at_last_run[order[run]];

		begun += !*last;
		returns += *last && begun - *last > 3;
		*last = begun;
	}
	assert_true(begun < ALL && returns > 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(all_nodes_crash_in_place_of_a_power_loss),
		cmocka_unit_test(a_retest_has_that_only_if_its_find_has_several_crashes),
		cmocka_unit_test(all_clocks_step_together),
		cmocka_unit_test(only_a_generated_load_gets_longer),
		cmocka_unit_test(values_with_more_events_get_more_runs),
		cmocka_unit_test(a_combination_returns_before_all_are_tried),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

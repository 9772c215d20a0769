#include "engine/threads/pick.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

static int64_t number(const json_t *j, const char *name)
{
	return json_integer_value(json_object_get(j, name));
}

/* Longer delays in all make correct programs miss their timeouts, or poll until the wall-clock limit. */
static void holds_at_a_hot_site_are_bounded(void **state)
{
	json_t *profile =
		json_loads("{\"sites\": [{\"place\": {\"at\": \"code\", \"file\": \"f\", \"address\": 1},"
			   " \"role\": \"own\", \"sharing\": \"conflict\", \"passes\": 1000, \"actors\": 1}]}",
			   0, NULL);
	struct thread_knowledge known = {0};
	struct rng rng;
	unsigned ranges = 0;

	rng_init(&rng, 1, "test");
	knowledge_add(&known, profile, (struct sighting){0});
	for (int run = 0; run < 5000; run++) {
		struct pick p = {.known = &known, .rng = &rng, .cpus = 2, .switches = json_array()};
		pick_switches(&p);
		for (size_t i = 0; i < json_array_size(p.switches); i++) {
			const json_t *one = json_array_get(p.switches, i);
			const int64_t more = number(one, "last_pass") - number(one, "pass");
			ranges += more > 0;
			assert_in_range(number(one, "hold_ns") * (more > 0 ? more + 1 : 1), 1, 100 * 1000 * 1000);
		}
		json_decref(p.switches);
	}
	assert_true(ranges > 1000 && known.sites[0]->used);
	knowledge_clear(&known);
	json_decref(profile);
}

/* Goroutines 0 and 1 start at site 0, which they pass often. Goroutine 2 starts at site 1. */
static json_t *goroutines_profile(int second_start)
{
	json_t *sites = json_array();

	for (int i = 0; i < 2; i++)
		json_array_append_new(sites, json_pack("{s:{s:s,s:s,s:i},s:s,s:s,s:i,s:i}", "place", "at", "code",
						       "file", "f", "address", i, "role", "own", "sharing", "conflict",
						       "passes", 20, "actors", 2));
	return json_pack("{s:o,s:i,s:[{s:[i,i,i],s:[i],s:i},{s:[i,i,i],s:[i],s:i},{s:[i,i,i],s:[i],s:i}]}", "sites",
			 sites, "goroutines", 3, "actors", "start", 0, 0, 1, "sites", 0, "passes", 10, "start", 0, 0,
			 second_start, "sites", 0, "passes", 10, "start", 1, 0, 1, "sites", 1, "passes", 1);
}

static void a_duet_holds_the_other_goroutines_for_longer_than_it_lasts(void **state)
{
	struct thread_knowledge known = {0};
	unsigned duets = 0;
	struct rng rng;

	rng_init(&rng, 1, "test");
	for (int second_start = 2; second_start < 6; second_start++) {
		json_t *profile = goroutines_profile(second_start);

		knowledge_add(&known, profile, (struct sighting){0});
		json_decref(profile);
	}
	assert_int_equal(known.nactors, 3); /* whichever pass the second one started at */
	for (int run = 0; run < 300; run++) {
		struct pick p = {.known = &known, .rng = &rng, .cpus = 2, .remembers = true, .switches = json_array()};
		const json_t *bystander, *players;

		pick_switches(&p);
		bystander = json_array_get(p.switches, 0);
		players = json_array_get(p.switches, 1);
		if (p.cpus_needed && !number(bystander, "last_pass")) {
			duets++;
			assert_int_equal(json_array_size(p.switches), 2);
			assert_true(number(bystander, "address") == 1 && number(players, "address") == 0);
			assert_true(number(bystander, "hold_ns") >
				    number(players, "hold_ns") * number(players, "last_pass"));
		}
		json_decref(p.switches);
	}
	assert_true(duets > 20);
	knowledge_clear(&known);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(holds_at_a_hot_site_are_bounded),
		cmocka_unit_test(a_duet_holds_the_other_goroutines_for_longer_than_it_lasts),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

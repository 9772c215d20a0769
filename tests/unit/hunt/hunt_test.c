/* The search of a hunt, on a made-up observation and without any run: profiles, drafts, kept runs and the corpus. */
#include "base/mem.h"
#include "base/remove_tree.h"
#include "run/result.h"
#include "search/hunt/faults/draft.h"
#include "search/hunt/faults/kept_runs.h"
#include "search/hunt/search.h"
#include "store/migrate/migrate.h"
#include "vclock/clock.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include <cmocka.h>

enum { DRAFTS = 300 };

struct fixture {
	struct run_options o;
	struct buf observed;
	struct hunt_context h;
};

/* The driver sends to n1. Each server syncs a log, and sends to the next server. */
static void observe(struct buf *out, unsigned servers)
{
	struct observed_node node[4] = {{.name = "driver", .peers = 2, .sends = 9}};
	struct event_class cls[3];

	for (unsigned i = 1; i <= servers; i++) {
		node[i] = (struct observed_node){.program = 1, .kinds = ALL_KINDS, .sends = 9, .syncs = true};
		node[i].peers = i < servers ? 2U << i : 1;
		snprintf(node[i].name, sizeof node[i].name, "n%u", i);
		cls[i - 1] =
			(struct event_class){.id = 7, .kind = EVENT_SYNC, .node = i, .call = "fsync", .text = "log"};
		cls[i - 1].count = 50;
		cls[i - 1].sampled = 1;
		cls[i - 1].sample[0] = cls[i - 1].first = (struct occurrence){2 * NS_PER_S, 20};
		cls[i - 1].occurred = true;
	}
	observed_pack(
		out,
		&(struct observed){
			{.first_ns = NS_PER_MS, .last_ns = 5 * NS_PER_S, .nnodes = servers + 1, .nclasses = servers},
			node,
			cls,
			{0}});
}

/* `faults` is a value of -faults, or NULL. */
static struct fixture *fixture_new(unsigned servers, const char *faults)
{
	struct fixture *x = xnew(struct fixture);

	run_options_init(&x->o);
	if (faults)
		assert_int_equal(fault_config_add(&x->o.faults, faults, &(struct err){0}), 0);
	fault_config_complete(&x->o.faults);
	x->o.cfg.faults = &x->o.faults;
	x->o.cfg.cpus = 2;
	observe(&x->observed, servers);
	x->h = (struct hunt_context){.options = &x->o, .feedback = FEEDBACK_OBSERVED};
	hunt_take_profile(&x->h, 1, &(struct run_result){.calls = 10000, .ops.ok = 100, .observed = x->observed});
	rng_init(&x->h.rng, 1, "test");
	return x;
}

static void fixture_free(struct fixture *x)
{
	map_clear(&x->h.tries);
	profile_clear(&x->h.profile);
	buf_clear(&x->observed);
	run_options_clear(&x->o);
	free(x);
}

/* Fills a recipe as the generator's lead, if that has work. Every fault must be valid and have an id of its own. */
static void lead(struct fixture *x, const struct hunt_generator *generator, void *self, struct recipe *t)
{
	struct err e = {0};

	recipe_init(t, &x->o.cfg, 1);
	if (generator->work(self, t) != WORK_NONE) {
		t->lead = generator;
		generator->add(self, t);
	}
	if (plan_check(&t->plan, &e) < 0)
		fail_msg("%s", e.msg);
	plan_each(entry, &t->plan)
		assert_ptr_equal(plan_lookup(&t->plan, entry->spec.id), entry);
}

/* The number selects the generator. */
static void draft(struct fixture *x, unsigned number, struct recipe *t)
{
	static const struct hunt_generator *const all[] = {&timed_generator, &restart_generator, &outage_generator,
							   &mild_generator,  &moving_generator,  &dense_generator};

	lead(x, all[number % ARRAY_LEN(all)], &x->h, t);
}

static bool names_driver(const struct fault_spec *f)
{
	for (int i = 0; f->kind->params[i].name; i++)
		if (f->val[i].text && strstr(f->val[i].text, "driver"))
			return true;
	return false;
}

/* Whether the driver may give up under it. */
static bool is_marked(const struct fault_spec *f)
{
	return f->may_exhaust_client != EXHAUSTS_NO_CLIENT;
}

/* Counts the faults of many drafts by kind, and returns how many hit the driver and must not make it give up. */
static unsigned survey(unsigned servers, const char *faults, unsigned count[FAULT_KINDS_MAX])
{
	struct fixture *x = fixture_new(servers, faults);
	unsigned on_driver = 0;
	struct recipe t;

	memset(count, 0, FAULT_KINDS_MAX * sizeof *count);
	for (unsigned i = 0; i < DRAFTS; i++) {
		draft(x, i, &t);
		plan_each(entry, &t.plan) {
			count[entry->spec.kind - fault_kinds] += !is_marked(&entry->spec);
			on_driver += names_driver(&entry->spec) && !is_marked(&entry->spec);
			assert_true(!names_driver(&entry->spec) || entry->spec.kind->group == FAULT_NETWORK);
		}
		recipe_clear(&t);
	}
	fixture_free(x);
	return on_driver;
}

static unsigned of_kind(const unsigned *count, const char *name)
{
	return count[fault_kind_find(name, strlen(name)) - fault_kinds];
}

static void test_kinds_beyond_one_word(void **state)
{
	const kind_set set = kind_bit(0) | kind_bit(63) | kind_bit(64) | kind_bit(KIND_SET_BITS - 1);
	kind_set chosen = 0;
	struct rng rng;

	rng_init(&rng, 1, "test");
	assert_int_equal(random_kind(&rng, kind_bit(64)), 64);
	assert_false(kind_set_has(kind_bit(64), 0));
	assert_int_equal(kind_set_count(set), 4);
	for (unsigned i = 0; i < DRAFTS; i++)
		chosen |= kind_bit(random_kind(&rng, set));
	assert_true(chosen == set);
}

static void test_drafts_of_a_cluster(void **state)
{
	unsigned count[FAULT_KINDS_MAX];

	assert_int_equal(survey(3, NULL, count), 0);
	assert_true(of_kind(count, "power") && of_kind(count, "partition") && of_kind(count, "disk-slow"));
	assert_int_equal(of_kind(count, "reorder") + of_kind(count, "clock-jump"), 0); /* they would have no effect */
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		assert_true(!count[kind] || fault_kinds[kind].weight > 0 || (fault_kinds[kind].flags & KIND_GENERATOR));
}

static void test_drafts_of_one_server(void **state)
{
	unsigned count[FAULT_KINDS_MAX], of_links = 0;
	const unsigned on_driver = survey(1, NULL, count);

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		of_links += fault_kinds[kind].group == FAULT_NETWORK ? count[kind] : 0;
	assert_true(of_kind(count, "partition") && of_kind(count, "reset"));
	assert_int_equal(on_driver, of_links);
	assert_int_equal(survey(1, "exempt=driver", count), 0);
	assert_int_equal(of_kind(count, "partition") + of_kind(count, "reset"), 0);
}

static void test_drafts_obey_ranges(void **state)
{
	struct fixture *x = fixture_new(3, "crash:downtime=2s..3s");
	struct recipe t;

	for (unsigned i = 0; i < DRAFTS; i++) {
		draft(x, i, &t);
		assert_true(t.plan.n > 0 || i % 6 > 2);
		plan_each(entry, &t.plan) {
			assert_string_equal(entry->spec.kind->name, "crash");
			assert_in_range(fault_spec_duration(&entry->spec), 2 * NS_PER_S, 3 * NS_PER_S);
		}
		recipe_clear(&t);
	}
	fixture_free(x);
}

/* The nodes change files only 30 times in all. */
static void test_restarts_of_a_short_cluster(void **state)
{
	struct fixture *x = fixture_new(3, "crash,power,pause");
	unsigned blackouts = 0, restarts = 0;
	struct recipe t;

	for (unsigned i = 0; i < 3; i++) {
		x->h.profile.seen.cls[i].kind = EVENT_FILE;
		x->h.profile.seen.cls[i].sampled = 10;
	}
	for (unsigned i = 0; i < DRAFTS; i++) {
		lead(x, &restart_generator, &x->h, &t);
		plan_each(entry, &t.plan) {
			const struct fault_spec *f = &entry->spec;

			blackouts += !strcmp(f->kind->name, "power") && fault_spec_text(f, "with");
			restarts += fault_kind_has(f->kind, "changes") && fault_spec_number(f, "changes") <= 10;
		}
		recipe_clear(&t);
	}
	assert_in_range(blackouts, DRAFTS / 3, DRAFTS * 2 / 3);
	assert_true(restarts > DRAFTS / 2);
	fixture_free(x);
}

static bool has_peers(unsigned servers, const char *faults)
{
	struct fixture *x = fixture_new(servers, faults);
	struct recipe t;
	bool has = false;

	lead(x, &moving_generator, &x->h, &t);
	plan_each(entry, &t.plan)
		has |= !strcmp(entry->spec.kind->name, "moving-outage");
	recipe_clear(&t);
	fixture_free(x);
	return has;
}

static void test_moving_outage_has_only_allowed_kinds(void **state)
{
	struct fixture *x = fixture_new(3, "pause:for=2s..3s");

	for (unsigned i = 0; i < DRAFTS; i++) {
		struct recipe t;

		lead(x, &moving_generator, &x->h, &t);
		assert_int_equal(t.plan.n, 1);
		assert_string_equal(t.plan.v->spec.kind->name, "moving-outage");
		assert_int_equal(fault_spec_number(&t.plan.v->spec, "outage"), 2);
		assert_int_equal(fault_spec_number(&t.plan.v->spec, "resets"), 0);
		assert_in_range(fault_spec_number(&t.plan.v->spec, "longest"), 2 * NS_PER_S, 3 * NS_PER_S);
		recipe_clear(&t);
	}
	fixture_free(x);
	assert_true(has_peers(3, NULL));
	assert_false(has_peers(1, NULL) || has_peers(3, "crash,power") || has_peers(3, "pause:node=n1"));
}

/* n2 sends most, and reads the wall clock. The steps that are not listed are stale. */
static void check_tour(const char *faults, const char *const *expected)
{
	struct fixture *x = fixture_new(3, faults);
	struct profile first = x->h.profile;
	void *tour;

	first.seen.node[2].sends = first.seen.node[2].wall_reads = 99;
	profile_init(&x->h.profile, &first.bytes, 1, &x->o);
	for (tour = tour_generator.create(&x->h, NULL); *expected; expected++) {
		struct buf text = {0};
		struct recipe t;

		assert_true(tour_generator.work(tour, NULL) >= WORK_NEW);
		lead(x, &tour_generator, tour, &t);
		fault_spec_print(&t.plan.v->spec, &text);
		if (fnmatch(*expected, text.data, 0))
			fail_msg("%s is not %s", text.data, *expected);
		buf_clear(&text);
		recipe_clear(&t);
	}
	assert_true(tour_generator.work(tour, NULL) < WORK_NEW);
	tour_generator.destroy(tour);
	profile_clear(&first);
	fixture_free(x);
}

static void test_tour_of_a_cluster(void **state)
{
	check_tour(NULL, (const char *[]){"power:*with=n1+n3*lose=write:*", "partition:*n2|n1+n3*", "crash:*node=n2*",
					  "power:*policy=all-lost*", "pause:*node=n[13]*for=10s*",
					  "slow-link:*from=n2*to=n1+n3*", "disk-slow:*node=n2*", "clock-jump:*node=n2*",
					  NULL});
	check_tour("slow-link:delay=5ms", (const char *[]){"slow-link:*delay=5ms*", NULL});
}

/* Each node opens a library once, and creates a lock file once. */
static void test_no_restart_at_a_file_that_is_only_read(void **state)
{
	struct fixture *x = fixture_new(3, "power");
	struct event_class cls[5] = {
		{.id = 8, .kind = EVENT_FILE, .node = 1, .call = "openat", .text = "libm.so.*", .count = 1},
		{.id = 9, .kind = EVENT_FILE, .node = 1, .call = "openat", .text = "lock", .occurred = true}};
	unsigned at_lock = 0;
	struct recipe t;

	cls[1].count = cls[1].sampled = 1;
	cls[1].sample[0] = (struct occurrence){NS_PER_S, 1};
	memcpy(cls + 2, x->h.profile.seen.cls, 3 * sizeof *cls);
	x->h.profile.seen.cls = cls;
	x->h.profile.seen.run.nclasses = 5;
	for (unsigned i = 0; i < DRAFTS; i++) {
		draft(x, i, &t);
		plan_each(entry, &t.plan) {
			assert_false(entry->spec.path && strstr(entry->spec.path, "libm"));
			at_lock += entry->spec.path && !strcmp(entry->spec.path, "lock");
		}
		recipe_clear(&t);
	}
	assert_true(at_lock > 0);
	fixture_free(x);
}

static void test_runs_that_say_nothing_are_waste(void **state)
{
	struct waste w = {.first_calls = 10000, .first_ops = 100};

	assert_true(waste_add(&w, &(struct run_result){.cls = CLASS_PASS, .calls = 10000, .ops.ok = 90}) == 0);
	assert_true(waste_add(&w, &(struct run_result){.cls = CLASS_INCONCLUSIVE, .calls = 10000}) == 1);
	assert_true(waste_add(&w, &(struct run_result){.cls = CLASS_PASS, .calls = 10000, .ops.ok = 3}) > 0);
	assert_int_equal(w.costly_runs, 0);
	waste_add(&w, &(struct run_result){.cls = CLASS_PASS, .calls = 150000, .ops.ok = 90});
	assert_int_equal(w.costly_runs, 1);
}

static void test_pool_keeps_what_fired(void **state)
{
	struct fixture *x = fixture_new(3, NULL);
	struct kept_events kept = {.h = &x->h}, loaded = {.h = &x->h};
	struct event_class lines[3];
	const struct observed run = {x->h.profile.seen.run, x->h.profile.seen.node, lines, {0}};
	struct plan applied = {0};
	struct recipe t;
	json_t *record = NULL;

	recipe_init(&t, &x->o.cfg, 42);
	t.applied = &applied;
	assert_int_equal(plan_add_text(&applied, "pause:node=n1,at=9s", &(struct err){0}), 0);
	assert_int_equal(plan_add_text(&applied, "pause:node=n2,at=1s", &(struct err){0}), 0);
	applied.v[1].outcome = (struct fault_outcome){.fired = true, .first_ns = NS_PER_S};
	assert_int_equal(kept_events_learn(&kept, &t, &x->h.profile.seen, &record), 0); /* syscalls are no signal */
	for (unsigned i = 0; i < 3; i++) {
		lines[i] = (struct event_class){.id = 7 + i, .kind = EVENT_LINE, .node = 2, .occurred = true};
		lines[i].first = (struct occurrence){2 * NS_PER_S + 600 * NS_PER_US * i, 1};
	}
	assert_int_equal(kept_events_learn(&kept, &t, &run, &record), 3);
	assert_int_equal(kept_events_learn(&kept, &t, &run, &record), 0);
	assert_int_equal(kept_events_load(&loaded, record), 3);
	assert_true(kept.n == 2 && loaded.n == 2); /* the second line follows the first at once */
	assert_true(loaded.v[0].time_ns == 2 * NS_PER_S && loaded.v[0].node == 2);
	assert_true(loaded.v[0].id == 7 && loaded.v[1].id == 9);
	t.seed = 0;
	assert_true(recipe_from_json(&t, kept_events_take(&loaded, &x->h.rng)->trial));
	assert_true(t.seed == 42 && t.plan.n == 1);
	assert_int_equal(plan_fired_at(plan_lookup(&t.plan, "pause.2")), NS_PER_S);

	/* Earlier releases also kept syscalls, and wrote no ids. */
	json_object_set_new(record, "events",
			    json_pack("[[i, s, i, s, s, i]]", 5000, "n3", EVENT_SYNC, "fsync", "log", 4));
	assert_int_equal(migrate(STORED_CORPUS_RECORD, record, &(struct err){0}), 0);
	kept_events_load(&loaded, record);
	assert_true(loaded.n == 3 && loaded.v[2].time_ns == 5000 && loaded.v[2].node == 3);

	json_array_append_new(json_object_get(json_object_get(record, "trial"), "faults"), json_object());
	assert_int_equal(kept_events_load(&loaded, record), 0);
	assert_int_equal(loaded.n, 3);
	json_decref(record);
	recipe_clear(&t);
	plan_clear(&applied);
	kept_events_clear(&kept);
	kept_events_clear(&loaded);
	fixture_free(x);
}

static void add_number(void *sum, const char *kind, json_t *record)
{
	assert_string_equal(kind, "faults");
	*(json_int_t *)sum += json_integer_value(json_object_get(record, "n"));
}

static void test_corpus_gives_each_record_once(void **state)
{
	char dir[] = "/tmp/simrun-corpus-XXXXXX";
	struct corpus writer, reader, other;
	struct err e = {0};
	json_int_t sum = 0;

	assert_non_null(mkdtemp(dir));
	assert_int_equal(corpus_open(&writer, dir, "a", &e) | corpus_open(&reader, dir, "a", &e) |
				 corpus_open(&other, dir, "b", &e),
			 0);
	for (int i = 0; i < 4; i++)
		corpus_add(&writer, "faults", json_pack("{s:i}", "n", i ? i : 1));
	assert_true(writer.added == 3 && !writer.error);
	close(openat(writer.dir, "faults-0.json", O_CREAT | O_WRONLY | O_CLOEXEC, 0600));
	assert_int_not_equal(corpus_load(&reader, add_number, &sum), 0);
	assert_true(sum == 6 && reader.loaded == 3 && reader.damaged == 1);
	assert_int_equal(corpus_load(&reader, add_number, &sum) | corpus_load(&writer, add_number, &sum) |
				 corpus_load(&other, add_number, &sum),
			 0);
	corpus_close(&writer);
	corpus_close(&reader);
	corpus_close(&other);
	remove_tree_at(AT_FDCWD, dir);
}

/* Returns a digest of the runs that the search chose. Every run passes with the same observation. */
static uint64_t search_digest(uint64_t seed)
{
	struct fixture *x = fixture_new(3, "default");
	struct run_result res = {.cls = CLASS_PASS, .calls = 100, .virtual_ns = 5 * NS_PER_S, .observed = x->observed};
	struct hunt_options o;
	struct search *search;
	uint64_t digest = 0;

	assert_int_equal(fault_config_add_spec(&x->o.faults, "leap:at=1s", &(struct err){0}), 0);
	assert_int_equal(fault_config_add_spec(&x->o.faults, "pause:at=2s", &(struct err){0}), 0);
	o = (struct hunt_options){.run = x->o, .feedback = FEEDBACK_OBSERVED};
	search = search_new(&o, seed, NULL);
	for (unsigned run = 1; run <= 30; run++) {
		struct run_config cfg = x->o.cfg;
		struct recipe *t = search_next(search, &cfg);

		assert_int_equal(search_state(search), run == 1 ? SEARCH_WAITS : SEARCH_READY);
		assert_true(run > 1 || (!cfg.faults->plan.n && cfg.seed == seed));
		assert_true(run == 1 || plan_lookup(&cfg.faults->plan, "pause.1"));
		plan_each(entry, &cfg.faults->plan)
			digest = mix_word(mix_text(digest, entry->spec.id), (uint64_t)entry->spec.at_ns);
		assert_int_equal(search_learn(search, t, &res, &(struct plan){0}), 0); /* it has no lines */
		search_release(search, t);
	}
	search_free(search);
	fixture_free(x);
	return digest;
}

static void test_search_follows_its_seed(void **state)
{
	assert_int_equal(search_digest(5), search_digest(5));
	assert_int_not_equal(search_digest(5), search_digest(6));
}

static void test_search_stops_at_a_failing_first_run(void **state)
{
	struct fixture *x = fixture_new(1, NULL);
	const struct hunt_options o = {.run = x->o, .feedback = FEEDBACK_OBSERVED};
	struct search *search = search_new(&o, 1, NULL);
	struct run_config cfg = x->o.cfg;
	struct recipe *t = search_next(search, &cfg);

	search_learn(search, t, &(struct run_result){.cls = CLASS_EXIT}, &(struct plan){0});
	assert_int_equal(search_state(search), SEARCH_BASELINE);
	search_release(search, t);
	search_free(search);
	fixture_free(x);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_kinds_beyond_one_word),
		cmocka_unit_test(test_drafts_of_a_cluster),
		cmocka_unit_test(test_drafts_of_one_server),
		cmocka_unit_test(test_drafts_obey_ranges),
		cmocka_unit_test(test_restarts_of_a_short_cluster),
		cmocka_unit_test(test_moving_outage_has_only_allowed_kinds),
		cmocka_unit_test(test_tour_of_a_cluster),
		cmocka_unit_test(test_no_restart_at_a_file_that_is_only_read),
		cmocka_unit_test(test_runs_that_say_nothing_are_waste),
		cmocka_unit_test(test_pool_keeps_what_fired),
		cmocka_unit_test(test_corpus_gives_each_record_once),
		cmocka_unit_test(test_search_follows_its_seed),
		cmocka_unit_test(test_search_stops_at_a_failing_first_run),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

/* Which generators a hunt puts into one run. Each run passes at once, with a made-up result that gives all work. */
#include "base/mem.h"
#include "base/remove_tree.h"
#include "engine/threads/stall.h"
#include "run/config/plan/crash_pairs.h"
#include "run/config/plan/message_log.h"
#include "run/store_profile.h"
#include "run/ticks.h"
#include "search/hunt/draw.h"
#include "search/hunt/avoidance.h"
#include "search/hunt/faults/draft.h"
#include "search/hunt/search.h"
#include "search/hunt/walk/walk_list.h"
#include "vclock/clock.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

enum { SERVERS = 3, SYNCS = 50, CALLS = 40000, STARTUP_CALLS = 10000, OPENING_RUNS = 4 * GENERATORS };

static const int64_t max_stall_ns = 300 * NS_PER_MS;

/* The pairs that no run has. Every other pair must occur. */
#define AIMED "faults|jit|walk|replies|ticks|dates"
static const struct {
	const char *some, *others; /* NULL: all */
	const char *reason;
} apart[] = {
	{"tour", NULL, "a textbook fault is alone, so that the roles of the nodes are those of the first run"},
	{AIMED, AIMED, "each needs a run of its own choice"},
	{"storage|errors", AIMED "|moving", "a handover must be its run's only outage, so in a cluster they only lead"},
	{"storage", "errors", "a run has one entry that chooses pairs"},
	{AIMED, "machine|noise", "these change a run from its start, so it would not reach the trigger"},
	{"stalls|syscalls|replies", "stalls|syscalls|timers", "the delays could add up to more than -max-stall"},
	{"replies", "threads", "the same"},
	{"timers", "noise|walk|jit", "the same"},
	{"jit", "threads", "both use the debug registers"},
};

/* ---- the made-up system ---- */

struct system {
	const char *faults;  /* NULL: the default */
	const char *fault;   /* as for -fault; or NULL */
	const char *find[2]; /* the faults of a find that is retested */
	uint32_t only;       /* a bit for each row that may run; 0: all */
	bool is_test;        /* of `simrun flaky` */
	bool has_own_load, is_long;
	bool is_store;      /* the servers neither talk to each other nor are replicas */
	bool is_stock;      /* the servers are installed programs, and no history is checked */
	bool has_new_pairs; /* each run tries a new pair of a crash point and a variant */
	bool keeps_finding; /* each run brings a new find, so the runs stay small */
	struct corpus *corpus;
	int64_t within_ns;
	const struct hunt_generator *costly;
	const struct hunt_generator *lead; /* whenever it has work, after an opening in which all take turns */
};

static struct event_class class_of(enum event_kind kind, unsigned node, const char *call, const char *text,
				   int64_t end_ns)
{
	struct event_class cls = {.id = mix_text(kind, text), .kind = kind, .node = node, .occurred = true};

	snprintf(cls.call, sizeof cls.call, "%s", call);
	snprintf(cls.text, sizeof cls.text, "%s", text);
	cls.count = cls.sampled = cls.after_startup.count = SYNCS;
	for (unsigned i = 0; i < OBSERVED_SAMPLES; i++)
		cls.sample[i] = cls.after_startup.sample[i] = (struct occurrence){end_ns / 8 * (i + 2), 8 * (i + 1)};
	cls.after_startup.first = cls.sample[0];
	cls.first = (struct occurrence){NS_PER_S / 2, 1};
	return cls;
}

static void add_exchange(struct buf *log, unsigned from, unsigned to, unsigned n, int64_t time_ns)
{
	for (unsigned reply = 0; reply < 2; reply++) {
		const struct message_place place = {1 + from,          8UL * n, 8UL * n + 8,         reply ? to : from,
						    reply ? from : to, n + 1,   .from_server = reply};

		message_log_add(log, &(struct sent_message){place, time_ns + reply * NS_PER_MS, .size = 8},
				reply ? "stored\r\n" : "put it\r\n", NULL);
	}
}

/* A driver and three replicas that keep a log, fork, and wait for 100 ms or 30 s. They start within a second. */
static void observe(const struct system *s, int64_t end_ns, struct buf *out)
{
	struct observed_node node[1 + SERVERS] = {{.name = "driver", .peers = 2, .sends = 9}};
	struct event_class cls[5 * SERVERS], *next = cls;
	struct observed o = {{.startup = {NS_PER_S, STARTUP_CALLS, .served = true, .has_work = true},
			      .first_ns = NS_PER_MS,
			      .last_ns = end_ns,
			      .timeout_ns = {[13] = 100 * NS_PER_MS, [29] = 30 * NS_PER_S},
			      .wait_ns = {[13] = {2 * NS_PER_S, 3 * NS_PER_S}},
			      .write_ns = {2 * NS_PER_S, 3 * NS_PER_S},
			      .fault_ends = 1,
			      .epoch_s = 1700000000,
			      .nnodes = ARRAY_LEN(node),
			      .nclasses = ARRAY_LEN(cls)},
			     node,
			     cls,
			     {0}};

	for (unsigned i = 1; i <= SERVERS; i++) {
		node[i] = (struct observed_node){
			.program = 1, .kinds = ALL_KINDS, .peers = 15U & ~(1U << i), .sends = 99};
		node[i].is_stock = s->is_stock;
		if (s->is_store)
			node[i].peers = 1;
		node[i].changes_files = node[i].syncs = true;
		node[i].checked_ns = end_ns;
		snprintf(node[i].name, sizeof node[i].name, "n%u", i);
		*next++ = class_of(EVENT_FILE, i, "write", "log", end_ns);
		*next++ = class_of(EVENT_SYNC, i, "fsync", "log", end_ns);
		*next++ = class_of(EVENT_SEND, i, "sendto", i == 1 ? "n2" : "n1", end_ns);
		*next++ = class_of(EVENT_CHILD, i, "close", "", end_ns);
		*next++ = class_of(EVENT_LINE, i, "", "ready", end_ns);
	}
	for (unsigned n = 0; n < 4; n++) {
		add_exchange(&o.messages, 0, 1, n, end_ns / 5 * (n + 1) + NS_PER_MS);
		if (!s->is_store)
			add_exchange(&o.messages, 1, 2, n, end_ns / 5 * (n + 1) + 9 * NS_PER_MS);
	}
	o.run.message_bytes = o.messages.len;
	observed_pack(out, &o);
	buf_clear(&o.messages);
}

static void add_thread_profile(struct buf *out, int lines)
{
	json_t *sites = json_array(), *result = json_pack("{s:{s:o}}", "profile", "sites", sites);
	char *text;

	for (int line = 1; line <= lines; line++) {
		json_t *place = json_pack("{s:s, s:s, s:i}", "at", "code", "file", "/db", "address", 4096 + line);

		json_array_append_new(sites, json_pack("{s:s, s:s, s:i, s:b, s:{s:s, s:i}, s:o}", "role", "own",
						       "sharing", "conflict", "passes", 16, "capped", line % 16 != 0,
						       "in", "source", "db.c", "line", line, "place", place));
	}
	buf_adds(out, text = json_dumps(result, 0));
	free(text);
	json_decref(result);
}

static struct run_result result_of(const struct system *s)
{
	struct run_result res = {
		.cls = CLASS_PASS, .calls = CALLS, .ops.ok = s->is_stock ? 0 : 9, .polled_ns = NS_PER_MS};
	struct store_profile stores = {.births = {{"n1", 2 * NS_PER_S, true}}, .nbirths = 1, .nwords = 1};

	res.virtual_ns = (s->is_long ? 200 : 5) * NS_PER_S;
	res.workload.clients = !s->has_own_load;
	res.workload.has_free_rate = res.workload.has_free_mix = true;
	observe(s, res.virtual_ns, &res.observed);
	stores.words[0] = (struct shared_word){4096, 4096, 1, 2, 3, 2 * NS_PER_S, 3 * NS_PER_S, NS_PER_MS};
	buf_add(&res.stores, &stores, sizeof stores);
	add_thread_profile(&res.threads, s->is_test ? 700 : 8); /* the walk tries each line once */
	for (int64_t i = 1; i <= 200; i++) {
		const int64_t at_ns = NS_PER_S + i * NS_PER_MS;

		for (int64_t k = 0; k < 8; k++)
			buf_add(&res.ticks, &(struct tick){.id = 8 * i + k, .at_ns = at_ns + k}, sizeof(struct tick));
	}
	return res;
}

static void show_new_line(struct run_result *res)
{
	struct observed seen;
	struct event_class *line;

	observed_view(&res->observed, &seen);
	line = &seen.cls[seen.run.nclasses - 1];
	line->family = ++line->id;
	line->first = line->sample[0];
}

/* Calls `see` with each run after the first, until that returns true. Returns whether it has. */
static bool hunt(struct system s, unsigned runs, bool (*see)(const struct recipe *t, void *ctx), void *ctx)
{
	struct run_result res = result_of(&s);
	struct plan find = {0};
	const struct hunt_focus focus = {.dimensions = DIMENSION_FAULTS, .find.plan = &find};
	struct hunt_options o = {.feedback = FEEDBACK_OBSERVED, .max_stall_ns = max_stall_ns, .series_s = 100};
	struct search *search;
	bool has_seen = false;

	o.focus = *s.find ? &focus : NULL;
	o.without = s.only ? ~s.only : 0;
	o.aim = s.is_test ? &(struct walk_aim){.test = "test", .source = "db.c", .path = "db.c"} : NULL;
	run_options_init(&o.run);
	if (s.faults)
		assert_int_equal(fault_config_add(&o.run.faults, s.faults, &(struct err){0}), 0);
	if (s.fault)
		assert_int_equal(fault_config_add_spec(&o.run.faults, s.fault, &(struct err){0}), 0);
	fault_config_complete(&o.run.faults);
	o.run.cfg.faults = &o.run.faults;
	o.run.cfg.test = s.is_test ? "test" : NULL;
	o.run.scenario.within_ns = s.within_ns;
	for (size_t i = 0; i < ARRAY_LEN(s.find) && s.find[i]; i++)
		assert_int_equal(plan_add_text(&find, s.find[i], &(struct err){0}), 0);
	search = search_new(&o, 1, s.corpus);
	for (unsigned run = 0; run <= runs && !has_seen; run++) {
		struct run_config cfg = o.run.cfg;
		struct recipe *t;

		for (unsigned row = 0; s.lead && row < GENERATORS; row++)
			search_draw(search)->credit[row] =
				run < OPENING_RUNS ? row == run % GENERATORS : generator_at(row) == s.lead;
		search_count_finds(search, s.keeps_finding ? run : 0);
		t = search_next(search, &cfg);
		has_seen = run && see(t, ctx);
		res.calls = s.costly && t->lead == s.costly ? 4 * CALLS : CALLS;
		if (run == 1)
			show_new_line(&res);
		buf_reset(&res.crash_pairs);
		if (s.has_new_pairs)
			buf_add(&res.crash_pairs, &(struct crash_pair){run + 1, PAIR_TAKEN, 1},
				sizeof(struct crash_pair));
		search_learn(search, t, &res, &(struct plan){0});
		search_release(search, t);
	}
	search_free(search);
	plan_clear(&find);
	run_result_clear(&res);
	o.run.cfg.test = NULL;
	run_options_clear(&o.run);
	return has_seen;
}

static uint32_t rows(const char *names)
{
	uint32_t set = 0;

	for (unsigned row = 0; row < GENERATORS; row++)
		if (!names || word_index(names, generator_at(row)->name, strlen(generator_at(row)->name)) >= 0)
			set |= 1U << row;
	return set;
}

/* ---- pairs ---- */

static const char *reason_against(unsigned a, unsigned b)
{
	for (size_t i = 0; i < ARRAY_LEN(apart); i++) {
		const uint32_t some = rows(apart[i].some), others = rows(apart[i].others);

		if ((some >> a & others >> b & 1) || (some >> b & others >> a & 1))
			return apart[i].reason;
	}
	return NULL;
}

struct pairs {
	uint32_t expected[GENERATORS], seen[GENERATORS]; /* the rows with which each is in a run, and itself */
	unsigned lead, runs;
};

static bool has_all_partners(const struct recipe *t, void *pairs)
{
	struct pairs *p = pairs;

	for (unsigned row = 0; row < GENERATORS; row++)
		p->seen[row] |= t->generators >> row & 1 ? t->generators : 0;
	return ++p->runs > 2 * OPENING_RUNS && !(p->expected[p->lead] & ~p->seen[p->lead]);
}

/* Only tests get late replies and the walk, and only long runs that are no tests get other dates. */
static void only_the_listed_pairs_never_occur(void **state)
{
	struct pairs p = {0};
	unsigned wrong = 0;

	for (unsigned a = 0; a < GENERATORS; a++)
		for (unsigned b = 0; b < GENERATORS; b++)
			p.expected[a] |= (uint32_t)(a == b || !reason_against(a, b)) << b;
	for (uint32_t left = rows(NULL); left; left &= ~(1U << p.lead)) {
		const uint32_t aimed =
			left & rows(AIMED "|storage|errors"); /* these go first, as they join no other run */

		p.lead = (unsigned)__builtin_ctz(aimed ?: left);
		p.runs = 0;
		hunt((struct system){.lead = generator_at(p.lead),
				     .is_test = rows("walk|replies") >> p.lead & 1,
				     .is_long = rows("dates") >> p.lead & 1},
		     4000, has_all_partners, &p);
	}
	for (unsigned a = 0; a < GENERATORS; a++)
		for (unsigned b = a; b < GENERATORS; b++)
			if ((p.seen[a] ^ p.expected[a]) >> b & 1) {
				print_error("%s and %s: %s\n", generator_at(a)->name, generator_at(b)->name,
					    p.seen[a] >> b & 1 ? reason_against(a, b) : "no run has both");
				wrong++;
			}
	assert_int_equal(wrong, 0);
}

/* ---- whole hunts ---- */

struct census {
	unsigned runs, mixed, leads[GENERATORS];
	unsigned long_and_fast, dense_max, client_links, sequences, handovers;
	double first_size, last_size;
	int64_t first_outage_ns, longest_outage_ns, longest_peer_silence_ns;
};

static bool has_id(const struct plan_entry *entry, const char *id)
{
	return !strncmp(entry->spec.id, id, strlen(id));
}

static void check_fault(struct census *c, const struct recipe *t, const struct plan_entry *entry)
{
	const struct fault_spec *f = &entry->spec;

	assert_ptr_equal(plan_lookup(&t->plan, f->id), entry);
	c->sequences += !strcmp(f->kind->name, "crash-points") && fault_spec_may_inject(f, fault_spec_of("power").kind);
	c->client_links += entry->spec.may_exhaust_client == EXHAUSTS_AT_LINK;
	if (entry->spec.may_exhaust_client == EXHAUSTS_BY_LENGTH) {
		c->first_outage_ns = c->first_outage_ns ?: fault_spec_duration(f);
		c->longest_outage_ns = MAX(c->longest_outage_ns, fault_spec_duration(f));
	}
	if (!strcmp(f->kind->name, "silence") && f->on && f->peer && *f->on == 'n' && *f->peer == 'n')
		c->longest_peer_silence_ns = MAX(c->longest_peer_silence_ns, fault_spec_duration(f));
}

static bool count_run(const struct recipe *t, void *census)
{
	struct census *c = census;
	unsigned dense = 0, stalls = json_object_get(t->options, "stall") != NULL;
	bool is_long = false, is_fast = false, has_late_timers = false;

	if (!c->runs++)
		c->first_size = t->size;
	c->last_size = t->size;
	c->handovers += has_handover(&t->plan);
	assert_false(has_handover(&t->plan) && (t->generators & rows("moving")));
	c->mixed += recipe_is_mixed(t);
	for (unsigned row = 0; row < GENERATORS; row++)
		c->leads[row] += generator_at(row) == t->lead;
	plan_each(entry, &t->plan) {
		check_fault(c, t, entry);
		dense += entry->spec.may_exhaust_client == EXHAUSTS_BY_NUMBER;
		stalls += has_id(entry, STALL_SYSCALL_ID) || has_id(entry, STALL_REPLY_ID);
		is_long |= !strcmp(entry->spec.kind->name, "longer-load");
		is_fast |= !strcmp(entry->spec.kind->name, "other-load") && fault_spec_number(&entry->spec, "times");
		has_late_timers |= !strcmp(entry->spec.kind->name, "late-timer");
	}
	assert_true(!(t->generators & rows("syscalls")) || plan_lookup(&t->plan, STALL_SYSCALL_ID));
	assert_true(stalls + has_late_timers <= 1 && recipe_stall_ns(t) <= max_stall_ns);
	c->long_and_fast += is_long && is_fast;
	c->dense_max = MAX(c->dense_max, dense);
	return false;
}

static struct census census_of(struct system s, unsigned runs)
{
	struct census c = {0};

	hunt(s, runs, count_run, &c);
	return c;
}

static void about_half_of_the_small_runs_are_mixed(void **state)
{
	const struct census c = census_of((struct system){.keeps_finding = true}, 2000);

	assert_in_range(c.mixed, c.runs * 40 / 100, c.runs * 50 / 100);
	assert_true(c.long_and_fast && c.client_links && c.dense_max > 100);
	for (unsigned row = 0; row < GENERATORS; row++)
		if (!c.leads[row] && !(rows("walk|replies|dates") >> row & 1))
			fail_msg("%s leads no run", generator_at(row)->name);
}

static void runs_grow_until_a_new_find(void **state)
{
	const struct census small = census_of((struct system){.keeps_finding = true}, 1000);
	const struct census large = census_of((struct system){0}, 1000);

	assert_true(small.last_size == 0 && large.first_size == 0 && large.last_size == 1);
	assert_true(small.handovers && large.handovers);
	for (unsigned row = 0; row < GENERATORS; row++)
		if (small.leads[row] > 10 && !large.leads[row])
			fail_msg("%s leads no large run", generator_at(row)->name);
}

static void the_corpus_keeps_the_size(void **state)
{
	struct tried_counts tried = {0};
	char dir[] = "/tmp/simrun-corpus-XXXXXX";
	struct corpus corpus;

	assert_non_null(mkdtemp(dir));
	assert_int_equal(corpus_open(&corpus, dir, "a", &(struct err){0}), 0);
	corpus.tried = &tried;
	assert_true(census_of((struct system){.corpus = &corpus}, 60).first_size == 0);
	tried.earlier = tried.all;
	tried.all = (struct map){0};
	assert_true(census_of((struct system){.corpus = &corpus}, 1).first_size == 1);
	map_clear(&tried.earlier);
	map_clear(&tried.all);
	corpus_close(&corpus);
	remove_tree_at(AT_FDCWD, dir);
}

static void the_options_rule_out_handovers(void **state)
{
	static const char *const without_handover[] = {"max_down=1", "-partition"};

	for (size_t i = 0; i < ARRAY_LEN(without_handover); i++) {
		const struct census c = census_of((struct system){.faults = without_handover[i]}, 200);

		assert_true(c.sequences && !c.handovers);
	}
	assert_true(census_of((struct system){.faults = "max_down=2"}, 200).handovers);
	assert_int_equal(census_of((struct system){.faults = "-power"}, 200).sequences, 0);
}

static void avoiding_a_crash_point_keeps_the_sequences(void **state)
{
	static const char *const known = "crash:call=fdatasync,path=log";
	struct avoidance avoidance = {0};
	struct plan plan = {0};

	assert_int_equal(plan_add_text(&avoidance.crash_points, known, &(struct err){0}), 0);
	assert_int_equal(plan_add_text(&plan, known, &(struct err){0}), 0);
	assert_int_equal(plan_add_text(&plan, "power-at-sync:at=1s", &(struct err){0}), 0);
	avoidance_prune(&avoidance, &plan, &(struct plan){0});
	assert_int_equal(plan.n, 1);
	assert_string_equal(plan.v[0].spec.kind->name, "power-at-sync");
	plan_clear(&plan);
	avoidance_clear(&avoidance);
}

static void a_long_outage_outlasts_the_timeouts_within_its_bounds(void **state)
{
	const uint32_t only = rows("outage");
	struct census c = census_of((struct system){.only = only}, 100);

	assert_true(c.first_outage_ns >= 60 * NS_PER_S && c.longest_outage_ns <= LONGEST_OUTAGE_NS);
	c = census_of((struct system){.only = only, .has_own_load = true}, 100);
	assert_in_range(c.longest_outage_ns, 31 * NS_PER_S, 40 * NS_PER_S);
	c = census_of((struct system){.only = only, .has_own_load = true, .faults = "crash,stop,power"}, 100);
	assert_in_range(c.longest_outage_ns, 31 * NS_PER_S, 40 * NS_PER_S); /* a quiet period can end a crash */
	c = census_of((struct system){.only = only, .within_ns = 50 * NS_PER_S}, 100);
	assert_int_equal(c.longest_outage_ns, 25 * NS_PER_S);
	assert_int_equal(census_of((struct system){.only = only, .faults = "pause:for=1s..2s"}, 100).longest_outage_ns,
			 0);
}

static void the_options_exclude_what_they_do_not_allow(void **state)
{
	const struct census mild = census_of((struct system){.faults = "mild"}, 300);

	assert_true(!mild.longest_outage_ns && !mild.dense_max);
	assert_int_equal(census_of((struct system){.faults = "exempt=driver"}, 1000).client_links, 0);
}

static void a_silence_between_replicas_lasts_only_if_the_test_waits(void **state)
{
	struct system s = {.only = rows("messages"), .has_own_load = true, .faults = "silence,lasts=once"};

	assert_int_equal(census_of(s, 60).longest_peer_silence_ns, USUAL_OUTAGE_NS);
	s.faults = "silence,lasts=beyond-quiet";
	assert_true(census_of(s, 60).longest_peer_silence_ns > LONGEST_OUTAGE_NS);
}

static void a_retest_is_no_harsher_than_its_find(void **state)
{
	struct census c =
		census_of((struct system){.faults = "pause,reset", .find = {"pause:node=n1,at=2s,for=1s"}}, 300);

	assert_true(!c.longest_outage_ns && !c.dense_max);
	c = census_of((struct system){.faults = "pause", .find = {"pause:node=n1,at=2s,for=40s"}}, 300);
	assert_int_equal(c.longest_outage_ns, 40 * NS_PER_S);
	c = census_of((struct system){.faults = "pause,reset", .find = {"pause:node=n1,at=2s,for=1s", "reset:at=3s"}},
		      300);
	assert_int_equal(c.dense_max, 0);
	c = census_of((struct system){.faults = "reset", .find = {"reset:at=3s,id=dense-5-1"}}, 300);
	assert_true(c.dense_max > 1);
}

/* Both have the same weight, and the runs of one cost four times as much. */
static void the_leads_share_the_cost_by_their_weights(void **state)
{
	const struct census c = census_of(
		(struct system){.only = rows("moving|restarts"), .costly = &moving_generator, .keeps_finding = true},
		900);
	const double ratio = (double)c.leads[__builtin_ctz(rows("restarts"))] / c.leads[__builtin_ctz(rows("moving"))];

	assert_in_range((unsigned)(100 * ratio), 390, 410);
}

/* Returns how many of the first runs of a hunt the named generator leads. */
static unsigned leads_of(const char *name, struct system s, unsigned runs)
{
	return census_of(s, runs).leads[__builtin_ctz(rows(name))];
}

static void the_tour_comes_first_and_crash_points_next(void **state)
{
	const struct system cluster = {.has_new_pairs = true}, store = {.is_store = true, .has_new_pairs = true};
	const struct system stock = {.is_store = true, .is_stock = true, .has_new_pairs = true};

	assert_int_equal(leads_of("tour", cluster, 1), 1);
	assert_int_equal(leads_of("tour", store, 1), 1);
	assert_in_range(leads_of("storage", cluster, 100), 15, 50);
	assert_in_range(leads_of("storage", store, 100), 25, 55);
	assert_in_range(leads_of("storage", stock, 100), 1, 5);
	/* One try of a pair is often not enough, so a store whose pairs have all been tried still gets many. */
	assert_in_range(leads_of("storage", (struct system){.is_store = true}, 100), 12, 30);
}

static bool has_generator(const struct recipe *t, void *unused)
{
	return t->generators != 0;
}

static void a_given_fault_is_first_tried_alone(void **state)
{
	const struct system given = {.faults = "default", .fault = "pause:node=n1,at=1s"};

	assert_false(hunt(given, 1, has_generator, NULL));
	assert_true(hunt(given, 2, has_generator, NULL));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_the_listed_pairs_never_occur),
		cmocka_unit_test(about_half_of_the_small_runs_are_mixed),
		cmocka_unit_test(runs_grow_until_a_new_find),
		cmocka_unit_test(the_corpus_keeps_the_size),
		cmocka_unit_test(the_options_rule_out_handovers),
		cmocka_unit_test(avoiding_a_crash_point_keeps_the_sequences),
		cmocka_unit_test(the_leads_share_the_cost_by_their_weights),
		cmocka_unit_test(the_tour_comes_first_and_crash_points_next),
		cmocka_unit_test(a_given_fault_is_first_tried_alone),
		cmocka_unit_test(a_long_outage_outlasts_the_timeouts_within_its_bounds),
		cmocka_unit_test(the_options_exclude_what_they_do_not_allow),
		cmocka_unit_test(a_silence_between_replicas_lasts_only_if_the_test_waits),
		cmocka_unit_test(a_retest_is_no_harsher_than_its_find),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

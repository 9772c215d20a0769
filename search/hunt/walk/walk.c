/*
 * The generator that delays a test once at each place of a finite list (walk_list.h), such as each of its lines. It
 * repeats the first run, and uses no random numbers. The corpus has the places that were tried, so the next hunt of a
 * test goes on from there.
 */
#include "search/hunt/generator.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "engine/threads/result.h"
#include "engine/threads/stall_place.h"
#include "run/config/switch_spec.h"
#include "search/hunt/walk/walk_list.h"
#include "search/explain/likely/likelihood.h"

#include <stdlib.h>

/* The least number of CPUs for a Go program. A late goroutine keeps its CPU, so the others need their own. */
enum { CPUS_FOR_GOROUTINES = 8 };

struct walk {
	const struct hunt_context *h;
	struct walk_list places;
	bool is_enabled, may_switch;
	size_t profiled_sources; /* the number of places.sources whose lines a run was asked to list */
	json_t *unsaved;         /* records for the corpus of the places that were tried or reached */
};

/* The state of a recipe that tries a place. */
struct attempt {
	enum place_kind kind;
	uint64_t key;
};

static int by_value(const void *a, const void *b)
{
	return (*(const int64_t *)a > *(const int64_t *)b) - (*(const int64_t *)a < *(const int64_t *)b);
}

/*
 * Adds the first run's sampled writes to files to the list of places at which the walk delays the test. Each stall
 * begins within the write's own syscall, so that it cannot hit an earlier one.
 */
static void add_writes(struct walk *w, const struct run_result *first)
{
	struct stall_places seen;

	stall_places_init(&seen, &w->h->options->cfg, first);
	qsort(seen.writes.ns, seen.writes.n, sizeof *seen.writes.ns, by_value);
	for (unsigned i = 0; i < seen.writes.n; i++)
		walk_list_add_write(&w->places, i + 1, seen.writes.ns[i] - MIN(seen.syscall_ns, (int64_t)1));
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct walk *w = xnew(struct walk);

	*w = (struct walk){.h = h,
			   .places.longest_ns = h->max_stall_ns,
			   .is_enabled = !h->focus && h->max_stall_ns,
			   .may_switch = !(h->given & DIMENSION_SWITCHES),
			   .unsaved = json_array()};
	if (!w->is_enabled || !h->aim)
		return w;
	w->places.aim = *h->aim;
	if (h->aim->source)
		strvec_add(&w->places.sources, h->aim->source);
	add_writes(w, first);
	return w;
}

static void destroy(void *self)
{
	struct walk *w = self;

	walk_list_clear(&w->places);
	json_decref(w->unsaved);
	free(w);
}

/* ---- choosing ---- */

/*
 * Returns whether the walk needs another profiling run to find the lines at which it can delay the test. That is so if
 * the test has native code, and no run has yet been asked for the lines of one of its source files. The thread profiles
 * of threads.c suffice for Python and Java, but in native code they miss lines, and may end before the test begins.
 */
static bool needs_profile(const struct walk *w)
{
	return w->places.has_native_code && w->profiled_sources < w->places.sources.n;
}

/*
 * Returns WORK_EARLY while a line or write of the test has yet to be delayed, or a run must still list the lines.
 * Returns WORK_NEW for further delays, such as at a line's later executions, and then WORK_NONE.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct walk *w = self;
	const struct walk_place *next = walk_list_next(&w->places);

	if (!next && !needs_profile(w))
		return WORK_NONE;
	return needs_profile(w) || !next->round ? WORK_EARLY : WORK_NEW;
}

/*
 * Returns how long to stall the test at a line: -max-stall, or a short time once the test is known to fail with a long
 * stall. Only a short stall can then show that the failure is likely on a real machine.
 */
static int64_t stall_ns(const struct walk *w)
{
	const struct likely_search *likely = w->h->likely;

	if (likely && likely->knows_margin && !w->places.aim.source)
		return MIN(w->h->max_stall_ns, (int64_t)LIKELY_DELAY_NS);
	return w->h->max_stall_ns;
}

static void add_switch(struct walk *w, const struct walk_place *place, struct recipe *t)
{
	json_t *spec = json_loads(place->site, 0, NULL);
	const bool is_stall = place->kind == PLACE_PASS;

	json_object_update_new(spec, json_pack("{s:I,s:I,s:b}", "pass", (json_int_t)place->pass, "hold_ns",
					       (json_int_t)(is_stall ? stall_ns(w) : place->hold_ns), "quiet", true));
	if (place->last_pass > place->pass)
		json_object_set_new(spec, "last_pass", json_integer(MIN(place->last_pass, (int64_t)SWITCH_PASS_MAX)));
	if (is_stall)
		json_object_set_new(spec, "stall", json_true());
	json_object_set_new(t->options, is_stall ? "stall" : "switches", is_stall ? spec : json_pack("[o]", spec));
}

static void ask_for_lines(struct walk *w, struct recipe *t)
{
	json_t *sources = json_array();

	for (size_t i = 0; i < w->places.sources.n; i++)
		json_array_append_new(sources, json_string(w->places.sources.v[i]));
	json_object_set_new(t->options, "lines", json_pack("{s:o}", "sources", sources));
	w->profiled_sources = w->places.sources.n;
}

static bool add(void *self, struct recipe *t)
{
	struct walk *w = self;
	const struct walk_place *place = walk_list_next(&w->places);
	const bool profiles = needs_profile(w);
	struct attempt *attempt;

	ENSURE(profiles || place);
	recipe_repeat(t, w->h->profile.seed, place ? place->at_ns : 0);
	t->is_complete = profiles;
	if (w->places.has_goroutines && !(w->h->given & DIMENSION_CPUS) && (profiles || place->kind != PLACE_WRITE))
		t->cpus = MAX(t->cpus, (unsigned)CPUS_FOR_GOROUTINES);
	if (profiles) {
		ask_for_lines(w, t);
		return true;
	}
	if (place->kind == PLACE_WRITE)
		stall_add_fault(&t->plan, place->at_ns, w->h->max_stall_ns);
	else
		add_switch(w, place, t);
	walk_list_mark_tried(&w->places, place->key);
	if (w->places.aim.test) /* a hunt that is not of one test retries its few loops each time */
		json_array_append_new(w->unsaved, json_pack("{s:I}", "tried", (json_int_t)place->key));
	attempt = t->state = xnew(struct attempt);
	*attempt = (struct attempt){place->kind, place->key};
	return true;
}

/*
 * Configures the run to take a thread profile of the test's source lines, if the recipe asks for one. It also turns on
 * -runtime-hooks if the run's stall is in Python or Java code. The generators of stalls and threads apply the switches.
 */
static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	const struct hunt_context *h = ((struct walk *)self)->h;
	json_t *lines = json_object_get(t->options, "lines");

	if (lines && thread_profile_check(lines, &(struct err){0}) == 0)
		cfg->thread_profile = lines;
	if (h->has_hooks && !INPUT_GIVEN(h->options, runtime_hooks) &&
	    json_object_get(json_object_get(t->options, "stall"), "kind"))
		cfg->runtime_hooks = true;
}

/* ---- learning ---- */

/*
 * Records that the line or write which the run was to delay has been delayed, if that is so. A run may end, or take
 * another path, before it gets there.
 */
static void learn_hold(struct walk *w, const struct recipe *t, const struct run_result *res)
{
	const struct attempt *attempt = t->lead == &walk_generator ? t->state : NULL;
	json_t *threads;
	bool held;

	if (!attempt || res->too_costly)
		return;
	threads = threads_result(res);
	held = attempt->kind == PLACE_WRITE ? recipe_has_stalled(t, res) : threads_first_hold_ns(threads) >= 0;
	json_decref(threads);
	if (held)
		walk_list_mark_held(&w->places, attempt->key);
	if (held && w->places.aim.test)
		json_array_append_new(w->unsaved, json_pack("{s:I}", "held", (json_int_t)attempt->key));
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct walk *w = self;
	const bool has_profile = t->thread_profile || json_object_get(t->options, "lines");
	json_t *threads = w->is_enabled && w->may_switch && has_profile ? threads_result(res) : NULL;
	const json_t *profile = json_object_get(threads, "profile");

	learn_hold(w, t, res);
	if (profile && t->thread_profile)
		walk_list_survey(&w->places, profile);
	if (profile)
		walk_list_add_lines(&w->places, profile);
	json_decref(threads);
	return 0;
}

static json_t *save(void *self)
{
	struct walk *w = self;
	json_t *record = json_incref(json_array_get(w->unsaved, 0));

	json_array_remove(w->unsaved, 0);
	return record;
}

static size_t load(void *self, const json_t *record)
{
	struct walk *w = self;

	if (json_is_integer(json_object_get(record, "tried")))
		walk_list_mark_tried(&w->places, (uint64_t)json_number_at(record, "tried"));
	if (json_is_integer(json_object_get(record, "held")))
		walk_list_mark_held(&w->places, (uint64_t)json_number_at(record, "held"));
	return 0;
}

static void describe(void *self, struct hunt_scope *scope)
{
	struct buf text = {0};

	walk_list_describe(&((struct walk *)self)->places, &text);
	if (text.len) {
		strvec_add(&scope->tested, text.data);
		scope->walk = scope->tested.v[scope->tested.n - 1];
	}
	buf_clear(&text);
}

const struct hunt_generator walk_generator = {
	.name = "walk",
	.dimension = DIMENSION_STALLS,
	.create = create,
	.work = work,
	.add = add,
	.configure = configure,
	.learn = learn,
	.save = save,
	.load = load,
	.describe = describe,
	.destroy = destroy,
};

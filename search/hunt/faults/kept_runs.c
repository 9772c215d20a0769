#include "search/hunt/faults/kept_runs.h"

#include "base/array.h"
#include "base/mem.h"
#include "search/hunt/faults/draft.h"
#include "search/hunt/weighted.h"
#include "vclock/clock.h"

#include <math.h>
#include <stdlib.h>

/* The probabilities, in percent, of the following choices. */
enum {
	DELAYED_PERCENT = 40,   /* the new fault comes some time after the event */
	AT_CHANGE_PERCENT = 70, /* otherwise, it waits for one of the node's next changes */
};

/*
 * The most classes of one family that count as behaviours. More would only differ in some generated text that
 * line_template() does not recognise.
 */
enum { FAMILY_MAX = 24 };
/* The limits of the behaviours and events in memory. Generated text can also make new families for ever. */
enum { BEHAVIOURS_MAX = 1 << 18, EVENTS_MAX = 4096 };

static bool add_behaviour(struct kept_events *known, uint64_t id)
{
	return !map_count(&known->seen, id) && known->seen.len < BEHAVIOURS_MAX && map_increment(&known->seen, id);
}

/*
 * Returns the weight for choosing this event of an earlier run, such as a new line of output, as the place of a further
 * fault. The weight falls with the number of runs that have had the event or a fault at it. An event without an id, as
 * in an old corpus, counts as seen once.
 */
static double priority(const struct kept_events *known, const struct kept_event *event)
{
	const double visits = (double)(MAX(map_count(&known->seen, event->id), 1ul) + event->extended);

	return event->worth / (visits * visits);
}

/*
 * Adds an event to those at which later runs may get a further fault. Once there are EVENTS_MAX, it drops the one with
 * the lowest priority(), which may be the new one.
 */
static void insert(struct kept_events *known, struct kept_event event)
{
	struct kept_event *least = &event;
	double lowest = priority(known, &event);

	json_incref(event.trial);
	if (known->n < EVENTS_MAX) {
		ARRAY_APPEND(known->v, known->n, event);
		return;
	}
	for (struct kept_event *other = known->v; other < known->v + known->n; other++)
		if (priority(known, other) < lowest)
			lowest = priority(known, least = other);
	json_decref(least->trial);
	*least = event;
}

/*
 * Adds the events and behaviours of a run's record from the corpus to *known, and returns the number of new behaviours.
 * An event is stored as [time, node, id].
 */
size_t kept_events_load(struct kept_events *known, const json_t *record)
{
	const json_t *events = json_object_get(record, "events"), *ids = json_object_get(record, "behaviours");
	const size_t nevents = MAX(json_array_size(events), (size_t)1);
	struct kept_event kept = {.trial = json_object_get(record, "trial"),
				  .worth = json_number_value(json_object_get(record, "worth")) / (double)nevents};
	struct recipe checked = {0};
	const bool is_valid = kept.worth > 0 && recipe_from_json(&checked, kept.trial);
	size_t added = 0;

	recipe_clear(&checked);
	for (size_t i = 0; is_valid && i < nevents; i++) {
		const json_t *event = json_array_get(events, i);
		const char *node = json_string_value(json_array_get(event, 1));

		kept.time_ns = json_integer_value(json_array_get(event, 0));
		kept.node = node ? profile_node(&known->h->profile, node) : -1;
		kept.id = (uint64_t)json_integer_value(json_array_get(event, 2));
		if (kept.time_ns >= 0 && kept.time_ns <= INT64_MAX / 4)
			insert(known, kept);
	}
	for (size_t i = 0; is_valid && i < json_array_size(ids); i++)
		added += add_behaviour(known, (uint64_t)json_integer_value(json_array_get(ids, i)));
	return added;
}

/*
 * Counts one more sighting of each known behaviour that the run first shows after `shared_ns`. Until then the run
 * repeats another, so that part does not make a behaviour less rare.
 */
static void count_known(struct kept_events *known, const struct observed *run, int64_t shared_ns)
{
	struct map counted = {0};

	for (const struct event_class *cls = run->cls; cls < run->cls + run->run.nclasses; cls++)
		if (map_count(&known->seen, cls->id) && cls->occurred && cls->first.time_ns > shared_ns &&
		    map_increment(&counted, cls->id) == 1)
			map_increment(&known->seen, cls->id);
	map_clear(&counted);
}

/*
 * Records the class of events, a line of output or a property, as a behaviour, and returns true, if it is new and
 * -feedback includes its sort. Only FAMILY_MAX similar classes count.
 */
static bool admit_class(struct kept_events *known, const struct event_class *cls)
{
	const unsigned signal = cls->kind == EVENT_PROPERTY ? FEEDBACK_PROPERTIES : FEEDBACK_LINES;

	if (!cls->occurred || cls->kind < EVENT_LINE || !(known->h->feedback & signal) ||
	    map_count(&known->families, cls->family) == FAMILY_MAX || !add_behaviour(known, cls->id))
		return false;
	if (known->has_first_run)
		map_increment(&known->families, cls->family);
	return true;
}

static json_t *trial_as_fired(const struct recipe *t)
{
	json_t *trial = recipe_json(t);
	struct plan fired = {0};

	plan_each(entry, t->applied)
		if (entry->outcome.fired)
			plan_append_copy(&fired, entry);
	json_object_set_new(trial, "faults", plan_faults_json(&fired, true));
	plan_clear(&fired);
	return trial;
}

size_t kept_events_learn(struct kept_events *known, const struct recipe *t, const struct observed *run, json_t **record)
{
	json_t *events = json_array(), *ids = json_array();
	int64_t next_ns[OBSERVED_NODES_MAX] = {0}; /* the lines that a node prints at once are one event */
	size_t n = 0;

	count_known(known, run, t->shared_ns);
	for (const struct event_class *cls = run->cls; cls < run->cls + run->run.nclasses; cls++) {
		if (!admit_class(known, cls))
			continue;
		n++;
		json_array_append_new(ids, json_integer((json_int_t)cls->id));
		if (!cls->first.nth || (cls->kind == EVENT_LINE && cls->first.time_ns < next_ns[cls->node]))
			continue;
		next_ns[cls->node] = cls->first.time_ns + NS_PER_MS;
		json_array_append_new(events, json_pack("[I, s, I]", (json_int_t)cls->first.time_ns,
							run->node[cls->node].name, (json_int_t)cls->id));
	}
	if (n && known->has_first_run && known->h->has_targets) {
		json_decref(*record);
		*record = json_pack("{s:o, s:f, s:O, s:O}", "trial", trial_as_fired(t), "worth", sqrt((double)n),
				    "events", events, "behaviours", ids);
		kept_events_load(known, *record);
	}
	known->has_first_run = true;
	json_decref(events);
	json_decref(ids);
	return n;
}

const struct kept_event *kept_events_take(struct kept_events *known, struct rng *r)
{
	struct kept_event *chosen = known->v;
	double total = 0;

	ENSURE(known->n);
	for (struct kept_event *event = known->v; event < known->v + known->n; event++)
		if (weighted_offer(r, &total, priority(known, event)))
			chosen = event;
	chosen->extended++;
	return chosen;
}

void kept_events_clear(struct kept_events *known)
{
	for (size_t i = 0; i < known->n; i++)
		json_decref(known->v[i].trial);
	free(known->v);
	map_clear(&known->seen);
	map_clear(&known->families);
}

/* ---- the generator ---- */

struct kept_runs {
	struct hunt_context *h;
	struct kept_events events;
	bool has_corpus_runs;
	json_t *unsaved; /* the record of the last run, if it was kept */
};

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct kept_runs *k = xnew(struct kept_runs);

	k->events.h = k->h = h;
	return k;
}

/*
 * Returns WORK_NEW if there is an earlier run with a new behaviour that a further fault could extend, and otherwise
 * WORK_NONE. It returns WORK_EARLY instead if -corpus has supplied such runs.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct kept_runs *k = self;

	if (!k->events.n || !k->h->has_targets)
		return WORK_NONE;
	return k->has_corpus_runs ? WORK_EARLY : WORK_NEW;
}

/*
 * Adds one random fault at or shortly after d->trial->shared_ns, the time at which the run that is being repeated
 * showed a new behaviour.
 */
static void draft_at_event(struct draft *d)
{
	struct trigger when = {.time_ns = d->trial->shared_ns, .node = *(const int *)d->trial->state};

	d->each_ns = d->profile->longest_ns / 2;
	if (percent_chance(d->rng, DELAYED_PERCENT))
		when.time_ns +=
			draw_magnitude(d->rng, 10 * NS_PER_US, profile_duration(d->profile, d->rng, d->each_ns / 4));
	else
		when.waits = percent_chance(d->rng, AT_CHANGE_PERCENT);
	draft_add_one_of(d, ALL_KINDS, &when);
}

/* Makes the run repeat an earlier one up to an event that was new in that run, and adds one fault there. */
static bool add(void *self, struct recipe *t)
{
	struct kept_runs *k = self;
	const struct observed_summary *run = &hunt_workload(k->h)->seen.run;
	const struct kept_event *event = kept_events_take(&k->events, &k->h->rng);
	int *node = t->state = xnew(int);

	*node = event->node;
	ENSURE(recipe_from_json(t, event->trial));
	t->shared_ns = event->time_ns ?: rng_range(&k->h->rng, run->first_ns, run->last_ns);
	for (size_t i = t->plan.n; i--;)
		if (plan_fired_at(&t->plan.v[i]) > t->shared_ns)
			plan_remove(&t->plan, i);
	/*
	 * Restore the user's faults, except for kinds that choose faults themselves: those would repeat what the kept
	 * run already has from them.
	 */
	plan_each(given, &k->h->options->faults.plan)
		if (!plan_lookup(&t->plan, given->spec.id) && !(given->spec.kind->flags & KIND_GENERATOR))
			plan_append_copy(&t->plan, given);
	recipe_repeat(t, t->seed, t->shared_ns);
	return draft_with(k->h, t, draft_at_event);
}

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct kept_runs *k = self;
	struct observed run;

	observed_view(&res->observed, &run);
	return res->cls == CLASS_PASS ? kept_events_learn(&k->events, t, &run, &k->unsaved) : 0;
}

static double cost(void *self, const struct recipe *t, const struct run_result *res)
{
	return draft_cost(((struct kept_runs *)self)->h, t, res);
}

static json_t *save(void *self)
{
	struct kept_runs *k = self;
	json_t *record = k->unsaved;

	k->unsaved = NULL;
	return record;
}

static size_t load(void *self, const json_t *record)
{
	struct kept_runs *k = self;

	/* Kept runs get no larger share in a hunt that continues another, which divides its runs as that one did. */
	k->has_corpus_runs |= json_object_get(record, "trial") && !k->h->corpus->tried;
	return kept_events_load(&k->events, record);
}

static void destroy(void *self)
{
	struct kept_runs *k = self;

	json_decref(k->unsaved);
	kept_events_clear(&k->events);
	free(k);
}

const struct hunt_generator kept_generator = {
	.name = "faults",
	.dimension = DIMENSION_FAULTS,
	.create = create,
	.work = work,
	.add = add,
	.learn = learn,
	.cost = cost,
	.save = save,
	.load = load,
	.destroy = destroy,
};

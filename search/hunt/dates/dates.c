#include "search/hunt/dates/dates.h"

#include "base/mem.h"
#include "base/printable.h"
#include "run/host_files/epoch.h"
#include "run/result.h"
#include "search/clock/calendar.h"
#include "search/clock/clock.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct date_search {
	const struct hunt_context *h;
	struct rng rng;
	struct calendar calendar;
	struct strvec unknown_zones;
	int64_t first_s, last_s; /* when the workload begins and ends, in seconds since the start of the run */
	uint64_t runs;
	uint64_t crossed; /* a bit for each boundary that a passing run has crossed */
};

/*
 * Returns whether this hunt may change the date. It may not in a retest, if the user has set the date, or under `simrun
 * flaky`, which chooses the dates of its tests itself.
 */
static bool may_vary(const struct hunt_context *h)
{
	return !(h->given & DIMENSION_DATES) && !h->focus && !h->likely && !h->options->cfg.test;
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	const struct observed_summary *run = &h->profile.seen.run;
	struct date_search *ds = xnew(struct date_search);
	int64_t from_s;

	ds->h = h;
	ds->first_s = run->startup.said ? run->startup.time_ns / NS_PER_S : 0;
	ds->last_s = h->virtual_ns / NS_PER_S;
	rng_init(&ds->rng, h->profile.seed, "hunt dates");
	if (!may_vary(h) || ds->last_s - ds->first_s < CLOCK_LONG_RUN_S)
		return ds;
	from_s = run->epoch_s + ds->last_s; /* no run may start before the newest of its files */
	for (unsigned i = 0; i < OBSERVED_ZONES && *run->zones[i]; i++)
		if (!calendar_add_zone(&ds->calendar, run->zones[i], from_s))
			strvec_add(&ds->unknown_zones, run->zones[i]);
	ENSURE(calendar_add_zone(&ds->calendar, "UTC", from_s));
	while (ds->calendar.n && ds->calendar.v[ds->calendar.n - 1].at_s > EPOCH_LATEST_FILE)
		ds->calendar.n--;
	ENSURE(ds->calendar.n <= 64);
	return ds;
}

/*
 * Returns WORK_EARLY until each calendar boundary, such as a midnight, has had a run that crosses it, and then
 * WORK_STALE. Returns WORK_NONE if there is no boundary.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct date_search *ds = self;

	return ds->runs < ds->calendar.n ? WORK_EARLY : ds->calendar.n ? WORK_STALE : WORK_NONE;
}

/*
 * Makes the run repeat the hunt's first run with another start date, so that it crosses the next of the calendar
 * boundaries, such as a midnight. On its first try, a boundary falls into the middle third of the workload, and later
 * anywhere in it.
 */
static bool add(void *self, struct recipe *t)
{
	struct date_search *ds = self;
	const int64_t margin_s = ds->runs < ds->calendar.n ? (ds->last_s - ds->first_s) / 3 : 1;
	const int64_t after_s = rng_range(&ds->rng, ds->first_s + margin_s, ds->last_s - margin_s);
	const struct boundary *b = &ds->calendar.v[ds->runs++ % ds->calendar.n];

	recipe_repeat(t, ds->h->profile.seed, 0);
	json_object_set_new(t->options, "date",
			    json_pack("[I,o]", (json_int_t)(b->at_s - after_s),
				      json_sprintf("%s after about %" PRId64 " s", b->text, after_s)));
	return true;
}

/*
 * Sets the run's start date from the recipe. It drops a date that is invalid or older than the program's files, as one
 * from a corpus may be.
 */
static void configure(void *self, struct recipe *t, struct run_config *cfg)
{
	const struct hunt_context *h = ((const struct date_search *)self)->h;
	const bool extends = t->lead && t->lead != &date_generator;
	json_int_t epoch_s;
	const char *text;

	if (extends || !may_vary(h) || json_unpack(t->options, "{s:[I,s]}", "date", &epoch_s, &text) ||
	    epoch_s <= h->profile.seen.run.epoch_s || epoch_s > EPOCH_LATEST_FILE) {
		json_object_del(t->options, "date");
		return;
	}
	cfg->usual_epoch_s = h->profile.seen.run.epoch_s;
	cfg->epoch_s = epoch_s;
}

/*
 * Records which calendar boundaries, such as a midnight, a passing run has crossed, for the hunt's summary. A failing
 * run does not count, because something may have expired before it reached its boundary. Returns 0.
 */
static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct date_search *ds = self;
	const int64_t start_s = json_integer_value(json_array_get(json_object_get(t->options, "date"), 0));

	for (size_t i = 0; i < ds->calendar.n && start_s && res->cls == CLASS_PASS; i++)
		if (start_s < ds->calendar.v[i].at_s && ds->calendar.v[i].at_s <= start_s + res->virtual_ns / NS_PER_S)
			ds->crossed |= UINT64_C(1) << i;
	return 0;
}

bool recipe_has_date(const struct recipe *t)
{
	return json_object_get(t->options, "date") != NULL;
}

void recipe_describe_date(const struct recipe *t, struct find_lines *out)
{
	const char *text = json_string_value(json_array_get(json_object_get(t->options, "date"), 1));

	if (text)
		find_say_as(out, ROLE_SCOPE, "its date reaches %s", text);
}

static void list_boundaries(const struct calendar *c, uint64_t which, struct strvec *phrases)
{
	struct buf list = {0};

	for (size_t i = 0; i < c->n; i++)
		if (which >> i & 1)
			buf_addf(&list, "%s%s", list.len ? ", " : "", c->v[i].text);
	if (list.len)
		strvec_addf(phrases, "the calendar: %s", list.data);
	buf_clear(&list);
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct date_search *ds = self;

	list_boundaries(&ds->calendar, ds->crossed, &scope->tested);
	list_boundaries(&ds->calendar, ~ds->crossed, &scope->untested);
	for (size_t i = 0; i < ds->unknown_zones.n; i++) {
		struct buf name = {0};

		printable_add(&name, ds->unknown_zones.v[i], strlen(ds->unknown_zones.v[i]));
		strvec_addf(&scope->untested, "the time zone %s (it is not in the host's tzdata)", name.data);
		buf_clear(&name);
	}
	if (ds->calendar.n && ds->h->profile.seen.run.lacks_zones)
		strvec_addf(&scope->untested, "time zones after the first %d", OBSERVED_ZONES);
}

static void destroy(void *self)
{
	struct date_search *ds = self;

	free(ds->calendar.v);
	strvec_clear(&ds->unknown_zones);
	free(ds);
}

const struct hunt_generator date_generator = {
	.name = "dates",
	.dimension = DIMENSION_DATES,
	.create = create,
	.work = work,
	.add = add,
	.configure = configure,
	.learn = learn,
	.describe = describe,
	.destroy = destroy,
};

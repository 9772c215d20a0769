/* Finds the ticks and the part of the date that a failure needs. */
#include "base/mem.h"
#include "binary/code/stack.h"
#include "engine/threads/race.h"
#include "engine/threads/stall.h"
#include "run/host_files/epoch.h"
#include "search/clock/clock.h"
#include "vclock/clock.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum {
	DAY = 86400,
	WEEKS_OF_YEAR = 52 * 7 * DAY,
	NEARBY_S = 600,
	FRAMES_SHOWN = 3,
	FEW_TICKS = 7,          /* this many ticks delay a thread by less than an ordinary preemption */
	BURST_NS = 50 * 1000000 /* a healthy machine has at most one such preemption in this time */
};

enum kind { TICK, CALENDAR, MIDNIGHT, EXPIRY, UNREAL, KINDS };

static const struct {
	const char *name;
	enum clock_need need;
} kinds[KINDS] = {
	[TICK] = {"tick", CLOCK_NEEDED},
	[CALENDAR] = {"calendar", CLOCK_NEEDED},
	[MIDNIGHT] = {"midnight", CLOCK_NEEDED},
	[EXPIRY] = {"expiry", CLOCK_LISTED},
	[UNREAL] = {"unusual-clock", CLOCK_DISMISSED},
};

struct explanation {
	const struct clock_prober *prober;
	struct run_config *best;    /* the simplest configuration that has failed */
	struct buf ticks, location; /* the ticks and tick_location of the run of `best` */
	struct run_result last;     /* the result of the latest run */
	bool spent;                 /* the budget is used up, so a probe that did not fail proves nothing */
	int64_t length_s;           /* the virtual duration of the run with the default clock */
	struct causes *out;
};

static bool fails(struct explanation *x, const struct run_config *cfg)
{
	enum clock_answer answer;

	run_result_clear(&x->last);
	x->last = (struct run_result){0};
	answer = x->spent ? CLOCK_NO_BUDGET : x->prober->run(x->prober->ctx, cfg, &x->last);
	x->spent = answer == CLOCK_NO_BUDGET;
	return answer == CLOCK_FAILS;
}

static void copy_buf(struct buf *to, const struct buf *from)
{
	buf_clear(to);
	if (from->len)
		buf_add(to, from->data, from->len);
}

/* Makes a run with `cfg`. If the test fails, stores `cfg` as x->best and returns true. */
static bool adopt_if_fails(struct explanation *x, struct run_config cfg)
{
	if (!fails(x, &cfg))
		return false;
	*x->best = cfg;
	copy_buf(&x->ticks, &x->last.ticks);
	copy_buf(&x->location, &x->last.tick_location);
	return true;
}

/* ---- ticks ---- */

static struct run_config with_ticks(struct run_config cfg, enum tick_mode mode, int64_t first, int64_t last)
{
	cfg.ticks = mode;
	cfg.first_tick = first;
	cfg.last_tick = last;
	return cfg;
}

/* Returns whether the ticks in the BURST_NS up to tick `last` add up to more delay than a healthy machine has. */
static bool ends_burst(const struct buf *ticks, size_t last)
{
	const int64_t since_ns = ticks_at(ticks, last).at_ns - BURST_NS;
	int64_t lost_ns = 0;

	for (size_t i = last + 1; i-- && ticks_at(ticks, i).at_ns > since_ns && lost_ns <= STALL_LEAST_NS;)
		lost_ns += ticks_at(ticks, i).delay_ns;
	return lost_ns > STALL_LEAST_NS;
}

static int by_id(const void *a, const void *b)
{
	const int64_t x = ((const struct tick *)a)->id, y = ((const struct tick *)b)->id;

	return (x > y) - (x < y);
}

/*
 * Bisects for the shortest prefix of the ticks with which the test fails, and returns its length. Bisection works
 * because removing later ticks leaves the beginning of a run unchanged.
 */
static size_t drop_later_ticks(struct explanation *x, const struct buf *sorted)
{
	size_t least = 0, enough = ticks_count(sorted);

	while (least < enough && !x->spent) {
		const size_t n = (least + enough) / 2;

		if (adopt_if_fails(
			    x, n ? with_ticks(*x->best, x->best->ticks, x->best->first_tick, ticks_at(sorted, n - 1).id)
				 : with_ticks(*x->best, TICKS_ON, TICK_NONE, 0)))
			enough = n;
		else
			least = n + 1;
	}
	return enough;
}

/* Returns whether the test still fails with only the last few of the first `count` ticks. */
static bool drop_earlier_ticks(struct explanation *x, const struct buf *sorted, size_t count)
{
	const int64_t last = ticks_at(sorted, count - 1).id;

	for (size_t n = 1; n <= FEW_TICKS && n / 2 < count; n = 2 * n + 1)
		if (adopt_if_fails(x, with_ticks(*x->best, TICKS_ON, ticks_at(sorted, count - MIN(n, count)).id, last)))
			return true;
	return false;
}

/*
 * Returns whether the test still fails when the jump of the wall clock with number `id` is replaced by an ordinary
 * tick. If necessary, shifts the start of the run so that a new second begins at that tick.
 */
static bool replace_step(struct explanation *x, int64_t id)
{
	struct run_config cfg = with_ticks(*x->best, TICKS_ON, id, id);

	if (adopt_if_fails(x, cfg))
		return true;
	if (!ticks_count(&x->last.ticks))
		return false;
	cfg.epoch_fraction_ns = clock_fraction_for(ticks_at(&x->last.ticks, 0));
	return adopt_if_fails(x, cfg);
}

/* Returns whether the failure disappears when the start of the run is shifted by half a second. */
static bool needs_second(struct explanation *x)
{
	struct run_config cfg = *x->best;

	cfg.epoch_fraction_ns = (cfg.epoch_fraction_ns + NS_PER_S / 2) % NS_PER_S;
	return x->best->epoch_fraction_ns && !adopt_if_fails(x, cfg);
}

/*
 * Adds the location of a tick to its cause. `location` has its frames as JSON. A delay of I/O is one side of a race
 * between syscalls, so the cause's details get that side too.
 */
static void say_location(struct cause *cause, const struct buf *location, bool is_io)
{
	json_t *frames = json_loadb(location->data, location->len, 0, NULL);
	struct stack stack = {0};
	struct buf text = {0};

	stack_from_json(&stack, frames);
	stack_short(&stack, FRAMES_SHOWN, &text);
	cause_say(cause, "  the %s is in %s", is_io ? "I/O" : "later read", text.data);
	if (is_io)
		json_object_update_new(cause->details, json_pack("{s:o, s:{}}", "parked",
								 race_side_json(stack_first_own(&stack)), "other"));
	buf_clear(&text);
	stack_clear(&stack);
	json_decref(frames);
}

static void say_tick(struct explanation *x, struct tick tick)
{
	const char *unit = tick.kind == TICK_WALL && needs_second(x) ? "second" : "millisecond";
	const bool is_alone = x->best->first_tick == tick.id;
	struct cause *cause = causes_add(x->out, kinds[TICK].name);

	cause->disturbs = true;
	if (!is_alone)
		cause_say(cause, "needs ticks: fails if up to a millisecond passes before some clock reads or I/O");
	else if (tick.kind == TICK_IO)
		cause_say(cause, "needs a tick: fails if I/O takes 1.2ms, so that a timer or a thread overtakes it");
	else
		cause_say(cause, "needs a tick: fails if a new %s begins between two reads of the %s clock", unit,
			  tick.kind == TICK_WALL ? "wall" : "monotonic");
	cause->details =
		json_pack("{s:I,s:I}", "first_tick", (json_int_t)x->best->first_tick, "last_tick", (json_int_t)tick.id);
	if (x->location.len)
		say_location(cause, &x->location, tick.kind == TICK_IO);
}

static bool has_healthy_ticks(struct explanation *x, const struct buf *sorted, size_t count)
{
	if (x->best->ticks == TICKS_SECONDS)
		return replace_step(x, ticks_at(sorted, count - 1).id);
	if (x->spent) /* the last tick may be far from the failure */
		return clock_is_ordinary(x->best, &x->ticks);
	return drop_earlier_ticks(x, sorted, count) || !x->ticks.len ||
	       !ends_burst(&x->ticks, ticks_count(&x->ticks) - 1);
}

static void explain_ticks(struct explanation *x)
{
	struct buf sorted = {0};
	size_t count;

	if (x->best->first_tick == TICK_NONE || !x->ticks.len)
		return;
	copy_buf(&sorted, &x->ticks);
	qsort(sorted.data, ticks_count(&sorted), sizeof(struct tick), by_id);
	count = drop_later_ticks(x, &sorted);
	if (count && has_healthy_ticks(x, &sorted, count))
		say_tick(x, ticks_at(&sorted, count - 1));
	else if (count)
		cause_say(causes_add(x->out, kinds[UNREAL].name), "has failed only with %s%s",
			  x->best->ticks == TICKS_SECONDS ? "a wall clock that steps forward"
							  : "more ticks than a healthy machine has",
			  x->spent ? "; simrun shrink continues" : "");
	buf_clear(&sorted);
}

/* ---- the date ---- */

struct run_config clock_with_usual_date(struct run_config cfg)
{
	cfg.epoch_s = cfg.usual_epoch_s ? cfg.usual_epoch_s : cfg.epoch_s;
	cfg.usual_epoch_s = 0;
	return cfg;
}

static bool fails_at(struct explanation *x, int64_t epoch_s)
{
	struct run_config cfg = *x->best;

	cfg.epoch_s = epoch_s;
	return fails(x, &cfg);
}

static bool is_near_midnight(int64_t epoch_s)
{
	return (epoch_s % DAY + NEARBY_S / 2) % DAY < NEARBY_S;
}

/* Returns `epoch_s`, advanced by whole years until it is later than `after_s`. */
static int64_t anniversary(time_t epoch_s, int64_t after_s)
{
	struct tm tm = {0};

	for (gmtime_r(&epoch_s, &tm); epoch_s <= after_s; epoch_s = timegm(&tm))
		tm.tm_year++;
	return epoch_s;
}

/*
 * Reruns the test on other dates to find what about its date matters. Returns the kind of cause, and sets *words to the
 * beginning of the cause's sentence.
 */
static enum kind classify_date(struct explanation *x, const char **words)
{
	const int64_t usual_s = x->best->usual_epoch_s;
	int64_t at_s = x->best->epoch_s, control_s;

	/* Check whether the test fails only around midnight. */
	if (is_near_midnight(at_s)) {
		*words = "needs the instant of midnight";
		if (fails_at(x, at_s - NEARBY_S))
			at_s -= NEARBY_S;
		else if (fails_at(x, at_s + NEARBY_S))
			at_s += NEARBY_S;
		else
			return MIDNIGHT;
	}
	/*
	 * Check for an expiry with two control runs on later dates. One has the default weekday, and the other the
	 * default month and day. Both have the default time of day.
	 */
	control_s = usual_s + ((at_s - usual_s) / WEEKS_OF_YEAR + 1) * WEEKS_OF_YEAR;
	*words = "needs a later date, as if a certificate or a fixed date has expired";
	/* A long run may cross the same boundary in the controls, but not if it starts after that boundary. */
	if (fails_at(x, control_s) && fails_at(x, anniversary(usual_s, control_s)) &&
	    (x->length_s < CLOCK_LONG_RUN_S || fails_at(x, at_s + x->length_s)))
		return EXPIRY;
	/* Try the failing date with the default time of day, and then the reverse. */
	if (fails_at(x, at_s - at_s % DAY + usual_s % DAY))
		*words = "depends on the date";
	else if (fails_at(x, usual_s - usual_s % DAY + DAY + at_s % DAY))
		*words = "depends on the time of day";
	else
		*words = "depends on the date or time";
	return CALENDAR;
}

static void explain_date(struct explanation *x)
{
	const time_t start = x->best->epoch_s;
	const char *words;
	const enum kind kind = classify_date(x, &words);
	struct cause *cause = causes_add(x->out, kinds[kind].name);
	struct buf option = {0};
	char day[64];
	struct tm tm = {0};

	gmtime_r(&start, &tm);
	strftime(day, sizeof day, "%A, %-d %B, at %H:%M UTC", &tm);
	epoch_format(&option, start);
	cause->disturbs = kind != CALENDAR;
	cause_say(cause, "%s: fails on %s (-epoch %s)", words, day, option.data);
	cause->details = json_pack("{s:I}", "epoch_s", (json_int_t)start);
	buf_clear(&option);
}

/* ---- ticks and date together ---- */

static bool has_kind(const struct causes *causes, enum kind kind)
{
	for (size_t i = 0; i < causes->n; i++)
		if (!strcmp(causes->v[i].kind, kinds[kind].name))
			return true;
	return false;
}

bool clock_blames_expiry(const struct causes *causes)
{
	return has_kind(causes, EXPIRY);
}

bool clock_blames_midnight(const struct causes *causes)
{
	return has_kind(causes, MIDNIGHT);
}

bool clock_precedes_expiry(const struct causes *causes, int64_t epoch_s)
{
	/* Allow a day's margin, because runs that cross one boundary start at different times on the day before it. */
	for (size_t i = 0; i < causes->n; i++)
		if (!strcmp(causes->v[i].kind, kinds[EXPIRY].name))
			return epoch_s + DAY < json_integer_value(json_object_get(causes->v[i].details, "epoch_s"));
	return false;
}

bool clock_blames_date(const struct causes *causes)
{
	return has_kind(causes, CALENDAR) || has_kind(causes, MIDNIGHT) || has_kind(causes, EXPIRY);
}

static enum clock_need need_of(const struct causes *causes)
{
	enum clock_need need = CLOCK_NOT_NEEDED;

	for (enum kind kind = 0; kind < KINDS; kind++)
		if (has_kind(causes, kind))
			need = MAX(need, kinds[kind].need);
	return need;
}

static void explain(struct explanation *x)
{
	struct run_config *best = x->best;

	/* The clock is not the cause if the test also fails with the default clock. */
	if (adopt_if_fails(x, with_ticks(clock_with_usual_date(*best), TICKS_OFF, 0, 0)))
		return;
	x->length_s = x->last.virtual_ns / NS_PER_S;
	/* If both the ticks and the date were varied, try to do without one of them. */
	if (best->ticks && best->usual_epoch_s && !adopt_if_fails(x, clock_with_usual_date(*best)))
		adopt_if_fails(x, with_ticks(*best, TICKS_OFF, 0, 0));
	if (x->spent && clock_is_ordinary(best, &x->ticks))
		return;
	if (best->ticks)
		explain_ticks(x);
	if (best->usual_epoch_s && need_of(x->out) != CLOCK_DISMISSED)
		explain_date(x);
}

enum clock_need clock_explain(struct clock_search *cs, const struct clock_prober *prober, struct run_config *cfg,
			      const struct buf *ticks, struct causes *out)
{
	struct explanation x = {.prober = prober, .best = cfg, .out = out};
	const bool has_steps = cfg->ticks == TICKS_SECONDS;

	if (!cfg->ticks && !cfg->usual_epoch_s)
		return CLOCK_NOT_NEEDED;
	copy_buf(&x.ticks, ticks);
	explain(&x);
	buf_clear(&x.ticks);
	buf_clear(&x.location);
	run_result_clear(&x.last);
	cs->dismissed += has_steps && need_of(out) == CLOCK_DISMISSED;
	return need_of(out);
}

bool clock_has_healthy_ticks(const struct run_config *cfg, const struct buf *ticks)
{
	for (size_t i = 0; i < ticks_count(ticks); i++)
		if (ticks_at(ticks, i).delay_ns && (cfg->ticks == TICKS_SECONDS || ends_burst(ticks, i)))
			return false;
	return true;
}

bool clock_is_ordinary(const struct run_config *cfg, const struct buf *ticks)
{
	return clock_has_healthy_ticks(cfg, ticks) && (!cfg->usual_epoch_s || !is_near_midnight(cfg->epoch_s));
}

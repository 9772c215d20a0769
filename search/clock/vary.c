/* Chooses the clock for each run of a suite. The most productive clocks come first, and ten runs cover every kind. */
#include "base/mem.h"
#include "base/rng.h"
#include "run/host_files/epoch.h"
#include "search/clock/clock.h"
#include "vclock/clock.h"

enum { MINUTE = 60, HOUR = 3600, DAY = 86400, SUNDAY = 1, SATURDAY = 7 };
/*
 * Limits for -ticks seconds. A suite that measures durations with the wall clock fails in that mode, and dismissing
 * each such failure takes runs.
 */
enum { DISMISSALS_MAX = 2, SUSPECTS_MAX = 8, WAIT_NS = 10000000 };

/* The clocks that successive runs use. A month, day or weekday of 0 matches any. */
static const struct clock_choice {
	enum tick_mode ticks;
	int month, day, weekday;
	int second; /* the start time, in seconds after midnight; 0 keeps the default date */
} choices[] = {
	{.ticks = TICKS_OFF},
	{TICKS_ON, .month = 3, .day = 31, .second = 23 * HOUR + 40 * MINUTE}, /* between two shorter months */
	{.ticks = TICKS_ON},
	{TICKS_ON, .month = 1, .day = 1, .second = 20 * MINUTE},
	{.ticks = TICKS_SECONDS},
	{TICKS_ON, .month = 2, .day = 29, .second = 12 * HOUR + 30 * MINUTE},
	{TICKS_ON, .weekday = SUNDAY, .second = 5 * HOUR + 59 * MINUTE},
	{TICKS_ON, .month = 12, .day = 31, .second = 18 * HOUR + 30 * MINUTE},
	{.ticks = TICKS_SECONDS},
	{TICKS_OFF, .month = 12, .day = 31, .second = DAY},
	{TICKS_OFF, .weekday = SATURDAY, .second = 15 * HOUR + 30 * MINUTE},
	{.ticks = TICKS_SECONDS},
};

/* Returns the start of the first day that matches *v and follows the day of `after_s`. */
static int64_t next_day(int64_t after_s, const struct clock_choice *v)
{
	for (time_t day = (after_s / DAY + 1) * DAY;; day += DAY) {
		struct tm tm;

		ENSURE(gmtime_r(&day, &tm));
		if ((!v->month || v->month == tm.tm_mon + 1) && (!v->day || v->day == tm.tm_mday) &&
		    (!v->weekday || v->weekday == tm.tm_wday + 1))
			return day;
	}
}

static void cross_midnight(struct rng *r, int64_t midnight_s, int64_t length_ns, struct run_config *cfg)
{
	const int64_t before_ns = rng_range(r, 1, MIN(length_ns, MINUTE * NS_PER_S));

	cfg->epoch_s = midnight_s - before_ns / NS_PER_S - 1;
	cfg->epoch_fraction_ns = NS_PER_S - before_ns % NS_PER_S;
}

void clock_vary_date(const struct clock_search *cs, uint64_t n, struct run_config *cfg)
{
	const struct clock_choice *v = &choices[n % ARRAY_LEN(choices)];
	const uint64_t round = n / ARRAY_LEN(choices);
	struct rng r;

	if (!v->second || cfg->epoch_s >= EPOCH_LATEST_FILE)
		return;
	rng_init(&r, cfg->seed + n, "date");
	cfg->usual_epoch_s = cfg->epoch_s;
	if (round % 2 && v->second != DAY)
		cfg->epoch_s += rng_range(&r, 1, INT64_C(365) * DAY);
	else
		cfg->epoch_s = next_day(cfg->epoch_s, v) + v->second;
	if (v->second == DAY && round % 2 == 0 && cs->usual_ns > 1 && !cfg->epoch_fraction_ns)
		cross_midnight(&r, cfg->epoch_s, cs->usual_ns, cfg);
}

void clock_shift_start(struct rng *r, int64_t length_ns, struct run_config *cfg)
{
	const int64_t midnight_s = (cfg->epoch_s / DAY + 1) * DAY;

	if (midnight_s - cfg->epoch_s <= MINUTE + 1)
		cross_midnight(r, midnight_s, length_ns, cfg);
	else
		cfg->epoch_fraction_ns = rng_range(r, 1, NS_PER_S - 1);
}

enum tick_mode clock_ticks_of(const struct clock_search *cs, uint64_t n)
{
	const enum tick_mode ticks = choices[n % ARRAY_LEN(choices)].ticks;

	return ticks == TICKS_SECONDS && cs->dismissed >= DISMISSALS_MAX ? TICKS_ON : ticks;
}

bool clock_excuses(const struct run_config *cfg, int64_t test_ns, size_t failures)
{
	return cfg->ticks == TICKS_SECONDS && (test_ns >= WAIT_NS || failures > SUSPECTS_MAX);
}

int64_t clock_fraction_for(struct tick tick)
{
	return NS_PER_S - (tick.at_ns + NS_PER_MS / 2) % NS_PER_S;
}

#include "search/clock/calendar.h"

#include "base/array.h"
#include "base/err.h"
#include "base/mem.h"
#include "symptom/printed.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

/* The calendar is scanned in steps of STEP_S, which divides the offset of every time zone. */
enum { STEP_S = 900, YEAR_S = 372 * 86400 };

enum sort { DAY, MONTH, YEAR, FORWARD, BACK, SORTS };

static const char *const names[SORTS] = {"midnight", "the end of a month", "the end of a year",
					 "the start of summer time", "the end of summer time"};

/*
 * Returns which calendar boundary lies between two local times: a change of the UTC offset, or a new year, month or
 * day. Returns SORTS if there is none.
 */
static enum sort sort_between(const struct tm *before, const struct tm *after)
{
	if (before->tm_gmtoff != after->tm_gmtoff)
		return before->tm_gmtoff < after->tm_gmtoff ? FORWARD : BACK;
	if (before->tm_mon != after->tm_mon)
		return before->tm_year != after->tm_year ? YEAR : MONTH;
	return before->tm_mday != after->tm_mday ? DAY : SORTS;
}

static void insert(struct calendar *c, int64_t at_s, enum sort sort, const char *zone)
{
	size_t i = 0;

	while (i < c->n && c->v[i].at_s < at_s)
		i++;
	if (i < c->n && c->v[i].at_s == at_s)
		return;
	c->v = array_grow(c->v, c->n + 1, sizeof *c->v);
	memmove(&c->v[i + 1], &c->v[i], (c->n++ - i) * sizeof *c->v);
	c->v[i].at_s = at_s;
	snprintf(c->v[i].text, sizeof c->v[i].text, "%s in %s", names[sort], zone);
}

/*
 * Returns whether `zone` is an installed time zone or a POSIX TZ rule. The name comes from a guest, so it must not make
 * libc open other files. libc would silently treat an unknown name as UTC.
 */
static bool is_known(const char *zone)
{
	char *path = xasprintf("/usr/share/zoneinfo/%s", zone);
	const bool has_file = text_matches(zone, "^[A-Za-z][A-Za-z0-9_+/-]*$", NULL) && !access(path, R_OK);

	free(path);
	return has_file ||
	       text_matches(zone, "^(UTC|[A-Z]{3,}[+-]?[0-9][A-Z0-9:+-]*(,[JM0-9.]+(/[0-9:]+)?){0,2})$", NULL);
}

static void set_zone(const char *zone)
{
	ENSURE(!(zone ? setenv("TZ", zone, true) : unsetenv("TZ")));
	tzset();
}

bool calendar_add_zone(struct calendar *c, const char *zone, int64_t from_s)
{
	const char *own = getenv("TZ");
	bool found[SORTS + 1] = {[SORTS] = true};
	time_t at = from_s / STEP_S * STEP_S;
	struct tm before, after;
	char *saved;

	if (!is_known(zone))
		return false;
	saved = own ? xstrdup(own) : NULL;
	set_zone(zone);
	ENSURE(localtime_r(&at, &before));
	for (at += STEP_S; at < from_s + YEAR_S; at += STEP_S) {
		enum sort sort;

		ENSURE(localtime_r(&at, &after));
		sort = sort_between(&before, &after);
		if (!found[sort])
			insert(c, at, sort, zone);
		found[sort] = true;
		before = after;
	}
	set_zone(saved);
	free(saved);
	return true;
}

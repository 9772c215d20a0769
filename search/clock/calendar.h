/* The instants at which a day, a month, a year or summer time ends. */
#ifndef SEARCH_CLOCK_CALENDAR_H
#define SEARCH_CLOCK_CALENDAR_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct boundary {
	int64_t at_s;
	char text[112]; /* "the end of summer time in Europe/Berlin" */
};

/* In the order of time. The caller frees `v`. */
struct calendar {
	struct boundary *v;
	size_t n;
};

/* Adds the zone's first boundary of each sort after `from_s`. `zone` is a value of TZ. False: the host lacks it. */
bool calendar_add_zone(struct calendar *c, const char *zone, int64_t from_s);

#endif

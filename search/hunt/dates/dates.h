/* Repeats the first run of a long test at dates at which it crosses a boundary of the calendar. */
#ifndef HUNT_DATES_DATES_H
#define HUNT_DATES_DATES_H

#include "report/document/lines.h"
#include "search/hunt/generator.h"

/* Returns whether the hunt has given the run another date. */
bool recipe_has_date(const struct recipe *t);
/* Adds a line to a find that names the calendar boundary which the run crosses, if the hunt has changed its date. */
void recipe_describe_date(const struct recipe *t, struct find_lines *out);

#endif

/* The targets of built-in clients, in the forms that people copy from the settings of other clients. */
#ifndef WORKLOAD_WIRE_TARGET_H
#define WORKLOAD_WIRE_TARGET_H

#include "base/strvec.h"
#include "workload/wire/url.h"

/* Appends a URL for each server of the list. postgres://A,B/DB has two, as for libpq. */
void target_split(const char *list, struct strvec *urls);
/*
 * Moves a login or a database from the query to its usual place, and drops the parameters that only tune a client.
 * Returns 0, or -1 with *e if a parameter could change what is tested.
 */
int target_apply_query(struct url *url, struct err *e);

#endif

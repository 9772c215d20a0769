#ifndef STORE_MIGRATE_INPUTS_H
#define STORE_MIGRATE_INPUTS_H

#include "run/host_files/format.h"

/* Does what inputs_from_json() does, for the inputs.json of any release. */
int stored_inputs_parse(struct inputs *in, json_t *j, struct err *e);

#endif

/* run_result.gave_up in reports and in result.json. */
#ifndef RUN_RESULT_GAVE_UP_H
#define RUN_RESULT_GAVE_UP_H

#include "run/run.h"

#include <jansson.h>

/* That the failure may be the script's own; or NULL. */
const char *gave_up_hint(enum gave_up how);
/* Adds the member to a result, and the hint to its others. */
void gave_up_store(enum gave_up how, json_t *result);
enum gave_up gave_up_load(const json_t *result);

#endif

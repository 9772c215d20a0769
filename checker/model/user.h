/* Loading a user's model. */
#ifndef CHECKER_USER_H
#define CHECKER_USER_H

#include "checker/model/model.h"
#include "checker/model/spec.h"

/* Lives until the process ends. NULL: e->msg says why. */
const struct model *model_load(const char *path, struct err *e);
/* The same of one that is loaded already; for free(). */
struct model *model_of_user(const struct simrun_model *u, const char *path);
/* Could the completed operation i have returned in state s what the other one was given? Asked only with an integer for an integer, or a
 * string for a string: the model need not expect anything else. */
bool user_could_return(struct machine *m, state_t s, uint32_t i, uint32_t other);
void user_ops_clear(struct part *p);

#endif

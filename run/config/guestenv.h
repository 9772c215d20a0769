/*
 * The environment of the guests: PATH, HOME, USER and SHELL of the caller, a fixed TERM, LANG and TZ, the SIMRUN_*
 * variables, defaults for runtimes, and what -env names. Nothing else passes without -env-all, so a run does not depend
 * on who starts it from where.
 */
#ifndef TRACER_GUESTENV_H
#define TRACER_GUESTENV_H

#include "base/env.h"
#include "base/err.h"
#include "base/strvec.h"

#include <stdbool.h>
#include <stddef.h>

/* Notes -env K or K=V: 0, or -1 with *e. The last one for a name counts. */
int guestenv_add(struct strvec *env, const char *arg, struct err *e);
/* -env-all: adds each variable of `outside` that `added` does not name, except simrun's own and the shell's. */
void guestenv_inherit(struct strvec *added, char *const *outside);
/* The whole environment, sorted: `added` (K=V) over what passes of `outside` (an environ) over the fixed values. */
struct strvec guestenv_make(const struct strvec *added, char *const *outside);
/* Whether `outside` has a value of the variable, and guests did not get one. */
bool guestenv_was_dropped(const char *name, char *const *guest_env, char *const *outside);
/* True for simrun's defaults of TERM, LANG and TZ. */
bool guestenv_is_fixed(const char *kv);

#endif

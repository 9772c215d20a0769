/* A stored run that is to be tested again: a run directory, or the pin file that was made from one. */
#ifndef STORE_PIN_SUBJECT_H
#define STORE_PIN_SUBJECT_H

#include "store/rundir/rundir.h"

struct subject {
	struct run_options o;
	struct rundir_record rec;
	uint64_t seed;
	struct plan plan;
	json_t *failure;      /* see recorded_failure.h; NULL if the stored run passed */
	json_t *secret_names; /* "secrets" of a pin file; may be NULL */
};

/*
 * Loads a run directory, or else a pin file, and changes to the directory in which it runs. Returns 0, or an exit
 * status with *e. Call subject_clear() in both cases.
 */
int subject_enter(struct subject *s, const char *path, struct err *e);
/* Adds the variables of the command's -env to the stored ones, which they override. */
void subject_override_env(struct subject *s, const struct run_options *given);
void subject_clear(struct subject *s);

#endif

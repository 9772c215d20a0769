/*
 * The key that an earlier release gave a symptom, which its pins and run directories have. migrate() cannot convert
 * such a key, because a pin lacks the output from which it was made. So a new run's symptom gets the private member
 * "former_key" instead. These rules are frozen.
 */
#ifndef SYMPTOM_FORMER_H
#define SYMPTOM_FORMER_H

#include "symptom/symptom.h"

struct former_run {
	const char *group, *last_line;      /* of the run's result */
	const char *const *replicas;        /* as for symptom_json() */
	const char *const *former_replicas; /* the same, if interpreters are known only by their names */
};

/* Notes that earlier releases read the message of `then` in place of that of `s`, and if `has_frame` its frame too. */
void former_note_reading(struct symptom *s, const struct symptom *then, bool has_frame);
/* Adds the former key of `s` to its symptom_json() `j`, if it had another. */
void former_key_add(json_t *j, const struct symptom *s, const struct former_run *run);
/* Gives the symptom `j` the key of `then`, the symptom that earlier releases chose in its place. */
void former_key_inherit(json_t *j, const json_t *then);
/* Returns whether a stored run or a pin file with this key means the symptom. */
bool symptom_has_stored_key(const json_t *symptom, const char *key);

#endif

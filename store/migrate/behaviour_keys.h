/* Releases up to 0.8.0 stored the behaviours up to 0.3.0 as keys of their own, in "config" of run.json and of pins. */
#ifndef STORE_MIGRATE_BEHAVIOUR_KEYS_H
#define STORE_MIGRATE_BEHAVIOUR_KEYS_H

#include "base/err.h"
#include "run/behaviour.h"

#include <jansson.h>

struct behaviour_key {
	const char *name;
	/* 0: the value is true or false, and selects behaviours[0]. Otherwise a value N selects the first N of them. */
	unsigned versions;
	enum behaviour behaviours[6];
};

/* The last row has no name. */
extern const struct behaviour_key behaviour_keys[];

/* Replaces those keys of `config` by "behaviour" and "without". Returns 0, or -1 with *e if a value is invalid. */
int behaviour_keys_replace(json_t *config, struct err *e);

#endif

/*
 * Which behaviours a run has. A change that guests can observe must not reach the stored runs of earlier releases. It
 * therefore gets a row in behaviours.def, and its code asks run_has(). A run records one number: the newest release
 * whose rows it has.
 *
 * The behaviours up to 0.3.0 have keys of their own in run.json. These alone decide, because runs of commits between
 * the releases have any mixture of them, and the engine changes some for single runs. Their older code reads the keys
 * itself.
 */
#ifndef RUN_BEHAVIOUR_H
#define RUN_BEHAVIOUR_H

#include "run/option.h"

#include <stdbool.h>

struct run_config;

/* The values are in run.json. The last is the release under development: add one when that is released. */
enum release {
	RELEASE_UNRECORDED = 0, /* 0.3.0 or earlier */
	RELEASE_0_1_0 = 1,
	RELEASE_F92F6D7 = 2,
	RELEASE_0_2_0 = 3,
	RELEASE_0_3_0 = 4,
	RELEASE_0_4_0 = 5,
	RELEASE_0_5_0 = 6,
	RELEASE_0_6_0 = 7,
	RELEASE_0_7_0 = 8,
	RELEASE_0_8_0 = 9,
	RELEASE_0_9_0 = 10,
	RELEASE_NEWEST = RELEASE_0_9_0,
};

enum behaviour {
#define SINCE(name, ...) BEHAVIOUR_##name,
#define KEYED SINCE
#include "run/behaviours.def"
#undef KEYED
#undef SINCE
	BEHAVIOURS
};

struct behaviour_row {
	enum release release;
	const char *key;           /* NULL: the run's number decides */
	struct typed_member value; /* that key's member of struct run_config */
	unsigned from;             /* its lowest value with this behaviour */
};

extern const struct behaviour_row behaviour_table[BEHAVIOURS];

bool behaviour_applies(const struct behaviour_row *row, const struct run_config *cfg);

static inline bool run_has(const struct run_config *cfg, enum behaviour b)
{
	return behaviour_applies(&behaviour_table[b], cfg);
}

#endif

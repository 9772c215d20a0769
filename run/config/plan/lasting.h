/* How long a fault at a message lasts: the setting lasts=. */
#ifndef CONFIG_PLAN_LASTING_H
#define CONFIG_PLAN_LASTING_H

#include "run/config/plan/plan.h"

#define LASTS_WORDS "once|retries|beyond-quiet"

/* Only a timeout ends the wait on a silent connection, and a common one is a minute, as in Redis's replication. */
#define SILENCE_RECOVERY_NS (180 * NS_PER_S)

enum lasts {
	LASTS_ONCE,
	LASTS_RETRIES,      /* each later message that fits the trigger meets it too, up to times= in all */
	LASTS_BEYOND_QUIET, /* neither a quiet period nor the recovery ends it */
};

/* LASTS_ONCE for a kind without the setting. */
enum lasts fault_lasts(const struct fault_spec *f);
/* The plan's first fault of this form that is not known to be without effect, or NULL. */
const struct plan_entry *plan_lasting(const struct plan *plan, enum lasts form);
/* Checks lasts= and times= against the fault's kind and trigger. 0 or -1. */
int lasts_check(const struct fault_spec *f, struct err *e);
/* The value of lasts= in -faults. `word` may be NULL. Returns the form, or -1. */
int lasts_parse(const char *word, struct err *e);
const char *lasts_name(enum lasts form);

#endif

/*
 * The Compose project from which a run's services came, so that `simrun retest` can translate it again. It is the
 * member "compose" of run.json and of pin files (docs/guides/retest.md).
 */
#ifndef CONFIG_NODE_COMPOSE_ORIGIN_H
#define CONFIG_NODE_COMPOSE_ORIGIN_H

#include "run/config/scenario.h"

#define PROFILES_VARIABLE "COMPOSE_PROFILES"

struct compose_origin {
	struct strvec files;  /* as for -compose */
	const char *images;   /* as for -images; may be NULL */
	const char *profiles; /* the value of PROFILES_VARIABLE; NULL: it was not set */
	const char *project;  /* the project's name, which Compose derives from the directory by default; may be NULL */
};

/*
 * Returns the JSON form. It also has the translation's members other than its programs, as "settings" and "options". A
 * retest needs them to tell a change of the file from an option that overrode it.
 */
json_t *compose_origin_json(const struct compose_origin *origin, const struct scenario *translation);
/* Returns 0, or -1 with *e. The texts point into `j`. The caller clears out->files in both cases. */
int compose_origin_parse(struct compose_origin *out, json_t *j, struct err *e);
/* Removes the lists of programs from the JSON form of a scenario, which may be NULL. */
void scenario_json_drop_programs(json_t *scenario);

#endif

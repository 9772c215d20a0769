/*
 * Whether two hunts have tested the same programs: their options, their environment, and the contents of every file of
 * the host that a run has read or executed. A record has the paths, but only one digest of them all, because that of a
 * small file would give its secret away.
 */
#ifndef HUNT_MEMORY_PROGRAMS_H
#define HUNT_MEMORY_PROGRAMS_H

#include "base/map.h"
#include "engine/trial/settings.h"
#include "engine/trial/trial.h"

struct programs {
	uint64_t options;    /* a digest */
	char *directory;     /* paths below it are stored as relative ones */
	struct map files;    /* by path */
	struct map accessed; /* the paths as guests have spelt them */
};

/* Takes the run without faults. False if its files are not known. */
bool programs_open(struct programs *p, const struct run_options *o, struct trial *first);
/* A recovery may use further files. */
void programs_add_run(struct programs *p, const struct run_result *res);
/* Whether the record's files are unchanged; they then join *p. With `needs_all`, it must have those of *p too. */
bool programs_match(struct programs *p, const json_t *record, bool needs_all);
/* A file that the host has changed since the hunt met it, or NULL. */
const char *programs_changed_file(const struct programs *p);
json_t *programs_json(const struct programs *p);
void programs_clear(struct programs *p);

#endif

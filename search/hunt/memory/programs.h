/*
 * Decides whether two hunts have tested the same programs: the same options, environment, and contents of every file of
 * the host that a run has read or executed. A record has the paths, but only one digest of them all, because that of a
 * small file would give its secret away.
 */
#ifndef HUNT_MEMORY_PROGRAMS_H
#define HUNT_MEMORY_PROGRAMS_H

#include "base/map.h"
#include "trial/settings.h"
#include "trial/trial.h"

struct programs {
	uint64_t options;    /* a digest of the options and the environment */
	char *directory;     /* the working directory; paths below it are stored as relative ones */
	struct map files;    /* a struct program_file for each hash of a path */
	struct map accessed; /* the paths already seen, as guests have spelt them */
};

/* Fills *p from the options and the files of the run without faults. Returns false if those files are not known. */
bool programs_open(struct programs *p, const struct run_options *o, struct trial *first);
/* Adds the files that a later run has read or executed. A recovery may use files that the first run did not. */
void programs_add_run(struct programs *p, const struct run_result *res);
/*
 * Returns whether a record from an earlier hunt describes the same programs: the same options, and files whose contents
 * have not changed. If so, those files are added to *p. With `needs_all`, the record must also list every file of *p.
 */
bool programs_match(struct programs *p, const json_t *record, bool needs_all);
/* Returns the path of a file that has changed on the host since the hunt first saw it, or NULL. */
const char *programs_changed_file(const struct programs *p);
json_t *programs_json(const struct programs *p);
void programs_clear(struct programs *p);

#endif

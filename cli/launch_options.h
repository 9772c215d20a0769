/* Parses the sweep or hunt that follows the options of `simrun slurm` or `simrun kubernetes`. */
#ifndef CLI_LAUNCH_OPTIONS_H
#define CLI_LAUNCH_OPTIONS_H

#include "adapters/launch/launch.h"

/* The setter of -shards; `to` begins with a struct launch. */
int launch_set_shards(void *to, const char *value, struct err *e);
/* Checks "run ARGS" or "hunt ARGS" as a shard would, so that a mistake is not found once in each task. */
int launch_parse(struct launch *l, int argc, char **argv, struct err *e);
void launch_clear(struct launch *l);

#endif

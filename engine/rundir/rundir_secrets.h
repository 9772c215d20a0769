/* The secrets of a run directory: those of the files that its run read, and whether the directory holds any. */
#ifndef ENGINE_RUNDIR_RUNDIR_SECRETS_H
#define ENGINE_RUNDIR_RUNDIR_SECRETS_H

#include "run/host_files/record.h"
#include "run/secrets/values.h"

/* Adds the values of the private files and the files of credentials that the stored run read. */
void rundir_add_file_secrets(const char *dir, struct secrets *s);
/* Lets masking_apply() mask the secrets of the files in `in`, which are the inputs of the run directory `dir`. */
void rundir_learn_file_secrets(const char *dir, struct inputs *in);
/* Returns whether a file below `dir` has a secret that masking_apply() knows, or cannot be read. */
bool rundir_holds_secret(const char *dir);

#endif

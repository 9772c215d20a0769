/* Names of run directories that are still being written. Several machines or containers may share their parent. */
#ifndef STORE_RUNDIR_UNFINISHED_H
#define STORE_RUNDIR_UNFINISHED_H

/*
 * Returns the temporary name ".new-PID-NAME@HOST" for the run directory `path`, in the same parent. The caller frees
 * it.
 */
char *unfinished_name(const char *path);
/* Removes the unfinished run directories that killed processes have left in `parent`. */
void unfinished_remove_stale(const char *parent);

#endif

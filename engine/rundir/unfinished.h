/* Names of run directories that are still being written. Several machines or containers may share their parent. */
#ifndef SWEEP_UNFINISHED_H
#define SWEEP_UNFINISHED_H

/* ".new-PID-NAME@HOST", beside `path`. The caller frees it. */
char *unfinished_name(const char *path);
/* Removes what killed processes have left in the directory. */
void unfinished_remove_stale(const char *parent);

#endif

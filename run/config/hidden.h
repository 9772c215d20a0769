/*
 * Host files that are not in a run's view, because they change while it runs, or from one run to the next:
 *  - what this command writes: its redirected output, -json, -trace and the like. It often lies where the run is started: a
 *    server that lists its directory would see another size in every run;
 *  - what programs outside tell about themselves in /tmp, where a guest of the same kind would read it;
 *  - what -hide names.
 * A run folder says which these were, and a replay leaves them out again.
 */
#ifndef TRACER_HIDDEN_H
#define TRACER_HIDDEN_H

struct err;
struct strvec;

/* Adds the absolute paths of regular files that stand open for writing. */
void hide_written_files(struct strvec *list);
/* Adds what programs outside keep about themselves. */
void hide_state_of_others(struct strvec *list);
/*
 * Adds a file or directory, which need not exist. Its absolute path, which lives as long as the list; or NULL with *e: the
 * current directory and those above it cannot be hidden.
 */
const char *hide_path(struct strvec *list, const char *path, struct err *e);

#endif

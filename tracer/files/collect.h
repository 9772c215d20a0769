/* Hands a run's files to the command, as run/files_request.h asks (docs/reference/stored-runs.md). */
#ifndef TRACER_FILES_COLLECT_H
#define TRACER_FILES_COLLECT_H

struct sim;

/* Call it in the sandbox, before the first guest runs. */
void files_begin(struct sim *s);
/* A crash ends a run before the process dumps its core. Call it before the guests are killed. */
void files_dump_cores(struct sim *s);
/* Call it after every guest has ended and the history has been checked. */
void files_collect(struct sim *s);

#endif

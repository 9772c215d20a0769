/* -copy-out and -copy-args: copies a run's files to the host. */
#ifndef STORE_RUNDIR_COPY_OUT_H
#define STORE_RUNDIR_COPY_OUT_H

#include "base/strvec.h"
#include "trial/settings.h"

#include <jansson.h>

/* Where a sweep puts the files that have no destination. */
#define COPIED_DIR RUNDIR_PARENT "/copied"

/*
 * Copies the files of the run `cfg`, and adds lines for the user to `messages`. The paths that it creates go into the
 * list "hidden" of `header`, so that a replay does not see them. False if a file could not be written.
 */
bool copy_out_files(const struct run_options *o, const struct run_config *cfg, json_t *header, struct strvec *messages);

#endif

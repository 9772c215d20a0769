/*
 * The input store, .simrun/.inputs-UID, has a copy of each file that the runs in that .simrun have read, named by its
 * digest. Only the user may enter it.
 *
 * It has no index: a copy is in use while an inputs.json has its digest. A run directory is written before its copies,
 * and writers lock the store, so no command removes what another has just found there. Readers take no lock, and check
 * the digest.
 */
#ifndef STORE_RUNDIR_INPUT_STORE_H
#define STORE_RUNDIR_INPUT_STORE_H

#include "run/host_files/record.h"

/*
 * Copies the inputs of a new run directory from the host, unless it is outside .simrun. Returns -1 with *e if the store
 * is unusable, or would exceed `limit` bytes. In the second case e->code is 0, and the files that fit are copied.
 * `was_full` skips the search for unused copies, which reads every run directory.
 */
int input_store_keep(const char *run_dir, uint64_t limit, bool was_full, struct err *e);
/*
 * Returns whether the file is outside the project, was not executed, and is unreadable for other users. The input store
 * keeps no copy of such a file.
 */
bool input_is_private_elsewhere(const struct inputs *in, const struct input *f);
/*
 * Opens the stored copy of `f`, in the input store beside the run directory or in that of in->checkout. Returns -1 if
 * there is no copy with the recorded content.
 */
int input_store_open(const char *run_dir, const struct inputs *in, const struct input *f);
/* Returns whether the input store of the user who recorded the run belongs to someone other than the current user. */
bool input_store_is_foreign(const char *run_dir, const struct inputs *in);
/* Removes the copies that no run directory in `parent` needs, and the store if that leaves it empty. */
void input_store_trim(const char *parent);

#endif

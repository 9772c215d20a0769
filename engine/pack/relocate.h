/* Prepares a stored run for this machine: its directory, its user and its files may all be different here. */
#ifndef CLI_PACK_RELOCATE_H
#define CLI_PACK_RELOCATE_H

#include "engine/pack/stored_run.h"
#include "engine/rundir/rundir.h"

/*
 * Changes to the checkout, and sets o->cfg.at and o->cfg.mirror where needed. Appends lines to `notes` that say what
 * is presented and what cannot be. `r` and `rec` must outlive the runs.
 */
int relocate(struct stored_run *r, struct run_options *o, const struct rundir_record *rec, struct buf *notes,
	     struct err *e);

#endif

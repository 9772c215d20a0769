/* Supplies what pack -public has left out of an archive, as far as this machine has it. */
#ifndef STORE_PACK_WITHHELD_H
#define STORE_PACK_WITHHELD_H

#include "store/pack/stored_run.h"

/*
 * Supplies the secret variables and files that pack -public has left out of an archive, as far as this machine has
 * them. Rewrites the unpacked run.json, adds files to r->inputs, and describes each in r->notes. Returns 0, or -1 with
 * *e.
 */
int withheld_supply(struct stored_run *r, struct err *e);

#endif

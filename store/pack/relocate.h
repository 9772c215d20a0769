/*
 * Prepares a stored run for this machine: its directory, its user and its files may all be different here.
 *
 * A mirror shows the recorded auxiliary vector, because its layout moves every address on the stack, and mktemp derives
 * its names from such an address. It shows the recorded CPUID only if the host has CPUID faulting and more extensions.
 * XGETBV, the XSAVE layout and the placement of mappings are the host's. Other extensions change the hash only if they
 * change a program's syscalls or, with -preempt, its instructions: the dynamic linker searches an RPATH once for each
 * level of x86-64, and Go programs differ without AES.
 */
#ifndef STORE_PACK_RELOCATE_H
#define STORE_PACK_RELOCATE_H

#include "store/pack/stored_run.h"
#include "store/rundir/rundir.h"

/*
 * Prepares `o` for replaying the stored run here: changes the current directory to the checkout, and sets o->cfg.at and
 * o->cfg.mirror where needed. Appends lines to `notes` that say what guests will see as recorded, and what they cannot.
 * Returns 0, or -1 with *e. `r` and `rec` must outlive the runs.
 */
int relocate(struct stored_run *r, struct run_options *o, const struct rundir_record *rec, struct buf *notes,
	     struct err *e);

#endif

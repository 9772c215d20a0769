/* Tells a find after a disk error which option of the fail-stop rule would accept it. Private to triage. */
#ifndef HUNT_TRIAGE_DISK_OPTIONS_H
#define HUNT_TRIAGE_DISK_OPTIONS_H

#include "search/triage/triage.h"

/* If the find has a disk error under that rule, repeats its run with the option, and adds a note if that helps. */
void triage_note_disk_options(struct triage *tr, struct find *find);

#endif

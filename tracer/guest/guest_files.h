/* Files that every run finds in its view, for programs that were made for Antithesis; built from sdk/antithesis/. */
#ifndef TRACER_GUEST_FILES_H
#define TRACER_GUEST_FILES_H

#include "kernel/abi/guest_paths.h"

extern const unsigned char voidstar_start[], voidstar_end[];       /* VOIDSTAR_PATH */
extern const unsigned char stop_faults_start[], stop_faults_end[]; /* STOP_FAULTS_PATH */

#endif

/* From a step that failed to its cause and the remedy. */
#ifndef TRACER_DOCTOR_DIAGNOSIS_H
#define TRACER_DOCTOR_DIAGNOSIS_H

#include "tracer/doctor/host_probes.h"

#include <stddef.h>

/* Writes one line: the step, what refuses it, and what to change. */
void diagnose_step(const struct probe_step *step, char *advice, size_t size);

#endif

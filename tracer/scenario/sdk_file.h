/*
 * /dev/simrun/output and /dev/simrun/sdk.jsonl: what is written there, line by line, are messages to the simulation.
 * Reading the first gives run_config.test.
 */
#ifndef TRACER_SDK_FILE_H
#define TRACER_SDK_FILE_H

#include "kernel/file.h"

#include <stdbool.h>

struct sim;

/* antithesis: lines of Antithesis' SDKs, not our own. */
struct file *sdk_file_open(struct sim *s, bool antithesis, uint32_t flags);

#endif

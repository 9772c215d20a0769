/* A run for which the host's disk had no room. It says nothing about the program, so the engine ends the command. */
#ifndef RUN_RESULT_FULL_DISK_H
#define RUN_RESULT_FULL_DISK_H

#include "run/run.h"

static inline void full_disk_mark(struct run_result *res)
{
	res->cls = CLASS_HARNESS;
	res->limit = LIMIT_FILES;
}

static inline bool full_disk_ended(const struct run_result *res)
{
	return res->cls == CLASS_HARNESS && res->limit == LIMIT_FILES;
}

#endif

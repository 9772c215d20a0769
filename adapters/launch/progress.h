/* How far the shards of a directory have come, from the last line of each journal. */
#ifndef ADAPTERS_LAUNCH_PROGRESS_H
#define ADAPTERS_LAUNCH_PROGRESS_H

#include <stdint.h>

struct shard_progress {
	uint64_t done, failed; /* runs of the latest attempts */
};

struct shard_progress shard_progress(const char *dir, uint64_t shards);

#endif

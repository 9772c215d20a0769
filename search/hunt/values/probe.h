/*
 * Reads the probe of a hunt: one run without faults, with a large fill and a long idle time. It shows how old the store
 * must be to make file operations that it does not make under the usual load, such as those of a compaction.
 */
#ifndef HUNT_VALUES_PROBE_H
#define HUNT_VALUES_PROBE_H

#include "run/observed.h"
#include "run/run.h"

/* The age at which the runs of an aged search begin their load. */
struct store_age {
	int64_t writes;   /* 0: the probe has shown nothing new */
	int64_t age_ns;   /* the time from the first write to the load; 0: the store does not idle */
	unsigned classes; /* the number of new classes of file operations */
	char last[128];   /* the syscall and path of the one that came last */
};

/*
 * Returns the number of writes that the probe asks for. `load` is from the usual run without faults, and `size` is the
 * largest value that the store has accepted, or 0. A long fill also exceeds the usual thresholds of a log's entries.
 */
int64_t probe_writes(const struct workload_record *load, int64_t size, bool is_long);
/* Returns about how many bytes of values a fill with so many writes has. */
int64_t probe_bytes(const struct workload_record *load, int64_t size, int64_t writes);
/*
 * Returns the age for the operations that a probe of `simrun workload` first made in this stage, which is FILL_WRITES
 * or FILL_IDLES. It leaves out those of the usual run without faults. `size` is the probe's largest value, or 0.
 */
struct store_age probe_age_of_workload(const struct observed *usual, const struct observed *probe,
				       enum fill_stage stage, int64_t size);
/* Returns the fill for a test with its own client, which was asked for `writes` writes in its set-up. */
struct store_age probe_age_of_client(const struct observed *usual, const struct observed *probe, int64_t writes);

#endif

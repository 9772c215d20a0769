/* What the result of a run says about its workload. */
#ifndef WORKLOAD_RECORD_H
#define WORKLOAD_RECORD_H

#include <stdint.h>

#define WORKLOAD_LOST_WRITE_GROUP "an acknowledged write never appears"
#define WORKLOAD_STUCK_LOCK_GROUP "a lock never becomes free"
#define WORKLOAD_UNAVAILABLE_GROUP "writes stop under one fault"
/* Without -available, measurements and hunts assume this bound. */
#define USUAL_AVAILABLE_NS INT64_C(30000000000)

/* The *doses* of a run are the guests' variables that say how much data, idle time and connections a store gets. */
#define FILL_VARIABLE "SIMRUN_FILL"                    /* the number of writes in set-up */
#define AGE_VARIABLE "SIMRUN_AGE"                      /* the least time from the first of them to the load */
#define SIZE_VARIABLE "SIMRUN_VALUE_SIZE"              /* the bytes of the largest value or payload */
#define CONNECTIONS_VARIABLE "SIMRUN_IDLE_CONNECTIONS" /* the connections that one target gets beside the load */
#define DOSE_VARIABLES FILL_VARIABLE, AGE_VARIABLE, SIZE_VARIABLE, CONNECTIONS_VARIABLE
#define AGE_WHILE_CHEAP_TEXT "auto"

enum {
	LARGE_FILL_BYTES = 128000000, /* a fill has no more large values once it has written so much */
	LARGE_MEAN_PERCENT = 35,      /* the mean size of a large value, relative to the largest */
	/* Under AGE_WHILE_CHEAP, the fill and the idle time end after so many syscalls of the run. */
	CHEAP_FILL_CALLS = 400000,
	CHEAP_IDLE_CALLS = 40000,
};

enum fill_stage { FILL_NONE, FILL_WRITES, FILL_IDLES, FILL_DONE, FILL_REFUSED };

/* How far a workload's fill has come. */
struct fill_progress {
	enum fill_stage stage;
	int64_t writes;         /* including one that is open or has failed */
	int64_t length_ns;      /* with the idle time */
	int64_t writing_ns;     /* without it */
	int64_t bytes;          /* of the values and payloads that it has sent */
	int64_t accepted_bytes; /* of those that the store has acknowledged */
};

/* The large values and the idle connections of a run, and how the store has taken them (workload/sizes.h). */
struct size_record {
	int64_t size, connections; /* the doses; 0: the run has none */
	int64_t bytes;             /* of all values and payloads that the run has sent or read */
	int64_t requests;          /* that have ended, in all phases */
	bool refuses_size, refuses_connections;
	char refusal[200]; /* what happened to the request or connection that shows a refusal */
};

/* How the history is to be checked. An empty string stands for the checker's default. */
struct workload_checker {
	char model[24], consistency[48], order[16], initial[24], undone_reads[8];
};

/* What `simrun workload` has chosen in a run. All is zero if it did not run. */
struct workload_record {
	struct workload_checker checker;
	int64_t clients, keys; /* that it was asked for, before the limits of the scenario */
	int64_t fewest_keys;
	int64_t available_ns, timeout_ns, writes_per_s;
	bool has_free_rate, has_free_mix; /* a hunt may change them */
	bool was_liveness;                /* up to 0.6.0, its lost write had that class */
	bool has_free_fill;               /* it can have a fill, and lacks -fill */
	bool has_large_fill;              /* the writes of such a fill have large values */
	bool has_short_fill;              /* the fill of a hunt needs no more writes than it takes for its bytes */
	bool has_own_sockets;             /* its clients are built in, so it can open idle connections */
	int64_t largest_size;             /* the most bytes that it can put into one write; 0: it writes only numbers */
	struct size_record sizes;
	bool may_lose_keys; /* -retention any declares that keys expire or are evicted */
	bool has_hung;      /* the final phase has failed, because requests got no answer */
	struct fill_progress fill;
	int64_t fill_start_ns; /* since the start of the run */
};

#endif

/*
 * What a workload needs from the process that runs it: simrun itself, or the built-in tool in a simulation.
 *
 * A workload makes no syscall. It names one after the other, and the host makes them. In a simulation they enter the
 * run's hash, as do the requests, so stored runs depend on all code of this folder. A change of what a workload does
 * needs a row of run/behaviours.def, which reaches it as a flag of the host.
 */
#ifndef WORKLOAD_HOST_H
#define WORKLOAD_HOST_H

#include "base/buf.h"
#include "workload/record.h"

#include <stddef.h>
#include <stdint.h>

/* More than the arguments and variables that execve() accepts. */
enum { WORKLOAD_MEMORY = 7 << 20 };

struct workload_syscall {
	uint64_t nr, arg[4];
};

/*
 * At the start of the workload's memory when it asks for fork(). The child makes these syscalls in order, whatever
 * their results. The last one does not return.
 */
struct child_script {
	struct workload_syscall call[5];
};

/* A member that is zero changes nothing. */
struct load_change {
	int64_t times; /* multiplies the rate */
	int64_t write_percent;
	int64_t slower; /* divides the rate once the load is lengthened */
};

/* A write of the load that has succeeded, has been refused or has timed out. */
struct ended_write {
	size_t target;     /* its index */
	const char *shown; /* its name in reports */
	int64_t took_ns;
	const char *trouble; /* why the write was not ok; NULL: it was */
	bool has_key;        /* false for a transaction, and for a workload with one object */
	int64_t key;
};

struct workload_host {
	char *const *env;
	const char *client_path; /* where the client program was found */
	uint64_t seed;
	/* A corrupt read fails, each type of request must succeed, and the final phase checks every key. */
	bool checks_all;
	/* Without a fault, a final phase that waits for a type of request that never worked gives no verdict. */
	bool doubts_client;
	/* Set-up starts every client, and a client program that renews itself is not replaced. */
	bool loads_clients_once;
	/* A built-in client makes every final read at its own target, and follows Redis's ASK. */
	bool reads_own_target;
	/* Under a model that demands only the final state, the history gets the reads that show a lost write. */
	bool records_loss;
	/*
	 * A client program's poll or watch never times out, every client must catch up, and a type of request that has
	 * stopped working is retried. The final reads go on for as long as they get further.
	 */
	bool checks_every_client;
	/* A request waits for room in the pipe of a client program. Otherwise a full pipe ends the client. */
	bool waits_for_pipe;
	/* The run has a time limit of its own for the final phase, which therefore cannot be extended. */
	bool limits_final_phase;
	/* If not 0, it is in the names of the built-in clients' keys, because the store may have those of earlier runs.
	 */
	uint64_t store_id;
	uint64_t memory; /* the address of WORKLOAD_MEMORY bytes in the process, for the arguments of syscalls */

	/* These two copy to and from the start of that memory. */
	void (*put)(struct workload_host *host, const void *from, size_t n);
	void (*get)(struct workload_host *host, void *to, size_t n);
	/* Takes a message of the SDK that records an operation, and returns the operation's id. */
	int64_t (*record)(struct workload_host *host, const char *message);
	/* How many of n operations are to be made. */
	int64_t (*budget)(struct workload_host *host, int64_t n);
	/* Sees each step of the fill. May be NULL. */
	void (*fill_progressed)(struct workload_host *host, const struct fill_progress *fill);
	/* Returns the number of syscalls that the whole run has made. It may be NULL without AGE_WHILE_CHEAP. */
	uint64_t (*calls)(struct workload_host *host);
	/* Declares the end of set-up. Returns for how long faults may last at most. */
	int64_t (*begin_faults)(struct workload_host *host);
	/* At the end of the load: for how much longer it is to go on. May be NULL. */
	int64_t (*longer_load)(struct workload_host *host);
	/* During the load: what has changed since the last call. May be NULL. */
	struct load_change (*other_load)(struct workload_host *host);
	void (*end_faults)(struct workload_host *host);
	/* At the time limit of set-up: if faults are what has held it up, ends them and returns true. May be NULL. */
	bool (*recover_setup)(struct workload_host *host);
	/* After end_faults: for how long the final phase must wait before it asks again, or 0. May be NULL. */
	int64_t (*final_delay_ns)(struct workload_host *host);
	/* After end_faults: the least time that the final phase must allow, or 0. May be NULL. */
	int64_t (*least_final_ns)(struct workload_host *host);
	/* A request other than a cas has failed before its timeout. May be NULL. */
	void (*request_failed)(struct workload_host *host, int64_t took_ns);
	/* Sees each write of the load that shows whether the store is available. May be NULL. */
	void (*write_ended)(struct workload_host *host, const struct ended_write *write);
	bool (*had_faults)(struct workload_host *host);
	/* Appends the name's addresses as lines of hosts(5). NULL: /etc/hosts has all names. */
	void (*resolve)(const char *name, struct buf *lines);
};

#endif

/* What `simrun workload` is asked to do. The command line and simrun.json both fill it in. */
#ifndef WORKLOAD_SPEC_H
#define WORKLOAD_SPEC_H

#include "base/err.h"
#include "base/strvec.h"

#include <stdint.h>

enum { WORKLOAD_CLIENTS_MAX = 256, WORKLOAD_KEYS_MAX = 1000, WORKLOAD_RATE_MAX = 1000000, WORKLOAD_FILL_MAX = 1000000 };
enum { WORKLOAD_CONNECTIONS_MAX = 10000 };
#define WORKLOAD_TIME_MAX INT64_C(31536000000000000) /* a year, in nanoseconds */

/* The retention of a store that may drop any prefix of a log, or whose keys expire or are evicted. */
enum { RETENTION_ANY = -1 };
/* The value of `fill` for -fill 0, and that of `age_ns` for a fill and an idle time that end once they get costly. */
enum { FILL_OFF = -1, AGE_WHILE_CHEAP = -1 };

/* The operations that a shell command can perform. */
enum shell_op {
	SHELL_READ,
	SHELL_WRITE,
	SHELL_CAS,
	SHELL_ADD,
	SHELL_ENQUEUE,
	SHELL_DEQUEUE,
	SHELL_GENERATE,
	SHELL_DELETE,
	SHELL_OPS
};

/* It does not own its strings. A member that is zero has its default. */
struct workload_spec {
	const char *name;
	const char *targets;                                /* separated by commas */
	const char *replaced_targets[WORKLOAD_CLIENTS_MAX]; /* the values of earlier uses of -targets */
	size_t nreplaced;
	int64_t clients, keys, rate, write_percent, min_ops;
	int64_t for_ns, timeout_ns, setup_ns, within_ns;
	int64_t available_ns; /* the promise of -available; 0: none */
	int64_t retention;    /* so many of the newest messages of a key, or changes, are kept; 0: all are */
	int64_t lease_ns;     /* of lock */
	int64_t fill;         /* the number of writes before the load */
	int64_t age_ns;       /* the load begins at least so long after the fill has begun */
	int64_t size;         /* the bytes of the largest value or payload (sizes.h) */
	int64_t connections;  /* the number of idle connections to the first target during the load */
	const char *model, *consistency, *order;
	const char *undone_reads; /* "fail" or "accept" */
	bool has_other_checker;   /* the run has its own order or a custom model, which may allow stale reads */
	const char *command[SHELL_OPS];
	char *const *client; /* the arguments of the client program; NULL: shell commands, or a built-in client */
	const char *isolation, *etcd_reads, *http_read, *http_write, *http_delete, *http_value,
		*http_error; /* for built-in clients */
};

/* Returns 0 if the members fit together, or else -1 with *e. */
int workload_spec_check(const struct workload_spec *spec, struct err *e);
/* Gives each member that is zero its default. The spec must have passed the check. */
void workload_spec_complete(struct workload_spec *spec);
/* Appends the targets of a list, as the clients of this spec take them. */
void workload_split_targets(const struct workload_spec *spec, const char *list, struct strvec *targets);
/* Parses the value of -retention. Returns 0, or -1 with *e. */
int workload_parse_retention(const char *text, int64_t *retention, struct err *e);
/* Parses the value of -fill. Returns 0, or -1 with *e. */
int workload_parse_fill(const char *text, int64_t *fill, struct err *e);
/* The operation for requests of this type, which must have one. */
enum shell_op shell_op_find(const char *type);

#endif

/*
 * THE table of faults (fault_kinds.c): every kind that can be injected, its settings, and what it counts. Its
 * functions are in tracer/fault/ops.c.
 * The grammar of -fault, what a seed draws, the plan, the documentation's table and `simrun faults` are read off it.
 */
#ifndef TRACER_FAULT_KIND_H
#define TRACER_FAULT_KIND_H

#include "run/config/fault_match.h"
#include "run/config/fault_value.h"

#include <stdbool.h>
#include <stdint.h>

enum fault_group { FAULT_NODES, FAULT_NETWORK, FAULT_CALLS, FAULT_DISKS, FAULT_CLOCKS, FAULT_RUN };

/* From which preset on a seed may draw it. The preset mild has the kinds with fault_kind.mild instead. */
enum fault_level { LEVEL_NONE, LEVEL_MILD, LEVEL_LIGHT, LEVEL_DEFAULT, LEVEL_HEAVY, LEVEL_NAMED };

enum fault_flags {
	KIND_CALL = 1 << 0,   /* acts on calls themselves, those that match */
	KIND_WINDOW = 1 << 1, /* lasts for a time ("for"), and ends when everything is healed */
	KIND_DOWN = 1 << 2,   /* its nodes are down or cut off (max_down) */
	KIND_NODES_ONLY = 1 << 3, /* never the driver, though it takes part */
	KIND_FOR_RUN = 1 << 4, /* drawn once, from the first node's start to the end */
	KIND_OWN_CALLS = 1 << 6, /* of calls: happens to those of the table alone */
	KIND_DISK = 1 << 5,    /* what is durable must be known: see disks.h */
	KIND_AT_START = 1 << 7, /* takes no trigger: fires at its node's first start, also during setup */
	KIND_NO_FAULT = 1 << 8, /* steers the run and harms nothing: fires in every phase, and is never without effect */
	KIND_STALL = 1 << 9,   /* holds single syscalls for as long as other kinds keep a node down */
	KIND_GRACEFUL = 1 << 10, /* its node runs on for a while, so it cannot aim at a crash point */
	KIND_ONE_WAY = 1 << 11, /* its purpose is to affect only one direction of a link */
	KIND_WHOLE_NODE = 1 << 12, /* it only makes a node late or absent, so dependencies get it too */
	KIND_MESSAGE = 1 << 13, /* hits one TCP message and its connection */
	KIND_NAMED_DRIVER = 1 << 14, /* despite KIND_NODES_ONLY, node=driver is possible */
	KIND_GENERATOR = 1 << 15, /* with KIND_NO_FAULT: it adds faults as the run goes, and plan.json has those in its place */
	KIND_REQUEST = 1 << 16, /* with KIND_MESSAGE: that message must begin a request of a protocol that simrun knows */
	KIND_ACTION = 1 << 17, /* runs a command of -action, and lasts until that has ended */
};

/* What a node must do in the run without faults for a hunt to make it a target. */
enum fault_need {
	NEED_OF_GROUP, /* a fault of links needs a peer, and other kinds need nothing */
	NEED_FILES,
	NEED_DATAGRAMS,
	NEED_SENDS,
	NEED_WALL_CLOCK,
	NEED_BUGGIFY_SITES,
	NEED_OTHER_NODES,
	NEED_NAME, /* its clients find its address by name */
	NEED_LOOKUPS, /* it looks up names while it is running */
};

/* What was done, counted where it was done. */
enum fault_effect {
	EFFECT_PROCESSES_KILLED,
	EFFECT_CONNECTIONS_LOST, /* that were open when their processes were killed */
	EFFECT_CONNECTIONS_RESET,
	EFFECT_CONNECTIONS_ENDED, /* in one direction */
	EFFECT_CONNECTIONS_REFUSED,
	EFFECT_TURNS_HELD,      /* a thread would have run, and did not */
	EFFECT_CALLS_FAILED,
	EFFECT_CALLS_SHORTENED,
	EFFECT_CALLS_INTERRUPTED,
	EFFECT_CALLS_DELAYED,
	EFFECT_PICKS_PASSED,    /* another thread was preferred */
	EFFECT_PACKETS_DROPPED,
	EFFECT_PACKETS_HELD,
	EFFECT_PACKETS_DELAYED,
	EFFECT_PACKETS_DUPLICATED,
	EFFECT_PACKETS_REORDERED,
	EFFECT_PACKETS_CORRUPTED,
	EFFECT_WRITES_HELD,     /* found less room in a send buffer than there would have been */
	EFFECT_CLOCK_READS,     /* of the wall clock that was changed */
	EFFECT_TIMERS_MOVED,    /* waits for a time of the wall clock that now end at another moment */
	EFFECT_SITES_FIRED,     /* buggify */
	EFFECT_OPERATIONS_LOST, /* on files, not durable when power went */
	EFFECT_SYNCS_IGNORED,
	EFFECT_WRITES_SPOILED,
	EFFECT_READS_SPOILED,
	EFFECT_BYTES_SPOILED,
	EFFECT_RESEEDS,
	EFFECT_TIMERS_DELAYED,
	EFFECT_SIGNALS_UNHANDLED, /* a node had no handler for its stop signal */
	EFFECT_SIGKILLS,        /* a node had not exited when its grace period ended */
	EFFECT_FAULTS_CHOSEN,
	EFFECT_LOADS_LENGTHENED,
	EFFECT_ERROR_REPLIES,
	EFFECT_REQUESTS_REPEATED,
	EFFECT_ADDRESSES_CHANGED,
	EFFECT_LOADS_CHANGED,
	EFFECT_ACTIONS_STARTED,
	EFFECT_ACTIONS_SUCCEEDED,
	EFFECT_ACTIONS_FAILED,
	EFFECTS,
};
const char *fault_effect_name(enum fault_effect e); /* "processes_killed" */

enum { FAULT_PARAMS_MAX = 15, KIND_EFFECTS_MAX = 4 };

struct fault_kind {
	const char *name;
	enum fault_group group;
	enum fault_level level;
	unsigned flags;
	const char *help;
	struct fault_param params[FAULT_PARAMS_MAX + 1]; /* the last one without a name */
	enum fault_effect effects[KIND_EFFECTS_MAX + 1]; /* ended by EFFECTS */
	const char *calls; /* KIND_CALL: what it watches when nothing else is said */
	/* How often a hunt chooses it. Correct systems need not survive a kind with 0, so -faults must name that. */
	double weight;
	double store_weight; /* the same for nodes that sync files, and that a phase without faults checks */
	enum fault_need need;
	const char *plainer; /* the kind that shrinking tries in its place, or NULL */
	const char *milder;  /* the same for a kind that does less harm (plan/fault_harm.h) */
	/* A healthy production system has the kind, with this setting in this range. No setting: it does not. */
	struct {
		const char *setting;
		int64_t from, to;
	} mild;
	const char *phrase;  /* what it does, as a template for fault_sentence.c */
};

extern const struct fault_kind fault_kinds[];
unsigned fault_nkinds(void);
const struct fault_kind *fault_kind_find(const char *name, size_t len); /* NULL: none */
/* Says that there is no such kind, and names the nearest one or else gives `advice`. Returns -1. */
int fault_kind_unknown(const char *name, size_t len, const char *noun, const char *advice, struct err *e);
/* The place of a setting in kind->params, or -1. */
int fault_param_index(const struct fault_kind *k, const char *name, size_t len);
bool fault_kind_has(const struct fault_kind *k, const char *setting);
/* Whether it has the settings `scope` and `then`. */
static inline bool fault_kind_fails_disk(const struct fault_kind *k)
{
	return k->group == FAULT_DISKS && fault_kind_has(k, "then");
}
/* The setting that says how long a fault lasts, or NULL. */
const char *fault_kind_duration(const struct fault_kind *k);
static inline bool fault_kind_gives_disk_errors(const struct fault_kind *k)
{
	return k->group == FAULT_DISKS && k->effects[0] == EFFECT_CALLS_FAILED;
}
/* The setting that can name the one node that a fault hits, or NULL. */
const char *fault_kind_whom(const struct fault_kind *k);
const char *fault_group_name(enum fault_group g);
const char *fault_level_name(enum fault_level l);
/* -1: no such preset. */
int fault_level_parse(const char *name, size_t len);

#endif

/* Turns a chosen fault into an entry of a plan. */
#ifndef HUNT_FAULTS_FAULT_ENTRY_H
#define HUNT_FAULTS_FAULT_ENTRY_H

#include "search/hunt/faults/profile.h"

/*
 * When a fault fires. The time is always set, but is only an estimate if another trigger is. A trigger at a syscall
 * needs `node`, `nth` and `text`: an empty `text` does not stand for any path or peer.
 */
struct trigger {
	int64_t time_ns;
	int node; /* the profile's index of the node whose event it is; or -1 */
	enum event_kind event;
	char call[24], text[96];  /* the syscall and its path or peer; if `call` is empty, the time applies */
	uint64_t nth, step, last; /* it fires at the nth such event, and then at every step up to `last`, if set */
	bool after, is_synchronous;
	char other[64]; /* the id of the fault at whose start or end this one fires; empty: none */
	bool at_end;
	int64_t lag_ns; /* the delay after the start or end of `other` */
	bool waits;     /* the fault waits for one of the node's next changes, if its kind can; not with `call` */
};

struct chosen_fault {
	unsigned kind, node;
	int64_t duration_ns;
	bool mild;        /* its settings stay within those of the preset mild */
	bool with_others; /* a kind that can take several nodes down does so */
	struct trigger when;
	bool is_plain;   /* the fault hits all links of its node, or a power loss all nodes */
	bool at_clients; /* a fault of links hits those to profile_other_clients() */
	enum exhaustion may_exhaust_client;
};

/*
 * Returns the plan's entry for the fault, with random values for its other settings. Ranges that -faults gives override
 * every choice.
 */
struct fault_spec fault_entry(const struct profile *p, const struct fault_config *options, const struct chosen_fault *f,
			      struct rng *r);
/* Overrides the settings for which -faults gives a value or a range. */
void fault_entry_apply_options(struct fault_spec *entry, const struct fault_config *options, struct rng *r);
/*
 * Sets the setting `key` to a list of nodes, or to two groups if `second` is not empty. Without nodes it does nothing.
 */
void fault_entry_nodes(struct fault_spec *entry, const char *key, const struct profile *p, uint64_t first,
		       uint64_t second);
/* Returns whether a setting or the trigger of the fault has the name of this node. */
bool fault_names(const struct fault_spec *fault, const char *node);
/* Returns the index of a random one of the set bits. The set must not be empty. */
unsigned random_member(struct rng *r, uint64_t set);
unsigned random_kind(struct rng *r, kind_set set);

#endif

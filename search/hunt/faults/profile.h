/* What the run without faults shows: which faults can have an effect, on which nodes, when, and for how long. */
#ifndef HUNT_FAULTS_PROFILE_H
#define HUNT_FAULTS_PROFILE_H

#include "base/rng.h"
#include "run/config/fault_config.h"
#include "run/observed.h"
#include "engine/trial/settings.h"

/* Any test must get through a fault of this length, however short its workload is. */
#define USUAL_OUTAGE_NS INT64_C(10000000000)
#define LONGEST_OUTAGE_NS INT64_C(120000000000)

struct profile {
	struct buf bytes;
	struct observed seen; /* points into bytes */
	uint64_t seed;
	const struct scenario *scenario;
	bool after_startup;             /* `seen` has only the period and the samples after start-up, or a later time */
	kind_set allowed;               /* by the options */
	double weight[FAULT_KINDS_MAX]; /* how often to choose each kind; 0: not allowed, or without effect */
	uint64_t targets[FAULT_KINDS_MAX]; /* bit i: the kind can affect node i */

	/* Sets of nodes. See find_clients() for the first three. */
	uint64_t clients;       /* no targets, but faults of links may cut them off from the targets */
	uint64_t servers;       /* the targets whose links to those clients are under test */
	uint64_t other_clients; /* those with links to further targets, which only carry the test's requests */
	uint64_t dependencies;
	uint64_t replicas;    /* the nodes under test that have one */
	uint64_t stores;      /* those that sync files */
	bool spares_clients;  /* the options exempt a client that exchanges packets with a target */
	bool spares_replicas; /* a retest leaves out the messages between them */
	int64_t timeouts[OBSERVED_TIMEOUTS];
	unsigned ntimeouts;
	int64_t longest_ns;       /* of a fault */
	int64_t longest_stall_ns; /* of one syscall */
};

static inline unsigned kind_named(const char *name)
{
	return (unsigned)(fault_spec_of(name).kind - fault_kinds);
}

void profile_init(struct profile *p, const struct buf *observed, uint64_t seed, const struct run_options *o);
/* Initialises *p with the part of a profile that follows start-up. */
void profile_after_startup(struct profile *p, const struct profile *whole, const struct run_options *o);
/* The part from this time on. It shares the memory of *whole, but for seen.cls, which the caller frees. */
struct profile profile_from(const struct profile *whole, int64_t from_ns, const struct run_options *o);
/* Adds what the nodes have done only in this later run. Returns whether there was any such thing. */
bool profile_learn_needs(struct profile *p, const struct observed *run, const struct run_options *o);
/* The kinds that have a target. */
kind_set profile_usable(const struct profile *p);
/* Whether one of them is a network fault. */
bool profile_has_links(const struct profile *p);
/* The events of a sort that targets have in the run without faults; of sends, those to other targets.
 * Synchronous writes count as syncs too. */
int64_t profile_count_events(const struct profile *p, unsigned kind, enum event_kind sort);
int64_t profile_load_start_ns(const struct profile *p);
/* How often to choose the kind if it has a target; 0: the options do not allow it. */
double profile_kind_weight(const struct fault_config *options, unsigned kind);
/* Whether a hunt of some system could have the kind. */
bool profile_options_allow(const struct fault_config *options, unsigned kind);
/* Whether the kind has a target, and -faults gives it no setting but its length. */
bool profile_takes_any_setting(const struct profile *p, const struct fault_config *options, unsigned kind);
void profile_clear(struct profile *p);

/* Whether a phase without faults follows the node's work, and would check it after a restart. */
bool profile_checks_node(const struct profile *p, unsigned node);
/* The index of the node, or -1. */
int profile_node(const struct profile *p, const char *name);
/* The targets of the kind, and the clients, that exchange packets with the node. */
uint64_t profile_peers(const struct profile *p, unsigned kind, unsigned node);
/* The other clients that do so with a target of the kind. */
uint64_t profile_other_clients(const struct profile *p, unsigned kind, unsigned node);
/* The node's replicas, and itself. */
uint64_t profile_replicas(const struct profile *p, unsigned node);
/* Whether no replica of the node sends more. It is then taken for their leader. */
bool profile_leads(const struct profile *p, unsigned node);
/* The length of a fault: near a timeout that some guest uses, a part of the workload, or very short. */
int64_t profile_duration(const struct profile *p, struct rng *r, int64_t at_most_ns);

#endif

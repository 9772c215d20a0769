/* What the run without faults shows: which faults can have an effect, on which nodes, when, and for how long. */
#ifndef HUNT_FAULTS_PROFILE_H
#define HUNT_FAULTS_PROFILE_H

#include "base/rng.h"
#include "judge/giving_up.h"
#include "run/config/fault_config.h"
#include "run/observed.h"
#include "trial/settings.h"

struct profile {
	struct buf bytes;
	struct observed seen; /* the observations of the run; it points into `bytes` */
	uint64_t seed;
	const struct scenario *scenario;
	bool after_startup;             /* `seen` has only the period and the samples after start-up, or a later time */
	kind_set allowed;               /* the kinds that the options allow */
	double weight[FAULT_KINDS_MAX]; /* how often to choose each kind; 0: not allowed, or without effect */
	uint64_t targets[FAULT_KINDS_MAX]; /* bit i: the kind can affect node i */

	/* Sets of nodes, with a bit for each. find_clients() explains the first three. */
	uint64_t clients;       /* clients that are no targets, but whose links to `servers` get faults */
	uint64_t servers;       /* the targets whose links to those clients are under test */
	uint64_t other_clients; /* clients whose links to other targets only carry the test's requests */
	uint64_t dependencies;
	uint64_t replicas;    /* the nodes under test that have a replica */
	uint64_t stores;      /* the nodes under test that sync files */
	bool spares_clients;  /* the options exempt a client that exchanges packets with a target */
	bool spares_replicas; /* a retest leaves out the messages between replicas */
	int64_t timeouts[OBSERVED_TIMEOUTS];
	unsigned ntimeouts;
	int64_t longest_ns;       /* the longest duration of an ordinary fault */
	int64_t longest_stall_ns; /* the longest stall of one syscall */
};

static inline unsigned kind_named(const char *name)
{
	return (unsigned)(fault_spec_of(name).kind - fault_kinds);
}

void profile_init(struct profile *p, const struct buf *observed, uint64_t seed, const struct run_options *o);
/* Initialises *p with the part of a profile that follows start-up. */
void profile_after_startup(struct profile *p, const struct profile *whole, const struct run_options *o);
/*
 * Returns the part of a profile from this time on. It shares the memory of *whole, except for seen.cls, which the
 * caller frees.
 */
struct profile profile_from(const struct profile *whole, int64_t from_ns, const struct run_options *o);
/*
 * Adds the file changes and wall-clock reads that nodes have made only in this later run, which can make them targets.
 * Returns whether there were any.
 */
bool profile_learn_needs(struct profile *p, const struct observed *run, const struct run_options *o);
/* Returns the kinds of fault that are allowed and have a target. */
kind_set profile_usable(const struct profile *p);
/* Returns whether any network fault is allowed and has a target. */
bool profile_has_links(const struct profile *p);
/*
 * Returns how many events of this sort the kind's targets had in the run without faults. Of sends, it counts only those
 * to other targets. Synchronous writes count as syncs too.
 */
int64_t profile_count_events(const struct profile *p, unsigned kind, enum event_kind sort);
int64_t profile_load_start_ns(const struct profile *p);
/* Returns the relative frequency of the kind under these options, or 0 if they do not allow it. */
double profile_kind_weight(const struct fault_config *options, unsigned kind);
/* Returns whether the options allow this kind of fault, even if only on nodes that sync files, as for disk errors. */
bool profile_options_allow(const struct fault_config *options, unsigned kind);
/*
 * Returns whether a generator is free to choose the settings of this kind of fault: the kind has a target, and -faults
 * sets at most its length.
 */
bool profile_takes_any_setting(const struct profile *p, const struct fault_config *options, unsigned kind);
void profile_clear(struct profile *p);

/*
 * Returns whether the test has a phase without faults after the node's work, which would check the node's data after a
 * restart.
 */
bool profile_checks_node(const struct profile *p, unsigned node);
/* Returns the index of the node with this name, or -1. */
int profile_node(const struct profile *p, const char *name);
/*
 * Returns the set of nodes that exchange packets with this node, and whose link to it a fault of the kind can hit.
 * These are the kind's other targets, and the clients in p->clients.
 */
uint64_t profile_peers(const struct profile *p, unsigned kind, unsigned node);
/*
 * Returns the set of clients that exchange packets with the node only to send it the test's requests
 * (p->other_clients). It is empty if this kind of fault cannot hit their links.
 */
uint64_t profile_other_clients(const struct profile *p, unsigned kind, unsigned node);
/* Returns the set of the node and its replicas. */
uint64_t profile_replicas(const struct profile *p, unsigned node);
/* Returns whether no replica of the node sends more than it does. The node is then taken for their leader. */
bool profile_leads(const struct profile *p, unsigned node);
/* Returns a random length for a fault: near a timeout that some guest uses, a part of the workload, or very short. */
int64_t profile_duration(const struct profile *p, struct rng *r, int64_t at_most_ns);

#endif

/* What the run without faults shows: which faults can have an effect, on which nodes, when, and for how long. */
#ifndef HUNT_FAULTS_PROFILE_H
#define HUNT_FAULTS_PROFILE_H

#include "base/rng.h"
#include "run/config/fault_config.h"
#include "run/observed.h"
#include "engine/trial/settings.h"

struct profile {
	struct buf bytes;
	struct observed seen; /* points into bytes */
	uint64_t seed;
	const struct scenario *scenario;
	bool after_startup;                /* `seen` has only the period and the samples after start-up */
	kind_set allowed;                  /* by the options */
	double weight[FAULT_KINDS_MAX];    /* how often to choose each kind; 0: not allowed, or without effect */
	uint64_t targets[FAULT_KINDS_MAX]; /* bit i: the kind can affect node i */
	uint64_t clients;    /* no targets, but faults of links may cut them off from the targets: see find_clients() */
	uint64_t servers;    /* the targets whose links to those clients get faults */
	bool spares_clients; /* some client exchanges packets with a target, and is not among those */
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
/* How often to choose the kind if it has a target; 0: the options do not allow it. */
double profile_kind_weight(const struct fault_config *options, unsigned kind);
/* Whether the kind has a target, and -faults gives it no setting but its length. */
bool profile_takes_any_setting(const struct profile *p, const struct fault_config *options, unsigned kind);
void profile_clear(struct profile *p);

/* Whether a phase without faults follows the node's work, and would check it after a restart. */
bool profile_checks_node(const struct profile *p, unsigned node);
/* The index of the node, or -1. */
int profile_node(const struct profile *p, const char *name);
/* The targets of the kind, and the clients, that exchange packets with the node. */
uint64_t profile_peers(const struct profile *p, unsigned kind, unsigned node);
/* Whether one of these nodes exchanges packets with others of them that are its replicas. */
bool profile_has_replicas(const struct profile *p, uint64_t nodes);
/* Whether two of these nodes exchange messages and have different programs, such as a proxy and its server. */
bool profile_has_tiers(const struct profile *p, uint64_t nodes);
/* The length of a fault: near a timeout that some guest uses, a part of the workload, or very short. */
int64_t profile_duration(const struct profile *p, struct rng *r, int64_t at_most_ns);

#endif

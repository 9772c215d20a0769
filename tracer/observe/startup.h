/*
 * Finds the end of a run's start-up, for `simrun hunt`.
 *
 * The workload may declare it with setup-complete. Otherwise it is the first request of a client after the last server
 * has begun to listen. A server is a node that listens, and a client is any other node, or the driver. A server that
 * starts after three quarters of the requests belongs to the workload. loading.h decides for a run without requests.
 */
#ifndef TRACER_OBSERVE_STARTUP_H
#define TRACER_OBSERVE_STARTUP_H

#include "tracer/observe/loading.h"

struct sock;

struct startup_watch {
	struct loading_watch loading;
	uint64_t servers;                      /* a bit for each node */
	bool awaits_request;                   /* there was none since the last server began to listen */
	uint64_t requests[OBSERVED_NODES_MAX]; /* by sender */
	struct startup_candidate *candidates;  /* in order; only the end of the run shows which one is right */
	size_t ncandidates;
};

void startup_call(struct startup_watch *w, struct call *c);
void startup_listens(struct startup_watch *w, unsigned node);
/* The syscall of this node is about to send on the socket. */
void startup_sends(struct startup_watch *w, const struct call *c, unsigned node, struct sock *sock);
/* The workload says that its setup is complete. */
void startup_setup_ends(struct startup_watch *w, const struct sim *s);
/* An event of the class with this index could trigger a fault. */
void startup_event(struct startup_watch *w, size_t index, struct occurrence at);
bool startup_lacks_requests(const struct startup_watch *w);
/* Also fills event_class.after_startup of the run's classes. */
struct startup_end startup_conclude(const struct startup_watch *w, struct event_class *classes);

#endif

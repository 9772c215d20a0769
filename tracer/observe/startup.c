#include "tracer/observe/startup.h"

#include "base/array.h"
#include "base/mem.h"
#include "netsim/link.h"
#include "netsim/sock.h"
#include "tracer/core/sim.h"

#include <string.h>

struct startup_candidate {
	struct startup_end end;
	uint64_t earlier_requests[OBSERVED_NODES_MAX];
	struct later_events *events; /* by class */
	size_t nclasses;
};

static bool is_declared(const struct startup_watch *w)
{
	return w->ncandidates && w->candidates[w->ncandidates - 1].end.said;
}

static bool is_server(const struct startup_watch *w, unsigned node)
{
	return node < OBSERVED_NODES_MAX && (w->servers >> node & 1);
}

static void add_candidate(struct startup_watch *w, const struct sim *s, bool said)
{
	struct startup_candidate c = {.end = {.time_ns = sim_elapsed_ns(s) + 1,
					      .calls = s->hash.calls,
					      .said = said,
					      .served = !said,
					      .has_work = true}};

	if (is_declared(w))
		return;
	memcpy(c.earlier_requests, w->requests, sizeof w->requests);
	ARRAY_APPEND(w->candidates, w->ncandidates, c);
}

void startup_call(struct startup_watch *w, struct call *c)
{
	if (!is_declared(w))
		loading_call(&w->loading, c);
}

void startup_listens(struct startup_watch *w, unsigned node)
{
	if (!node || node >= OBSERVED_NODES_MAX || is_server(w, node))
		return;
	w->servers |= 1ull << node;
	w->awaits_request = true;
}

/* NULL if the socket has no connection. */
static const struct node *receiver_of(const struct call *c, struct sock *sock)
{
	const struct proc *listener;

	if (sock->family != K_AF_UNIX)
		return sock->has_peer ? net_peer_node(sock, NULL) : NULL;
	listener = proc_find(c->k, sock->peercred.pid);
	return listener ? listener->node : NULL;
}

void startup_sends(struct startup_watch *w, const struct call *c, unsigned node, struct sock *sock)
{
	const struct node *to = is_server(w, node) ? NULL : receiver_of(c, sock);

	ENSURE(node < OBSERVED_NODES_MAX);
	if (!to || !is_server(w, to->index))
		return;
	if (w->awaits_request)
		add_candidate(w, c->sim, false);
	w->awaits_request = false;
	w->requests[node]++;
}

void startup_setup_ends(struct startup_watch *w, const struct sim *s)
{
	add_candidate(w, s, true);
}

void startup_event(struct startup_watch *w, size_t index, struct occurrence at)
{
	for (size_t i = 0; i < w->ncandidates && at.time_ns >= w->candidates[i].end.time_ns; i++) {
		struct startup_candidate *c = &w->candidates[i];
		struct later_events *events;
		uint64_t slot;

		while (c->nclasses <= index)
			ARRAY_APPEND(c->events, c->nclasses, (struct later_events){0});
		events = &c->events[index];
		slot = events->count < OBSERVED_SAMPLES ? events->count : mix_word(index, at.nth) % (events->count + 1);
		if (slot < OBSERVED_SAMPLES)
			events->sample[slot] = at;
		if (!events->count++)
			events->first = at;
	}
}

/* What a server has sent before it listened, such as the migration of a database, was no request of a client. */
static uint64_t of_clients(const struct startup_watch *w, const uint64_t requests[OBSERVED_NODES_MAX])
{
	uint64_t sum = 0;

	for (unsigned node = 0; node < OBSERVED_NODES_MAX; node++)
		sum += is_server(w, node) ? 0 : requests[node];
	return sum;
}

bool startup_lacks_requests(const struct startup_watch *w)
{
	return w->servers && !of_clients(w, w->requests);
}

struct startup_end startup_conclude(const struct startup_watch *w, struct event_class *classes)
{
	for (size_t i = w->ncandidates; i--;) {
		const struct startup_candidate *c = &w->candidates[i];

		if (!c->end.said && 4 * of_clients(w, c->earlier_requests) >= 3 * of_clients(w, w->requests))
			continue;
		if (!c->end.said && c->end.calls < w->loading.runner.calls) /* a test runner has probed its server */
			break;
		for (size_t k = 0; k < c->nclasses; k++)
			classes[k].after_startup = c->events[k];
		return c->end;
	}
	return loading_conclude(&w->loading, w->servers != 0);
}

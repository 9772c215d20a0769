/*
 * The built-in clients: which server gets a request, and what its outcome is.
 *
 * A plain read, a poll or a watch goes to the client's own target. Any other request goes to the target that the client
 * takes for the primary, and on to the next ones while they refuse it or cannot be reached. A request is *exposed* once
 * a byte has been sent of a message that can make it take effect. From then on it is unknown and is never sent again,
 * unless the server's reply proves what has happened. After anything unclear the connection is closed, so that a late
 * reply cannot answer the next request.
 */
#ifndef WORKLOAD_WIRE_SESSION_H
#define WORKLOAD_WIRE_SESSION_H

#include "workload/wire/sockets.h"
#include "workload/wire/wire.h"

struct session;

struct sessions {
	const struct wire_protocol *protocol; /* NULL: the workload has other clients */
	const struct workload_spec *spec;
	char name[32];
	struct url *targets;
	size_t ntargets;
	struct rng nonces;
	struct sockets sockets;
	struct session *v;
	size_t n;
};

enum session_phase {
	SESSION_LOAD,
	/* In these, a request begins at the session's own target. It goes on to the others only after: */
	SESSION_SETUP,      /* a refusal */
	SESSION_FINAL_READ, /* a redirect, or the refusal of a server that is read-only */
};

/* It is valid until the session's next request. */
struct session_result {
	enum op_outcome outcome;
	const json_t *value;
	const struct answer *answer; /* if the protocol has checked the reply itself; otherwise NULL */
	struct buf text;             /* names the last server, and has its error or its reply; without the password */
	bool is_denied;
	bool is_conflict;         /* a server has answered that the request's condition does not hold */
	bool is_replicas_refusal; /* the last server was read-only or not the leader */
};

/* The spec must want a built-in client. Replaces each target by its name, which has no password. */
void sessions_init(struct sessions *all, const struct workload_spec *spec, struct workload_host *host,
		   struct strvec *targets, size_t n);
void sessions_clear(struct sessions *all);
/* Session i has target i modulo their number. */
struct session *session_at(struct sessions *all, size_t i);

/* The request must last until its result. */
void session_send(struct session *s, const json_t *request, enum session_phase phase);
/* Handles what has arrived, also for an idle session. Returns the result of a request once, and otherwise NULL. */
const struct session_result *session_poll(struct session *s);
/* Another target that has answered at the same port of 127.0.0.1 as the session's own, under another name; or NULL. */
const struct url *session_alias(const struct session *s);
/* The descriptor of the connection to its own target, or -1. */
int session_own_fd(const struct session *s);
/* Returns the address at which the session's own target last answered, or NULL if it never has. */
const union socket_address *session_own_address(const struct session *s);
/* Gives up the open request. */
const struct session_result *session_abandon(struct session *s, const char *why);
/* Closes the connections, and forgets the request. */
void session_stop(struct session *s);

#endif

/* The TCP connections of the built-in clients, as a sequence of syscalls. children.h does the same for processes. */
#ifndef WORKLOAD_WIRE_SOCKETS_H
#define WORKLOAD_WIRE_SOCKETS_H

#include "base/buf.h"
#include "workload/host.h"
#include "workload/wire/url.h"

#include <netinet/in.h>

/* Ends of a connection that have no errno. */
enum { SOCKET_EOF = -1, SOCKET_UNKNOWN_HOST = -2 };

union socket_address {
	struct sockaddr_in6 v6;
	struct sockaddr_in v4;
};

/* A place for one connection at a time. */
struct client_socket {
	/* For the caller. */
	struct url url;
	struct buf output; /* what has been sent is removed */
	struct buf input;  /* the caller removes what it has taken */
	int end;           /* why the connection has ended, or 0 */
	bool is_due;       /* the caller has input to take, so sockets_wait() must not wait */

	enum socket_step {
		SOCKET_NONE,
		SOCKET_OPEN_HOSTS,
		SOCKET_READ_HOSTS,
		SOCKET_CREATE,
		SOCKET_CONNECT,
		SOCKET_OPEN,
	} step;
	int fd;
	bool readable, writable;
	struct buf hosts;
	union socket_address address;
};

struct sockets {
	struct workload_host *host;
	struct client_socket *v;
	size_t n;
	size_t input_max;    /* a connection ends if its input grows beyond this; the caller may raise it */
	struct buf to_close; /* of int */
	bool awaits_result;  /* of the syscall `last` */
	uint64_t last;
	struct client_socket *last_for;
};

void sockets_init(struct sockets *all, struct workload_host *host, size_t n);
void sockets_clear(struct sockets *all);

/* The place must be empty. */
void socket_connect(struct sockets *all, struct client_socket *s, const struct url *url);
/* Closes the connection, if there is one, and empties the place. */
void socket_close(struct sockets *all, struct client_socket *s);
const char *socket_end_text(const struct client_socket *s);
/* Whether the server's address is 127.0.0.1. */
bool socket_is_to_localhost(const struct client_socket *s);

/* As children_result(), children_work() and children_wait(). */
void sockets_result(struct sockets *all, int64_t result);
bool sockets_work(struct sockets *all, struct workload_syscall *next);
void sockets_wait(struct sockets *all, int64_t ns, struct workload_syscall *next);

#endif

/*
 * The name server (docs/reference/services.md). Each machine has it on its own loopback, so no query crosses a link.
 * It holds no port that guests can see: they may still bind port 53, and a socket bound to exactly its address takes
 * its place.
 */
#ifndef NETSIM_DNS_SERVER_H
#define NETSIM_DNS_SERVER_H

#include "netsim/sock.h"

#define NAME_SERVER_ADDRESS "127.0.0.11"

struct dgram;

/* `guest_serves` is called when a guest binds a UDP socket that takes queries for 127.0.0.1. */
void name_server_start(struct net *n, void (*guest_serves)(struct net *n));

/* The other functions do nothing, or return false, unless the server was started. */
void name_server_forget_hosts(struct net *n);
void name_server_add_host(struct net *n, const char *name, const struct ip *ip);

/* For the protocols. `guest` is the socket that would get the packet otherwise, or NULL. */
void name_server_note_bind(const struct sock *s);
/* True if the datagram was for the server. The caller frees it. */
bool name_server_receive(const struct dgram *d, const struct sock *guest);
/* The socket that takes this client's connection: the server's, or `guest`. */
struct sock *name_server_listener(const struct sock *client, struct sock *guest);

#endif

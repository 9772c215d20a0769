/* Tells the sockets of servers from those of clients. */
#ifndef NETSIM_SERVING_H
#define NETSIM_SERVING_H

#include <stdbool.h>

struct net;
struct sock;

/* It listens, or is a datagram socket on a port that its program chose. */
bool sock_serves(const struct sock *sock);
/* A server waits for a client, and no client for a server. */
bool net_only_listens(const struct net *net);

#endif

/*
 * The names by which guests find the addresses of nodes. Nodes stand in the
 * view's /etc/hosts, which every resolver reads; the name server of /etc/resolv.conf has the same names.
 */
#ifndef TRACER_HOSTS_H
#define TRACER_HOSTS_H

#include "base/err.h"
#include "netsim/addr.h"

#include <stddef.h>

#define HOSTS_PATH "/etc/hosts"

struct machine;
struct sim;
struct node;

struct ip_text {
	char text[48];
};

struct ip_text hosts_ip_text(const struct ip *ip);
/* The driver finds itself by its name; once, before any program runs. */
void hosts_begin(struct sim *s);
/* The machine `name` has these addresses, whether its node was started or not. A name is known from here on. */
void hosts_give(struct sim *s, const char *name, const char *ips);
/* The node runs on the machine of its name, if that has an address; `ips` (NULL: none) is what it was started with. */
void hosts_node(struct sim *s, struct node *n, const char *ips);
/* The machine's addresses have this name too. For the shared machine without one, it is 127.0.0.1. */
void hosts_alias(struct sim *s, struct machine *m, const char *name);
/* machine_move(), and the machine's names follow. */
bool hosts_move(struct sim *s, struct machine *m);
/*
 * Writes a copy of /etc/hosts without the names of the nodes other than `n`, and stores the copy's path in `path`. That is
 * what a container can still resolve while its name server is away.
 */
void hosts_write_own(struct sim *s, const struct node *n, char *path, size_t size);
/* Whether simrun wrote /etc/hosts or /etc/resolv.conf to this canonical path. Either can be a symbolic link. */
bool hosts_wrote(const struct sim *s, const char *path);

#endif

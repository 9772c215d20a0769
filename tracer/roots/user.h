/* Looks a node's user up in the /etc/passwd and /etc/group of its root. */
#ifndef TRACER_ROOTS_USER_H
#define TRACER_ROOTS_USER_H

#include "tracer/roots/inside.h"

struct root_user {
	uint32_t uid, gid;
	char *home; /* heap */
};

/* `text` is USER or USER:GROUP, by name or number; "" is root. Also sets the groups of `r`. */
int root_user_find(struct root_user *out, struct sim *s, struct node_root *r, const char *text, struct err *e);
/* Adds a group, by name or number, to those of `r`. */
int root_group_add(struct sim *s, struct node_root *r, const char *group, struct err *e);

#endif

/* The addresses of a node, as users write them. */
#ifndef CONFIG_HOST_IPS_H
#define CONFIG_HOST_IPS_H

#include "base/err.h"
#include "netsim/addr.h"

enum { HOST_IPS_MAX = 2 };

/* "10.0.0.1", "fd00::1" or both, with a comma: how many, or -1 with what would be right. */
int host_ips_parse(const char *text, struct ip out[HOST_IPS_MAX], struct err *e);

#endif

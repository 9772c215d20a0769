/* The health check of one node, by Docker's rules. It ends when the node has been healthy once. */
#ifndef TRACER_WORKLOAD_HEALTH_H
#define TRACER_WORKLOAD_HEALTH_H

#include "run/config/node/service.h"

struct health;
struct node;
struct proc;
struct sim;

/* `why` is NULL if the node is healthy. Otherwise it has become unhealthy, and the checks go on. */
typedef void health_report_fn(struct sim *s, struct node *n, const char *why);

/* Starts to check a node that has just come up. NULL: neither `given` nor the node's image has a test. */
struct health *health_begin(struct sim *s, struct node *n, const struct health_check *given, health_report_fn *report);
void health_proc_ended(struct health *h, const struct proc *p);

#endif

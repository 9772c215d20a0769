/* Runs the "post_start" commands of a node (docs/reference/services.md). */
#ifndef TRACER_SCENARIO_POST_START_H
#define TRACER_SCENARIO_POST_START_H

struct node;
struct post_start;
struct proc;
struct service;
struct sim;

/* Called once, when all have succeeded or the node has ended for good. */
typedef void post_start_done_fn(struct sim *s, struct node *n);

/* NULL: the service has none. */
struct post_start *post_start_begin(struct sim *s, struct node *n, const struct service *service,
				    post_start_done_fn *done);
void post_start_proc_ended(struct post_start *h, const struct proc *p);

#endif

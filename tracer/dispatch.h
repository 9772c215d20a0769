/* Serves one syscall of a guest. */
#ifndef TRACER_DISPATCH_H
#define TRACER_DISPATCH_H

struct sim;
struct task;

void dispatch_call(struct sim *s, struct task *t);  /* first try, t->call filled in */
void dispatch_retry(struct sim *s, struct task *t); /* the blocked thread was picked again */

#endif

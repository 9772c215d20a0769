/* Serves one syscall of a guest. */
#ifndef TRACER_DISPATCH_H
#define TRACER_DISPATCH_H

#include "tracer/core/call.h"

void dispatch_call(struct sim *s, struct task *t);  /* first try, t->call filled in */
void dispatch_retry(struct sim *s, struct task *t); /* the blocked thread was picked again */
/*
 * Tries the syscall that stands for a request in the name of `t`, whose own syscall stays as it is. V_PAUSE: a fault
 * wants another try at request->fault.until_ns or later. V_BLOCK: the thread is registered to wait for the file, unless the
 * request is detached.
 */
struct verdict dispatch_request(struct task *t, struct call *request);

#endif

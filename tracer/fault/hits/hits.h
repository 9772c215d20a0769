/* The messages and syscalls that faults have hit. Only a run that records its conversation keeps them. */
#ifndef TRACER_FAULT_HITS_H
#define TRACER_FAULT_HITS_H

#include "base/map.h"
#include "netsim/tcp/tcp_message.h"

struct call;
struct fault;
struct sim;

enum hit_type { HIT_TRIGGER, HIT_MESSAGE, HIT_SYSCALL };

/* One message or syscall that a fault has hit. The strings stay valid until the run ends. */
struct fault_hit {
	enum hit_type type;
	const char *fault; /* the fault's id */
	int64_t time_ns;
	struct message_place message;
	const char *node, *text, *source; /* of a syscall: "db", "write fails with EIO", "db.c:7, from db.c:20" */
};

struct fault_hits {
	struct fault_hit *v;
	size_t n;
	unsigned stacks;
	struct map counts; /* these two belong to failed_calls.c */
	unsigned failed_calls;
};

/* Records that the fault's present message has triggered the fault (HIT_TRIGGER) or is hit by it (HIT_MESSAGE). */
void fault_hit_message(const struct fault *f, enum hit_type type);
/*
 * Records that the fault has hit the syscall, and where in the source. Each source location is recorded once, and a
 * syscall without one is left out. `what` and `room` are as for failed_calls_add().
 */
void fault_hit_syscall(const struct fault *f, struct call *c, const char *what, uint64_t room);
struct fault_hits fault_hits_of(const struct sim *s);

#endif

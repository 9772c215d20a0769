/* The source location that has written a message, for the recorder. */
#ifndef TRACER_OBSERVE_SENDER_H
#define TRACER_OBSERVE_SENDER_H

#include "base/map.h"

struct conversation;
struct node;
struct sim;

/* A stack costs as much as dozens of syscalls, so a long run gets only some. All zero is the start of a run. */
struct senders {
	struct map processes;
	struct map alike; /* since the last fault: the number of stacks for each kind of write */
	unsigned since_fault, total;
	struct sending_test {
		int64_t time_ns;
		const char *node, *function;
	} *tests; /* each time that another test function is on a sender's stack */
	size_t ntests;
};

/*
 * Call it while the syscall that writes the bytes is handled. Returns "shop.py:13, from shop.py:20" or
 * TALK_SOURCE_OMITTED on the heap, or NULL.
 */
char *sender_location(struct sim *s, struct senders *all, const struct node *from, const char *data, size_t n);
/* Likewise returns the functions on the stack, each followed by a newline, or "". The text lasts as long as the run. */
const char *sender_callers(struct sim *s, struct senders *all, const struct node *from, const char *data, size_t n);
/* Shortens those of each event to "put < main", without the wrappers that all messages of its node share. */
void senders_drop_wrappers(struct sim *s, const struct conversation *c);
/* The messages after set-up and after a fault matter most, so they get a new allowance. */
void senders_renew(struct senders *all);
/* Frees what *all holds. */
void senders_clear(struct senders *all);

#endif

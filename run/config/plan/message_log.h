/* Messages as the trigger data= sees them. The supervisor and the hunt must count them alike. */
#ifndef CONFIG_PLAN_MESSAGE_LOG_H
#define CONFIG_PLAN_MESSAGE_LOG_H

#include "base/buf.h"
#include "netsim/tcp/tcp_message.h"
#include "run/config/plan/fault_trigger.h"

#include <regex.h>

enum { MESSAGE_HEAD_MAX = 1024 }; /* stored plans depend on it */

/* A log is a series of these, each message_bytes() long. */
struct sent_message {
	struct message_place place;
	int64_t time_ns; /* since the start of the run */
	uint64_t size;   /* 0: the sender has closed the connection */
	unsigned char head[];
};

size_t message_head_size(const struct sent_message *m);
size_t message_bytes(const struct sent_message *m);
/* Appends *m with the beginning of `data` as its head. The result is valid until the log changes. */
const struct sent_message *message_log_add(struct buf *log, const struct sent_message *m, const void *data);
/* The message after `m`, or the first if that is NULL. NULL at the end. */
const struct sent_message *message_log_next(const struct buf *log, const struct sent_message *m);
/* Whether it fits data=, size= and position=. `regex` is the compiled t->text. */
bool message_fits(const struct sent_message *m, const struct fault_trigger *t, const regex_t *regex);

#endif

/* The triggers of a fault other than at= and call=, and the settings that modify triggers. */
#ifndef CONFIG_PLAN_FAULT_TRIGGER_H
#define CONFIG_PLAN_FAULT_TRIGGER_H

#include "base/err.h"
#include "run/config/fault_match.h"

#include <stdint.h>

struct fault_spec;

enum trigger_type {
	TRIGGER_NONE,
	TRIGGER_SYSCALL, /* the run has made this many intercepted syscalls */
	TRIGGER_EVENT,
	TRIGGER_OUTPUT,
	TRIGGER_START_OF,
	TRIGGER_END_OF,
	TRIGGER_DATA, /* a TCP message; on= is its sender, and peer= its receiver */
};

struct fault_trigger {
	enum trigger_type type;
	char *text;              /* the setting's value: a number, an event name, a regular expression or a fault id */
	uint64_t syscall;        /* of TRIGGER_SYSCALL */
	char *log;               /* TRIGGER_OUTPUT: only lines of files that match this glob; NULL: any line */
	int64_t lag_ns;          /* from the trigger, of any type, to the fault */
	int64_t since_ns;        /* of call=: earlier syscalls do not count; 0: all do */
	uint64_t size, position; /* TRIGGER_DATA: only such messages; 0: any */
	char *request;           /* TRIGGER_DATA: only a request that a decoder gives this name; NULL: any message */
	bool is_reply;           /* `request` is reply-to=, which selects the replies to such a request instead */
	bool reads_text;         /* TRIGGER_DATA: it is text=, which does not match the bytes on the wire */
	bool has_lag, has_nth;
	struct fault_when nth; /* selects among the syscalls in the window that the trigger opens */
};

#define DATA_ANY "." /* the expression that every message matches */
#define FAULT_TRIGGER_KEYS                                                                                             \
	"event, output, log, data, text, request, reply-to, size, position, start-of, end-of, syscall, since, lag, nth"

/* Whether the trigger can occur many times. on= and when= then select among its occurrences, not among syscalls. */
static inline bool fault_trigger_recurs(const struct fault_trigger *t)
{
	return t->type != TRIGGER_NONE && t->type != TRIGGER_SYSCALL;
}

static inline bool fault_trigger_has_regex(const struct fault_trigger *t)
{
	return t->type == TRIGGER_OUTPUT || t->type == TRIGGER_DATA;
}

/* The setting that gives a trigger its type. */
const char *fault_trigger_name(const struct fault_trigger *t);
/* Returns 0, -1 for an invalid value, or 1 if `name` is not one of FAULT_TRIGGER_KEYS. */
int fault_trigger_set(struct fault_trigger *t, const char *name, const char *value, struct err *e);
/* Checks the trigger against the fault's other settings. 0 or -1. */
int fault_trigger_check(struct fault_spec *f, struct err *e);
/* Calls `fn` for each setting that was given. */
void fault_trigger_each(const struct fault_trigger *t, void (*fn)(void *ctx, const char *name, const char *value),
			void *ctx);
void fault_trigger_copy(struct fault_trigger *to, const struct fault_trigger *from);
void fault_trigger_clear(struct fault_trigger *t);

#endif

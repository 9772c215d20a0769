/* The forms of an operation: the line or the variables that a client gets, its answer, and the history's events. */
#ifndef WORKLOAD_PROTOCOL_H
#define WORKLOAD_PROTOCOL_H

#include "base/strvec.h"
#include "workload/kind.h"
#include "workload/kv_value.h"

struct answer {
	enum op_outcome outcome;
	json_t *result;          /* if it is ok; the caller owns it */
	const char *malformed;   /* what was expected instead, or NULL. The outcome is then unknown */
	bool corrupt;            /* it is malformed, but says that a read has succeeded */
	bool unsupported;        /* the client does not have this operation */
	bool renewed;            /* after an unknown outcome: the client is as new, and need not be replaced */
	bool is_not_leader;      /* it has failed, but another target may accept it */
	bool is_conflict;        /* it has failed because its condition does not hold, as in a healthy store */
	struct kv_damage damage; /* if it is corrupt, and a text of kv or a payload */
	int64_t text_bytes;      /* the length of the texts or payloads that it has returned */
};

const char *request_type(const json_t *request);
/* Appends the request's line for a client program. */
void request_line(const json_t *request, int64_t msg_id, struct buf *line);
/* Appends a member of the request, which is a number or a text. */
void request_add_member(const json_t *request, const char *name, struct buf *out);
/* Appends the request for a message, with the number of a write in place of its text. */
void request_describe(const json_t *request, struct buf *out);
/* Sets the variables by which a shell command gets the request. */
void request_variables(const json_t *request, struct strvec *env);
/* Whether the request cannot change the store, and whether its result shows the store's state. */
bool request_only_reads(const json_t *request);
bool request_observes(const json_t *request);
/* Whether a healthy store may give this answer without having written anything, although the request is a write. */
bool answer_proves_no_write(const json_t *request, const struct answer *answer);

/* The answer of a request that has succeeded with this value, which may be NULL. */
struct answer answer_of_value(const struct workload_kind *kind, const json_t *request, const json_t *value);
/* The bytes without white space at their end, as a string; null if none are left. */
json_t *value_of_output(const char *output, size_t len);
/* Interprets a line of a client program. */
struct answer answer_of_line(const struct workload_kind *kind, const json_t *request, int64_t msg_id, const char *line,
			     size_t len);
/* Interprets the output of a shell command that has exited with 0. */
struct answer answer_of_output(const struct workload_kind *kind, const json_t *request, const char *output, size_t len);

/* The SDK's messages that record the operation, as strings on the heap. `flags` are those of the model. */
char *invocation_message(const json_t *request, unsigned flags, int64_t process);
char *completion_message(const json_t *request, unsigned flags, int64_t id, const struct answer *answer);

/* Appends the value as compact JSON. */
void buf_add_json(struct buf *out, const json_t *value);

#endif

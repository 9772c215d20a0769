/* Results of runs: their names, their exit status, their way from the supervisor's process to the command, their JSON. */
#ifndef TRACER_RESULT_H
#define TRACER_RESULT_H

#include "base/buf.h"
#include "base/err.h"
#include "base/parse/json_text.h"
#include "run/exit_codes.h"
#include "run/run.h"

#include <jansson.h>
#include <stdbool.h>

/* Whether it says that threads are blocked for good. */
bool verdict_is_blocked(enum verdict_class c);
/* "deadlock"; empty for a run that passed. */
const char *verdict_class_name(enum verdict_class c);
enum exit_status verdict_status(enum verdict_class c);
/* A deadlock, a hang or a missed deadline, which the waits of its threads explain. */
bool verdict_is_stuck(enum verdict_class c);
/* Returns whether the class says that the history violates its model. */
bool verdict_is_of_history(enum verdict_class c);
/* Whether the host decided where the run ended, so that its hash cannot be compared with another run's. */
bool verdict_by_host(const struct run_result *r);
/* "pass", "fail", "unknown", "unrepeatable", "timeout", "invalid", "inconclusive", "error". */
const char *verdict_name(enum verdict_class c);

/* The message without the node that it is about, as in "n1: " or, in its second life, "n1#2: ". */
const char *result_message_past_node(const struct run_result *r);

/* The bytes that carry a result through a pipe between two processes of the same binary. */
void result_pack(struct buf *out, const struct run_result *r);
/* Whether `in` holds a whole message yet. */
bool result_complete(const struct buf *in);
/* 0, or -1 when these are not the bytes of a result. */
int result_unpack(const struct buf *in, struct run_result *r);
/* Replaces *to by a copy. */
void result_copy(struct run_result *to, const struct run_result *from);

/* The object of one seed, as documented in simrun(1). The caller releases it. */
json_t *result_json(const struct run_config *cfg, uint64_t seed, const struct run_result *r);
/* Returns a copy of a symptom for reports, without the key that only serves to match older pins. NULL stays NULL. */
json_t *symptom_public(const json_t *symptom);
/* Reads back the members of such an object that decide its outcome. False if it has no valid verdict. */
bool result_verdict_from_json(const json_t *j, struct run_result *r);
/* The lines of `text` as an array of strings. */
json_t *json_lines(const struct buf *text);
/* Seeds beyond what a JSON reader's integers hold are written as text. */
json_t *json_seed(uint64_t seed);

#endif

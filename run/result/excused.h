/* The failures that a rule of docs/reference/verdicts.md has excused. Reports count and list them. */
#ifndef RUN_RESULT_EXCUSED_H
#define RUN_RESULT_EXCUSED_H

#include "run/run.h"

#include <jansson.h>

enum excuse {
	EXCUSE_NONE,
	/* The supervisor records these four in run_result.excused, and the run goes on. */
	EXCUSE_STOP,    /* a node has stopped after a disk error (tracer/process/fail_stop.h) */
	EXCUSE_WARNING, /* a panic or a sanitizer's report under -panics warn */
	EXCUSE_RESTART, /* simrun has killed and restarted a node that ran on after a disk error */
	EXCUSE_POLICY,  /* a node has exited with an error, and its restart policy has started it again */
	/* With these the run has not passed, but it does not fail the command. */
	EXCUSE_SETUP,    /* its set-up has failed */
	EXCUSE_GAVE_UP,  /* the driver has run out of retries during an outage */
	EXCUSE_ACCEPTED, /* a pin, a bound of the search or a retest accepts the failure */
};

/* Returns the words with which reports name the rule, such as "stop after a disk error". */
const char *excuse_name(enum excuse excuse);

/* Records a failure of a node in the result. `excuse` is one of the four that the supervisor records. */
void excused_add(struct run_result *res, enum excuse excuse, const char *node, const char *text, int64_t time_ns);
/* Records a crash under -panics warn, and warns of it once. It adds no event, so stored runs keep their traces. */
void excused_warn_of_crash(struct run_result *res, const char *node, const char *text, int64_t time_ns);
/* Returns those records as an array of objects with "rule", "node", "text" and "time_ns". The caller releases it. */
json_t *excused_list(const struct run_result *res);
/* Returns the rule of an element of that array. */
enum excuse excused_rule(const json_t *record);
/* Returns how many of the result's records have this rule. */
size_t excused_count(const struct run_result *res, enum excuse excuse);

#endif

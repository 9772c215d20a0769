/*
 * What is to be injected, before a seed decides: presets and kinds with their rates (-faults), faults by name (-fault), or a
 * whole plan (-plan). The same in JSON: the member "faults" of simrun.json and of run.json.
 */
#ifndef TRACER_FAULT_CONFIG_H
#define TRACER_FAULT_CONFIG_H

#include "base/err.h"
#include "run/config/plan/lasting.h"
#include "run/config/plan/plan.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

enum { FAULT_KINDS_MAX = 72 };

/* What -faults or the configuration says of one kind. */
struct fault_setting {
	bool on;             /* in every seed, whatever the preset */
	bool added;          /* on by +KIND, which takes the place of no other kind */
	bool off;            /* never, whatever the preset */
	int64_t interval_ns; /* mean, of "rate"; 0: a seed draws it */
	struct {
		bool set;
		struct fault_value lo, hi; /* instead of the table's range; text in lo */
	} param[FAULT_PARAMS_MAX];
	char *calls, *path, *peer; /* as in struct fault_spec */
};

struct fault_config {
	enum fault_level preset; /* LEVEL_NONE, LIGHT, DEFAULT, HEAVY */
	bool none_said;          /* by name: not what fault_config_complete() adds */
	bool by_default;         /* fault_config_complete() chose the preset: the user at most added kinds */
	bool steady;             /* the preset's kinds are on in every seed (no swarm) */
	bool has_lasts;          /* the user has chosen */
	enum lasts lasts;        /* the longest form of fault that a hunt may use */
	struct fault_setting kind[FAULT_KINDS_MAX]; /* by place in the table */
	struct plan plan;        /* the faults of -fault or -plan, and who is a target of any fault */
	bool is_plan;            /* those are all faults: none is random */
};

/* A value of -faults: "default", "crash,partition", "+bit-rot", "heavy,driver,exempt=n3", or one kind: "crash:rate=6/m,downtime=1s..5s".
 * A kind with settings is the last word of a text.
 * Each word adds to what is there. 0 or -1. */
int fault_config_add(struct fault_config *c, const char *text, struct err *e);
/* A value of -fault. */
int fault_config_add_spec(struct fault_config *c, const char *text, struct err *e);
/* The file of -plan. */
int fault_config_load_plan(struct fault_config *c, const char *path, struct err *e);
/* The member "faults". */
int fault_config_from_json(struct fault_config *c, const json_t *j, struct err *e);
json_t *fault_config_json(const struct fault_config *c);
/* Makes *c inject the plan and nothing else. It shares the plan's memory, so it must not be cleared. */
void fault_config_view(struct fault_config *c, const struct plan *plan);
/* If nobody said what to inject, not even "none", it is the preset default. True: it is so now. */
bool fault_config_complete(struct fault_config *c);
/* Whether the user asked for any fault, rather than only getting the default. */
bool fault_config_asks(const struct fault_config *c);
/* Is there anything to do? */
bool fault_config_empty(const struct fault_config *c);
void fault_config_clear(struct fault_config *c);

#endif

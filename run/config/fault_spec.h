/*
 * One fault as somebody writes it, and as a plan holds it:
 *
 *     KIND:setting=value,…,[at=TIME | call=CALLS,path=GLOB,peer=WHO,on=NODE,when=N,before|after],id=NAME
 *
 * When: at a virtual time, or by occurrence: the Nth call that matches, made by `on`, before or after it is performed.
 * plan/fault_trigger.h has the other triggers.
 */
#ifndef TRACER_FAULT_SPEC_H
#define TRACER_FAULT_SPEC_H

#include "base/buf.h"
#include "base/err.h"
#include "run/config/fault_kind.h"
#include "run/config/plan/fault_trigger.h"

#include <jansson.h>
#include <stdbool.h>
#include <stdint.h>

/* Why a correct client may give up under a fault that a hunt has chosen (judge/giving_up.h). */
enum exhaustion {
	EXHAUSTS_NO_CLIENT,
	EXHAUSTS_AT_LINK,   /* the fault hits a link that carries only the test's own requests */
	EXHAUSTS_BY_NUMBER, /* it is one of the many faults of a dense run */
	EXHAUSTS_BY_LENGTH, /* it is an outage that outlasts the program's timeouts */
	EXHAUSTS_IN_TOUR,   /* it is such an outage in the tour of a service, which repeats a shorter one */
	EXHAUSTS_BY_LOSS,   /* it is a dependency's power loss, after which that node may be unable to start */
	EXHAUSTIONS,
};

/* Returns the word for it in a plan, which also begins the fault's id; or "" for EXHAUSTS_NO_CLIENT. */
const char *exhaustion_name(enum exhaustion exhaustion);

struct fault_spec {
	char id[64];
	enum exhaustion may_exhaust_client;
	const struct fault_kind *kind;
	struct fault_value val[FAULT_PARAMS_MAX];
	int64_t at_ns;          /* since the run's start; VCLOCK_NEVER: another trigger */
	struct fault_trigger trigger;
	bool matches;           /* something is said of calls */
	char *calls, *path, *peer, *on; /* NULL: any */
	struct callset set;     /* of calls, or the kind's own */
	struct fault_when when;
	bool has_when;
	bool has_order;         /* before or after is said */
	bool after;
	bool restarts_when_quiet; /* quiet=restart: a quiet period ends the downtime */
	bool delays_quiet; /* with restarts_when_quiet, quiet=wait: simrun quiet first waits for the restart */
};

/* Its trigger is the syscall that call= selects. A kind that acts on syscalls is then active from the start. */
bool fault_spec_by_call(const struct fault_spec *f);

/* 0, or -1 with one line that says what is wrong. Checked wholly against the table. */
int fault_spec_parse(struct fault_spec *f, const char *text, struct err *e);
int fault_spec_from_json(struct fault_spec *f, const json_t *j, struct err *e);
void fault_spec_print(const struct fault_spec *f, struct buf *out);
/* As members of an object; fields that say what came of it are for the caller to add. */
json_t *fault_spec_json(const struct fault_spec *f);
void fault_spec_copy(struct fault_spec *to, const struct fault_spec *from);
void fault_spec_clear(struct fault_spec *f);

/* Which calls it is about, for faults that are drawn; NULL: what the kind says. 0 or -1. */
int fault_spec_set_calls(struct fault_spec *f, const char *calls, const char *path, const char *peer, struct err *e);

/* By name; the kind must have it. */
struct fault_value *fault_spec_value(struct fault_spec *f, const char *name);
/* Its number, or what the kind says when it was left out. */
int64_t fault_spec_number(const struct fault_spec *f, const char *name);
/* Its text, or NULL. */
const char *fault_spec_text(const struct fault_spec *f, const char *name);

/* A JSON string or number as the text of a setting, on the heap. NULL for other types. */
char *fault_json_text(const json_t *value);

/* ---- for searches: plan/fault_edit.c ---- */

/* A fault of the kind, without settings or a trigger. */
struct fault_spec fault_spec_of(const char *kind);
/*
 * The edits below check nothing. This function checks the result as a parser would, and derives the members that follow
 * from the settings. Returns 0, or -1 with *e.
 */
int fault_spec_check(struct fault_spec *f, struct err *e);
/*
 * A number as it was given: a setting of the kind, "at", "since", "lag", "syscall", or "when" if that is one occurrence. -1 if
 * the fault has none.
 */
int64_t fault_spec_given(const struct fault_spec *f, const char *name);
/* The setting that places the fault in time, if any does: "since" or "at". */
const char *fault_spec_time_key(const struct fault_spec *f);
void fault_spec_put(struct fault_spec *f, const char *name, int64_t n);
/* A setting of the kind that is a text or a word, or "call", "path", "peer" or "on". */
void fault_spec_put_text(struct fault_spec *f, const char *name, const char *text);
/* Removes those of the settings "a|b|c" that the fault has. They are the kind's, the four above, "when", "since" or "lag". */
void fault_spec_drop(struct fault_spec *f, const char *names);
/* How long it lasts, which can be VCLOCK_NEVER. 0 if the kind has no fault_kind_duration(). */
int64_t fault_spec_duration(const struct fault_spec *f);
/* Whether its trigger or target depends on the fault `id`. */
bool fault_spec_refers_to(const struct fault_spec *f, const char *id);
/* Whether it is a fault of the kind, or a generator that can add one. */
bool fault_spec_may_inject(const struct fault_spec *f, const struct fault_kind *k);
bool fault_spec_equal(const struct fault_spec *a, const struct fault_spec *b);
/* Whether the kind takes a node down and restarts it later, or is a generator of such faults. */
bool fault_kind_restarts_nodes(const struct fault_kind *k);
/* False for entries that only steer the run, such as reseed. */
static inline bool fault_spec_is_fault(const struct fault_spec *f)
{
	return !(f->kind->flags & KIND_NO_FAULT);
}

#endif

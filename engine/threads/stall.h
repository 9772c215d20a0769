/*
 * A *stall* simulates a slow machine: a thread, a process, the disk, a reply or a syscall is late once. The first two
 * are switches (run/config/switch_spec.h), and the others are faults (disk-slow, late-message, delay). This file gives
 * hunts and shrinking one interface to all of them, and describes a stall as a cause.
 */
#ifndef ENGINE_THREADS_STALL_H
#define ENGINE_THREADS_STALL_H

#include "run/config/plan/plan.h"
#include "run/result/cause.h"

#include <stdint.h>

#define CAUSE_SLOW_MACHINE "slow-machine"
/* The id of a late-message fault that is a stall. */
#define STALL_REPLY_ID "slow-server"
/* The id of a delay fault that is a stall. */
#define STALL_SYSCALL_ID "slow-syscall"

/* An ordinary preemption can last this long, so a failure that needs no longer a delay is a race, and not a stall. */
#define STALL_LEAST_NS INT64_C(9000000)

enum stall_kind { STALL_THREAD, STALL_PROCESS, STALL_DISK, STALL_REPLY, STALL_SYSCALL, STALL_KINDS };

struct stall {
	int64_t ns; /* 0: there is none */
	enum stall_kind kind;
	size_t index;                   /* among the switches, or in the plan */
	const struct fault_spec *fault; /* in that plan; NULL for a switch */
};

/*
 * Returns whether the stall is a fault that names the one late reply or syscall, so that no profile is needed to
 * explain it.
 */
static inline bool stall_names_event(struct stall stall)
{
	return stall.kind == STALL_REPLY || stall.kind == STALL_SYSCALL;
}

/*
 * Returns the longest stall among a run's switches and faults; its `ns` is 0 if there is none. Both arguments may be
 * NULL.
 */
struct stall stall_of(const json_t *switches, const struct plan *plan);
/*
 * Returns the length of the switch's hold if the switch is a stall. Returns 0 otherwise, or if it is NULL or invalid.
 */
int64_t stall_ns_of(const json_t *spec);
/*
 * Returns whether the fault is a stall, by its id and kind. Other faults of the same kinds are ordinary ones, which
 * nodes must survive.
 */
bool stall_is_fault(const struct fault_spec *fault);
/* Appends a stall of the driver's disk that begins at `at_ns` and lasts `ns`, unless the plan already has one. */
void stall_add_fault(struct plan *plan, int64_t at_ns, int64_t ns);
void stall_set_fault_length(struct fault_spec *fault, int64_t ns);
/* Returns the words for what is late: "a thread", "a process", "the disk", "a reply" or "a syscall". */
const char *stall_subject(enum stall_kind kind);
/* Returns `ns` rounded up to two significant digits. */
int64_t stall_round_up(int64_t ns);
/*
 * Appends the cause for a stall to *out, and returns whether that names a line of the program. `threads` is
 * threads_result() of a run that recorded where the stalled thread was, or for the disk which syscall was delayed; it
 * may be NULL. `is_least` says that a slightly shorter stall does not fail.
 */
bool stall_add_cause(struct stall stall, const json_t *threads, bool is_least, struct causes *out);
/*
 * Adds to the `options` of a thread profile a request to count the calls of the syscall after which the stall began.
 * `threads` is the result of an earlier run, which has reported that syscall.
 */
void stall_ask_for_pass(struct stall stall, const json_t *threads, json_t *options);
/* Returns whether `threads` names a goroutine as delayed only because it was the first to run after the stall. */
bool stall_victim_is_guessed(struct stall stall, const json_t *threads);
/* Returns whether the goroutine that the run `other` names as delayed also waited throughout the stall in `threads`. */
bool stall_delays_goroutine_of(struct stall stall, const json_t *threads, const json_t *other);
/* Returns the length of the stall that one of these causes needs, or 0 if none needs a stall. */
int64_t causes_stall_ns(const struct causes *causes);

#endif

/*
 * A stall stands for a slow machine: a thread, a process, the disk, a reply or a syscall is late once. The first two
 * are switches (run/config/switch_spec.h), and the others are faults (disk-slow, late-message, delay). This file makes
 * them alike to hunts and shrinking, and describes them as a cause.
 */
#ifndef SWEEP_THREADS_STALL_H
#define SWEEP_THREADS_STALL_H

#include "run/config/plan/plan.h"
#include "run/result/cause.h"

#include <stdint.h>

#define CAUSE_SLOW_MACHINE "slow-machine"
/* The id of a late-message fault that is a stall. */
#define STALL_REPLY_ID "slow-server"
/* The same for a delay. */
#define STALL_SYSCALL_ID "slow-syscall"

/* An ordinary preemption lasts this long, so a failure that needs no more is a race. */
#define STALL_LEAST_NS INT64_C(9000000)

enum stall_kind { STALL_THREAD, STALL_PROCESS, STALL_DISK, STALL_REPLY, STALL_SYSCALL, STALL_KINDS };

struct stall {
	int64_t ns; /* 0: there is none */
	enum stall_kind kind;
	size_t index;                   /* among the switches, or in the plan */
	const struct fault_spec *fault; /* in that plan; NULL for a switch */
};

/* Its fault names the one event that is late, so no profile is needed to explain it. */
static inline bool stall_names_event(struct stall stall)
{
	return stall.kind == STALL_REPLY || stall.kind == STALL_SYSCALL;
}

/* The longest stall of a run. Both arguments may be NULL. */
struct stall stall_of(const json_t *switches, const struct plan *plan);
/* The length of a switch if it is a stall; otherwise, or if it is NULL or invalid, 0. */
int64_t stall_ns_of(const json_t *spec);
/* Whether the fault is a stall. Other faults of its kind are those of nodes, which must survive them. */
bool stall_is_fault(const struct fault_spec *fault);
/* Appends a stall of the driver's disk to a plan. */
void stall_add_fault(struct plan *plan, int64_t at_ns, int64_t ns);
void stall_set_fault_length(struct fault_spec *fault, int64_t ns);
/* "a thread", "a process", "the disk", "a reply" or "a syscall" */
const char *stall_subject(enum stall_kind kind);
/* The next duration with at most two significant digits. */
int64_t stall_round_up(int64_t ns);
/*
 * Appends the cause for a stall. `threads` is threads_result() of its run with a profile that explains it, or for the
 * disk one of delays; or NULL. `is_least`: a slightly shorter stall does not fail. Returns whether it names a line.
 */
bool stall_add_cause(struct stall stall, const json_t *threads, bool is_least, struct causes *out);
/* Makes the options of an explaining profile count the passes of the stall that an earlier run has reported. */
void stall_ask_for_pass(struct stall stall, const json_t *threads, json_t *options);
/* Whether `threads` names a goroutine only because it was the first to run after the stall. */
bool stall_victim_is_guessed(struct stall stall, const json_t *threads);
/* Whether the goroutine that another run names has waited throughout the stall of `threads`. */
bool stall_delays_goroutine_of(struct stall stall, const json_t *threads, const json_t *other);
/* The stall that these causes need; 0: none. */
int64_t causes_stall_ns(const struct causes *causes);

#endif

/*
 * Threads that pass a counting site (sites.h) often enough without a call give way: by detours where the instruction can be
 * moved (detour.h), else by breakpoints of the processor, whose every hit stops the thread (about 4 µs). Sites are armed
 * from the moment the file is mapped, in every thread, so the count depends on nothing but what the guest executes.
 */
#ifndef TRACER_COUNT_H
#define TRACER_COUNT_H

#include "tracer/patch/debugreg.h"
#include "tracer/patch/detour.h"
#include "tracer/guest/vdso.h"

#include <stdbool.h>
#include <stdint.h>
#include <sys/types.h>

struct sim;
struct task;
struct regs;

/* What hostproc carries. */
struct counting {
	uint64_t breakpoint[DEBUG_REGS]; /* 0: free */
	unsigned site[DEBUG_REGS];       /* that each counts */
	unsigned gen;                    /* grows with each change of breakpoint[] */
};

/* What a task carries: of each site, since its last call. */
struct counted {
	struct {
		int64_t left;   /* passes until it is looked at */
		int64_t round;  /* as many as those were at first */
		uint64_t passes; /* that were used up without its being proven to wait */
		unsigned each; /* instructions from one to the next, estimated; 0: not known yet */
		unsigned each_passes; /* passes seen by the inspection that set `each` */
	} at[SITE_COUNTERS];
	uint64_t scratch;  /* of the stub that it stands in */
	int64_t seen;      /* its passes when they were last asked for: count_moves() */
	unsigned turns;    /* times that it gave way */
	bool read_clock;   /* and has read the clock before one of them */
	bool between_tiers; /* see BUSY_TIER_DIVISOR */
	unsigned armed;    /* the gen that its debug registers follow */
	unsigned handed_over; /* those of them that generated.h has replaced in its last time slice, a bit for each */
};

/* `len` bytes of the file behind host_fd from `off` on have been mapped at addr, private and executable. In a stop. */
void count_mapped(struct sim *s, struct task *t, int host_fd, uint64_t off, uint64_t len, uint64_t addr);
/* exec has replaced the program: nothing of the old one is left. In a stop; before count_mapped() for the new one. */
void count_exec(struct sim *s, struct task *t);
/* The thread is about to run: its debug registers are made to follow. False: it is in a notification, and must be stopped
 * first. */
bool count_arm(struct sim *s, struct task *t);
/* Its next turn begins: it has made a call. */
void count_reset(struct sim *s, struct task *t);
/* The thread's passes of the site start from zero. */
void count_restart(struct sim *s, struct task *t, unsigned site);
/* The clock page carries the count of the thread that runs. */
void count_load(struct sim *s, struct task *t);
/* Only the counters of busy-wait sites, so that -preempt chooses nothing. */
void count_load_sites(struct sim *s, const struct task *t);
void count_save(struct sim *s, struct task *t);
/* The handlers (tracer/patch/trap.h) of a site's hardware breakpoint, and of the trampoline of a site or a point. */
bool count_breakpoint(struct sim *s, struct task *t, int *status);
void count_trap(struct sim *s, struct task *t, struct regs *r, const struct detour *d, int *status);
/* *passed: stepping has come to a breakpoint instead of executing the instruction. Counted; true: some count is used up. */
bool count_step(struct sim *s, struct task *t, bool *passed);
/*
 * No count is used up until the release: the thread is stepped to be looked at. What it passes meanwhile counts. False: another
 * stop came up, *status, and nothing is held.
 */
struct count_held {
	int64_t left[SITE_COUNTERS];
	bool seeks_site; /* the caller's inspection decides nothing, so only a counter's last pass ends it */
};
bool count_hold(struct sim *s, struct task *t, struct count_held *h, int *status);
/* The thread can go on, unless *status says that it was stopped otherwise, or says so now. */
void count_release(struct sim *s, struct task *t, const struct count_held *h, int *status);
/*
 * True if an inspection that the watchdog started must end before the instruction at `rip`, because that is a site whose
 * counter has to expire at an exact pass. Sites that the thread does not reach have no influence.
 */
bool count_ends_sample(const struct sim *s, const struct task *t, const struct count_held *h, uint64_t rip);
/* Executes one instruction of a thread that is held; false: another stop came up, *status, as at the hit of a probe. */
bool count_pass(struct sim *s, struct task *t, int *status);
/* A count that was used up while the thread was stepped for another reason: it is looked at by the next pass. */
void count_defer(struct sim *s);
/* Since the last call, the thread has passed trampolines of sites at least `least` times, or has hit a breakpoint. */
bool count_moves(struct sim *s, struct task *t, int64_t least);
/* The site that a thread at `rip` is about to pass, or -1. */
int count_site_at(const struct task *t, uint64_t rip);
/* The site's address in the thread's process; 0 if it has none. */
uint64_t count_address(const struct task *t, unsigned site);
/* Every pass of the site stops the thread. */
bool count_by_breakpoint(const struct sim *s, const struct task *t, unsigned site);
/* The running thread's counter of the site expires after so many passes. */
void count_next_round(struct sim *s, struct task *t, unsigned site, int64_t passes);
/* Nobody else can run, and no time is waited for: it computes. */
bool count_alone(const struct sim *s);
/* Others could run, or time could pass for them, for a CPU timer or for a clock that the thread reads. Otherwise a
 * preemption changes nothing. */
bool count_matters(const struct sim *s, const struct task *t);
/* A fault inside a stub is shown at the instruction that it stands for. */
void count_unmask(struct sim *s, struct task *t);

#endif

/*
 * Divides the cost of a hunt among its parts, by what the first run shows. Costs are counts of executed syscalls:
 * unlike CPU time they keep the hunt deterministic, and unlike runs they give an expensive part fewer runs, not more
 * time. Strategies only say what work they have.
 */
#ifndef HUNT_BUDGET_H
#define HUNT_BUDGET_H

#include <stdbool.h>
#include <stdint.h>

/* A hunt whose runs have so many syscalls makes few of them. */
enum { EXPENSIVE_RUN_CALLS = 50000 };

enum part {
	/* These have a share of the cost each. */
	PART_CHAINS,    /* many faults that follow the messages and file changes of nodes */
	PART_EPISODES,  /* independent faults of many kinds, spread over the run */
	PART_MILD,      /* only what a healthy production system has */
	PART_EXTENSION, /* the beginning of a kept run, with a fault at one of its new events */
	PART_STORAGE,   /* one or two crash states */
	PART_MESSAGES,  /* a fault at one message of a client */
	PART_SCHEDULES, /* another seed, late timers or thread switches; without fault targets, most of the hunt */
	PARTS_WITH_SHARE,
	/* These take turns. If several are due, the first gets the run. */
	PART_TOUR = PARTS_WITH_SHARE, /* one kind of fault: a textbook fault, a named kind, or a long outage */
	PART_REPLIES,                 /* one late reply of a test's server */
	PART_STALLS,                  /* one late thread, process or disk */
	PART_TICKS,                   /* the first run again, with a step of the clock before one event */
	PART_DATES,                   /* the first run again, across a boundary of the calendar */
	PART_WALK,                    /* the first run again, late at the next place of a list */
	PARTS,
};

/* What a part has to try. */
enum work {
	WORK_NONE,
	WORK_STALE, /* only what it has tried, or what is unlikely to matter */
	WORK_NEW,
	WORK_PROMISING,
};

/* What the first run shows of the system. */
struct system_traits {
	bool is_store;            /* a target syncs files, or a history is checked */
	bool embeds_store;        /* instead: it exchanges messages, and syncs only files of SQLite */
	bool is_cluster;          /* replicas exchange messages */
	bool has_tiers;           /* different programs do */
	bool has_own_files;       /* a history is checked, or a program that is not installed changes files */
	bool has_dependency;      /* so a client library is under test */
	bool has_browser;         /* that a test drives; the strategy of late replies reports it */
	bool has_sending_threads; /* in a node that is under test; see struct observed_node */
	bool has_targets;
	bool is_expensive, has_long_startup; /* as in struct hunt_context */
	uint64_t calls;                      /* that a run without faults executes */
};

/* Whether it is a client of something, or neither a store nor a cluster. */
bool system_is_application(const struct system_traits *traits);

/* Of the first run. */
struct startup_costs {
	int64_t startup, rest;
	bool has_known_end;
	bool has_work; /* as in struct startup_end */
};

/* Runs earn credit, and new start-ups spend it. */
struct startup_account {
	int64_t credit;
	uint64_t renewals;
};

/* What the command asks for. */
struct budget_limits {
	uint64_t runs;    /* 0: no limit */
	double job_s;     /* -for, times the jobs; 0: no limit */
	int64_t series_s; /* as in struct hunt_options */
	bool has_focus;
	bool skips_profiles; /* as in struct hunt_options */
	bool has_report;     /* it looks for one assertion, which has failed natively */
};

struct budget {
	struct budget_limits limits;
	struct system_traits traits;
	double share[PARTS_WITH_SHARE];
	double spent[PARTS_WITH_SHARE]; /* in runs without faults, divided by the part's share at the time */
	double usual_cost;
	uint64_t runs, run_cost; /* so far, with the first run and without the profiles */
	int64_t restart_debt;    /* the syscalls of restarts, less the others that runs with faults have executed */
	int64_t disk_debt;       /* the syscalls of runs with disk faults, less those of runs with other faults */
	struct startup_costs costs;
	struct startup_account among_faults; /* all start-ups of a hunt with fault targets */
	int64_t free_credit, costs_credit, shapes_credit;
	uint64_t last_exposed; /* a run */
	uint64_t loadings, loading_gap, next_loading;
	uint64_t opening_runs;  /* of a test, before its first profile */
	uint64_t profile_stops; /* a profile that is under way counts with its whole grant */
};

/* What a run was charged when it started. */
struct budget_ticket {
	enum part part;
	double share; /* 0: it was not charged */
};

/* After the first run. *b must be zero but for its limits. */
void budget_divide(struct budget *b, const struct system_traits *traits, struct startup_costs costs);
/* The part to which this run belongs whatever the shares are, or PARTS. Such a run is not charged. */
enum part budget_turn(const struct budget *b, const enum work work[PARTS], uint64_t run);
/*
 * For any other run: takes the part that is furthest below its share, and charges it one run at once, so that parallel
 * runs differ. Some part must have work.
 */
struct budget_ticket budget_take(struct budget *b, const enum work work[PARTS]);
/* Whether one of those two functions would find a part for this run. */
bool budget_has_work(const struct budget *b, const enum work work[PARTS], uint64_t run);
/* Corrects the charge. `calls`: that the run has executed; a strategy may weigh them. */
void budget_settle(struct budget *b, struct budget_ticket ticket, double calls);
/* Sees every run, with the syscalls after its shared start-up. */
void budget_count_run(struct budget *b, uint64_t calls);

/* ---- what waits ---- */

/* What a profile of a test has to observe, which decides its cost. */
enum test_code { CODE_IS_HOOKED, CODE_IS_NATIVE, CODE_IS_GENERATED };

/* Lets thread switches wait until cheaper runs have cost about as much as a profile. */
void budget_open_with_noise(struct budget *b, enum test_code code);
bool budget_affords_noise(const struct budget *b);
/* `needs_startup`: a run with switches cannot share the start-up of the others. */
bool budget_may_test_threads(const struct budget *b, bool needs_startup);
/* Whether new runs have had their head start over extensions. */
bool budget_may_extend(const struct budget *b);

/* ---- faults ---- */

/* Whether this run should have few restarts. `whole_calls`: of the first run, with its start-up. */
bool budget_is_thrifty(const struct budget *b, uint64_t run, uint64_t whole_calls);
/* The restarts that a run may have, or INT_MAX. It is 0 only if the run `can_do_without`. */
int budget_restarts(const struct budget *b, bool is_thrifty, bool can_do_without);
/* Whether runs with disk faults have had at most half of the cost. */
bool budget_affords_disk_faults(const struct budget *b);
void budget_count_faults(struct budget *b, uint64_t calls, uint64_t restart_calls, bool had_disk_fault);

/* ---- start-ups ---- */

/* Whether a test runner is to be loaded under a new seed, in a plain run that belongs to no part. */
bool budget_loading_is_due(const struct budget *b, uint64_t run);
void budget_charge_loading(struct budget *b, uint64_t run);
/* The first cheap runs share no start-up, and so have their full variety. */
bool budget_take_free_startup(struct budget *b);
/* Whether a run may have other virtual costs, which apply from the first syscall on. */
bool budget_take_other_costs(struct budget *b);
/* Without fault targets, each shared start has an account. This credits a run, and says whether a new start is due. */
bool budget_earn_renewal(const struct budget *b, struct startup_account *a, bool preempts);
void budget_charge_renewal(const struct budget *b, struct startup_account *a, bool preempts);
/* The same for a start with another number of CPUs, if tests share the loading of their runner. */
bool budget_earn_shape(struct budget *b);
void budget_charge_shape(struct budget *b);
/* With fault targets, all start-ups have one account. `calls`: of the run, after its start-up. */
void budget_earn_startups(struct budget *b, bool was_spared, uint64_t calls);
/* `is_special`: the run has a fault in start-up, or other costs. */
bool budget_affords_startup(const struct budget *b, bool is_special);
void budget_charge_startup(struct budget *b);
/* Whether this run may have faults in a start-up that the hunt otherwise spares. */
bool budget_affords_exposure(const struct budget *b, uint64_t run);
void budget_charge_exposure(struct budget *b, uint64_t run);

/*
 * Thread profiles and store profiles together get a fifth of a hunt. Their costs are in stops of a guest, of which a
 * syscall and a trap are one each.
 */

/* The stops that a profile in this run may take, at most `wanted`; or 0. They count as spent. */
uint64_t budget_grant_profile(struct budget *b, uint64_t run, uint64_t wanted);
void budget_settle_profile(struct budget *b, uint64_t granted, uint64_t used);
/* Whether a further thread profile is due, if the earlier ones have taken so many stops. */
bool budget_affords_thread_profile(const struct budget *b, uint64_t stops, enum work work);

#endif

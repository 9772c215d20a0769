/* One running hunt. Private to hunt.c, which makes its runs, hunt_watch.c and hunt_report.c. */
#ifndef HUNT_HUNT_STATE_H
#define HUNT_HUNT_STATE_H

#include "engine/engine.h"
#include "search/hunt/advice/pace.h"
#include "search/hunt/endings/costly.h"
#include "search/hunt/endings/slow_recovery.h"
#include "search/hunt/memory/memory.h"
#include "search/hunt/search.h"
#include "search/hunt/values/turns.h"
#include "search/explain/queue.h"
#include "store/journal/journal.h"

struct watch {
	struct map told;                               /* the failures and causes that were announced */
	int64_t measure_ms, draft_ms, urgent_draft_ms; /* when the next measurement and drafts are due */
	int64_t cost_ms;                               /* the CPU time that the last drafts took */
};

struct hunt {
	struct hunt_options *o;
	struct engine en;
	struct source source;
	struct search *search; /* the search with the usual values of -vary */
	struct turns *turns;
	struct memory memory;
	struct triage triage;
	struct pace pace;
	struct watch watch;
	struct costly costly;
	struct side_job *chore; /* a side job of the hunt itself, outside the queue of triage; or NULL */
	struct slow_recovery slow_recovery;
	size_t completed;        /* the number of finds that add_conversation() has seen */
	char *baseline;          /* the directory of a run without faults that has just failed; or NULL */
	uint64_t other_seeds;    /* the number of seeds tried because the run without faults failed */
	struct buf flaky;        /* the report's line about that failure, if one of those runs passed */
	struct buf undecided;    /* the command that replays a run without faults that has no verdict */
	struct journal *journal; /* the journal of a shard; or NULL */
	json_t *controls;        /* the messages of runs without faults, for control_conversation() */
	json_t *usual_output;    /* the output of the run without faults, if that has passed */
	int64_t refresh_ms;      /* when a shard reads the corpus next */
	const char *walk;        /* the summary's phrase on the walk; or NULL */
	int64_t explained_ms;    /* when a side job last had its turn */
	bool warned_of_first_run, warned_of_last_run;
	uint64_t seed;
	uint64_t last_new_run; /* the last run that showed a new behaviour */
	int64_t last_new_ms;   /* when that run ended */
};

/* Prints the kinds of a default hunt that the chosen preset leaves out. Call it before the first run. */
void hunt_announce_preset(struct hunt *h);
/*
 * Writes the first provisional versions of the report files, and prints the seed and the path of the HTML page that
 * shows the hunt's progress. Call it before the first run.
 */
void hunt_begin_watch(struct hunt *h);
/* Rewrites the provisional report files of the running hunt if that is due. */
void hunt_watch(struct hunt *h);
/* Adds the present numbers of tried classes, reached source lines and finds to the report's plots of progress. */
void hunt_measure(struct hunt *h);
/* Tells the page how the hunt has divided its cost so far. */
void hunt_describe_cost(struct hunt *h);
/* Shows the status line of the hunt `ctx`. It is the callback source.progress(). */
void hunt_show_progress(void *ctx);
/*
 * Passes the finds and the summary of what was tested to the reporter, to a shard's results file, and to the command
 * that runs the hunt, such as `simrun flaky`. Call it after the last run.
 */
void hunt_conclude(struct hunt *h);

#endif

/* One running hunt. Private to hunt.c, which makes its runs, hunt_watch.c and hunt_report.c. */
#ifndef HUNT_HUNT_STATE_H
#define HUNT_HUNT_STATE_H

#include "engine/engine.h"
#include "engine/shard/journal.h"
#include "search/hunt/advice/pace.h"
#include "search/hunt/endings/costly.h"
#include "search/hunt/memory/memory.h"
#include "search/hunt/search.h"
#include "search/triage/triage.h"
#include "search/hunt/values/turns.h"

struct watch {
	struct map told;                               /* the failures and causes that were announced */
	int64_t measure_ms, draft_ms, urgent_draft_ms; /* when each is due */
	int64_t cost_ms;                               /* of the last drafts */
};

struct hunt {
	struct hunt_options *o;
	struct engine en;
	struct source source;
	struct search *search; /* with the usual values */
	struct turns *turns;
	struct memory memory;
	struct triage triage;
	struct pace pace;
	struct watch watch;
	struct costly costly;
	bool explains;           /* explain() is running */
	int64_t held_ms;         /* for which that has held up the search */
	size_t completed;        /* the finds that add_conversation() has seen */
	char *baseline;          /* the directory of a run without faults that has just failed; or NULL */
	uint64_t other_seeds;    /* that were tried because the run without faults failed */
	struct buf flaky;        /* the line on that, if one of them passed */
	struct buf undecided;    /* the command that replays a run without faults that has no verdict */
	struct journal *journal; /* of a shard; NULL */
	json_t *controls;        /* see control_conversation() */
	json_t *usual_output;    /* of the run without faults, if that has passed */
	int64_t refresh_ms;      /* when a shard reads the corpus next */
	const char *walk;        /* as in struct hunt_scope */
	int64_t explained_ms;    /* when explain() last did some work */
	bool warned_of_first_run, warned_of_last_run;
	uint64_t seed;
	uint64_t last_new_run; /* the last run that showed a new behaviour, */
	int64_t last_new_ms;   /* and when it ended */
};

/* Before the first run: names the kinds of a default hunt that a preset leaves out. */
void hunt_announce_preset(struct hunt *h);
/* Before the first run: writes the first drafts of the reports. */
void hunt_begin_watch(struct hunt *h);
/* Announces new failures and causes, and writes drafts if they are due. */
void hunt_watch(struct hunt *h);
/* Adds the present totals to the plots. */
void hunt_measure(struct hunt *h);
/* For source.progress(). */
void hunt_show_progress(void *ctx);
/* After the last run: hands the finds and what was tested to the reporter, the journal and the watcher. */
void hunt_conclude(struct hunt *h);

#endif

#include "search/explore/explore.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/printable.h"
#include "engine/engine.h"
#include "fsfaults/crash.h"
#include "engine/report/report_disk.h"
#include "engine/report/text/status_line.h"
#include "run/result.h"
#include "engine/trial/reproduce.h"
#include "engine/rundir/rundir.h"
#include "engine/snapshots/pool.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* It never fires, but makes the run keep track of what is durable. */
#define NEVER_FIRES "power:id=explore,call=%any,when=4000000000000,stores=by-call"

enum { POINTS_SHOWN = 10 };

/* A point at which a node can lose power. */
struct point {
	char *node, *call;
	char *where; /* the trigger of a fault */
	int64_t at_ns;
	unsigned states;
	int more;       /* whether the disk has further states */
	uint64_t first; /* the number of its first state among those of all points */
	bool tried, shown;
};

struct explorer {
	struct engine en;
	uint64_t seed;
	struct point *points;
	size_t npoints;
	struct point *next; /* of the next trial */
	uint64_t states;
	int64_t survey_ms;
	unsigned bad_points;
	struct err obstacle; /* why the workload cannot be explored; this is no failure of simrun */
};

/* ---- the run that lists the points ---- */

static enum source_answer next_survey(void *ctx, uint64_t n, struct trial *t)
{
	struct explorer *x = ctx;

	t->cfg.seed = x->seed;
	t->cfg.survey = (unsigned)x->en.o->explore_states;
	return trial_add_fault(t, NEVER_FIRES, &x->en.e) < 0 ? SOURCE_END : SOURCE_TRIAL;
}

static void read_points(struct explorer *x, char *survey)
{
	for (const char *line; (line = strsep(&survey, "\n"));) {
		struct point p = {.first = x->states};
		char node[64], where[80], call[4200];

		/* NOLINTNEXTLINE(cert-err34-c): the supervisor wrote these numbers. */
		if (sscanf(line, "%63s %79s %u %d %" SCNd64 " %4199[^\n]", node, where, &p.states, &p.more, &p.at_ns,
			   call) != 6)
			continue;
		p.where = xstrdup(where);
		p.node = xstrdup(node);
		p.call = xstrdup(call);
		ARRAY_APPEND(x->points, x->npoints, p);
		x->states += p.states;
	}
}

static void surveyed(void *ctx, struct trial *t)
{
	struct explorer *x = ctx;

	x->en.o->cfg.epoch_s = t->cfg.epoch_s; /* the points are those of a run with this date */
	x->en.o->cfg.epoch_follows = false;
	x->survey_ms = MAX(t->res.real_ms, 1);
	read_points(x, t->res.survey.data);
	x->next = x->points;
	if (t->res.cls != CLASS_PASS)
		err_set(verdict_status(t->res.cls) == STATUS_HARNESS ? &x->en.e : &x->obstacle, 0,
			"the run fails even without power loss: %s: %s", verdict_class_name(t->res.cls),
			t->res.message);
	else if (!x->npoints)
		err_set(&x->obstacle, 0, "no node changes a file in this run, so power loss has no effect");
}

/* ---- the states of each point ---- */

/* The caller frees the result. */
static char *fault_of(const struct trial *t)
{
	const struct point *p = t->user;

	return xasprintf("power:node=%s,%s,policy=%s,state=%" PRIu64, p->node, p->where, disk_policy_name(DISK_EACH),
			 t->run - p->first);
}

static enum source_answer next_state(void *ctx, uint64_t n, struct trial *t)
{
	struct explorer *x = ctx;
	char *fault;
	int rc;

	while (n >= x->next->first + x->next->states)
		x->next++;
	t->user = x->next;
	t->run = n + 1;
	t->confirm = true;
	t->cfg.seed = x->seed;
	/* A point is reached in the step that makes its syscall, so the snapshot comes a syscall earlier. */
	t->points.min_syscalls = SNAPSHOT_GAIN_MIN;
	snapshot_points_add(&t->points, x->next->at_ns - 2 * t->cfg.call_cost_ns);
	t->cfg.snapshot_points = &t->points;
	fault = fault_of(t);
	rc = trial_add_fault(t, fault, &x->en.e);
	free(fault);
	return rc < 0 ? SOURCE_END : SOURCE_TRIAL;
}

static void print_point(struct explorer *x, const struct trial *t)
{
	const struct point *p = t->user;
	struct buf why = {0};

	outcome_describe(&t->res, &why);
	reporter_say(&x->en.reporter, "%s %s loses power %s %s, %" PRId64 ".%06" PRId64 "s: %s\n",
		     outcome_of(&t->res) == OUTCOME_FAILED ? "FAIL" : "UNKNOWN", p->node,
		     strstr(p->where, ",after") ? "after" : "before", p->call, p->at_ns / 1000000000,
		     p->at_ns / 1000 % 1000000, why.data);
	buf_reset(&why);
	if (groups_says_more(&t->res)) {
		buf_adds(&why, "  symptom: ");
		find_text_heading_of_run(&t->res, &why);
		buf_addc(&why, '\n');
	}
	find_text_output_of_run(&t->res, t->cfg.output_fd, &why);
	if (why.len)
		reporter_say(&x->en.reporter, "%s", why.data);
	report_disks(x->en.reporter.out, &t->res.disks, "the run directory that the command below creates");
	reporter_say_command(&x->en.reporter, t->command.data);
	buf_clear(&why);
}

static void tried(void *ctx, struct trial *t)
{
	struct explorer *x = ctx;
	struct point *p = t->user;
	char *fault = t->name = fault_of(t);

	p->tried = true;
	t->members = json_pack("{s:s, s:{s:s, s:s, s:o, s:I}}", "fault", fault, "point", "node", p->node, "where",
			       p->where, "call", json_bytes(p->call, strlen(p->call)), "at_ns", (json_int_t)p->at_ns);
	repro_command(&t->command, x->en.o, t, fault);
	if (x->en.o->keep)
		t->dir = xasprintf(RUNDIR_PARENT "/seed-%" PRIu64 ".state-%" PRIu64, x->seed, t->run);
	if (outcome_of(&t->res) == OUTCOME_PASSED || p->shown)
		return;
	p->shown = true;
	if (x->bad_points++ < POINTS_SHOWN)
		print_point(x, t);
}

static void progress(void *ctx)
{
	const struct explorer *x = ctx;
	const struct tally *tally = &x->en.tally;

	status_line_show(status_line_left(tally->elapsed_ms, x->en.o->for_s * 1000, tally->done, x->states),
			 "%" PRIu64 " of %" PRIu64 " states  %" PRIu64 " failed", tally->done, x->states,
			 tally->count[OUTCOME_FAILED]);
}

/* ---- the whole ---- */

static void print_end(struct explorer *x)
{
	const struct tally *tally = &x->en.tally;
	const uint64_t other = tally->count[OUTCOME_UNDECIDED] + tally->count[OUTCOME_ERROR];
	struct reporter *r = &x->en.reporter;
	uint64_t points = 0, more = 0;

	for (size_t i = 0; i < x->npoints; i++) {
		points += x->points[i].tried;
		more += (uint64_t)x->points[i].more;
	}
	if (x->bad_points > POINTS_SHOWN)
		reporter_say(r, "and %u more points of power loss like these; -json FILE lists every state\n",
			     x->bad_points - POINTS_SHOWN);
	reporter_say(r,
		     "%s seed %" PRIu64 "  %" PRIu64 " of %zu points of power loss, %" PRIu64 " of %" PRIu64
		     " states of the disk (%s): %" PRIu64 " passed, %" PRIu64 " failed",
		     status_word(tally_status(tally)), x->seed, points, x->npoints, tally->done, x->states,
		     disk_profile_name(x->en.o->cfg.disk), tally->count[OUTCOME_PASSED], tally->count[OUTCOME_FAILED]);
	if (other)
		reporter_say(r, ", %" PRIu64 " without a verdict", other);
	if (more)
		reporter_say(r, "; %" PRIu64 " points have more than %" PRIu64 " states", more,
			     x->en.o->explore_states);
	reporter_say(r, " in %" PRId64 ".%01" PRId64 "s\n", tally->elapsed_ms / 1000, tally->elapsed_ms % 1000 / 100);
}

static void explore(struct explorer *x)
{
	const struct run_options *o = x->en.o;

	if (!engine_run(&x->en, &(struct source){.ctx = x,
						 .count = 1,
						 .next = next_survey,
						 .result = surveyed,
						 .aside = true,
						 .keeps_snapshots = true}))
		return;
	if (*x->obstacle.msg) {
		reporter_message(&x->en.reporter, "%s", x->obstacle.msg);
		tally_worsen(&x->en.tally, STATUS_UNKNOWN);
		return;
	}
	x->en.tally.total = x->states;
	x->en.tally.needs_all = x->en.tally.forgives_errors = true;
	engine_run(&x->en, &(struct source){.ctx = x,
					    .count = x->states,
					    .next = next_state,
					    .result = tried,
					    .progress = progress,
					    .stores = o->keep,
					    .until_fail = o->until_fail,
					    .for_ms = o->for_s * 1000,
					    .usual_ms = x->survey_ms});
	if (!*x->en.e.msg)
		print_end(x);
}

int explore_crashes(struct run_options *o)
{
	struct explorer x = {0};
	int status;

	if (seeds_count(&o->seeds) != 1 || !seeds_next(&o->seeds, &x.seed)) {
		printable_error("-explore takes a single run; give one -seed");
		return STATUS_USAGE;
	}
	if (engine_open(&x.en, o, REPORT_SEARCH) == 0)
		explore(&x);
	status = engine_close(&x.en);
	for (size_t i = 0; i < x.npoints; i++) {
		free(x.points[i].node);
		free(x.points[i].call);
		free(x.points[i].where);
	}
	free(x.points);
	sweep_reraise(x.en.tally.signal);
	return status;
}

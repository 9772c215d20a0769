/* simrun shrink [OPTIONS] seed-N|DIR: the fewest faults and operations, and the plainest schedule, with which a run fails. */
#include "base/mem.h"
#include "base/printable.h"
#include "cli/cmd.h"
#include "cli/cmd_folder.h"
#include "run/exit_codes.h"
#include "report/groups.h"
#include "run/result.h"
#include "sweep/rundir.h"
#include "cli/runner.h"
#include "sweep/shrink.h"
#include "cli/variants.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* What a run has of the failing one's. */
struct extent {
	bool *keep;  /* for each fault of the plan */
	int64_t ops; /* 0: as many as it asks for */
	enum sched_policy sched;
	enum preempt_level preempt;
};

struct attempt {
	struct extent of;
	struct fault_config faults;
	struct scenario scenario;
	bool happens; /* the failure */
};

struct shrinking {
	struct run_options *o;
	uint64_t seed;
	struct fault_config plan; /* all its faults */
	struct extent least;      /* with which it still fails */
	struct groups failure;    /* of the whole run: one, or none when it passed */
	char message[600];        /* of the whole run; empty when it passed. So are: */
	int64_t budget, real_ms;
	uint64_t runs;
	bool progress, interrupted, differs;
	struct err e;
};

static size_t faults_of(const struct shrinking *s, const struct extent *x)
{
	size_t n = 0;

	for (unsigned i = 0; i < s->plan.nspecs; i++)
		n += x->keep[i];
	return n;
}

/* ---- one attempt ---- */

static void prepare(const struct shrinking *s, struct attempt *a, struct extent of)
{
	unsigned n = 0;

	*a = (struct attempt){.of = of, .faults = s->plan, .scenario = s->o->scenario};
	a->faults.specs = xnewn(struct fault_spec, s->plan.nspecs + 1);
	for (unsigned i = 0; i < s->plan.nspecs; i++)
		if (of.keep[i])
			a->faults.specs[n++] = s->plan.specs[i];
	a->faults.nspecs = n;
	a->scenario.ops = of.ops;
}

/* One that goes on for much longer than the failing run fails otherwise, if at all. */
static int64_t timeout_s(const struct shrinking *s)
{
	return s->real_ms ? MIN(s->o->cfg.timeout_s, 10 + s->real_ms / 100) : s->o->cfg.timeout_s;
}

static void alter(void *ctx, const struct variant *v, struct run_config *cfg)
{
	const struct attempt *a = v->user;

	cfg->faults = &a->faults;
	cfg->scenario = &a->scenario;
	cfg->sched = a->of.sched;
	cfg->preempt = a->of.preempt;
	cfg->timeout_s = timeout_s(ctx);
}

static void done(void *ctx, const struct variant *v, struct seed_outcome *out)
{
	struct shrinking *s = ctx;
	struct attempt *a = v->user;

	if (!s->runs++) {
		if (out->res.cls != CLASS_PASS)
			snprintf(s->message, sizeof s->message, "%s: %s", verdict_class_name(out->res.cls), out->res.message);
		if (verdict_status(out->res.cls) == STATUS_FAIL)
			groups_add(&s->failure, s->seed, &out->res);
		s->budget = out->res.budget_asked;
		s->real_ms = MAX(out->res.real_ms, 1);
	}
	a->happens = s->failure.n && groups_belongs(&s->failure.v[0], &out->res);
}

static void show_progress(const struct shrinking *s)
{
	if (!s->progress)
		return;
	fprintf(stderr, "\r\033[K%" PRIu64 " runs: %zu of %u faults", s->runs, faults_of(s, &s->least), s->plan.nspecs);
	if (s->least.ops)
		fprintf(stderr, ", %" PRId64 " operations", s->least.ops);
}

/* False: the user, or an error, has ended it. */
static bool attempt(struct shrinking *s, struct attempt *a, size_t n)
{
	struct variant *v = xnewn(struct variant, n);
	struct variants vs = {.o = s->o, .v = v, .n = n, .ctx = s, .alter = alter, .done = done};
	int rc;

	for (size_t i = 0; i < n; i++)
		v[i] = (struct variant){.seed = s->seed, .user = &a[i]};
	rc = variants_run(&vs, &s->e);
	for (size_t i = 0; i < n; i++)
		free(a[i].faults.specs);
	free(v);
	s->interrupted = vs.stats.signal != 0;
	show_progress(s);
	return !rc && !s->interrupted;
}

/* ---- what can be less ---- */

static bool fewer_faults(void *ctx, bool *const *keep, size_t count, bool *happens)
{
	struct shrinking *s = ctx;
	struct attempt *a = xnewn(struct attempt, count);
	bool ok;

	for (size_t i = 0; i < count; i++) {
		struct extent of = s->least;
		of.keep = keep[i];
		prepare(s, &a[i], of);
	}
	ok = attempt(s, a, count);
	for (size_t i = 0; i < count; i++)
		happens[i] = a[i].happens;
	free(a);
	return ok;
}

/* Takes it when it still fails. */
static bool try(struct shrinking *s, struct extent of, bool *happens)
{
	struct attempt a;
	bool ok;

	prepare(s, &a, of);
	ok = attempt(s, &a, 1);
	*happens = ok && a.happens;
	if (*happens)
		s->least = of;
	return ok;
}

static bool fewer_operations(void *ctx, int64_t n, bool *happens)
{
	struct shrinking *s = ctx;
	struct extent of = s->least;

	of.ops = n;
	return try(s, of, happens);
}

/* The order of threads matters less than it seems when the dullest one will do. */
static bool plainer_schedule(struct shrinking *s)
{
	struct extent of = s->least;
	bool happens;

	of.preempt = PREEMPT_OFF;
	if (s->least.preempt != PREEMPT_OFF && !try(s, of, &happens))
		return false;
	of = s->least;
	of.sched = SCHED_POLICY_FIFO;
	return of.sched == s->least.sched || try(s, of, &happens);
}

static void shrink(struct shrinking *s)
{
	struct shrink faults = {.n = s->plan.nspecs, .batch = s->o->jobs, .ctx = s, .test = fewer_faults};
	int64_t most = s->least.ops ? MIN(s->least.ops, s->budget) : s->budget;

	if (!shrink_set(&faults, s->least.keep))
		return;
	if (most > 1) {
		if (!shrink_number(&most, fewer_operations, s) || (s->least.ops && !shrink_set(&faults, s->least.keep)))
			return;
	}
	plainer_schedule(s);
}

/* ---- what was found ---- */

static void print_found(const struct shrinking *s, FILE *out)
{
	struct buf b = {0};
	size_t n = faults_of(s, &s->least);

	if (s->progress)
		fputs("\r\033[K", stderr);
	fprintf(out, "%sseed %" PRIu64 " fails with %zu of its %u fault%s", s->interrupted ? "interrupted: so far, " : "", s->seed, n,
		s->plan.nspecs, s->plan.nspecs == 1 ? "" : "s");
	if (s->least.ops)
		fprintf(out, " and %" PRId64 " of %" PRId64 " operations", s->least.ops, s->budget);
	fprintf(out, " (%" PRIu64 " runs)\n", s->runs);
	for (unsigned i = 0; i < s->plan.nspecs; i++) {
		if (!s->least.keep[i])
			continue;
		buf_reset(&b);
		fault_spec_print(&s->plan.specs[i], &b);
		fprintf(out, "  %s\n", b.data);
	}
	buf_clear(&b);
	if (s->least.sched == SCHED_POLICY_FIFO && s->least.preempt == PREEMPT_OFF)
		fputs("  independent of thread order: also fails with -sched fifo\n", out);
	else if (!s->interrupted)
		fputs("  depends on thread order: does not fail with -sched fifo\n", out);
	fflush(out);
}

/* The options become those of the smallest run. */
static void take(struct shrinking *s)
{
	struct run_options *o = s->o;
	unsigned n = 0;

	for (unsigned i = 0; i < s->plan.nspecs; i++) {
		if (s->least.keep[i])
			s->plan.specs[n++] = s->plan.specs[i];
		else
			fault_spec_clear(&s->plan.specs[i]);
	}
	s->plan.nspecs = n;
	fault_config_clear(&o->faults);
	o->faults = s->plan;
	s->plan = (struct fault_config){0};
	o->cfg.faults = &o->faults;
	o->scenario.ops = s->least.ops;
	o->cfg.sched = s->least.sched;
	o->cfg.preempt = s->least.preempt;
}

static void compare(void *ctx, struct seed_outcome *out)
{
	struct shrinking *s = ctx;

	s->differs = !groups_belongs(&s->failure.v[0], &out->res);
	if (!s->differs)
		return;
	out->res.cls = CLASS_NONDETERMINISM;
	snprintf(out->res.message, sizeof out->res.message, "the same run failed before; use -check to find the difference");
}

/* Runs the smallest once more, for its folder and its report. */
static int show(struct shrinking *s, const char *folder, struct err *e)
{
	struct buf again = {0};
	struct runner r;
	int status;

	if (runner_open(&r, s->o, e) < 0)
		return STATUS_HARNESS;
	print_found(s, r.reporter.out);
	take(s);
	folder_replay_command(&again, folder);
	r.folder = folder;
	r.reporter.again = again.data;
	r.watch = compare;
	r.ctx = s;
	status = runner_go(&r);
	buf_clear(&again);
	return s->differs ? STATUS_UNREPEATABLE : status;
}

/* Beside the folder, by a path that is good in the launch directory too. Heap. */
static char *beside(const char *dir, const char *launch)
{
	char *cwd = getcwd(NULL, 0), *whole = realpath(dir, NULL), *to;
	bool as_given = cwd && !strcmp(cwd, launch) && strchr(dir, '/') && dir[strlen(dir) - 1] != '/';

	to = xasprintf("%s.shrunk", as_given || !whole ? dir : whole);
	free(cwd);
	free(whole);
	return to;
}

static int whole_run(struct shrinking *s, const struct rundir_record *rec, struct err *e)
{
	bool happens;

	for (unsigned i = 0; i < s->plan.nspecs; i++)
		s->least.keep[i] = true;
	if (!try(s, s->least, &happens) && !s->interrupted)
		return -1;
	if (happens)
		return 0;
	if (s->interrupted)
		return err_set(e, 0, "interrupted before anything was found");
	if (rec->cls && *rec->cls && !*s->message)
		return err_set(e, 0, "it failed once (%s), and passes now; simrun replay reports what has changed", rec->cls);
	return err_set(e, 0, "there is no failure to shrink%s%s", *s->message ? ": " : "", s->message);
}

static int shrink_folder(const char *word, struct run_options *o)
{
	struct shrinking s = {.o = o, .progress = isatty(STDERR_FILENO) && !o->quiet};
	char *dir = rundir_find(word), *plan = xasprintf("%s/plan.json", dir), *folder = NULL;
	struct rundir_record rec;
	int64_t timeout = o->cfg.timeout_s;
	int status = STATUS_HARNESS;

	if (rundir_load(dir, o, &rec, &s.e) < 0)
		goto out;
	if (fault_config_load_plan(&s.plan, plan, &s.e) < 0) {
		err_wrap(&s.e, "%s", plan);
		goto out;
	}
	if (timeout)
		o->cfg.timeout_s = timeout;
	seeds_next(&o->seeds, &s.seed);
	seeds_set(&o->seeds, s.seed, s.seed);
	folder = beside(dir, rec.directory);
	s.least = (struct extent){xnewn(bool, s.plan.nspecs + 1), o->scenario.ops, o->cfg.sched, o->cfg.preempt};
	status = folder_enter(dir, o, &rec);
	if (status)
		goto out;
	status = STATUS_HARNESS;
	if (whole_run(&s, &rec, &s.e) == 0) {
		shrink(&s);
		if (!s.e.msg[0])
			status = show(&s, folder, &s.e);
	}
out:
	if (s.e.msg[0])
		printable_error(s.e.msg);
	fault_config_clear(&s.plan);
	groups_clear(&s.failure);
	rundir_record_clear(&rec);
	free(s.least.keep);
	free(folder);
	free(plan);
	free(dir);
	return status;
}

int cmd_shrink(int argc, char **argv)
{
	static const struct option own[] = {OPTIONS_END};
	static const struct folder_command cmd = {
		.flag = OPTION_SHRINK, .own = own, .run = shrink_folder,
		.help = "usage: simrun shrink [OPTIONS] seed-N|DIR\n"
			"\n"
			"Finds the fewest faults and operations with which a recorded run still fails in the same way, and reports\n"
			"whether thread order matters. The smallest run is saved in its own run directory, seed-N.shrunk.\n"
			"\n"
			"  simrun shrink -j 2 seed-17\n"
			"  simrun replay seed-17.shrunk\n",
	};

	return folder_command(&cmd, argc, argv);
}

#include "cli/shrink/shrink_run.h"

#include "base/mem.h"
#include "cli/shrink/shrinker.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

struct saving {
	struct runner runner;
	struct shrinker *s;
};

/* A run that differs must not replace the evidence. */
static void confirm(void *ctx, struct seed_outcome *out)
{
	struct saving *v = ctx;

	v->s->runs++;
	shrinker_confirm(v->s, out);
	v->runner.folders = !v->s->differs;
}

static int save(struct shrinker *s, const char *to)
{
	char *path = xasprintf("%s%s", strchr(to, '/') ? "" : "./", to);
	struct saving v = {.s = s};

	s->o->quiet = true;
	s->o->cfg.trace = MAX(s->o->cfg.trace, TRACE_EVENTS);
	if (runner_open(&v.runner, s->o, &s->e) == 0) {
		v.runner.silent = true;
		v.runner.folder = path;
		v.runner.watch = confirm;
		v.runner.ctx = &v;
		runner_go(&v.runner);
		if (v.runner.signal)
			s->signal = v.runner.signal;
		if (s->differs)
			err_set(&s->e, 0, "the smallest run did not fail again; use -check to find the difference");
		else if (!v.runner.saved)
			err_set(&s->e, 0, "%s was not written", to);
	}
	free(path);
	return v.runner.saved ? 0 : -1;
}

static void describe(const struct shrinker *s, struct buf *out)
{
	if (!json_array_size(s->best.faults))
		buf_adds(out, "  needs no fault\n");
	shrinker_describe(s, out);
	if (s->best.ops)
		buf_addf(out, "  needs %" PRId64 " of %" PRId64 " operations\n", s->best.ops, s->ops_asked);
}

int shrink_run(const struct shrink_request *request, struct shrink_report *report, struct err *e)
{
	struct run_options o;
	struct rundir_record rec;
	struct shrinker s = {.o = &o, .max_runs = request->max_runs, .max_ms = request->max_ms};
	int rc = -1;

	*report = (struct shrink_report){0};
	run_options_init(&o);
	o.jobs = MAX(request->jobs, 1);
	if (rundir_load(request->from, &o, &rec, &s.e) == 0 && shrinker_load(&s, request->from) == 0 &&
	    shrinker_search(&s, &rec) == 0)
		rc = save(&s, request->to);
	if (rc == 0)
		describe(&s, &report->lines);
	else
		*e = s.e;
	report->runs = s.runs;
	report->signal = s.signal;
	shrinker_clear(&s);
	rundir_record_clear(&rec);
	run_options_clear(&o);
	return rc;
}

#include "sweep/debug_coverage.h"

#include "run/code_coverage.h"

#include <errno.h>
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* The sweep's callbacks share one context, so the one that is wrapped here cannot get its own. */
static struct {
	struct code_coverage *set;
	const struct sweep *inner;
} wrapped;

struct last_hit {
	char node[64];
	int64_t time_ns;
};

static bool scope_is(const char *value, const char *scope)
{
	return strcspn(value, ":") == strlen(scope) && !strncmp(value, scope, strlen(scope));
}

int debug_coverage_check(const char *value, struct err *e)
{
	if (scope_is(value, "nodes") || scope_is(value, "all"))
		return 0;
	return err_set(e, 0, "invalid value '%s'; expected nodes or all", value);
}

static void note_hit(void *ctx, const char *node, int64_t time_ns)
{
	struct last_hit *last = ctx;

	snprintf(last->node, sizeof last->node, "%s", node);
	last->time_ns = time_ns;
}

static void done(void *ctx, struct seed_outcome *o, const struct sweep_stats *stats)
{
	struct last_hit last = {.node = "-"};
	const size_t fresh = code_coverage_add(wrapped.set, &o->res, note_hit, &last);

	fprintf(stderr, "coverage: seed %" PRIu64 " new %zu total %zu last %s at %" PRId64 "\n", o->seed, fresh,
		code_coverage_count(wrapped.set), last.node, last.time_ns);
	wrapped.inner->done(ctx, o, stats);
}

int debug_coverage_sweep(const char *value, const struct sweep *s, struct sweep_stats *stats, struct err *e)
{
	const char *colon = strchr(value, ':');
	json_t *stored = colon ? json_load_file(colon + 1, 0, NULL) : NULL;
	struct sweep outer = *s;
	int rc;

	wrapped.set = code_coverage_new(scope_is(value, "all"));
	wrapped.inner = s;
	code_coverage_merge_json(wrapped.set, stored);
	json_decref(stored);
	outer.cfg.coverage = wrapped.set;
	outer.done = done;
	rc = sweep_run(&outer, stats, e);
	stored = code_coverage_json(wrapped.set);
	if (!rc && colon && json_dump_file(stored, colon + 1, 0) < 0)
		rc = err_set(e, errno, "cannot write '%s'", colon + 1);
	json_decref(stored);
	code_coverage_free(wrapped.set);
	return rc;
}

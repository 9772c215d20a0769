#include "engine/replay/control.h"

#include "base/duration.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/printable.h"
#include "engine/snapshots/pool.h"
#include "report/page/run_page.h"
#include "report/text/status_line.h"
#include "run/result.h"
#include "run/result/conversation/compare.h"
#include "store/migrate/load.h"
#include "store/rundir/rundir.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>

enum { MARGIN_NS = 2000000000 };

struct control {
	const struct plan *plan;
	int64_t until_ns, deadline_ms;
	json_t *known, *events;
	char *key;
};

/*
 * Returns the cache key of a configuration without faults, which the caller frees. The key ignores the file system and
 * the wall-clock limit, because they do not change the messages.
 */
static char *key_of(const struct run_config *cfg)
{
	struct run_config plain = *cfg;

	plain.disk = DISK_EXT4;
	plain.timeout_s = 0;
	return xasprintf("%" PRIx64, rundir_config_digest(&plain));
}

static void remember(json_t *known, const char *key, json_t *events, int64_t until_ns)
{
	json_object_set_new(known, key, json_pack("{s:O*, s:I}", "events", events, "until_ns", (json_int_t)until_ns));
}

void control_remember(json_t *known, struct trial *t)
{
	if (t->res.cls == CLASS_PASS && t->res.conversation.len && !t->res.disks.len) {
		json_t *events = conversation_parse(&t->res.conversation, "all");
		char *key = key_of(&t->cfg);

		remember(known, key, events, INT64_MAX);
		json_decref(events);
		free(key);
	}
	if (!t->cfg.conversation) /* otherwise the conversation was recorded for a find, and is still needed */
		buf_clear(&t->res.conversation);
}

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	struct control *c = ctx;
	bool *keep = xnewn(bool, c->plan->n + 1);
	const json_t *made;

	/* Remove the faults from the plan. */
	for (size_t i = 0; i < c->plan->n; i++)
		keep[i] = !fault_spec_is_fault(&c->plan->v[i].spec);
	plan_copy(&t->plan, c->plan);
	plan_keep(&t->plan, keep);
	free(keep);
	if (plan_check(&t->plan, &(struct err){0}) < 0)
		return SOURCE_END;
	trial_use_plan(t);
	/* Use a cached control run if it is long enough. */
	c->key = key_of(&t->cfg);
	made = json_object_get(c->known, c->key);
	if (made && json_count_at(made, "until_ns") >= c->until_ns) {
		c->events = json_incref(json_object_get(made, "events"));
		return SOURCE_END;
	}
	if (deadline_has_passed(c->deadline_ms))
		return SOURCE_END;
	t->deadline_ms = c->deadline_ms;
	/*
	 * Run for longer than the find. A fault can make a program send a request earlier, and that request must not
	 * look new.
	 */
	t->cfg.until_ns = 2 * MIN(c->until_ns, DURATION_MAX / 4) + MARGIN_NS;
	t->cfg.conversation = 2 * CONVERSATION_OF_FIND;
	t->cfg.ends_at_verdict = t->cfg.unjudged = true;
	return SOURCE_TRIAL;
}

static void result(void *ctx, struct trial *t)
{
	struct control *c = ctx;

	if (!verdict_by_host(&t->res) && t->res.conversation.len)
		c->events = conversation_parse(&t->res.conversation, "all");
	if (c->known) /* A run that the host has ended is cached too, because repeating it would take as long again. */
		remember(c->known, c->key, c->events, t->res.stopped ? t->cfg.until_ns - MARGIN_NS : INT64_MAX);
}

static void progress(void *ctx)
{
	status_line_show(-1, "comparing a find with its run without faults");
}

static json_t *run_control(struct engine *en, struct control c)
{
	engine_run(en, &(struct source){.ctx = &c,
					.count = 1,
					.next = next,
					.result = result,
					.progress = progress,
					.keeps_snapshots = en->more_tests,
					.aside = true});
	free(c.key);
	return c.events;
}

json_t *control_conversation(struct engine *en, const struct plan *plan, int64_t until_ns)
{
	return run_control(en, (struct control){.plan = plan, .until_ns = until_ns});
}

static json_t *control_of_dir(const char *dir, struct control c, int64_t timeout_s, int *signal)
{
	struct rundir_record rec = {0};
	struct run_options o;
	struct engine en = {0};
	struct plan plan = {0};
	json_t *events = NULL;

	run_options_init(&o);
	o.jobs = 1;
	if (rundir_load(dir, &o, &rec, &(struct err){0}) == 0 && plan_from_dir(&plan, dir, &(struct err){0}) == 0) {
		seeds_next(&o.seeds, &o.cfg.seed);
		o.cfg.timeout_s = timeout_s;
		if (engine_open(&en, &o, REPORT_NONE) == 0) {
			en.more_tests = snapshots_remain(); /* `simrun flaky` keeps its snapshots for the next test */
			c.plan = &plan;
			events = run_control(&en, c);
		}
		engine_close(&en);
	}
	*signal = en.tally.signal;
	plan_clear(&plan);
	rundir_record_clear(&rec);
	run_options_clear(&o);
	return events;
}

bool control_is_needed(const char *dir)
{
	json_t *events = conversation_load(AT_FDCWD, dir, "all");
	struct plan plan = {0};
	const bool is_needed = conversation_compared_until(events) &&
			       plan_from_dir(&plan, dir, &(struct err){0}) == 0 && plan_count_faults(&plan, INT64_MAX);

	plan_clear(&plan);
	json_decref(events);
	return is_needed;
}

int control_compare_dir(const char *dir, int64_t timeout_s, int64_t deadline_ms, json_t *known)
{
	json_t *events = conversation_load(AT_FDCWD, dir, "all"), *control = NULL;
	const int64_t until_ns = conversation_compared_until(events);
	const struct control c = {.until_ns = until_ns, .deadline_ms = deadline_ms, .known = known};
	struct run_result res = {0};
	struct err e = {0};
	int signal = 0;

	if (until_ns && (control = control_of_dir(dir, c, timeout_s, &signal))) {
		conversation_compare(events, control);
		conversation_replace(&res.conversation, events);
		if (run_page_add_conversation(dir, dir, &res, &e) < 0)
			printable_error(e.msg);
	}
	buf_clear(&res.conversation);
	json_decref(control);
	json_decref(events);
	return signal;
}

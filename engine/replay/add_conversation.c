#include "engine/replay/add_conversation.h"

#include "base/duration.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/printable.h"
#include "engine/engine.h"
#include "report/page/run_page.h"
#include "run/result/conversation/conversation.h"
#include "run/result/trace/lines.h"
#include "store/migrate/load.h"
#include "store/rundir/rundir.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

struct addition {
	const char *dir;
	int64_t until_ns; /* the virtual time at which the replay stops; 0 replays the whole run */
	int64_t deadline_ms;
	struct run_options o;
	struct rundir_record rec;
};

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	struct addition *a = ctx;

	t->deadline_ms = a->deadline_ms;
	t->cfg.conversation = CONVERSATION_OF_FIND;
	t->cfg.until_ns = a->until_ns ?: t->cfg.until_ns;
	t->cfg.stops_in_wait = a->until_ns;
	return seeds_next(&a->o.seeds, &t->cfg.seed) ? SOURCE_TRIAL : SOURCE_END;
}

static void result(void *ctx, struct trial *t)
{
	const struct addition *a = ctx;
	struct err e = {0};

	if ((a->until_ns ? t->res.stopped : t->res.hash == a->rec.hash) &&
	    run_page_add_conversation(a->dir, a->dir, &t->res, &e) < 0)
		printable_error(e.msg);
}

static void note_node(void *ctx, const struct traced_line *line)
{
	*(bool *)ctx |= line->kind == LINE_NODE;
}

bool replay_may_have_nodes(const char *dir)
{
	char *path = xasprintf("%s/trace.jsonl", dir);
	const int fd = open(path, O_RDONLY | O_CLOEXEC);
	bool found = fd < 0;

	if (fd >= 0) {
		trace_each_line(fd, false, note_node, &found);
		close(fd);
	}
	free(path);
	return found;
}

static int replay_and_store(const char *dir, int64_t until_ns, int64_t deadline_ms)
{
	struct addition a = {.dir = dir, .until_ns = until_ns, .deadline_ms = deadline_ms};
	struct engine en = {0};

	run_options_init(&a.o);
	a.o.jobs = 1;
	if (!deadline_has_passed(deadline_ms) && rundir_load(dir, &a.o, &a.rec, &(struct err){0}) == 0) {
		if (engine_open(&en, &a.o, REPORT_NONE) == 0)
			engine_run(&en, &(struct source){
						.ctx = &a, .count = 1, .next = next, .result = result, .aside = true});
		engine_close(&en);
	}
	rundir_record_clear(&a.rec);
	run_options_clear(&a.o);
	return en.tally.signal;
}

int replay_add_conversation(const char *dir, bool is_stuck, int64_t deadline_ms)
{
	char *path = xasprintf("%s/" CONVERSATION_FILE, dir);
	const bool is_recorded = !access(path, F_OK); /* the run that confirmed the find has stored it */

	free(path);
	/* A run with no nodes and a driver that is not stuck has no messages to show. */
	return !is_recorded && (is_stuck || replay_may_have_nodes(dir)) ? replay_and_store(dir, 0, deadline_ms) : 0;
}

int replay_add_last_messages(const char *dir, int64_t deadline_ms)
{
	enum { WAIT_S = 5 };
	json_t *result = stored_load(AT_FDCWD, dir, STORED_RESULT);
	const int64_t since_ns = json_count_at(result, "waits_since_ns");

	json_decref(result);
	return since_ns ? replay_and_store(dir, since_ns + WAIT_S * NS_PER_S, deadline_ms) : 0;
}

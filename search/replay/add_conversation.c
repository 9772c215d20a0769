#include "search/replay/add_conversation.h"

#include "base/mem.h"
#include "base/printable.h"
#include "engine/engine.h"
#include "engine/rundir/rundir.h"
#include "run/result/conversation/conversation.h"
#include "run/result/trace/lines.h"

#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

struct addition {
	const char *dir;
	struct run_options o;
	struct rundir_record rec;
};

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	struct addition *a = ctx;

	t->cfg.conversation = CONVERSATION_OF_FIND;
	return seeds_next(&a->o.seeds, &t->cfg.seed) ? SOURCE_TRIAL : SOURCE_END;
}

static void result(void *ctx, struct trial *t)
{
	const struct addition *a = ctx;
	struct err e = {0};

	if (t->res.hash == a->rec.hash && rundir_add_conversation(a->dir, a->dir, &t->res, &e) < 0)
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

int replay_add_conversation(const char *dir, bool is_stuck)
{
	struct addition a = {.dir = dir};
	struct engine en = {0};

	if (!is_stuck && !replay_may_have_nodes(dir)) /* the excerpt would be empty */
		return 0;
	run_options_init(&a.o);
	a.o.jobs = 1;
	if (rundir_load(dir, &a.o, &a.rec, &(struct err){0}) == 0) {
		if (engine_open(&en, &a.o, REPORT_NONE) == 0)
			engine_run(&en, &(struct source){
						.ctx = &a, .count = 1, .next = next, .result = result, .aside = true});
		engine_close(&en);
	}
	rundir_record_clear(&a.rec);
	run_options_clear(&a.o);
	return en.tally.signal;
}

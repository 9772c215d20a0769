#include "search/flaky/failed/sighting.h"

#include "base/mem.h"
#include "run/result.h"
#include "search/flaky/account.h"
#include "search/flaky/failed/reproduction.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* ---- in the task's process ---- */

static void send_news(const struct task *task, size_t position, const struct find *find, enum sighting_kind kind)
{
	json_t *news = json_object();
	char *line;

	account_set_number(news, ACCOUNT_POSITION, position);
	account_set_number(news, ACCOUNT_SIGHTING, kind);
	account_set(news, ACCOUNT_FIND, find_json(find));
	line = json_dumps(news, JSON_COMPACT);
	dprintf(task->news, "%s\n", line);
	free(line);
	json_decref(news);
}

void sighting_send_of_hunt(const struct task *hunt, const struct trial *t, const struct failure *failure,
			   enum sighting_kind kind)
{
	struct find *find = xnew(struct find);

	failure_assign(&find->record.failure, failure);
	find_set_dir(find, t->dir);
	find->count = 1;
	send_news(hunt, 0, find, kind);
	find_free(find);
}

static size_t position_of(const struct suite *s, const struct test_record *test)
{
	size_t i = 0;

	while (s->tests[i] != test)
		ENSURE(++i < s->n);
	return i;
}

bool sighting_send_of_batch(const struct task *task, const struct suite *s, const struct batch_run *run,
			    struct trial *t, const struct test_outcome *outcome)
{
	const bool is_usual = clock_is_ordinary(&t->cfg, &t->res.ticks) && !t->cfg.usual_epoch_s;
	const enum sighting_kind kind = is_usual ? SIGHTING_ORDINARY : SIGHTING_ODD_CLOCK;
	struct test_record *test = suite_record(s, outcome->listed);
	struct find *find;
	bool is_news;

	if (!test || !test->reproduction.report || kind <= test->reproduction.sighting)
		return false;
	find = batch_run_find(t, outcome);
	suite_apply_known(s, test, find);
	is_news = !find->pin && reproduction_is_shown_by(test, find);
	if (is_news && run->end == BATCH_ENDED && !run->shares_loading) {
		batch_run_store(t, test->listed->name);
		find_set_dir(find, t->dir);
		send_news(task, position_of(s, test), find, kind);
		test->reproduction.sighting = kind; /* in this process's copy */
	}
	find_free(find);
	return is_news;
}

/* ---- in the command's process ---- */

static void receive(const struct task *task, struct suite *s, const char *cwd, const json_t *news)
{
	struct test_record *test = task->test ?: s->tests[account_number(news, ACCOUNT_POSITION)];
	struct find *find = suite_read_find(s, cwd, account_get(news, ACCOUNT_FIND));

	ENSURE(find);
	if (!access(find->record.dir, F_OK)) /* the run is stored just after the news */
		reproduction_announce(&s->en->reporter, test, find,
				      (enum sighting_kind)account_number(news, ACCOUNT_SIGHTING));
	find_free(find);
}

/*
 * Prints the failures that a task says it has reproduced. Reads the whole file task->news with pread(), because the two
 * processes share its offset. A half-written line is ignored, and is read again next time.
 */
void sightings_receive(const struct task *task, struct suite *s, const char *cwd)
{
	struct stat st;
	char *text, *rest;

	if (fstat(task->news, &st) < 0 || !st.st_size)
		return;
	text = xnewn(char, (size_t)st.st_size + 1);
	for (rest = pread(task->news, text, (size_t)st.st_size, 0) > 0 ? text : NULL; rest;) {
		json_t *news = json_loads(strsep(&rest, "\n"), JSON_ALLOW_NUL, NULL);

		if (news)
			receive(task, s, cwd, news);
		json_decref(news);
	}
	free(text);
}

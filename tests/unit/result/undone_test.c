/* Which violations of a history are undone reads. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "judge/history.h"
#include "run/config/scenario.h"
#include "run/result/oplog.h"
#include "symptom/failure.h"

enum expected { VALID, UNDONE, VIOLATED };

/*
 * A run is a list of steps, which are 10 ns apart. An operation is "OUTCOME NAME INPUT OUTPUT [NODE]", and the node db
 * answers it by default. "unsynced" is an unknown operation whose write the next power loss takes. "crash" and "power"
 * hit db.
 */
static const struct story {
	const char *name, *model;
	enum expected expected;
	const char *steps[12];
} stories[] = {
	{"the plain case",
	 "register",
	 UNDONE,
	 {"ok write 1 1", "unsynced write 2", "crash", "ok read null 2", "power", "ok read null 1"}},
	{"nobody has read the write",
	 "register",
	 VALID,
	 {"ok write 1 1", "unsynced write 2", "crash", "power", "ok read null 1"}},
	{"two crashes",
	 "register",
	 UNDONE,
	 {"unsynced write 2", "crash", "ok read null 2", "crash", "ok read null 2", "power", "ok read null null"}},
	{"twice in one run",
	 "register",
	 UNDONE,
	 {"unsynced write 2", "crash", "ok read null 2", "power", "ok read null null", "unsynced write 3", "crash",
	  "ok read null 3", "power", "ok read null null"}},
	{"an acknowledged write is lost too",
	 "register",
	 VIOLATED,
	 {"ok write 1 1", "unsynced write 2", "crash", "ok read null 2", "power", "ok read null null"}},
	{"a dirty read without a crash",
	 "register",
	 VIOLATED,
	 {"unsynced write 2", "ok read null 2", "power", "ok read null null"}},
	{"a dirty read before the crash",
	 "register",
	 VIOLATED,
	 {"unsynced write 2", "ok read null 2", "crash", "power", "ok read null null"}},
	{"a dirty read after the crash",
	 "register",
	 VIOLATED,
	 {"unsynced write 1", "crash", "unsynced write 2", "ok read null 2", "power", "ok read null null"}},
	{"another node has answered",
	 "register",
	 VIOLATED,
	 {"unsynced write 2", "crash", "ok read null 2 replica", "power", "ok read null null"}},
	{"the power loss took nothing",
	 "register",
	 VIOLATED,
	 {"info write 2", "crash", "ok read null 2", "power", "ok read null null"}},
	{"the write is older than what was lost",
	 "set",
	 VIOLATED,
	 {"info add \"a\"", "ok add \"b\" \"b\"", "unsynced add \"c\"", "crash", "ok read null [\"a\",\"b\"]", "power",
	  "ok read null [\"b\"]"}},
	{"the value vanishes before the power loss",
	 "register",
	 VIOLATED,
	 {"unsynced write 2", "crash", "ok read null 2", "ok read null null", "power", "ok read null null"}},
	{"the value returns after the power loss",
	 "register",
	 VIOLATED,
	 {"unsynced write 2", "crash", "power", "ok read null 2", "ok read null null"}},
	{"an unknown cas",
	 "cas-register",
	 UNDONE,
	 {"ok write 1 1", "unsynced cas [1,2]", "crash", "ok read null 2", "power", "ok read null 1"}},
	{"an acknowledged cas rests on it",
	 "cas-register",
	 VIOLATED,
	 {"ok write 1 1", "unsynced write 2", "crash", "ok read null 2", "ok cas [2,3] [2,3]", "power",
	  "ok read null 1"}},
	{"an unknown delete",
	 "register",
	 UNDONE,
	 {"ok write 1 1", "unsynced delete null", "crash", "ok read null null", "power", "ok read null 1"}},
	{"an acknowledged delete rests on it",
	 "register",
	 VIOLATED,
	 {"ok write 1 1", "unsynced delete null", "crash", "ok read null null", "ok delete null null", "power",
	  "ok read null 1"}},
	{"an unknown delete does not excuse a later empty read",
	 "register",
	 VIOLATED,
	 {"unsynced delete null", "crash", "ok read null null", "power", "ok write 1 1", "ok read null null",
	  "ok read null 1"}},
	{"nor an empty read after an acknowledged write",
	 "register",
	 VIOLATED,
	 {"unsynced delete null", "crash", "ok write 1 1", "ok read null null", "power", "ok read null 1"}},
	{"a set",
	 "set",
	 UNDONE,
	 {"ok add \"a\" \"a\"", "unsynced add \"b\"", "crash", "ok read null [\"a\",\"b\"]", "power",
	  "ok read null [\"a\"]"}},
	{"a set with a dirty read too",
	 "set",
	 VIOLATED,
	 {"unsynced add \"a\"", "crash", "unsynced add \"b\"", "ok read null [\"a\",\"b\"]", "power",
	  "ok read null []"}},
	{"a counter",
	 "counter",
	 UNDONE,
	 {"ok add 1 1", "unsynced add 1", "crash", "ok read null 2", "power", "ok read null 1"}},
	{"a counter with a later unknown addition",
	 "counter",
	 UNDONE,
	 {"ok add 1 1", "unsynced add 1", "crash", "info add 1", "ok read null 2", "power", "ok read null 1"}},
	{"a counter with a dirty read too",
	 "counter",
	 VIOLATED,
	 {"ok add 1 1", "unsynced add 1", "crash", "unsynced add 1", "ok read null 3", "power", "ok read null 1"}},
	{"a counter loses more",
	 "counter",
	 VIOLATED,
	 {"ok add 1 1", "unsynced add 1", "crash", "ok read null 2", "power", "ok read null 0"}},
	{"a transaction",
	 "list-append",
	 UNDONE,
	 {"unsynced txn [[\"append\",1,5]]", "crash", "ok txn [[\"r\",1,null]] [[\"r\",1,[5]]]", "power",
	  "ok txn [[\"r\",1,null]] [[\"r\",1,[]]]"}},
	{"an acknowledged transaction that writes rests on it",
	 "list-append",
	 VIOLATED,
	 {"unsynced txn [[\"append\",1,5]]", "crash",
	  "ok txn [[\"r\",1,null],[\"append\",2,6]] [[\"r\",1,[5]],[\"append\",2,6]]", "power",
	  "ok txn [[\"r\",1,null]] [[\"r\",1,[]]]"}},
};

static void add_event(struct oplog *ops, const char *type, const char *name, const char *value, long long ns)
{
	buf_addf(
		&ops->text,
		"{\"index\":%llu,\"type\":\"%s\",\"process\":%zu,\"f\":\"%s\",\"value\":%s,\"time\":%lld,\"id\":%zu}\n",
		(unsigned long long)ops->index++, type, ops->n, name, value, ns, ops->n);
}

static void record(const struct story *story, struct oplog *ops, struct buf *disks)
{
	struct buf lost = {0};
	long long ns = 10, crashed_ns = 0;

	ops->op = xnewn(struct logged_op, ARRAY_LEN(story->steps));
	for (const char *const *step = story->steps; *step; step++, ns += 10) {
		char outcome[16], name[16], input[64], output[64], node[16] = "db";
		const int words = sscanf(*step, "%15s %15s %63s %63s %15s", outcome, name, input, output, node);

		if (!strcmp(outcome, "crash")) {
			crashed_ns = ns;
		} else if (!strcmp(outcome, "power")) {
			buf_addf(disks, "{\"node\":\"db\",\"at_ns\":%lld,\"operations\":[%s]}\n", ns,
				 lost.len ? lost.data : "");
			buf_reset(&lost);
		} else {
			if (!strcmp(outcome, "unsynced"))
				buf_addf(&lost, "%s{\"fate\":\"lost\",\"at_ns\":%lld}", lost.len ? "," : "", ns + 1);
			add_event(ops, "invoke", name, input, ns);
			add_event(ops, words > 3 ? "ok" : "info", name, words > 3 ? output : input, ns + 2);
			ops->op[ops->n].server = !crashed_ns ? NULL : words > 4 ? "replica" : "db";
			ops->op[ops->n++].server_crashed_ns = crashed_ns;
		}
	}
	buf_clear(&lost);
}

static enum expected judged(const struct story *story, const char *undone_reads)
{
	struct scenario sc = {.judging = {.model = xstrdup(story->model),
					  .consistency = xstrdup("strict-serializable"),
					  .undone_reads = xstrdup(undone_reads)}};
	struct run_result res = {0};
	struct oplog ops = {0};
	struct buf note = {0};
	struct failure failure;
	enum expected result;

	record(story, &ops, &res.disks);
	buf_add(&res.history, ops.text.data, ops.text.len);
	judge_history(&sc, &ops, &res, &note);
	if (res.cls != CLASS_PASS && res.cls != CLASS_LINEARIZABILITY && res.cls != CLASS_ISOLATION)
		fail_msg("%s: %s", story->name, res.message);
	failure = failure_of(&res, NULL);
	result = res.cls == CLASS_PASS ? VALID : failure_is_undone_read(&failure) ? UNDONE : VIOLATED;
	assert_int_equal(res.warnings.len > 0, result == VALID && story->expected == UNDONE);
	failure_clear(&failure);
	run_result_clear(&res);
	oplog_clear(&ops);
	buf_clear(&note);
	scenario_clear(&sc);
	return result;
}

static void only_undone_reads_have_that_symptom(void **state)
{
	for (const struct story *s = stories; s < stories + ARRAY_LEN(stories); s++)
		if (judged(s, "fail") != s->expected)
			fail_msg("%s: %d", s->name, judged(s, "fail"));
}

static void the_option_accepts_nothing_else(void **state)
{
	for (const struct story *s = stories; s < stories + ARRAY_LEN(stories); s++)
		if (judged(s, "accept") != (s->expected == VIOLATED ? VIOLATED : VALID))
			fail_msg("%s", s->name);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(only_undone_reads_have_that_symptom),
		cmocka_unit_test(the_option_accepts_nothing_else),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

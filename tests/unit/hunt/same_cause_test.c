/* The rules by which two finds are one, and by which a pin of -known accepts a find. */
#include "search/triage/find.h"

#include "base/mem.h"
#include "engine/threads/race.h"
#include "engine/threads/stall.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

/* Causes as cause.json has them, with ' for ". Up to 0.4.0 they had no places. */
#define AT(source, line) "{'function':'f','source':'" source "','line':" #line "}"
#define IN(function) "{'function':'" function "'}"
#define UNKNOWN "{}"
#define OLD_RACE(key, parked, other)                                                                                   \
	.cause = "{'kind':'race','key':'race " key "','details':{'parked':" parked ",'other':" other "}}"
#define RACE(places) .cause = "{'kind':'race','key':'race','places':[" places "]}"
#define PROVED_RACE(places, range)                                                                                     \
	.cause = "{'kind':'race','key':'race','places':[" places "],'proved':true,'remedy':{'no_switch':['" range "']}}"
#define OLD_SYNC(key, rules)                                                                                           \
	.cause = "{'kind':'missing-sync','key':'durable " key "','proved':true,'remedy':{'durable':[" rules "]}}"
#define SYNC(rules)                                                                                                    \
	.cause = "{'kind':'missing-sync','key':'durable','places':[" rules                                             \
		 "],'proved':true,'remedy':{'durable':[" rules "]}}"
#define POSIX_SYNC(rules)                                                                                              \
	.cause = "{'kind':'missing-sync','needs_posix':true,'proved':true,'remedy':{'durable':[" rules "]}}"
#define ONLY_CRASH .cause = "{'kind':'crash'}"
#define KEYLESS_RACE .cause = "{'kind':'race'}"
#define STALL .cause = "{'kind':'" CAUSE_SLOW_MACHINE "','details':{'stall_ns':50000000}}"

#define POWER .fault = "power:node=db,at=1s"
#define CRASH .fault = "crash:node=db,at=1s"

struct side {
	const char *cause, *fault;
	size_t symptom;
};

static const struct row {
	const char *name;
	struct side earlier, later;
	enum { TWO_FINDS, ONE_FIND, KNOWN } expected; /* KNOWN: also if the earlier one is a pin */
} rows[] = {
	{"one race", {RACE("'a.c:1','a.c:2'")}, {RACE("'a.c:2','a.c:1'")}, KNOWN},
	{"another pair of its lines", {RACE("'a.c:1','a.c:2'")}, {RACE("'a.c:2','a.c:3'")}, KNOWN},
	{"its known side", {RACE("'a.c:1','a.c:2'")}, {RACE("'a.c:2'")}, KNOWN},
	{"other lines", {RACE("'a.c:1','a.c:2'")}, {RACE("'a.c:11','a.c:22'")}, TWO_FINDS},
	{"two races with one known side", {RACE("'a.c:9'")}, {RACE("'a.c:15'")}, TWO_FINDS},
	{"a file with a blank", {RACE("'my test.c:5'")}, {RACE("'my test.c:10'")}, TWO_FINDS},
	{"two C++ functions",
	 {RACE("'Stock::add(int, char const*)'")},
	 {RACE("'Orders::add(int, char const*)'")},
	 TWO_FINDS},
	{"one C++ function", {RACE("'add(int, int)','get()'")}, {RACE("'add(int, int)'")}, KNOWN},
	{"a race with another symptom", {RACE("'a.c:1'")}, {RACE("'a.c:1'"), .symptom = 1}, TWO_FINDS},
	{"one remedy for two symptoms",
	 {PROVED_RACE("'a.c:1'", "a.c:1-2")},
	 {PROVED_RACE("'a.c:2'", "a.c:1-2"), .symptom = 1},
	 ONE_FIND},
	{"two remedies", {PROVED_RACE("'a.c:1'", "a.c:1-2")}, {PROVED_RACE("'a.c:7'", "a.c:7-8")}, TWO_FINDS},
	{"a race without locations", {PROVED_RACE("'a.c:1'", "a.c:1-2")}, {KEYLESS_RACE}, KNOWN},
	{"a race and a crash", {RACE("'a.c:1'")}, {ONLY_CRASH, CRASH}, TWO_FINDS},
	{"a race and a missing sync", {RACE("'a.c:1'")}, {SYNC("'write:log'"), POWER}, TWO_FINDS},
	{"a stall after a race", {RACE("'a.c:1'")}, {STALL}, KNOWN},
	{"a race after a stall", {STALL}, {RACE("'a.c:1'")}, TWO_FINDS},

	{"an old race", {OLD_RACE("a.c:1 a.c:2", AT("a.c", 2), AT("a.c", 1))}, {RACE("'a.c:1'")}, KNOWN},
	{"an old race with one known side", {OLD_RACE("? a.c:9", AT("a.c", 9), UNKNOWN)}, {RACE("'a.c:9'")}, KNOWN},
	{"two of those",
	 {OLD_RACE("? a.c:9", AT("a.c", 9), UNKNOWN)},
	 {OLD_RACE("? a.c:15", AT("a.c", 15), UNKNOWN)},
	 TWO_FINDS},
	{"an old race with a blank",
	 {OLD_RACE("my test.c:5 my test.c:6", AT("my test.c", 5), AT("my test.c", 6))},
	 {RACE("'my test.c:6'")},
	 KNOWN},
	{"a file that is named like its last word",
	 {OLD_RACE("? my test.c:5", AT("my test.c", 5), UNKNOWN)},
	 {RACE("'test.c:5'")},
	 TWO_FINDS},
	{"an old race in C++",
	 {OLD_RACE("? add(int, int)", IN("add(int, int)"), UNKNOWN)},
	 {RACE("'add(int, int)'")},
	 KNOWN},
	{"two of those",
	 {OLD_RACE("? add(int, int)", IN("add(int, int)"), UNKNOWN)},
	 {OLD_RACE("? sub(int, int)", IN("sub(int, int)"), UNKNOWN)},
	 TWO_FINDS},

	{"one missing sync", {SYNC("'write:log'"), POWER}, {SYNC("'write:log','create:log'"), POWER}, KNOWN},
	{"syncs of two files with a blank",
	 {SYNC("'write:my log'"), POWER},
	 {SYNC("'write:my index'"), POWER},
	 TWO_FINDS},
	{"an old one with a blank",
	 {OLD_SYNC("write:my log", "'write:my log'"), POWER},
	 {SYNC("'write:my log','create:x'"), POWER},
	 KNOWN},
	{"a rule that only posix needs",
	 {OLD_SYNC("write:log", "'write:log','create:data/*'"), POWER},
	 {SYNC("'create:data/*'"), POWER},
	 TWO_FINDS},
	{"a real file system after posix", {POSIX_SYNC("'write:log'"), POWER}, {SYNC("'write:log'"), POWER}, TWO_FINDS},
	{"a crash after a missing sync", {SYNC("'write:log'"), POWER}, {ONLY_CRASH, CRASH}, TWO_FINDS},
};

static struct find *find_of(const struct side *side)
{
	struct find *find = xnew(struct find);
	char *text = xasprintf("[%s]", side->cause);
	json_t *causes;

	for (char *quote = text; (quote = strchr(quote, '\''));)
		*quote = '"';
	causes = json_loads(text, 0, NULL);
	assert_non_null(causes);
	causes_from_json(&find->record.causes, causes);
	if (side->fault)
		assert_int_equal(plan_add_text(&find->record.plan, side->fault, &(struct err){0}), 0);
	find->record.failure =
		(struct failure){.cls = CLASS_EXIT, .node = xstrdup("driver"), .text = xstrdup("wrong sum")};
	find->record.shrunk = true;
	find_add_group(find, side->symptom);
	find_explain(find);
	json_decref(causes);
	free(text);
	return find;
}

static void finds_are_compared(void **state)
{
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		struct find *earlier = find_of(&row->earlier), *later = find_of(&row->later);

		if (find_same_cause(earlier, later) != (row->expected != TWO_FINDS))
			fail_msg("%s: expected %s", row->name, row->expected ? "one find" : "two finds");
		earlier->pin = xstrdup("known/a.json");
		if (find_same_cause(earlier, later) != (row->expected == KNOWN))
			fail_msg("%s: expected the pin to %s it", row->name,
				 row->expected == KNOWN ? "accept" : "refuse");
		find_free(earlier);
		find_free(later);
	}
}

static void places_are_stored(void **state)
{
	struct find *find = find_of(&(struct side){RACE("'my test.c:5','add(int, int)'")});
	json_t *stored = causes_json(&find->record.causes);
	struct causes read = {0};

	causes_from_json(&read, stored);
	assert_int_equal(read.v[0].places.n, 2);
	assert_string_equal(read.v[0].places.v[0], "my test.c:5");
	assert_string_equal(read.v[0].places.v[1], "add(int, int)");
	causes_clear(&read);
	json_decref(stored);
	find_free(find);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(finds_are_compared),
		cmocka_unit_test(places_are_stored),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

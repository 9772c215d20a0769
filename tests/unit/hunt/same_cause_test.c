/* Tests what each command answers to "is this the same failure?", for pairs of finds and pins. */
#include "search/explain/finds/signature.h"

#include "base/mem.h"
#include "engine/threads/race.h"
#include "engine/threads/stall.h"
#include "search/flaky/test_record.h"
#include "search/retest/retest.h"
#include "search/explain/finds/finds.h"
#include "store/migrate/migrate.h"
#include "store/pin/recorded_failure.h"
#include "symptom/symptom.h"

#include <fnmatch.h>
#include <glob.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* Causes as cause.json has them, with ' for ". Up to 0.4.0 they had no places. */
#define AT(source, line) "{'function':'f','source':'" source "','line':" #line "}"
#define IN(function) "{'function':'" function "'}"
#define UNKNOWN "{}"
#define OLD_RACE(key, parked, other)                                                                                   \
	.cause = "{'kind':'race','key':'race " key "','details':{'parked':" parked ",'other':" other "}}"
#define OLD_PINNED_RACE(key) .cause = "{'kind':'race','key':'race " key "'}"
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
#define UNVERIFIED_SYNC                                                                                                \
	.cause = "{'kind':'missing-sync','key':'k','passed_once':true,'remedy':{'durable':['write:log']}}"
#define ONLY_CRASH .cause = "{'kind':'crash'}"
#define KEYLESS_RACE .cause = "{'kind':'race'}"
#define STALL .cause = "{'kind':'" CAUSE_SLOW_MACHINE "','details':{'stall_ns':50000000}}"

/* The race's thread is preempted at offset 34 of its function. */
#define HOLD "'holds':[{'stack':[{'source':'a.c','offset':34}]}],"
#define RACE_IN(function, line, variables)                                                                             \
	.cause = "{'kind':'race','key':'race','places':['a.c:" #line "'],'details':{" HOLD "'variables':[" variables   \
		 "],'parked':{'function':'" function "','source':'a.c'}}}"
#define KEYED_POSIX_SYNC                                                                                               \
	.cause = "{'kind':'missing-sync','key':'k','needs_posix':true,'proved':true,'remedy':{'durable':['write:log']}}"
#define VALUES(values) .cause = "{'kind':'" CAUSE_VALUES "','places':[" values "]}"
#define DATE .cause = "{'kind':'calendar'}"
#define FAILED_WRITE(function)                                                                                                 \
	.cause =                                                                                                               \
		"{'kind':'failed-syscall','details':{'syscalls':[{'call':'write','path':'log','stack':[{'function':'" function \
		"','own':true}]}]}}"

#define TICK_IN(function, line)                                                                                        \
	.cause = "{'kind':'tick','details':{'parked':{'function':'" function "','source':'a.c','line':" #line "}}}"
#define RACE_BETWEEN(parked, other, line)                                                                              \
	.cause = "{'kind':'race','key':'race','places':['a.c:" #line "'],'details':{" HOLD "'variables':['n'],"        \
		 "'parked':{'function':'" parked "','source':'a.c'},'other':{'function':'" other "','source':'a.c'}}}"

#define ACTION(name) .fault = "action:node=db,at=1s,name=" name
#define POWER .fault = "power:node=db,at=1s"
#define CRASH .fault = "crash:node=db,at=1s"
#define PAUSE .fault = "pause:node=db,at=1s,for=20s"
#define DISK_ERROR .fault = "disk-error:node=db,at=1s"
#define LOSES(file) .fault = "power:node=db,at=1s,lose=write:" file
#define ENDLESS_SILENCE .fault = "silence:on=db,data=GET,lasts=beyond-quiet"
#define SILENCE .fault = "silence:on=db,data=GET"

/* Members of a symptom, as result.json has them. */
#define OTHER_SYMPTOM .symptom = "'key':'last_line: lost key','text':'lost key'"
#define TEST(name, message, line)                                                                                      \
	.symptom = "'key':'test: " name "','test':'" name "','text':'" name ": " message " (t.py:" #line               \
		   ")','message':'" message "','location':'t.py:" #line "'"
#define STALE_READ .symptom = "'key':'checker: stale read','text':'stale read'"
#define UNDONE_READ .symptom = "'key':'checker: " UNDONE_READ_KEY "','former_key':'checker: stale read','text':'undone'"
#define USUAL_SYMPTOM "'key':'last_line: wrong sum','text':'wrong sum','source':'last_line'"

/* One failure. By default it has USUAL_SYMPTOM, is fully shrunk, and needs neither a cause nor a fault. */
struct side {
	const char *cause, *fault, *symptom;
	const char *accepted_by; /* the pin file that has accepted it in a shard or in a round of flaky */
	const char *env;         /* a variable of its run, as NAME=VALUE */
	int64_t stall_ms;
	bool unshrunk, cut_short, lacks_retry, tolerated, matched;
	bool has_outage;  /* so flaky does not rate it as likely */
	bool is_proved;   /* as demands.are_needed */
	bool unisolated;  /* its run has other tests too */
	const char *line; /* the FILE:LINE of the failure that flaky -failed looks for */

	/* These describe only its pin. */
	const char *other_test;      /* the key of another test that fails in the pinned run */
	const char *switch_function; /* in which the pinned run has a switch */
	int switch_offset;           /* in its function, of a switch of the pinned run */
	bool has_no_symptom;         /* 0.1.0 wrote it */
	bool refuses_later;          /* further runs have shown that the later failure needs another message or file */
};

static const struct row {
	const char *name;
	struct side earlier, later;
	/*
	 * A character for each column: hunt, -known, retest, flaky, flaky -known and merge. It is '=' if the two are
	 * the same, and '.' if not. -known and retest get the pin of the earlier one. For flaky, '>' means that they
	 * are the same, and that the later one replaces the earlier.
	 */
	const char *expected;
} rows[] = {
	{"one race", {RACE("'a.c:1','a.c:2'")}, {RACE("'a.c:2','a.c:1'")}, "======"},
	{"another pair of its lines", {RACE("'a.c:1','a.c:2'")}, {RACE("'a.c:2','a.c:3'")}, "======"},
	{"its known side", {RACE("'a.c:1','a.c:2'")}, {RACE("'a.c:2'")}, "======"},
	{"other lines", {RACE("'a.c:1','a.c:2'")}, {RACE("'a.c:11','a.c:22'")}, "..=..."},
	{"two races with one known side", {RACE("'a.c:9'")}, {RACE("'a.c:15'")}, "..=..."},
	{"a file with a blank", {RACE("'my test.c:5'")}, {RACE("'my test.c:10'")}, "..=..."},
	{"an old pin has only a key", {OLD_PINNED_RACE("a.c:1 my test.c:5")}, {RACE("'my test.c:5'")}, "======"},
	{"and that has whole places", {OLD_PINNED_RACE("my test.c:5")}, {RACE("'test.c:5'")}, "..=..."},
	{"two C++ functions",
	 {RACE("'Stock::add(int, char const*)'")},
	 {RACE("'Orders::add(int, char const*)'")},
	 "..=..."},
	{"one C++ function", {RACE("'add(int, int)','get()'")}, {RACE("'add(int, int)'")}, "======"},
	{"a race with another symptom", {RACE("'a.c:1'")}, {RACE("'a.c:1'"), OTHER_SYMPTOM}, "..=..."},
	{"one remedy for two symptoms",
	 {PROVED_RACE("'a.c:1'", "a.c:1-2")},
	 {PROVED_RACE("'a.c:2'", "a.c:1-2"), OTHER_SYMPTOM},
	 "=.==.="},
	{"two remedies", {PROVED_RACE("'a.c:1'", "a.c:1-2")}, {PROVED_RACE("'a.c:7'", "a.c:7-8")}, "..=..."},
	{"a race without locations", {PROVED_RACE("'a.c:1'", "a.c:1-2")}, {KEYLESS_RACE}, "===.=="},
	{"a race and a crash", {RACE("'a.c:1'")}, {ONLY_CRASH, CRASH}, "..=..."},
	{"a race and a missing sync", {RACE("'a.c:1'")}, {SYNC("'write:log'"), POWER}, "..=..."},
	{"a stall after a race", {RACE("'a.c:1'")}, {STALL}, "===.=="},
	{"a race after a stall", {STALL}, {RACE("'a.c:1'")}, "..=..."},

	{"an old race", {OLD_RACE("a.c:1 a.c:2", AT("a.c", 2), AT("a.c", 1))}, {RACE("'a.c:1'")}, "======"},
	{"an old race with one known side", {OLD_RACE("? a.c:9", AT("a.c", 9), UNKNOWN)}, {RACE("'a.c:9'")}, "======"},
	{"two old races with one known side",
	 {OLD_RACE("? a.c:9", AT("a.c", 9), UNKNOWN)},
	 {OLD_RACE("? a.c:15", AT("a.c", 15), UNKNOWN)},
	 "..=..."},
	{"an old race with a blank",
	 {OLD_RACE("my test.c:5 my test.c:6", AT("my test.c", 5), AT("my test.c", 6))},
	 {RACE("'my test.c:6'")},
	 "======"},
	{"a file that is named like its last word",
	 {OLD_RACE("? my test.c:5", AT("my test.c", 5), UNKNOWN)},
	 {RACE("'test.c:5'")},
	 "..=..."},
	{"an old race in C++",
	 {OLD_RACE("? add(int, int)", IN("add(int, int)"), UNKNOWN)},
	 {RACE("'add(int, int)'")},
	 "======"},
	{"two old races in C++",
	 {OLD_RACE("? add(int, int)", IN("add(int, int)"), UNKNOWN)},
	 {OLD_RACE("? sub(int, int)", IN("sub(int, int)"), UNKNOWN)},
	 "..=..."},

	{"one missing sync", {SYNC("'write:log'"), POWER}, {SYNC("'write:log','create:log'"), POWER}, "======"},
	{"syncs of two files with a blank",
	 {SYNC("'write:my log'"), POWER},
	 {SYNC("'write:my index'"), POWER},
	 "..=..."},
	{"an old one with a blank",
	 {OLD_SYNC("write:my log", "'write:my log'"), POWER},
	 {SYNC("'write:my log','create:x'"), POWER},
	 "======"},
	{"a rule that only posix needs",
	 {OLD_SYNC("write:log", "'write:log','create:data/*'"), POWER},
	 {SYNC("'create:data/*'"), POWER},
	 "..=..."},
	{"a real file system after posix", {POSIX_SYNC("'write:log'"), POWER}, {SYNC("'write:log'"), POWER}, "..=..."},
	{"a crash after a missing sync", {SYNC("'write:log'"), POWER}, {ONLY_CRASH, CRASH}, "..=..."},

	{"a race on a moved line", {RACE_IN("f", 1, "'n'")}, {RACE_IN("f", 5, "'n'"), OTHER_SYMPTOM}, "..=..."},
	{"that with one symptom", {RACE_IN("f", 1, "'n'"), .switch_offset = 34}, {RACE_IN("f", 5, "'n'")}, ".==.=."},
	{"another instruction", {RACE_IN("f", 1, "'n'"), .switch_offset = 9}, {RACE_IN("f", 5, "'n'")}, "..=..."},
	{"functions that only look like closures", {TICK_IN("p.funcA", 1)}, {TICK_IN("p.funcB", 7)}, "..=..."},
	{"another variable", {RACE_IN("f", 1, "'n'")}, {RACE_IN("f", 1, "'m'"), OTHER_SYMPTOM}, "......"},
	{"an unknown variable", {RACE_IN("f", 1, "'n'")}, {RACE_IN("f", 5, ""), OTHER_SYMPTOM}, "..=..."},
	{"another function", {RACE_IN("f", 1, "")}, {RACE_IN("g", 5, ""), OTHER_SYMPTOM}, "......"},
	{"a renumbered closure", {RACE_IN("f.func1", 1, "")}, {RACE_IN("f.func2", 5, ""), OTHER_SYMPTOM}, "..=..."},
	{"an old pin's switch",
	 {RACE("'a.c:1'"), .switch_function = "f"},
	 {RACE_IN("f", 5, ""), OTHER_SYMPTOM},
	 "..=..."},
	{"one sync for two symptoms",
	 {SYNC("'write:log'"), POWER},
	 {SYNC("'write:log'"), POWER, OTHER_SYMPTOM},
	 "=.==.="},
	{"a sync that is not enough for the second symptom",
	 {SYNC("'write:log'"), POWER},
	 {UNVERIFIED_SYNC, POWER, OTHER_SYMPTOM},
	 "......"},
	{"two syncs for two symptoms",
	 {OLD_SYNC("write:a", "'write:a'"), POWER},
	 {OLD_SYNC("write:b", "'write:b'"), POWER, OTHER_SYMPTOM},
	 "......"},
	{"one remedy, and then posix",
	 {SYNC("'write:log'"), POWER},
	 {KEYED_POSIX_SYNC, POWER, OTHER_SYMPTOM},
	 "=.==.="},
	{"one remedy, but first posix",
	 {KEYED_POSIX_SYNC, POWER},
	 {SYNC("'write:log'"), POWER, OTHER_SYMPTOM},
	 "......"},

	{"a moved race of an unknown variable",
	 {RACE_IN("f", 1, ""), .switch_offset = 34},
	 {RACE_IN("f", 5, "")},
	 "..=..."},
	{"a moved race of two functions",
	 {RACE_BETWEEN("f", "g", 1), .switch_offset = 34},
	 {RACE_BETWEEN("g", "f", 5)},
	 ".==.=."},
	{"a race with a third function",
	 {RACE_BETWEEN("f", "g", 1), .switch_offset = 34},
	 {RACE_BETWEEN("f", "h", 5)},
	 "..=..."},
	{"ticks on one line", {TICK_IN("f", 1)}, {TICK_IN("f", 1)}, "======"},
	{"ticks in one function", {TICK_IN("f", 1)}, {TICK_IN("f", 2)}, "=.==.="},
	{"a tick that also needs a crash", {TICK_IN("f", 1)}, {TICK_IN("f", 1), CRASH}, "..=..."},
	{"a tick without the earlier crash", {TICK_IN("f", 1), CRASH}, {TICK_IN("f", 1)}, "..=..."},
	{"ticks in two functions", {TICK_IN("f", 1)}, {TICK_IN("g", 7)}, "..=..."},
	{"a race in the function of a tick", {TICK_IN("f", 1)}, {RACE_IN("f", 2, "'n'")}, "=.==.="},
	{"a race in another function", {TICK_IN("f", 1)}, {RACE_IN("g", 7, "'n'")}, "..=..."},
	{"a tick after a race elsewhere", {RACE_IN("g", 7, "'n'")}, {TICK_IN("f", 1)}, "..=..."},
	{"a tick and an unshrunk run", {TICK_IN("f", 1)}, {.unshrunk = true}, "=.=.=="},
	{"a pin of a tick without a place", {.cause = "{'kind':'tick'}"}, {TICK_IN("f", 1)}, "===.=="},

	{"one action", {ACTION("replace")}, {ACTION("replace")}, "===>=="},
	{"two actions", {ACTION("replace")}, {ACTION("upgrade")}, "..=>.."},
	{"actions that differ in a number", {ACTION("to-1")}, {ACTION("to-2")}, "..=>.."},
	{"an action after a pause", {PAUSE}, {ACTION("replace")}, "..=>.."},
	{"a pause after an action", {ACTION("replace")}, {PAUSE}, "..=>.."},
	{"an action after no fault", {0}, {ACTION("replace")}, "..=>.."},
	{"a fault that a cut-short shrink has left", {0}, {CRASH, .cut_short = true}, "=.=>.="},

	{"one symptom", {0}, {0}, "===>=="},
	{"two symptoms", {0}, {OTHER_SYMPTOM}, "......"},
	{"a pin without a symptom", {.has_no_symptom = true}, {0}, "===>.="},
	{"a new last line",
	 {0},
	 {.symptom = "'key':'last_line: bye','source':'last_line','lines':['wrong sum','bye']"},
	 "..=..."},
	{"one assertion", {TEST("a", "sum is 1", 3)}, {TEST("a", "sum is 2", 3)}, "===>=="},
	{"a moved assertion", {TEST("a", "sum is 1", 3)}, {TEST("a", "sum is 2", 4)}, ".==.=."},
	{"another assertion", {TEST("a", "sum is 1", 3)}, {TEST("a", "no reply", 9)}, "..=..."},
	{"a renamed test", {TEST("a", "the sum is 1", 3)}, {TEST("b", "the sum is 1", 3)}, "..=..."},
	{"another test of the pin",
	 {TEST("a", "sum is 1", 3), .other_test = "test: b"},
	 {TEST("b", "sum is 2", 9)},
	 ".==..."},
	{"that in a run of a whole suite",
	 {TEST("a", "sum is 1", 3), .other_test = "test: b"},
	 {TEST("b", "no reply", 9), .unshrunk = true},
	 ".==..."},

	{"two undone reads with two remedies",
	 {UNDONE_READ, SYNC("'write:a'"), POWER},
	 {UNDONE_READ, SYNC("'write:b'"), POWER},
	 "===.=="},
	{"another test after an undone read", {UNDONE_READ, .other_test = "test: b"}, {TEST("b", "x", 9)}, "..=..."},
	{"two undone reads", {UNDONE_READ, CRASH}, {UNDONE_READ, PAUSE}, "===>=="},
	{"a stale read after an undone one",
	 {UNDONE_READ, SYNC("'write:log'"), POWER},
	 {STALE_READ, SYNC("'write:log'"), POWER},
	 "..=..."},
	{"an old pin of what is now an undone read",
	 {STALE_READ, ONLY_CRASH, CRASH},
	 {UNDONE_READ, ONLY_CRASH, CRASH},
	 ".==.=."},
	{"that with a missing sync",
	 {STALE_READ, SYNC("'write:log'"), POWER},
	 {UNDONE_READ, SYNC("'write:log'"), POWER},
	 ".==.=."},
	{"an undone read after another symptom", {ONLY_CRASH, CRASH}, {UNDONE_READ, ONLY_CRASH, CRASH}, "......"},

	{"one failed write", {FAILED_WRITE("f"), DISK_ERROR}, {FAILED_WRITE("f"), DISK_ERROR, OTHER_SYMPTOM}, "=.==.="},
	{"two failed writes",
	 {FAILED_WRITE("f"), DISK_ERROR},
	 {FAILED_WRITE("g"), DISK_ERROR, OTHER_SYMPTOM},
	 "......"},
	{"a tolerated failed write",
	 {FAILED_WRITE("f"), DISK_ERROR},
	 {FAILED_WRITE("f"), DISK_ERROR, OTHER_SYMPTOM, .tolerated = true},
	 "=.=..="},

	{"one value", {VALUES("'N=1'")}, {VALUES("'N=1'"), .env = "N=1"}, "===.=="},
	{"another value", {VALUES("'N=1'")}, {VALUES("'N=2'"), .env = "N=2"}, "=.=..="},
	{"no value", {VALUES("'N=1'")}, {0}, "..=..."},
	{"a value that may be needed", {VALUES("'N=1'")}, {.env = "N=1", .unshrunk = true}, "===.=="},

	{"one lost file", {LOSES("log")}, {LOSES("log")}, "===>=="},
	{"another lost file", {LOSES("log")}, {LOSES("index")}, "..=>.."},
	{"a refused run", {CRASH, .refuses_later = true}, {CRASH}, "=.=>=="},

	{"a bug after a missing retry", {CRASH, .lacks_retry = true}, {CRASH}, ".==>=."},
	{"that before shrinking", {CRASH, .lacks_retry = true}, {CRASH, .unshrunk = true}, "=.==.="},
	{"two missing retries", {CRASH, .lacks_retry = true}, {CRASH, .lacks_retry = true}, "===>=="},
	{"a fault after a date", {DATE}, {PAUSE}, "..=..."},
	{"a date after a fault", {PAUSE}, {DATE}, "..=>.."},
	{"two dates with a fault", {DATE, PAUSE}, {DATE, PAUSE}, "===.=="},
	{"no fault after a date", {DATE}, {0}, "..=..."},
	{"a failure after a tolerated one", {.tolerated = true}, {0}, ".==.=."},
	{"a tolerated one after a failure", {0}, {.tolerated = true}, "===.=="},
	{"a silence that ends", {ENDLESS_SILENCE}, {SILENCE}, "..=>.."},
	{"a silence that does not end", {SILENCE}, {ENDLESS_SILENCE}, "..=>.."},
	{"two silences that do not end", {ENDLESS_SILENCE}, {ENDLESS_SILENCE}, "===>=="},

	{"no stall after a stall", {STALL}, {0}, "..=..."},
	{"two stalls", {STALL}, {STALL, CRASH}, "..==.."},
	{"a stall after a crash", {CRASH}, {STALL}, "..=..."},
	{"a longer tolerated stall",
	 {.stall_ms = 200, .tolerated = true},
	 {.stall_ms = 300, .tolerated = true},
	 "======"},
	{"a shorter tolerated stall",
	 {.stall_ms = 300, .tolerated = true},
	 {.stall_ms = 200, .tolerated = true},
	 "===>=="},
	{"tolerated stalls with two texts",
	 {.stall_ms = 200, .tolerated = true},
	 {.stall_ms = 200, .tolerated = true, OTHER_SYMPTOM},
	 "......"},
	{"tolerated dates with two texts",
	 {DATE, .tolerated = true},
	 {DATE, .tolerated = true, OTHER_SYMPTOM},
	 "......"},
	{"a tolerated stall after a date", {DATE, .tolerated = true}, {.stall_ms = 200, .tolerated = true}, "..=..."},

	{"a race without the disk error", {RACE("'a.c:1'"), DISK_ERROR}, {RACE("'a.c:1'")}, "..=..."},
	{"that after an unfinished shrink",
	 {RACE("'a.c:1'"), DISK_ERROR, .cut_short = true},
	 {RACE("'a.c:1'")},
	 "=.==.="},
	{"a milder fault of one family", {PAUSE}, {.fault = "pause:node=db,at=1s,for=1ms"}, "..=>.."},
	{"one race with a milder fault", {RACE("'a.c:1'"), PAUSE}, {RACE("'a.c:1'")}, "======"},
	{"a stall after a race with a remedy",
	 {PROVED_RACE("'a.c:1'", "a.c:1-2")},
	 {RACE("'a.c:7'"), .stall_ms = 50},
	 "..=..."},
	{"a milder fault", {POWER}, {CRASH}, "..=>.."},
	{"a harsher fault", {CRASH}, {POWER}, "..=>.."},
	{"a power loss that only crashes", {CRASH}, {ONLY_CRASH, POWER}, "===>=="},
	{"no cause after a missing sync", {SYNC("'write:log'"), POWER}, {POWER}, "..=..."},
	{"a crash after a pause", {PAUSE}, {CRASH}, "..=>.."},
	{"a crash after no fault", {0}, {CRASH}, "..=>.."},
	{"a crash that may not be needed", {CRASH}, {CRASH, .unshrunk = true}, "=.==.="},
	{"a pause after a race", {KEYLESS_RACE}, {PAUSE}, "..=..."},

	{"one pin", {.accepted_by = "a.json"}, {.accepted_by = "a.json", OTHER_SYMPTOM}, "...=.="},
	{"two pins", {.accepted_by = "a.json"}, {.accepted_by = "b.json"}, "===.=."},
	{"a failure after a known one", {.accepted_by = "a.json"}, {0}, "===.=."},
	{"a known failure after another", {0}, {.accepted_by = "a.json"}, "===.=."},
	{"an undecided find after a tolerated one",
	 {.has_outage = true, .tolerated = true},
	 {.has_outage = true},
	 ".==.=."},
	{"two tolerated finds with two pins",
	 {.tolerated = true, .accepted_by = "a.json"},
	 {.tolerated = true, .accepted_by = "b.json"},
	 "===.=."},
	{"a match of -until-output", {.matched = true}, {0}, "===.=="},

	{"two undecided finds", {.has_outage = true}, {.has_outage = true}, "======"},
	{"that with a shrunk run", {.has_outage = true, .unshrunk = true}, {.has_outage = true}, "===>=="},
	{"that with two symptoms",
	 {TEST("a", "x", 3), .has_outage = true},
	 {TEST("b", "x", 3), .has_outage = true},
	 "......"},
	{"that with one key and two texts",
	 {.symptom = "'key':'k','text':'x'", .has_outage = true},
	 {.symptom = "'key':'k','text':'y'", .has_outage = true},
	 "======"},
	{"that with two assertions",
	 {.symptom = "'key':'k','text':'x','source':'test'", .has_outage = true},
	 {.symptom = "'key':'k','text':'y','source':'test'", .has_outage = true},
	 "===.=="},
	{"that before isolation", {.has_outage = true, .unisolated = true}, {.has_outage = true}, "===.=="},
	{"a possible find after an undecided one",
	 {.has_outage = true},
	 {.has_outage = true, .is_proved = true},
	 "===.=="},
	{"two obstacles", {.has_outage = true}, {.stall_ms = 50}, "===.=="},
	{"a shorter possible stall",
	 {.stall_ms = 90, .is_proved = true},
	 {.stall_ms = 50, .is_proved = true},
	 "===>=="},
	{"a likely find after an undecided one", {.has_outage = true}, {0}, "===.=="},
	{"the reported failure twice", {TEST("a", "x", 3), .line = "t.py:3"}, {TEST("a", "x", 3)}, "===>=="},
	{"the reported failure after another",
	 {TEST("a", "x", 3), .tolerated = true, .line = "t.py:4"},
	 {TEST("a", "x", 4), .tolerated = true},
	 ".==.=."},
	{"an unreported failure twice",
	 {TEST("a", "x", 3), KEYLESS_RACE, .line = "t.py:9"},
	 {TEST("a", "x", 3)},
	 "======"},
	{"that with a likelier run",
	 {TEST("a", "x", 3), .has_outage = true, .line = "t.py:9"},
	 {TEST("a", "x", 3)},
	 "===.=="},
};

/* ---- building finds and pins ---- */

/* Frees the text, and returns it parsed, with " for each '. */
static json_t *parse(char *text)
{
	json_t *j;

	for (char *quote = text; (quote = strchr(quote, '\''));)
		*quote = '"';
	j = json_loads(text, 0, NULL);
	assert_non_null(j);
	free(text);
	return j;
}

static struct failure failure_of_side(const struct side *side)
{
	struct run_result res = {.cls = CLASS_EXIT, .node = "driver", .message = "the driver failed"};
	json_t *symptoms = parse(xasprintf("[{'node':'driver',%s}]", side->symptom ?: USUAL_SYMPTOM));
	char *text = json_dumps(symptoms, 0);
	struct failure failure;

	buf_adds(&res.symptoms, text);
	failure = failure_of(&res, NULL);
	assert_non_null(failure.symptom);
	buf_clear(&res.symptoms);
	json_decref(symptoms);
	free(text);
	return failure;
}

/* Returns a find with only what a pin file keeps too: the causes and the faults. */
static struct find *explained_find(const struct side *side)
{
	struct find *find = xnew(struct find);
	json_t *causes = parse(xasprintf("[%s]", side->cause ?: ""));
	struct err e = {0};

	migrate(STORED_CAUSES, causes, &e); /* it adds their places */
	causes_from_json(&find->record.causes, causes);
	if (side->fault && plan_add_text(&find->record.plan, side->fault, &e) < 0)
		fail_msg("%s", e.msg);
	find_explain(find);
	json_decref(causes);
	return find;
}

static struct find *find_of(const struct side *side)
{
	struct find *find = explained_find(side);

	find->record.failure = failure_of_side(side);
	find->record.shrunk = !side->unshrunk;
	find->record.cut_short = side->cut_short;
	find->record.lacks_retry = side->lacks_retry;
	find->tolerated = side->tolerated;
	find->matched = side->matched;
	find->stall_ns += side->stall_ms * 1000000;
	find->demands = (struct demands){.outage = side->has_outage, .are_needed = side->is_proved};
	return find;
}

/* Returns the "failure" of the side's pin file. */
static json_t *recorded_failure_of(const struct side *side)
{
	struct failure failure = failure_of_side(side);
	json_t *j = json_pack("{s:s,s:s,s:s}", "class", "exit", "node", "driver", "message", "the driver failed");

	if (!side->has_no_symptom)
		json_object_set_new(j, "symptom", json_string(failure_key(&failure)));
	if (json_object_get(failure.symptom, "test"))
		json_object_set_new(j, "assertion", symptom_assertion(failure.symptom));
	if (side->other_test)
		json_object_set_new(j, RECORDED_OTHER_TESTS, json_pack("[s]", side->other_test));
	failure_clear(&failure);
	return j;
}

static struct find *pin_of(const struct side *side)
{
	struct find *pin = explained_find(side);
	json_t *failure = recorded_failure_of(side);

	pin->pin = xstrdup("known/a.json");
	pin->pinned = recorded_failure_load(failure);
	pin->pinned_tests = json_incref(json_object_get(failure, RECORDED_OTHER_TESTS));
	pin->pinned_switches = json_pack("[{s:s,s:i}]", "source", "a.c", "offset", side->switch_offset);
	if (side->refuses_later)
		map_increment(&pin->refused, 1); /* the later run has the index 0 */
	json_decref(failure);
	return pin;
}

/* Puts the finds into one group or into two, as a hunt does by their symptoms. */
static void add_groups(struct find *earlier, struct find *later)
{
	const bool shared = earlier->pinned.stored
				    ? signature_has_symptom(signature(earlier), &later->record.failure)
				    : failure_same_symptom(&earlier->record.failure, &later->record.failure);

	find_add_group(earlier, 0);
	find_add_group(later, !shared);
}

/* ---- asking the commands ---- */

/* Each function takes over the two finds, and returns its character of row.expected. */

static char ask_hunt(const struct row *row, struct find *earlier, struct find *later)
{
	const char *env[] = {row->later.env, NULL};
	const struct run_config cfg = {.env = (void *)env, .env_options = (void *)env};
	struct finds finds = {0};
	bool same;

	add_groups(earlier, later);
	finds_append(&finds, earlier);
	same = finds_alike(&finds, later, &cfg);
	finds_clear(&finds);
	find_free(later);
	return same ? '=' : '.';
}

static char ask_retest(const struct row *row, struct find *earlier, struct find *later)
{
	const char *function = row->earlier.switch_function;
	json_t *switches = function ? json_pack("[{s:s,s:s}]", "function", function, "source", "a.c") : NULL;
	struct retest r = {
		.subject = {.failure = recorded_failure_of(&row->earlier), .rec.causes = earlier->record.causes},
		.around.stored.cfg.switches = switches};
	bool same = retest_matches_stored(&r, &later->record.failure, NULL);

	for (size_t i = 0; i < later->record.causes.n; i++)
		same |= retest_matches_stored(&r, NULL, &later->record.causes.v[i]);
	json_decref(r.subject.failure);
	json_decref(switches);
	find_free(earlier);
	find_free(later);
	return same ? '=' : '.';
}

static void set_accepting_pins(const struct row *row, struct find *earlier, struct find *later)
{
	earlier->pin = row->earlier.accepted_by ? xstrdup(row->earlier.accepted_by) : NULL;
	later->pin = row->later.accepted_by ? xstrdup(row->later.accepted_by) : NULL;
}

static char ask_flaky(const struct row *row, struct find *earlier, struct find *later)
{
	struct test_record test = {.unisolated = row->earlier.unisolated ? earlier : NULL};
	struct failure_report report = {0};
	char answer = '.';

	set_accepting_pins(row, earlier, later);
	if (row->earlier.line) {
		strvec_add(&report.locations, row->earlier.line);
		strvec_add(&report.messages, "the reported message");
		test.reproduction.report = &report;
	}
	finds_append(&test.finds, earlier);
	later->index = 1;
	test_record_add_find(&test, later);
	if (test.finds.n == 1)
		answer = test.finds.v[0]->index ? '>' : '=';
	finds_clear(&test.finds);
	failure_report_clear(&report);
	return answer;
}

static char ask_flaky_known(const struct row *row, struct find *earlier, struct find *later)
{
	const char *env[] = {row->later.env, NULL};
	const struct run_config cfg = {.env = (void *)env, .env_options = (void *)env};
	struct finds pins = {0};
	bool same;

	finds_append(&pins, earlier);
	same = finds_accepting_pin(&pins, later, &cfg);
	finds_clear(&pins);
	find_free(later);
	return same ? '=' : '.';
}

/* Returns the find as a journal keeps it, and frees the original. */
static struct find *through_journal(struct find *find)
{
	json_t *j = find_json(find);
	struct find *read = find_from_json(j);

	assert_non_null(read);
	json_decref(j);
	find_free(find);
	return read;
}

static char ask_merge(const struct row *row, struct find *earlier, struct find *later)
{
	struct finds finds = {0};
	bool same;

	set_accepting_pins(row, earlier, later);
	earlier = through_journal(earlier);
	later = through_journal(later);
	add_groups(earlier, later);
	finds_merge(&finds, earlier, NULL);
	finds_merge(&finds, later, NULL);
	same = finds.n == 1;
	finds_clear(&finds);
	return same ? '=' : '.';
}

enum column { HUNT, KNOWN, RETEST, FLAKY, FLAKY_KNOWN, MERGE, COLUMNS };

static void ask_all(const struct row *row, char answers[COLUMNS + 1])
{
	answers[HUNT] = ask_hunt(row, find_of(&row->earlier), find_of(&row->later));
	answers[KNOWN] = ask_hunt(row, pin_of(&row->earlier), find_of(&row->later));
	answers[RETEST] = ask_retest(row, pin_of(&row->earlier), find_of(&row->later));
	answers[FLAKY] = ask_flaky(row, find_of(&row->earlier), find_of(&row->later));
	answers[FLAKY_KNOWN] = ask_flaky_known(row, pin_of(&row->earlier), find_of(&row->later));
	answers[MERGE] = ask_merge(row, find_of(&row->earlier), find_of(&row->later));
	answers[COLUMNS] = 0;
}

/* ---- tests ---- */

static void finds_are_compared(void **state)
{
	size_t wrong = 0;

	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		char answers[COLUMNS + 1];

		ask_all(row, answers);
		if (strcmp(answers, row->expected) != 0) {
			print_error("%s: expected %s, got %s\n", row->name, row->expected, answers);
			wrong++;
		}
	}
	assert_int_equal(wrong, 0);
}

/* Shards must join what one hunt joins, and -known must accept nothing that a retest of its pin would pass over. */
static void commands_agree(void **state)
{
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		char answers[COLUMNS + 1];

		ask_all(row, answers);
		if (!row->earlier.accepted_by && !row->later.accepted_by && answers[HUNT] != answers[MERGE])
			fail_msg("%s: a hunt and a merge differ", row->name);
		if (answers[KNOWN] == '=' && answers[RETEST] != '=')
			fail_msg("%s: -known accepts what a retest misses", row->name);
	}
}

/* Returns the signature of a shrunk find that is like the pin. `failure` gets its symptom, and borrows the pin's. */
static struct signature as_found(const struct find *pin, struct failure *failure)
{
	struct signature s = signature(pin);

	*failure = pin->pinned;
	failure->stored = false;
	s.failure = failure;
	return s;
}

/* Reads the pin files of a folder that may have other JSON files too. */
static void read_pins(struct finds *pins, const char *dir)
{
	char *pattern = xasprintf("%s*.pin.json", dir);
	struct err e = {0};
	glob_t files = {0};

	glob(pattern, 0, NULL, &files);
	for (size_t i = 0; i < files.gl_pathc; i++)
		if (finds_read_pin(pins, files.gl_pathv[i], NULL, &e) < 0)
			fail_msg("%s", e.msg);
	globfree(&files);
	free(pattern);
}

/* Returns whether the two pins are among the distinct bugs that their files alone do not tell apart. */
static bool look_alike(const struct find *a, const struct find *b)
{
	static const char *const sets[] = {
		"*/chroma/@(empty-map|half-saved).*",               /* only the file of the crash differs */
		"*/isync/@(doubled|old-state).*",                   /* one glob of lose= covers both files */
		"*/pebble/@(lost-marker|manifest-name).*",          /* one rule of -durable fixes both */
		"*/rclone/@(empty-listing|empty-lock|no-backup).*", /* only the time of a restart differs */
	};

	for (size_t i = 0; i < ARRAY_LEN(sets); i++)
		if (!fnmatch(sets[i], a->pin, FNM_EXTMATCH) && !fnmatch(sets[i], b->pin, FNM_EXTMATCH))
			return true;
	return false;
}

/* The pins of one system in examples/systems/ are distinct bugs. */
static void pins_accept_only_their_own_failures(void **state)
{
	size_t pairs = 0, wrong = 0;
	glob_t systems;

	assert_int_equal(glob("examples/systems/*/", GLOB_ONLYDIR, NULL, &systems), 0);
	for (size_t d = 0; d < systems.gl_pathc; d++) {
		struct finds pins = {0};

		read_pins(&pins, systems.gl_pathv[d]);
		for (size_t i = 0; i < pins.n; i++)
			for (size_t k = 0; k < pins.n; k++) {
				struct failure failure;
				const enum likeness likeness =
					signature_compare(signature(pins.v[i]), as_found(pins.v[k], &failure));

				pairs += i < k;
				if (i == k ? likeness == LIKENESS_SAME
					   : likeness == LIKENESS_DIFFERENT || look_alike(pins.v[i], pins.v[k]))
					continue;
				print_error("%s and %s have the likeness %d\n", pins.v[i]->pin, pins.v[k]->pin,
					    likeness);
				wrong++;
			}
		finds_clear(&pins);
	}
	globfree(&systems);
	assert_true(pairs > 100);
	assert_int_equal(wrong, 0);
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

static void a_replaced_symptom_is_still_reported(void **state)
{
	struct find *find = find_of(&(struct side){VALUES("'SIZE=5'"), CRASH, STALE_READ});
	struct find *simpler = find_of(&(struct side){ONLY_CRASH, CRASH, OTHER_SYMPTOM});

	free(find->record.failure.text);
	find->record.failure.text = xstrdup("stale read");
	find_add_group(find, 0);
	find_add_group(find, 1); /* its remedy also removes the other symptom */
	find_add_group(simpler, 1);
	assert_true(find_take_if_simpler(find, simpler));
	find_absorb(find, simpler);
	assert_int_equal(find->also.n, 1);
	assert_string_equal(find->also.v[0], "stale read");
	find_free(find);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(finds_are_compared),
		cmocka_unit_test(commands_agree),
		cmocka_unit_test(pins_accept_only_their_own_failures),
		cmocka_unit_test(places_are_stored),
		cmocka_unit_test(a_replaced_symptom_is_still_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

#include "search/explain/likely/likelihood.h"

#include "base/mem.h"
#include "engine/threads/stall.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#define MS INT64_C(1000000)
#define LATE_REPLY "late-message:data=GET,which=reply,for="
#define STALLED_REPLY "late-message:data=GET,which=reply,for=220ms,id=" STALL_REPLY_ID

static const struct row {
	const char *name, *expected;
	const char *fault, *cause, *text, *format;
	int stall_ms, disk_ms, holds_ms;
	enum verdict_class cls;
	bool reordered, failed_natively, untried, unshrunk, cut_short;
} rows[] = {
	{"nothing", "likely", .unshrunk = true, .untried = true},
	{"a short stall", "likely", .stall_ms = 30},
	{"a longer one", "possible", .stall_ms = 31},
	{"an unshrunk stall that is needed", "possible", .stall_ms = 220, .unshrunk = true},
	{"a stall that was not tried shorter", "undecided", .stall_ms = 220, .untried = true},
	{"a short stall of the disk", "likely", .stall_ms = 30, .disk_ms = 220},
	{"a race", "likely", .holds_ms = 30},
	{"a race with long holds", "possible", .holds_ms = 60},
	{"an unshrunk one", "undecided", .holds_ms = 60, .unshrunk = true},
	{"a late reply", "likely", .fault = LATE_REPLY "100ms"},
	{"an unshrunk late reply", "likely", .fault = LATE_REPLY "100ms", .unshrunk = true, .untried = true},
	{"a later one", "possible", .fault = LATE_REPLY "101ms"},
	{"one whose shrinking was cut short", "undecided", .fault = LATE_REPLY "200ms", .cut_short = true},
	{"a late reply and a long stall", "possible", .fault = LATE_REPLY "20ms", .stall_ms = 50},
	{"a reply as a stall", "likely", .fault = STALLED_REPLY, .stall_ms = 100},
	{"a later reply as a stall", "possible", .fault = STALLED_REPLY, .stall_ms = 101},
	{"a short pause", "likely", .fault = "pause:at=1s,for=30ms"},
	{"a long pause", "possible", .fault = "pause:at=1s,for=100ms"},
	{"an outage", "possible", .fault = "crash:at=1s"},
	{"an unshrunk outage", "undecided", .fault = "crash:at=1s", .unshrunk = true},
	{"an unshrunk outage with a stall", "undecided", .fault = "crash:at=1s", .stall_ms = 220, .unshrunk = true},
	{"an unshrunk race with a stall", "undecided", .holds_ms = 60, .stall_ms = 220, .unshrunk = true},
	{"an order of the project", "likely", .cause = "order"},
	{"another order", "possible", .cause = "order", .reordered = true},
	{"a shuffled pass that was not isolated", "undecided", .reordered = true, .unshrunk = true},
	{"a crash", "likely", .stall_ms = 220, .cls = CLASS_CRASH, .text = "SIGSEGV in main"},
	{"a panic", "likely", .stall_ms = 220, .text = "TestA: panic: send on closed channel"},
	{"an abort", "possible", .stall_ms = 220, .cls = CLASS_CRASH, .text = "SIGABRT in check"},
	{"an assertion", "possible", .stall_ms = 220, .text = "Assertion `s != SIGBUS' failed",
	 .format = "C assertion"},
	{"a deadlock", "likely", .stall_ms = 220, .cls = CLASS_DEADLOCK},
	{"a deadlock after a late reply", "likely", .fault = LATE_REPLY "220ms", .cls = CLASS_DEADLOCK},
	{"a deadlock beyond -max-stall", "possible", .fault = LATE_REPLY "1s", .cls = CLASS_DEADLOCK},
	{"a deadlock after an outage", "possible", .fault = "crash:at=1s", .cls = CLASS_DEADLOCK},
	{"a test of -failed", "likely", .stall_ms = 220, .failed_natively = true},
	{"one with an outage", "possible", .fault = "crash:at=1s", .failed_natively = true},
	{"a timeout", "undecided", .cls = CLASS_TIMEOUT},
};

static struct find *find_of(const struct row *row)
{
	struct find *find = xnew(struct find);
	struct err e = {0};

	find->record.failure = (struct failure){.cls = row->cls ? row->cls : CLASS_EXIT,
						.node = xstrdup("driver"),
						.text = xstrdup(row->text ? row->text : "too late"),
						.symptom = json_pack("{s:s*}", "format", row->format)};
	if (row->fault && plan_add_text(&find->record.plan, row->fault, &e) < 0)
		fail_msg("%s: %s", row->name, e.msg);
	if (row->disk_ms)
		stall_add_fault(&find->record.plan, 0, row->disk_ms * MS);
	if (row->cause)
		causes_add(&find->record.causes, row->cause);
	if (row->holds_ms)
		causes_add(&find->record.causes, "race")->details =
			json_pack("{s:[{s:I,s:i}]}", "holds", "hold_ns", (json_int_t)MS, "holds", row->holds_ms);
	demands_shrink(&find->demands, &find->record.plan, &find->record.causes);
	find->demands.reordered = row->reordered;
	find->demands.are_needed = !row->untried;
	find->stall_ns = row->stall_ms * MS;
	find->record.shrunk = !row->unshrunk;
	find->record.cut_short = row->cut_short;
	return find;
}

/* The command and a merge rate a find that has passed through JSON. */
static void finds_are_rated(void **state)
{
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		const struct likely_limits limits = {220 * MS, row->failed_natively};
		struct find *find = find_of(row);
		json_t *j = find_json(find);
		struct find *stored = find_from_json(j);
		const enum likelihood likelihood = rate_find(find, limits).likelihood;

		if (strcmp(likelihood_key(likelihood), row->expected) != 0)
			fail_msg("%s is %s", row->name, likelihood_key(likelihood));
		assert_int_equal(rate_find(stored, limits).likelihood, likelihood);
		find_free(find);
		find_free(stored);
		json_decref(j);
	}
}

static void a_limited_plan_is_likely(void **state)
{
	for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++) {
		struct find *find = find_of(row);
		struct demands limited = {0};

		demands_limit_plan(&find->record.plan, LIKELY_DELAY_NS, LIKELY_REPLY_NS);
		demands_shrink(&limited, &find->record.plan, &find->record.causes);
		assert_false(limited.outage);
		assert_int_equal(limited.message_ns, MIN(find->demands.message_ns, 100 * MS));
		assert_int_equal(limited.fault_ns, MIN(find->demands.fault_ns, 30 * MS));
		find_free(find);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(finds_are_rated),
		cmocka_unit_test(a_limited_plan_is_likely),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

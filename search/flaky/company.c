#include "search/flaky/company.h"

#include "base/parse/json_text.h"
#include "base/printable.h"
#include "search/flaky/runners/unit.h"

#include <inttypes.h>
#include <string.h>

enum { NAMES_SHOWN = 3 };

static json_t *text_json(const char *text)
{
	return json_bytes(text, strlen(text));
}

static void name_others(const struct test_order *order, struct buf *out)
{
	size_t shown = 0;

	buf_adds(out, order->n > 2 ? "tests " : "test ");
	for (size_t i = 0; i < order->n && shown < NAMES_SHOWN; i++)
		if (order->tests[i] != *order->victim)
			buf_addf(out, "%s%s", shown++ ? " and " : "", order->tests[i]->name);
	if (order->n - 1 > shown)
		buf_addf(out, " and %zu more", order->n - 1 - shown);
}

static const char *relation(enum company company, const struct test_order *order)
{
	if (company == COMPANY_PARALLEL)
		return "in parallel with";
	return order->tests[order->n - 1] == *order->victim ? "after" : "in one process with";
}

void company_add_cause(enum company company, const struct test_record *test, const struct test_order *order,
		       uint64_t passed_alone, struct causes *causes)
{
	const struct selection selection = {
		.tests = order->tests, .n = order->n, .shuffle = order->shuffle, .serial = order->serial};
	struct cause *cause = causes_add(causes, company == COMPANY_PARALLEL ? "parallel" : "order");
	struct buf how = {0}, native = {0};
	json_t *others = json_array();

	for (size_t i = 0; i < order->n; i++)
		if (order->tests[i] != *order->victim)
			json_array_append_new(others, text_json(order->tests[i]->name));
	if (order->n == 1) {
		buf_addf(&how, "with the other subtests of %s", order->tests[0]->name);
	} else {
		buf_addf(&how, "%s ", relation(company, order));
		name_others(order, &how);
	}
	unit_native_command(test->batch->unit, &selection, &native);
	cause_say(cause, "fails %s, and passed %" PRIu64 " runs alone", how.data, passed_alone);
	/* the native command would lack a further cause, such as a date */
	if (native.len && order->n - 1 <= NAMES_SHOWN && causes->n == 1)
		cause_say(cause, "natively: %s", native.data);
	cause->details = json_pack("{s:o, s:o*, s:o}", "tests", others, "victim",
				   order->n > 1 ? text_json(test->listed->name) : NULL, "native_command",
				   text_json(native.data ?: ""));
	buf_clear(&how);
	buf_clear(&native);
}

void company_describe_suspects(const struct test_order *order, struct find_lines *out)
{
	struct buf names = {0};

	name_others(order, &names);
	find_say_as(out, ROLE_NOTE, "its smallest failing run so far also has %s", names.len ? names.data : "");
	buf_clear(&names);
}

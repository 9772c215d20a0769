/* The words in which reports show stored texts. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>
#include <stdlib.h>

#include "run/result/wording.h"

static void expect(enum wording kind, const char *stored, const char *shown)
{
	char *text = wording_of(kind, stored);

	assert_string_equal(text, shown ? shown : stored);
	free(text);
}

static void stored_texts_are_reworded(void **state)
{
	expect(WORDING_FAILURE, "db printed what \"a*\"$1\" forbids: \" forbids: $2",
	       "db printed a forbidden line (it matches \"a*\"$1\"): \" forbids: $2");
	expect(WORDING_NOTE, "never read, as on #4, the last POP of w",
	       "never read, same request as on connection #4, w never sends POP again");
	expect(WORDING_CAUSE, "  the stall follows call 1 of read there",
	       "  the delay begins after the first read syscall at that location");
	expect(WORDING_CAUSE, "  the stall follows call 12 of read there",
	       "  the delay begins after 12 read syscalls at that location");
	expect(WORDING_DIFFERENCE, "overtaken by the request of 1.5s",
	       "without faults, it precedes the request at 1.5s");
	expect(WORDING_DIFFERENCE, "sent 2 times, 1 without faults", "sent 2 times; without faults, once");
	expect(WORDING_DIFFERENCE, "sent 12 times, 11 without faults", "sent 12 times; without faults, 11 times");
	expect(WORDING_DIFFERENCE, "without faults: new", "without faults, the reply is new");
}

static void other_texts_stay(void **state)
{
	expect(WORDING_FAILURE, "driver: it printed what \"a\" forbids: b", NULL);
	expect(WORDING_FAILURE, "db printed what \"a", NULL);
	expect(WORDING_FAILURE, "new", NULL);
	expect(WORDING_DIFFERENCE, "newer", NULL);
	expect(WORDING_NOTE, "", NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(stored_texts_are_reworded),
		cmocka_unit_test(other_texts_stay),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

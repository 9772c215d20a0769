/* Which last words of a driver only report an outage, and what such a run counts for. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/mem.h"
#include "symptom/outage.h"
#include "trial/tally.h"

static void errors_of_clients(void **state)
{
	static const char *const messages[] = {
		"ConnectionResetError: [Errno 104] Connection reset by peer",
		"TimeoutError: timed out",
		"redis.exceptions.TimeoutError: Timeout reading from socket",
		"urllib.error.HTTPError: HTTP Error 503: Service Unavailable",
		"psycopg.OperationalError: server closed the connection unexpectedly",
		"java.net.SocketTimeoutException: Read timed out",
		"Error: read ECONNRESET",
		"TypeError: fetch failed",
		"AxiosError: Request failed with status code 503",
		"panic: Post \"http://api/orders\": EOF",
		"panic: context deadline exceeded",
		"curl: (22) The requested URL returned error: 503",
	};

	for (size_t i = 0; i < ARRAY_LEN(messages); i++)
		if (!outage_is_error(messages[i]))
			fail_msg("%s", messages[i]);
}

static void other_failures(void **state)
{
	static const char *const messages[] = {
		"",
		"AssertionError: connection reset",
		"status = 503, want 200",
		"KeyError: 'read timeout'",
		"RuntimeError: release unlocked lock",
		"TimeoutError: the job was never done",
		"timed out waiting for the job",
		"order 503 is lost",
		"sqlalchemy.exc.TimeoutError: QueuePool limit of size 5 overflow 10 reached, connection timed out",
	};

	for (size_t i = 0; i < ARRAY_LEN(messages); i++)
		if (outage_is_error(messages[i]))
			fail_msg("%s", messages[i]);
}

static void giving_up_after_an_error(void **state)
{
	assert_true(outage_precedes_giving_up("Read error (Connection reset by peer) in headers.\nGiving up.\n"));
	assert_true(outage_precedes_giving_up("HTTP request sent, awaiting response... No data received.\nGiving up."));
	assert_false(outage_precedes_giving_up("Giving up.\n"));
	assert_false(outage_precedes_giving_up("Connection reset by peer\nthe order is lost\nGiving up.\n"));
	assert_false(outage_precedes_giving_up("Connection reset by peer\nGiving up: the order is lost\n"));
}

static void an_excused_run_is_no_evidence(void **state)
{
	struct tally tally = {0};

	tally_add(&tally, &(struct trial){.control = true});
	tally_add(&tally, &(struct trial){.res.cls = CLASS_INCONCLUSIVE, .res.out_of_retries = true});
	assert_int_equal(tally_status(&tally), STATUS_UNKNOWN);
	tally_clear(&tally);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(errors_of_clients),
		cmocka_unit_test(other_failures),
		cmocka_unit_test(giving_up_after_an_error),
		cmocka_unit_test(an_excused_run_is_no_evidence),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

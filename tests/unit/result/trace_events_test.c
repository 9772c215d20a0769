/* The texts are those of stored traces, so they must not come from the formats under test. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "run/result/trace/events.h"
#include "run/result/trace/lines.h"

static struct traced_event expect(const char *type, const char *text, enum line_kind kind, enum happening what)
{
	struct traced_line line = {.text = text};

	traced_line_classify(&line, type);
	if (line.kind != kind || line.event.what != what)
		fail_msg("%s: kind %d, event %d", text, line.kind, line.event.what);
	return line.event;
}

static void faults_and_nodes(void **state)
{
	const struct traced_event start =
		expect("event", "fault f1 starts: clog:output=a: b ends", LINE_FAULT, HAPPENED_FAULT_START);

	assert_int_equal(start.subject.n, 2);
	assert_memory_equal(start.subject.at, "f1", 2);
	assert_string_equal(start.spec, "clog:output=a: b ends");
	expect("event", "fault f1 ends", LINE_FAULT, HAPPENED_FAULT_END);
	expect("event", "fault f1 waits for its moment: clog:output=it starts: ", LINE_FAULT, HAPPENED_OTHER);
	expect("event", "fault f1 suppressed: a quiet period", LINE_FAULT, HAPPENED_SUPPRESSION);
	expect("event", "fault f1: write fails", LINE_FAULT, HAPPENED_HIT);
	expect("event", "fault f1: write fails (further ones are counted only)", LINE_FAULT, HAPPENED_LAST_LISTED_HIT);
	expect("event", "fault 11 in thread 4", LINE_EVENT, HAPPENED_OTHER);
	expect("event", "node db is up again, incarnation 2", LINE_NODE, HAPPENED_NODE_START);
	expect("event", "node db has ended: it exited with status 0", LINE_NODE, HAPPENED_NODE_END);
	expect("event", "node db is healthy", LINE_NODE, HAPPENED_OTHER);
	expect("output", "node db is up", LINE_OUTPUT, HAPPENED_OTHER);
	expect("sdk-event", "node db is up", LINE_EVENT, HAPPENED_OTHER);
	expect("event", "", LINE_EVENT, HAPPENED_OTHER);
}

static void threads_and_processes(void **state)
{
	expect("event", "thread 12", LINE_PROCESS, HAPPENED_THREAD_START);
	expect("event", "thread ", LINE_EVENT, HAPPENED_OTHER);
	expect("event", "thread 12 exited", LINE_PROCESS, HAPPENED_THREAD_END);
	expect("event", "thread 12 is preempted for 5ms", LINE_SWITCH, HAPPENED_OTHER);
	expect("event", "process 3", LINE_PROCESS, HAPPENED_PROCESS_START);
	expect("event", "process 3 leaves a core file in /", LINE_EVENT, HAPPENED_OTHER);
	expect("event", "process 3 exited with status 1", LINE_PROCESS, HAPPENED_PROCESS_END);
	expect("event", "process 3 was killed by SIGKILL", LINE_PROCESS, HAPPENED_PROCESS_END);
	expect("event", "process 3 was killed by SIGSEGV", LINE_EVENT, HAPPENED_PROCESS_END);
	expect("event", "SIGURG to thread 3", LINE_PROCESS, HAPPENED_OTHER);
}

static int64_t refused_port(const char *text)
{
	return expect("connection", text, LINE_CONNECTION, HAPPENED_LOCAL_REFUSAL).number;
}

static void numbers(void **state)
{
	assert_int_equal(expect("op", "ok 17: process 2 read 5", LINE_OPERATION, HAPPENED_OPERATION).number, 17);
	assert_int_equal(refused_port("connection 127.0.0.1:9 to 127.0.0.1:80: refused"), 80);
	assert_int_equal(refused_port("connection [::1]:9 to [::1]:81 (db): refused"), 81);
	assert_int_equal(refused_port("connection [::]:9 to [::ffff:127.0.0.1]:82: refused"), 82);
	expect("connection", "connection 127.0.0.1:9 to 10.0.0.1:80: refused", LINE_CONNECTION, HAPPENED_OTHER);
	expect("connection", "connection 127.0.0.1:9 to 127.0.0.1:80: reset", LINE_CONNECTION, HAPPENED_OTHER);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(faults_and_nodes),
		cmocka_unit_test(threads_and_processes),
		cmocka_unit_test(numbers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

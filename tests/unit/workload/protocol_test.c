/* What the answers of a workload's clients count as. */
#include "workload/protocol.h"

#include "base/mem.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

struct example {
	const char *workload, *request, *answer;
	const char *counts_as; /* "failed", "unknown", "malformed", "corrupt", or the result */
};

/* The examples have ' for ". */
static char *with_quotes(const char *text, char out[static 200])
{
	size_t n = 0;

	for (; text[n]; n++)
		out[n] = (char)(text[n] == '\'' ? '"' : text[n]);
	out[n] = 0;
	return out;
}

static void check(const struct example *x, bool is_command)
{
	char text[200];
	const struct workload_kind *kind = workload_kind_find(x->workload);
	json_t *request = json_loads(with_quotes(x->request, text), 0, NULL);
	const size_t len = strlen(with_quotes(x->answer, text));
	const struct answer answer =
		is_command ? answer_of_output(kind, request, text, len) : answer_of_line(kind, request, 7, text, len);
	struct buf got = {0};

	if (answer.outcome == OUTCOME_OK)
		buf_add_json(&got, answer.result);
	else
		buf_adds(&got, answer.outcome == OUTCOME_FAILED ? "failed"
			       : answer.corrupt                 ? "corrupt"
			       : answer.malformed               ? "malformed"
								: "unknown");
	if (strcmp(got.data, with_quotes(x->counts_as, text)) != 0)
		fail_msg("%s counts as %s, not as %s", x->answer, got.data, text);
	buf_clear(&got);
	json_decref(answer.result);
	json_decref(request);
}

#define READ "{'type':'read','key':0}"
#define WRITE "{'type':'write','key':0,'value':3}"
#define CAS "{'type':'cas','key':0,'from':3,'to':4}"
#define TXN "{'type':'txn','txn':[['r',1,null],['append',1,6]]}"

static void lines(void **state)
{
	static const struct example examples[] = {
		{"register", WRITE, "{'type':'write_ok'}", "null"},
		{"register", WRITE, "{'type':'write_ok','in_reply_to':7}", "null"},
		{"register", WRITE, "{'type':'write_ok','in_reply_to':6}", "malformed"},
		{"register", WRITE, "{'type':'read_ok'}", "malformed"},
		{"register", WRITE, "{'type':'write'}", "malformed"},
		{"register", WRITE, "{'type':'w'}", "malformed"},
		{"register", WRITE, "['write_ok']", "malformed"},
		{"register", WRITE, "OK", "malformed"},
		{"register", WRITE, "{'type':'error','code':11}", "failed"},
		{"register", WRITE, "{'type':'error','code':30}", "failed"},
		{"register", WRITE, "{'type':'error','code':0}", "unknown"},
		{"register", WRITE, "{'type':'error','code':13}", "unknown"},
		{"register", WRITE, "{'type':'error','code':1000}", "unknown"},
		{"register", WRITE, "{'type':'error'}", "unknown"},
		{"register", WRITE, "{'type':'error','code':'11'}", "malformed"},
		{"register", READ, "{'type':'read_ok','value':3}", "3"},
		{"register", READ, "{'type':'read_ok','value':'3'}", "3"},
		{"register", READ, "{'type':'read_ok','value':null}", "null"},
		{"register", READ, "{'type':'error','code':20}", "null"},
		{"register", READ, "{'type':'read_ok','val':3}", "malformed"},
		{"register", READ, "{'type':'read_ok','value':'3-'}", "corrupt"},
		{"register", READ, "{'type':'read_ok','value':1@#x}", "corrupt"},
		{"bank", READ, "{'type':'read_ok','value':{'0':4}", "malformed"},
		{"register", CAS, "{'type':'error','code':20}", "failed"},
		{"register", CAS, "{'type':'error','code':22}", "failed"},
		{"set", READ, "{'type':'read_ok','value':[10,'2',1]}", "[1,2,10]"},
		{"set", READ, "{'type':'read_ok','value':[1,null]}", "corrupt"},
		{"set", READ, "{'type':'read_ok','value':1}", "corrupt"},
		{"counter", READ, "{'type':'error','code':20}", "0"},
		{"bank", READ, "{'type':'read_ok','value':[4,'6']}", "{'0':4,'1':6}"},
		{"bank", READ, "{'type':'read_ok','value':{'0':4,'1':'x'}}", "corrupt"},
		{"ids", "{'type':'generate'}", "{'type':'generate_ok','id':['a',1]}", "['a',1]"},
		{"ids", "{'type':'generate'}", "{'type':'generate_ok'}", "malformed"},
		{"list-append", TXN, "{'type':'txn_ok','txn':[['r',1,null],['append',1,6]]}",
		 "[['r',1,[]],['append',1,6]]"},
		{"list-append", TXN, "{'type':'txn_ok','txn':[['r',1,[5]],['append',1,7]]}", "corrupt"},
		{"list-append", TXN, "{'type':'txn_ok','txn':[['r',1,5],['append',1,6]]}", "corrupt"},
		{"list-append", TXN, "{'type':'txn_ok','txn':[['r',1,[5]]]}", "corrupt"},
	};

	for (size_t i = 0; i < ARRAY_LEN(examples); i++)
		check(&examples[i], false);
}

static void outputs_of_commands(void **state)
{
	static const struct example examples[] = {
		{"register", WRITE, "any \xff text\n", "null"},
		{"register", READ, " 3\r\n", "3"},
		{"register", READ, "\n", "null"},
		{"register", READ, "ERR unknown command\n", "corrupt"},
		{"register", READ, "\xff", "corrupt"},
		{"register", CAS, "1\n", "null"},
		{"register", CAS, "false\n", "failed"},
		{"register", CAS, "", "malformed"},
		{"set", READ, "2\n1 3", "[1,2,3]"},
		{"set", READ, "", "[]"},
		{"counter", READ, "", "0"},
		{"ids", "{'type':'generate'}", "a-1\n", "'a-1'"},
		{"ids", "{'type':'generate'}", "", "malformed"},
	};

	for (size_t i = 0; i < ARRAY_LEN(examples); i++)
		check(&examples[i], true);
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(lines), cmocka_unit_test(outputs_of_commands)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

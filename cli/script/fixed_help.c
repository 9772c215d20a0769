/* What guests get for -h. These texts are part of the hashes of stored runs, so they never change. */
#include "cli/script/tool_commands.h"

#include <string.h>

static void print_former_workload_help(FILE *out, enum tool_help release)
{
	static const unsigned more_options[] = {
		[TOOL_HELP_0_5_0] = 16, [TOOL_HELP_0_6_0] = 22, [TOOL_HELP_0_7_0] = 24, [TOOL_HELP_0_8_0] = 26};
	const bool has_urls = release >= TOOL_HELP_0_6_0, has_kv = release >= TOOL_HELP_0_7_0;

	fprintf(out,
		"usage: %ssimrun workload NAME [OPTIONS] -- CLIENT [ARGS]\n"
		"       simrun workload NAME [OPTIONS] -read COMMAND -write COMMAND ...\n\n"
		"Generates operations from the seed, records their history and has it checked.\n",
		has_urls ? "simrun workload NAME [OPTIONS] -targets URL,...\n       " : "");
	if (has_urls)
		fprintf(out, "There are built-in clients for %sredis://, postgres://, etcd:// and http://.\n",
			has_kv ? "tcp://, " : "");
	fprintf(out,
		"CLIENT reads one JSON request a line and answers each with one line:\n%s"
		"  {\"type\":\"write\",\"msg_id\":1,\"key\":0,\"value\":3}     {\"type\":\"write_ok\"}\n\n"
		"A COMMAND is for the shell, and gets $TARGET. Its exit status 0 means ok, and any\n"
		"other unknown. Beware of clients that exit with 0 after an error.\n\n"
		"workloads, and their models from the strongest:\n"
		"  register     cas-register, register, kv, causal-register\n"
		"  set          set, set-full, set-final\n"
		"  counter      counter, counter-bounds, counter-final\n"
		"  queue        queue, total-queue\n"
		"  list-append  list-append\n"
		"  rw-register  rw-register\n"
		"  bank         bank\n"
		"  ids          ids\n%s\n"
		"options:\n"
		"  -targets A,B,C          %s in SIMRUN_TARGET\n"
		"  -for DURATION           how long operations are generated (default: 10s)\n"
		"  -read COMMAND           prints the value of $KEY, the set's elements or the count\n"
		"  -write COMMAND          sets $KEY to $VALUE\n\n"
		"simrun help workload lists %u more options.\n",
		has_kv ? "" : "\n", has_kv ? "  kv           register, kv\n" : "",
		has_urls ? "URLs, or any names that your clients get" : "what the clients connect to; each gets one",
		more_options[release]);
}

bool tool_fixed_help(const struct tool *t, const char *name)
{
	if (t->help == TOOL_HELP_LINE)
		fprintf(t->out, "For the options of this command, run: simrun help %s\n", name);
	else if (t->help != TOOL_HELP_WHOLE && !strcmp(name, "workload"))
		print_former_workload_help(t->out, t->help);
	else
		return false;
	return true;
}

/* simrun mcp: a Model Context Protocol server on standard input and output (docs/simrun.1). */
#include "cli/cmd.h"
#include "adapters/mcp/server.h"
#include "run/exit_codes.h"

#include <stdio.h>

int cmd_mcp(int argc, char **argv)
{
	static const struct option table[] = {OPTIONS_END};
	struct err e = {0};
	int n = options_parse(table, NULL, argc - 1, argv + 1, NULL, &e);

	if (n == OPTIONS_HELP) {
		printf("usage: simrun mcp\n"
		       "\n"
		       "A Model Context Protocol server on standard input and output. With it, assistants can run simulations and\n"
		       "hunts, check histories, and inspect, shrink, retest, pin, pack and export failing runs. For example:\n"
		       "\n"
		       "  claude mcp add simrun -- simrun mcp\n");
		return STATUS_PASS;
	}
	if (n >= 0 && argc - 1 - n > 0)
		n = err_set(&e, 0, "unexpected argument '%s'; mcp takes no arguments", argv[1 + n]);
	return n < 0 ? usage_error(&e) : mcp_serve();
}

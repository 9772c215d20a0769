/* simrun sdk go: copies the Go SDK into the current module, and names the copy in go.mod. */
#include "cli/cmd.h"
#include "cli/sdk/go_module.h"
#include "run/exit_codes.h"

#include <string.h>

static void print_help(void)
{
	printf("usage: simrun sdk go\n"
	       "\n"
	       "Adds the Go SDK to the module that contains the current directory. It copies the sources to\n" GO_SDK_COPY
	       " and adds a require and a replace line to go.mod. Run it again to update the copy.\n");
}

int cmd_add_sdk(int argc, char **argv)
{
	static const struct option no_options[] = {OPTIONS_END};
	struct err e = {0};
	int n = options_parse(no_options, NULL, argc - 1, argv + 1, NULL, &e);

	if (n >= 0 && n + 2 < argc && !strcmp(argv[n + 1], "go"))
		n = options_parse(no_options, NULL, argc - n - 2, argv + n + 2, NULL, &e) == OPTIONS_HELP ? OPTIONS_HELP
													  : n;
	if (n == OPTIONS_HELP) {
		print_help();
		return STATUS_PASS;
	}
	if (n >= 0 && (n + 2 != argc || strcmp(argv[n + 1], "go") != 0))
		n = err_set(&e, 0, "expected simrun sdk go; docs/reference/sdk.md describes the other languages");
	return n < 0 ? usage_error(&e) : go_module_add_sdk();
}

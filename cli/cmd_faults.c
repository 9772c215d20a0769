/* simrun faults [-markdown] [KIND ...]: what can be injected, read off the table. */
#include "cli/cmd.h"
#include "report/reference/fault_list.h"
#include "run/exit_codes.h"

#include <stdio.h>
#include <string.h>

static const struct option table[] = {
	{"markdown", NULL, 0, "print the kinds as Markdown tables", .value = {.type = VALUE_FLAG, .size = sizeof(bool)}},
	OPTIONS_END,
};

static void help(void)
{
	printf("usage: simrun faults [OPTIONS] [KIND ...]\n"
	       "\n"
	       "Lists the fault kinds. -faults injects them at random; -fault injects one at a time, syscall, line or event.\n"
	       "\n"
	       "options:\n");
	options_help(table, stdout);
}

int cmd_faults(int argc, char **argv)
{
	bool markdown = false;
	struct err e = {0};
	int n = options_parse(table, &markdown, argc - 1, argv + 1, NULL, &e);

	if (n == OPTIONS_HELP) {
		help();
		return STATUS_PASS;
	}
	if (n < 0)
		return usage_error(&e);
	for (int i = 1 + n; i < argc; i++)
		if (!fault_kind_find(argv[i], strlen(argv[i])))
			return fault_kind_unknown(argv[i], strlen(argv[i]), "fault", "simrun faults lists them", &e), usage_error(&e);
	for (int i = 1 + n; i < argc; i++)
		fault_list_kind(fault_kind_find(argv[i], strlen(argv[i])));
	if (argc == 1 + n)
		fault_list_all(markdown);
	return STATUS_PASS;
}

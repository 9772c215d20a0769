#include "cli/help/help.h"

#include "base/mem.h"
#include "base/text.h"
#include "cli/cmd.h"
#include "cli/run_options.h"
#include "run/exit_codes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { WIDTH = 80 };

static bool full;

/* Each group of run's options is a topic. Those of faults belong to the command of that name. */
static const struct {
	const char *topic, *title;
} groups[OPTION_GROUPS] = {
	[GROUP_SCENARIO] = {"scenario", "what runs"},
	[GROUP_SEEDS] = {"seeds", "how many runs"},
	[GROUP_FAULTS] = {"faults", "faults"},
	[GROUP_THREADS] = {"threads", "threads"},
	[GROUP_MACHINE] = {"machine", "the simulated machine"},
	[GROUP_LIMITS] = {"limits", "limits and speed"},
	[GROUP_OUTPUT] = {"output", "output"},
};

static const struct {
	const char *title, *names;
} main_commands[] = {
	{"find a failure", "hunt flaky run workload check"},
	{"understand it", "replay shrink why"},
	{"keep it", "pin retest pack"},
};

static bool is_listed(const char *list, const char *name)
{
	const size_t length = strlen(name);

	for (const char *at = list; (at = strstr(at, name)); at++)
		if ((at == list || at[-1] == ' ') && (!at[length] || at[length] == ' '))
			return true;
	return false;
}

bool help_is_full(void)
{
	return full;
}

void help_options(const struct option *table, const char *command, const char *main)
{
	help_options_to(stdout, table, command, main);
}

void help_options_to(FILE *out, const struct option *table, const char *command, const char *main)
{
	enum option_group group = GROUP_OWN;
	unsigned left_out = 0;

	fputs("options:\n", out);
	for (const struct option *o = table; o->name; o++) {
		if (o->flags & OPTION_HIDDEN)
			continue;
		if (!full && !is_listed(main, o->name)) {
			left_out++;
			continue;
		}
		if (full && o->group != group)
			fprintf(out, "\n %s:\n", groups[group = o->group].title);
		option_help(o, out);
	}
	if (left_out)
		fprintf(out, "\nsimrun help %s lists %u more options.\n", command, left_out);
}

static void print_usage(void)
{
	puts("usage: simrun [run] [OPTIONS] [--] PROGRAM [ARGS]\n"
	     "       simrun COMMAND [ARGS]\n"
	     "\n"
	     "Runs unmodified programs, and clusters of them, in a deterministic simulation:\n"
	     "the same seed gives the same run.\n"
	     "\n"
	     "  simrun hunt ./cluster.sh               look for bugs for a minute\n"
	     "  simrun hunt -compose compose.yaml      the same in the services of a Compose file\n"
	     "  simrun -seed 7 ./cluster.sh            one run, with random faults\n"
	     "  simrun replay seed-7                   replay a failure\n"
	     "  simrun check history.jsonl             check a history for linearizability");
}

static void print_command(const struct cli_command *c)
{
	printf("  %-14s %s\n", c->name, c->help);
}

static bool is_main(const struct cli_command *c)
{
	for (size_t i = 0; i < ARRAY_LEN(main_commands); i++)
		if (is_listed(main_commands[i].names, c->name))
			return true;
	return false;
}

static void print_other_names(const char *title, bool in_runs)
{
	int column = 0;

	printf("%s:\n ", title);
	for (const struct cli_command *c = commands; c->name; c++) {
		if (is_main(c) || (c->main == cmd_tool) != in_runs)
			continue;
		if (column + (int)strlen(c->name) + 2 > WIDTH)
			column = printf("\n ") - 2;
		column += printf(" %s", c->name);
	}
	putchar('\n');
}

static void print_overview(void)
{
	print_usage();
	putchar('\n');
	for (size_t i = 0; i < ARRAY_LEN(main_commands); i++) {
		printf("%s:\n", main_commands[i].title);
		for (const struct cli_command *c = commands; c->name; c++)
			if (is_listed(main_commands[i].names, c->name))
				print_command(c);
	}
	print_other_names("for scripts inside a run", true);
	print_other_names("other commands", false);
	printf("\nsimrun COMMAND -h shows a command's main options, and simrun help COMMAND all.\n"
	       "simrun help TOPIC: all, status");
	for (enum option_group g = GROUP_OWN + 1; g < OPTION_GROUPS; g++)
		printf(", %s", groups[g].topic);
	puts(".");
}

static void print_statuses(void)
{
	puts("exit status:");
#define X(name, code, meaning) printf("  %-4d %s\n", code, meaning);
	EXIT_CODES(X)
#undef X
}

static void print_all(void)
{
	struct option *table = run_option_table(FOR_RUN, NULL);

	print_usage();
	puts("\ncommands (put -- before a program of the same name):");
	for (const struct cli_command *c = commands; c->name; c++)
		print_command(c);
	printf("  %-14s %s\n\nrun has these ", "-version", "the same as version");
	help_options(table, "run", "");
	putchar('\n');
	print_statuses();
	free(table);
}

/* False if no group has that name. */
static bool print_group(const char *topic)
{
	enum option_group group = GROUP_OWN + 1;
	struct option *table;

	while (group < OPTION_GROUPS && strcmp(groups[group].topic, topic) != 0)
		group++;
	if (group == OPTION_GROUPS)
		return false;
	table = run_option_table(FOR_RUN, NULL);
	printf("options of run for %s:\n", groups[group].title);
	for (const struct option *o = table; o->name; o++)
		if (o->group == group && !(o->flags & OPTION_HIDDEN))
			option_help(o, stdout);
	free(table);
	return true;
}

static int unknown_topic(const char *word)
{
	struct nearest near = {.word = word, .length = strlen(word)};
	struct err e = {0};

	for (const struct cli_command *c = commands; c->name; c++)
		nearest_offer(&near, c->name);
	for (enum option_group g = GROUP_OWN + 1; g < OPTION_GROUPS; g++)
		nearest_offer(&near, groups[g].topic);
	if (near.name)
		err_set(&e, 0, "unknown command '%s'; did you mean '%s'?", word, near.name);
	else
		err_set(&e, 0, "unknown command '%s'; simrun help lists them", word);
	return usage_error(&e);
}

int cmd_help(int argc, char **argv)
{
	static char flag[] = "-h";
	const struct cli_command *c = argc > 1 ? command_find(argv[1]) : NULL;

	if (argc < 2 || argv[1][0] == '-' || (c && c->main == cmd_help)) {
		print_overview();
		return STATUS_PASS;
	}
	full = true;
	if (!strcmp(argv[1], "all"))
		print_all();
	else if (!strcmp(argv[1], "status"))
		print_statuses();
	else if (c && c->main(2, (char *[]){argv[1], flag, NULL}) != STATUS_PASS)
		return STATUS_HARNESS;
	else if (!print_group(argv[1]) && !c)
		return unknown_topic(argv[1]);
	return STATUS_PASS;
}

#include "cli/help/help.h"

#include "base/mem.h"
#include "base/text.h"
#include "cli/cmd.h"
#include "cli/run_options.h"
#include "run/exit_codes.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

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
	[GROUP_REPRODUCTION] = {"reproduction", "reproduction and measurement only"},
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
	     "simrun finds crash, power-loss, network and race bugs in unmodified programs.");
}

static void print_command(const struct cli_command *c)
{
	printf("  %-14s %s\n", c->name, c->help);
}

/* Prints the commands in the order in which a new user needs them. "simrun help all" lists every command. */
static void print_overview(void)
{
	print_usage();
	puts("\n"
	     "Get started:\n"
	     "  simrun doctor                   check that this machine can run simulations\n"
	     "  simrun init                     write a test script to edit\n"
	     "  simrun -faults none ./test.sh   check that the test passes without faults\n"
	     "  simrun hunt ./test.sh           look for bugs for a minute (longer: -for 10m)\n"
	     "\n"
	     "When a hunt finds a bug, it prints a directory RUN, such as .simrun/hunt-1-38:\n"
	     "  simrun replay RUN               repeat the run exactly (debug it: -gdb NODE)\n"
	     "  simrun retest RUN               check your fix\n"
	     "  simrun pin RUN bug.pin.json     keep it as a regression test\n"
	     "  simrun pack RUN                 pack it with its files, for a colleague\n"
	     "\n"
	     "In your test script:\n"
	     "  SIMRUN_NODE=db ./server &       make a process a node, which faults can hit\n"
	     "  simrun start db -restart always ./server &     also restart it when it exits\n"
	     "  simrun workload register ...    send requests, and check the answers\n"
	     "  simrun quiet 1h                 stop the faults before the final check\n"
	     "  simrun fail MESSAGE             report a bug\n"
	     "\n"
	     "Other uses:\n"
	     "  simrun hunt -compose compose.yaml ./test.sh    test a Compose project\n"
	     "  simrun flaky go test ./...      find out why a test is flaky\n"
	     "  simrun check history.jsonl      check a history, such as one of Jepsen\n"
	     "\n"
	     "simrun help all lists every command. simrun COMMAND -h shows its main options,\n"
	     "and simrun help COMMAND all of them. simrun help TOPIC explains one of these:");
	printf("  status");
	for (enum option_group g = GROUP_OWN + 1; g < OPTION_GROUPS; g++)
		printf(" %s", groups[g].topic);
	putchar('\n');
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

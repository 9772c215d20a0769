#include "cli/help/slips.h"

#include "base/mem.h"
#include "base/text.h"
#include "base/printable.h"
#include "base/whole_file.h"
#include "cli/cmd.h"
#include "run/config/scenario.h"
#include "run/host_files/program_search.h"
#include "run/exit_codes.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void say(char *text)
{
	printable_error(text);
	free(text);
}

static bool names_command(const struct run_options *o)
{
	const char *word = o->cfg.argv[0];
	struct nearest near = {.word = word, .length = strlen(word)};
	char *found = find_program(word, o->env.v);

	for (const struct cli_command *c = commands; c->name && !found; c++)
		nearest_offer(&near, c->name);
	free(found);
	if (!near.name || strchr(word, '/') || !access(word, F_OK))
		return false;
	if (near.distance)
		say(xasprintf("%s: not found in PATH; did you mean the command '%s'?", word, near.name));
	else
		say(xasprintf("%s is a command, and must come first: simrun %s [OPTIONS] ...", word, word));
	return true;
}

/* Other programs have options such as -j, -v and -timeout too, and a few have the first three of these. */
static void note_late_option(char *const *program, bool has_options)
{
	static const char *const names[] = {"-seed",       "-runs",         "-for",     "-seeds",
					    "-fault",      "-faults",       "-explore", "-preempt",
					    "-until-fail", "-until-output", "-junit",   "-dependency"};

	for (char *const *word = program + 1; *word; word++)
		for (size_t i = has_options ? 3 : 0; i < ARRAY_LEN(names); i++)
			if (!strcmp(*word, names[i])) {
				say(xasprintf("note: %s goes to the program, because it follows it; put simrun's "
					      "options first, or -- before the program",
					      *word));
				return;
			}
}

static bool follows_dashes(char *const *program, char *const *argv)
{
	return program > argv + 1 && !strcmp(program[-1], "--");
}

void note_runner_options(const struct run_options *o, char *const *argv)
{
	if (!follows_dashes(o->cfg.argv, argv))
		note_late_option(o->cfg.argv, false);
}

/* simrun init writes that file beside a script that does not need it. */
static bool is_unedited_starter(const char *path)
{
	struct buf file = {0};
	char *starter = NULL;
	size_t n = 0;
	FILE *f = open_memstream(&starter, &n);
	bool same;

	ENSURE(f);
	scenario_example(f);
	fclose(f);
	whole_file_read(AT_FDCWD, path, &file, n + 1);
	same = file.len == n && !memcmp(file.data, starter, n);
	buf_clear(&file);
	free(starter);
	return same;
}

static void note_unread_configuration(const char *program)
{
	const char *slash = strrchr(program, '/');
	char *beside = xasprintf("%.*ssimrun.json", slash ? (int)(slash + 1 - program) : 0, program);
	const char *path = !access(beside, F_OK) ? beside : "simrun.json";

	if (!access(path, F_OK) && !is_unedited_starter(path))
		say(xasprintf("note: %s is not read without -c %s", path, path));
	free(beside);
}

int check_command_line(const struct run_options *o, char *const *argv, int *status)
{
	char *const *program = o->cfg.argv;
	bool after_dashes;

	if (!*program)
		return 0;
	after_dashes = follows_dashes(program, argv);
	if (!after_dashes && names_command(o)) {
		*status = STATUS_NOT_FOUND;
		return -1;
	}
	if (check_program(*program, o->env.v, status) < 0)
		return -1;
	if (!after_dashes && strcmp(*program, "simrun") != 0)
		note_late_option(program, program > argv + 1);
	if (!o->scenario_path && !o->quiet)
		note_unread_configuration(*program);
	return 0;
}

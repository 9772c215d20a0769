/* simrun init [FILE]: writes a test and a configuration to begin with, or the equivalent of a Compose file. */
#include "cli/cmd.h"
#include "adapters/compose/compose.h"
#include "base/io.h"
#include "run/exit_codes.h"
#include "run/config/scenario.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

extern const char starter_cluster[], starter_client[]; /* starter/files.embed.S */

struct init_command {
	bool manual;
	const char *file;
	struct compose_request compose;
};

static const struct option table[] = {
	{"manual", NULL, 0, "print simrun-config(5)", FLAG_IN(struct init_command, manual)},
	{"compose", "FILE", 0, "write the equivalent of this Compose file; may be repeated",
	 LIST_IN(struct init_command, compose.files)},
	{"images", "FILE", 0, "the archive or OCI layout with its images;\ndefault: take them from docker or podman",
	 NAME_IN(struct init_command, compose.images, "a file name")},
	{"o", "FILE", 0, "the same as the operand FILE", NAME_IN(struct init_command, file, "a file name")},
	OPTIONS_END,
};

/* `text` is NULL for the starter configuration. */
static void print_configuration(FILE *f, const char *text)
{
	if (text)
		fputs(text, f);
	else
		scenario_example(f);
}

static int write_to(const char *path, const char *text, bool with_scripts)
{
	struct err e = {0};
	FILE *f = fopen(path, "wxe");
	int bad;

	if (!f && errno == EEXIST)
		return err_set(&e, 0, "'%s' already exists; remove it, or name another file", path), usage_error(&e);
	if (!f)
		return err_set(&e, errno, "cannot write '%s'", path), usage_error(&e);
	print_configuration(f, text);
	bad = ferror(f);
	if (fclose(f) || bad) {
		fprintf(stderr, "simrun: cannot write '%s'\n", path);
		return STATUS_HARNESS;
	}
	if (with_scripts)
		printf("wrote %s, an optional configuration for -c\n", path);
	else
		printf("wrote %s; edit it, then run: simrun -c %s -seed 1%s\n", path, path, text ? " ./test.sh" : "");
	return STATUS_PASS;
}

/* A translation that the parser refuses is written too, because the message names one of its lines. */
static int write_configuration(const struct init_command *cmd, const char *path)
{
	struct scenario parsed = {0};
	struct buf text = {0};
	struct err e = {0};
	int status = STATUS_PASS;

	if (cmd->compose.files.n && compose_translate(&cmd->compose, &text, &e) < 0)
		return err_wrap(&e, "%s", cmd->compose.files.v[0]), usage_error(&e);
	if (strcmp(path, "-"))
		status = write_to(path, text.data, false);
	else
		print_configuration(stdout, text.data);
	if (!status && text.data && scenario_parse(&parsed, path, text.data, text.len, &e) < 0)
		status = usage_error(&e);
	scenario_clear(&parsed);
	buf_clear(&text);
	return status;
}

/* A file of that name stays as it is. Returns false after an error. */
static bool write_script(const char *path, const char *text, const char *purpose)
{
	const int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0777);
	bool written;

	if (fd < 0 && errno == EEXIST) {
		printf("kept %s, which exists\n", path);
		return true;
	}
	written = fd >= 0 && !write_fully(fd, text, strlen(text));
	written = fd >= 0 && !close(fd) && written;
	if (written)
		printf("wrote %s, %s\n", path, purpose);
	else
		fprintf(stderr, "simrun: cannot write '%s': %s\n", path, strerror(errno));
	if (!written && fd >= 0)
		unlink(path);
	return written;
}

/* The scripts do not use the configuration, so they are written even if that exists. */
static int write_starter(void)
{
	const int status = write_to("simrun.json", NULL, true);

	if (!write_script("cluster.sh", starter_cluster, "a test of a cluster that needs no configuration") ||
	    !write_script("http_client.py", starter_client, "a client to edit if no built-in one fits"))
		return status ?: STATUS_HARNESS;
	puts("next: put your servers into cluster.sh, then run: simrun hunt ./cluster.sh");
	return status;
}

static void print_help(void)
{
	printf("usage: simrun init [-compose FILE [-images FILE]] [FILE | -manual]\n"
	       "\n"
	       "Writes a starter configuration to FILE (default simrun.json; - is standard output).\n"
	       "Without arguments it also writes the test cluster.sh and a client http_client.py,\n"
	       "unless they exist. Their comments say what to edit. To read the full reference:\n"
	       "\n"
	       "  simrun init -manual | man -l -\n"
	       "\n"
	       "options:\n");
	options_help(table, stdout);
}

int cmd_init(int argc, char **argv)
{
	struct init_command cmd = {0};
	struct err e = {0};
	int n = options_parse(table, &cmd, argc - 1, argv + 1, NULL, &e), status = STATUS_PASS;

	if (n >= 0 && !cmd.file && argv[1 + n])
		cmd.file = argv[++n];
	if (n >= 0 && argv[1 + n])
		n = err_set(&e, 0, "unexpected argument '%s'; init takes one file", argv[1 + n]);
	if (n >= 0 && cmd.manual && (cmd.file || cmd.compose.files.n))
		n = err_set(&e, 0, "-manual writes to standard output; remove '%s'", cmd.file ? cmd.file : "-compose");
	if (n >= 0 && cmd.compose.images && !cmd.compose.files.n)
		n = err_set(&e, 0, "option '-images' needs -compose");
	if (n == OPTIONS_HELP)
		print_help();
	else if (n < 0)
		status = usage_error(&e);
	else if (cmd.manual)
		scenario_manual(stdout);
	else if (!cmd.file && !cmd.compose.files.n)
		status = write_starter();
	else
		status = write_configuration(&cmd, cmd.file ? cmd.file : "simrun.json");
	strvec_clear(&cmd.compose.files);
	return status;
}

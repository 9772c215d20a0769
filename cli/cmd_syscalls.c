/* simrun syscalls [-json FILE] [NAME ...]: the table of system calls, for people and for programs. */
#include "arch/arch.h"
#include "kernel/abi/syscalls.h"
#include "cli/cmd.h"
#include "report/reference/syscall_list.h"
#include "run/exit_codes.h"

#include <stdio.h>
#include <string.h>

static const struct option table[] = {
	{"json", "FILE", 0, "write one JSON object per syscall; - is standard output",
	 TEXT_IN(struct listing, json_path)},
	OPTIONS_END,
};

static void help(void)
{
	printf("usage: simrun syscalls [OPTIONS] [NAME ...]\n"
	       "\n"
	       "Lists the " ARCH_TITLE " Linux syscalls and how simrun handles each:\n"
	       "  EMULATE  the supervisor emulates it; the kernel never runs it\n"
	       "  PROXY    the supervisor runs it on the real file, on behalf of the caller\n"
	       "  OBSERVE  the kernel runs it in the caller, and the supervisor observes the result\n"
	       "  NATIVE   the kernel runs it without interception\n"
	       "  REFUSE   it fails with this error; the run's warnings name it, unless marked 'quiet'\n"
	       "\n"
	       "options:\n");
	options_help(table, stdout);
}

static int check_names(const struct listing *l, struct err *e)
{
	for (int i = 0; i < l->nnames; i++)
		if (!sysrow_find(l->names[i]))
			return err_set(e, 0, "unknown syscall '%s'; simrun syscalls lists them", l->names[i]);
	return 0;
}

int cmd_syscalls(int argc, char **argv)
{
	struct listing l = {0};
	struct err e = {0};
	int n = options_parse(table, &l, argc - 1, argv + 1, NULL, &e);

	if (n == OPTIONS_HELP) {
		help();
		return STATUS_PASS;
	}
	if (n < 0)
		return usage_error(&e);
	l.names = argv + 1 + n;
	l.nnames = argc - 1 - n;
	if (check_names(&l, &e) < 0)
		return usage_error(&e);
	if (!l.json_path || strcmp(l.json_path, "-"))
		syscall_list_print(&l);
	if (l.json_path && syscall_list_write_json(&l, &e) < 0) {
		fprintf(stderr, "simrun: %s\n", e.msg);
		return STATUS_HARNESS;
	}
	return STATUS_PASS;
}

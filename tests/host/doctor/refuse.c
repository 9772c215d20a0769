/*
 * Runs a command under a seccomp filter, as a container does:
 *
 *   refuse EPERM|EACCES|EINVAL|ENOSYS|KILL|LISTEN SYSCALL[=FIRST_ARGUMENT|&BITS_OF_IT][,...] COMMAND...
 *
 * LISTEN installs a listener for the syscalls and leaves it open in the command.
 */
#include <errno.h>
#include <fcntl.h>
#include <seccomp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int fail(const char *what)
{
	fprintf(stderr, "refuse: %s\n", what);
	return 99;
}

static int add_rule(scmp_filter_ctx filter, uint32_t action, char *rule)
{
	char *condition = rule + strcspn(rule, "=&"), kind = *condition;
	uint64_t value = kind ? strtoull(condition + 1, NULL, 0) : 0;
	int number;

	*condition = 0;
	number = seccomp_syscall_resolve_name(rule);
	if (!kind)
		return seccomp_rule_add(filter, action, number, 0);
	return seccomp_rule_add(filter, action, number, 1,
				SCMP_A0(SCMP_CMP_MASKED_EQ, kind == '&' ? value : UINT32_MAX, value));
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		uint32_t action;
	} actions[] = {{"EPERM", SCMP_ACT_ERRNO(EPERM)},   {"EACCES", SCMP_ACT_ERRNO(EACCES)},
		       {"EINVAL", SCMP_ACT_ERRNO(EINVAL)}, {"ENOSYS", SCMP_ACT_ERRNO(ENOSYS)},
		       {"KILL", SCMP_ACT_KILL_PROCESS},    {"LISTEN", SCMP_ACT_NOTIFY}};
	scmp_filter_ctx filter = seccomp_init(SCMP_ACT_ALLOW);
	uint32_t action = 0;

	for (size_t i = 0; argc > 3 && i < sizeof actions / sizeof *actions; i++)
		if (!strcmp(argv[1], actions[i].name))
			action = actions[i].action;
	if (!filter || !action)
		return fail("usage: refuse ACTION SYSCALLS COMMAND...");
	for (char *rule; (rule = strsep(&argv[2], ","));)
		if (add_rule(filter, action, rule) < 0)
			return fail(rule);
	if (seccomp_load(filter) < 0)
		return fail("cannot load the filter");
	if (action == SCMP_ACT_NOTIFY && fcntl(seccomp_notify_fd(filter), F_SETFD, 0) < 0)
		return fail("cannot keep the listener");
	execvp(argv[3], argv + 3);
	return fail(strerror(errno));
}

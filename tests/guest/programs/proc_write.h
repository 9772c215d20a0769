/* For programs that write files of /proc. */
#ifndef TESTS_GUEST_PROC_WRITE_H
#define TESTS_GUEST_PROC_WRITE_H

#include "guest.h"

#include <sys/prctl.h>

enum { NOBODY = 65534 };

/* One write at position 0. Returns its result, or -1 if the file cannot be opened. */
static inline ssize_t put(const char *path, const char *text)
{
	const int fd = open(path, O_WRONLY);
	ssize_t n;
	int error;

	if (fd < 0)
		return -1;
	n = write(fd, text, strlen(text));
	error = errno;
	OK(close(fd));
	errno = error;
	return n;
}

static inline bool reads(const char *path, const char *want)
{
	char text[256];

	slurp(path, text, sizeof text);
	if (strcmp(text, want) != 0)
		dprintf(2, "%s: expected '%s', got '%s'\n", path, want, text);
	return !strcmp(text, want);
}

/* /proc/PID/NAME, valid until the next call. */
static inline const char *of(pid_t pid, const char *name)
{
	static char path[64];

	snprintf(path, sizeof path, "/proc/%d/%s", pid, name);
	return path;
}

/* The value survives fork and exec. */
static inline void check_inherited(const char *name, const char *want)
{
	const pid_t pid = OK(fork());

	if (!pid) {
		execl("/bin/sh", "sh", "-c", "read -r v </proc/self/\"$1\"; [ \"$v\" = \"$2\" ]", "sh", name, want,
		      NULL);
		_exit(127);
	}
	CHECK_EXIT(pid, 0);
}

/* Gives up root where that is possible. The files of a process that is not dumpable would still belong to root. */
static inline bool become_ordinary(void)
{
	if (!geteuid() && setuid(NOBODY))
		return false;
	OK(prctl(PR_SET_DUMPABLE, 1));
	return true;
}

static inline void idle(void *arg)
{
	OK(prctl(PR_SET_PDEATHSIG, SIGKILL));
	sleep_forever();
}

static inline void end_idle(pid_t pid)
{
	OK(kill(pid, SIGKILL));
	CHECK_KILLED(pid, SIGKILL);
}

#endif

#include "tracer/core/host/fds.h"

#include "base/err.h"
#include "run/result.h"
#include "tracer/core/sim.h"

#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <stdio.h>
#include <sys/resource.h>
#include <unistd.h>

enum {
	WANTED = 1 << 20,
	SCARCE_BELOW = 512, /* free descriptors */
	NEEDED = 16,        /* free descriptors, for those that one syscall uses briefly */
};

static int limit = INT_MAX;
static int highest; /* the highest number that was noted since the last check */
static int failure; /* EMFILE or ENFILE, once a syscall has failed with it */
static bool is_scarce;

static const char *shortage_message(void)
{
	static char text[160];

	if (failure == ENFILE)
		return "the host has no file descriptors left: raise sysctl fs.file-max, or lower -j";
	snprintf(text, sizeof text,
		 "this run needs more than the host's limit of %d open files: raise the hard limit (ulimit -Hn)",
		 limit);
	return text;
}

/* Code that cannot go on without a descriptor calls BUG(). This reports the shortage instead of an internal error. */
static void exit_if_failed(void)
{
	if (failure)
		die(verdict_status(CLASS_HARNESS), "%s", shortage_message());
}

void host_fds_begin(void)
{
	struct rlimit r = {.rlim_cur = WANTED, .rlim_max = WANTED};

	if (setrlimit(RLIMIT_NOFILE, &r) < 0) {
		ENSURE(!getrlimit(RLIMIT_NOFILE, &r));
		r.rlim_cur = r.rlim_max; /* an ordinary user cannot raise the hard limit */
		setrlimit(RLIMIT_NOFILE, &r);
	}
	limit = r.rlim_cur < WANTED ? (int)r.rlim_cur : WANTED;
	bug_hook = exit_if_failed;
}

int host_fds_note(int fd)
{
	if (fd < 0 && (errno == EMFILE || errno == ENFILE))
		failure = errno;
	if (fd > highest)
		highest = fd;
	is_scarce |= fd >= limit - SCARCE_BELOW;
	return fd;
}

bool host_fds_are_scarce(void)
{
	return is_scarce;
}

bool host_fds_ran_out(const struct sim *s)
{
	int spare[NEEDED], count = 0;

	if (failure || highest < limit - NEEDED)
		return failure;
	/* Descriptors may have been closed since, so count the free ones. */
	while (count < NEEDED && (spare[count] = fcntl(s->clock_fd, F_DUPFD_CLOEXEC, 0)) >= 0)
		count++;
	for (int i = 0; i < count; i++)
		close(spare[i]);
	if (count == NEEDED)
		highest = 0;
	return count < NEEDED;
}

void host_fds_end_run(struct sim *s)
{
	s->finished = false;
	sim_verdict(s, CLASS_HARNESS, "%s", shortage_message());
}

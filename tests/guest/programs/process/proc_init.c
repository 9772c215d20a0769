/* Process 1 exists for every syscall that takes a pid. Natively, the program only reads from it. */
#include "guest.h"
#include "privilege.h"

#include <poll.h>
#include <sched.h>
#include <sys/resource.h>

#define CHECK_EXISTS(call) CHECK((call) >= 0 || errno == EPERM)

static void unprivileged(void *arg)
{
	struct stat st;

	drop_root();
	OK(stat("/proc/1", &st));
	if (st.st_uid != getuid()) /* a container's init may be the user's */
		CHECK_ERR(kill(1, 0), EPERM);
}

/* Init has no handlers, so it survives every signal. */
static void simulated_init(int pidfd)
{
	char text[4096];

	OK(kill(1, SIGTERM));
	OK(kill(1, SIGKILL));
	OK(syscall(SYS_pidfd_send_signal, pidfd, SIGSTOP, NULL, 0));
	CHECK_ERR(syscall(SYS_pidfd_getfd, pidfd, 0, 0), EPERM);
	OK(setpriority(PRIO_PROCESS, 1, 3));
	CHECK_EQ(getpriority(PRIO_PROCESS, 1), 3);
	slurp("/proc/1/status", text, sizeof text);
	CHECK(strstr(text, "State:\tS"));
	OK(access("/proc/1/cwd/tmp", F_OK));
	OK(access("/proc/1/root/tmp", F_OK));
}

int main(void)
{
	struct __user_cap_header_struct header = {.version = _LINUX_CAPABILITY_VERSION_3, .pid = 1};
	struct __user_cap_data_struct sets[2];
	struct rlimit limit;
	char text[4096];
	clockid_t clock;
	cpu_set_t cpus;

	CHECK_EXISTS(kill(1, 0));
	CHECK_EXISTS(tgkill(1, 1, 0));
	CHECK_EXISTS(prlimit(1, RLIMIT_NOFILE, NULL, &limit));
	OK(getpgid(1));
	OK(getsid(1));
	OK(sched_getscheduler(1));
	OK(sched_getaffinity(1, sizeof cpus, &cpus));
	OK(syscall(SYS_getpriority, PRIO_PROCESS, 1));
	OK(syscall(SYS_capget, &header, sets));
	PT(clock_getcpuclockid(1, &clock));
	CHECK_ERR(waitpid(1, NULL, WNOHANG), ECHILD);
	CHECK_ERR(setpgid(1, 1), ESRCH);

	struct pollfd ended = {.fd = OK(syscall(SYS_pidfd_open, 1, 0)), .events = POLLIN};
	slurp("/proc/1/status", text, sizeof text);
	CHECK(strstr(text, "\nPid:\t1\nPPid:\t0\n") && strstr(text, "\nCapEff:"));
	CHECK(slurp("/proc/1/limits", text, sizeof text) > 0);
	CHECK(slurp("/proc/1/task/1/stat", text, sizeof text) > 0);
	CHECK_EXIT(child(unprivileged, NULL), 0);
	if (!native() && geteuid() == 0)
		simulated_init(ended.fd);
	CHECK_EQ(poll(&ended, 1, 0), 0);
	return guest_ok();
}

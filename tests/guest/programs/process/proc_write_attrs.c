/* comm, timerslack_ns, coredump_filter, loginuid and autogroup keep what is written, and agree with prctl(2). */
#include "proc_write.h"

#include <sys/resource.h>

#define FILTER "/proc/self/coredump_filter"
#define SLACK "/proc/self/timerslack_ns"
#define LOGINUID "/proc/self/loginuid"
#define AUTOGROUP "/proc/self/autogroup"

static void *names_itself(void *arg)
{
	OK(put(of(gettid(), "comm"), "worker"));
	CHECK(reads("/proc/thread-self/comm", "worker\n") && reads("/proc/self/comm", "a\\b\n\n"));
	return arg;
}

static void comm(void *arg)
{
	char name[16], status[32];

	CHECK_EQ(put("/proc/self/comm", "longer than fifteen bytes"), 25);
	OK(prctl(PR_GET_NAME, name));
	CHECK(!strcmp(name, "longer than fif"));
	OK(put("/proc/self/comm", "a\\b\n"));
	slurp("/proc/self/status", status, sizeof status);
	CHECK(strstr(status, "Name:\ta\\\\b\\n\n") == status);
	join(thread(names_itself, NULL));
	CHECK_ERR(put(of(getppid(), "comm"), "parent"), EINVAL);
}

static void *own_slack(void *arg)
{
	OK(put(of(gettid(), "timerslack_ns"), "777"));
	CHECK_EQ(prctl(PR_GET_TIMERSLACK), 777);
	CHECK_ERR(put(SLACK, "1"), EPERM);
	return arg;
}

static void slack(void *arg)
{
	const int initial = prctl(PR_GET_TIMERSLACK);

	OK(put(SLACK, "123456\n"));
	CHECK_EQ(prctl(PR_GET_TIMERSLACK), 123456);
	check_inherited("timerslack_ns", "123456");
	CHECK_ERR(put(SLACK, "-1"), EINVAL);
	CHECK_ERR(put(SLACK, "0x10"), EINVAL);
	CHECK_ERR(put(SLACK, "99999999999999999999"), ERANGE);
	if (become_ordinary())
		join(thread(own_slack, NULL));
	CHECK(reads(SLACK, "123456\n"));
	OK(put(SLACK, "0"));
	CHECK_EQ(prctl(PR_GET_TIMERSLACK), initial);
}

static void filter(void *arg)
{
	const pid_t pid = child(idle, NULL);

	OK(put(FILTER, "0xffff\n"));
	CHECK(reads(FILTER, "000001ff\n"));
	OK(put(FILTER, "55"));
	check_inherited("coredump_filter", "00000037");
	CHECK_ERR(put(FILTER, "3f"), EINVAL);
	CHECK_ERR(put(FILTER, " 1"), EINVAL);
	CHECK_ERR(put(FILTER, "0x100000000"), ERANGE);
	OK(put(of(pid, "coredump_filter"), "1"));
	CHECK(reads(of(pid, "coredump_filter"), "00000001\n") && reads(FILTER, "00000037\n"));
	end_idle(pid);
}

static void loginuid(void *arg)
{
	char text[16];

	if (native() && access(LOGINUID, F_OK))
		return; /* a kernel without CONFIG_AUDIT */
	CHECK_ERR(put(of(getppid(), "loginuid"), "5"), EPERM);
	CHECK_ERR(put(LOGINUID, "x"), EINVAL);
	if (!become_ordinary())
		return;
	slurp(LOGINUID, text, sizeof text);
	if (!native() || !strcmp(text, "4294967295")) {
		OK(put(LOGINUID, "1234"));
		CHECK(reads(LOGINUID, "1234"));
		check_inherited("loginuid", "1234");
		slurp("/proc/self/sessionid", text, sizeof text);
		CHECK(strcmp(text, "4294967295") != 0);
	}
	CHECK_ERR(put(LOGINUID, "0"), EPERM);
}

static bool has_nice(const char *want)
{
	char text[64];

	slurp(AUTOGROUP, text, sizeof text);
	return strstr(text, want) != NULL;
}

static void new_session(void *arg)
{
	CHECK(has_nice(" nice 7\n"));
	OK(setsid());
	CHECK(has_nice(" nice 0\n"));
}

static void autogroup(void *arg)
{
	if (native() && access(AUTOGROUP, F_OK))
		return; /* a kernel without CONFIG_SCHED_AUTOGROUP */
	OK(setsid());   /* the value belongs to the whole session */
	while (put(AUTOGROUP, "7\n") < 0) {
		CHECK_EQ(errno, EAGAIN); /* Linux allows ordinary users ten changes a second */
		nap_ms(50);
	}
	CHECK_EXIT(child(new_session, NULL), 0);
	CHECK_ERR(put(AUTOGROUP, "20"), EINVAL);
	OK(setrlimit(RLIMIT_NICE, &(struct rlimit){0, 0}));
	if (become_ordinary())
		CHECK_ERR(put(AUTOGROUP, "-1"), EPERM);
	CHECK(has_nice(" nice 7\n"));
}

int main(void)
{
	void (*const tests[])(void *) = {comm, slack, filter, loginuid, autogroup};

	for (size_t i = 0; i < sizeof tests / sizeof *tests; i++)
		CHECK_EXIT(child(tests[i], NULL), 0);
	return guest_ok();
}

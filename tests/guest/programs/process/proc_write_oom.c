/* oom_score_adj, oom_adj and oom_score show one value. Children inherit it, and only privilege lowers the minimum. */
#include "proc_write.h"

#include <sched.h>

#define ADJ "/proc/self/oom_score_adj"
#define OLD "/proc/self/oom_adj"

static void values(void)
{
	char score[16];

	CHECK_EQ(put(ADJ, " 0x3e8 \n"), 8);
	CHECK(reads(ADJ, "1000\n") && reads(OLD, "15\n") && reads("/proc/thread-self/oom_score_adj", "1000\n"));
	slurp("/proc/self/oom_score", score, sizeof score);
	CHECK(strtol(score, NULL, 10) > 1300);
	CHECK_ERR(put(ADJ, "1001"), EINVAL);
	CHECK_ERR(put(ADJ, "-1001"), EINVAL);
	CHECK_ERR(put(ADJ, "9 9"), EINVAL);
	CHECK_ERR(put(ADJ, "\n"), EINVAL);
	CHECK_ERR(put(ADJ, "9999999999"), ERANGE);
	CHECK_ERR(put(OLD, "16"), EINVAL);
	CHECK_ERR(put(OLD, "-18"), EINVAL);
	CHECK_EQ(put(ADJ, "800             "), 12);
	check_inherited("oom_score_adj", "800");
	OK(put(OLD, "14"));
	CHECK(reads(ADJ, "823\n") && reads(OLD, "13\n"));
}

static int raises(void *arg)
{
	return put(ADJ, arg) < 0;
}

static void other_processes(void)
{
	static char stack[65536] __attribute__((aligned(16)));
	const pid_t pid = child(idle, NULL);

	OK(put(of(pid, "oom_score_adj"), "900"));
	CHECK(reads(of(pid, "oom_score_adj"), "900\n") && reads(ADJ, "823\n"));
	end_idle(pid);
	CHECK_EXIT(OK(clone(raises, stack + sizeof stack, CLONE_VM | CLONE_VFORK | SIGCHLD, "910")), 0);
	CHECK(reads(ADJ, "823\n"));
	CHECK_EXIT(OK(clone(raises, stack + sizeof stack, CLONE_VM | SIGCHLD, "920")), 0);
	CHECK(reads(ADJ, "920\n"));
}

static void lowers(void *arg)
{
	/* Root in a container may lack CAP_SYS_RESOURCE. */
	const bool root = !geteuid(), privileged = put(ADJ, "-1000") > 0;

	CHECK(native() || privileged == root);
	if (privileged) {
		CHECK(reads(OLD, "-17\n") && reads("/proc/self/oom_score", "0\n"));
		OK(put(ADJ, "500"));
	}
	if (!become_ordinary())
		return;
	OK(put(ADJ, "1000"));
	OK(put(ADJ, "999"));
	CHECK_ERR(put(OLD, "14"), EACCES);
	CHECK_ERR(put(ADJ, privileged ? "499" : "-1000"), EACCES);
	CHECK(reads(ADJ, "999\n"));
	if (root)
		CHECK_ERR(put(of(getppid(), "oom_score_adj"), "1000"), EACCES);
}

int main(void)
{
	values();
	other_processes();
	CHECK_EXIT(child(lowers, NULL), 0);
	return guest_ok();
}

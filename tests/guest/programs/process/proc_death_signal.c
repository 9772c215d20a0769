/* PR_SET_PDEATHSIG: the parent whose death it is about is the thread that made the process, not all of them. */
#include "guest.h"

#include <sys/mman.h>
#include <sys/prctl.h>

static void waits(void *arg)
{
	OK(prctl(PR_SET_PDEATHSIG, SIGUSR1));
	tell(*(int *)arg);
	sleep_forever();
}

static void *makes_one(void *arg)
{
	int p[2];

	OK(pipe(p));
	*(pid_t *)arg = child(waits, &p[1]);
	await(p[0]);
	return NULL;
}

static void parent(void *arg)
{
	makes_one(arg);
}

int main(void)
{
	pid_t *pid = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	int status;

	CHECK(pid != MAP_FAILED);
	join(thread(makes_one, pid));
	CHECK_EQ(waitpid(*pid, &status, 0), *pid);
	CHECK(WIFSIGNALED(status) && WTERMSIG(status) == SIGUSR1);

	makes_one(pid); /* this thread lives on */
	nap_ms(20);
	CHECK_EQ(waitpid(*pid, &status, WNOHANG), 0);
	OK(kill(*pid, SIGKILL));
	CHECK_EQ(waitpid(*pid, &status, 0), *pid);

	OK(prctl(PR_SET_CHILD_SUBREAPER, 1));
	CHECK_EQ(wait_status(child(parent, pid)), 0); /* a process of one thread */
	CHECK_EQ(waitpid(*pid, &status, 0), *pid);
	CHECK(WIFSIGNALED(status) && WTERMSIG(status) == SIGUSR1);
	return guest_ok();
}

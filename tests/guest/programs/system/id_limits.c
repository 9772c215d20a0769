/* getrlimit, setrlimit, prlimit: values are kept, inherited, checked; those of files, memory and stack act. */
#include "guest.h"

#include <sys/mman.h>
#include <sys/resource.h>

/* A MiB of stack each. */
static int deep(int n)
{
	volatile char b[1 << 20];

	b[0] = b[sizeof b - 1] = 1;
	return n ? b[0] + deep(n - 1) : 0;
}

int main(void)
{
	struct rlimit rl, old;

	for (int r = 0; r < RLIM_NLIMITS; r++) {
		OK(getrlimit(r, &rl));
		CHECK(rl.rlim_cur <= rl.rlim_max);
	}
	CHECK_ERR(getrlimit(99, &rl), EINVAL);
	rl = (struct rlimit){100, 200};
	OK(prlimit(0, RLIMIT_NOFILE, &rl, &old));
	CHECK(old.rlim_cur >= 200);
	OK(getrlimit(RLIMIT_NOFILE, &rl));
	CHECK(rl.rlim_cur == 100 && rl.rlim_max == 200);
	CHECK_EQ(sysconf(_SC_OPEN_MAX), 100);
	rl = (struct rlimit){201, 200};
	CHECK_ERR(setrlimit(RLIMIT_NOFILE, &rl), EINVAL);

	if (fork() == 0) {
		rl = (struct rlimit){1 << 28, RLIM_INFINITY};
		OK(setrlimit(RLIMIT_AS, &rl));
		CHECK(mmap(NULL, 1 << 29, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0) == MAP_FAILED);
		CHECK_EQ(errno, ENOMEM);
		rl = (struct rlimit){32 << 20, RLIM_INFINITY};
		OK(setrlimit(RLIMIT_STACK, &rl));
		CHECK_EQ(deep(20), 20);
		_exit(7);
	}
	int status;
	OK(wait(&status));
	CHECK(WIFEXITED(status) && WEXITSTATUS(status) == 7);

	workdir();
	signal(SIGXFSZ, SIG_IGN);
	rl = (struct rlimit){1000, 1000};
	OK(setrlimit(RLIMIT_FSIZE, &rl));
	static char buf[2000];
	int fd = file_with("f", "");
	CHECK_EQ(write(fd, buf, 2000), 1000);
	CHECK_ERR(write(fd, buf, 1), EFBIG);
	CHECK_ERR(ftruncate(fd, 1001), EFBIG);
	pid_t pid = OK(fork());
	if (pid == 0) {
		OK(getrlimit(RLIMIT_FSIZE, &rl));
		CHECK_EQ(rl.rlim_cur, 1000);
		signal(SIGXFSZ, SIG_DFL);
		OK(setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0}));
		OK(write(fd, buf, 1));
		_exit(1);
	}
	CHECK_KILLED(pid, SIGXFSZ);
	return guest_ok();
}

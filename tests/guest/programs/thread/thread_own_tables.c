/* Threads with descriptors and a current directory of their own: unshare, close_range, clone without CLONE_FILES and CLONE_FS. */
#include "guest.h"

#include <linux/close_range.h>
#include <sched.h>
#include <sys/syscall.h>

static int shared_fd, go[2], made_fd;
static char dirs[2][PATH_MAX];

static void check_dir(const char *want)
{
	char dir[PATH_MAX];

	CHECK(getcwd(dir, sizeof dir));
	CHECK(!strcmp(dir, want));
}

static void *apart(void *arg)
{
	int fd;

	OK(unshare(CLONE_FS | CLONE_FILES));
	OK(chdir(dirs[1]));
	umask(077);
	fd = OK(open("there", O_RDONLY));
	OK(close(shared_fd));
	/* Its children get what it has, and their programs are found from its directory. */
	pid_t pid = OK(fork());
	if (pid == 0) {
		check_dir(dirs[1]);
		CHECK_ERR(fcntl(shared_fd, F_GETFD), EBADF);
		OK(fcntl(fd, F_GETFD));
		execl("./there", "there", NULL);
		_exit(1);
	}
	CHECK_EXIT(pid, 7);
	return NULL;
}

static void *closes(void *arg)
{
	OK(syscall(SYS_close_range, shared_fd, shared_fd, CLOSE_RANGE_UNSHARE));
	CHECK_ERR(fcntl(shared_fd, F_GETFD), EBADF);
	return NULL;
}

static int raw_thread(void *arg)
{
	if (chdir(dirs[1]))
		_exit(1);
	made_fd = open("there", O_RDONLY);
	tell(go[1]);
	syscall(SYS_exit, 0);
	return 0;
}

static void *execs(void *arg)
{
	OK(unshare(CLONE_FS));
	OK(chdir(dirs[1]));
	execl("./there", "there", NULL);
	return NULL;
}

int main(void)
{
	static char stack[65536] __attribute__((aligned(16)));
	int fd;

	workdir();
	OK(mkdir("a", 0755));
	OK(mkdir("b", 0755));
	fd = file_with("b/there", "#!/bin/sh\n[ -e there ] && exit 7\n");
	OK(fchmod(fd, 0755));
	OK(close(fd));
	CHECK(realpath("a", dirs[0]) && realpath("b", dirs[1]));
	OK(chdir("a"));
	umask(022);
	OK(pipe(go));
	shared_fd = OK(open("/dev/null", O_RDONLY));

	join(thread(apart, NULL));
	join(thread(closes, NULL));
	OK(clone(raw_thread, stack + sizeof stack, CLONE_VM | CLONE_SIGHAND | CLONE_THREAD, NULL));
	await(go[0]);
	CHECK(made_fd > 0);
	CHECK_ERR(fcntl(made_fd, F_GETFD), EBADF);

	/* Nothing of that has reached this thread. */
	OK(fcntl(shared_fd, F_GETFD));
	check_dir(dirs[0]);
	CHECK_EQ(umask(022), 022);
	CHECK_ERR(open("there", O_RDONLY), ENOENT);

	pid_t pid = OK(fork());
	if (pid == 0) {
		thread(execs, NULL);
		sleep_forever();
	}
	CHECK_EXIT(pid, 7);
	OK(chdir(".."));
	return guest_ok();
}

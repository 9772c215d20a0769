/* A program that inherits a writable descriptor and closes it does not keep the file from being executed. */
#include "guest.h"

static void run_script(void *arg)
{
	execl("./script", "script", (char *)NULL);
	_exit(errno);
}

static void start_daemon(void *pipes)
{
	OK(dup2(((int *)pipes)[1], 1));
	execl("/proc/self/exe", "daemon", "x", (char *)NULL);
}

int main(int argc, char **argv)
{
	enum { INHERITED = 20 };
	int fd, ready[2];
	pid_t daemon;

	if (argc > 1) {
		OK(close(INHERITED));
		tell(1);
		sleep_forever();
	}
	workdir();
	fd = file_with("script", "#!/bin/sh\nexit 0\n");
	OK(fchmod(fd, 0755));
	OK(lseek(fd, 0, SEEK_END));
	OK(dup2(fd, INHERITED));
	OK(close(fd));
	OK(pipe(ready));
	daemon = child(start_daemon, ready);
	await(ready[0]);
	CHECK_EXIT(child(run_script, NULL), ETXTBSY);
	CHECK_EQ(write(INHERITED, "\n", 1), 1);
	OK(close(INHERITED));
	CHECK_EXIT(child(run_script, NULL), 0);
	OK(kill(daemon, SIGKILL));
	CHECK_KILLED(daemon, SIGKILL);
	return guest_ok();
}

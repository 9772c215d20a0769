/*
 * Computes for about as long as the watchdog lets it, and then makes a call that the supervisor sees in a ptrace stop.
 *
 * With -DSUPERVISOR a library for simrun's LD_PRELOAD: it loses the CPU when it has just found no thread stopped, as it may under
 * load. So the watchdog's interrupt finds the thread in that stop already.
 */
#include <fcntl.h>
#include <stdio.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

#ifdef SUPERVISOR
pid_t waitpid(pid_t pid, int *status, int options)
{
	struct timespec away = {.tv_nsec = 15000000};
	pid_t got = (pid_t)syscall(SYS_wait4, pid, status, options, NULL);

	while (pid == -1 && !got && nanosleep(&away, &away))
		;
	return got;
}
#else
static void compute(long millions)
{
	for (long i = 0; i < millions * 1000000; i++)
		__asm__ volatile("");
}

int main(int argc, char **argv)
{
	for (long n = 10; n < 100; n += n / 4) {
		int fd = dup(open(argv[0], O_RDONLY)); /* the real process gets it only when it is mapped */
		compute(n);
		if (mmap(NULL, 4096, PROT_READ, MAP_SHARED, fd, 0) == MAP_FAILED)
			return 1;
		compute(n);
		if (!syscall(SYS_fork))
			_exit(0);
		if (wait(NULL) < 0)
			return 1;
	}
	puts("ok");
	return 0;
}
#endif

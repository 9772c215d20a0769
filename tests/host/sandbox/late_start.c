/*
 * Preloaded into simrun: the clock by which it dates the start of a run is a second ahead of the clock of files.
 * Without this the gap is at most a tick, so a file of the sandbox would look older than the run only by chance.
 */
#include <dlfcn.h>
#include <stdarg.h>
#include <stdio.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

long syscall(long sysno, ...)
{
	static long (*next)(long, ...);
	long arg[6], rc;
	va_list ap;

	if (!next)
		next = (long (*)(long, ...))dlsym(RTLD_NEXT, "syscall");
	va_start(ap, sysno);
	for (int i = 0; i < 6; i++)
		arg[i] = va_arg(ap, long);
	va_end(ap);
	rc = next(sysno, arg[0], arg[1], arg[2], arg[3], arg[4], arg[5]);
	if (!rc && sysno == SYS_clock_gettime && (clockid_t)arg[0] == CLOCK_REALTIME) {
		((struct timespec *)arg[1])->tv_sec++;
		fputs("the clock is ahead\n", stderr);
	}
	return rc;
}

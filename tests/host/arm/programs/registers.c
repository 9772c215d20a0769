/* A syscall changes only x0, also where simrun replaces it, restarts it or uses a carrier, and across snapshots. */
#include "guest.h"

#include <linux/sched.h>
#include <sys/mman.h>
#include <sys/syscall.h>

#define CALL(nr, ...) checked(nr, (const long[6]){__VA_ARGS__})

static __thread long mark;

static long checked(long nr, const long arg[6])
{
	const long before[10] = {arg[0], arg[1], arg[2], arg[3], arg[4], arg[5], ~mark, mark, nr, mark + 9};
	long after[10];

	memcpy(after, before, sizeof after);
	__asm__ volatile(".irp n, 0, 1, 2, 3, 4, 5, 6, 7, 8\n ldr x\\n, [%0, #8 * \\n]\n .endr\n"
			 "ldr d20, [%0, #72]\n svc #0\n str d20, [%0, #72]\n"
			 ".irp n, 0, 1, 2, 3, 4, 5, 6, 7, 8\n str x\\n, [%0, #8 * \\n]\n .endr"
			 :
			 : "r"(after)
			 : "x0", "x1", "x2", "x3", "x4", "x5", "x6", "x7", "x8", "v20", "memory");
	for (int i = 1; i < 10; i++)
		CHECK_EQ(after[i], before[i]);
	CHECK_EQ(mark, before[7]);
	return after[0];
}

static void *work(void *own_mark)
{
	const int fd = (int)OK(open("/bin/sh", O_RDONLY));
	const char *const argv[] = {"/etc/passwd", NULL};

	mark = (long)own_mark;
	for (int round = 0; round < 3; round++) {
		const struct clone_args args = {.exit_signal = SIGCHLD};
		const long child = CALL(SYS_clone3, (long)&args, sizeof args);
		int status = -1;

		if (!child)
			_exit(0);
		CHECK(child > 0);
		CHECK_EQ(CALL(SYS_wait4, child, (long)&status), child);
		CHECK_EQ(status, 0);
		CHECK(CALL(SYS_mmap, 0, 4096, PROT_READ, MAP_PRIVATE, fd) > 0);
		CHECK_EQ(CALL(SYS_execve, (long)argv[0], (long)argv), -EACCES);
		CHECK_EQ(CALL(SYS_nanosleep, (long)&(struct timespec){.tv_nsec = 1000}), 0);
		CHECK_EQ(CALL(SYS_unshare, 0), 0); /* containers refuse it */
	}
	return NULL;
}

int main(void)
{
	pthread_t threads[2];

	PT(pthread_create(&threads[0], NULL, work, (void *)0x7007));
	PT(pthread_create(&threads[1], NULL, work, NULL));
	work((void *)0x7117);
	PT(pthread_join(threads[0], NULL));
	PT(pthread_join(threads[1], NULL));
	/* The carriers themselves. The kernel would return EINVAL. */
	CHECK_EQ(CALL(SYS_remap_file_pages, 0, 0, 1), -ENOSYS);
	CHECK_EQ(CALL(SYS_fanotify_mark, -1), -ENOSYS);
	return guest_ok();
}

/* RLIMIT_FSIZE on every path that makes a file longer, and the hard limits that root may raise. */
#include "guest.h"
#include "privilege.h"

#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/sendfile.h>

enum { LIMIT = 1 << 20, TWICE = 2 * LIMIT };

static volatile int signals;

static void count(int sig)
{
	signals++;
}

#define CHECK_TOO_BIG(call)                                                                                            \
	do {                                                                                                           \
		CHECK_ERR(call, EFBIG);                                                                                \
		CHECK_EQ(signals, 1);                                                                                  \
		signals = 0;                                                                                           \
	} while (0)

static void check_raising(void *arg)
{
	OK(setrlimit(RLIMIT_FSIZE, &(struct rlimit){0, 0}));
	/* The limit is for files on a disk. */
	CHECK_EQ(write(OK(open("/proc/self/comm", O_WRONLY)), "x", 1), 1);
	if (has_cap(CAP_SYS_RESOURCE))
		OK(setrlimit(RLIMIT_FSIZE, &(struct rlimit){LIMIT, LIMIT}));
	drop_root();
	CHECK_ERR(setrlimit(RLIMIT_FSIZE, &(struct rlimit){TWICE, TWICE}), EPERM);
}

static void dump_core(void *arg)
{
	OK(setrlimit(RLIMIT_CORE, &(struct rlimit){RLIM_INFINITY, RLIM_INFINITY}));
	abort();
}

int main(void)
{
	static char data[TWICE];
	off_t from = 0, to = 0;

	workdir();
	int big = file_with("big", "data"), fd = file_with("f", ""), mem = OK(memfd_create("m", 0));
	OK(ftruncate(big, TWICE + 1));
	on_signal(SIGXFSZ, count, 0);
	OK(setrlimit(RLIMIT_FSIZE, &(struct rlimit){LIMIT, LIMIT}));

	OK(truncate("big", TWICE)); /* shrinking is always allowed */
	OK(truncate("f", LIMIT));
	CHECK_TOO_BIG(truncate("f", LIMIT + 1));
	CHECK_TOO_BIG(ftruncate(fd, LIMIT + 1));
	CHECK_TOO_BIG(ftruncate(mem, LIMIT + 1));
	CHECK_TOO_BIG(fallocate(fd, 0, 0, LIMIT + 1));
	CHECK_TOO_BIG(fallocate(mem, FALLOC_FL_KEEP_SIZE, 0, LIMIT + 1));

	/* A transfer that begins below the limit is shortened without a signal. */
	CHECK_EQ(write(fd, data, TWICE), LIMIT);
	CHECK_EQ(copy_file_range(big, &from, fd, &to, TWICE, 0), LIMIT);
	CHECK_EQ(signals, 0);
	CHECK_TOO_BIG(write(fd, data, 1));
	CHECK_TOO_BIG(copy_file_range(big, &from, fd, &to, 1, 0));
	CHECK_TOO_BIG(sendfile(fd, big, &from, 1));
	CHECK_EXIT(child(check_raising, NULL), 0);
	if (!native()) { /* the host's core_pattern may send the file anywhere */
		struct stat st;
		CHECK_KILLED(child(dump_core, NULL), SIGABRT);
		OK(stat("core", &st));
		CHECK(st.st_size <= LIMIT);
	}
	return guest_ok();
}

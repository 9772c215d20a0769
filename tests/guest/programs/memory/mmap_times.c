/* A store through a shared mapping advances the file's mtime and ctime. A load does not. */
#include "guest.h"

#include <sys/mman.h>

static int64_t ns_of(struct timespec t)
{
	return t.tv_sec * NS_PER_S + t.tv_nsec;
}

/* Returns the mtime, and waits until a new one would differ from it. */
static int64_t mtime_then_wait(const char *path)
{
	struct stat st;

	OK(stat(path, &st));
	CHECK(ns_of(st.st_ctim) >= ns_of(st.st_mtim));
	nap_ms(25);
	return ns_of(st.st_mtim);
}

static volatile char *map(const char *path, size_t size)
{
	int fd = OK(open(path, O_RDWR));
	void *p = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

	CHECK(p != MAP_FAILED);
	OK(close(fd));
	return p;
}

static void check_msync(const char *path, size_t size)
{
	OK(ftruncate(file_with(path, "data"), (off_t)size));
	volatile char *p = map(path, size);
	int64_t before = mtime_then_wait(path);

	CHECK_EQ(p[0], 'd');
	CHECK_EQ(mtime_then_wait(path), before);
	p[size - 1] = 1;
	OK(msync((void *)p, size, MS_SYNC));
	int64_t synced = clock_ns(CLOCK_REALTIME);
	nap_ms(25);
	int64_t after = mtime_then_wait(path);
	CHECK(after > before && after <= synced);
	CHECK_EQ(mtime_then_wait(path), after);
	OK(munmap((void *)p, size));
}

static void store(void *arg)
{
	map("small", 1)[0]++;
}

int main(void)
{
	workdir();
	check_msync("small", 4096);
	check_msync("large", 4 << 20);

	/* make(1) must not take a linker's output for newer than what was built from it. */
	int64_t before = mtime_then_wait("small");
	CHECK_EXIT(child(store, NULL), 0);
	int64_t ended = clock_ns(CLOCK_REALTIME);
	nap_ms(25);
	int64_t after = mtime_then_wait("small");
	CHECK(after > before && after <= ended);

	store(NULL);
	CHECK(mtime_then_wait("small") > after);
	store(NULL);
	OK(utimensat(AT_FDCWD, "small", (struct timespec[]){{.tv_sec = 5}, {.tv_sec = 5}}, 0));
	CHECK_EQ(mtime_then_wait("small"), 5 * NS_PER_S);
	return guest_ok();
}

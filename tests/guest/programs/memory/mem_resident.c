/* The resident size follows the pages that a process writes and releases, wherever it is shown. */
#include "guest.h"

#include <sys/mman.h>
#include <sys/resource.h>

#define MIB ((long)1 << 20)
#define AREA (24 * MIB)
#define SLACK (6 * MIB)
#define NEAR(a, b) CHECK(labs((a) - (b)) < SLACK)

static char text[1 << 16];

static long kilobytes(const char *path, const char *name)
{
	slurp(path, text, sizeof text);
	CHECK(strstr(text, name));
	return strtol(strstr(text, name) + strlen(name), NULL, 10) * 1024;
}

static long pages(const char *path, int field)
{
	const char *at = text;

	slurp(path, text, sizeof text);
	while (--field)
		at = strchr(at, ' ') + 1;
	return strtol(at, NULL, 10) * PAGE;
}

static long resident(void)
{
	const long size = pages("/proc/self/statm", 2);

	NEAR(pages("/proc/self/stat", 24), size);
	NEAR(kilobytes("/proc/self/status", "\nVmRSS:"), size);
	NEAR(kilobytes("/proc/self/status", "\nRssAnon:"), size);
	NEAR(kilobytes("/proc/self/smaps_rollup", "\nRss:"), size);
	return size;
}

static long sum_of_smaps(void)
{
	long sum = 0;

	slurp("/proc/self/smaps", text, sizeof text);
	for (const char *at = text; (at = strstr(at, "\nRss:")); at++)
		sum += strtol(at + strlen("\nRss:"), NULL, 10) * 1024;
	return sum;
}

static long peak(int who)
{
	struct rusage usage;

	OK(getrusage(who, &usage));
	return usage.ru_maxrss * 1024;
}

static volatile char *map(long size)
{
	char *p = mmap(NULL, (size_t)size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	CHECK(p != MAP_FAILED);
	madvise(p, (size_t)size, MADV_HUGEPAGE);
	return p;
}

/* A page counts although it holds only zeros. */
static void *fill(volatile char *p, long size)
{
	for (long i = 0; i < size; i += PAGE)
		p[i] = 0;
	return (void *)(uintptr_t)p;
}

static void follows_use(void)
{
	const long before = resident();
	volatile char *p = map(AREA);
	void *area;

	for (long i = 0; i < AREA; i += PAGE)
		CHECK_EQ(p[i], 0);
	NEAR(resident(), before);
	area = fill(p, AREA);
	NEAR(resident(), before + AREA);
	NEAR(sum_of_smaps(), before + AREA);
	nap_ms(200);
	OK(madvise(area, AREA / 2, MADV_DONTNEED));
	NEAR(resident(), before + AREA / 2);
	OK(munmap(area, AREA));
	NEAR(resident(), before);
	NEAR(kilobytes("/proc/self/status", "\nVmHWM:"), before + AREA);
	NEAR(peak(RUSAGE_SELF), before + AREA);
}

static void frees_lazily(void)
{
	char *p = fill(map(AREA), AREA);
	void *shared = mmap(NULL, PAGE, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);

	p[0] = 1;
	OK(madvise(p, AREA, MADV_FREE));
	if (!native()) { /* Linux may take the pages */
		CHECK_EQ(p[0], 1);
		CHECK_EQ(kilobytes("/proc/self/smaps_rollup", "\nLazyFree:"), 0);
		CHECK(resident() > AREA);
	}
	CHECK_ERR(madvise(p + 1, PAGE, MADV_FREE), EINVAL);
	CHECK_ERR(madvise(shared, PAGE, MADV_FREE), EINVAL);
	OK(munmap(p, AREA));
	CHECK_ERR(madvise(p, PAGE, MADV_FREE), ENOMEM);
}

/* A process that has asked very often still sees growth within memory that it mapped long ago. */
static void asks_often(void)
{
	volatile char *p = map(AREA);
	const long before = resident();

	for (int i = 0; i < 40; i++)
		NEAR(pages("/proc/self/statm", 2), before);
	fill(p, AREA);
	nap_ms(200);
	NEAR(resident(), before + AREA);
	OK(munmap((void *)(uintptr_t)p, AREA));
}

static long size_after(int ms)
{
	nap_ms(ms);
	return pages("/proc/self/statm", 2);
}

/* A timer sees growth within a second, and any other question sees it at once. */
static void polls(bool stays_in_step)
{
	volatile char *p = map(AREA);
	const long before = size_after(100);

	for (int i = 0; i < 3; i++)
		NEAR(size_after(100), before);
	fill(p, AREA);
	if (!native())
		NEAR(size_after(100), before);
	for (int i = 0; stays_in_step && i < 8; i++)
		size_after(100);
	NEAR(size_after(stays_in_step ? 100 : 0), before + AREA);
	OK(munmap((void *)(uintptr_t)p, AREA));
	size_after(0);
}

static void grows(void *unmaps)
{
	void *p = fill(map(2 * AREA), 2 * AREA);

	if (unmaps)
		OK(munmap(p, 2 * AREA));
	else
		raise(SIGKILL);
}

static void thread_asks(void *unused)
{
	const long before = peak(RUSAGE_THREAD);

	(void)unused;
	CHECK(before > 0);
	fill(map(AREA), AREA);
	if (!native()) { /* it is not measured again so soon */
		CHECK_EQ(peak(RUSAGE_THREAD), before);
		NEAR(pages("/proc/thread-self/stat", 24), before);
	}
	nap_ms(100);
	NEAR(peak(RUSAGE_THREAD), before + AREA);
	fill(map(AREA), AREA);
	NEAR(peak(RUSAGE_SELF), before + 2 * AREA);
}

static void idles(void *unused)
{
	(void)unused;
}

static long peak_of_child(void (*run)(void *), void *argument)
{
	struct rusage usage;

	OK(wait4(child(run, argument), NULL, 0, &usage));
	return usage.ru_maxrss * 1024;
}

int main(void)
{
	long small;
	int status;

	follows_use();
	frees_lazily();
	asks_often();
	size_after(0);
	polls(true);
	polls(false);
	CHECK_EQ(peak(RUSAGE_CHILDREN), 0);
	small = peak_of_child(idles, NULL);
	CHECK(small > 0 && small < AREA / 2);
	NEAR(peak_of_child(grows, text), small + 2 * AREA);
	NEAR(peak_of_child(grows, NULL), small + 2 * AREA);
	NEAR(peak(RUSAGE_CHILDREN), small + 2 * AREA);
	OK(waitpid(child(thread_asks, NULL), &status, 0));
	CHECK_EQ(status, 0);
	return guest_ok();
}

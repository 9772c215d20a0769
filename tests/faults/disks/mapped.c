/*
 * Does drawn things to two files that are mapped shared, in every way in which a store could escape the simulator. It prints a
 * digest of what it could notice, and asks for its priority, at which it is to lose its power.
 */
#include <fcntl.h>
#include <stdio.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/random.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

enum { PAGE = 4096, PAGES = 640, SIZE = PAGES * PAGE, SLOTS = 3, RW = PROT_READ | PROT_WRITE };

/* Mappings lie at the same few addresses, so that one file comes where the other was. */
static struct slot {
	char *at;
	long first, pages; /* of the file; no pages: nothing is mapped */
	int fd;
} slot[SLOTS];
static int fds[2];
static unsigned long digest;

static long below(long n)
{
	return random() % n;
}

static void notice(const char *path)
{
	static unsigned char b[65536];
	int fd = open(path, O_RDONLY);

	for (ssize_t n; (n = read(fd, b, sizeof b)) > 0;)
		for (ssize_t i = 0; i < n; i++)
			digest = digest * 33 + b[i];
	close(fd);
}

static void store(char *at, long pages)
{
	long off = below(pages * PAGE), len = 1 + below(2 * PAGE);

	memset(at + off, (int)below(4), len < pages * PAGE - off ? len : pages * PAGE - off);
}

static void map(struct slot *s)
{
	munmap(s->at, SIZE);
	s->fd = fds[below(2)];
	s->first = below(2) ? 0 : below(PAGES);
	s->pages = below(2) ? PAGES - s->first : 1 + below(PAGES - s->first);
	if (mmap(s->at, s->pages * PAGE, RW, MAP_SHARED | MAP_FIXED, s->fd, s->first * PAGE) != s->at)
		abort();
}

static void steps(int n, int depth);

static void child(int depth)
{
	long seed = random();

	if (fork()) {
		if (below(2))
			wait(NULL);
		return;
	}
	srandom(seed);
	steps(below(20), depth + 1);
	if (!below(3))
		execl("/bin/true", "true", NULL);
	if (below(2))
		raise(SIGKILL);
	_exit(0);
}

/* More of the file is mapped for a moment, here or elsewhere. */
static void remap(struct slot *s)
{
	long len = s->pages * PAGE, all = (PAGES - s->first) * PAGE, how = below(3);
	char *far = slot[SLOTS - 1].at + 2 * SIZE, *p = mremap(s->at, how ? len : 0, all, how == 1 ? 0 : MREMAP_MAYMOVE | MREMAP_FIXED, far);

	digest += (unsigned long)p;
	if (p == MAP_FAILED)
		return;
	store(p, all / PAGE);
	if (!how)
		munmap(p, all);
	else if (mremap(p, all, len, how == 1 ? 0 : MREMAP_MAYMOVE | MREMAP_FIXED, s->at) != s->at)
		abort();
}

/* The file ends within this page for a moment, and something is stored behind its end. */
static void cut(struct slot *s, char *page, long off)
{
	while (wait(NULL) > 0) /* they would get SIGBUS */
		;
	digest += ftruncate(s->fd, off + 100);
	page[200]++;
	digest += below(2) ? ftruncate(s->fd, SIZE) : pwrite(s->fd, "e", 1, SIZE - 1);
}

static void rarely(struct slot *s, int depth)
{
	static const int advice[] = {MADV_DONTNEED, MADV_DONTNEED, MADV_REMOVE, 21 /* PAGEOUT */, 23 /* POPULATE_WRITE */};
	long k = below(s->pages), off = (s->first + k) * PAGE, len = (1 + below(s->pages - k)) * PAGE;
	char *page = s->at + k * PAGE;

	switch (below(13)) {
	case 0:
		map(s);
		break;
	case 1:
		s->pages = below(2) ? k : 0;
		munmap(s->at + s->pages * PAGE, SIZE);
		break;
	case 2:
		if (depth < 1)
			child(depth);
		break;
	case 3:
		remap(s);
		break;
	case 4:
		digest += madvise(page, len, advice[below(5)]);
		digest += *(volatile char *)page;
		break;
	case 5:
		digest += madvise(s->at, s->pages * PAGE, MADV_DONTNEED);
		break;
	case 6:
		mprotect(page, len, PROT_READ);
		msync(page, PAGE, MS_SYNC);
		mprotect(page, len, RW);
		store(page, len / PAGE);
		break;
	case 7:
		digest += getrandom(page, 16, 0) + pread(fds[below(2)], s->at, 100, below(SIZE));
		break;
	case 8:
		digest += fallocate(s->fd, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, off + below(PAGE), len);
		break;
	case 9:
		if (!depth)
			cut(s, page, off);
		break;
	case 10:
		if (!below(4)) /* neighbours that the kernel may join */
			mmap(page, len, RW, MAP_SHARED | MAP_FIXED, s->fd, off);
		break;
	case 11:
		for (long i = 0; i < s->pages; i += 2) /* more pieces than one scan tells of */
			s->at[i * PAGE]++;
		break;
	default:
		notice("/proc/self/maps");
	}
}

static void steps(int n, int depth)
{
	while (n--) {
		struct slot *s = &slot[below(SLOTS)];
		if (!s->pages)
			map(s);
		store(s->at, s->pages);
		if (below(2))
			rarely(s, depth);
		/* Both make the simulator look, and leave most of what it finds to be lost. */
		if (below(2))
			digest += pwrite(fds[below(2)], "w", 1, below(SIZE));
		else if (below(2))
			digest += msync(s->at, PAGE, MS_SYNC);
	}
}

int main(void)
{
	static const char *const names[] = {"mapped.db", "/dev/shm/mapped.db"}; /* with overlayfs and without */
	unsigned seed;
	int again = !access(names[0], F_OK);

	if (getrandom(&seed, sizeof seed, 0) < 0)
		return 1;
	srandom(seed);
	for (int i = 0; i < 2; i++) {
		fds[i] = open(names[i], O_RDWR | O_CREAT, 0600);
		notice(names[i]);
		if (ftruncate(fds[i], SIZE))
			return 1;
	}
	sync();
	for (int i = 0; i < SLOTS; i++)
		slot[i].at = (char *)0x200000000000 + i * (8L << 20);
	steps(again ? 50 : 400, 0);
	while (wait(NULL) > 0)
		;
	dprintf(1, "%lx\n", digest);
	return !again && getpriority(PRIO_PROCESS, 0);
}

/*
 * history SEED: a small tree that is durable, a few drawn changes to it, some of them made durable, and then the moment at which
 * power goes. Started again it shows what is left. native.sh does so on the kernel's file systems and in a simulation, and compares.
 * Left out is what docs/reference/linux.md names, or what depends on when the kernel writes back: closing a file that was truncated to
 * nothing, holes in parts of pages, allocation inside of a file, durable ranges of a file that is dirty elsewhere.
 */
#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PAGE = 4096 };

static const char *const files[] = {"A/foo", "A/bar", "B/foo", "B/bar", "foo", "bar"};
static const char *const dirs[] = {".", "A", "B", "C"};
static uint64_t state;
static int talks;

static unsigned draw(unsigned n)
{
	state = state * 6364136223846793005u + 1442695040888963407u;
	return (unsigned)((state >> 33) % n);
}

#define PICK(v) (v)[draw(sizeof(v) / sizeof *(v))]

/* Some of it cannot be done, as a file that is not there cannot be written: natively and in a simulation alike. */
#define DO(call)                                                                                                       \
	do {                                                                                                           \
		long rc_ = (long)(call);                                                                               \
		if (talks)                                                                                             \
			fprintf(stderr, "%s: %s\n", #call, rc_ < 0 ? strerror(errno) : "done");                        \
	} while (0)

static void show(const char *dir)
{
	struct dirent **v;
	int n = scandir(dir, &v, NULL, alphasort);

	for (int i = 0; i < n; i++) {
		static unsigned char b[1 << 16];
		char path[600];
		struct stat st;
		long len;
		int fd;
		snprintf(path, sizeof path, "%s/%s", dir, v[i]->d_name);
		if (v[i]->d_name[0] == '.' || !strcmp(v[i]->d_name, "ready") || lstat(path, &st) < 0)
			continue;
		printf(" %s", path + 2);
		if (S_ISDIR(st.st_mode)) {
			putchar('/');
			show(path);
			continue;
		}
		printf("(%d)=", (int)st.st_nlink);
		fd = open(path, O_RDONLY);
		len = read(fd, b, sizeof b);
		close(fd);
		for (long a = 0, e; a < len; a = e) {
			for (e = a; e < len && b[e] == b[a]; e++)
				;
			printf("%c%ld,", b[a] ? b[a] : '0', e - a);
		}
	}
}

static void store(const char *file)
{
	int fd = open(file, O_RDWR);
	char *p = mmap(NULL, 2 * PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
	struct stat st;

	if (p != MAP_FAILED && !fstat(fd, &st) && st.st_size > PAGE + 1)
		p[PAGE + 1] = 'Z';
	close(fd);
}

static void sync_one(const char *path, int flags, int (*how)(int))
{
	int fd = open(path, flags);

	if (talks)
		fprintf(stderr, "%s: ", path);
	DO(how(fd));
	close(fd);
}

static void change(char letter)
{
	static const int offs[] = {0, 100, PAGE, 5000, 2 * PAGE}, lens[] = {1, 10, PAGE, 6000};
	static char b[6000];
	const char *file = PICK(files), *other = PICK(files);
	int off = PICK(offs), len = PICK(lens), kind = (int)draw(22), fd = open(file, O_RDWR | (kind < 5 ? O_CREAT : 0), 0644);

	memset(b, letter, sizeof b);
	if (talks)
		fprintf(stderr, "%c %s %s %d+%d: ", letter, file, other, off, len);
	if (kind < 3)
		DO(pwrite(fd, b, (size_t)len, off));
	else if (kind < 5)
		DO(pwrite(fd, b, (size_t)len, lseek(fd, 0, SEEK_END)));
	else if (kind == 5)
		DO(ftruncate(fd, off));
	else if (kind == 6)
		DO(fallocate(fd, 0, lseek(fd, 0, SEEK_END), len));
	else if (kind == 7)
		DO(fallocate(fd, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, off / PAGE * PAGE, 2 * PAGE));
	else if (kind == 8)
		DO(fallocate(fd, FALLOC_FL_ZERO_RANGE, off / PAGE * PAGE, 2 * PAGE));
	else if (kind == 9)
		DO(fallocate(fd, len & 1 ? FALLOC_FL_COLLAPSE_RANGE : FALLOC_FL_INSERT_RANGE, 0, PAGE));
	else if (kind == 10)
		DO(link(file, other));
	else if (kind == 11)
		DO(unlink(file));
	else if (kind < 14)
		DO(rename(file, other));
	else if (kind == 14)
		DO(mkdir("C", 0755));
	else if (kind == 15)
		DO(rename(off ? "A" : "C", "D"));
	else if (kind < 18)
		sync_one(file, O_RDWR, kind == 16 ? fsync : fdatasync);
	else if (kind < 20)
		sync_one(PICK(dirs), O_RDONLY, fsync);
	else if (kind == 20)
		sync_one(".", O_RDONLY, syncfs);
	else
		store(file);
	close(fd);
}

int main(int argc, char **argv)
{
	unsigned n;

	if (argc < 2)
		return 2;
	if (!access("ready", F_OK)) {
		printf("left:");
		show(".");
		putchar('\n');
		return 0;
	}
	state = strtoull(argv[1], NULL, 10) * 7919;
	mkdir("A", 0755);
	mkdir("B", 0755);
	for (int i = 0; i < 2; i++) {
		static char b[9000];
		int fd = open(i ? "B/bar" : "A/foo", O_CREAT | O_WRONLY, 0644);
		memset(b, i ? 'y' : 'x', sizeof b);
		DO(write(fd, b, i ? 9000 : 5000));
		close(fd);
	}
	close(open("ready", O_CREAT | O_WRONLY, 0644));
	sync_one(".", O_RDONLY, syncfs);
	talks = getenv("TALK") != NULL;
	n = 3 + draw(7);
	for (unsigned i = 0; i < n; i++)
		change((char)('a' + i));
	sync_one(PICK(files), O_RDWR, fsync);
	if (getenv("STOP"))
		raise(SIGSTOP);
	else
		getpriority(PRIO_PROCESS, 0);
	return 0;
}

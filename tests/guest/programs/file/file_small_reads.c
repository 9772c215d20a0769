/* Small reads one after the other, and what others do to the file meanwhile: each read shows the file as it is. */
#include "guest.h"

#include <fcntl.h>
#include <sys/mman.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

enum { SIZE = 10000 };
static int rd, wr;

/* Two reads before, so that what comes next goes on from there. */
static void warm(void)
{
	char b[64];

	CHECK_EQ(pread(rd, b, sizeof b, 0), 64);
	CHECK_EQ(pread(rd, b, sizeof b, 64), 64);
}

static char at(off_t pos)
{
	char c = 0;

	return pread(rd, &c, 1, pos) == 1 ? c : 0;
}

static void fill(void)
{
	char b[SIZE];

	for (int i = 0; i < SIZE; i++)
		b[i] = (char)('a' + i % 26);
	CHECK_EQ(pwrite(wr, b, SIZE, 0), SIZE);
	CHECK_EQ(ftruncate(wr, SIZE), 0);
}

static void sequential(void)
{
	char b[7];
	int at = 0;
	ssize_t n;

	CHECK_EQ(lseek(rd, 0, SEEK_SET), 0);
	while ((n = read(rd, b, sizeof b)) > 0)
		for (int i = 0; i < n; i++, at++)
			CHECK_EQ(b[i], 'a' + at % 26);
	CHECK_EQ(n, 0);
	CHECK_EQ(at, SIZE);
	/* At the end: nothing yet; then what was appended. */
	CHECK_EQ(pwrite(wr, "!", 1, SIZE), 1);
	CHECK_EQ(read(rd, b, sizeof b), 1);
	CHECK_EQ(b[0], '!');
	CHECK_EQ(read(rd, b, sizeof b), 0);
}

static void backwards(void)
{
	for (int i = SIZE - 1; i >= 0; i -= 33)
		CHECK_EQ(at(i), 'a' + i % 26);
}

static void written(void)
{
	pid_t pid;

	warm();
	CHECK_EQ(pwrite(wr, "X", 1, 100), 1);
	CHECK_EQ(at(100), 'X');
	CHECK_EQ(lseek(wr, 101, SEEK_SET), 101);
	CHECK_EQ(write(wr, "Y", 1), 1);
	CHECK_EQ(at(101), 'Y');
	pid = fork();
	if (!pid)
		_exit(pwrite(wr, "Z", 1, 102) != 1);
	CHECK_EQ(waitpid(pid, NULL, 0), pid);
	CHECK_EQ(at(102), 'Z');
}

static void cut(void)
{
	char b[64];

	warm();
	CHECK_EQ(ftruncate(wr, 90), 0);
	CHECK_EQ(pread(rd, b, sizeof b, 64), 26);
	CHECK_EQ(ftruncate(wr, 200), 0);
	CHECK_EQ(pread(rd, b, sizeof b, 64), 64);
	CHECK_EQ(b[26], 0);
	warm();
	CHECK_EQ(truncate("f", 10), 0);
	CHECK_EQ(pread(rd, b, sizeof b, 8), 2);
	close(open("f", O_WRONLY | O_TRUNC));
	CHECK_EQ(pread(rd, b, sizeof b, 8), 0);
}

static void copied(void)
{
	int other = open("g", O_RDWR | O_CREAT | O_TRUNC, 0600);
	loff_t from = 0, to = 70;
	char b[64];

	memset(b, '#', sizeof b);
	CHECK_EQ(write(other, b, sizeof b), 64);
	warm();
	CHECK_EQ(copy_file_range(other, &from, wr, &to, 4, 0), 4);
	CHECK_EQ(at(70), '#');
	CHECK_EQ(at(74), 'a' + 74 % 26);
	CHECK_EQ(lseek(wr, 80, SEEK_SET), 80);
	from = 0;
	CHECK_EQ(sendfile(wr, other, &from, 4), 4);
	CHECK_EQ(at(80), '#');
	warm();
	if (!fallocate(wr, FALLOC_FL_PUNCH_HOLE | FALLOC_FL_KEEP_SIZE, 0, 4096))
		CHECK_EQ(at(80), 0);
	close(other);
}

static void mapped(void)
{
	char *p = mmap(NULL, SIZE, PROT_READ | PROT_WRITE, MAP_SHARED, wr, 0);

	CHECK(p != MAP_FAILED);
	warm();
	CHECK_EQ(at(110), 'a' + 110 % 26);
	p[110] = '%';
	CHECK_EQ(at(110), '%');
	p[111] = '&';
	CHECK_EQ(at(111), '&');
	CHECK_EQ(munmap(p, SIZE), 0);
}

int main(void)
{
	workdir();
	wr = open("f", O_RDWR | O_CREAT | O_TRUNC, 0600);
	rd = open("f", O_RDONLY);
	CHECK(wr >= 0 && rd >= 0);
	fill();
	sequential();
	fill();
	backwards();
	written();
	fill();
	cut();
	fill();
	copied();
	fill();
	mapped();
	return guest_ok();
}

/* Holes take no blocks, fallocate(2) allocates and frees them, and shifting a range keeps them. */
#include "guest.h"

#include <linux/magic.h>
#include <sys/vfs.h>

#define BLOCK ((off_t)4096)
#define FAR (65536 * BLOCK)

static int writer, reader;

/* ext4 may add a block for its extent tree. */
static void check_blocks(long blocks)
{
	struct stat st;

	OK(fstat(reader, &st));
	if (!native() || st.st_blocks / 8 != blocks + 1)
		CHECK_EQ(st.st_blocks / 8, blocks);
}

static void check_byte(off_t at, char expected)
{
	char got;

	CHECK_EQ(pread(reader, &got, 1, at), 1);
	CHECK_EQ(got, expected);
}

int main(void)
{
	struct statfs fs;

	workdir();
	writer = OK(open("f", O_WRONLY | O_CREAT, 0600));
	reader = OK(open("f", O_RDONLY));
	OK(fstatfs(reader, &fs));
	if (fs.f_type != EXT4_SUPER_MAGIC || fs.f_bsize != BLOCK)
		guest_skip("/tmp is not ext4");
	OK(ftruncate(writer, FAR));
	check_blocks(0);
	OK(pwrite(writer, "ab", 2, 2 * BLOCK - 1));
	OK(pwrite(writer, "z", 1, 2 * FAR));
	check_blocks(3);

	OK(fallocate(writer, FALLOC_FL_INSERT_RANGE, 2 * BLOCK, 3 * BLOCK));
	check_blocks(3);
	check_byte(2 * BLOCK - 1, 'a');
	check_byte(2 * BLOCK, 0);
	check_byte(5 * BLOCK, 'b');
	check_byte(2 * FAR + 3 * BLOCK, 'z');
	CHECK_EQ(lseek(reader, 6 * BLOCK, SEEK_DATA), 2 * FAR + 3 * BLOCK);
	OK(fallocate(writer, FALLOC_FL_COLLAPSE_RANGE, 0, 2 * BLOCK));
	check_blocks(2);
	check_byte(2 * BLOCK - 1, 0);
	check_byte(5 * BLOCK, 0);
	check_byte(3 * BLOCK, 'b');
	CHECK_EQ(lseek(reader, 0, SEEK_DATA), 3 * BLOCK);
	CHECK_EQ(lseek(reader, 0, SEEK_END), 2 * FAR + BLOCK + 1);

	OK(ftruncate(writer, 4 * BLOCK));
	check_blocks(1);
	OK(fallocate(writer, 0, 0, 8 * BLOCK));
	check_blocks(8);
	OK(fallocate(writer, FALLOC_FL_KEEP_SIZE, 10 * BLOCK, 4 * BLOCK));
	check_blocks(12);
	OK(fallocate(writer, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE, 1, 5 * BLOCK));
	check_blocks(8);
	OK(fallocate(writer, FALLOC_FL_ZERO_RANGE, BLOCK, 2 * BLOCK));
	check_blocks(10);
	OK(open("f", O_WRONLY | O_TRUNC));
	check_blocks(0);
	return guest_ok();
}

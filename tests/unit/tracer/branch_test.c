/* The files of a snapshot: saved contents, and a tree that is restored whatever a run has done to it. */
#include "base/remove_tree.h"
#include "base/whole_file.h"
#include "tracer/snapshot/state.h"
#include "tracer/sandbox/mount_table.h"
#include "tracer/sandbox/parts.h"

#include <fcntl.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

#include <cmocka.h>

enum { PAGE = 4096, FAR = 1 << 20 };

/* A tmpfs, as in the sandbox: it has holes, and does not reuse inode numbers. */
static char directory[] = "/dev/shm/branch-test-XXXXXX";

/* Snapshots are never freed. */
static struct store store;
static struct tree tree;

static int setup(void **state)
{
	sandbox.proc = open("/proc", O_PATH | O_CLOEXEC);
	return mkdtemp(directory) ? chdir(directory) : -1;
}

static int teardown(void **state)
{
	return remove_tree_at(AT_FDCWD, directory);
}

/* ---- contents ---- */

static void put(int fd, off_t at, const char *text)
{
	assert_int_equal(pwrite(fd, text, strlen(text), at), strlen(text));
}

static void expect_at(int fd, off_t at, const char *text)
{
	char found[16] = "";

	assert_int_equal(pread(fd, found, strlen(text), at), strlen(text));
	assert_string_equal(found, text);
}

static void test_holes_come_back(void **state)
{
	const int fd = memfd_create("file", MFD_CLOEXEC);
	struct contents saved = {0};
	off_t hole, data;

	put(fd, 0, "head");
	put(fd, FAR, "tail");
	hole = lseek(fd, 0, SEEK_HOLE);
	data = lseek(fd, hole, SEEK_DATA);
	assert_int_equal(contents_save(&saved, &store, fd, 0, NULL), 0);
	put(fd, 0, "HEAD");
	put(fd, FAR / 2, "in the hole");
	put(fd, (off_t)2 * FAR, "beyond the end");
	assert_int_equal(contents_restore(&saved, fd), 0);
	assert_int_equal(lseek(fd, 0, SEEK_END), FAR + 4);
	assert_int_equal(lseek(fd, 0, SEEK_HOLE), hole);
	assert_int_equal(lseek(fd, hole, SEEK_DATA), data);
	expect_at(fd, 0, "head");

	assert_int_equal(ftruncate(fd, 0), 0);
	assert_int_equal(contents_restore(&saved, fd), 0);
	expect_at(fd, FAR, "tail");
	buf_clear(&saved.extents);
	close(fd);
}

static void test_written_zeros_are_no_hole(void **state)
{
	static const char zeros[PAGE];
	const int fd = memfd_create("file", MFD_CLOEXEC);
	const uint64_t used = store.used;
	struct contents saved = {0};

	assert_int_equal(write(fd, zeros, sizeof zeros), sizeof zeros);
	assert_int_equal(contents_save(&saved, &store, fd, 0, NULL), 0);
	assert_int_equal(store.used, used);
	assert_int_equal(ftruncate(fd, 0), 0);
	assert_int_equal(contents_restore(&saved, fd), 0);
	assert_int_equal(lseek(fd, 0, SEEK_HOLE), PAGE);
	buf_clear(&saved.extents);
	close(fd);
}

static void test_unchanged_bytes_are_shared(void **state)
{
	const int fd = memfd_create("file", MFD_CLOEXEC);
	struct contents first = {0}, second = {0};
	uint64_t used;

	put(fd, 0, "head");
	put(fd, (off_t)4 * FAR, "tail");
	assert_int_equal(contents_save(&first, &store, fd, 0, NULL), 0);
	used = store.used;
	put(fd, (off_t)4 * FAR, "TAIL");
	assert_int_equal(contents_save(&second, &store, fd, 0, &first), 0);
	assert_int_equal(store.used - used, 4);
	assert_int_equal(contents_restore(&first, fd), 0);
	expect_at(fd, (off_t)4 * FAR, "tail");
	buf_clear(&first.extents);
	buf_clear(&second.extents);
	close(fd);
}

static void test_end_of_a_stream(void **state)
{
	const int from = memfd_create("from", MFD_CLOEXEC), to = memfd_create("to", MFD_CLOEXEC);
	struct contents saved = {0};

	put(from, 0, "before, since");
	assert_int_equal(contents_save(&saved, &store, from, 8, NULL), 0);
	assert_int_equal(contents_append(&saved, to), 0);
	assert_int_equal(lseek(to, 0, SEEK_END), 5);
	expect_at(to, 0, "since");
	buf_clear(&saved.extents);
	close(from);
	close(to);
}

/* ---- a tree ---- */

static void write_file(const char *path, const char *text)
{
	assert_int_equal(whole_file_write(AT_FDCWD, path, O_CREAT | O_TRUNC, 0600, text, strlen(text)), 0);
}

static struct stat stat_of(const char *path)
{
	struct stat st;

	assert_int_equal(lstat(path, &st), 0);
	return st;
}

static void expect_saved_tree(const struct stat *saved)
{
	const struct stat now = stat_of("d/log");
	const int fd = open("link", O_RDONLY | O_CLOEXEC);

	expect_at(fd, 0, "saved");
	close(fd);
	assert_true(now.st_size == saved->st_size && now.st_mode == saved->st_mode && now.st_nlink == 2);
	assert_memory_equal(&now.st_mtim, &saved->st_mtim, sizeof now.st_mtim);
	assert_int_equal(stat_of("twin").st_ino, now.st_ino);
	assert_true(S_ISLNK(stat_of("link").st_mode));
	assert_int_equal(access("new", F_OK), -1);
}

/* A walk expects /proc as its current directory, as after elevation_begin(). */
static void begin_walk(struct tree_walk *w)
{
	assert_int_equal(fchdir(sandbox.proc), 0);
	tree_walk_begin(w);
}

static void end_walk(const struct tree_walk *w, int rc)
{
	assert_string_equal(w->e->msg, "");
	assert_int_equal(rc, 0);
	assert_int_equal(chdir(directory), 0);
}

static void test_tree_comes_back(void **state)
{
	struct mount_entry mount = {
		.id = mount_id_at(AT_FDCWD, directory), .dev = stat_of(".").st_dev, .path = directory};
	struct err e = {0};
	struct tree_walk w = {.tree = &tree, .store = &store, .e = &e};
	struct stat saved;

	assert_int_equal(mkdir("d", 0700), 0);
	write_file("d/log", "saved");
	assert_true(!link("d/log", "twin") && !symlink("d/log", "link"));
	saved = stat_of("d/log");
	map_put(&sandbox.own_devices, mount.dev, &tree);
	begin_walk(&w);
	end_walk(&w, tree_save_mount(&w, &mount));

	/* One branch changes files in place. */
	write_file("twin", "changed by a branch");
	assert_true(!chmod("twin", 0700) && !mkdir("new", 0700));
	write_file("new/file", "x");
	begin_walk(&w);
	end_walk(&w, tree_restore(&w));
	expect_saved_tree(&saved);

	/* The next one replaces each with a file of another type. */
	assert_true(!rename("d", "new") && !unlink("twin") && !unlink("link") && !mkdir("link", 0700));
	write_file("d", "no directory");
	begin_walk(&w);
	end_walk(&w, tree_restore(&w));
	expect_saved_tree(&saved);
	buf_clear(&w.path);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_holes_come_back),
		cmocka_unit_test(test_written_zeros_are_no_hole),
		cmocka_unit_test(test_unchanged_bytes_are_shared),
		cmocka_unit_test(test_end_of_a_stream),
		cmocka_unit_test(test_tree_comes_back),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}

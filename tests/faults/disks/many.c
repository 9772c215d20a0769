/*
 * A store with many files: many ACTION COUNT
 *
 * The first start makes COUNT files durable, ten in each directory, and then changes all of them without a sync. It
 * calls getpriority(), where the tests cut the power. Every start ends by printing how many files are in each state.
 */
#include <err.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <unistd.h>

enum { PER_DIRECTORY = 10, TEXT = 16, PATH = 64 };

static const char *action;

static int is(const char *name)
{
	return !strcmp(action, name);
}

static void must(long result, const char *what)
{
	if (result < 0)
		err(1, "%s", what);
}

/* Returns the path of a directory, or of its file `i` with this suffix. Two results are valid at a time. */
static const char *path_of(const char *directory, int i, const char *suffix)
{
	static char paths[2][PATH];
	static int last;
	char *path = paths[last ^= 1];
	const int length = snprintf(path, PATH, "data/%s%d", directory, i / PER_DIRECTORY);

	if (suffix)
		snprintf(path + length, PATH - (size_t)length, "/%d%s", i, suffix);
	return path;
}

static void put(const char *path, const char *state, int i)
{
	const int fd = open(path, O_RDWR | O_CREAT, 0640);
	char text[TEXT] = "";

	must(fd, path);
	snprintf(text, sizeof text, "%s %d", state, i);
	if (is("map") && !strcmp(state, "new")) {
		char *map = mmap(NULL, TEXT, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);

		must(map == MAP_FAILED ? -1 : 0, "mmap");
		memcpy(map, text, TEXT);
		munmap(map, TEXT);
	} else {
		must(write(fd, text, TEXT), path);
	}
	close(fd);
}

static void change(int i)
{
	const int ends_directory = i % PER_DIRECTORY == PER_DIRECTORY - 1;

	put(path_of("d", i, is("replace") ? ".tmp" : ""), "new", i);
	if (is("replace"))
		must(rename(path_of("d", i, ".tmp"), path_of("d", i, "")), "rename");
	if (is("link"))
		must(link(path_of("d", i, ""), path_of("d", i, ".moved")), "link");
	if (is("link") || is("remove") || is("map"))
		must(unlink(path_of("d", i, "")), "unlink");
	if (is("remove") && ends_directory)
		must(rmdir(path_of("d", i, NULL)), "rmdir");
	if (is("move") && ends_directory)
		must(rename(path_of("d", i, NULL), path_of("e", i, NULL)), "rename");
}

/* Returns whether the file exists, and has this state and its own number and mode. */
static int has(const char *path, const char *state, int i)
{
	char text[TEXT] = "", wanted[TEXT] = "";
	const int fd = open(path, O_RDONLY);
	struct stat st;
	int is_whole;

	if (fd < 0)
		return 0;
	is_whole = !fstat(fd, &st) && (st.st_mode & 0777) == 0640 && read(fd, text, TEXT) == TEXT;
	close(fd);
	snprintf(wanted, sizeof wanted, "%s %d", state, i);
	return is_whole && !memcmp(text, wanted, TEXT);
}

int main(int argc, char **argv)
{
	const int count = argc == 3 ? (int)strtol(argv[2], NULL, 10) : 0;
	int old = 0, new = 0, moved = 0;

	if (!count)
		errx(2, "usage: many create|overwrite|replace|link|remove|map|move COUNT");
	action = argv[1];
	umask(022);
	if (!mkdir("data", 0755)) {
		for (int i = 0; i < count; i++) {
			if (i % PER_DIRECTORY == 0)
				must(mkdir(path_of("d", i, NULL), 0755), "mkdir");
			if (!is("create"))
				put(path_of("d", i, ""), "old", i);
		}
		must(syncfs(open("data", O_RDONLY)), "syncfs");
		for (int i = 0; i < count; i++)
			change(i);
		getpriority(PRIO_PROCESS, 0);
	}
	for (int i = 0; i < count; i++) {
		old += has(path_of("d", i, ""), "old", i);
		new += has(path_of("d", i, ""), "new", i);
		if (is("link") || is("move"))
			moved += has(is("link") ? path_of("d", i, ".moved") : path_of("e", i, ""), "new", i);
	}
	printf("%d old, %d new, %d moved\n", old, new, moved);
	return 0;
}

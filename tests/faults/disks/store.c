/*
 * A tiny store with one durability bug, for explain.sh. "store BUG" changes files, prints a line and waits for a
 * power loss. The driver then creates `acknowledged`. After its restart the store creates `wrong` if a check fails.
 */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

enum { RECORD = 2000 };

static void must(int ok)
{
	if (!ok)
		exit(3);
}

static void sync_path(const char *path)
{
	const int fd = open(path, O_RDONLY);

	must(fd >= 0 && fsync(fd) == 0 && close(fd) == 0);
}

static int open_file(const char *path)
{
	const int fd = open(path, O_RDWR | O_CREAT, 0644);

	must(fd >= 0);
	return fd;
}

static void put(int fd, char letter)
{
	char record[RECORD];

	memset(record, letter, sizeof record);
	must(write(fd, record, sizeof record) == RECORD);
}

/* An empty file whose name is durable. */
static int durable_file(const char *path)
{
	const int fd = open_file(path);

	sync_path("data");
	return fd;
}

static int count(const char *path, char letter)
{
	FILE *file = fopen(path, "r");
	int n = 0;

	for (int c; file && (c = getc(file)) != EOF;)
		n += c == letter;
	if (file)
		fclose(file);
	return n;
}

static long size_of(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 ? (long)st.st_size : -1;
}

/* Each function makes its change, or else returns whether the files are as they must be. */

static int new_name(int change)
{
	if (change) {
		open_file("data/scratch");
		must(fsync(open_file("data/00002.mem")) == 0);
		open_file("data/other");
	}
	return size_of("data/00002.mem") == 0;
}

static int new_directory(int change)
{
	if (change)
		must(mkdir("data/7", 0755) == 0);
	return size_of("data/7") >= 0;
}

static int append(int change)
{
	const int fd = change ? durable_file("data/000001.vlog") : -1;

	for (const char *letter = "abcdef"; change && *letter; letter++)
		put(fd, *letter);
	return count("data/000001.vlog", 'd') > 0;
}

static int no_sync(int change)
{
	if (change)
		put(open_file("data/log"), 'a');
	return count("data/log", 'a') == RECORD;
}

static int new_size(int change)
{
	if (change)
		must(ftruncate(durable_file("data/table"), RECORD) == 0);
	return size_of("data/table") == RECORD;
}

static int replace(int change)
{
	if (change) {
		const int fd = open_file("data/state.new");

		put(fd, 'a');
		must(fsync(fd) == 0);
		sync_path("data");
		must(rename("data/state.new", "data/state") == 0);
	}
	return count("data/state", 'a') == RECORD;
}

static int removal(int change)
{
	if (change) {
		durable_file("data/lock");
		must(unlink("data/lock") == 0);
	}
	return size_of("data/lock") < 0;
}

static int mapped(int change)
{
	if (change) {
		const int fd = durable_file("data/map");
		char *bytes;

		put(fd, 'a');
		must(fsync(fd) == 0);
		bytes = mmap(NULL, RECORD, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
		must(bytes != MAP_FAILED);
		*bytes = 'b';
	}
	return count("data/map", 'b') == 1;
}

/* Recovery accepts a whole record or none. */
static int torn(int change)
{
	if (change)
		put(durable_file("data/wal"), 'a');
	return count("data/wal", 'a') % RECORD == 0;
}

/* Recovery rejects an empty file, which a crash between the two syscalls also leaves. */
static int empty_file(int change)
{
	if (change)
		put(durable_file("data/header"), 'a');
	return size_of("data/header") != 0;
}

int main(int argc, char **argv)
{
	static const struct {
		const char *name;
		int (*run)(int change);
		int checks_at_each_start;
	} bugs[] = {
		{"name", new_name, 0}, {"mkdir", new_directory, 0}, {"append", append, 0},  {"no-sync", no_sync, 0},
		{"size", new_size, 0}, {"rename", replace, 0},      {"unlink", removal, 0}, {"mapped", mapped, 0},
		{"torn", torn, 1},     {"empty", empty_file, 1},
	};
	const int acknowledged = access("acknowledged", F_OK) == 0;

	for (size_t i = 0; argc == 2 && i < sizeof bugs / sizeof *bugs; i++) {
		if (strcmp(bugs[i].name, argv[1]) != 0)
			continue;
		if ((acknowledged || bugs[i].checks_at_each_start) && !bugs[i].run(0))
			return mkdir("wrong", 0755);
		if (acknowledged)
			return 0;
		bugs[i].run(1);
		must(write(STDOUT_FILENO, "done\n", 5) == 5);
		sleep(2);
		return 0;
	}
	return 2;
}

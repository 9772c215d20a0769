/*
 * The classic ways to save a number, for classics.sh. "classics WAY" loads the number, and then saves and acknowledges
 * the next ones, up to 3. Each letter of the variable SYNCS adds a sync: f for the file, d for its directory, and p for
 * the parent of that.
 */
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

static void must(int ok)
{
	if (!ok)
		exit(3);
}

static void sync_if(char letter, const char *path)
{
	const char *syncs = getenv("SYNCS");

	if (syncs && strchr(syncs, letter)) {
		const int fd = open(path, O_RDONLY);

		must(fd >= 0 && fsync(fd) == 0 && close(fd) == 0);
	}
}

static void put(const char *path, int flags, int number)
{
	const int fd = open(path, O_WRONLY | O_CREAT | flags, 0644);

	must(fd >= 0 && dprintf(fd, "%d\n", number) == 2);
	sync_if('f', path);
	must(close(fd) == 0);
}

static void save(const char *way, int number)
{
	if (!strcmp(way, "rename")) {
		put("data/state.tmp", O_TRUNC, number);
		must(rename("data/state.tmp", "data/state") == 0);
	} else {
		mkdir("data", 0755);
		put("data/state", strcmp(way, "rewrite") != 0 ? O_APPEND : O_TRUNC, number);
	}
	sync_if('d', "data");
	sync_if('p', ".");
}

/* The last number of the file. Only a log may be empty. */
static int load(const char *way)
{
	FILE *file = fopen("data/state", "r");
	int number = 0;

	if (!file)
		return 0;
	for (int c; (c = getc(file)) != EOF;)
		number = c >= '1' && c <= '9' ? c - '0' : number;
	fclose(file);
	return number || !strcmp(way, "append") ? number : -1;
}

int main(int argc, char **argv)
{
	int number;

	must(argc == 2);
	number = load(argv[1]);
	dprintf(STDOUT_FILENO, "loaded %d\n", number);
	while (number >= 0 && number < 3) {
		save(argv[1], ++number);
		dprintf(STDOUT_FILENO, "saved %d\n", number);
		sleep(1);
	}
	return 0;
}

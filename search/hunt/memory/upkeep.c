#include "search/hunt/memory/upkeep.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/text.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/*
 * The prefix of the empty file that marks a seed as used. The seed is in the name, which no damage to contents can
 * change. Readers of records skip hidden files.
 */
#define SEED_MARK ".seed-"

enum { BLOCK_BYTES = 4096, MARKS_KEPT = 64 };

/* Returns the seed in the name of a mark, or 0 if the name is not that of a mark. */
static uint64_t seed_in(const char *name)
{
	uint64_t seed = 0;

	if (strncmp(name, SEED_MARK, strlen(SEED_MARK)) != 0 ||
	    parse_u64(name + strlen(SEED_MARK), &seed, &(struct err){0}) < 0)
		return 0;
	return seed < UINT32_MAX ? seed : 0;
}

/*
 * Creates the mark of the next unused seed. The last MARKS_KEPT marks stay, so that a search that has listed the
 * directory a moment ago cannot take a used seed.
 */
int upkeep_claim_seed(const struct corpus *c, uint64_t *seed)
{
	DIR *dir = opendir(c->path);
	char name[32];
	int fd;

	if (!dir)
		return errno;
	*seed = 0;
	for (const struct dirent *entry; (entry = readdir(dir));) /* a release without marks has used seed 1 */
		*seed = MAX(*seed, seed_in(entry->d_name) ?: corpus_is_record(entry->d_name));
	closedir(dir);
	do {
		snprintf(name, sizeof name, SEED_MARK "%" PRIu64, ++*seed);
		fd = openat(c->dir, name, O_CREAT | O_EXCL | O_WRONLY | O_CLOEXEC, 0666);
	} while (fd < 0 && errno == EEXIST);
	if (fd < 0)
		return errno;
	close(fd);
	snprintf(name, sizeof name, SEED_MARK "%" PRIu64, *seed - MIN(*seed, (uint64_t)MARKS_KEPT));
	unlinkat(c->dir, name, 0);
	return 0;
}

struct files {
	struct file {
		char *path;
		int64_t bytes, time_s;
		bool is_failure;
	} * v;
	size_t n;
	int64_t bytes;
};

/* Lists a command's records and marks, and then its directory, with a later time so that it is removed after them. */
static void add_command(struct files *all, const char *root, const char *name)
{
	char *path = xasprintf("%s/%s", root, name);
	struct stat own, st;
	DIR *dir = !lstat(path, &own) && S_ISDIR(own.st_mode) ? opendir(path) : NULL;

	if (!dir) {
		free(path);
		return;
	}
	for (const struct dirent *entry; (entry = readdir(dir));) {
		const char *file = entry->d_name;

		if ((corpus_is_record(file) || seed_in(file)) && !fstatat(dirfd(dir), file, &st, AT_SYMLINK_NOFOLLOW))
			ARRAY_APPEND(all->v, all->n,
				     (struct file){xasprintf("%s/%s", path, file),
						   (st.st_size + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES,
						   seed_in(file) ? own.st_mtime : st.st_mtime,
						   !strncmp(file, FAILURE_RECORD, strlen(FAILURE_RECORD))});
	}
	closedir(dir);
	ARRAY_APPEND(all->v, all->n, (struct file){path, BLOCK_BYTES, own.st_mtime + 1, false});
}

static int by_worth(const void *a, const void *b)
{
	const struct file *x = a, *y = b;

	return x->is_failure - y->is_failure ?: (x->time_s > y->time_s) - (x->time_s < y->time_s);
}

void upkeep_trim(const char *root, int64_t limit_bytes)
{
	DIR *dir = opendir(root);
	struct files all = {0};

	if (!dir)
		return;
	for (const struct dirent *entry; (entry = readdir(dir));)
		if (corpus_is_directory(entry->d_name))
			add_command(&all, root, entry->d_name);
	closedir(dir);
	for (size_t i = 0; i < all.n; i++)
		all.bytes += all.v[i].bytes;
	if (all.n)
		qsort(all.v, all.n, sizeof *all.v, by_worth);
	for (size_t i = 0; i < all.n; i++) {
		if (all.bytes > limit_bytes && (!remove(all.v[i].path) || errno == ENOENT))
			all.bytes -= all.v[i].bytes;
		free(all.v[i].path);
	}
	free(all.v);
}

#include "tracer/snapshot/files_hash.h"

#include "base/io.h"
#include "base/mem.h"
#include "run/observed.h"
#include "tracer/core/sim.h"
#include "tracer/files/changes.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/remount.h"
#include "tracer/vfs/bigfile.h"

#include <string.h>
#include <unistd.h>
#include <xxhash.h>

enum { PAGE = 4096, CHUNK = 16 * PAGE };

static char launch_dir[PATH_MAX]; /* a process makes only one run */

void files_hash_begin(struct sim *s)
{
	if ((s->cfg->hash_files || s->cfg->family) && !view_getcwd(launch_dir, sizeof launch_dir))
		launch_dir[0] = '/';
}

/* Pages of zeros count as holes: a load from a shared mapping can turn one into the other. */
static uint64_t hash_data(struct sim *s, int fd, uint64_t hash)
{
	static char chunk[CHUNK], zeros[PAGE];
	struct stat st;
	struct bigfile *big = view_fstat(fd, &st) < 0 ? NULL : bigfile_of(s, st.st_dev, st.st_ino);
	int64_t n;

	for (off_t at = 0; big || (at = lseek(fd, at, SEEK_DATA)) >= 0; at += n) {
		n = big ? bigfile_pread(big, fd, chunk, CHUNK, at) : pread(fd, chunk, CHUNK, at);
		if (n <= 0)
			break;
		for (int64_t i = 0; i < n; i += PAGE) {
			const size_t size = (size_t)MIN(n - i, PAGE);

			if (memcmp(chunk + i, zeros, size) != 0)
				hash = XXH3_64bits_withSeed(chunk + i, size, mix_word(hash, (uint64_t)(at + i)));
		}
	}
	return hash;
}

static uint64_t hash_change(struct sim *s, const struct change *c, uint64_t hash)
{
	const struct file_entry *f = &c->entry;
	const int fd = S_ISREG(f->mode) && f->change != FILE_DELETED ? change_open(c) : -1;

	hash = mix_text(mix_text(hash, f->path), f->target);
	hash = mix_word(mix_word(hash, (uint64_t)f->change << 32 | f->mode), f->size);
	if (fd >= 0)
		hash = hash_data(s, fd, hash);
	close_keeping_errno(fd);
	return hash;
}

uint64_t files_hash(struct sim *s)
{
	struct changes all = {0};
	struct elevation elevation;
	uint64_t hash = 1;

	if (elevation_begin(&elevation) < 0)
		return 0;
	if (changes_find(&all, s, launch_dir, &(struct err){0}) < 0)
		hash = 0;
	for (size_t i = 0; i < all.n; i++)
		hash = hash_change(s, &all.v[i], hash);
	changes_clear(&all);
	elevation_end(&elevation);
	return hash;
}

/* The blocks of executable files. One run of a command scans a file, and the later ones inherit the result. */
#include "tracer/coverage/state.h"

#include "base/mem.h"

#include <fcntl.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>
#include <xxhash.h>

size_t image_block_from(const struct image *image, uint64_t offset)
{
	size_t lo = 0, hi = image->n;

	while (lo < hi) {
		const size_t middle = lo + (hi - lo) / 2;

		if (image->blocks[middle].offset < offset)
			lo = middle + 1;
		else
			hi = middle;
	}
	return lo;
}

static void mark_known(struct image *image, const struct covered_file *known)
{
	size_t i = 0;

	for (size_t k = 0; k < known->nhits; k++) {
		while (i < image->n && image->blocks[i].offset < known->hits[k])
			i++;
		if (i < image->n && image->blocks[i].offset == known->hits[k])
			image->state[i] = BLOCK_KNOWN;
	}
}

static struct image *image_of_contents(struct sim *s, struct memo_digest digest, const void *data, size_t size)
{
	const struct covered_file *known = covered_find(s->cfg->coverage, digest);
	struct image *image;

	for (image = s->coverage->images; image; image = image->next)
		if (!memcmp(&image->digest, &digest, sizeof digest))
			return image;
	image = xnew(struct image);
	*image = (struct image){.next = s->coverage->images, .digest = digest};
	s->coverage->images = image;
	if (known && known->scanned) {
		image->blocks = known->blocks;
		image->n = known->nblocks;
	} else {
		image->blocks = blocks_scan(data, size, &image->n);
		covered_write_blocks(&s->res->covered, digest, image->blocks, image->n);
	}
	image->state = xcalloc(image->n + 1, 1);
	if (known)
		mark_known(image, known);
	return image;
}

static struct image *image_of_file(struct sim *s, const char *path, int fd, const struct stat *st)
{
	const size_t size = (size_t)st->st_size;
	const uint64_t identity[] = {st->st_dev, st->st_ino, size, st->st_mtim.tv_sec, st->st_mtim.tv_nsec};
	const uint64_t key = XXH3_64bits(identity, sizeof identity);
	struct image *image = map_get(&s->coverage->files, key);
	void *data;

	if (image)
		return image;
	data = mmap(NULL, size, PROT_READ, MAP_PRIVATE, fd, 0);
	if (data == MAP_FAILED)
		return NULL;
	image = image_of_contents(s, memo_digest_file(path, st, data, size), data, size);
	munmap(data, size);
	map_put(&s->coverage->files, key, image);
	return image;
}

struct image *image_of(struct sim *s, const char *path)
{
	const int fd = open(path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);
	struct image *image = NULL;
	struct stat st;

	if (fd < 0)
		return NULL;
	if (fstat(fd, &st) == 0 && S_ISREG(st.st_mode))
		image = image_of_file(s, path, fd, &st);
	close(fd);
	return image;
}

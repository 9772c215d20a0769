#include "binary/code/code_cache.h"

#include "base/mem.h"
#include "base/seen_path.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

uint64_t code_file_id(const struct stat *st)
{
	const uint64_t fields[] = {st->st_dev, st->st_ino, st->st_size, st->st_mtim.tv_sec, st->st_mtim.tv_nsec};

	return XXH3_64bits(fields, sizeof fields);
}

struct code_map *code_cache_open(struct map *cache, const char *path)
{
	struct code_map *m;
	struct stat st;
	uint64_t key;

	if (*path != '/' || stat(seen_path(path), &st) < 0)
		return NULL;
	key = XXH3_64bits_withSeed(path, strlen(path), code_file_id(&st));
	m = map_get(cache, key);
	if (!m) {
		m = xnew(struct code_map);
		code_map_open(m, path);
		map_put(cache, key, m);
	}
	return m->path ? m : NULL;
}

void code_cache_clear(struct map *cache)
{
	map_each(cache, i) {
		code_map_close(cache->vals[i]);
		free(cache->vals[i]);
	}
	map_clear(cache);
}

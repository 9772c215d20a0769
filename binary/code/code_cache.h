/*
 * The executables that a run has opened. A mapping keeps a deleted file's storage, which counts against the run's
 * limit. So a module that reads every executable once keeps only its result, under code_file_id(), and closes the file.
 */
#ifndef BINARY_CODE_CODE_CACHE_H
#define BINARY_CODE_CODE_CACHE_H

#include "binary/code/code_map.h"

/* Equal for the same file, until a guest rewrites it. Valid within one run. */
uint64_t code_file_id(const struct stat *st);

/*
 * The file that is now at the absolute path; NULL if that is no native ELF file. The result lives until
 * code_cache_clear(). Each hard link has its own, because a code_map has a name. An empty map is an empty cache.
 */
struct code_map *code_cache_open(struct map *cache, const char *path);
void code_cache_clear(struct map *cache);

#endif

#include "adapters/launch/progress.h"

#include "store/journal/journal.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static int open_latest(const char *dir, uint64_t shard, uint64_t shards)
{
	for (int latest = -1, attempt = 1;; attempt++) {
		char *path = journal_path(dir, shard, shards, (uint64_t)attempt);
		const int fd = open(path, O_RDONLY | O_CLOEXEC);

		free(path);
		if (fd < 0)
			return latest;
		if (latest >= 0)
			close(latest);
		latest = fd;
	}
}

static json_t *last_line(int fd)
{
	struct stat st;
	char *data = fstat(fd, &st) < 0 ? MAP_FAILED : mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_PRIVATE, fd, 0);
	const char *end, *before;
	json_t *line;

	if (data == MAP_FAILED)
		return NULL;
	end = memrchr(data, '\n', (size_t)st.st_size);
	before = end ? memrchr(data, '\n', (size_t)(end - data)) : NULL;
	line = before ? json_loadb(before, (size_t)(end - before), JSON_ALLOW_NUL, NULL) : NULL;
	munmap(data, (size_t)st.st_size);
	return line;
}

struct shard_progress shard_progress(const char *dir, uint64_t shards)
{
	struct shard_progress sum = {0};

	for (uint64_t shard = 1; shard <= shards; shard++) {
		const int fd = open_latest(dir, shard, shards);
		json_t *line;

		if (fd < 0)
			continue;
		line = last_line(fd);
		sum.done += (uint64_t)json_integer_value(json_object_get(line, "done"));
		sum.failed += (uint64_t)json_integer_value(json_object_get(line, "failed"));
		json_decref(line);
		close(fd);
	}
	return sum;
}

#include "store/migrate/load.h"

#include "base/mem.h"
#include "run/result/conversation/conversation.h"

#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

/* Opens a file of a run directory. O_NONBLOCK keeps a FIFO of that name from stopping the command. */
static int open_file(int dir, const char *path, const char *name, int flags)
{
	char *whole = xasprintf("%s/%s", path, name);
	const int fd = openat(dir, whole, O_RDONLY | O_CLOEXEC | O_NONBLOCK | flags);

	free(whole);
	return fd;
}

json_t *stored_load(int dir, const char *path, enum stored_kind kind)
{
	static const char *const names[] = {
		[STORED_RUN] = "run.json", [STORED_RESULT] = "result.json", [STORED_CAUSES] = CAUSE_FILE};
	FILE *file;
	json_t *j;
	int fd;

	ENSURE(kind < ARRAY_LEN(names) && names[kind]);
	fd = open_file(dir, path, names[kind], 0);
	file = fd < 0 ? NULL : fdopen(fd, "r");
	if (!file)
		return NULL;
	j = json_loadf(file, JSON_ALLOW_NUL, NULL);
	fclose(file);
	if (migrate(kind, j, &(struct err){0}) == 0)
		return j;
	json_decref(j);
	return NULL;
}

json_t *conversation_load(int dir, const char *path, const char *nodes)
{
	const int fd = open_file(dir, path, CONVERSATION_FILE, O_NOFOLLOW);
	json_t *events = fd < 0 ? json_array() : conversation_read(fd, nodes);

	if (fd >= 0)
		close(fd);
	for (size_t i = 0; i < json_array_size(events); i++)
		migrate(STORED_EVENT, json_array_get(events, i), &(struct err){0});
	return events;
}

void causes_read(struct causes *list, const char *path)
{
	json_t *array = stored_load(AT_FDCWD, path, STORED_CAUSES);

	causes_from_json(list, array);
	json_decref(array);
}

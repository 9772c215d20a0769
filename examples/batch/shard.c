/*
 * A shard: the only writer of its records. What a batch wants of it comes in one request and is one line of its log, so it
 * lands as a whole or not at all.
 *
 *     apply OP OP ... -> ok          (c:ID:SRC creates, unless the id is there already; d:ID deletes)
 *     dump -> ID/SRC ID/SRC ...
 *
 * A deleted id stays as a tombstone. Otherwise an attempt that was delayed past the delete would create its record again.
 */
#include "durable.h"
#include "net.h"

enum { RECORDS_MAX = 1024 };

static struct record {
	char id[24], src[24];
	bool deleted;
} records[RECORDS_MAX];
static size_t nrecords;
static int logfd;

static struct record *find(const char *id)
{
	for (size_t i = 0; i < nrecords; i++)
		if (!strcmp(records[i].id, id))
			return &records[i];
	return NULL;
}

static void one_op(char *op)
{
	char id[24], src[24];
	struct record *r;

	if (sscanf(op, "c:%23[^:]:%23s", id, src) == 2) {
		if (find(id) || nrecords == RECORDS_MAX)
			return;
		strcpy(records[nrecords].id, id);
		strcpy(records[nrecords++].src, src);
	} else if (sscanf(op, "d:%23s", id) == 1 && (r = find(id))) {
		r->deleted = true;
	}
}

static void apply(char *ops)
{
	for (char *op = strtok(ops, " "); op; op = strtok(NULL, " "))
		one_op(op);
}

static void handle(int fd, char *line)
{
	char reply[LINE_MAX_LEN] = "";
	size_t n = 0;

	if (!strncmp(line, "apply ", 6)) {
		/* In one write, before anything of it is seen. */
		log_append(logfd, line + 6);
		apply(line + 6);
		answer(fd, "ok");
		return;
	}
	for (size_t i = 0; i < nrecords; i++)
		if (!records[i].deleted)
			n += (size_t)snprintf(reply + n, sizeof reply - n, "%s%s/%s", n ? " " : "", records[i].id, records[i].src);
	answer(fd, reply);
}

int main(int argc, char **argv)
{
	if (argc != 3)
		return fprintf(stderr, "usage: shard PORT LOG\n"), 2;
	logfd = log_open(argv[2], apply);
	serve(atoi(argv[1]), handle, NULL, 0);
}

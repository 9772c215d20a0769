#include "store/rundir/rundir_files.h"

#include "base/io.h"
#include "base/parse/json_text.h"
#include "run/files_request.h"
#include "store/rundir/extract.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Limits the part of files.jsonl that lists files without a copy, which the limit on files/ does not cover. */
enum { UNSTORED_LIST_BYTES = 4 << 20 };

static const char *type_name(mode_t mode)
{
	switch (mode & S_IFMT) {
	case S_IFREG:
		return "file";
	case S_IFDIR:
		return "directory";
	case S_IFLNK:
		return "symlink";
	case S_IFIFO:
		return "fifo";
	case S_IFSOCK:
		return "socket";
	default:
		return "other";
	}
}

static void add_line(struct buf *list, const struct file_entry *f)
{
	static const char *const changes[] = {
		[FILE_CREATED] = "created", [FILE_CHANGED] = "changed", [FILE_DELETED] = "deleted"};
	json_t *j = json_pack("{s:o, s:s, s:s, s:b}", "path", json_bytes(f->path, strlen(f->path)), "type",
			      type_name(f->mode), "change", changes[f->change], "stored", f->stored);
	char *text;

	if (S_ISREG(f->mode) && f->change != FILE_DELETED)
		json_object_set_new(j, "size", json_integer((json_int_t)f->size));
	if (f->stored && f->skipped)
		json_object_set_new(j, "skipped", json_integer((json_int_t)f->skipped));
	if (*f->target)
		json_object_set_new(j, "target", json_bytes(f->target, strlen(f->target)));
	if (*f->reason)
		json_object_set_new(j, "reason", json_bytes(f->reason, strlen(f->reason)));
	text = json_dumps(j, JSON_COMPACT | JSON_PRESERVE_ORDER | JSON_ENSURE_ASCII);
	buf_addf(list, "%s\n", text);
	free(text);
	json_decref(j);
}

static void store(struct file_reader *r, struct file_entry *f, int dir, struct files_request *files)
{
	const off_t start = r->at;
	struct buf path = {0};
	size_t created;

	buf_addf(&path, "files%s", f->path);
	if (extract_entry(r, f, dir, path.data, &created) < 0) {
		f->stored = false;
		f->reason = strerror(errno);
	}
	files->stored += (uint64_t)(r->at - start) + 4096;
	buf_clear(&path);
}

static void write_list(int dir, const struct buf *list)
{
	int fd = openat(dir, "files.jsonl", O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0666);

	if (fd < 0 || write_fully(fd, list->data, list->len) < 0)
		fprintf(stderr, "simrun: cannot write files.jsonl of the run directory: %s\n", strerror(errno));
	if (fd >= 0)
		close(fd);
}

void rundir_write_files(int dir, struct files_request *files)
{
	struct file_reader r = {.archive = files ? files->archive : -1};
	size_t unstored_bytes = 0, unlisted = 0;
	struct buf list = {0};

	for (struct file_entry f; files && file_reader_next(&r, &f);) {
		const size_t before = list.len;

		if (f.purpose != FOR_RUNDIR)
			continue;
		if (f.stored)
			store(&r, &f, dir, files);
		if (f.stored || unstored_bytes < UNSTORED_LIST_BYTES)
			add_line(&list, &f);
		else
			unlisted++;
		unstored_bytes += f.stored ? 0 : list.len - before;
	}
	if (unlisted)
		buf_addf(&list, "{\"unlisted\":%zu}\n", unlisted);
	if (list.len)
		write_list(dir, &list);
	buf_clear(&list);
	file_reader_clear(&r);
}

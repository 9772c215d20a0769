/* Lets gdb read the sandbox's files ("Host I/O Packets" in its manual). A descriptor outlives its supervisor. */
#include "base/array.h"
#include "base/mem.h"
#include "adapters/gdb/server.h"

#include <endian.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* A descriptor, or -errno. */
static int request_file(struct server *sv, enum debug_op op, const char *path)
{
	int fd = -1;
	int64_t rc = timeline_request(sv->timeline, (struct debug_message){.op = op, .length = strlen(path)}, path,
				      NULL, &fd);

	return rc < 0 ? (int)rc : fd;
}

/* gdb's numbers equal Linux's up to EROFS. */
static void reply_error(struct server *sv, int code)
{
	enum { GDB_EUNKNOWN = 9999 };

	buf_addf(&sv->reply, "F-1,%x", code <= EROFS ? code : GDB_EUNKNOWN);
}

/* PATH,FLAGS,MODE */
void files_open(struct server *sv, const char *args)
{
	struct buf path = {0};
	int fd;

	hex_decode(&path, &args, PATH_MAX);
	buf_addc(&path, 0);
	args += *args == ',';
	if (hex_number(&args))
		fd = -EROFS;
	else if (strncmp(path.data, "/proc/", strlen("/proc/")) != 0)
		fd = request_file(sv, DEBUG_OPEN, path.data);
	else
		fd = strcmp(strrchr(path.data, '/'), "/maps") != 0 ? -ENOENT : request_file(sv, DEBUG_MAPS, "");
	if (fd < 0) {
		reply_error(sv, -fd);
	} else {
		ARRAY_APPEND(sv->files, sv->nfiles, fd);
		buf_addf(&sv->reply, "F%x", fd);
	}
	buf_clear(&path);
}

/* The entry of sv->files that the next argument names. NULL after an error reply. */
static int *parse_file(struct server *sv, const char **args)
{
	uint64_t fd = hex_number(args);

	for (size_t i = 0; i < sv->nfiles; i++)
		if ((uint64_t)sv->files[i] == fd)
			return &sv->files[i];
	reply_error(sv, EBADF);
	return NULL;
}

static void reply_data(struct server *sv, const void *data, ssize_t n)
{
	if (n < 0) {
		reply_error(sv, errno);
		return;
	}
	buf_addf(&sv->reply, "F%zx;", (size_t)n);
	buf_add(&sv->reply, data, (size_t)n);
}

/* FD,COUNT,OFFSET */
void files_read(struct server *sv, const char *args)
{
	const int *fd = parse_file(sv, &args);
	size_t count = hex_number(&args);
	off_t offset = (off_t)hex_number(&args);
	char data[DEBUG_TRANSFER_MAX / 2 - 16]; /* escaping may double it */

	if (fd)
		reply_data(sv, data, pread(*fd, data, MIN(count, sizeof data), offset));
}

void files_stat(struct server *sv, const char *args)
{
	const int *fd = parse_file(sv, &args);
	struct __attribute__((packed)) {
		uint32_t dev, ino, mode, nlink, uid, gid, rdev;
		uint64_t size, blksize, blocks;
		uint32_t atime, mtime, ctime;
	} out = {0};
	struct stat st;

	if (!fd)
		return;
	if (fstat(*fd, &st) < 0) {
		reply_error(sv, errno);
		return;
	}
	out.ino = htobe32((uint32_t)st.st_ino);
	out.mode = htobe32(st.st_mode);
	out.size = htobe64((uint64_t)st.st_size);
	out.mtime = htobe32((uint32_t)st.st_mtime);
	reply_data(sv, &out, sizeof out);
}

void files_close(struct server *sv, const char *args)
{
	int *fd = parse_file(sv, &args);

	if (!fd)
		return;
	close(*fd);
	*fd = sv->files[--sv->nfiles];
	buf_adds(&sv->reply, "F0");
}

void files_close_all(struct server *sv)
{
	for (size_t i = 0; i < sv->nfiles; i++)
		close(sv->files[i]);
	free(sv->files);
	sv->files = NULL;
	sv->nfiles = 0;
}

static bool same_on_host(struct server *sv, const char *path)
{
	int fd = request_file(sv, DEBUG_OPEN, path);
	struct stat guest, host;
	bool same;

	if (fd < 0)
		return true; /* deleted, or a memfd: gdb cannot read it either way */
	same = !fstat(fd, &guest) && !stat(path, &host) && guest.st_size == host.st_size &&
	       guest.st_mtim.tv_sec == host.st_mtim.tv_sec && guest.st_mtim.tv_nsec == host.st_mtim.tv_nsec;
	close(fd);
	return same;
}

bool files_same_on_host(struct server *sv)
{
	int fd = request_file(sv, DEBUG_MAPS, "");
	FILE *maps = fd < 0 ? NULL : fdopen(fd, "r");
	bool same = maps != NULL;
	char *line = NULL;
	size_t room = 0;

	while (same && getline(&line, &room, maps) > 0) {
		line[strcspn(line, "\n")] = 0;
		if (strstr(line, " r-xp ") && strchr(line, '/'))
			same = same_on_host(sv, strchr(line, '/'));
	}
	free(line);
	if (maps)
		fclose(maps);
	return same;
}

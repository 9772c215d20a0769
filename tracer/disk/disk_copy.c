/*
 * Copies of removed files in the supervisor's memory. A power loss can bring back a file whose removal is not durable.
 * Such a file has no name by which disk_park.c could open it again, so a copy takes the place of its descriptors.
 */
#include "tracer/disk/disk_int.h"

#include "base/arena.h"
#include "base/io.h"
#include "base/mem.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- data ---- */

void file_copy_read(const struct file_copy *c, uint64_t off, void *buf, size_t len)
{
	for (size_t done = 0, part; done < len; done += part) {
		const uint64_t at = off + done;
		const unsigned char *page = map_get(&c->pages, at / DISK_PAGE);

		part = MIN(len - done, (size_t)(DISK_PAGE - at % DISK_PAGE));
		if (page)
			memcpy((char *)buf + done, page + at % DISK_PAGE, part);
		else
			memset((char *)buf + done, 0, part);
	}
}

void file_copy_write(struct file_copy *c, uint64_t off, const void *buf, size_t len)
{
	for (size_t done = 0, part; done < len; done += part) {
		const uint64_t at = off + done;
		unsigned char *page = map_get(&c->pages, at / DISK_PAGE);

		if (!page) {
			page = arena_alloc(c->arena, DISK_PAGE);
			map_put(&c->pages, at / DISK_PAGE, page);
		}
		part = MIN(len - done, (size_t)(DISK_PAGE - at % DISK_PAGE));
		memcpy(page + at % DISK_PAGE, (const char *)buf + done, part);
		c->st.st_size = MAX(c->st.st_size, (off_t)(at + part));
	}
}

void file_copy_resize(struct file_copy *c, uint64_t size)
{
	unsigned char *last = size % DISK_PAGE ? map_get(&c->pages, size / DISK_PAGE) : NULL;
	const uint64_t first = (size + DISK_PAGE - 1) / DISK_PAGE;

	if (last)
		memset(last + size % DISK_PAGE, 0, DISK_PAGE - size % DISK_PAGE);
	for (uint64_t page = first; c->pages.len && page * DISK_PAGE < (uint64_t)c->st.st_size; page++)
		arena_release(c->arena, map_del(&c->pages, page), DISK_PAGE);
	c->st.st_size = (off_t)size;
}

static void write_piece(int fd, const void *buf, size_t len, off_t off)
{
	if (pwrite(fd, buf, len, off) != (ssize_t)len)
		BUG("cannot recreate a file: %s", strerror(errno));
}

/* Copies the data of the open file `from` into the copy `c`, or to `to` if `c` is NULL. Holes stay holes. */
static void copy_data(struct sim *s, int from, struct file_copy *c, int to)
{
	char buf[65536];

	if (bigfile_fill_fd(s, from, 0, UINT64_MAX))
		BUG("cannot copy a removed file: its data is unavailable");
	for (off_t at = 0; (at = lseek(from, at, SEEK_DATA)) >= 0;) {
		const off_t hole = lseek(from, at, SEEK_HOLE);

		ENSURE(hole > at);
		for (ssize_t got; at < hole; at += got) {
			got = pread(from, buf, MIN(sizeof buf, (size_t)(hole - at)), at);
			if (got <= 0)
				BUG("cannot copy a removed file: %s", strerror(errno));
			if (c)
				file_copy_write(c, (uint64_t)at, buf, (size_t)got);
			else
				write_piece(to, buf, (size_t)got, at);
		}
	}
}

/* ---- extended attributes ---- */

/* Appends each attribute of the open file as its name, a NUL, its size and its value. */
static void read_xattrs(int fd, struct buf *out)
{
	char names[4096], value[65536];
	struct xattr_call x = {.op = XATTR_LIST, .value = names, .size = sizeof names};
	const ssize_t length = view_xattr(fd, &x);

	for (ssize_t at = 0; at < length; at += (ssize_t)strlen(names + at) + 1) {
		ssize_t size;

		x = (struct xattr_call){.op = XATTR_GET, .value = value, .size = sizeof value};
		snprintf(x.name, sizeof x.name, "%.*s", XATTR_NAME_MAX, names + at);
		size = view_xattr(fd, &x);
		if (size < 0 || !strncmp(x.name, "trusted.overlay.", 16) || !strncmp(x.name, "user.overlay.", 13))
			continue;
		buf_add(out, x.name, strlen(x.name) + 1);
		buf_add(out, &size, sizeof size);
		buf_add(out, value, (size_t)size);
	}
}

static void write_xattrs(const struct buf *xattrs, int fd)
{
	for (size_t at = 0; at < xattrs->len;) {
		struct xattr_call x = {.op = XATTR_SET};

		at += (size_t)snprintf(x.name, sizeof x.name, "%s", xattrs->data + at) + 1;
		memcpy(&x.size, xattrs->data + at, sizeof x.size);
		x.value = xattrs->data + at + sizeof x.size;
		at += sizeof x.size + x.size;
		view_xattr(fd, &x);
	}
}

/* ---- whole files ---- */

struct file_copy *file_copy_new(struct disks *d, int path_fd, bool with_data)
{
	struct file_copy *c = xnew(struct file_copy);
	char text[PATH_MAX];
	int fd = -1;

	*c = (struct file_copy){.arena = d->arena, .source = -1};
	if (view_fstat(path_fd, &c->st) < 0)
		BUG("cannot stat a removed file: %s", strerror(errno));
	c->path = xstrdup(vfs_fd_path(d->s, path_fd, text) < 0 ? "?" : text);
	if (S_ISLNK(c->st.st_mode))
		c->target = xstrndup(text, (size_t)MAX(view_readlink(path_fd, text, sizeof text), (ssize_t)0));
	if (S_ISREG(c->st.st_mode) || S_ISDIR(c->st.st_mode))
		fd = vfs_reopen(d->s, path_fd, O_RDONLY);
	if (fd < 0 && S_ISREG(c->st.st_mode)) {
		file_copy_free(c);
		errno = -fd;
		return NULL;
	}
	if (fd < 0)
		return c;
	read_xattrs(fd, &c->xattrs);
	if (with_data && S_ISREG(c->st.st_mode))
		copy_data(d->s, fd, c, -1);
	if (with_data)
		close(fd);
	else
		c->source = fd;
	return c;
}

struct file_copy *file_copy_new_empty(struct disks *d, mode_t mode, const char *path)
{
	struct file_copy *c = xnew(struct file_copy);

	*c = (struct file_copy){.arena = d->arena, .source = -1, .st.st_mode = mode, .path = xstrdup(path)};
	return c;
}

void file_copy_fill(struct disks *d, const struct file_copy *c, int fd)
{
	const uint64_t size = (uint64_t)c->st.st_size;

	write_xattrs(&c->xattrs, fd);
	if (!S_ISREG(c->st.st_mode))
		return;
	if (ftruncate(fd, c->st.st_size) < 0)
		BUG("cannot recreate a file: %s", strerror(errno));
	if (c->source >= 0)
		copy_data(d->s, c->source, NULL, fd);
	map_each(&c->pages, i) {
		const uint64_t off = c->pages.keys[i] * DISK_PAGE;

		write_piece(fd, c->pages.vals[i], MIN(size - off, (uint64_t)DISK_PAGE), (off_t)off);
	}
}

void file_copy_free(struct file_copy *c)
{
	if (!c)
		return;
	map_each(&c->pages, i)
		arena_release(c->arena, c->pages.vals[i], DISK_PAGE);
	map_clear(&c->pages);
	buf_clear(&c->xattrs);
	close_keeping_errno(c->source);
	free(c->path);
	free(c->target);
	free(c);
}

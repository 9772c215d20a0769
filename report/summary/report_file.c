#include "report/summary/report_file.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "store/rundir/private_file.h"

#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/*
 * Returns whether another descriptor of this process has the same file, as with /dev/stdout. Such a file must not be
 * replaced by a rename, or the other descriptor's output would be lost.
 */
static bool is_open_twice(int fd)
{
	DIR *d = opendir("/proc/self/fd");
	bool found = false;

	if (!d)
		return true;
	for (const struct dirent *entry; !found && (entry = readdir(d));) {
		const int other = (int)strtol(entry->d_name, NULL, 10);

		found = other != fd && fds_share_file(fd, other);
	}
	closedir(d);
	return found;
}

int report_file_open(struct report_file *f, const char *path, bool wants_drafts, struct err *e)
{
	struct stat st;

	*f = (struct report_file){0};
	if (!path)
		return 0;
	f->file = fopen(path, "we");
	if (!f->file)
		return err_set(e, errno, "cannot write '%s'", path);
	if (wants_drafts && !fstat(fileno(f->file), &st) && S_ISREG(st.st_mode) && !is_open_twice(fileno(f->file)))
		f->real = realpath(path, NULL);
	if (f->real) {
		const char *name = basename(f->real);

		f->temporary = xasprintf("%.*s.%.200s.simrun-new", (int)(name - f->real), f->real, name);
	}
	return 0;
}

/*
 * Replaces the file's content in place, and returns whether that worked. It writes before it truncates, so the file is
 * never empty, which for -finds would mean a pass.
 */
static bool overwrite(int fd, const struct buf *text)
{
	return !lseek(fd, 0, SEEK_SET) && !write_fully(fd, text->data, text->len) && !ftruncate(fd, (off_t)text->len);
}

static bool replace(const struct report_file *f, const struct buf *text)
{
	struct private_file draft;
	struct stat st;
	bool ok;

	if (fstat(fileno(f->file), &st) < 0 || private_file_create(&draft, AT_FDCWD, f->temporary) < 0)
		return false;
	ok = !write_fully(draft.fd, text->data, text->len) && !fchown(draft.fd, st.st_uid, st.st_gid) &&
	     !fchmod(draft.fd, st.st_mode & 0777);
	ok = !private_file_close(&draft, ok) && ok && !rename(f->temporary, f->real);
	if (!ok) {
		const int error = errno;

		unlink(f->temporary);
		errno = error;
	}
	return ok;
}

bool report_file_draft(struct report_file *f, const struct buf *text)
{
	if (!f->real)
		return true;
	if (!f->has_draft) {
		f->has_draft = true;
		return overwrite(fileno(f->file), text);
	}
	if (replace(f, text))
		return true;
	/* The directory is read-only, or the file is a mount point or another user's. A full disk keeps its draft. */
	return errno != ENOSPC && errno != EDQUOT &&
	       !whole_file_write(AT_FDCWD, f->real, 0, 0, text->data, text->len) &&
	       !truncate(f->real, (off_t)text->len);
}

/*
 * Writes the final report and closes the file. If interim reports have replaced the file, the one that was first opened
 * gets the text too, because the caller may read it by a descriptor or a hard link.
 */
bool report_file_end(struct report_file *f, const struct buf *text)
{
	bool ok;

	if (!f->file)
		return true;
	ok = f->has_draft ? report_file_draft(f, text) && overwrite(fileno(f->file), text)
			  : !write_fully(fileno(f->file), text->data, text->len);
	ok = !fclose(f->file) && ok;
	f->file = NULL;
	return ok;
}

void report_file_clear(struct report_file *f)
{
	if (f->file)
		fclose(f->file);
	free(f->real);
	free(f->temporary);
	*f = (struct report_file){0};
}

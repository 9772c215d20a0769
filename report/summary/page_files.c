#include "report/summary/page_files.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/whole_file.h"
#include "masking/masking.h"
#include "store/rundir/pages.h"
#include "run/config/paths.h"
#include "store/rundir/claim.h"
#include "store/rundir/relative_path.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

/*
 * The file that marks a folder of copied pages as simrun's. Its name is not hidden, because uploads of artifacts leave
 * hidden files out.
 */
#define MARKER "made-by-simrun.txt"

enum { COPIES_MAX_MIB = 256, LIVE_PAGES_MAX = 64 };

static const char *const page_names[] = {RUN_PAGE_NAME, "timeline.html"};

static int open_directory(int dir, const char *name)
{
	return openat(dir, name, O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
}

static size_t count_entries(DIR *d)
{
	size_t n = 0;

	rewinddir(d);
	for (const struct dirent *entry; (entry = readdir(d));)
		n += strcmp(entry->d_name, ".") != 0 && strcmp(entry->d_name, "..") != 0;
	rewinddir(d);
	return n;
}

/*
 * Opens the folder of copied pages. Returns NULL with errno if it is missing or not simrun's. An empty folder counts as
 * simrun's, because a kill may precede the marker.
 */
static DIR *open_own(const char *folder)
{
	const int fd = open_directory(AT_FDCWD, folder);
	DIR *d = fd < 0 ? NULL : fdopendir(fd);

	if (!d || !faccessat(fd, MARKER, F_OK, 0) || !count_entries(d))
		return d;
	closedir(d);
	errno = EEXIST;
	return NULL;
}

static void stop_copying(struct page_files *f, const char *why)
{
	char *message = xasprintf("warning: the report lacks links to the pages of runs: %s: %s", f->folder, why);

	printable_error(message);
	free(message);
	f->stopped = true;
}

int page_files_open(struct page_files *f, const char *path, bool wants_drafts, struct err *e)
{
	struct stat st;
	char *real;
	DIR *d;

	*f = (struct page_files){0};
	if (!path)
		return 0;
	if (report_file_open(&f->out, path, wants_drafts, e) < 0)
		return -1;
	f->path = xstrdup(path);
	if (fstat(fileno(f->out.file), &st) < 0 || !S_ISREG(st.st_mode) || !(real = realpath(path, NULL)))
		return 0;
	f->folder = xasprintf("%s.runs", real);
	free(real);
	d = open_own(f->folder);
	if (d) {
		closedir(d);
	} else if (errno != ENOENT) {
		stop_copying(f, errno == EEXIST || errno == ENOTDIR
					? "simrun did not make it; move it, or give -html another name"
					: strerror(errno));
		free(f->folder);
		f->folder = NULL;
	}
	return 0;
}

void page_files_open_live(struct page_files *f)
{
	int n = 1;

	if (make_directories(RUNDIR_PARENT) || !(f->claim = fopen(RUNDIR_PARENT, "re")))
		return;
	while (n < LIVE_PAGES_MAX && !claim_number(fileno(f->claim), n))
		n++;
	/* A hidden name, because scripts take the other entries for run directories. */
	f->path = n > 1 ? xasprintf(RUNDIR_PARENT "/.live-%d.html", n) : xstrdup(RUNDIR_PARENT "/.live.html");
	/* The user has not named this path, so a link there must not be followed. */
	if ((unlink(f->path) < 0 && errno != ENOENT) || report_file_open(&f->out, f->path, true, &(struct err){0}) < 0)
		page_files_clear(f);
}

/*
 * Removes the copied pages from simrun's folder, and the folder if that leaves it empty. Files that the user has added
 * stay, and so do their directories.
 */
static void remove_copies(const char *folder)
{
	DIR *d = open_own(folder);

	if (!d)
		return;
	for (const struct dirent *entry; (entry = readdir(d));) {
		const char *name = entry->d_name;
		const int dir = name[strspn(name, "0123456789")] ? -1 : open_directory(dirfd(d), name);

		if (dir < 0)
			continue;
		for (size_t i = 0; i < ARRAY_LEN(page_names); i++)
			unlinkat(dir, page_names[i], 0);
		close(dir);
		unlinkat(dirfd(d), name, AT_REMOVEDIR);
	}
	if (count_entries(d) == 1 && !unlinkat(dirfd(d), MARKER, 0))
		rmdir(folder);
	closedir(d);
}

bool page_files_begin_draft(struct page_files *f)
{
	if (f->out.real && !f->home) {
		f->home = xstrndup(f->out.real, MAX((size_t)(strrchr(f->out.real, '/') - f->out.real), (size_t)1));
		if (f->folder)
			remove_copies(f->folder);
	}
	return f->out.real;
}

bool page_files_begin(struct page_files *f, const char *dir)
{
	free(f->home);
	f->home = NULL;
	if (f->folder) {
		/* Of two commands with the same FILE, the later one replaces both the page and the copies. */
		flock(fileno(f->out.file), LOCK_EX);
		if (f->out.has_draft || !ftruncate(fileno(f->out.file), 0))
			remove_copies(f->folder);
	}
	if (!f->out.file && dir && (f->home = realpath(dir, NULL)))
		f->path = xasprintf("%s/" SUMMARY_PAGE_NAME, dir);
	return f->path;
}

bool page_files_begin_pass(struct page_files *f)
{
	ENSURE(!f->path);
	if (!make_directories(RUNDIR_PARENT) && !access(RUNDIR_PARENT, W_OK) &&
	    (f->home = realpath(RUNDIR_PARENT, NULL)))
		f->path = xstrdup(RUNDIR_PARENT "/passed.html");
	return f->path;
}

/* Returns the descriptor of the next numbered directory, or -1 with errno. */
static int make_numbered(const struct page_files *f)
{
	static const char note[] = "These pages belong to the report beside this folder. simrun -html replaces them.\n";
	DIR *d = mkdir(f->folder, 0777) < 0 && errno != EEXIST ? NULL : open_own(f->folder);
	int dir = -1, error;
	char name[24];

	if (!d)
		return -1;
	snprintf(name, sizeof name, "%zu", f->copied.n + 1);
	if ((!whole_file_write(dirfd(d), MARKER, O_CREAT | O_EXCL, 0666, note, strlen(note)) || errno == EEXIST) &&
	    (!mkdirat(dirfd(d), name, 0777) || errno == EEXIST))
		dir = open_directory(dirfd(d), name);
	error = errno;
	closedir(d);
	errno = error;
	return dir;
}

static int copy_pages(struct page_files *f, const char *from)
{
	const int to = make_numbered(f);
	int rc = to < 0 ? -1 : 0;

	for (size_t i = 0; !rc && i < ARRAY_LEN(page_names); i++) {
		char *path = xasprintf("%s/%s", from, page_names[i]);
		const int fd = open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
		struct buf text = {0};

		if (fd >= 0 && !whole_file_read_fd(fd, &text, SIZE_MAX)) {
			masking_apply(&text, MASK_MARKUP); /* an older release may have written it */
			rc = whole_file_write(to, page_names[i], O_CREAT | O_EXCL, 0666, text.data, text.len);
		} else if (errno != ENOENT) {
			rc = -1;
		}
		f->bytes += text.len;
		close_keeping_errno(fd);
		buf_clear(&text);
		free(path);
	}
	close_keeping_errno(to);
	return rc;
}

/*
 * Copies the run directory's pages into the folder, unless that has been done. Returns the number of the copy, or 0 on
 * failure.
 */
static size_t copy_once(struct page_files *f, const char *dir)
{
	for (size_t i = 0; i < f->copied.n; i++)
		if (!strcmp(f->copied.v[i], dir))
			return i + 1;
	if (!f->stopped && f->bytes >> 20 >= COPIES_MAX_MIB)
		stop_copying(f, "it has reached its size limit; the run directories have the other pages");
	if (!f->stopped && copy_pages(f, dir) < 0)
		stop_copying(f, strerror(errno));
	if (f->stopped)
		return 0;
	strvec_add(&f->copied, dir);
	return f->copied.n;
}

/* Replaces *url by that of the file `name` in the run directory `dir`, which a page reaches by the URL `base`. */
static void set_url(char **url, const char *base, const char *dir, const char *name)
{
	char *path = base ? xasprintf("%s/%s", dir, name) : NULL;

	free(*url);
	*url = path && !access(path, R_OK) ? xasprintf("%s/%s", base, name) : NULL;
	free(path);
}

static void link_folder(struct page_files *f, struct document_folder *folder)
{
	char *page = folder->unmasked ? xasprintf("%s/" RUN_PAGE_NAME, folder->unmasked) : NULL, *path = NULL;
	char *real = page && !access(page, R_OK) ? realpath(folder->unmasked, NULL) : NULL;
	const size_t number = real && f->folder && !f->home ? copy_once(f, real) : 0;
	struct buf url = {0};

	if (number)
		path = xasprintf("%s/%zu", basename(f->folder), number);
	else if (real && f->home)
		path = relative_path(f->home, real);
	if (path && !masking_would_change(path)) /* the document has been masked already */
		for (const unsigned char *c = (const unsigned char *)path; *c; c++)
			buf_addf(&url, isalnum(*c) || strchr("/._-", *c) ? "%c" : "%%%02X", *c);
	set_url(&folder->page_url, url.data, real, RUN_PAGE_NAME);
	set_url(&folder->timeline_url, url.data, real, "timeline.html");
	buf_clear(&url);
	free(page);
	free(path);
	free(real);
}

static void link_runs(struct page_files *f, struct document_runs *runs)
{
	for (size_t i = 0; i < runs->n; i++)
		link_folder(f, &runs->v[i].folder);
}

void page_files_link(struct page_files *f, struct document *d)
{
	for (enum find_status status = 0; status < FIND_STATUSES; status++)
		for (struct document_find *find = d->finds; find < d->finds + d->nfinds; find++)
			if (find->status == status) {
				link_folder(f, &find->folder);
				link_runs(f, &find->samples);
			}
	link_runs(f, &d->others);
}

bool page_files_end(struct page_files *f, const struct buf *page)
{
	struct err e = {0};
	const bool ok = f->out.file ? report_file_end(&f->out, page)
				    : !whole_file_replace(AT_FDCWD, f->path, page->data, page->len);

	if (!ok) {
		err_set(&e, errno, "cannot write '%s'", f->path);
		printable_error(e.msg);
	}
	return ok;
}

void page_files_clear(struct page_files *f)
{
	report_file_clear(&f->out);
	if (f->claim)
		fclose(f->claim);
	free(f->path);
	free(f->folder);
	free(f->home);
	strvec_clear(&f->copied);
	*f = (struct page_files){0};
}

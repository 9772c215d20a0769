#include "report/sources/sources.h"

#include "base/mem.h"
#include "base/parse/prefix.h"
#include "base/whole_file.h"

#include <fcntl.h>
#include <fnmatch.h>
#include <fts.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

enum { ENTRIES_MAX = 200000, FILE_BYTES_MAX = 32 << 20, LINE_BYTES_MAX = 200 };

static const char foreign[] = "@(.*|node_modules|vendor|third_party|site-packages|dist-packages|__pycache__|target)";
static const char languages[] =
	"*.@(c|h|cc|cpp|cxx|hh|hpp|go|rs|py|java|kt|scala|js|mjs|cjs|ts|rb|php|lua|pl|sh|zig|erl|ex|cs)";

/*
 * Returns whether only the file's owner can read it, so that it may hold a secret. That counts only if the working
 * directory, whose mode is `of_root`, is readable for all, because a umask of 077 makes every file private.
 */
static bool is_private(const FTSENT *entry, mode_t of_root)
{
	return (of_root & S_IROTH) && !(entry->fts_statp->st_mode & (S_IRGRP | S_IROTH));
}

static void list_sources(struct sources *s)
{
	char dot[] = ".", *roots[] = {dot, NULL};
	FTS *tree = fts_open(roots, FTS_PHYSICAL | FTS_NOCHDIR | FTS_XDEV, NULL);
	mode_t of_root = 0;
	size_t seen = 0;

	s->is_listed = true;
	for (FTSENT *entry; tree && !s->is_partial && (entry = fts_read(tree));) {
		s->is_partial = ++seen > ENTRIES_MAX;
		if (!entry->fts_level)
			of_root = entry->fts_info == FTS_D ? entry->fts_statp->st_mode : of_root;
		else if (!fnmatch(foreign, entry->fts_name, FNM_EXTMATCH))
			fts_set(tree, entry, FTS_SKIP);
		else if (entry->fts_info == FTS_F && !fnmatch(languages, entry->fts_name, FNM_EXTMATCH) &&
			 !is_private(entry, of_root))
			strvec_add(&s->paths, entry->fts_path + strlen("./"));
	}
	if (tree)
		fts_close(tree);
}

static bool ends_with_path(const char *path, const char *name)
{
	const size_t n = strlen(path), k = strlen(name);

	return k <= n && !strcmp(path + n - k, name) && (k == n || path[n - k - 1] == '/');
}

const char *sources_find(struct sources *s, const char *name)
{
	char *cwd = *name == '/' ? getcwd(NULL, 0) : NULL;
	const char *below = cwd ? text_after(name, cwd) : NULL, *found = NULL;
	size_t matches = 0;

	free(cwd);
	if (*name == '/' && !(below && *below == '/'))
		return NULL;
	if (!s->is_listed)
		list_sources(s);
	for (size_t i = 0; i < s->paths.n && (below || !s->is_partial); i++)
		if (below ? !strcmp(s->paths.v[i], below + 1)
			  : ends_with_path(s->paths.v[i], text_after(name, "./") ?: name)) {
			found = s->paths.v[i];
			matches++;
		}
	return matches == 1 ? found : NULL;
}

bool sources_read(const char *path, unsigned first, unsigned last, struct strvec *lines)
{
	const int fd = open(path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK | O_CLOEXEC);
	struct buf text = {0};
	struct stat st;
	size_t at = 0;
	bool is_read;

	if (fd < 0)
		return false;
	is_read = !fstat(fd, &st) && S_ISREG(st.st_mode) && !whole_file_read_fd(fd, &text, FILE_BYTES_MAX);
	close(fd);
	for (unsigned number = 1; is_read && number <= last && at < text.len; number++) {
		const char *line = text.data + at, *end = memchr(line, '\n', text.len - at);
		size_t n = end ? (size_t)(end - line) : text.len - at;

		at += n + 1;
		n -= n && line[n - 1] == '\r';
		if (number >= first)
			strvec_addf(lines, "%.*s%s", (int)MIN(n, (size_t)LINE_BYTES_MAX), line,
				    n > LINE_BYTES_MAX ? "..." : "");
	}
	buf_clear(&text);
	return is_read;
}

void sources_clear(struct sources *s)
{
	strvec_clear(&s->paths);
	*s = (struct sources){0};
}

/* Removes the excerpts. If the last one has no end mark, as in a truncated page, the rest of the page is removed. */

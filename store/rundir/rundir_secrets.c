#include "store/rundir/rundir_secrets.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "masking/files.h"
#include "masking/masking.h"
#include "run/host_files/roots.h"
#include "run/host_files/source.h"
#include "store/rundir/input_store.h"
#include "store/rundir/inputs.h"

#include <errno.h>
#include <fnmatch.h>
#include <fts.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

/* A file is searched in pieces. They overlap, so that each secret is whole in one of them. */
enum { PIECE = 1 << 20, OVERLAP = 8 << 10 };

/* ---- the files that the run read ---- */

/* The files of images are left out, because reading one can mean unpacking its image. */
static bool may_have_secrets(const struct inputs *in, const struct input *f)
{
	return (f->use == INPUT_READ || (f->use == INPUT_EXECUTED && secret_file_is_own(f->path, in->cwd))) &&
	       input_needs_content(f) && f->has_digest && f->size <= SETTINGS_BYTES_MAX && !input_root_at(in, f->path);
}

/* Adds the secrets of the recorded content of `f`, which the input store has even if the file has changed. */
static void add_input(struct secrets *s, const char *dir, const struct inputs *in, const struct input *f, bool is_own)
{
	const int stored = input_store_open(dir, in, f), fd = stored < 0 ? input_open_unchanged(in, f) : stored;
	struct buf text = {0};
	const struct read_file file = {f->path, &text, !(f->mode & S_IROTH), input_is_private_elsewhere(in, f)};

	if (fd >= 0 && !lseek(fd, 0, SEEK_SET) && !whole_file_read_fd(fd, &text, SETTINGS_BYTES_MAX)) {
		if (f->use == INPUT_READ)
			secrets_add_private_file(s, &file);
		if (is_own)
			secrets_add_own_file(s, &file);
	}
	close_keeping_errno(fd);
	buf_clear(&text);
}

void rundir_set_checkout(struct inputs *in)
{
	in->checkout = access(in->directory, X_OK) ? getcwd(NULL, 0) : xstrdup(in->directory);
}

void rundir_add_input_secrets(const char *dir, const struct inputs *in, const struct input *f, bool is_own,
			      struct secrets *s)
{
	if (may_have_secrets(in, f))
		add_input(s, dir, in, f, is_own);
}

void rundir_learn_file_secrets(const char *dir, struct inputs *in)
{
	rundir_set_checkout(in);
	for (size_t i = 0; i < in->n; i++) {
		const struct input *f = in->v[i];
		const uint64_t source = XXH3_64bits_withSeed(f->path, strlen(f->path), f->digest + f->mode);
		struct secrets s = {0};

		if (!may_have_secrets(in, f) || masking_knows_source(source))
			continue;
		add_input(&s, dir, in, f, secret_file_is_own(f->path, in->cwd) && !inputs_is_system_path(in, f->path));
		masking_learn(&s, source);
		secrets_clear(&s);
	}
}

/* ---- the directory's own files ---- */

static bool file_holds_secret(const char *path)
{
	const int fd = open(path, O_RDONLY | O_NOFOLLOW | O_CLOEXEC);
	struct buf piece = {0};
	bool found = false;
	ssize_t n = PIECE + OVERLAP;

	for (off_t at = 0; !found && n == PIECE + OVERLAP; at += PIECE) {
		/* A hole has no secret, and reading the holes of a sparse file can take minutes. */
		at = lseek(fd, at, SEEK_DATA);
		if (at < 0) {
			found = errno != ENXIO;
			break;
		}
		buf_reset(&piece);
		n = pread(fd, buf_reserve(&piece, PIECE + OVERLAP), PIECE + OVERLAP, at);
		piece.len = (size_t)MAX(n, 0);
		found = n < 0 || masking_apply(&piece, MASK_TEXT);
	}
	close_keeping_errno(fd);
	buf_clear(&piece);
	return found;
}

/* The pages are not searched, because they are masked. */
bool rundir_holds_secret(const char *dir)
{
	FTS *tree = fts_open((char *[]){(char *)dir, NULL}, FTS_PHYSICAL | FTS_NOCHDIR, NULL);
	bool found = !tree;

	for (const FTSENT *entry; !found && (entry = fts_read(tree));)
		if (entry->fts_info == FTS_F && (entry->fts_level > 1 || fnmatch("*.html", entry->fts_name, 0) != 0))
			found = file_holds_secret(entry->fts_path);
	if (tree)
		fts_close(tree);
	return found;
}

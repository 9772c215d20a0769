#include "tracer/vfs/epoch_follow.h"

#include "base/mem.h"
#include "base/printable.h"
#include "run/host_files/epoch.h"
#include "tracer/core/output.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	/* An attempt goes on silently for twice its length and this many syscalls, so that a build that meets ever
	 * newer files is not restarted for each of them. */
	LOOKAHEAD_CALLS = 2000,
	FAR_S = 3600,
	PEM_BYTES_MIN = 400,
	PEM_BYTES_MAX = 16384,
};

static bool met_newer_file(const struct sim *s)
{
	return s->vfs->inodes.newest_s >= s->cfg->epoch_s;
}

static bool far_from_host(const struct sim *s)
{
	return llabs(s->cfg->epoch_s - s->host_start.tv_sec) > FAR_S;
}

static bool has_certificate_name(const char *path)
{
	static const char *const suffixes[] = {".cer", ".der", ".jks", ".keystore", ".p12", ".pfx"};
	const char *dot = strrchr(path, '.');

	for (size_t i = 0; dot && i < ARRAY_LEN(suffixes); i++)
		if (!strcmp(dot, suffixes[i]))
			return true;
	return false;
}

/* The system's root certificates are valid for decades, and nearly every TLS library reads them. */
static bool is_certificate(int fd, const char *path)
{
	static const char mark[] = "-----BEGIN CERTIFICATE-----";
	char text[PEM_BYTES_MAX];
	ssize_t n;

	if (!strncmp(path, "/usr/", 5) || !strncmp(path, "/lib/", 5))
		return false;
	if (has_certificate_name(path))
		return true;
	n = pread(fd, text, sizeof text, 0);
	return n > 0 && memmem(text, (size_t)n, mark, sizeof mark - 1);
}

void epoch_opened(struct sim *s, int fd, const struct stat *st)
{
	struct inodes *inodes = &s->vfs->inodes;
	struct epoch_watch *w = &s->epoch;
	char path[PATH_MAX];
	bool future;
	bool may_be_certificate;
	ssize_t n;

	if (!S_ISREG(st->st_mode) || inodes_find_times(inodes, st->st_dev, st->st_ino) || !inodes_met(inodes, st))
		return;
	future = !w->future_file && st->st_mtime >= s->cfg->epoch_s;
	may_be_certificate =
		!w->certificate && st->st_size >= PEM_BYTES_MIN && st->st_size <= PEM_BYTES_MAX && far_from_host(s);
	if (!future && !may_be_certificate)
		return;
	n = view_path_of(fd, path);
	if (n <= 0)
		return;
	path[n] = 0;
	if (future)
		w->future_file = xstrdup(path);
	if (may_be_certificate && is_certificate(fd, path))
		w->certificate = xstrdup(path);
}

void epoch_step(struct sim *s)
{
	struct epoch_watch *w = &s->epoch;

	if (!s->cfg->epoch_follows || !met_newer_file(s))
		return;
	if (!w->restart_at) {
		w->restart_at = 2 * s->hash.calls + LOOKAHEAD_CALLS;
		s->echo[0].fd = s->echo[1].fd = -1;
	}
	if (s->hash.calls >= w->restart_at)
		s->finished = true;
}

static void add_hint(struct sim *s, const char *what, const char *path)
{
	struct buf *out = &s->res->hints;

	buf_adds(out, "the run's date is ");
	epoch_format(out, s->cfg->epoch_s);
	buf_addf(out, ", and it read %s", what);
	if (path) {
		buf_adds(out, " (");
		printable_add(out, path, strlen(path));
		buf_addc(out, ')');
	}
	buf_adds(out, "; -epoch now gives it the host's date\n");
}

static bool complains_of_certificate(const struct sim *s)
{
	return output_mentions(s, (const char *const[]){"certificate", "x509", "ssl", "tls", "handshake", NULL});
}

/* Build tools compare the times of files with the clock. Few other programs do. */
static bool minds_file_times(const struct sim *s)
{
	static const char *const tools[] = {"make", "gmake", "ninja", "cmake", "meson", "cargo", "rustup"};

	for (size_t i = 0; i < s->executed.n; i++)
		for (size_t k = 0; k < ARRAY_LEN(tools); k++)
			if (!strcmp(basename(s->executed.path[i]), tools[k]))
				return true;
	return output_mentions(
		s, (const char *const[]){"in the future", "clock skew", "mtime", "timestamp", "newer", NULL});
}

void epoch_end(struct sim *s)
{
	struct epoch_watch *w = &s->epoch;

	if (s->cfg->epoch_follows && met_newer_file(s) && !s->res->again && s->res->cls != CLASS_HARNESS)
		s->res->later_epoch_s = epoch_after(s->vfs->inodes.newest_s);
	else if (w->certificate && complains_of_certificate(s))
		add_hint(s, "a certificate that may not be valid then", w->certificate);
	else if (met_newer_file(s) && far_from_host(s) && minds_file_times(s))
		add_hint(s, "a file that is newer", w->future_file);
	free(w->future_file);
	free(w->certificate);
}

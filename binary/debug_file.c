/* libdwfl has such a search, but it knows no sandbox, uses the network at once, and does not name what it rejects. */
#include "binary/debug_file.h"

#include "base/mem.h"
#include "base/parse/prefix.h"
#include "binary/libdw.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { BUILD_ID_MAX = 64 };

struct debug_search debug_search;

/* How one file refers to another. */
struct link {
	const char *from, *name;
	char id[2 * BUILD_ID_MAX + 1]; /* if it is empty, the checksum identifies the file */
	uint32_t crc;
};

static void set_id(struct link *l, const unsigned char *bytes, ssize_t n)
{
	for (ssize_t i = 0; n <= BUILD_ID_MAX && i < 2 * n; i++)
		l->id[i] = "0123456789abcdef"[i % 2 ? bytes[i / 2] & 15 : bytes[i / 2] >> 4];
}

static void read_id(struct link *l, const struct elf_file *elf)
{
	const void *bytes = NULL;
	const ssize_t n = dwelf_elf_gnu_build_id(elf->elf, &bytes);

	set_id(l, bytes, n);
}

static uint32_t crc32_of(const struct mapped_file *f)
{
	uint32_t crc = UINT32_MAX;

	for (size_t i = 0; i < f->size; i++) {
		crc ^= f->data[i];
		for (int bit = 0; bit < 8; bit++)
			crc = crc >> 1 ^ (0xedb88320 & -(crc & 1));
	}
	return ~crc;
}

/* A shared file of dwz may have only strings. */
static bool has_dwarf(const struct elf_file *f)
{
	return elf_file_has_section(f, ".debug_info") || elf_file_has_section(f, ".zdebug_info") ||
	       elf_file_has_section(f, ".debug_str");
}

/* NULL if the file is the right one. */
static const char *objection(const struct link *l, struct symbols *s)
{
	struct link own = {0};

	if (mprotect((void *)(uintptr_t)s->image.data, s->image.size, PROT_READ | PROT_WRITE) < 0 ||
	    !elf_file_open_memory(&s->file, s->image.data, s->image.size) || !has_dwarf(&s->file))
		return "it is damaged, or has no debug information";
	read_id(&own, &s->file);
	return (*l->id ? !strcmp(l->id, own.id) : l->crc == crc32_of(&s->image)) ? NULL : "it belongs to another build";
}

static struct {
	const char *path;
	struct mapped_file *image;
} on_host;

static void map_on_host(void)
{
	const int fd = open(on_host.path, O_RDONLY | O_CLOEXEC | O_NONBLOCK);

	mapped_file_open_fd(on_host.image, fd);
	if (fd >= 0)
		close(fd);
}

/* The sandbox has the images and what guests have built. But with recorded inputs, it has only what guests read. */
static bool map_anywhere(struct mapped_file *image, const char *path)
{
	on_host.path = path;
	on_host.image = image;
	if (!mapped_file_open(image, path) && debug_search.call_on_host)
		debug_search.call_on_host(map_on_host);
	return image->data;
}

/* `from` is the referring file's path below its root. */
static void add_debug_dir(struct strvec *paths, const char *dir, const struct link *l, const char *from)
{
	if (*l->id)
		strvec_addf(paths, "%s/.build-id/%.2s/%s.debug", dir, l->id, l->id + 2);
	if (text_after(l->name, SYSTEM_DEBUG_DIR "/"))
		strvec_addf(paths, "%s%s", dir, text_after(l->name, SYSTEM_DEBUG_DIR));
	else
		strvec_addf(paths, "%s%.*s%s", dir, (int)(basename(from) - from), from, l->name);
}

/* Any directory above the file may be the root of a node's image, or of an unpacked package. */
static struct strvec candidates(const struct link *l)
{
	const int n = *l->name == '/' ? 0 : (int)(basename(l->from) - l->from);
	struct strvec paths = {0};

	for (size_t i = 0; i < debug_search.dirs.n; i++) {
		add_debug_dir(&paths, debug_search.dirs.v[i], l, l->from);
		strvec_addf(&paths, "%s/%s", debug_search.dirs.v[i], basename(l->name));
	}
	strvec_addf(&paths, "%.*s%s", n, l->from, l->name);
	if (n)
		strvec_addf(&paths, "%.*s.debug/%s", n, l->from, l->name);
	for (const char *slash = l->from; (slash = strchr(slash, '/')); slash++) {
		char *dir = xasprintf("%.*s" SYSTEM_DEBUG_DIR, (int)(slash - l->from), l->from);

		add_debug_dir(&paths, dir, l, slash);
		free(dir);
	}
	return paths;
}

/* Returns the path of *out, which the caller frees; or NULL. */
static char *follow(struct debug_file *d, const struct link *l, struct symbols *out)
{
	const char *cache = *l->id ? debug_file_cache() : NULL;
	char *found = NULL;
	struct strvec paths = candidates(l);
	bool last_exists = false;

	if (cache)
		strvec_addf(&paths, "%s/%s/debuginfo", cache, l->id);
	for (size_t i = 0; i < paths.n && !found; i++) {
		const char *why;

		last_exists = strcmp(paths.v[i], l->from) != 0 && map_anywhere(&out->image, paths.v[i]);
		why = last_exists ? objection(l, out) : NULL;
		if (why) {
			strvec_addf(&d->ignored, "%s: %s", paths.v[i], why);
			symbols_close(out);
		} else if (last_exists) {
			found = xstrdup(paths.v[i]);
		}
	}
	if (cache && !last_exists)
		d->wanted = xstrdup(l->id);
	strvec_clear(&paths);
	return found;
}

/* Without that file the debug file is dropped, because libdw would take one of any build. */
static void find_shared(struct debug_file *d)
{
	size_t size;
	struct link l = {.from = d->path, .name = elf_file_section(&d->main.file, ".gnu_debugaltlink", &size)};
	const char *end = l.name ? memchr(l.name, 0, size) : NULL;

	if (!end)
		return;
	set_id(&l, (const unsigned char *)end + 1, l.name + size - end - 1);
	free(follow(d, &l, &d->shared));
	if (d->shared.image.data)
		return;
	strvec_addf(&d->ignored, "%s: it needs %s", d->path, l.name);
	symbols_close(&d->main);
	free(d->path);
	d->path = NULL;
}

void debug_file_find(struct debug_file *d, const char *program, const struct elf_file *elf)
{
	struct link l = {.from = program};

	*d = (struct debug_file){0};
	read_id(&l, elf);
	l.name = dwelf_elf_gnu_debuglink(elf->elf, &l.crc) ?: *l.id ? basename(program) : NULL;
	d->path = l.name ? follow(d, &l, &d->main) : NULL;
	if (d->path)
		find_shared(d);
}

void debug_file_close(struct debug_file *d)
{
	symbols_close(&d->main);
	symbols_close(&d->shared);
	strvec_clear(&d->ignored);
	free(d->wanted);
	free(d->path);
}

/* Returns the variable's directory as an absolute path, followed by `rest`; or NULL if it is not set. */
static char *path_from_variable(const char *name, const char *rest)
{
	const char *dir = getenv(name) ?: "";
	char *cwd = *dir && *dir != '/' ? getcwd(NULL, 0) : NULL;
	char *path = cwd ? xasprintf("%s/%s%s", cwd, dir, rest) : *dir == '/' ? xasprintf("%s%s", dir, rest) : NULL;

	free(cwd);
	return path;
}

/* Returns the cache that libdebuginfod would choose. It prefers the cache of its old releases if that exists. */
static char *find_cache(void)
{
	char *path;

	if (!*(getenv("DEBUGINFOD_URLS") ?: ""))
		return NULL;
	if ((path = path_from_variable("DEBUGINFOD_CACHE_PATH", "")))
		return path;
	path = path_from_variable("HOME", "/.debuginfod_client_cache");
	if (path && !access(path, F_OK))
		return path;
	free(path);
	return path_from_variable("XDG_CACHE_HOME", "/debuginfod_client")
		       ?: path_from_variable("HOME", "/.cache/debuginfod_client");
}

const char *debug_file_cache(void)
{
	static const char *cache;

	return cache = cache ?: find_cache();
}

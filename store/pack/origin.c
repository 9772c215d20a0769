#include "store/pack/origin.h"

#include "base/io.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "masking/files.h"
#include "run/host_files/roots.h"
#include "run/host_files/source.h"
#include "store/pack/installed.h"
#include "store/rundir/inputs.h"

#include <elf.h>
#include <errno.h>
#include <fcntl.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- code ---- */

static const char source_names[] =
	"*.@(c|h|cc|cpp|cxx|hh|hpp|hxx|s|S|go|rs|zig|java|kt|scala|groovy|clj|cs|swift|py|pyi|pyx|rb|pl|pm|php|lua|tcl|"
	"js|mjs|cjs|jsx|ts|mts|cts|tsx|vue|svelte|css|ex|erl|hs|ml|dart|sh|bash|proto|cmake)";

static const char output_names[] =
	"@(*.@(o|a|d|rlib|rmeta|gcno|class|jar|war|kotlin_module|pyc|beam|dll|wasm|tsbuildinfo)|*.@(js|mjs|cjs|ts|css).map|"
	"MANIFEST.MF)";

static bool has_name(const char *path, const char *pattern)
{
	return !fnmatch(pattern, basename(path), FNM_EXTMATCH);
}

/* Returns whether the content begins with the header of an ELF file other than a core dump. */
static bool is_elf_code(const struct buf *start)
{
	Elf64_Ehdr header;

	if (start->len < sizeof header)
		return false;
	memcpy(&header, start->data, sizeof header);
	return !memcmp(header.e_ident, ELFMAG, SELFMAG) && header.e_type != ET_CORE;
}

/*
 * Returns whether the file is code: it was executed, has a source file's extension, or begins with "#!". Below /etc
 * only an executed file counts, because shell code such as that of profile.d holds settings.
 */
static bool is_source(const struct input *f, const struct buf *start)
{
	return f->use == INPUT_EXECUTED ||
	       (!input_path_below(f->path, "/etc") &&
		(has_name(f->path, source_names) || (start->len > 2 && !memcmp(start->data, "#!", 2))));
}

/* ---- files that a build makes of tracked ones ---- */

static bool has_same_bytes(const struct input *f, const char *path)
{
	struct stat st;
	const int fd = !lstat(path, &st) && S_ISREG(st.st_mode) && st.st_size == f->size
			       ? open(path, O_RDONLY | O_CLOEXEC)
			       : -1;
	uint64_t digest;
	const bool same = fd >= 0 && input_digest(fd, -1, &digest) == f->size && digest == f->digest;

	close_keeping_errno(fd);
	return same;
}

/*
 * Returns whether `path` is a JSON file whose value equals `content`. Bytes are not compared, because the TypeScript
 * compiler reformats the JSON files that it copies.
 */
static bool has_same_json(const json_t *content, const char *path)
{
	json_t *other = content && has_name(path, "*.json") ? json_load_file(path, JSON_REJECT_DUPLICATES, NULL) : NULL;
	const bool same = other && json_equal(content, other);

	json_decref(other);
	return same;
}

/*
 * Returns whether a build has made the file from a tracked one: it is a copy, like target/classes/app.properties, or
 * compiled TypeScript, like dist/app.js from src/app.ts.
 */
static bool is_made_of_tracked(const struct origins *o, const struct input *f, const struct buf *start)
{
	const bool is_json = has_name(f->path, "*.json") && (int64_t)start->len == f->size;
	json_t *content = is_json ? json_loadb(start->data, start->len, JSON_REJECT_DUPLICATES, NULL) : NULL;
	const char *name = basename(f->path);
	char *typescript = xasprintf("%.*s", (int)strlen(name) - 2, name);
	struct strvec namesakes = {0};
	bool found = false;

	tracked_namesakes(&o->tracked, f->path, &namesakes);
	for (size_t i = 0; !found && i < namesakes.n; i++) {
		const char *other = basename(namesakes.v[i]);

		found = has_same_bytes(f, namesakes.v[i]) || has_same_json(content, namesakes.v[i]) ||
			(has_name(name, "*.?([mc])js") && !strncmp(other, typescript, strlen(typescript)) &&
			 !fnmatch("ts?(x)", other + strlen(typescript), FNM_EXTMATCH));
	}
	strvec_clear(&namesakes);
	free(typescript);
	json_decref(content);
	return found;
}

/* ---- settings ---- */

static bool is_named_like_settings(const char *path)
{
	static const char names[] = "@(*@(config|settings|secret|credential)*|"
				    "?(*[-_.])@(conf|cfg|env|environment|local|key|keys|creds|private)?([-_.]*))";
	const int flags = FNM_EXTMATCH | FNM_CASEFOLD;
	char *directory = xstrndup(path, (size_t)(basename(path) - 1 - path));
	const bool found = !fnmatch(names, basename(path), flags) || !fnmatch(names, basename(directory), flags);

	free(directory);
	return found;
}

static bool has_tracked_namesake(const struct origins *o, const char *path)
{
	struct strvec namesakes = {0};
	bool found = false;

	tracked_namesakes(&o->tracked, path, &namesakes);
	for (size_t i = 0; i < namesakes.n; i++)
		found |= !strcmp(basename(namesakes.v[i]), basename(path));
	strvec_clear(&namesakes);
	return found;
}

/*
 * Returns ORIGIN_SETTINGS if an untracked source file seems to hold local settings, like local_settings.py, and
 * otherwise ORIGIN_LOCAL_CODE. Git ignores both settings and build output. Build output has an ignored directory of its
 * own, as when src/config.js becomes dist/config.js, or says "generated" in its first lines.
 */
static enum origin origin_of_source(const struct origins *o, const char *path, const struct buf *source)
{
	enum { FIRST_BYTES = 512 };
	const enum ignoring ignoring = path ? tracked_ignoring(&o->tracked, path) : NOT_IGNORED;
	const char *mark = source->len ? strcasestr(source->data, "generated") : NULL;
	bool is_settings = *o->tracked.error.msg && path && is_named_like_settings(path); /* Git cannot say */

	if (ignoring == IGNORED_ALONE)
		is_settings = is_named_like_settings(path) || !mark || mark - source->data > FIRST_BYTES;
	else if (ignoring == IGNORED_WITH_DIRECTORY)
		is_settings = is_named_like_settings(path) && !has_tracked_namesake(o, path);
	return is_settings ? ORIGIN_SETTINGS : ORIGIN_LOCAL_CODE;
}

/* ---- the decision ---- */

/*
 * Returns the real path of this machine's copy of the input, which the caller frees; or NULL if it has changed or is
 * gone.
 */
static char *host_path(const struct inputs *in, const struct input *f)
{
	const int fd = input_open_unchanged(in, f);
	char *link = xasprintf("/proc/self/fd/%d", fd), *path = fd < 0 ? NULL : realpath(link, NULL);

	free(link);
	close_keeping_errno(fd);
	return path;
}

/* Returns `directory`, or NULL if it is "/": a run that starts in the root directory has no project. */
static const char *as_project(const char *directory)
{
	return directory[1] ? directory : NULL;
}

static bool is_included(const struct origins *o, const char *path)
{
	for (size_t i = 0; path && i < o->included.n; i++)
		if (input_path_below(path, o->included.v[i]))
			return true;
	return false;
}

/*
 * Returns the origin of a .pyc file, which is that of its source. Python reads DIR/__pycache__/NAME.TAG.pyc in place of
 * DIR/NAME.py, and both contain the same constants.
 */
static enum origin origin_of_bytecode(struct origins *o, const char *path, struct buf *source)
{
	const char *cache = strstr(path, "/__pycache__/");
	enum origin origin = ORIGIN_PROJECT;
	char *file;

	if (!cache)
		return origin;
	file = xasprintf("%.*s/%.*s.py", (int)(cache - path), path, (int)strcspn(basename(path), "."), basename(path));
	if (tracked_state(&o->tracked, file) != TRACKED && !is_included(o, file) &&
	    !whole_file_read(AT_FDCWD, file, source, SIZE_MAX))
		origin = origin_of_source(o, file, source);
	free(file);
	return origin;
}

static enum origin origin_on_host(struct origins *o, const struct input *f, const struct buf *start, const char *path,
				  struct buf *source)
{
	const enum tracking tracking = path ? tracked_state(&o->tracked, path) : UNTRACKED;

	if (path &&
	    (installed_by_marker(path, as_project(o->inputs.checkout)) || installed_as_default(path, &o->conffiles)))
		return ORIGIN_INSTALLED;
	if (tracking == TRACKED || is_included(o, f->path) || is_included(o, path))
		return ORIGIN_PROJECT;
	if (path && has_name(path, "*.pyc"))
		return origin_of_bytecode(o, path, source);
	if (is_elf_code(start) || has_name(f->path, output_names) || is_made_of_tracked(o, f, start))
		return ORIGIN_PROJECT;
	if (!is_source(f, start))
		return tracking == UNTRACKED ? ORIGIN_UNKNOWN : ORIGIN_CHANGED;
	buf_add(source, start->data, start->len);
	buf_adds(source, "");
	return f->use == INPUT_EXECUTED || tracking != UNTRACKED ? ORIGIN_LOCAL_CODE
								 : origin_of_source(o, path, source);
}

enum origin origin_of(struct origins *o, const struct input *f, const struct buf *start, struct buf *source)
{
	const struct inputs *in = &o->inputs;
	enum origin origin;
	char *path;

	if (input_root_at(in, f->path) || installed_by_path(f->path, as_project(in->cwd)))
		return ORIGIN_INSTALLED;
	path = host_path(in, f);
	origin = origin_on_host(o, f, start, path, source);
	free(path);
	return origin;
}

bool origin_is_uncommitted(struct origins *o, const struct input *f)
{
	const struct inputs *in = &o->inputs;
	char *path;
	bool is_tracked;

	if (input_root_at(in, f->path) || !secret_file_is_own(f->path, in->cwd) || inputs_is_system_path(in, f->path) ||
	    installed_by_path(f->path, as_project(in->cwd)))
		return false;
	path = host_path(in, f);
	is_tracked = path && tracked_state(&o->tracked, path) == TRACKED;
	free(path);
	return !is_tracked;
}

/*
 * Adds a path of -include to o->included. It may be a path of this machine or of the guests, and may name a deleted
 * file that the input store still has. Returns 0, or -1 with *e.
 */
static int add_included(struct origins *o, const char *word, struct err *e)
{
	char *real = realpath(word, NULL),
	     *recorded = *word == '/' ? xstrdup(word) : input_path_join(o->inputs.cwd, word);
	const char *rest = real ? input_path_below(real, o->inputs.checkout) : NULL;
	const bool is_input = inputs_find(&o->inputs, recorded);

	if (real)
		strvec_add(&o->included, real);
	if (rest && *rest)
		strvec_addf(&o->included, "%s%s", o->inputs.cwd[1] ? o->inputs.cwd : "", rest);
	if (!real && is_input)
		strvec_add(&o->included, recorded);
	free(recorded);
	if (!real && !is_input)
		return err_set(e, 0, "-include %s: no such file or directory, here or among the run's inputs", word);
	free(real);
	return 0;
}

int origins_open(struct origins *o, const struct inputs *in, const struct strvec *included, struct err *e)
{
	*o = (struct origins){.inputs = *in};
	o->inputs.checkout = realpath(in->checkout ? in->checkout : ".", NULL);
	if (!o->inputs.checkout)
		return err_set(e, errno, "cannot find the project's directory");
	tracked_open(&o->tracked, o->inputs.checkout);
	for (size_t i = 0; i < included->n; i++)
		if (add_included(o, included->v[i], e) < 0)
			return -1;
	return 0;
}

void origins_close(struct origins *o)
{
	tracked_close(&o->tracked);
	buf_clear(&o->conffiles);
	strvec_clear(&o->included);
	free(o->inputs.checkout);
	*o = (struct origins){0};
}

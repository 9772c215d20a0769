#include "report/find/debug_files.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/text.h"
#include "binary/debug_file.h"
#include "report/report_run.h"
#include "trial/worker.h"

#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

/*
 * The time limit for all downloads of a command. The engine serves no run meanwhile, so it is below GRACE_S of
 * trial/lanes.c.
 */
enum { FETCH_LIMIT_S = 15 };

/* What the command has done about debug files so far. All its engines share this. */
static struct {
	struct strvec asked, fetched; /* build IDs */
	struct strvec ignored, without_lines;
	int64_t fetch_ms;
} seen;

static bool add_new(struct strvec *set, const char *text)
{
	if (strvec_has(set, text))
		return false;
	strvec_add(set, text);
	return true;
}

/*
 * Downloads the debug file with this build ID into the cache. Returns 0 or an errno. Call it only in a child process,
 * so that no supervisor inherits libcurl and its threads.
 */
static int download(const char *id, int limit_s)
{
	void *library = dlopen("libdebuginfod.so.1", RTLD_NOW);
	void *(*begin)(void) = library ? dlsym(library, "debuginfod_begin") : NULL;
	int (*find)(void *, const char *, int, char **) = begin ? dlsym(library, "debuginfod_find_debuginfo") : NULL;
	char *cache = xstrdup(debug_file_cache());
	sigset_t none;
	int fd;

	if (!find)
		return ELIBACC;
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	sigemptyset(&none);
	sigprocmask(SIG_SETMASK, &none, NULL);
	alarm((unsigned)limit_s + 2); /* the library's own limit comes first, and removes the partial file */
	setenv("DEBUGINFOD_MAXTIME", xasprintf("%d", limit_s), 1);
	setenv("DEBUGINFOD_CACHE_PATH", cache, 1);
	*strrchr(cache, '/') = 0;
	mkdir(cache, 0700);
	fd = find(begin(), id, 0, NULL);
	return fd < 0 ? -fd : 0;
}

static void fetch(const char *id, const char *file, struct reporter *r)
{
	const long own_limit_s = strtol(getenv("DEBUGINFOD_MAXTIME") ?: "", NULL, 10);
	const int64_t start_ms = sweep_now_ms(),
		      left_s = (own_limit_s > 0 ? MIN(own_limit_s, (long)FETCH_LIMIT_S) : FETCH_LIMIT_S) -
			       seen.fetch_ms / 1000;
	int status = 0, code;
	pid_t child;

	if (left_s <= 0)
		return;
	child = fork();
	if (!child)
		_exit(download(id, (int)left_s));
	if (child < 0 || TEMP_FAILURE_RETRY(waitpid(child, &status, 0)) < 0)
		code = errno;
	else
		code = WIFEXITED(status) ? WEXITSTATUS(status) : WTERMSIG(status) == SIGALRM ? ETIME : EINTR;
	seen.fetch_ms += sweep_now_ms() - start_ms;
	if (!code) {
		strvec_add(&seen.fetched, id);
	} else if (code != ENOENT) {
		if (code !=
		    EFBIG) /* DEBUGINFOD_MAXSIZE concerns one file; after other errors, the next would fail too */
			seen.fetch_ms += (int64_t)FETCH_LIMIT_S * 1000;
		reporter_message(
			r,
			"cannot fetch the debug file of %s from DEBUGINFOD_URLS: %s; try debuginfod-find debuginfo %s",
			file,
			code == ELIBACC ? "libdebuginfod is not installed"
			: code == ETIME ? "it takes too long"
			: code == EFBIG ? "it exceeds DEBUGINFOD_MAXSIZE"
					: strerror(code),
			id);
	}
}

bool debug_files_review(const struct run_result *res, struct reporter *r)
{
	const struct buf *text = &res->missing_debug_files;
	const bool matters = res->cls != CLASS_PASS || res->stopped; /* shrinking stops a run once it has its stacks */
	json_t *all = text->len && matters ? json_loadb(text->data, text->len, 0, NULL) : NULL;
	bool has_more = false;

	for (size_t i = 0; i < json_array_size(all); i++) {
		const json_t *j = json_array_get(all, i), *ignored = json_object_get(j, "ignored");
		const char *id = json_text_at(j, "wanted"), *file = json_text_at(j, "file"), *why;

		if (*id && add_new(&seen.asked, id))
			fetch(id, file, r);
		if (strvec_has(&seen.fetched, id)) {
			has_more = true;
			continue;
		}
		for (size_t k = 0; (why = json_string_value(json_array_get(ignored, k))); k++)
			if (add_new(&seen.ignored, why))
				reporter_message(r, "ignoring the debug file %s", why);
		if (json_flag_at(j, "own"))
			add_new(&seen.without_lines, file);
	}
	json_decref(all);
	return has_more;
}

/*
 * Returns whether the find's text has "FILE+0x", a frame without a source line. Several runs contribute to a find, and
 * it shows few of their frames, so only its text tells which files matter.
 */
static bool has_offset_in(const char *file, const char *details, const struct find_lines *lines)
{
	char *offset = xasprintf("%s+0x", file);
	bool has = strstr(details, offset);

	for (size_t i = 0; i < lines->n; i++)
		has |= lines->v[i].role != ROLE_OUTPUT && !lines->v[i].is_detail && strstr(lines->v[i].text, offset);
	free(offset);
	return has;
}

void debug_files_command(const char *verb, struct buf *out)
{
	shell_quote(out, program_invocation_name);
	buf_addf(out, " %s ", verb);
	for (size_t i = 0; i < debug_search.dirs.n; i++) {
		buf_adds(out, "-debug-dir ");
		shell_quote(out, debug_search.dirs.v[i]);
		buf_addc(out, ' ');
	}
}

void debug_files_hint(const struct find_record *f, const char *details, struct find_lines *lines)
{
	struct buf text = {0};

	for (size_t i = 0; i < seen.without_lines.n; i++)
		if (has_offset_in(seen.without_lines.v[i], details, lines))
			buf_addf(&text, "%s%s", text.len ? " and " : "for source lines in ", seen.without_lines.v[i]);
	if (!text.len)
		return;
	buf_adds(&text, ", install its debug symbols or set DEBUGINFOD_URLS, and run: ");
	debug_files_command(f->failure.cls == CLASS_TIMEOUT ? "replay" : "shrink", &text);
	shell_quote(&text, f->dir);
	find_lines_add(lines, ROLE_HINT, RANK_CONTEXT, text.data);
	buf_clear(&text);
}

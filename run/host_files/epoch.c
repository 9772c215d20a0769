#include "run/host_files/epoch.h"

#include "base/mem.h"
#include "run/config/guestenv.h"
#include "run/host_files/program_search.h"
#include "run/run.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum { HOUR_S = 3600 };

struct estimate {
	int64_t epoch_s;
	const char *const *hidden;
};

int64_t epoch_after(int64_t seconds)
{
	return (seconds / HOUR_S + 1) * HOUR_S;
}

int64_t epoch_now(void)
{
	struct timespec now;

	syscall(SYS_clock_gettime, CLOCK_REALTIME, &now); /* the supervisor cannot use the vDSO */
	return now.tv_sec + 1;
}

void epoch_format(struct buf *out, int64_t seconds)
{
	time_t t = seconds;
	struct tm tm;

	gmtime_r(&t, &tm);
	buf_addf(out, "%d-%02d-%02dT%02d:%02d:%02dZ", tm.tm_year + 1900, tm.tm_mon + 1, tm.tm_mday, tm.tm_hour,
		 tm.tm_min, tm.tm_sec);
}

static bool is_hidden(const struct estimate *est, const char *path)
{
	char *real = est->hidden ? realpath(path, NULL) : NULL;
	bool hidden = false;

	for (const char *const *h = est->hidden; real && *h && !hidden; h++) {
		size_t n = strlen(*h);

		hidden = !strncmp(real, *h, n) && (!real[n] || real[n] == '/');
	}
	free(real);
	return hidden;
}

/* Logs and reports are not code: what one run prints must not change the date of the next. */
static bool has_code_suffix(const char *path)
{
	static const char *const suffixes[] = {".c",  ".cc",  ".cjs", ".class", ".cpp", ".go", ".h",  ".jar", ".java",
					       ".js", ".lua", ".mjs", ".pl",    ".py",  ".rb", ".rs", ".sh",  ".ts"};
	const char *dot = strrchr(path, '.');

	for (size_t i = 0; dot && i < ARRAY_LEN(suffixes); i++)
		if (!strcmp(dot, suffixes[i]))
			return true;
	return false;
}

static void consider(struct estimate *est, const char *path, bool only_executable)
{
	struct stat st;

	if (path && stat(path, &st) == 0 && S_ISREG(st.st_mode) && st.st_mtime >= est->epoch_s &&
	    st.st_mtime < EPOCH_LATEST_FILE && (!only_executable || st.st_mode & 0111) && !is_hidden(est, path))
		est->epoch_s = epoch_after(st.st_mtime);
}

static void consider_code_in(struct estimate *est, const char *path)
{
	DIR *dir = opendir(path);
	struct stat st;

	if (!dir)
		return;
	/* The files of a directory like /tmp are other people's. */
	if (fstat(dirfd(dir), &st) == 0 && !(st.st_mode & S_ISVTX)) {
		for (const struct dirent *entry; (entry = readdir(dir));) {
			char *file = xasprintf("%s/%s", path, entry->d_name);

			/* A directory or a link may lead to a mount that does not answer. */
			if (entry->d_name[0] != '.' && entry->d_type == DT_REG)
				consider(est, file, !has_code_suffix(file));
			free(file);
		}
	}
	closedir(dir);
}

int64_t epoch_estimate(const struct run_config *cfg, const char *const *hidden, const char *config_file)
{
	struct estimate est = {.epoch_s = cfg->epoch_s, .hidden = hidden};
	char *program;
	char *slash;

	consider(&est, "/etc/ld.so.cache", false); /* every dynamically linked program reads it */
	consider(&est, config_file, false);
	consider_code_in(&est, ".");
	if (!cfg->argv[0])
		return est.epoch_s;
	for (char **arg = cfg->argv + 1; *arg; arg++)
		if (has_code_suffix(*arg))
			consider(&est, *arg, false);
	program = find_program(cfg->argv[0], (char *const *)cfg->env);
	consider(&est, program, false);
	slash = program && cfg->argv[0][0] != '/' && strchr(cfg->argv[0], '/') ? strrchr(program, '/') : NULL;
	if (slash) {
		*slash = 0;
		consider_code_in(&est, program);
	}
	free(program);
	return est.epoch_s;
}

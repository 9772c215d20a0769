#include "run/config/hidden.h"

#include "base/err.h"
#include "base/mem.h"
#include "run/config/guestenv.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <libgen.h>
#include <pwd.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Where the file behind a descriptor lies, if it has a name still. */
static bool written_file(int fd, char path[4096])
{
	char link[40];
	struct stat st, there;
	ssize_t n;
	int flags = fcntl(fd, F_GETFL);

	if (flags < 0 || (flags & O_ACCMODE) == O_RDONLY || fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
		return false;
	snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
	n = readlink(link, path, 4095);
	if (n <= 0)
		return false;
	path[n] = 0;
	return lstat(path, &there) == 0 && there.st_dev == st.st_dev && there.st_ino == st.st_ino;
}

static const char *add(struct strvec *l, const char *path)
{
	for (size_t i = 0; i < l->n; i++)
		if (!strcmp(l->v[i], path))
			return l->v[i];
	strvec_add(l, path);
	return l->v[l->n - 1];
}

void hide_written_files(struct strvec *list)
{
	char path[4096];
	struct dirent *ent;
	DIR *d = opendir("/proc/self/fd");

	while (d && (ent = readdir(d)))
		if (ent->d_name[0] != '.' && written_file(atoi(ent->d_name), path))
			add(list, path);
	if (d)
		closedir(d);
}

void hide_state_of_others(struct strvec *list)
{
	/*
	 * Every Java VM writes counters to /tmp/hsperfdata_USER/PID, several times a second, and a new one looks through the files
	 * of the others (-XX:+UsePerfData). The user's own directory may come into being while the run goes on.
	 */
	const struct passwd *user = getpwuid(getuid());
	char own[300];
	glob_t found;

	if (user && snprintf(own, sizeof own, "/tmp/hsperfdata_%s", user->pw_name) < (int)sizeof own)
		add(list, own);
	if (glob("/tmp/hsperfdata_*", GLOB_NOSORT, NULL, &found) == 0)
		for (size_t i = 0; i < found.gl_pathc; i++)
			add(list, found.gl_pathv[i]);
	globfree(&found);
}

static bool is_above(const char *dir, const char *path)
{
	size_t n = strlen(dir);

	return !strncmp(dir, path, n) && (path[n] == '/' || !path[n] || n == 1);
}

/* Without symbolic links but the last: that one hides itself, not what it points to. NULL with errno. */
static char *full_path(const char *path)
{
	char *name, *dir, *above, *full = NULL;
	struct stat st;

	if (lstat(path, &st) == 0 && S_ISDIR(st.st_mode))
		return realpath(path, NULL);
	name = xstrdup(path);
	dir = xstrdup(path);
	above = realpath(dirname(dir), NULL);
	if (above)
		full = xasprintf("%s/%s", strcmp(above, "/") ? above : "", basename(name));
	free(above);
	free(dir);
	free(name);
	return full;
}

const char *hide_path(struct strvec *list, const char *path, struct err *e)
{
	char *full = full_path(path), cwd[4096];
	const char *kept = NULL;

	if (!full || !getcwd(cwd, sizeof cwd))
		err_set(e, errno, "cannot hide '%s'", path);
	else if (is_above(full, cwd))
		err_set(e, 0, "cannot hide '%s': the run's working directory is '%s'", path, cwd);
	else
		kept = add(list, full);
	free(full);
	return kept;
}

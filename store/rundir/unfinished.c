#include "store/rundir/unfinished.h"

#include "base/mem.h"
#include "base/remove_tree.h"
#include "run/host_files/epoch.h"
#include "run/observed.h"
#include "store/rundir/rundir.h"

#include <dirent.h>
#include <errno.h>
#include <inttypes.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/utsname.h>
#include <unistd.h>

#define PREFIX ".new-"

/*
 * Another host's unfinished directory counts as stale after FOREIGN_STALE_S, because its process cannot be checked. No
 * run directory takes that long to write.
 */
enum { FOREIGN_STALE_S = 24 * 3600, TAG_SIZE = 10 };

/* Writes a tag that identifies this host and its pid namespace, within which the pid in a name is valid. */
static void host_tag(char tag[TAG_SIZE])
{
	struct utsname host = {0};
	struct stat ns = {0};

	uname(&host);
	stat("/proc/self/ns/pid", &ns);
	snprintf(tag, TAG_SIZE, "@%08" PRIx32, (uint32_t)mix_text(ns.st_ino, host.nodename));
}

char *unfinished_name(const char *path)
{
	const char *name = strrchr(path, '/') + 1;
	char tag[TAG_SIZE];

	host_tag(tag);
	return xasprintf("%.*s" PREFIX "%d-%s%s", (int)(name - path), path, getpid(), name, tag);
}

/*
 * Returns whether the process that was writing this unfinished directory is gone. A name without a host's tag is from
 * release 0.1.0, and counts as this host's.
 */
static bool is_stale(const char *path, const char *name)
{
	const char *theirs = strrchr(name, '@');
	const long pid = strtol(name + strlen(PREFIX), NULL, 10);
	char tag[TAG_SIZE];
	struct stat st;

	host_tag(tag);
	if (theirs && strcmp(theirs, tag) != 0)
		return !lstat(path, &st) && epoch_now() - st.st_mtime > FOREIGN_STALE_S;
	return pid > 0 && kill((pid_t)pid, 0) < 0 && errno == ESRCH;
}

void unfinished_remove_stale(const char *parent)
{
	DIR *d = opendir(parent);

	for (const struct dirent *entry; d && (entry = readdir(d));) {
		char *path;

		if (strncmp(entry->d_name, PREFIX, strlen(PREFIX)) != 0)
			continue;
		path = xasprintf("%s/%s", parent, entry->d_name);
		if (is_stale(path, entry->d_name))
			remove_tree_at(AT_FDCWD, path);
		free(path);
	}
	if (d)
		closedir(d);
}

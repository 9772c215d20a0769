#include "tracer/sandbox/shared_dir.h"

#include "image/store.h"
#include "run/sandbox.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/copy_up.h"
#include "tracer/sandbox/files.h"

#include <dirent.h>
#include <fcntl.h>
#include <libgen.h>
#include <limits.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

const char *const shared_dir_path[SHARED_DIRS] = {"/tmp", "/var/tmp"};

void shared_dirs_init(struct shared_dirs *d, const char *at, const char *program)
{
	char cwd[PATH_MAX], copy[PATH_MAX], home[PATH_MAX] = "";

	if (at)
		snprintf(cwd, sizeof cwd, "%.*s", (int)(strlen(at) - (strlen(at) > 1 && at[strlen(at) - 1] == '/')), at);
	else if (!getcwd(cwd, sizeof cwd))
		cwd[0] = 0;
	if (program && strchr(program, '/') && strlen(program) < sizeof copy && !realpath(dirname(strcpy(copy, program)), home))
		home[0] = 0;
	for (int i = 0; i < SHARED_DIRS; i++) {
		const char *path = shared_dir_path[i];
		d->dir[i] = (struct shared_dir){.made = !strcmp(cwd, path) || !strcmp(home, path) ? SHARED_DIR_WHOLE : -1};
	}
}

/* Changes when the run makes something there, or something else of that name. */
static uint64_t way_state(int dir, const char *name)
{
	struct stat st;

	return fstatat(dir, name, &st, AT_SYMLINK_NOFOLLOW) < 0 ? 0 :
	       copy_up_is_pending(dir, name) ? 1 : /* the host may write to it */
	       (uint64_t)st.st_ino ^ (uint64_t)st.st_mtim.tv_sec << 30 ^ (uint64_t)st.st_mtim.tv_nsec;
}

/* Directories that the view needed, but for the one that leads to where the run takes place. */
static void find_ways(struct shared_dir *d, const char *path)
{
	size_t n = strlen(path);
	char cwd[PATH_MAX];
	struct vdir all = {0};

	if (!view_getcwd(cwd, sizeof cwd))
		cwd[0] = 0;
	vdir_read(&all, d->made);
	for (size_t i = 0; i < all.n; i++) {
		const char *name = vdir_name(&all, i);
		size_t len = strlen(name);
		bool here = !strncmp(cwd, path, n) && cwd[n] == '/' && !strncmp(cwd + n + 1, name, len) && strchr("/", cwd[n + 1 + len]);
		if ((all.ent[i].type == DT_DIR || d->rebuilt) && !vdir_is_dots(name) && !here)
			vdir_add(&d->ways, name, DT_DIR, way_state(d->made, name));
	}
	vdir_sort(&d->ways);
	vdir_clear(&all);
}

void shared_dirs_find(struct shared_dirs *d)
{
	struct stat st;

	for (int i = 0; i < SHARED_DIRS; i++) {
		if (d->dir[i].made < 0 || view_stat(shared_dir_path[i], &st) < 0)
			continue;
		d->dir[i].dev = st.st_dev;
		d->dir[i].ino = st.st_ino;
		find_ways(&d->dir[i], shared_dir_path[i]);
	}
}

/* The temporary directories of images and of plain sandboxes come and go in any directory that is a command's TMPDIR. */
static void drop_image_stores(struct vdir *list)
{
	size_t kept = 0;

	for (size_t i = 0; i < list->n; i++)
		if (!image_store_has_name(vdir_name(list, i)) && !is_scratch_name(vdir_name(list, i)))
			list->ent[kept++] = list->ent[i];
	list->n = kept;
}

void shared_dirs_filter(const struct shared_dirs *d, dev_t dev, ino_t ino, struct vdir *list)
{
	struct vdir made = {0}, ways = {0};

	drop_image_stores(list);
	for (int i = 0; i < SHARED_DIRS; i++) {
		if (d->dir[i].made < 0 || inodes_key(d->dir[i].dev, d->dir[i].ino) != inodes_key(dev, ino) ||
		    vdir_read(&made, d->dir[i].made) < 0)
			continue;
		vdir_sort(&made);
		vdir_match(list, &made, true);
		for (size_t k = 0; k < d->dir[i].ways.n; k++) {
			const char *name = vdir_name(&d->dir[i].ways, k);
			if (way_state(d->dir[i].made, name) == d->dir[i].ways.ent[k].ino)
				vdir_add(&ways, name, DT_DIR, 0);
		}
		vdir_match(list, &ways, false);
	}
	vdir_clear(&made);
	vdir_clear(&ways);
}

#include "store/rundir/image_users.h"

#include "base/mem.h"
#include "image/store.h"
#include "run/config/paths.h"
#include "run/host_files/format.h"
#include "run/host_files/roots.h"

#include <fts.h>
#include <stdlib.h>
#include <string.h>

/* Returns whether `dir` is a run directory that has recorded the image with this hexadecimal digest. */
static bool run_used_image(const char *dir, const char *id)
{
	char *path = xasprintf("%s/" INPUTS_FILE, dir);
	json_t *record = json_load_file(path, 0, NULL);
	struct inputs in = {0};
	bool used = false;

	input_roots_from_json(&in, json_object_get(record, "roots"), &(struct err){0});
	for (const struct input_root *root = in.roots; root; root = root->next)
		used |= root->id && !strcmp(strchr(root->id, ':') + 1, id);
	input_roots_clear(&in);
	json_decref(record);
	free(path);
	return used;
}

/* The runs that need an image. */
struct users {
	char *first;
	size_t count;
	struct strvec searched; /* the real paths of the directories, because a project can have several names */
};

/* Adds the project's run directories that need the image, unless the project has already been searched. */
static void find_runs_in(const char *project, const char *id, struct users *users)
{
	enum { DEPTH_MAX = 4 }; /* shards and suites keep their runs in subdirectories */
	char *top = xasprintf("%s/" RUNDIR_PARENT, project), *real = realpath(top, NULL);
	FTS *walk = NULL;

	if (real && !strvec_has(&users->searched, real)) {
		strvec_add(&users->searched, real);
		walk = fts_open((char *[]){top, NULL}, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, NULL);
	}
	for (FTSENT *entry; walk && (entry = fts_read(walk));) {
		const bool is_user = entry->fts_info == FTS_D && run_used_image(entry->fts_path, id);

		if (is_user && !users->count++)
			users->first = xstrdup(entry->fts_path);
		if (is_user || entry->fts_level >= DEPTH_MAX)
			fts_set(walk, entry, FTS_SKIP);
	}
	if (walk)
		fts_close(walk);
	free(real);
	free(top);
}

char *image_needed_by(const struct image_cache *cache, const struct cached_image *image, size_t *others)
{
	struct strvec projects = image_cache_projects(cache, image);
	struct users users = {0};

	find_runs_in(".", image->id, &users);
	for (size_t i = 0; i < projects.n; i++)
		find_runs_in(projects.v[i], image->id, &users);
	strvec_clear(&projects);
	strvec_clear(&users.searched);
	*others = users.count ? users.count - 1 : 0;
	return users.first;
}

void image_helper_start(void)
{
	image_store_start(image_needed_by);
}

#include "run/image/stored_runs.h"

#include "base/mem.h"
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

/* Returns the path of a run directory in the project that needs the image, on the heap, or NULL. */
static char *find_run_in(const char *project, const char *id)
{
	enum { DEPTH_MAX = 4 }; /* shards and suites keep their runs in subdirectories */
	char *top = xasprintf("%s/" RUNDIR_PARENT, project), *found = NULL;
	FTS *walk = fts_open((char *[]){top, NULL}, FTS_PHYSICAL | FTS_COMFOLLOW | FTS_NOCHDIR, NULL);

	for (FTSENT *entry; walk && !found && (entry = fts_read(walk));)
		if (entry->fts_info == FTS_D && run_used_image(entry->fts_path, id))
			found = xstrdup(entry->fts_path);
		else if (entry->fts_level >= DEPTH_MAX)
			fts_set(walk, entry, FTS_SKIP);
	if (walk)
		fts_close(walk);
	free(top);
	return found;
}

char *image_needed_by(const struct image_cache *cache, const struct cached_image *image)
{
	struct strvec projects = image_cache_projects(cache, image);
	char *found = find_run_in(".", image->id);

	for (size_t i = 0; !found && i < projects.n; i++)
		found = find_run_in(projects.v[i], image->id);
	strvec_clear(&projects);
	return found;
}

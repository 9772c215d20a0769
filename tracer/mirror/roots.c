/* Mounts the root of a node: from an image of the host, or from the recorded files. */
#include "base/mem.h"
#include "image/store.h"
#include "run/host_files/roots.h"
#include "run/host_files/source.h"
#include "tracer/core/sim.h"
#include "tracer/mirror/mirror.h"
#include "tracer/mirror/state.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/node_root.h"
#include "tracer/sandbox/remount.h"
#include "tracer/sandbox/view.h"

#include <errno.h>
#include <stdlib.h>
#include <unistd.h>

enum { UNRECORDED_DEVICES = 1 << 16 };

/* With -at: the launch directory on the host, and in the sandbox. */
static char *host_cwd, *sandbox_cwd;

void mirror_note_launch_dir(char *host)
{
	host_cwd = host;
	sandbox_cwd = view_getcwd(NULL, 0);
}

/* Returns the host's name for an image that guests call `source`, on the heap. */
static char *source_on_host(const char *source)
{
	const char *rest = host_cwd && sandbox_cwd ? input_path_below(source, sandbox_cwd) : NULL;

	return rest ? input_path_join(host_cwd, rest) : xstrdup(source);
}

static json_t *host_root(struct sim *s, const char *path, const char *source, struct err *e)
{
	char *on_host = source_on_host(source);
	json_t *config = NULL;
	struct image image;

	if (!image_store_get(&image, on_host, e) &&
	    (node_root_at(path) || node_root_mount(s, path, source, image.dir, image.owners, e)))
		config = json_incref(image.config);
	image_clear(&image);
	free(on_host);
	return config;
}

/* A variant of the recorded run may start another node. */
static int provide_directory(struct mirror *mirror, const char *path)
{
	struct input *f = inputs_find(mirror->in, path);
	struct elevation el;
	int rc;

	if (f && f->mode)
		return 0;
	f = f ? f : inputs_add(mirror->in, path);
	f->mode = S_IFDIR | 0755;
	f->rights = R_OK | W_OK | X_OK;
	f->mount = node_root_length(path) > 0;
	f->device = UNRECORDED_DEVICES + (uint32_t)mirror->in->n;
	if (elevation_begin(&el) < 0)
		return -1;
	rc = mirror_create(mirror, f);
	elevation_end(&el);
	return rc;
}

static int mount_recorded(struct mirror *mirror, const struct input_root *r, struct err *e)
{
	char *lower = xasprintf("/" MIRROR_ROOTS "%s", r->path);
	struct elevation el;
	int rc = -1;

	if (provide_directory(mirror, NODE_ROOTS) < 0 || provide_directory(mirror, r->path) < 0 ||
	    elevation_begin(&el) < 0) {
		err_set(e, errno, "cannot add %s to the sandbox", r->path);
	} else {
		if (node_root_mount(mirror->sim, r->path, r->source, lower, NULL, e))
			rc = mirror_disguise(mirror, r->path, e);
		elevation_end(&el);
	}
	free(lower);
	return rc;
}

static json_t *recorded_root(struct mirror *mirror, const char *path, const char *source, struct err *e)
{
	struct inputs *in = mirror->in;
	struct input_root *r = input_root_at(in, path);

	if (r && strcmp(r->source, source) != 0) {
		err_set(e, 0, "the recorded node had the image %.300s; make a new run", r->source);
		return NULL;
	}
	if (!r)
		r = input_root_add(in, path, source, NULL);
	if (!r->config || !in->archive) {
		if (input_root_find(in, r) < 0) {
			*e = r->error;
			return NULL;
		}
		json_decref(r->config);
		r->config = json_incref(r->image.config);
	}
	return node_root_at(path) || !mount_recorded(mirror, r, e) ? json_incref(r->config) : NULL;
}

json_t *mirror_or_host_root(struct sim *s, const char *path, const char *source, struct err *e)
{
	return s->mirror ? recorded_root(s->mirror, path, source, e) : host_root(s, path, source, e);
}

void mirror_or_host_identify(struct sim *s, struct input_root *record)
{
	const struct input_root *mirrored = s->mirror ? input_root_at(s->mirror->in, record->path) : NULL;
	char *on_host = source_on_host(record->source);
	struct image image = {0};

	if (mirrored && mirrored->image.dir)
		input_root_set_ids(record, mirrored->image.id, mirrored->image.engine_id ?: mirrored->engine_id);
	else if (mirrored)
		input_root_set_ids(record, mirrored->id, mirrored->engine_id);
	else if (!image_store_get(&image, on_host, &(struct err){0}))
		input_root_set_ids(record, image.id, image.engine_id);
	image_clear(&image);
	free(on_host);
}

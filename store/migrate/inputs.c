#include "store/migrate/inputs.h"

#include "run/host_files/roots.h"
#include "store/migrate/migrate.h"

/* On some stacks of overlays, no file has the device of its directory. */
static bool device_has_files(const struct inputs *in, uint32_t device)
{
	for (size_t i = 0; i < in->n; i++)
		if (S_ISREG(in->v[i]->mode) && in->v[i]->device == device)
			return true;
	return false;
}

/*
 * Releases up to 0.3.0 did not record `covered` and `new_device`. A file on another device than its directory was a
 * mount. A mount with the device of its parent lay in a rebuilt directory (tracer/sandbox/mounts/tree.c), on the tmpfs
 * of "/".
 */
static void infer_mount_details(struct inputs *in)
{
	for (size_t i = 1; i < in->n; i++) {
		struct input *f = in->v[i], *above = inputs_parent(in, f->path);

		f->covered = f->text && f->device != above->device && device_has_files(in, above->device);
		if (!in->uid || !f->mount || f->device != above->device || input_root_at(in, f->path))
			continue;
		while (!above->mount && above->path[1])
			above = inputs_parent(in, above->path);
		above->new_device = in->v[0]->device;
	}
}

int stored_inputs_parse(struct inputs *in, json_t *j, struct err *e)
{
	const bool has_details = json_integer_value(json_object_get(j, "format")) == STORED_FORMAT ||
				 json_object_get(j, "mount_details");

	*in = (struct inputs){0};
	if (migrate(STORED_INPUTS, j, e) < 0 || inputs_from_json(in, j, e) < 0)
		return -1;
	if (!has_details && !in->of_mirror)
		infer_mount_details(in);
	return 0;
}

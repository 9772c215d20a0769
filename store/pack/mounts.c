#include "store/pack/mounts.h"

#include "kernel/abi/node_roots.h"
#include "run/host_files/access.h"
#include "run/host_files/format.h"
#include "trial/simulator.h"

/* Returns whether the input's metadata depends on the host's mounts. Nodes' roots are mounted alike on every host. */
static bool shows_host_mount(const struct input *f)
{
	return f->mode && f->use >= INPUT_STAT && !input_path_below(f->path, NODE_ROOTS);
}

/* Looks the recorded paths up in a fresh sandbox, and stores their metadata in *today. Returns 0 or -1. */
static int look_up_again(const struct inputs *recorded, const struct run_config *cfg, struct inputs *today)
{
	struct run_result res = {0};
	struct err e = {0};
	json_t *j = NULL;
	int rc;

	for (size_t i = 0; i < recorded->n; i++)
		if (shows_host_mount(recorded->v[i]))
			access_append(&res.accesses, &(struct access){ACCESS_LOOKUP, recorded->v[i]->path, ""});
	if (!inputs_take(engine_simulator->run, cfg, &res, &e))
		j = json_loadb(res.inputs.data, res.inputs.len, 0, NULL);
	rc = j ? inputs_from_json(today, j, &e) : -1;
	json_decref(j);
	run_result_clear(&res);
	return rc;
}

/*
 * Returns the first input that was seen on `device`, which is `f` if the device is new. Each run numbers its devices
 * independently, so that input identifies a device when two runs are compared.
 */
static const struct input *first_on_device(struct map *firsts, uint32_t device, struct input *f)
{
	if (!map_get(firsts, device))
		map_put(firsts, device, f);
	return map_get(firsts, device);
}

/*
 * Returns whether two directories have the same mount properties and owner. For an ordinary user, the owner that a
 * directory shows depends on the mounts below it.
 */
static bool same_directory(const struct input *a, const struct input *b)
{
	return a->mount == b->mount && a->read_only == b->read_only && a->no_exec == b->no_exec && a->uid == b->uid &&
	       a->gid == b->gid;
}

static bool records_differ(const struct inputs *recorded, const struct inputs *today)
{
	struct map devices_then = {0}, devices_now = {0};
	bool differ = false;

	for (size_t i = 0; !differ && i < recorded->n; i++) {
		struct input *then = recorded->v[i];
		const struct input *now = inputs_find(today, then->path);

		if (!shows_host_mount(then) || !now || ((then->mode ^ now->mode) & S_IFMT))
			continue;
		differ = (S_ISDIR(then->mode) && !same_directory(then, now)) ||
			 first_on_device(&devices_then, then->device, then) !=
				 first_on_device(&devices_now, now->device, then);
	}
	map_clear(&devices_then);
	map_clear(&devices_now);
	return differ;
}

bool mounts_differ(const struct inputs *recorded, const struct run_config *cfg)
{
	struct inputs today = {0};
	const bool differ = !look_up_again(recorded, cfg, &today) && records_differ(recorded, &today);

	inputs_clear(&today);
	return differ;
}

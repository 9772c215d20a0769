#include "tracer/sandbox/alias.h"

#include "base/map.h"
#include "base/mem.h"

#include <stdint.h>

struct identity {
	dev_t dev;
	ino_t ino;
};

struct attributes {
	dev_t dev;
	uid_t uid;
	gid_t gid;
	mode_t mode;
	mode_t real_mode; /* of the substitute; it differs after a chmod */
	bool foreign;
};

static struct map devices, shown_devices; /* dev_t -> dev_t */
static struct map new_file_devices;       /* likewise */
static struct map owned_by_root;          /* a set of dev_t */
static struct map identities;             /* key() -> struct identity */
static struct map attributes;             /* key() of the resolved identity -> struct attributes */

static uint64_t key(dev_t dev, ino_t ino)
{
	return (uint64_t)ino ^ (uint64_t)dev * 0x9e3779b97f4a7c15u;
}

static dev_t mapped(const struct map *m, dev_t dev)
{
	const dev_t *to = m->len ? map_get(m, dev) : NULL;

	return to ? *to : dev;
}

/* The entry of `k`, created if there is none. */
static void *entry(struct map *m, uint64_t k, size_t size)
{
	void *p = map_get(m, k);

	if (!p) {
		p = xcalloc(1, size);
		map_put(m, k, p);
	}
	return p;
}

void alias_resolve(dev_t *dev, ino_t *ino)
{
	const struct identity *id;

	*dev = mapped(&devices, *dev);
	id = identities.len ? map_get(&identities, key(*dev, *ino)) : NULL;
	if (id) {
		*dev = id->dev;
		*ino = id->ino;
	}
}

static uint64_t resolved_key(const struct stat *st)
{
	dev_t dev = st->st_dev;
	ino_t ino = st->st_ino;

	alias_resolve(&dev, &ino);
	return key(dev, ino);
}

dev_t alias_shown_dev(dev_t dev)
{
	return mapped(&shown_devices, mapped(&devices, dev));
}

static struct attributes *attributes_of(const struct stat *st)
{
	return attributes.len ? map_get(&attributes, resolved_key(st)) : NULL;
}

void alias_show_root_as_owner(dev_t dev)
{
	map_put(&owned_by_root, dev, &owned_by_root);
}

bool alias_shows_owners(dev_t dev)
{
	return owned_by_root.len && map_get(&owned_by_root, mapped(&devices, dev));
}

void alias_show(struct stat *st)
{
	const struct attributes *a = attributes_of(st);

	if (!a && alias_shows_owners(st->st_dev))
		st->st_uid = st->st_gid = 0;
	if (!a) {
		const dev_t *shown =
			new_file_devices.len ? map_get(&new_file_devices, mapped(&devices, st->st_dev)) : NULL;

		st->st_dev = shown ? *shown : st->st_dev;
		return;
	}
	st->st_dev = a->dev;
	st->st_uid = a->uid;
	st->st_gid = a->gid;
	if (st->st_mode == a->real_mode)
		st->st_mode = a->mode;
}

bool alias_is_foreign(const struct stat *st)
{
	const struct attributes *a = attributes_of(st);

	return a && a->foreign;
}

void alias_chown(const struct stat *st, uid_t uid, gid_t gid)
{
	struct attributes *a = attributes_of(st);

	if (a && uid != (uid_t)-1)
		a->uid = uid;
	if (a && gid != (gid_t)-1)
		a->gid = gid;
}

void alias_device(dev_t now, dev_t before)
{
	dev_t first = mapped(&devices, before);

	*(dev_t *)entry(&devices, now, sizeof(dev_t)) = first;
}

void alias_show_device(dev_t dev, dev_t shown)
{
	*(dev_t *)entry(&shown_devices, dev, sizeof(dev_t)) = shown;
}

void alias_show_new_files_on(dev_t dev, dev_t shown)
{
	*(dev_t *)entry(&new_file_devices, dev, sizeof(dev_t)) = shown;
}

void alias_inode(const struct stat *now, const struct stat *before)
{
	static ino_t unused;
	struct identity id = {.dev = (dev_t)-1, .ino = ++unused};

	if (before) {
		id = (struct identity){before->st_dev, before->st_ino};
		alias_resolve(&id.dev, &id.ino);
		if (resolved_key(now) == key(id.dev, id.ino))
			return;
	}
	*(struct identity *)entry(&identities, key(mapped(&devices, now->st_dev), now->st_ino), sizeof id) = id;
}

void alias_attributes(const struct stat *substitute, const struct stat *host, bool foreign)
{
	struct attributes *a = entry(&attributes, resolved_key(substitute), sizeof *a);

	*a = (struct attributes){.dev = host->st_dev,
				 .uid = host->st_uid,
				 .gid = host->st_gid,
				 .mode = host->st_mode,
				 .real_mode = substitute->st_mode,
				 .foreign = foreign};
}

/* A map key has 64 bits, an inode's identity more: mixed, so that two never meet by accident. */
uint64_t inodes_key(dev_t dev, ino_t ino)
{
	uint64_t h;

	alias_resolve(&dev, &ino);
	h = (uint64_t)dev * 0xff51afd7ed558ccdu;
	return (uint64_t)ino ^ (h ^ (h >> 29));
}

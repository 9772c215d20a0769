/* Machines that come back with each other's disk. */
#include "tracer/disk/disk_int.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/vfs.h"

#include "kernel/node.h"
#include "tracer/core/sim.h"
#include "tracer/core/trace.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>

/* Cuts `dir` to what it has in common with the directory of `path`. */
static void in_common(char *dir, const char *path)
{
	size_t n = 0, end = 0;

	while (dir[n] && dir[n] == path[n]) {
		n++;
		if (path[n] == '/' && (!dir[n] || dir[n] == '/'))
			end = n;
	}
	dir[end] = '\0';
}

/*
 * All nodes share one tree: a node's disk is the lowest directory that holds all files it has written. "": it has written none,
 * or they have none in common.
 */
static void disk_dir(struct disks *d, const struct node *of, char dir[4096])
{
	bool any = false;

	dir[0] = '\0';
	list_each(f, &d->nodes, struct dnode, link) {
		char path[4096];
		if (!disk_is_file_of(d, f, of))
			continue;
		dnode_path(d, f, path);
		if (!any)
			snprintf(dir, 4096, "%.*s", (int)(strrchr(path, '/') - path), path);
		else
			in_common(dir, path);
		any = true;
	}
}

static bool holds(const char *dir, const char *other)
{
	size_t n = strlen(dir);

	return !strncmp(dir, other, n) && (!other[n] || other[n] == '/');
}

/* Exchanges two directories. The model opens them first, because it finds a parked directory by its name. */
static int exchange(struct disks *d, const char *one, const char *two)
{
	struct dnode *a = disks_hold(d->s, AT_FDCWD, one), *b = disks_hold(d->s, AT_FDCWD, two);
	const int error = view_renameat(AT_FDCWD, one, AT_FDCWD, two, RENAME_EXCHANGE) < 0 ? errno : 0;

	dnode_drop(d, a);
	dnode_drop(d, b);
	errno = error;
	return error ? -1 : 0;
}

static bool swap(struct disks *d, const struct node *a, const struct node *b)
{
	char one[4096], two[4096];
	const char *why = NULL;

	disk_dir(d, a, one);
	disk_dir(d, b, two);
	d->s->vfs->lookups.moved++;
	if (!one[0] || !two[0])
		why = "one has none of its own";
	else if (holds(one, two) || holds(two, one))
		why = "one lies in the other";
	else if (exchange(d, one, two) < 0)
		why = strerror(errno);
	if (why)
		sim_event(d->s, NULL, "the disks of %s (%s) and %s (%s) are not swapped: %s", a->name, one, b->name, two, why);
	else
		sim_event(d->s, NULL, "%s and %s have swapped their disks: %s and %s", a->name, b->name, one, two);
	return !why;
}

unsigned disks_swap(struct sim *s, struct node **v, unsigned n)
{
	unsigned done = 0;

	for (unsigned i = 0; i + 1 < n; i++)
		done += swap(s->disks, v[i], v[i + 1]);
	return done;
}

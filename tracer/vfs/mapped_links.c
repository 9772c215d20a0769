#include "tracer/vfs/mapped_links.h"

#include "tracer/core/sim.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/parts.h"
#include "tracer/vfs/vfs.h"

bool mapped_links_add(struct sim *s, int fd, const struct stat *st)
{
	char path[PATH_MAX];

	if (!run_has(s->cfg, BEHAVIOUR_MAPS_LINKED_FILES) || st->st_nlink < 2 ||
	    inodes_find_times(&s->vfs->inodes, st->st_dev, st->st_ino) || view_path_of(fd, path) < 0)
		return false;
	if (!strvec_has(&s->vfs->mapped_links, path))
		strvec_add(&s->vfs->mapped_links, path);
	return true;
}

/* A chmod, link or rename may have made the copy earlier, so the inode does not tell which file this was. */
void mapped_links_check(struct sim *s, const struct stat *st)
{
	const struct strvec *paths = &s->vfs->mapped_links;
	const struct inode_times *times = paths->n ? inodes_find_times(&s->vfs->inodes, st->st_dev, st->st_ino) : NULL;
	struct stat now;

	for (size_t i = 0; i < paths->n && !(times && times->created); i++)
		if (view_stat(paths->v[i], &now) < 0 || now.st_nlink < 2 ||
		    inodes_find_times(&s->vfs->inodes, now.st_dev, now.st_ino))
			s->finished = s->res->needs_copies = true;
}

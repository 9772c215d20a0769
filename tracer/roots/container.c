#include "tracer/roots/container.h"

#include "base/io.h"
#include "base/mem.h"
#include "run/host_files/record.h"
#include "tracer/core/sim.h"
#include "tracer/roots/volume.h"
#include "tracer/sandbox/builder.h"
#include "tracer/sandbox/remount.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <unistd.h>

static int make_empty_shm(const struct node_root *r)
{
	int dir, rc;

	view_unlinkat(AT_FDCWD, r->shm, 0); /* a guest may have put a file there */
	dir = view_open(r->shm, O_PATH | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
	if (dir >= 0) {
		view_empty_dir(dir);
		close(dir);
		view_unlinkat(AT_FDCWD, r->shm, AT_REMOVEDIR);
	}
	dir = view_mkdirat(AT_FDCWD, r->shm, 0700) < 0 ? -1 : view_open(r->shm, O_PATH | O_CLOEXEC);
	rc = dir < 0 ? -1 : view_chmod(dir, 01777);
	close_keeping_errno(dir);
	return rc < 0 ? -1 : stamp_as_new(AT_FDCWD, r->shm);
}

int container_furnish(struct sim *s, struct node_root *r, const char *hostname, struct err *e)
{
	char *line;
	int rc;

	if (!run_has(s->cfg, BEHAVIOUR_CONTAINER_VIEW))
		return 0;
	if (!r->shm)
		r->shm = xasprintf(NODE_SHM_PREFIX "%s", r->path + sizeof NODE_ROOTS);
	if (make_empty_shm(r) < 0)
		return err_set(e, errno, "cannot create its /dev/shm");
	if (volume_covers(r, "/etc") || volume_covers(r, "/etc/hostname"))
		return 0;
	line = xasprintf("%s\n", hostname);
	rc = inside_replace(s, r, "/etc", "hostname", line, e);
	free(line);
	return rc;
}

void container_restart(struct sim *s, const struct launch *l)
{
	const struct node_root *r = l->root ? node_root_at(l->root) : NULL;
	struct elevation el;

	if (!r || elevation_begin(&el) < 0)
		return;
	/* After a failure, the node finds no /dev/shm or no working directory, and says so. */
	if (r->shm)
		make_empty_shm(r);
	if (volumes_empty_tmpfs(r) && !input_path_is_simulated(l->cwd))
		inside_make_dirs(s, r, l->cwd, &(struct err){0});
	elevation_end(&el);
}

/* Prepares the start of a node in its own root directory (docs/reference/services.md). */
#ifndef TRACER_ROOTS_ROOT_LAUNCH_H
#define TRACER_ROOTS_ROOT_LAUNCH_H

#include "base/err.h"
#include "image/request.h"
#include "tracer/core/launch.h"

struct proc;

/*
 * Mounts the node's root unless it has one, and returns what to execute there. A relative source begins at `cwd`, a
 * path of the sandbox. NULL with *e.
 */
struct launch *root_launch(struct sim *s, const struct root_request *request, const char *cwd, struct err *e);
/* Does a part of that before the node starts. ROOT_IMAGE also creates the volumes that the image has files for. */
enum root_step { ROOT_IMAGE, ROOT_VOLUMES };
int root_mount_early(struct sim *s, const struct root_request *request, const char *cwd, enum root_step step,
		     struct err *e);
/*
 * Returns what to execute for a command in the node that was started with `of`. The request has an absolute `cwd`. NULL
 * with *e, whose code is ENOENT or EACCES if the program is missing or not executable.
 */
struct launch *root_command(struct sim *s, const struct launch *of, const struct root_request *request, struct err *e);
/* The configuration of the image that `l` runs in, as in struct image. NULL outside a node's root. */
struct json_t *root_launch_config(const struct launch *l);
/* Gives a process that is about to execute `l` the identity of the node's user. Does nothing outside a node's root. */
void root_launch_identity(struct sim *s, struct proc *p, const struct launch *l);
/* True if `l` runs in a node's root, and that has this program. */
bool root_launch_has_program(struct sim *s, const struct launch *l, const char *path);

#endif

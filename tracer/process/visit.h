/*
 * Commands that run in a node that is up: those of `simrun exec`, and health checks. Such a command and its descendants
 * are visitors. They have the node's root, network and faults, and are killed with it. They do not keep the node up,
 * and their crashes are not the node's.
 */
#ifndef TRACER_PROCESS_VISIT_H
#define TRACER_PROCESS_VISIT_H

#include "image/request.h"
#include "tracer/core/sim.h"

static inline bool is_visitor(const struct proc *p)
{
	return proc_host(p) && proc_host(p)->visit.pid;
}

/*
 * Returns a launch of the request's command, with the root, directory, environment and user with which the node was
 * started; or NULL with *e.
 */
struct launch *visit_launch(struct sim *s, const struct node *n, struct root_request request, struct err *e);
/*
 * Moves a process into the node of the request, and returns what it is to execute. It is killed if its parent ends.
 * NULL with *e, whose code is ENOENT or EACCES only if the program is missing or not executable.
 */
struct launch *visit_enter(struct sim *s, struct proc *p, const struct root_request *request, struct err *e);
/* Starts a command in a node that is up, and returns its pid. Takes over `output`; NULL stands for the node's. -1 with
 * *e, as above. */
int visit_start(struct sim *s, struct node *n, struct root_request request, struct file *output, struct err *e);
/* Kills the command with this pid and its descendants. 0 stands for all commands. */
void visitors_kill(struct sim *s, const struct node *n, int pid);

#endif

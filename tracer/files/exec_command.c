/*
 * The command takes the driver's place. Servers go on, so that they can answer it. Every other process is suspended, so
 * that the workload neither changes the state nor ends the run.
 */
#include "tracer/files/exec_command.h"

#include "base/io.h"
#include "base/mem.h"
#include "kernel/chardev.h"
#include "netsim/serving.h"
#include "run/files_request.h"
#include "run/result.h"
#include "tracer/core/sim.h"
#include "tracer/process/node.h"
#include "tracer/process/spawn.h"
#include "tracer/roots/root_launch.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/view.h"
#include "tracer/vfs/stdio_files.h"
#include "tracer/scenario/phase.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/wait.h>
#include <unistd.h>

enum { LIMIT_MINUTES = 10 /* of virtual time */ };

/* ---- who goes on ---- */

/* `serving` has an entry for each node. The driver's processes are considered one by one, with their ancestors. */
static bool is_server(struct sim *s, const struct proc *p, const bool *serving)
{
	if (sim_node_of(s, p)->index)
		return serving[sim_node_of(s, p)->index];
	for (; p; p = p->parent)
		if (proc_has_socket(p, sock_serves))
			return true;
	return false;
}

static void suspend_clients(struct sim *s)
{
	static uint64_t turns;
	bool *serving = xnewn(bool, s->nnodes);

	list_each(p, &s->kern.proc_list, struct proc, in_kern)
		serving[sim_node_of(s, p)->index] |= proc_has_socket(p, sock_serves);
	list_each(p, &s->kern.proc_list, struct proc, in_kern) {
		if (p->doomed || is_server(s, p, serving))
			continue;
		list_each(t, &p->threads, struct thread, in_proc) {
			if (t->held)
				t->held = &turns; /* the end of a pause fault must not release it */
			else if (t->state != THREAD_DEAD)
				thread_hold(&s->kern, t, &turns);
		}
	}
	free(serving);
}

/* ---- the command ---- */

/* A reader that went away must not end the command, so errors are ignored. */
static void emit_out(void *ctx, const void *data, size_t n)
{
	write_fully(((struct sim *)ctx)->cfg->files->exec.out, data, n);
}

static void emit_err(void *ctx, const void *data, size_t n)
{
	write_fully(STDERR_FILENO, data, n);
}

/* On a node, the command has the root, directory and environment with which that node was started. */
static int start_command(struct sim *s, struct node *n, struct err *e)
{
	const struct launch *of = n->index ? node_host(n)->launch : NULL;
	char shell[] = "/bin/sh", c[] = "-c", cwd[4096] = "/";
	char *argv[] = {shell, c, (char *)s->cfg->files->exec.command, NULL};
	const bool inside = of && root_launch_has_program(s, of, shell);
	struct launch *l;
	struct proc *p;
	int rc;

	if (!view_getcwd(cwd, sizeof cwd))
		return err_set(e, errno, "-exec: cannot determine the working directory");
	l = launch_new(shell, of && (inside || !of->root) ? of->cwd : cwd, argv, of ? of->envp : (char **)s->cfg->env);
	if (inside) {
		l->root = xstrdup(of->root);
		l->uid = of->uid;
		l->gid = of->gid;
	}
	l->driver = true;
	p = s->driver = proc_new(&s->kern, s->next_pid, NULL);
	p->node = n->index ? n : NULL;
	p->uid = p->euid = p->suid = view_uid();
	p->gid = p->egid = p->sgid = view_gid();
	stdio_file(s, p, 0);
	fdtab_set(&s->kern, p->fds, p, 1, sink_new(&s->kern, emit_out, s), false);
	fdtab_set(&s->kern, p->fds, p, 2, sink_new(&s->kern, emit_err, s), false);
	rc = spawn_process(s, p, l);
	launch_unref(s, l);
	return rc ? err_set(e, -rc, "-exec: cannot start the command") : 0;
}

static void command_done(struct sim *s)
{
	s->finished = true;
}

static void ignore_end(struct sim *s, struct node *n, int status)
{
}

/* After these verdicts a thread may still be running, or the supervisor cannot go on. */
static bool can_resume(const struct run_result *r)
{
	return r->cls != CLASS_HARNESS && r->cls != CLASS_TIMEOUT && r->cls != CLASS_LIMIT &&
	       r->cls != CLASS_UNREPEATABLE && !run_wants_restart(r);
}

/* Runs until the command has ended, whatever verdicts the servers cause meanwhile. Its status for a shell. */
static int await_command(struct sim *s, void (*loop)(struct sim *s), struct buf *warnings)
{
	struct run_result *r = s->res;

	for (;;) {
		s->finished = false;
		r->cls = CLASS_PASS;
		loop(s);
		if (!s->driver)
			return WIFSIGNALED(r->exit_status) ? 128 + WTERMSIG(r->exit_status)
							   : WEXITSTATUS(r->exit_status);
		if (r->stopped || verdict_is_blocked(r->cls)) {
			buf_addf(warnings, "-exec: the command did not end within %d minutes of virtual time\n",
				 LIMIT_MINUTES);
			return STATUS_TIMEOUT;
		}
		if (r->cls != CLASS_PASS)
			buf_addf(warnings, "-exec: while the command ran: %s\n", r->message);
		if (!can_resume(r))
			return r->cls == CLASS_TIMEOUT ? STATUS_TIMEOUT : STATUS_HARNESS;
	}
}

/* The rest of the run has its own configuration, result and hash, which nobody reports. */
static int run_command(struct sim *s, struct node *n, void (*loop)(struct sim *s), struct err *e)
{
	const struct run_config *cfg = s->cfg;
	const struct sim_hooks *hooks = s->hooks;
	struct run_result *res = s->res, later = {0};
	struct run_config later_cfg = *cfg;
	struct sim_hooks later_hooks = *hooks;
	const size_t known_refusals = s->nrefusals;
	int rc;

	later_cfg.trace = TRACE_OFF;
	later_cfg.find_sites = later_cfg.epoch_follows = false;
	later_cfg.until_ns = sim_elapsed_ns(s) + (int64_t)LIMIT_MINUTES * 60 * NS_PER_S;
	later_hooks.driver_done = command_done;
	later_hooks.node_ended = ignore_end;
	s->cfg = &later_cfg;
	s->hooks = &later_hooks;
	s->res = &later;
	s->has_until_event = s->event_seen = false;
	runhash_init(&s->hash, cfg->seed);
	phase_hold(s);
	suspend_clients(s);
	rc = start_command(s, n, e);
	if (!rc) {
		res->exec_status = await_command(s, loop, &res->warnings);
		res->exec_ran = true;
	}
	for (size_t i = known_refusals; i < s->nrefusals; i++)
		buf_addf(&res->warnings, "-exec: %s\n", s->refusals[i].text);
	run_result_clear(&later);
	s->cfg = cfg;
	s->hooks = hooks;
	s->res = res;
	return rc;
}

static int unknown_node(const struct sim *s, const char *name, struct err *e)
{
	struct buf names = {0};

	for (unsigned i = 0; i < s->nnodes; i++)
		buf_addf(&names, "%s%s", i ? ", " : "", s->nodes[i]->name);
	err_set(e, 0, "-exec-node: no node '%s' has started by then; expected one of %s", name, names.data);
	buf_clear(&names);
	return -1;
}

int exec_command(struct sim *s, void (*loop)(struct sim *s), struct err *e)
{
	const struct exec_request *x = s->cfg->files ? &s->cfg->files->exec : NULL;
	struct node *n;

	if (!x || !x->command || !can_resume(s->res))
		return 0;
	if ((s->cfg->until_ns || s->cfg->until_event) && !s->res->stopped && !s->event_seen)
		return 0;
	n = x->node ? node_find(s, x->node) : s->nodes[0];
	return n ? run_command(s, n, loop, e) : unknown_node(s, x->node, e);
}

#include "tracer/process/awaited.h"

#include "arch/syscall.h"
#include "run/behaviour.h"
#include "symptom/printed.h"
#include "tracer/core/call.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/process/last_words.h"

#include <string.h>
#include <unistd.h>

/* A program that collects a server's status later than this is only cleaning up, and did not wait for that exit. */
static const int64_t prompt_ns = NS_PER_S;

bool proc_is_shell(const struct proc *p)
{
	const char *path = proc_host(p) ? proc_host(p)->exe : NULL;

	return path && text_matches(path, "/((ba|da|a|k|z)?sh|busybox)$", NULL);
}

/* Returns the syscall in which the process waits for a child, or NULL. With threads, one may only collect exits. */
static const struct call *wait_of(const struct proc *parent)
{
	const struct thread *th = list_first(&parent->threads, struct thread, in_proc);
	const struct task *t = parent->nthreads == 1 && th->state == THREAD_BLOCKED ? thread_task(th) : NULL;

	if (!t || !t->in_call)
		return NULL;
	return t->call.nr == SYS_wait4 || t->call.nr == SYS_waitid || t->call.nr == SYS_rt_sigsuspend ? &t->call : NULL;
}

static bool is_later(const struct proc *other, const struct proc *child)
{
	return !other->zombie && proc_seen_pid(other) > proc_seen_pid(child);
}

/* A shell waits for any child, but means the one that it has started last. */
static bool waits_for_child(const struct proc *parent, const struct proc *child)
{
	const struct call *wait = wait_of(parent);

	if (!wait)
		return false;
	if (wait->nr == SYS_wait4 && (int)wait->arg[0] > 0)
		return (int)wait->arg[0] == proc_seen_pid(child);
	list_each(other, &parent->children, struct proc, sibling)
		if (is_later(other, child))
			return false;
	return true;
}

bool driver_waits_for(const struct sim *s, const struct proc *p)
{
	for (; p != s->driver; p = p->parent)
		if (!p->parent || !waits_for_child(p->parent, p))
			return false;
	return true;
}

/* ---- the exit of a node ---- */

/* Returns whether the process has its parent's standard input, which a shell's job in the background does not get. */
static bool shares_input(const struct proc *p)
{
	return p->fds && p->parent->fds && fdtab_get(p->fds, STDIN_FILENO) &&
	       fdtab_get(p->fds, STDIN_FILENO) == fdtab_get(p->parent->fds, STDIN_FILENO);
}

/* Returns whether the process is the driver, a scenario's program, or a descendant of one that no shell runs with `&`.
 */
static bool is_in_foreground(const struct sim *s, const struct proc *p)
{
	for (; p != s->driver && p->parent && proc_host(p->parent); p = p->parent)
		if (proc_is_shell(p->parent) && !shares_input(p) && !waits_for_child(p->parent, p))
			return false;
	return p == s->driver || (p->node && node_host(p->node)->root == p);
}

/* Like shares_input(), for a node that has ended and closed its files. */
static bool has_input_of_shell(const struct nodehost *h, const struct proc *shell)
{
	const struct file *input = shell->fds ? fdtab_get(shell->fds, STDIN_FILENO) : NULL;

	return input && h->launch && h->launch->nfiles && h->launch->files[0].id == input->id;
}

/* Returns whether the shell has started only nodes since `root`, as in `a & b & wait`. */
static bool only_nodes_follow(const struct proc *root)
{
	list_each(other, &root->parent->children, struct proc, sibling)
		if (is_later(other, root) && other->node == root->parent->node)
			return false;
	return true;
}

/*
 * Decides whether the parent's present wait is for this root of a node. If a shell has later children, the wait may be
 * for one of them. Then the shell's next step decides, in note_next_step().
 */
static void note_root_end(struct sim *s, const struct proc *root)
{
	struct nodehost *h = node_host(root->node);
	const struct proc *parent = root->parent;

	h->exit = (struct root_exit){.pid = proc_seen_pid(root), .at_ns = s->kern.clock.now_ns};
	if (!parent || !proc_is_shell(parent) || !is_in_foreground(s, parent))
		return;
	h->exit.was_awaited = has_input_of_shell(h, parent); /* the shell may be reading its output, as in $(client) */
	if (h->exit.was_awaited || !wait_of(parent))
		return;
	h->exit.was_awaited =
		waits_for_child(parent, root) || (!last_words_has_listened(root->node) && only_nodes_follow(root));
	h->exit.shell = h->exit.was_awaited ? 0 : parent->pid;
	h->exit.later_pids = s->next_pid;
}

/* If a shell exits or starts a command before another of its children ends, its wait was for the node. */
static void note_next_step(struct root_exit *end, const struct proc *ended)
{
	if (ended->pid != end->shell && (!ended->parent || ended->parent->pid != end->shell))
		return;
	end->was_awaited = ended->pid == end->shell;
	if (!end->was_awaited)
		list_each(child, &ended->parent->children, struct proc, sibling)
			end->was_awaited |= proc_seen_pid(child) >= end->later_pids;
	end->shell = 0;
}

bool awaited_is_undecided(const struct sim *s, const struct proc *p)
{
	const struct nodehost *h = p->node && p->node->index ? node_host(p->node) : NULL;

	return h && h->root == p && !h->listener && p->parent && proc_is_shell(p->parent) && p->parent->nthreads == 1 &&
	       !wait_of(p->parent) && run_has(s->cfg, BEHAVIOUR_ONE_VERDICT);
}

void awaited_note_end(struct sim *s, const struct proc *p)
{
	for (unsigned i = 1; i < s->nnodes; i++)
		if (node_host(s->nodes[i])->exit.shell)
			note_next_step(&node_host(s->nodes[i])->exit, p);
	if (p->node && p->node->index && node_host(p->node)->root == p)
		note_root_end(s, p);
}

void awaited_note_collected(struct sim *s, const struct proc *parent, int pid)
{
	for (unsigned i = 1; i < s->nnodes; i++) {
		struct root_exit *end = &node_host(s->nodes[i])->exit;

		/* A shell collects every child, whether or not the script asks. */
		if (end->pid == pid && !proc_is_shell(parent) && is_in_foreground(s, parent))
			end->was_awaited |=
				s->kern.clock.now_ns - end->at_ns <= prompt_ns || !last_words_has_listened(s->nodes[i]);
	}
}

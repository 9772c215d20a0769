#include "tracer/scenario/leftover/dead_sockets.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/mix.h"
#include "kernel/abi/syscalls.h"
#include "netsim/tcp/tcp.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/debug/thread_stack.h"
#include "tracer/fault/fault.h"
#include "tracer/fault/fault_journal.h"
#include "tracer/observe/sender.h"
#include "tracer/scenario/leftover/finding.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>

enum {
	LEAK_SOCKETS = 3, /* one or two may be a client's lazy clean-up, which is bounded */
	LISTED_MAX = 256, /* dead sockets of one process; further ones would prove nothing more */
};

/* A socket counts once it has been dead for this long. Correct programs closed theirs within 3.2 s. */
static const int64_t dead_for_ns = 10 * NS_PER_S;

/* A stack that has opened connections. */
struct place {
	struct stack stack;
	bool has_looked_for_sender;
	char *sender; /* if the stack has no frame of the program: the line that has sent a first request; or NULL */
};

struct dead_socket {
	int fd;
	uint64_t file_id;
	uint64_t group; /* equal for the sockets of one stack and one address */
	const struct node *peer;
	const char *syscall; /* that has told the process, */
	int error;           /* with this errno, or with 0 for EOF */
	int64_t told_ns;
	int64_t replaced_ns; /* when a newer socket of its group was opened for it; 0: none was */
	bool met_fault;      /* a fault began, ended or was in effect while the connection lasted */
	bool precedes_faults;
};

struct dead_list {
	struct dead_socket *v; /* the oldest first */
	size_t n;
};

static struct tcp *tcp_of_file(const struct file *f)
{
	struct sock *sock = f ? sock_of(f) : nullptr;

	return sock ? tcp_from_sock(sock) : nullptr;
}

/* Returns a hash of the socket's stack and its server's address. For an accepted socket that is the local port. */
static uint64_t group_of(const struct dead_sockets *all, const struct sock *sock)
{
	const uint64_t place = (uintptr_t)map_get(&all->place_of, sock->file->id);
	char address[160];

	if (sock_is_accepted(sock))
		return mix_text(place + sock->local.port, "accepted");
	return mix_text(place, netaddr_print(&sock->remote, address, sizeof address));
}

/* Returns the dead sockets of the process, without those that it has closed since. Returns NULL if it never had any. */
static struct dead_list *open_dead_sockets(const struct dead_sockets *all, const struct proc *p)
{
	struct dead_list *list = map_get(&all->by_process, (uint64_t)p->pid);
	size_t kept = 0;

	if (!list)
		return nullptr;
	for (size_t i = 0; i < list->n; i++) {
		const struct file *f = fdtab_get(p->fds, list->v[i].fd);

		if (f && f->id == list->v[i].file_id)
			list->v[kept++] = list->v[i];
	}
	list->n = kept;
	return list;
}

/* ---- new connections ---- */

/* Returns the record of the calling thread's stack. Stacks that differ only in a runtime's frames share a record. */
static struct place *place_of_caller(struct dead_sockets *all, const struct call *c)
{
	struct stack stack = {};
	struct buf frames = {};
	struct place *place;
	uint64_t key;

	thread_stack_for_report(c->sim, c->task, &stack);
	for (size_t i = 0; i < stack.n; i++)
		if (stack.v[i].own)
			stack_frame_short(&stack.v[i], &frames);
	key = mix_text(sim_node_of(c->sim, c->proc)->index, frames.data ?: "");
	buf_clear(&frames);
	if ((place = map_get(&all->places, key))) {
		stack_clear(&stack);
		return place;
	}
	place = xnew(struct place);
	place->stack = stack;
	map_put(&all->places, key, place);
	return place;
}

/* Notes the stack of a new connection, and takes the connection for the replacement of one dead socket. */
static void note_opened(struct dead_sockets *all, struct call *c, int fd)
{
	const struct tcp *t = tcp_of_file(call_file(c, (uint64_t)fd));
	struct dead_list *list = t ? open_dead_sockets(all, c->proc) : nullptr;
	uint64_t group;

	if (t && all->takes_stacks)
		map_put(&all->place_of, t->sock.file->id, place_of_caller(all, c));
	if (!list || !list->n)
		return;
	group = group_of(all, &t->sock);
	for (size_t i = 0; i < list->n; i++)
		if (list->v[i].file_id == t->sock.file->id) { /* the program connects the dead socket again */
			memmove(&list->v[i], &list->v[i + 1], (--list->n - i) * sizeof *list->v);
			return;
		}
	for (struct dead_socket *d = list->v; d < list->v + list->n; d++)
		if (d->group == group && !d->replaced_ns) {
			d->replaced_ns = c->k->clock.now_ns;
			return;
		}
}

/* Records who writes to a connection that a runtime has opened by itself, as Go's HTTP client and Node.js do. */
static void note_sender(const struct dead_sockets *all, struct call *c)
{
	const struct file *f = call_file(c, c->arg[0]);
	struct place *place = f ? map_get(&all->place_of, f->id) : nullptr;
	struct senders senders = {};

	if (!place || place->has_looked_for_sender || stack_first_own(&place->stack))
		return;
	place->has_looked_for_sender = true;
	place->sender = sender_location(c->sim, &senders, c->proc->node, nullptr, 0);
	senders_clear(&senders);
}

/* ---- ended connections ---- */

/* Returns whether the connection has ended in both directions. A peer that has only shut down its side still reads. */
static bool has_ended(const struct tcp *t)
{
	const struct tcp *peer = t->conn ? t->conn->end[!t->side] : nullptr;

	if (t->state == TCP_CLOSE)
		return t->sock.shut == SOCK_SHUT_BOTH && t->sock.remote.port;
	return t->done && (!peer || !peer->sock.file || peer->state == TCP_CLOSE);
}

/* Records the socket of the syscall as dead if its connection has ended. `error` is an errno, or 0 for EOF. */
static void note_told(struct dead_sockets *all, struct call *c, int error)
{
	const struct tcp *t = tcp_of_file(call_file(c, c->arg[0]));
	struct dead_list *list;

	if (!t || !has_ended(t))
		return;
	if (!(list = open_dead_sockets(all, c->proc)))
		map_put(&all->by_process, (uint64_t)c->proc->pid, list = xnew(struct dead_list));
	for (size_t i = 0; i < list->n; i++)
		if (list->v[i].file_id == t->sock.file->id)
			return;
	if (list->n == LISTED_MAX)
		return;
	ARRAY_APPEND(list->v, list->n,
		     (struct dead_socket){.fd = (int)c->arg[0],
					  .file_id = t->sock.file->id,
					  .group = group_of(all, &t->sock),
					  .peer = t->conn ? c->sim->nodes[node_index(conn_node(t->conn, !t->side))]
							  : nullptr,
					  .syscall = c->row->name,
					  .error = error,
					  .told_ns = c->k->clock.now_ns,
					  .met_fault = fault_calm_since_ns(c->sim) >= t->sock.created_ns,
					  .precedes_faults = !fault_any_fired(c->sim)});
}

void dead_sockets_after_call(struct dead_sockets *all, struct call *c, int64_t result)
{
	const bool is_broken = result == -ECONNRESET || result == -EPIPE || result == -ETIMEDOUT;

	switch (c->nr) {
	case SYS_connect:
		if (!result || result == -EINPROGRESS)
			note_opened(all, c, (int)c->arg[0]);
		break;
	case SYS_accept:
	case SYS_accept4:
		if (result >= 0)
			note_opened(all, c, (int)result);
		break;
	case SYS_read:
	case SYS_readv:
	case SYS_recvfrom:
	case SYS_recvmsg:
		if (is_broken || (!result && (c->arg[2] || c->nr == SYS_recvmsg)))
			note_told(all, c, (int)-result);
		break;
	case SYS_write:
	case SYS_writev:
	case SYS_sendto:
	case SYS_sendmsg:
		if (is_broken)
			note_told(all, c, (int)-result);
		else if (all->takes_stacks)
			note_sender(all, c);
		break;
	default:
		break;
	}
}

/* ---- the rule ---- */

/* Returns whether a process with another table of descriptors has the file too, and so may be its real owner. */
static bool is_shared(const struct sim *s, const struct proc *p, const struct file *f)
{
	if (f->refs == 1)
		return false;
	list_each(other, &s->kern.proc_list, struct proc, in_kern)
		for (unsigned fd = 0; other->fds && other->fds != p->fds && fd < other->fds->cap; fd++)
			if (other->fds->ent[fd].file == f)
				return true;
	return false;
}

/* Returns whether the socket is replaced, has been dead for long enough at `by_ns`, and is only this process's. */
static bool is_forgotten(struct sim *s, const struct proc *p, const struct dead_socket *d, int64_t by_ns)
{
	/* A fault may have paused the process for a part of that time. */
	const struct nodehost *h = node_host(sim_node_of(s, p));
	const int64_t ran_until_ns = h->away_since_ns ? MIN(h->away_since_ns, by_ns) : by_ns;

	return d->replaced_ns && ran_until_ns - d->told_ns - h->longest_outage_ns >= dead_for_ns &&
	       !is_shared(s, p, fdtab_get(p->fds, d->fd));
}

/* The forgotten sockets of one group that faults have broken. */
struct leak {
	unsigned count;
	const struct dead_socket *first;
	int64_t proved_ns; /* when the first LEAK_SOCKETS of them had been replaced */
};

/*
 * Counts the group's forgotten sockets. A group that had one before the first fault gets none, because no fault is to
 * blame. Without stacks, that socket may be from other code, such as a check for readiness, so it takes several.
 */
static struct leak leak_of_group(const struct dead_sockets *all, struct sim *s, const struct proc *p,
				 const struct dead_list *list, uint64_t group, int64_t by_ns)
{
	struct leak leak = {};
	unsigned before_faults = 0;

	for (const struct dead_socket *d = list->v; d < list->v + list->n; d++) {
		if (d->group != group || !is_forgotten(s, p, d, by_ns))
			continue;
		before_faults += d->precedes_faults;
		if (before_faults >= (all->takes_stacks ? 1 : LEAK_SOCKETS))
			return (struct leak){};
		if (!d->met_fault)
			continue;
		leak.first = leak.first ?: d;
		if (++leak.count <= LEAK_SOCKETS)
			leak.proved_ns = d->replaced_ns;
	}
	return leak;
}

static void describe(const struct dead_sockets *all, const struct sim *s, const struct proc *p, struct leak leak,
		     struct finding *out)
{
	static const struct place inherited; /* another process has opened the socket */
	const struct dead_socket *d = leak.first;
	const struct place *place = map_get(&all->place_of, d->file_id) ?: &inherited;
	const bool is_accepted = sock_is_accepted(sock_of(fdtab_get(p->fds, d->fd)));

	*out = (struct finding){.cls = CLASS_LEAK,
				.group = "never closes its broken connections",
				.before_place = is_accepted ? ", accepted in " : ", opened in ",
				.stack = &place->stack,
				.at_ns = leak.proved_ns - s->boot_ns,
				.facts = json_pack("{s:i,s:i,s:s,s:s,s:I,s:s*}", "sockets", (int)leak.count,
						   "descriptor", d->fd, "syscall", d->syscall, "error",
						   d->error ? strerrorname_np(d->error) : "EOF", "since_ns",
						   (json_int_t)(d->told_ns - s->boot_ns), "sender", place->sender)};
	buf_adds(&out->message, out->group);
	if (d->peer)
		buf_addf(&out->message, " %s %s", is_accepted ? "from" : "to", d->peer->name);
	buf_addf(&out->message, ": %u are still open", leak.count);
}

bool dead_sockets_leak(struct dead_sockets *all, struct sim *s, const struct proc *p, int64_t by_ns,
		       struct finding *out)
{
	const struct dead_list *list = open_dead_sockets(all, p);

	ENSURE(!out || all->takes_stacks);
	for (size_t i = 0; list && i + LEAK_SOCKETS <= list->n; i++) {
		const struct leak leak = leak_of_group(all, s, p, list, list->v[i].group, by_ns);

		if (leak.count < LEAK_SOCKETS)
			continue;
		if (out)
			describe(all, s, p, leak, out);
		return true;
	}
	return false;
}

void dead_sockets_forget(struct dead_sockets *all, const struct proc *p)
{
	struct dead_list *list = map_del(&all->by_process, (uint64_t)p->pid);

	if (list)
		free(list->v);
	free(list);
}

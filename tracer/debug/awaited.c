#include "tracer/debug/awaited.h"

#include "base/array.h"
#include "kernel/aio/aio.h"
#include "kernel/epoll.h"
#include "kernel/task.h"
#include "netsim/sock.h"

enum { NESTING_MAX = 4 };

struct collector {
	struct awaited found;
	const struct thread *thread;
	const struct aio_context *open[NESTING_MAX]; /* rings can poll each other */
	size_t nopen;
};

static void add_watched(void *ctx, const struct epoll_watched *w);
static void add_requests(struct collector *c, const struct aio_context *x);

static void add(struct collector *c, const struct file *f, bool in_epoll)
{
	const struct awaited_file a = {f, c->thread, in_epoll};

	if (file_is_epoll(f))
		epoll_each(f, add_watched, c);
	else if (aio_context_of(f))
		add_requests(c, aio_context_of(f));
	else
		ARRAY_APPEND(c->found.v, c->found.n, a);
}

static void add_watched(void *ctx, const struct epoll_watched *w)
{
	if (w->events & (K_EPOLLIN | K_EPOLLRDNORM))
		add(ctx, w->file, true);
}

/* A thread that waits for completions awaits the requests' files, as it would those of an epoll instance. */
static void add_requests(struct collector *c, const struct aio_context *x)
{
	for (size_t i = 0; i < c->nopen; i++)
		if (c->open[i] == x || i == NESTING_MAX - 1)
			return;
	c->open[c->nopen++] = x;
	list_each(r, &x->requests, struct aio_request, in_context)
		if (r->events & (K_EPOLLIN | K_EPOLLRDNORM))
			add(c, r->file, true);
	c->nopen--;
}

static void add_polled(struct collector *c, const struct proc *p, const struct aio_context *x)
{
	list_each(w, &x->wq.waiters, struct waiter, link) {
		c->thread = waiter_thread(w);
		if (c->thread->proc == p)
			add_requests(c, x);
	}
}

struct awaited awaited_files(const struct proc *p)
{
	struct collector c = {0};

	for (unsigned fd = 0; p->fds && fd < p->fds->cap; fd++) {
		const struct file *f = p->fds->ent[fd].file;

		if (!f)
			continue;
		list_each(w, &f->wq.waiters, struct waiter, link) {
			c.thread = waiter_thread(w);
			if (c.thread && c.thread->proc == p)
				add(&c, f, false);
		}
	}
	if (proc_main_thread(p))
		list_each(x, &proc_main_thread(p)->kern->aio.contexts, struct aio_context, link)
			add_polled(&c, p, x);
	return c.found;
}

bool awaited_by_thread(const struct awaited *awaited, const struct thread *th)
{
	for (size_t i = 0; i < awaited->n; i++)
		if (awaited->v[i].thread == th)
			return true;
	return false;
}

struct sock *awaited_client(const struct awaited_file *a)
{
	struct sock *sock = sock_of(a->file);

	if (!sock || sock->type != K_SOCK_STREAM || sock_is_accepted(sock))
		return NULL;
	return sock->remote.port || sock->remote.pathlen ? sock : NULL;
}

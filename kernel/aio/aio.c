#include "kernel/aio/aio.h"

#include "base/err.h"
#include "kernel/node.h"

/* About the latency of an SSD. The tail is long, so that a request can be overtaken by much later ones. */
enum { LATENCY_MIN_NS = 20 * NS_PER_US, LATENCY_EXTRA_MEAN_NS = 100 * NS_PER_US };

void aio_seed(struct kern *k, uint64_t seed)
{
	rng_init(&k->aio.rng, seed, "aio");
}

/* ---- contexts ---- */

static const struct machine *machine_of(const struct proc *p)
{
	return p->node ? p->node->machine : NULL;
}

struct aio_context *aio_context_new(struct kern *k, const struct proc *p, uint32_t quota)
{
	struct aio_context *x = arena_new_of(k->arena, struct aio_context);

	*x = (struct aio_context){.mm = p->mm, .machine = machine_of(p), .id = ++k->aio.last_id, .quota = quota};
	list_init(&x->requests);
	waitq_init(&x->wq);
	list_add_tail(&k->aio.contexts, &x->link);
	return x;
}

void aio_context_free(struct kern *k, struct aio_context *x)
{
	ENSURE(!x->nrequests);
	waitq_wake(&x->wq, 0);
	while (!list_empty(&x->wq.waiters)) /* threads of a doomed process are not woken */
		list_del(x->wq.waiters.next);
	list_del(&x->link);
	arena_release_of(k->arena, x);
}

uint64_t aio_quota_used(const struct kern *k, const struct proc *p)
{
	uint64_t used = 0;

	list_each(x, &k->aio.contexts, struct aio_context, link)
		if (x->machine == machine_of(p) && !x->dying)
			used += x->quota;
	return used;
}

bool aio_awaits_disk(const struct kern *k, const struct proc *p)
{
	list_each(x, &k->aio.contexts, struct aio_context, link)
		list_each(r, &x->requests, struct aio_request, in_context)
			if (r->proc == p && r->kind != AIO_POLL && r->file->ops->pread)
				return true;
	return false;
}

/* ---- requests ---- */

void aio_request_begin(struct aio_request *r, struct aio_context *x, struct thread *t, struct file *file,
		       struct file *eventfd)
{
	r->context = x;
	r->proc = t->proc;
	r->tid = t->tid;
	r->file = file_ref(file);
	r->eventfd = eventfd ? file_ref(eventfd) : NULL;
	list_init(&r->in_due);
	list_init(&r->waiter.link);
	list_add_tail(&x->requests, &r->in_context);
	x->nrequests++;
}

void aio_request_end(struct kern *k, struct aio_request *r)
{
	const uint64_t one = 1;

	timer_cancel(&k->clock, &r->timer);
	list_del(&r->waiter.link);
	list_del(&r->in_due);
	list_del(&r->in_context);
	r->context->nrequests--;
	if (r->eventfd) {
		r->eventfd->ops->write(k, r->eventfd, &one, sizeof one);
		file_unref(k, r->eventfd);
	}
	waitq_wake(&r->context->wq, 0);
	file_unref(k, r->file);
}

static void make_due(struct aio_request *r)
{
	if (list_empty(&r->in_due))
		list_add_tail(&r->file->k->aio.due, &r->in_due);
}

struct aio_request *aio_take_due(struct kern *k)
{
	struct aio_request *r = list_first(&k->aio.due, struct aio_request, in_due);

	if (r)
		list_del(&r->in_due);
	return r;
}

static void on_timer(struct timer *t)
{
	make_due(container_of(t, struct aio_request, timer));
}

void aio_postpone(struct kern *k, struct aio_request *r, int64_t until_ns)
{
	if (until_ns <= k->clock.now_ns)
		list_add_head(&k->aio.due, &r->in_due); /* it keeps its place in the order */
	else if (until_ns != VCLOCK_NEVER)
		timer_arm(&k->clock, &r->timer, until_ns, on_timer);
}

void aio_start_disk(struct kern *k, struct aio_request *r, int64_t cost_ns)
{
	const int64_t latency_ns = LATENCY_MIN_NS + rng_exp(&k->aio.rng, LATENCY_EXTRA_MEAN_NS);

	r->kind = AIO_DISK;
	aio_postpone(k, r, vclock_add(k->clock.now_ns + latency_ns, cost_ns));
}

static void on_file_change(struct waiter *w, uint32_t events)
{
	make_due(container_of(w, struct aio_request, waiter));
}

void aio_start_poll(struct aio_request *r, uint32_t events)
{
	r->kind = AIO_POLL;
	r->events = events | K_EPOLLERR | K_EPOLLHUP;
	waitq_add(&r->file->wq, &r->waiter, on_file_change);
	make_due(r);
}

void aio_cancel_poll(struct aio_request *r)
{
	ENSURE(r->kind == AIO_POLL);
	r->events = 0;
	make_due(r);
}

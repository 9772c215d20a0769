#include "kernel/aio/aio.h"

#include "base/err.h"
#include "base/mem.h"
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

	*x = (struct aio_context){
		.k = k, .mm = p->mm, .machine = machine_of(p), .id = ++k->aio.last_id, .quota = quota};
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

struct aio_context *aio_context_of(const struct file *f)
{
	list_each(x, &f->k->aio.contexts, struct aio_context, link)
		if (x->file == f)
			return x;
	return NULL;
}

uint64_t aio_quota_used(const struct kern *k, const struct proc *p)
{
	uint64_t used = 0;

	list_each(x, &k->aio.contexts, struct aio_context, link)
		if (x->machine == machine_of(p) && !x->dying)
			used += x->quota;
	return used;
}

static bool will_complete(const struct aio_request *r)
{
	if (r->context->uring)
		return r->kind == AIO_DISK || timer_armed(&r->timer) || !list_empty(&r->in_due);
	return r->kind != AIO_POLL && r->file->ops->pread;
}

bool aio_will_complete(const struct kern *k, const struct proc *p)
{
	list_each(x, &k->aio.contexts, struct aio_context, link)
		list_each(r, &x->requests, struct aio_request, in_context)
			if (r->proc == p && will_complete(r))
				return true;
	return false;
}

unsigned aio_clock_changed(struct kern *k, const struct proc *p, bool wall)
{
	unsigned moved = 0;

	list_each(x, &k->aio.contexts, struct aio_context, link)
		list_each(r, &x->requests, struct aio_request, in_context)
			if (r->proc == p && r->kind == AIO_TIMER && r->follows_wall == wall) {
				aio_make_due(r);
				moved++;
			}
	return moved;
}

int64_t aio_thread_spins(const struct thread *t)
{
	const struct kern *k = t->kern;
	int64_t wait_ns = 0;

	list_each(x, &k->aio.contexts, struct aio_context, link)
		list_each(r, &x->requests, struct aio_request, in_context) {
			if (!x->uring || r->proc != t->proc)
				continue;
			x->spun_on |= r->tid == t->tid;
			if (r->kind == AIO_DISK && timer_armed(&r->timer) &&
			    r->timer.at_ns - k->clock.now_ns <= AIO_POLLER_WAIT_NS)
				wait_ns = MAX(wait_ns, r->timer.at_ns - k->clock.now_ns);
		}
	return wait_ns;
}

/* ---- requests ---- */

void aio_request_begin(struct aio_request *r, struct aio_context *x, struct thread *t, struct file *file,
		       struct file *eventfd)
{
	r->context = x;
	r->proc = t->proc;
	r->tid = t->tid;
	r->file = file ? file_ref(file) : NULL;
	r->eventfd = eventfd ? file_ref(eventfd) : NULL;
	list_init(&r->in_due);
	list_init(&r->waiter.link);
	list_init(&r->other_waiter.link);
	list_add_tail(&x->requests, &r->in_context);
	x->nrequests++;
}

void aio_stop_waiting(struct aio_request *r)
{
	timer_cancel(&r->context->k->clock, &r->timer);
	list_del(&r->waiter.link);
	list_del(&r->other_waiter.link);
	list_del(&r->in_due);
	r->events = 0;
}

void aio_request_end(struct kern *k, struct aio_request *r)
{
	const uint64_t one = 1;

	aio_stop_waiting(r);
	list_del(&r->in_context);
	r->context->nrequests--;
	if (r->eventfd) {
		r->eventfd->ops->write(k, r->eventfd, &one, sizeof one);
		file_unref(k, r->eventfd);
	}
	waitq_wake(&r->context->wq, 0);
	if (r->file)
		file_unref(k, r->file);
}

struct thread *aio_thread(const struct aio_request *r)
{
	struct thread *t = thread_find(r->context->k, r->tid);

	return t && t->proc == r->proc ? t : proc_main_thread(r->proc);
}

static bool needs_thread(const struct aio_request *r)
{
	return r->context->uring && r->kind != AIO_DISK;
}

void aio_make_due(struct aio_request *r)
{
	const struct thread *t = needs_thread(r) ? aio_thread(r) : NULL;

	if (!list_empty(&r->in_due))
		return;
	list_add_tail(&r->context->k->aio.due, &r->in_due);
	if (t && t->held)
		++*t->held; /* the pause has an effect, although the thread is not woken */
}

struct aio_request *aio_next_due(const struct kern *k)
{
	list_each(r, &k->aio.due, struct aio_request, in_due)
		if (!needs_thread(r) || (aio_thread(r) && thread_may_run(aio_thread(r))))
			return r;
	return NULL;
}

static void on_timer(struct timer *t)
{
	aio_make_due(container_of(t, struct aio_request, timer));
}

void aio_postpone(struct kern *k, struct aio_request *r, int64_t until_ns)
{
	if (until_ns <= k->clock.now_ns)
		list_add_head(&k->aio.due, &r->in_due); /* it keeps its place in the order */
	else if (until_ns != VCLOCK_NEVER)
		timer_arm(&k->clock, &r->timer, until_ns, on_timer);
}

int64_t aio_disk_time(struct kern *k, int64_t cost_ns)
{
	return vclock_add(k->clock.now_ns + LATENCY_MIN_NS + rng_exp(&k->aio.rng, LATENCY_EXTRA_MEAN_NS), cost_ns);
}

void aio_start_disk(struct kern *k, struct aio_request *r, int64_t until_ns)
{
	r->kind = AIO_DISK;
	aio_postpone(k, r, until_ns);
}

static void on_file_change(struct waiter *w, uint32_t events)
{
	struct aio_request *r = container_of(w, struct aio_request, waiter);

	if (!r->is_edge || !events || (events & r->events))
		aio_make_due(r);
}

/* The request does not keep this queue alive. */
static void on_other_change(struct waiter *w, uint32_t events)
{
	list_del(&w->link);
	aio_make_due(container_of(w, struct aio_request, other_waiter));
}

void aio_await(struct aio_request *r, struct file *f, struct waitq *other, uint32_t events)
{
	aio_stop_waiting(r);
	r->kind = AIO_POLL;
	r->events = events;
	waitq_add(&f->wq, &r->waiter, on_file_change);
	if (other)
		waitq_add(other, &r->other_waiter, on_other_change);
}

void aio_start_poll(struct aio_request *r, uint32_t events)
{
	aio_await(r, r->file, NULL, events | K_EPOLLERR | K_EPOLLHUP);
	aio_make_due(r);
}

void aio_cancel_poll(struct aio_request *r)
{
	ENSURE(r->kind == AIO_POLL);
	r->events = 0;
	aio_make_due(r);
}

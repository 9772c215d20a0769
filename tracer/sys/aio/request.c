#include "tracer/sys/aio/request.h"

#include "base/mem.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/disk/disks.h"
#include "tracer/preempt/yield.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/files.h"
#include "tracer/sys/aio/ring.h"
#include "tracer/sys/uring/chain.h"
#include "tracer/sys/uring/resources.h"
#include "tracer/vfs/realfile.h"

#include <jansson.h>
#include <string.h>

void request_begin(struct request *r, struct call *c, struct aio_context *x, struct file *file, struct file *eventfd)
{
	aio_request_begin(&r->base, x, c->thread, file, eventfd);
	r->aio = (struct call_aio){.file = file, .sync_upto = UINT64_MAX, .detached = x->uring};
	r->call = (struct call){.sim = c->sim, .k = c->k, .proc = c->proc, .aio = &r->aio};
	call_note(&r->call, "%s", x->uring ? "io_uring" : "aio");
}

void request_end(struct request *r)
{
	aio_request_end(r->call.k, &r->base);
	json_decref(r->aio.stack);
	arena_release(r->call.k->arena, r->aio.copies, r->aio.ncopied);
}

uint64_t request_copy(struct request *r, const void *bytes, size_t n)
{
	const size_t had = r->aio.ncopied;
	char *all;

	if (!n)
		return CALL_COPIES + had;
	all = arena_alloc(r->call.k->arena, had + n);
	if (had)
		memcpy(all, r->aio.copies, had);
	memcpy(all + had, bytes, n);
	arena_release(r->call.k->arena, r->aio.copies, had);
	r->aio.copies = all;
	r->aio.ncopied += n;
	return CALL_COPIES + had;
}

struct task *request_task(const struct request *r)
{
	return thread_task(aio_thread(&r->base));
}

uint32_t request_poll(const struct request *r)
{
	struct kern *k = r->call.k;
	struct thread *current = k->current;
	uint32_t ready;

	k->current = aio_thread(&r->base); /* the state of a signalfd depends on the thread */
	ready = file_poll(k, r->base.file);
	k->current = current;
	return ready;
}

/* ---- syncs ---- */

static bool is_on_inode(const struct aio_request *r, uint64_t key)
{
	const struct realfile *rf = r->kind == AIO_DISK && r->file ? realfile_io(r->file) : NULL;

	return rf && inodes_key(rf->dev, rf->ino) == key;
}

void requests_overtaken(struct sim *s, const struct realfile *rf)
{
	list_each(x, &s->kern.aio.contexts, struct aio_context, link)
		list_each(r, &x->requests, struct aio_request, in_context)
			request_of(r)->aio.overtaken |= is_on_inode(r, inodes_key(rf->dev, rf->ino));
}

void request_sync_issued(struct request *r)
{
	struct sim *s = r->call.sim;
	struct realfile *rf = realfile_io(r->base.file);

	if (!rf || !s->disks)
		return;
	requests_overtaken(s, rf);
	r->aio.sync_upto = disks_sync_issued(s, rf);
}

/* ---- kernel AIO ---- */

static void request_free(struct kern *k, struct request *r)
{
	request_end(r);
	arena_release_of(k->arena, r);
}

static void complete(struct sim *s, struct request *r, int64_t result)
{
	const struct io_event event = {.data = r->data, .obj = r->iocb, .res = result};
	const int64_t hashed[] = {s->kern.clock.now_ns, r->base.context->id, (int64_t)r->call.arg[0], result};

	runhash_bytes(&s->hash, hashed, sizeof hashed);
	aio_ring_put(request_task(r), r->base.context, &event);
	spin_memory_changed(s);
	request_free(&s->kern, r);
}

bool request_continue(struct call *c, struct request *r)
{
	struct verdict v = PAUSE();

	if (!r->call.tries)
		c->thread->timed_out = false; /* by the wait below, not by a socket's timeout */
	if (c->k->clock.now_ns >= r->not_before_ns)
		v = c->sim->hooks->dispatch_request(c->task, &r->call);
	if (v.kind == V_PAUSE) {
		r->not_before_ns = MAX(MAX(r->not_before_ns, r->call.fault.until_ns), c->k->clock.now_ns);
		c->thread->wait_what = "disk I/O to end";
		thread_wait_until(c->k, c->thread, r->not_before_ns);
	}
	if (v.kind == V_REPLY)
		complete(c->sim, r, v.value);
	return v.kind == V_REPLY;
}

static void try_disk(struct sim *s, struct request *r)
{
	const struct verdict v = s->hooks->dispatch_request(request_task(r), &r->call);

	ENSURE(v.kind != V_BLOCK);
	if (v.kind == V_PAUSE)
		aio_postpone(&s->kern, &r->base, r->call.fault.until_ns);
	else
		complete(s, r, v.value);
}

static void try_poll(struct sim *s, struct request *r)
{
	const uint32_t ready = request_poll(r) & r->base.events;

	if (ready || !r->base.events)
		complete(s, r, ready);
}

/* ---- both interfaces ---- */

static void proceed(struct sim *s, struct aio_request *r)
{
	list_del(&r->in_due);
	if (r->context->uring)
		uring_proceed(request_of(r));
	else
		(r->kind == AIO_POLL ? try_poll : try_disk)(s, request_of(r));
}

bool requests_step(struct sim *s)
{
	struct aio_request *r = aio_next_due(&s->kern);

	if (r)
		proceed(s, r);
	return r != NULL;
}

static void end_delay(struct kern *k, struct request *r)
{
	r->not_before_ns = r->call.fault.until_ns = k->clock.now_ns;
	if (r->base.kind == AIO_INLINE && !r->base.context->uring) {
		thread_wake(k, aio_thread(&r->base));
	} else {
		timer_cancel(&k->clock, &r->base.timer);
		aio_make_due(&r->base);
	}
}

void requests_end_delays(struct sim *s)
{
	list_each(x, &s->kern.aio.contexts, struct aio_context, link)
		list_each(r, &x->requests, struct aio_request, in_context)
			if (call_is_delayed(&request_of(r)->call))
				end_delay(&s->kern, request_of(r));
}

static void complete_now(struct sim *s, struct aio_request *r)
{
	request_of(r)->aio.begun = true; /* it cannot wait for a fault */
	proceed(s, r);
}

/* The end of one request can free others, and their contexts. So each search starts from the beginning. */
static struct aio_request *first_direct(struct sim *s, uint64_t inode)
{
	list_each(x, &s->kern.aio.contexts, struct aio_context, link)
		list_each(r, &x->requests, struct aio_request, in_context)
			if (request_of(r)->is_direct && is_on_inode(r, inode))
				return r;
	return NULL;
}

static struct aio_request *first_of(struct sim *s, const struct proc *p, bool on_disk)
{
	list_each(x, &s->kern.aio.contexts, struct aio_context, link)
		list_each(r, &x->requests, struct aio_request, in_context)
			if (r->proc == p && (!on_disk || r->kind == AIO_DISK))
				return r;
	return NULL;
}

void requests_flush_file(struct sim *s, int fd)
{
	struct stat st;

	if (list_empty(&s->kern.aio.contexts) || view_fstat(fd, &st) < 0)
		return;
	for (struct aio_request *r; (r = first_direct(s, inodes_key(st.st_dev, st.st_ino)));)
		complete_now(s, r);
}

/* ---- the end of an address space ---- */

void requests_flush(struct sim *s, struct proc *p)
{
	for (struct aio_request *r; (r = first_of(s, p, true));)
		complete_now(s, r);
}

void requests_drop(struct sim *s, struct proc *p)
{
	for (struct aio_request *r; (r = first_of(s, p, false));)
		if (r->context->uring)
			uring_abandon(request_of(r));
		else
			request_free(&s->kern, request_of(r));
	uring_drop_slots(&s->kern, p);
	list_each_safe(x, next, &s->kern.aio.contexts, struct aio_context, link)
		if (!x->uring && x->mm == p->mm && p->mm->refs == 1)
			aio_context_free(&s->kern, x);
}

/* If the host's kernel has ended one thread, it is ending the others too. */
static bool has_memory(const struct proc *p)
{
	list_each(th, &p->threads, struct thread, in_proc)
		if (!thread_task(th) || thread_task(th)->exited)
			return false;
	return p->nthreads > 0;
}

void requests_proc_ending(struct sim *s, struct proc *p)
{
	if (!s->finished && !node_host(sim_node_of(s, p))->unpowered_by && has_memory(p))
		requests_flush(s, p);
	requests_drop(s, p);
}

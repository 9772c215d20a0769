#include "tracer/sys/aio/request.h"

#include "base/mem.h"
#include "tracer/core/nodehost.h"
#include "tracer/core/sim.h"
#include "tracer/preempt/yield.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/files.h"
#include "tracer/sys/aio/ring.h"
#include "tracer/vfs/realfile.h"

#include <jansson.h>
#include <string.h>

struct request *request_new(struct kern *k, const struct guest_iov *iov, size_t niov)
{
	struct request *r = arena_alloc(k->arena, sizeof *r + niov * sizeof *iov);

	r->niov = niov;
	r->aio.iov = memcpy(r->iov, iov, niov * sizeof *iov);
	return r;
}

static void request_free(struct kern *k, struct request *r)
{
	aio_request_end(k, &r->base);
	json_decref(r->aio.stack);
	arena_release(k->arena, r, sizeof *r + r->niov * sizeof *r->iov);
}

/* Another thread of the process stands in for a submitter that has exited. */
static struct task *task_of(struct sim *s, const struct request *r)
{
	const struct thread *th = thread_find(&s->kern, r->base.tid);

	return thread_task(th && th->proc == r->base.proc ? th : proc_main_thread(r->base.proc));
}

static void complete(struct sim *s, struct request *r, int64_t result)
{
	const struct io_event event = {.data = r->data, .obj = r->iocb, .res = result};
	const int64_t hashed[] = {s->kern.clock.now_ns, r->base.context->id, (int64_t)r->call.arg[0], result};

	runhash_bytes(&s->hash, hashed, sizeof hashed);
	aio_ring_put(task_of(s, r), r->base.context, &event);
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
	const struct verdict v = s->hooks->dispatch_request(task_of(s, r), &r->call);

	ENSURE(v.kind != V_BLOCK);
	if (v.kind == V_PAUSE)
		aio_postpone(&s->kern, &r->base, r->call.fault.until_ns);
	else
		complete(s, r, v.value);
}

static void try_poll(struct sim *s, struct request *r)
{
	struct thread *current = s->kern.current;
	uint32_t ready;

	s->kern.current = task_of(s, r)->thread; /* the state of a signalfd depends on the thread */
	ready = file_poll(&s->kern, r->base.file) & r->base.events;
	s->kern.current = current;
	if (ready || !r->base.events)
		complete(s, r, ready);
}

bool requests_step(struct sim *s)
{
	struct aio_request *r = aio_take_due(&s->kern);

	if (r)
		(r->kind == AIO_POLL ? try_poll : try_disk)(s, request_of(r));
	return r != NULL;
}

static void complete_now(struct sim *s, struct request *r)
{
	r->aio.begun = true; /* it cannot wait for a fault */
	try_disk(s, r);
}

void requests_flush_file(struct sim *s, int fd)
{
	struct stat st;

	if (list_empty(&s->kern.aio.contexts) || view_fstat(fd, &st) < 0)
		return;
	list_each(x, &s->kern.aio.contexts, struct aio_context, link)
		list_each_safe(r, next, &x->requests, struct aio_request, in_context) {
			const struct realfile *rf = r->kind == AIO_DISK ? realfile_io(r->file) : NULL;

			if (rf && request_of(r)->niov &&
			    inodes_key(rf->dev, rf->ino) == inodes_key(st.st_dev, st.st_ino))
				complete_now(s, request_of(r));
		}
}

/* ---- the end of an address space ---- */

void requests_flush(struct sim *s, struct proc *p)
{
	list_each(x, &s->kern.aio.contexts, struct aio_context, link)
		list_each_safe(r, next, &x->requests, struct aio_request, in_context)
			if (r->proc == p && r->kind == AIO_DISK)
				complete_now(s, request_of(r));
}

void requests_drop(struct sim *s, struct proc *p)
{
	list_each_safe(x, next_context, &s->kern.aio.contexts, struct aio_context, link) {
		if (x->mm != p->mm)
			continue;
		list_each_safe(r, next, &x->requests, struct aio_request, in_context)
			if (r->proc == p)
				request_free(&s->kern, request_of(r));
		if (p->mm->refs == 1)
			aio_context_free(&s->kern, x);
	}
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

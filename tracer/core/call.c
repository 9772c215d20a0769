#include "tracer/core/call.h"

#include "base/mem.h"
#include "kernel/wall.h"
#include "tracer/core/gmem.h"
#include "tracer/core/sim.h"
#include "tracer/core/vtime.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/uio.h>

void saw_bytes(struct call *c, char dir, const void *p, size_t n)
{
	runhash_bytes(&c->sim->hash, p, n);
	if (c->sim->cfg->trace == TRACE_BYTES) {
		buf_addf(&c->sim->bytes, "%s%c%zu:", c->sim->bytes.len ? " " : "", dir, n);
		buf_add_escaped(&c->sim->bytes, p, MIN(n, (size_t)256));
	}
}

/* The bytes of a request's copies from this address on. */
static size_t copied_from(const struct call *c, uint64_t addr)
{
	return c->aio && addr - CALL_COPIES < c->aio->ncopied ? c->aio->ncopied - (addr - CALL_COPIES) : 0;
}

int copy_in_raw(struct call *c, void *dst, uint64_t src, size_t n)
{
	if (!n || copied_from(c, src) < n)
		return gm_read(c->task->tid, dst, src, n);
	memcpy(dst, c->aio->copies + (src - CALL_COPIES), n);
	return 0;
}

int copy_out_raw(struct call *c, uint64_t dst, const void *src, size_t n)
{
	if (!n || copied_from(c, dst) < n)
		return gm_write(c->task->tid, dst, src, n);
	memcpy(c->aio->copies + (dst - CALL_COPIES), src, n);
	return 0;
}

long copy_in_some(const struct call *c, void *dst, uint64_t src, size_t n)
{
	const size_t copied = MIN(n, copied_from(c, src));

	if (!copied)
		return gm_read_some(c->task->tid, dst, src, n);
	memcpy(dst, c->aio->copies + (src - CALL_COPIES), copied);
	return (long)copied;
}

int copy_in(struct call *c, void *dst, uint64_t src, size_t n)
{
	int rc = copy_in_raw(c, dst, src, n);

	if (!rc && n)
		saw_bytes(c, '<', dst, n);
	return rc;
}

int copy_out(struct call *c, uint64_t dst, const void *src, size_t n)
{
	int rc = copy_out_raw(c, dst, src, n);

	if (!rc && n)
		saw_bytes(c, '>', src, n);
	return rc;
}

int copy_in_str(struct call *c, char *dst, size_t n, uint64_t src)
{
	size_t at = 0;

	while (at < n) {
		/* Most paths are short: one small read first, never across a page that may not exist. */
		long got = copy_in_some(c, dst + at, src + at, MIN(n - at, at ? (size_t)4096 : (size_t)256));
		const char *end;
		if (got <= 0)
			return -EFAULT;
		end = memchr(dst + at, 0, (size_t)got);
		if (end) {
			saw_bytes(c, '<', dst, (size_t)(end - dst));
			return (int)(end - dst);
		}
		at += (size_t)got;
	}
	return -ENAMETOOLONG;
}

void *call_scratch(struct call *c, size_t n)
{
	buf_reset(&c->sim->scratch);
	return buf_reserve(&c->sim->scratch, n);
}

int iov_fetch(struct call *c, uint64_t addr, uint64_t n, struct guest_iov *iov)
{
	/* Kernel AIO leaves the guest's address in the argument. */
	return copy_in_raw(c, iov, c->aio && !c->aio->detached ? CALL_COPIES : addr, n * sizeof *iov);
}

int iov_read(struct call *c, uint64_t addr, uint64_t n, struct guest_iov *iov, size_t *total)
{
	*total = 0;
	if (n > GUEST_IOV_MAX)
		return -EINVAL;
	if (iov_fetch(c, addr, n, iov))
		return -EFAULT;
	for (uint64_t i = 0; i < n; i++) {
		if ((int64_t)iov[i].len < 0)
			return -EINVAL;
		/* Shortened, not refused: see import_iovec() and MAX_RW_COUNT in the kernel. */
		if (iov[i].len > 0x7ffff000 - *total)
			iov[i].len = 0x7ffff000 - *total;
		*total += iov[i].len;
	}
	*total = call_cap(c, *total);
	return 0;
}

/* Lists the nonempty pieces that hold up to `len` bytes after the first `skip`. Returns their number. */
static size_t iov_select(const struct guest_iov *iov, size_t n, size_t skip, size_t len, struct iovec *pieces)
{
	size_t count = 0;

	ENSURE(n <= GUEST_IOV_MAX);
	for (size_t i = 0; i < n && len; i++) {
		if (skip >= iov[i].len) {
			skip -= iov[i].len;
			continue;
		}
		pieces[count] = (struct iovec){(void *)(iov[i].base + skip), MIN(iov[i].len - skip, len)};
		len -= pieces[count++].iov_len;
		skip = 0;
	}
	return count;
}

/* If the pieces cannot be copied at once, they are copied one by one, up to the first that has a bad address. */
static int64_t iov_move(struct call *c, const struct guest_iov *iov, size_t n, size_t skip, char *flat, size_t len, bool to_guest)
{
	struct iovec pieces[GUEST_IOV_MAX];
	const size_t count = iov_select(iov, n, skip, len, pieces);
	const bool all_copied = count > 1 && (to_guest ? gm_write_pieces(c->task->tid, pieces, count, flat) :
							 gm_read_pieces(c->task->tid, flat, pieces, count));
	size_t moved = 0;

	for (size_t i = 0; i < count; moved += pieces[i++].iov_len) {
		const uint64_t guest = (uintptr_t)pieces[i].iov_base;
		const size_t part = pieces[i].iov_len;

		if (all_copied)
			saw_bytes(c, to_guest ? '>' : '<', flat + moved, part);
		else if (to_guest ? copy_out(c, guest, flat + moved, part) : copy_in(c, flat + moved, guest, part))
			return moved ? (int64_t)moved : -EFAULT;
	}
	return (int64_t)moved;
}

int64_t iov_copy_in(struct call *c, const struct guest_iov *iov, size_t n, size_t skip, void *dst, size_t len)
{
	return iov_move(c, iov, n, skip, dst, len, false);
}

int64_t iov_copy_out(struct call *c, const struct guest_iov *iov, size_t n, size_t skip, const void *src, size_t len)
{
	return iov_move(c, iov, n, skip, (char *)(uintptr_t)src, len, true);
}

void call_note(struct call *c, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(c->note, sizeof c->note, fmt, ap);
	va_end(ap);
}

struct verdict call_refuse(struct call *c, int e, const char *fmt, ...)
{
	char what[256];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(what, sizeof what, fmt, ap);
	va_end(ap);
	sim_warn(c->sim, "refused %s", what);
	return FAIL(e);
}

struct verdict call_refuse_probe(struct call *c, int e, const char *fmt, ...)
{
	size_t known = c->sim->nrefusals;
	char what[256];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(what, sizeof what, fmt, ap);
	va_end(ap);
	sim_warn(c->sim, "refused %s", what);
	if (c->sim->nrefusals > known)
		c->sim->refusals[known].probe = true;
	return FAIL(e);
}

int call_install(struct call *c, struct file *f, bool cloexec)
{
	int fd = fdtab_add(c->k, c->proc->fds, f, 0, (unsigned)MIN(c->proc->rlim[7][0], (uint64_t)1 << 20), cloexec);

	if (fd < 0)
		file_unref(c->k, f);
	return fd;
}

void call_wait_file(struct call *c, struct file *f, const char *what)
{
	c->thread->wait_what = what;
	c->thread->wait_detail = f->id;
	thread_wait_on(c->k, c->thread, &f->wq);
}

struct verdict call_wait_detached(struct call *c, struct file *f, struct waitq *block_on, bool nonblock, int64_t moved)
{
	if (nonblock || (moved && !c->aio->waits_for_all))
		return moved ? REPLY(moved) : FAIL(EAGAIN);
	c->aio->awaited = f;
	c->aio->block_on = block_on;
	return BLOCK(moved);
}

void call_wait_rel(struct call *c, int64_t rel_ns)
{
	if (!c->s[7])
		c->s[7] = (uint64_t)vclock_add(mono_now(c->k, c->proc->node), rel_ns);
	thread_wait_until(c->k, c->thread, slack_deadline(c, mono_deadline(c->proc->node, (int64_t)c->s[7])));
}

struct file *call_hold(struct call *c, uint64_t fd)
{
	if (c->tries && c->held)
		return c->held;
	return call_file(c, fd);
}

void call_keep(struct call *c, struct file *f)
{
	if (c->held == f)
		return;
	file_ref(f);
	if (c->held)
		file_unref(c->k, c->held);
	c->held = f;
}

void call_end(struct call *c)
{
	struct file *f = c->held;

	c->held = NULL;
	if (f)
		file_unref(c->k, f);
	while (c->npolled)
		file_unref(c->k, c->polled[--c->npolled].file);
	free(c->polled);
	c->polled = NULL;
}

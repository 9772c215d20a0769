#include "engine/divergence.h"

#include "base/mem.h"
#include "base/runhash.h"

#include <inttypes.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>

/* Only the first run of a seed has its history checked. */
static enum verdict_class class_as_run(const struct run_result *r)
{
	return r->judged || r->cls == CLASS_INCONCLUSIVE ? CLASS_PASS : r->cls;
}

bool runs_differ(const struct run_result *a, const struct run_result *b)
{
	return a->hash != b->hash || a->calls != b->calls || class_as_run(a) != class_as_run(b) || a->exit_status != b->exit_status;
}

void divergence_window(const struct run_result *a, const struct run_result *b, uint64_t *from, uint64_t *to)
{
	size_t common = MIN(a->nwindows, b->nwindows), i = 0;

	while (i < common && a->windows[i] == b->windows[i])
		i++;
	/* Window i holds the calls i * W to i * W + W - 1. */
	*from = i ? (uint64_t)i * RUNHASH_WINDOW - 1 : 0;
	*to = ((uint64_t)i + 1) * RUNHASH_WINDOW;
}

struct line {
	const char *s;
	size_t n;
};

/* The next line of a recording; n is 0 at its end. */
static struct line next_line(const struct buf *text, size_t *at)
{
	struct line l = {text->data + *at, 0};
	const char *end;

	if (*at >= text->len)
		return (struct line){"", 0};
	end = memchr(l.s, '\n', text->len - *at);
	l.n = end ? (size_t)(end - l.s) : text->len - *at;
	*at += l.n + 1;
	return l;
}

static bool same(struct line a, struct line b)
{
	return a.n == b.n && !memcmp(a.s, b.s, a.n);
}

/* Cuts the line at the next tab: the part before it. */
static struct line take_field(struct line *l)
{
	const char *tab = memchr(l->s, '\t', l->n);
	struct line field = {l->s, tab ? (size_t)(tab - l->s) : l->n};
	size_t used = field.n + (tab != NULL);

	l->s += used;
	l->n -= used;
	return field;
}

/* A recorded call: number, who and when, the call, the hash after it; separated by tabs (trace.c). */
struct recorded {
	struct line number, who, call;
};

static struct recorded split(struct line l)
{
	struct recorded r;

	r.number = take_field(&l);
	r.who = take_field(&l);
	r.call = take_field(&l);
	return r;
}

static void add_call(struct buf *out, const struct recorded *r, const char *none)
{
	if (!r->number.n) {
		buf_adds(out, none);
		return;
	}
	buf_add(out, r->who.s, r->who.n);
	buf_addc(out, ' ');
	buf_add(out, r->call.s, r->call.n);
}

/* The whole file, or nothing: pipes and terminals hold nothing to compare. */
static bool map_trace(int fd, struct buf *out)
{
	struct stat st;
	void *p;

	*out = (struct buf){0};
	if (fstat(fd, &st) < 0 || !S_ISREG(st.st_mode))
		return false;
	if (!st.st_size)
		return true;
	p = mmap(NULL, (size_t)st.st_size, PROT_READ, MAP_SHARED, fd, 0);
	if (p == MAP_FAILED)
		return false;
	out->data = p;
	out->len = (size_t)st.st_size;
	return true;
}

static void unmap_trace(struct buf *b)
{
	if (b->data)
		munmap(b->data, b->len);
}

static bool is_of_type(struct line l, const char *type)
{
	return memmem(l.s, MIN(l.n, (size_t)48), type, strlen(type)) != NULL;
}

/* The next line that both runs write (trace.c): only the first may have been asked for calls, and has its history checked. */
static struct line next_event(const struct buf *trace, size_t *at)
{
	struct line l;

	do
		l = next_line(trace, at);
	while (l.n && (is_of_type(l, ",\"type\":\"call\",") || is_of_type(l, ",\"type\":\"verdict\",")));
	return l;
}

void divergence_of_traces(struct buf *out, int fd_a, int fd_b)
{
	struct buf a, b = {0};
	size_t ia = 0, ib = 0;
	uint64_t n = 0;
	bool differ = false;
	struct line la, lb;

	if (map_trace(fd_a, &a) && map_trace(fd_b, &b)) {
		do {
			la = next_event(&a, &ia);
			lb = next_event(&b, &ib);
			n++;
		} while (la.n && same(la, lb));
		differ = la.n || lb.n;
	}
	buf_adds(out, "the same host calls, but ");
	if (!differ) {
		buf_adds(out, "different traces; use -trace with a file to see where");
	} else {
		buf_addf(out, "trace line %" PRIu64 ": ", n);
		buf_add(out, la.n ? la.s : "no further line", la.n ? la.n : 15);
		buf_adds(out, " vs ");
		buf_add(out, lb.n ? lb.s : "no further line", lb.n ? lb.n : 15);
	}
	unmap_trace(&a);
	unmap_trace(&b);
}

void divergence_add_host(struct buf *out, const struct buf *host_changes)
{
	const char *between = "; the host has meanwhile changed ";
	size_t at = 0;
	struct line l;

	while ((l = next_line(host_changes, &at)).n) {
		buf_adds(out, between);
		buf_add(out, l.s, l.n);
		between = ", ";
	}
	if (at)
		buf_adds(out, " (-hide PATH keeps a path out of the run)");
}

void divergence_describe(struct buf *out, const struct run_result *a, const struct run_result *b, uint64_t from,
			 uint64_t to)
{
	size_t ia = 0, ib = 0;
	struct line la, lb, last = {"", 0};
	struct recorded ra, rb, common;

	for (;;) {
		la = next_line(&a->recorded, &ia);
		lb = next_line(&b->recorded, &ib);
		if (!la.n || !same(la, lb))
			break;
		last = la;
	}
	if (!la.n && !lb.n) {
		buf_addf(out, "the runs differ in host calls %" PRIu64 " to %" PRIu64
			      ", but not when these were run again and recorded", from, to - 1);
		return;
	}
	ra = split(la);
	rb = split(lb);
	common = split(last);
	buf_adds(out, "host call ");
	buf_add(out, ra.number.n ? ra.number.s : rb.number.s, ra.number.n ? ra.number.n : rb.number.n);
	buf_adds(out, ": ");
	add_call(out, &ra, "no further call");
	buf_adds(out, " vs ");
	add_call(out, &rb, "no further call");
	/* Then they differ in what was read or written. */
	if (la.n && lb.n && same(ra.who, rb.who) && same(ra.call, rb.call))
		buf_adds(out, " with other bytes");
	buf_adds(out, ", after ");
	add_call(out, &common, "no call");
}

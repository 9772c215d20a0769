#include "tracer/sandbox/plain/binds.h"

#include "base/err.h"
#include "base/mem.h"
#include "run/host_files/record.h"
#include "tracer/sandbox/plain/calls.h"
#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/lookup.h"

#include <fcntl.h>
#include <string.h>

static struct bind *newest;

int plain_bind_mount(int source, const char *path, bool read_only)
{
	struct bind b = {.top = inode_of_fd(source), .read_only = read_only, .older = newest};
	struct place p;

	ENSURE(b.top);
	if (lookup_place(&p, AT_FDCWD, path, LINK_NOFOLLOW, 0) < 0 || place_must_exist(&p) < 0)
		return -1;
	if (S_ISDIR(p.inode->mode) != S_ISDIR(b.top->mode))
		return fail_with(ENOTDIR);
	b.fd = plain_reopen(source, O_PATH);
	if (b.fd < 0)
		return -1;
	b.read_only |= bind_may_write(descriptor_bind(source)) < 0;
	b.covered = p.inode;
	b.parent = p.bind;
	b.covered->covered = true;
	newest = xmemdup(&b, sizeof b);
	return 0;
}

void bind_enter(struct place *p)
{
	for (const struct bind *b = newest; b && p->inode && p->inode->covered; b = b->older) {
		if (b->covered == p->inode && b->parent == p->bind) {
			p->inode = b->top;
			p->bind = b;
			bind_enter(p); /* a later bind may cover this one */
			return;
		}
	}
}

/* follow_dotdot() in fs/namei.c */
int bind_go_up(struct place *p)
{
	while (p->bind && p->inode == p->bind->top) {
		p->inode = p->bind->covered;
		p->bind = p->bind->parent;
	}
	p->inode = p->inode->parent;
	if (p->bind && !inode_is_within(p->inode, p->bind->top)) /* the directory was moved out of the source */
		return fail_with(ENOENT);
	bind_enter(p);
	return 0;
}

bool is_bound_file(const struct place *p)
{
	return p->bind && p->inode == p->bind->top && !S_ISDIR(p->inode->mode);
}

int bind_may_write(const struct bind *b)
{
	return b && b->read_only ? fail_with(EROFS) : 0;
}

const struct bind *bind_showing(const struct inode *n, dev_t dev)
{
	for (const struct bind *b = newest; b; b = b->older) {
		const struct bind *outermost = b;

		while (outermost->parent)
			outermost = outermost->parent;
		if (outermost->covered->dev == dev && inode_is_within(n, b->top))
			return b;
	}
	return NULL;
}

void bind_translate(const struct bind *b, struct buf *path)
{
	for (; b; b = b->parent) {
		struct buf source = {0}, moved = {0};
		const char *rest;

		inode_path(b->top, &source);
		rest = S_ISDIR(b->top->mode) ? input_path_below(path->data, source.data) : "";
		inode_path(b->covered, &moved);
		buf_adds(&moved, rest ? rest : "");
		buf_clear(&source);
		buf_clear(path);
		*path = moved;
	}
}

void binds_list_in_place(struct strvec *paths, struct strvec *sources)
{
	for (const struct bind *b = newest; b; b = b->older) {
		struct buf own = {0}, shown = {0};

		inode_path(b->top, &own);
		inode_path(b->top, &shown);
		bind_translate(b, &shown);
		if (b->top->stored && own.len && !strcmp(own.data, shown.data)) {
			strvec_add(paths, own.data);
			strvec_add(sources, b->top->source ? b->top->source : "");
		}
		buf_clear(&own);
		buf_clear(&shown);
	}
}

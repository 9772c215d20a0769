#include "tracer/sandbox/plain/lookup.h"

#include "tracer/sandbox/plain/binds.h"
#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/rights.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <string.h>
#include <unistd.h>

enum { LINKS_MAX = 40 }; /* MAXSYMLINKS */

struct walk {
	struct place *at;
	struct inode *root;
	const struct bind *root_bind;
	uint64_t resolve;
	unsigned links;
};

/* Fails if RESOLVE_NO_XDEV forbids the step that has led from this directory to the present place. */
static int check_crossing(const struct walk *w, const struct inode *from, const struct bind *from_bind)
{
	const bool crossed = w->at->inode && (w->at->inode->dev != from->dev || w->at->bind != from_bind);

	return crossed && (w->resolve & RESOLVE_NO_XDEV) ? fail_with(EXDEV) : 0;
}

/* Without `enter_binds`, the step ends at a mount point and not at what covers it. */
static int step(const struct walk *w, const char *name, size_t length, bool enter_binds)
{
	struct place *at = w->at;
	struct inode *dir = at->inode;
	const struct bind *bind = at->bind;

	if (!dir || !S_ISDIR(dir->mode))
		return fail_with(dir ? ENOTDIR : ENOENT);
	if (may_access(dir, X_OK) < 0)
		return -1;
	if (dir->simulated || length > NAME_MAX)
		return fail_with(dir->simulated ? ELOOP : ENAMETOOLONG);
	*(char *)mempcpy(at->name, name, length) = 0;
	at->dir = dir;
	if (!strcmp(at->name, "."))
		return 0;
	if (!strcmp(at->name, "..")) {
		if (dir == w->root && bind == w->root_bind)
			return w->resolve & RESOLVE_BENEATH ? fail_with(EXDEV) : 0;
		return bind_go_up(at) < 0 ? -1 : check_crossing(w, dir, bind);
	}
	at->inode = entry_find(dir, at->name);
	if (!at->inode && errno != ENOENT)
		return -1;
	if (enter_binds)
		bind_enter(at);
	return check_crossing(w, dir, bind);
}

static int walk(struct walk *w, const char *path, enum last_link last);

static int follow_link(struct walk *w)
{
	const char *target = w->at->inode->target;

	if (++w->links > LINKS_MAX || (w->resolve & RESOLVE_NO_SYMLINKS))
		return fail_with(ELOOP);
	w->at->inode = w->at->dir;
	return walk(w, target, LINK_FOLLOW);
}

static int walk(struct walk *w, const char *path, enum last_link last)
{
	struct place *at = w->at;

	if (*path == '/') {
		const struct inode *from = at->inode;
		const struct bind *from_bind = at->bind;

		*at = (struct place){.dir = w->root, .inode = w->root, .bind = w->root_bind, .name = "."};
		if ((w->resolve & RESOLVE_BENEATH) || check_crossing(w, from, from_bind) < 0)
			return fail_with(EXDEV);
	}
	while (*(path += strspn(path, "/"))) {
		const size_t length = strcspn(path, "/");
		const char *rest = path + length;
		const bool more = rest[strspn(rest, "/")];
		const bool follow = more || last == LINK_FOLLOW || (last == LINK_NOFOLLOW && *rest);

		at->slash = false;
		if (step(w, path, length, more || last != LINK_AS_ENTRY) < 0 ||
		    (follow && at->inode && at->inode->target && follow_link(w) < 0))
			return -1;
		at->slash |= *rest == '/';
		path = rest;
	}
	return 0;
}

int lookup_place(struct place *out, int dir, const char *path, enum last_link last, uint64_t resolve)
{
	const bool scoped = resolve & (RESOLVE_BENEATH | RESOLVE_IN_ROOT);
	const bool absolute = *path == '/' && !scoped;
	struct inode *start = absolute ? plain.root : dir == AT_FDCWD ? plain.cwd : inode_of_fd(dir);
	const struct bind *bind = absolute ? NULL : descriptor_bind(dir);
	struct walk w = {
		.at = out, .root = scoped ? start : plain.root, .root_bind = scoped ? bind : NULL, .resolve = resolve};
	const int error = errno;

	if (!*path || !start)
		return fail_with(*path ? EBADF : ENOENT);
	*out = (struct place){.dir = start, .inode = start, .bind = bind};
	if (walk(&w, path, last) < 0)
		return -1;
	errno = error;
	return 0;
}

int place_must_exist(const struct place *p)
{
	if (!p->inode)
		return fail_with(ENOENT);
	return p->slash && !S_ISDIR(p->inode->mode) ? fail_with(ENOTDIR) : 0;
}

#include "tracer/sandbox/plain/lookup.h"

#include "tracer/sandbox/plain/rights.h"

#include <fcntl.h>
#include <linux/openat2.h>
#include <string.h>
#include <unistd.h>

enum { LINKS_MAX = 40 }; /* MAXSYMLINKS */

struct walk {
	struct place *at;
	struct inode *root;
	uint64_t resolve;
	unsigned links;
};

static int move_to(const struct walk *w, struct inode *n)
{
	if (n && (w->resolve & RESOLVE_NO_XDEV) && n->dev != w->at->inode->dev)
		return fail_with(EXDEV);
	w->at->dir = w->at->inode;
	w->at->inode = n;
	return 0;
}

static int step(const struct walk *w, const char *name, size_t length)
{
	struct inode *dir = w->at->inode, *n;

	if (!dir || !S_ISDIR(dir->mode))
		return fail_with(dir ? ENOTDIR : ENOENT);
	if (may_access(dir, X_OK) < 0)
		return -1;
	if (dir->simulated || length > NAME_MAX)
		return fail_with(dir->simulated ? ELOOP : ENAMETOOLONG);
	*(char *)mempcpy(w->at->name, name, length) = 0;
	if (!strcmp(w->at->name, "."))
		return move_to(w, dir);
	if (!strcmp(w->at->name, "..")) {
		if (dir != w->root)
			return move_to(w, dir->parent);
		return w->resolve & RESOLVE_BENEATH ? fail_with(EXDEV) : move_to(w, dir);
	}
	n = entry_find(dir, w->at->name);
	return n || errno == ENOENT ? move_to(w, n) : -1;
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
		if ((w->resolve & RESOLVE_BENEATH) || move_to(w, w->root) < 0)
			return fail_with(EXDEV);
		*at = (struct place){.dir = w->root, .inode = w->root, .name = "."};
	}
	while (*(path += strspn(path, "/"))) {
		const size_t length = strcspn(path, "/");
		const char *rest = path + length;
		const bool follow = rest[strspn(rest, "/")] || last == LINK_FOLLOW || (last == LINK_NOFOLLOW && *rest);

		at->slash = false;
		if (step(w, path, length) < 0 || (follow && at->inode && at->inode->target && follow_link(w) < 0))
			return -1;
		at->slash |= *rest == '/';
		path = rest;
	}
	return 0;
}

int lookup_place(struct place *out, int dir, const char *path, enum last_link last, uint64_t resolve)
{
	const bool scoped = resolve & (RESOLVE_BENEATH | RESOLVE_IN_ROOT);
	struct inode *start = *path == '/' && !scoped ? plain.root : dir == AT_FDCWD ? plain.cwd : inode_of_fd(dir);
	struct walk w = {.at = out, .root = scoped ? start : plain.root, .resolve = resolve};
	const int error = errno;

	if (!*path || !start)
		return fail_with(*path ? EBADF : ENOENT);
	*out = (struct place){.dir = start, .inode = start};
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

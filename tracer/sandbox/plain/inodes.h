/*
 * Internal to the plain sandbox: its tree. An entry is read from the host when it is first looked up, and from then on
 * memory alone says what the name means. So a snapshot, which forks the supervisor, has the whole tree, and no symbolic
 * link is ever left for the kernel to follow.
 *
 * Identities, owners and modes are in memory too. The supervisor thus needs no capability to act as another user, and a
 * disk that reuses inode numbers cannot confuse two files.
 */
#ifndef TRACER_SANDBOX_PLAIN_INODES_H
#define TRACER_SANDBOX_PLAIN_INODES_H

#include "base/buf.h"
#include "base/map.h"
#include "tracer/sandbox/plain/plain.h"

#include <errno.h>
#include <limits.h>

struct bind;
struct inputs;
struct vdir;

enum { RIGHTS_BY_MODE = -1, RIGHTS_OF_HOST = -2 };

/* Each name of a host's file has its own, because a change through one name does not show under the others. */
struct inode {
	dev_t dev;
	ino_t ino;
	mode_t mode;
	uid_t uid;
	gid_t gid;
	int rights;           /* what an ordinary user may do with another's file, as for access(2); or RIGHTS_... */
	char *source;         /* the real path of the original; NULL: the run has made the file */
	char *target;         /* of a symbolic link */
	struct inode *parent; /* its latest place; the root is its own parent */
	char *name;
	struct map entries;  /* of a directory: text_key() of a name -> struct entry */
	unsigned subdirs;    /* among those */
	uint64_t real;       /* real_key() of the file that its descriptors refer to; 0: it was never opened */
	uint64_t program_id; /* see programs.h; 0: no guest has executed it */
	bool stored;         /* that file is in the store */
	bool linked;         /* it shares its identity with other names of the original */
	bool removed;        /* from its latest place */
	bool renamed;
	bool stands_in; /* plain.by_source has it under the path of another file */
	bool unnamed;   /* made with O_TMPFILE */
	bool simulated; /* /proc or /sys, whose entries are not files */
	bool covered;   /* it is the mount point of a bind */
	bool of_image;  /* its source is in the image of a node */
};

struct entry {
	struct inode *inode; /* NULL: the host's entry has been removed */
	char name[];
};

/* A name in a directory. */
struct place {
	struct inode *dir;
	struct inode *inode;     /* NULL: there is no such entry */
	const struct bind *bind; /* through which `inode` was reached; without an inode, `dir` */
	char name[NAME_MAX + 1]; /* "." for the root */
	bool slash;              /* the path ends with one */
};

struct plain {
	struct inode *root, *cwd;
	const struct inputs *recorded; /* of a mirror; else NULL */
	struct map hidden;             /* the set of text_key() of sources */
	struct map by_real;            /* real_key() -> struct inode */
	struct map by_source;          /* text_key() -> the struct inode that opened it last; see source_opened() */
	struct sim *sim;               /* NULL until a node has a root */
	dev_t memfd_dev;
	const char *warning; /* for plain_take_warning() */
};

extern struct plain plain;

static inline int fail_with(int error)
{
	errno = error;
	return -1;
}

/* For a call that the kernel would have allowed. */
static inline int fail_at_limit(int error, const char *warning)
{
	plain.warning = warning;
	return fail_with(error);
}

uint64_t text_key(const char *text);
uint64_t real_key(const struct stat *real);
dev_t new_device(void);
ino_t new_identity(void);

/* A file of the host that has no place yet. NULL with errno. */
struct inode *inode_of_source(const char *source, dev_t dev);
void inode_free(struct inode *n);
/* From now on `real` stands for `n`. */
void inode_bind(struct inode *n, const struct stat *real);
/* Records that `n` has opened its source, so that mappings of that file can be attributed to it. */
void source_opened(struct inode *n);
/* Returns the inode that has opened this source, or NULL. One on the device `dev` is preferred. */
struct inode *source_opener(const char *source, dev_t dev);
/* Replaces what memory knows better in the stat of n's real file. */
void inode_show(const struct inode *n, struct stat *st);
/* Appends its path, which is empty for the root. */
void inode_path(const struct inode *n, struct buf *out);
bool inode_is_within(const struct inode *n, const struct inode *dir);

/* NULL with errno. */
struct inode *entry_find(struct inode *dir, const char *name);
/* `n` may be NULL, which removes the entry. */
void entry_set(struct inode *dir, const char *name, struct inode *n);
/* Adds all entries but "." and "..". -1 with errno. */
int entries_list(struct inode *dir, struct vdir *out);

#endif

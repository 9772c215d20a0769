/*
 * Gives space back to a full disk. fault_disk_full_act() charges what a node writes; this file credits what the node
 * removes, truncates or punches out.
 */
#include "tracer/fault/space/disk_space.h"

#include "arch/syscall.h"
#include "base/mem.h"
#include "run/behaviour.h"
#include "tracer/disk/disks.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/ops.h"
#include "tracer/sandbox/alias.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/vfs.h"

#include <fcntl.h>
#include <stdio.h>
#include <string.h>

/* ---- the fault's capacity ---- */

static bool is_disk_full(const struct fault_spec *spec)
{
	return fault_ops_of(spec->kind)->act == fault_disk_full_act;
}

uint64_t disk_space_granted(const struct fault *f)
{
	return (uint64_t)fault_spec_number(&f->spec, "free") + f->freed;
}

uint64_t disk_space_left(const struct fault *f)
{
	return disk_space_granted(f) - MIN(disk_space_granted(f), f->used);
}

bool disk_space_awaits_freeing(const struct fault_spec *spec)
{
	return is_disk_full(spec) && fault_spec_number(spec, "until");
}

bool disk_space_stays_full(const struct fault *f)
{
	return f->state == FAULT_ACTIVE && f->first_ns >= 0 && disk_space_awaits_freeing(&f->spec);
}

/*
 * Returns whether the fault has begun. One that is aimed at certain syscalls begins with the first of them, or else the
 * space freed on the way there would disarm it.
 */
static bool has_begun(const struct fault *f)
{
	return f->seen >= f->pick.first || (!f->spec.has_when && (!f->spec.calls || f->started_ns));
}

static bool has_ended(const struct fault *f)
{
	return fault_now(f->fs) > f->ends_ns || (f->seen > f->pick.last && !disk_space_stays_full(f));
}

bool disk_space_is_limited_by(const struct fault *f, const struct node *n)
{
	const struct faults *fs = f->fs;

	return is_disk_full(&f->spec) && f->state == FAULT_ACTIVE && run_has(fs->s->cfg, BEHAVIOUR_DISK_CAPACITY) &&
	       has_begun(f) && !has_ended(f) && sim_elapsed_ns(fs->s) >= f->spec.trigger.since_ns &&
	       !fault_forbidden_for(fs, f) &&
	       fault_match_caller(fs, f, &(struct fault_origin){.node = n}) == FAULT_MATCHES;
}

/* Returns a fault that limits the node's disk now, or NULL. */
static const struct fault *limit_of(const struct faults *fs, const struct node *n)
{
	list_each(f, &fs->live, struct fault, in_live)
		if (disk_space_is_limited_by(f, n))
			return f;
	return NULL;
}

/*
 * Returns whether statfs() shows the capacity of this active fault. A fault that is aimed at certain files or syscalls
 * shows from its first hit until its last, so that a program which waits for free space can go on afterwards.
 */
static bool shows_in_statfs(const struct fault *f)
{
	if (f->seen >= f->pick.last && !disk_space_stays_full(f))
		return false;
	return f->effect[EFFECT_CALLS_FAILED] || f->effect[EFFECT_CALLS_SHORTENED] ||
	       !(fault_spec_number(&f->spec, "scope") || f->spec.calls || f->spec.has_when || f->spec.path);
}

uint64_t disk_space_show_free(struct call *c, uint64_t blocks)
{
	if (!c->sim->faults)
		return blocks;
	list_each(f, &c->sim->faults->live, struct fault, in_live) {
		if (!disk_space_is_limited_by(f, sim_node_of(c->sim, c->proc)) || !shows_in_statfs(f) ||
		    disk_space_left(f) / HOLES_BLOCK >= blocks)
			continue;
		blocks = disk_space_left(f) / HOLES_BLOCK;
		if (f->first_ns < 0)
			fault_acted(f);
	}
	return blocks;
}

static void give_back(struct faults *fs, const struct node *n, uint64_t bytes)
{
	if (!bytes)
		return;
	list_each_safe(f, next, &fs->live, struct fault, in_live) {
		if (!disk_space_is_limited_by(f, n))
			continue;
		f->freed += bytes;
		if (disk_space_stays_full(f))
			fault_end(fs, f);
	}
	fault_reckon(fs);
}

/* ---- the space of a file ---- */

bool disk_space_ignores_path(const char *path)
{
	return !strncmp(path, "/dev/", 5) || !strncmp(path, "/proc/", 6) || !strncmp(path, "/sys/", 5);
}

static const struct inode_times *times_of(const struct sim *s, const struct stat *st)
{
	return inodes_find_times(&s->vfs->inodes, st->st_dev, st->st_ino);
}

void disk_space_note_growth(struct faults *fs, const struct realfile *rf)
{
	struct inode_times *t = inodes_find_times(&fs->s->vfs->inodes, rf->dev, rf->ino);

	if (t)
		t->charged_ns = fault_now(fs);
}

/*
 * Returns the space that the file takes on the node's disk, in whole blocks. A file that has grown during the fault
 * counts by the byte, as it was charged; otherwise writing and removing small files would enlarge the disk.
 */
static uint64_t bytes_of(const struct sim *s, const struct node *n, const struct stat *st)
{
	const struct inode_times *t = times_of(s, st);
	const struct fault *f = limit_of(s->faults, n);
	const struct holes *holes = t ? &t->holes : &(const struct holes){0};

	if (!S_ISREG(st->st_mode) || (t && t->memfd))
		return 0;
	if (f && t && t->charged_ns > 0 && t->charged_ns >= f->started_ns)
		return holes_bytes_used(holes, (uint64_t)st->st_size);
	return holes_blocks_used(holes, (uint64_t)st->st_size) * HOLES_BLOCK;
}

/* Returns whether removing one name frees the file. A host's file counts only the links that the run has made. */
static bool goes_with_its_name(const struct sim *s, const struct stat *st)
{
	const struct inode_times *t = times_of(s, st);

	return !t || ((t->created ? st->st_nlink == 1 : t->links <= 0) && !disks_guest_opens(s, t));
}

/* ---- syscalls ---- */

enum shrinking { SHRINKS_NOTHING, SHRINKS_DESCRIPTOR, SHRINKS_PATH, REMOVES_PATH };

/* Returns how the syscall may free space. A rename removes its last path. */
static enum shrinking shrinking_of(const struct call *c)
{
	const long nr = c->nr;

	if (nr == SYS_ftruncate || nr == SYS_fallocate)
		return SHRINKS_DESCRIPTOR;
	if (nr == SYS_truncate || nr == SYS_creat || (nr == SYS_open && (c->arg[1] & O_TRUNC)) ||
	    (nr == SYS_openat && (c->arg[2] & O_TRUNC)))
		return SHRINKS_PATH;
	if (nr == SYS_unlink || nr == SYS_unlinkat || nr == SYS_rename || nr == SYS_renameat ||
	    (nr == SYS_renameat2 && !(c->arg[4] & RENAME_EXCHANGE)))
		return REMOVES_PATH;
	return SHRINKS_NOTHING;
}

/* Gets the status of the file that the syscall may shrink or remove. Returns false if there is none on a disk. */
static bool stat_target(struct call *c, enum shrinking how, struct stat *st)
{
	const struct file *f = how == SHRINKS_DESCRIPTOR ? call_file(c, c->arg[0]) : NULL;
	char path[2 * PATH_MAX];

	if (!fault_last_path(c, path, sizeof path) || disk_space_ignores_path(path))
		return false;
	if (how == SHRINKS_DESCRIPTOR)
		return f && !view_fstat(vfs_host_fd(f), st);
	return !(how == REMOVES_PATH ? view_lstat : view_stat)(path, st);
}

void disk_space_before(struct call *c)
{
	const enum shrinking how = shrinking_of(c);
	struct stat st;

	if (!how || !limit_of(c->sim->faults, sim_node_of(c->sim, c->proc)) || !stat_target(c, how, &st) ||
	    (how == REMOVES_PATH && !goes_with_its_name(c->sim, &st)))
		return;
	c->fault.target_key = inodes_key(st.st_dev, st.st_ino);
	c->fault.target_bytes = bytes_of(c->sim, sim_node_of(c->sim, c->proc), &st);
}

void disk_space_after(struct call *c, int64_t result)
{
	const uint64_t before = c->fault.target_bytes;
	uint64_t after = 0;
	struct stat st;

	if (!before || result < 0)
		return;
	if (stat_target(c, shrinking_of(c), &st) && inodes_key(st.st_dev, st.st_ino) == c->fault.target_key)
		after = bytes_of(c->sim, sim_node_of(c->sim, c->proc), &st);
	give_back(c->sim->faults, sim_node_of(c->sim, c->proc), before - MIN(before, after));
}

void disk_space_file_closing(struct sim *s, struct realfile *rf)
{
	const struct inode_times *t = rf->times;
	char path[PATH_MAX];
	struct stat st;

	if (!t || !limit_of(s->faults, rf->opener) || disks_guest_opens(s, t) > 1 || view_fstat(rf->fd, &st) < 0)
		return;
	if ((t->created ? !st.st_nlink : t->links <= 0 && vfs_fd_is_unlinked(s, rf->fd)) &&
	    vfs_fd_path(s, rf->fd, path) >= 0 && !disk_space_ignores_path(path))
		give_back(s->faults, rf->opener, bytes_of(s, rf->opener, &st));
}

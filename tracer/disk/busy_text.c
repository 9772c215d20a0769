#include "tracer/disk/busy_text.h"

#include "run/behaviour.h"
#include "tracer/core/nodehost.h"
#include "tracer/disk/disk_int.h"
#include "tracer/core/ptrace.h"
#include "tracer/sandbox/files.h"
#include "tracer/sandbox/plain/programs.h"
#include "tracer/sandbox/view.h"
#include "tracer/vfs/realfile.h"
#include "tracer/core/sim.h"
#include "tracer/vfs/vfs.h"

#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <unistd.h>

static int reopen_in_place(struct sim *s, int fd, int access)
{
	int other = vfs_reopen(s, fd, access), rc;

	if (other < 0)
		return other;
	rc = dup3(other, fd, O_CLOEXEC) < 0 ? -errno : 0;
	close(other);
	return rc;
}

static int access_of(int fd)
{
	return fcntl(fd, F_GETFL) & O_ACCMODE;
}

/* Reopens `fd` read-only, in place, if it is a writable descriptor of an executable file. Returns whether it did. */
static bool busy_text_release(struct sim *s, int fd)
{
	struct stat st;

	if (fd < 0 || view_fstat(fd, &st) < 0 || !S_ISREG(st.st_mode) || !(st.st_mode & 0111) ||
	    access_of(fd) == O_RDONLY)
		return false;
	return !reopen_in_place(s, fd, O_RDONLY);
}

int busy_text_regain(struct sim *s, int fd, int access)
{
	return access_of(fd) == access ? 0 : reopen_in_place(s, fd, access);
}

void busy_text_regain_file(struct sim *s, struct file *f)
{
	const struct realfile *rf = realfile_io(f);
	int rc = rf ? busy_text_regain(s, rf->fd, (int)(f->flags & O_ACCMODE)) : 0;

	if (rc)
		sim_warn(s, "a restarted node cannot write to a file that it inherited: %s", strerror(-rc));
}

/* The disk model keeps a descriptor of each file that has been written, to undo the writes. */
static bool release_disk_files(struct sim *s)
{
	struct elevation el;
	bool any = false;

	if (!s->disks)
		return false;
	disk_elevate(&el);
	list_each(n, &s->disks->open_nodes, struct dnode, in_open)
		if (busy_text_release(s, n->rw_fd))
			any = n->released = true;
	elevation_end(&el);
	return any;
}

static void note_launch(struct map *launches, struct launch *l)
{
	if (l && l->has_files)
		map_put(launches, (uintptr_t)l, l);
}

static unsigned count_saved(const struct map *launches, const struct file *f)
{
	unsigned refs = 0;

	map_each(launches, i) {
		const struct launch *l = launches->vals[i];
		for (size_t k = 0; k < l->nfiles; k++)
			refs += l->files[k].counted && l->files[k].file == f;
	}
	return refs;
}

/* A launch keeps the files that its program inherited, for a restart, also after every guest has closed them. */
static bool release_saved_files(struct sim *s)
{
	struct map launches = {0};
	bool any = false;

	map_each(&s->kern.procs, i) {
		const struct hostproc *h = proc_host(s->kern.procs.vals[i]);
		note_launch(&launches, h ? h->launch : NULL);
	}
	for (unsigned i = 0; i < s->nnodes; i++)
		note_launch(&launches, node_host(s->nodes[i])->launch);
	map_each(&launches, i) {
		const struct launch *l = launches.vals[i];
		for (size_t k = 0; k < l->nfiles; k++) {
			const struct file *f = l->files[k].file;
			const struct realfile *rf = l->files[k].counted ? realfile_io(f) : NULL;
			if (rf && !rf->memfd && f->refs == count_saved(&launches, f))
				any |= busy_text_release(s, rf->fd);
		}
	}
	map_clear(&launches);
	return any;
}

bool busy_text_retry(struct call *c, const struct regs *entry)
{
	bool of_disks = release_disk_files(c->sim), of_launches = release_saved_files(c->sim);

	return (of_disks || of_launches) && !pt_repeat_call(c->task->tid, entry);
}

static bool is_running(void *sim, uint64_t program_id)
{
	list_each(p, &((struct sim *)sim)->kern.proc_list, struct proc, in_kern)
		if (!p->zombie && proc_host(p) && proc_host(p)->program_id == program_id)
			return true;
	return false;
}

uint64_t busy_text_program_id(struct sim *s, int fd)
{
	return view_is_plain() && run_has(s->cfg, BEHAVIOUR_BUSY_HOST_PROGRAMS) ? plain_program_id(fd, is_running, s)
										: 0;
}

#include "tracer/vfs/input_use.h"

#include "base/mem.h"
#include "tracer/core/sim.h"
#include "tracer/host_files/access_log.h"
#include "tracer/host_files/secret_files.h"
#include "tracer/sandbox/files.h"
#include "tracer/vfs/realfile.h"
#include "tracer/vfs/resolve.h"
#include "tracer/vfs/vfs.h"

#include <elf.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <xxhash.h>

enum {
	SCRIPT_HEAD = 256, /* BINPRM_BUF_SIZE */
	INTERPRETERS = 7,  /* exec_binprm() follows five scripts; then come a program and its dynamic linker */
	SEGMENTS = 32
};

static bool made_by_run(const struct call *c, dev_t dev, ino_t ino)
{
	const struct inode_times *t = inodes_find_times(&c->sim->vfs->inodes, dev, ino);

	return t && t->created;
}

void use_path(struct call *c, int dirfd, int base, const char *path)
{
	const struct realfile *rf;

	/* After chroot a path is walked, and each step is noted. */
	if (!c->sim->accesses || call_fs(c)->root >= 0 || path_is_special(path))
		return;
	rf = *path == '/' || dirfd == AT_FDCWD ? NULL : realfile_of(call_file(c, (uint64_t)dirfd));
	if (rf)
		access_lookup(c->sim, base, access_id(rf->dev, rf->ino), path);
	else
		access_lookup(c->sim, base, XXH3_64bits(call_fs(c)->cwd_path, strlen(call_fs(c)->cwd_path)), path);
}

void use_opened(struct call *c, const struct realfile *rf, uint32_t flags)
{
	/* A disk fault can move old bytes of a file that guests only write. */
	const bool reads = (flags & O_ACCMODE) != O_WRONLY || c->sim->disks;

	if (!S_ISREG(rf->type) || (flags & O_PATH) || (rf->times && rf->times->created) || !(reads || flags & O_TRUNC))
		return;
	if ((flags & O_ACCMODE) != O_WRONLY)
		secret_files_note_read(c->sim, rf->fd, access_id(rf->dev, rf->ino));
	/* What is truncated first never shows its old content, unless a power loss brings that back. */
	if (access_is_first(c->sim, ACCESS_READ, access_id(rf->dev, rf->ino)) && (!(flags & O_TRUNC) || c->sim->disks))
		access_note(c->sim, ACCESS_READ, rf->fd, "");
}

void use_listing(struct call *c, const struct realfile *rf)
{
	if (!made_by_run(c, rf->dev, rf->ino) && access_is_first(c->sim, ACCESS_READ, access_id(rf->dev, rf->ino)))
		access_note(c->sim, ACCESS_READ, rf->fd, "");
}

void use_listed(struct call *c, struct realfile *rf)
{
	const struct access_log *log = c->sim->accesses;

	if (log && log->adjust_listing)
		log->adjust_listing(c->sim, rf->dev, rf->ino, &rf->dir);
}

static bool elf_interpreter(int fd, const Elf64_Ehdr *header, char out[PATH_MAX])
{
	Elf64_Phdr segment[SEGMENTS];
	const ssize_t n = pread(fd, segment, MIN(header->e_phnum, SEGMENTS) * sizeof *segment, (off_t)header->e_phoff);

	for (ssize_t i = 0; i < n / (ssize_t)sizeof *segment; i++) {
		ssize_t len;

		if (segment[i].p_type != PT_INTERP)
			continue;
		len = pread(fd, out, MIN(segment[i].p_filesz, PATH_MAX - 1), (off_t)segment[i].p_offset);
		out[MAX(len, 0)] = 0;
		return *out;
	}
	return false;
}

/* The path after "#!", or the dynamic linker. */
static bool interpreter_of(int fd, char out[PATH_MAX])
{
	union {
		char text[SCRIPT_HEAD + 1];
		Elf64_Ehdr elf;
	} head = {{0}};
	const char *name = head.text + 2;

	if (pread(fd, head.text, SCRIPT_HEAD, 0) < 0)
		return false;
	if (!memcmp(head.text, ELFMAG, SELFMAG))
		return elf_interpreter(fd, &head.elf, out);
	name += strspn(name, " \t");
	snprintf(out, PATH_MAX, "%.*s", (int)strcspn(name, " \t\n"), name);
	return !strncmp(head.text, "#!", 2) && *out;
}

/* Notes one program. Returns a descriptor of its interpreter, or -1 if there is nothing more to note. */
static int note_program(struct call *c, int fd)
{
	char path[PATH_MAX], *found = NULL;
	struct stat st;

	if (view_fstat(fd, &st) < 0)
		return -1;
	if (!made_by_run(c, st.st_dev, st.st_ino) &&
	    access_is_first(c->sim, ACCESS_EXECUTE, access_id(st.st_dev, st.st_ino)))
		access_note(c->sim, ACCESS_EXECUTE, fd, "");
	else if (!inodes_find_times(&c->sim->vfs->inodes, st.st_dev, st.st_ino))
		return -1; /* unchanged since its first execution */
	if (!interpreter_of(fd, path))
		return -1;
	fd = vfs_open_exec(c, AT_FDCWD, path, 0, &found);
	free(found);
	return fd;
}

void use_program(struct call *c, int fd)
{
	int next = c->sim->accesses ? note_program(c, fd) : -1;

	for (int depth = 1; next >= 0; depth++) {
		fd = next;
		next = depth < INTERPRETERS ? note_program(c, fd) : -1;
		close(fd);
	}
}

void use_removal(struct call *c, const struct vpath *v, const struct stat *st)
{
	if ((S_ISDIR(st->st_mode) || (S_ISREG(st->st_mode) && c->sim->disks)) &&
	    !made_by_run(c, st->st_dev, st->st_ino))
		access_note(c->sim, ACCESS_READ, v->parent, v->text);
}

void use_renamed(struct call *c, const struct vpath *from, const struct vpath *to, const struct stat *st)
{
	if (!S_ISREG(st->st_mode) || !made_by_run(c, st->st_dev, st->st_ino))
		access_alias(c->sim, to->parent, to->text, from->parent, from->text);
}

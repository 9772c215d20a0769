#include "tracer/core/maps.h"
#include "tracer/core/proc_file.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static void (*show_file)(struct mapping *m, pid_t pid);
static uint64_t filler_size;

void maps_show_files_with(void (*show)(struct mapping *m, pid_t pid))
{
	show_file = show;
}

void maps_hide_filler(uint64_t size)
{
	filler_size = size;
}

bool maps_present(struct mapping *m, pid_t pid)
{
	if (show_file && m->ino)
		show_file(m, pid);
	m->path_len = (int)strlen(m->path);
	return m->hi - m->lo != filler_size || strcmp(m->perm, "---p") != 0;
}

void maps_open(struct maps *it, int proc, pid_t pid)
{
	char path[32];

	if (pid)
		snprintf(path, sizeof path, "%d/maps", pid);
	it->fd = proc_file_open(proc, pid ? path : "/proc/self/maps", O_RDONLY | O_CLOEXEC);
	it->pid = pid;
	it->at = it->len = 0;
}

void maps_close(struct maps *it)
{
	if (it->fd >= 0)
		close(it->fd);
	it->fd = -1;
}

/* Moves what is left to the front and reads on. False at the end. */
static bool more(struct maps *it)
{
	ssize_t n;

	if (it->fd < 0)
		return false;
	it->len -= it->at;
	memmove(it->text, it->text + it->at, it->len);
	it->at = 0;
	if (it->len == MAPS_CHUNK)
		return false;
	do
		n = read(it->fd, it->text + it->len, MAPS_CHUNK - it->len);
	while (n < 0 && errno == EINTR);
	if (n <= 0)
		return false;
	it->len += (size_t)n;
	return true;
}

/* The next line, without its end; NULL after the last. */
static char *next_line(struct maps *it)
{
	char *line, *nl;

	while (!(nl = memchr(it->text + it->at, '\n', it->len - it->at)))
		if (!more(it)) {
			if (it->at == it->len)
				return NULL;
			nl = it->text + it->len; /* a line that is too long: its rest makes a line that says nothing */
			break;
		}
	line = it->text + it->at;
	it->at = (size_t)(nl - it->text) + (nl < it->text + it->len);
	*nl = 0;
	return line;
}

/* A number, and the character that must follow it. */
static bool field(char **at, int base, char then, uint64_t *v)
{
	char *from = *at;

	*v = strtoull(from, at, base);
	return *at != from && *(*at)++ == then;
}

/* As proc_pid_maps(5) has it. Not by sscanf: every exec reads these lines. */
static bool parse(char *at, struct mapping *m)
{
	enum { PERM = 4 };
	uint64_t major, minor;

	if (!field(&at, 16, '-', &m->lo) || !field(&at, 16, ' ', &m->hi) || strcspn(at, " ") != PERM)
		return false;
	memcpy(m->perm, at, PERM);
	m->perm[PERM] = 0;
	at += PERM;
	if (!field(&at, 16, ' ', &m->off) || !field(&at, 16, ':', &major) || !field(&at, 16, ' ', &minor))
		return false;
	m->major = (unsigned)major;
	m->minor = (unsigned)minor;
	m->ino = strtoull(at, &at, 10);
	m->path = at + strspn(at, " ");
	if (!strcmp(m->path, "/memfd:" ANONYMOUS_MEMFD " (deleted)"))
		m->path = "/dev/zero (deleted)";
	return true;
}

bool maps_next(struct maps *it)
{
	char *line;

	while ((line = next_line(it)))
		if (parse(line, &it->m) && maps_present(&it->m, it->pid))
			return true;
	return false;
}

size_t maps_permitted(struct maps *it, uint64_t addr, size_t n, char permission)
{
	uint64_t end = addr, lo, hi;

	for (char *at; end - addr < n && (at = next_line(it));) {
		if (!field(&at, 16, '-', &lo) || !field(&at, 16, ' ', &hi) || hi <= end)
			continue;
		if (lo > end || !memchr(at, permission, strnlen(at, 2)))
			break;
		end = hi;
	}
	return end - addr < n ? end - addr : n;
}

int smaps_open(struct smaps *it, int proc, pid_t pid)
{
	char path[32];

	snprintf(path, sizeof path, "%d/smaps", pid);
	it->lines.fd = proc_file_open(proc, path, O_RDONLY | O_CLOEXEC);
	it->lines.pid = pid;
	it->lines.at = it->lines.len = 0;
	return it->lines.fd < 0 ? -1 : 0;
}

bool smaps_next(struct smaps *it)
{
	static const char dirty[] = "Private_Dirty:", flags[] = "VmFlags:";

	if (!maps_next(&it->lines))
		return false;
	it->m = it->lines.m;
	it->m.path = strcpy(it->path, it->m.path);
	it->m.private_dirty = 0;
	it->m.own_bytes = 0;
	for (const char *line; (line = next_line(&it->lines));) {
		if (!strncmp(line, dirty, sizeof dirty - 1))
			it->m.private_dirty = strtoull(line + sizeof dirty - 1, NULL, 10) * 1024;
		if (!strncmp(line, "Anonymous:", 10) || !strncmp(line, "Swap:", 5))
			it->m.own_bytes += strtoull(strchr(line, ':') + 1, NULL, 10) * 1024;
		if (!strncmp(line, flags, sizeof flags - 1)) { /* the last line of a mapping */
			snprintf(it->m.flags, sizeof it->m.flags, "%s", line + sizeof flags - 1);
			return true;
		}
	}
	return false;
}

void smaps_close(struct smaps *it)
{
	maps_close(&it->lines);
}

bool maps_vdso(uint64_t *vvar_len, uint64_t *vdso_len)
{
	uint64_t vvar = 0, vdso = 0, end = 0, vvar_end = 0;
	struct maps it;

	maps_open(&it, AT_FDCWD, 0);
	while (maps_next(&it)) {
		if (!strncmp(it.m.path, "[vvar", 5)) {
			vvar = vvar ? vvar : it.m.lo;
			vvar_end = it.m.hi;
		}
		if (!strcmp(it.m.path, "[vdso]")) {
			vdso = it.m.lo;
			end = it.m.hi;
		}
	}
	maps_close(&it);
	*vvar_len = vdso - vvar;
	*vdso_len = end - vdso;
	return vdso && vvar && vvar_end == vdso;
}

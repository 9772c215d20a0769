/* The lines of /proc/PID/maps, one after the other. maps_index.h finds one by its address. */
#ifndef TRACER_MAPS_H
#define TRACER_MAPS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

enum { MAPS_CHUNK = 16384 }; /* a path of PATH_MAX bytes, each escaped as four, fits into no line: such a line is cut */

/* The name of the memfd behind a read-only shared mapping of /dev/zero. */
#define MAPS_ZERO_MEMFD "simrun-zero"
/* The name of the memfd that stands for anonymous shared memory in a run that takes snapshots. */
#define ANONYMOUS_MEMFD "simrun:/dev/zero"

struct mapping {
	uint64_t lo, hi, off, ino;
	unsigned major, minor;
	char perm[8];     /* rwxp or rwxs */
	const char *path; /* "" when anonymous; ends at its NUL; valid until the next line */
	int path_len;
	char flags[128];        /* only from smaps_next(): the words of VmFlags, each after a space */
	uint64_t private_dirty; /* likewise; in bytes */
	uint64_t own_bytes;     /* likewise; the pages that are anonymous, or in swap */
};

struct maps {
	struct mapping m; /* the line where maps_next() stands */
	int fd;
	pid_t pid;
	size_t at, len;
	char text[MAPS_CHUNK + 1];
};

/* proc is a descriptor of the /proc in which pid is the number; pid 0: of the supervisor itself. Nothing comes of a process
 * that is not there. maps_close() is needed in any case. */
void maps_open(struct maps *it, int proc, pid_t pid);
bool maps_next(struct maps *it);
void maps_close(struct maps *it);

/* How many of the n bytes from `addr` on have the permission 'r' or 'w', by the lines that remain. */
size_t maps_permitted(struct maps *it, uint64_t addr, size_t n, char permission);

/* The lines of /proc/PID/smaps, which walks the page tables. smaps_close() is needed in any case. */
struct smaps {
	struct mapping m;
	struct maps lines;
	char path[MAPS_CHUNK + 1];
};
int smaps_open(struct smaps *it, int proc, pid_t pid); /* 0, or -1 with errno */
bool smaps_next(struct smaps *it);
void smaps_close(struct smaps *it);

/* From now on, `show` gives each mapping of a file the path and identity that guests know. */
void maps_show_files_with(void (*show)(struct mapping *m, pid_t pid));
/* From now on, the filler of layout.h is left out. */
void maps_hide_filler(uint64_t size);
/* Applies both to a mapping as the kernel has described it. False: it is left out. */
bool maps_present(struct mapping *m, pid_t pid);

/* How long the vDSO is, and the pages of data right below it; 0 when they do not lie like that. */
bool maps_vdso(uint64_t *vvar_len, uint64_t *vdso_len);

#endif

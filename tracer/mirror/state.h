/* Internal to tracer/mirror. */
#ifndef TRACER_MIRROR_STATE_H
#define TRACER_MIRROR_STATE_H

#include "tracer/mirror/walk.h"

struct builder;

struct mirror {
	struct sim *sim;
	struct inputs *in; /* this process's copy of the record; it grows with what is taken from the host */
	int host;          /* the host's root directory */
	struct input_walk walk;
	const struct access *access; /* that is being prepared */
	struct map entry_inodes;     /* directory, name and real d_ino -> the d_ino to show */
	struct cpu_record cpu;       /* what guests see */
	bool cpuid_faults;
	char *lacking; /* the first path that an archive had no answer for */
};

/* The function `build` of struct view_tree: writes the lower layer, and mounts the recorded overlays. */
int mirror_build(struct builder *b);
/* In the sandbox: gives files their recorded identity and attributes; those in a node's `root`, or with NULL the
 * others. */
int mirror_disguise(struct mirror *mirror, const char *root, struct err *e);
/* Makes the entry in the lower layer. A file whose content is not at hand gets a hole of its size. -1 with errno. */
int mirror_create(const struct mirror *mirror, struct input *f);
/* Writes the content of an entry from `from`, starting at `offset`. -1 with errno. */
int mirror_fill(const struct input *f, int from, int64_t offset);
/* Gives one file of the sandbox its recorded attributes, and returns its real ones. -1 with errno. */
int mirror_disguise_file(const struct input *f, struct stat *real);
/* For -at, in the sandbox. Takes over the host's path of the launch directory. */
void mirror_note_launch_dir(char *host);

#endif

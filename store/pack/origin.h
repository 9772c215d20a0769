/*
 * Determines where a run's input file came from. No list of names or patterns finds every secret, so a public archive
 * takes only the files whose origin is known (docs/reference/secrets.md).
 */
#ifndef STORE_PACK_ORIGIN_H
#define STORE_PACK_ORIGIN_H

#include "run/host_files/record.h"
#include "store/pack/tracked.h"

enum origin {
	ORIGIN_INSTALLED,  /* an image, a package, a toolchain or the system */
	ORIGIN_PROJECT,    /* tracked, built, or named by the user */
	ORIGIN_LOCAL_CODE, /* source code that Git does not have */
	ORIGIN_SETTINGS,   /* settings in a programming language that Git ignores, such as local_settings.py */
	ORIGIN_CHANGED,    /* tracked, but perhaps with another content */
	ORIGIN_UNKNOWN,
};

struct origins {
	struct inputs inputs; /* a shallow copy, which always has a checkout */
	struct tracked tracked;
	struct buf conffiles;
	struct strvec included;
};

/*
 * Prepares *o for classifying the inputs `in`. `included` has the paths of pack -include. Returns 0, or -1 with *e.
 * Call origins_close() in either case.
 */
int origins_open(struct origins *o, const struct inputs *in, const struct strvec *included, struct err *e);
/*
 * Returns where the input file `f` came from, such as a package or the project's repository. `start` is the beginning
 * of the file's content, or all of it. For local code and settings, the source text is appended to *source.
 */
enum origin origin_of(struct origins *o, const struct input *f, const struct buf *start, struct buf *source);
/* Returns whether `f` is one of the project's own files, and Git does not have it as the run read it. */
bool origin_is_uncommitted(struct origins *o, const struct input *f);
void origins_close(struct origins *o);

#endif

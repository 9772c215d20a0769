/* Packs a stored run, and says what the archive holds. */
#ifndef PACK_PACK_RUN_H
#define PACK_PACK_RUN_H

#include "base/err.h"
#include "base/strvec.h"

#include <stdbool.h>

struct pack_options {
	const char *run, *output;
	const char *mask;                 /* a directory to mask instead; `run` may then be NULL */
	struct strvec harmless, included; /* of -env and -include */
	bool list, is_public;
};

/* Returns 0, or -1 with *e. */
int pack_run(const struct pack_options *o, struct err *e);

#endif

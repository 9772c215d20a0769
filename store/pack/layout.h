/*
 * An archive is a compressed tar file of regular files, in this order:
 *
 *   pack.json        the format, and the size and digest of each file below run/
 *   run/inputs.json  the size and digest of each file below root/
 *   run/...          the rest of the run directory
 *   root/...         the content of the inputs, under their paths
 */
#ifndef STORE_PACK_LAYOUT_H
#define STORE_PACK_LAYOUT_H

#include <stdint.h>

#define PACK_INDEX "pack.json"
#define PACK_RUN "run"
#define PACK_ROOT "root"
#define PACK_SUFFIX ".tar.zst"
/*
 * In an archive made with -public, this member of run.json says what was left out: "variables" has the length of each
 * secret value, and "files" is a list of paths.
 */
#define PACK_WITHHELD "withheld"
/* The environment variable that overrides pack_size_limit(), in MiB. */
#define PACK_LIMIT_VARIABLE "SIMRUN_UNPACK_MIB"

enum { PACK_FORMAT = 1, PACK_CHUNK = 128 << 10 };

/* Returns how many bytes an archive of this size may expand to by default. */
static inline int64_t pack_size_limit(int64_t archive_size)
{
	enum { ALWAYS = 1 << 30, RATIO = 100 };

	return archive_size > ALWAYS / RATIO ? archive_size * RATIO : ALWAYS;
}

#endif

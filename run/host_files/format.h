/*
 * The text of inputs.json. It lists every path of the host that the run depended on, with the attributes that guests
 * saw. It also has the user and group, the kernel's release, the layout of its auxiliary vector, and the CPUID leaves.
 *
 * A path's `use` is "executed" or "read", with the digest `xxh3`, or else "stat", or "entry" for a name in a listing. A
 * path that the run did not find has the `type` "absent". `roots` has the configurations of images. The only content in
 * the file is that of /etc/hosts, which differs in every container.
 */
#ifndef RUN_INPUTS_FORMAT_H
#define RUN_INPUTS_FORMAT_H

#include "run/host_files/record.h"

#include <jansson.h>

#define INPUTS_FILE "inputs.json"

/* Appends the file, with one line for each path. */
void inputs_format(const struct inputs *in, struct buf *out);
/*
 * The JSON is untrusted. On success every path is absolute, normalised and unique, and its parent is a directory of
 * the record. Clear *in in either case. For a stored file, call stored_inputs_parse() instead.
 */
int inputs_from_json(struct inputs *in, json_t *j, struct err *e);

#endif

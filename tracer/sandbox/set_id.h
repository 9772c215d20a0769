/*
 * A change of a file's data clears its set-user-ID and set-group-ID bits, unless the caller has CAP_FSETID (inode(7)).
 * The host's kernel cannot do that, because the supervisor writes with its own capabilities.
 */
#ifndef TRACER_SANDBOX_SET_ID_H
#define TRACER_SANDBOX_SET_ID_H

#include <sys/types.h>

struct sim;

/* Records the mode of a file that a guest has opened for writing, or has given that mode. */
void set_id_note_mode(struct sim *s, mode_t mode);
/* Clears the bits of the file `fd`, whose data the current thread has changed. It is free until a mode with them is
 * noted. */
void set_id_clear(struct sim *s, int fd);

#endif

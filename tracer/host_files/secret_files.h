/* Learns the secrets of the host's files that guests read, before a guest can print them. */
#ifndef TRACER_HOST_FILES_SECRET_FILES_H
#define TRACER_HOST_FILES_SECRET_FILES_H

#include <stdint.h>

struct sim;

/* Lets masking_apply() mask the secrets of the file `fd`, whose access_id() is `id`. No guest can notice this. */
void secret_files_note_read(const struct sim *s, int fd, uint64_t id);

#endif

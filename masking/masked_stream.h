/* Output that is masked while it is written, such as standard output and a file of JSON lines. */
#ifndef MASKING_MASKED_STREAM_H
#define MASKING_MASKED_STREAM_H

#include "masking/masking.h"

#include <stdio.h>

/* The end of the output so far, which may hold the start of a secret, or its label. */
struct held_text {
	struct buf text;
	size_t written; /* how many of its bytes have been written already */
};

/*
 * Masks `data` and writes it to `fd`. An unfinished last line that a later write may complete stays in *held, which
 * begins empty. Returns 0, or -1 with errno.
 */
int masked_write(int fd, struct held_text *held, const char *data, size_t n, enum mask_format format);
/* Masks and writes what remains in *held, and frees it. Returns 0, or -1 with errno. */
int masked_finish(int fd, struct held_text *held, enum mask_format format);

/*
 * Opens a file as fopen() does, or standard output for "-", and returns a stream that masks what is written to it.
 * Closing the stream leaves standard output open. Markup is written only then. Returns NULL with errno.
 */
FILE *masked_fopen(const char *path, const char *mode, enum mask_format format);
/* Replaces `stdout` and `stderr` with streams that mask their text. */
void masked_standard_streams(void);
/* Returns the original `stdout`, for a file that must work as it is printed, such as a configuration. */
FILE *unmasked_stdout(void);

#endif

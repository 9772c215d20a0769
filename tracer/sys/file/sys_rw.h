/* Moving bytes between guests and files: what the read and write families share. */
#ifndef TRACER_SYS_RW_H
#define TRACER_SYS_RW_H

#include "tracer/core/call.h"

/* MAX_RW_COUNT of the kernel: longer transfers are shortened. */
#define RW_COUNT_MAX 0x7ffff000u
enum { RW_CHUNK = 1 << 20, RW_STREAM_CHUNK = 1 << 16 };
/* include/uapi/linux/fs.h */
enum { K_RWF_HIPRI = 1, K_RWF_DSYNC = 2, K_RWF_SYNC = 4, K_RWF_NOWAIT = 8, K_RWF_APPEND = 16, K_RWF_NOAPPEND = 32 };
enum { RWF_SERVED = K_RWF_HIPRI | K_RWF_DSYNC | K_RWF_SYNC | K_RWF_NOWAIT | K_RWF_APPEND | K_RWF_NOAPPEND };

/* Of sendfile(2): one transfer from whatever can be spliced into a pipe. in_var: where the position stands, 0: with the file. */
struct verdict splice_to_pipe(struct call *c, struct file *in, struct file *out, uint64_t in_var, uint64_t len);
/* The call's operation on f said EAGAIN: wait and try again, unless f (or the call) does not block or its time is over.
 * intr: what a signal makes of the call. */
struct verdict rw_wait(struct call *c, struct file *f, bool write, bool nonblock, int64_t intr);
/* A write to f has failed with EPIPE: SIGPIPE to the calling thread, unless f takes messages. */
void rw_sigpipe(struct call *c, const struct file *f);
/* What a call has written to f through O_DSYNC, or with these flags of pwritev2(2), is made durable.
 * 0, or the errno of generic_write_sync(). */
int rw_written(struct call *c, struct file *f, int64_t pos, uint64_t n, int rwf);
/* RLIMIT_FSIZE: the bytes of len that may be written at pos, or -EFBIG after sending SIGXFSZ. */
int64_t rw_limit(struct call *c, const struct file *f, int64_t pos, size_t len);
/* The same for a change of a file's size: 0, or -EFBIG after sending SIGXFSZ. */
int rw_size_limit(struct call *c, int64_t size, int64_t new_size);

#endif

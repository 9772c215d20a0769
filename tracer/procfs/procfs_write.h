/* The writable files of /proc. A store function returns the number of bytes that it consumed, or -errno. */
#ifndef TRACER_PROCFS_WRITE_H
#define TRACER_PROCFS_WRITE_H

#include "base/buf.h"

#include <stddef.h>
#include <stdint.h>

struct procctx;

/* procfs_attrs.c: attributes of processes and threads. */
void procfs_show_autogroup(struct procctx *x, struct buf *out);
void procfs_show_comm(struct procctx *x, struct buf *out);
void procfs_show_coredump_filter(struct procctx *x, struct buf *out);
void procfs_show_loginuid(struct procctx *x, struct buf *out);
void procfs_show_oom_adj(struct procctx *x, struct buf *out);
void procfs_show_oom_score(struct procctx *x, struct buf *out);
void procfs_show_oom_score_adj(struct procctx *x, struct buf *out);
void procfs_show_sessionid(struct procctx *x, struct buf *out);
void procfs_show_slack(struct procctx *x, struct buf *out);
int64_t procfs_store_autogroup(struct procctx *x, const char *data, size_t len);
int64_t procfs_store_comm(struct procctx *x, const char *data, size_t len);
int64_t procfs_store_coredump_filter(struct procctx *x, const char *data, size_t len);
int64_t procfs_store_loginuid(struct procctx *x, const char *data, size_t len);
int64_t procfs_store_oom_adj(struct procctx *x, const char *data, size_t len);
int64_t procfs_store_oom_score_adj(struct procctx *x, const char *data, size_t len);
int64_t procfs_store_slack(struct procctx *x, const char *data, size_t len);
/* Any write in a run without BEHAVIOUR_PROC_KEEPS_WRITES: only comm keeps its value. */
int64_t procfs_store_version0(struct procctx *x, const char *data, size_t len);

/* procfs_sysctl.c */
#define PROCFS_AIO_MAX "65536\n"
void procfs_show_aio_nr(struct procctx *x, struct buf *out);
void procfs_show_sysctl(struct procctx *x, struct buf *out);
int64_t procfs_store_sysctl(struct procctx *x, const char *data, size_t len);

#endif

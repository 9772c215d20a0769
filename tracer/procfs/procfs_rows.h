/* The table behind procfs.h: rows of procfs_proc.c and procfs_sys.c. */
#ifndef TRACER_PROCFS_ROWS_H
#define TRACER_PROCFS_ROWS_H

#include "base/buf.h"
#include "tracer/procfs/procfs.h"
#include "tracer/procfs/procfs_write.h"

struct sim;

/* Whose file is read or written. */
struct procctx {
	struct sim *sim;
	struct proc *proc;     /* of /proc/PID; else NULL */
	struct thread *thread; /* of /proc/PID/task/TID, or the process's first; may be NULL for one that has ended */
	const struct synth *node;
	int64_t pos;           /* of a write */
};

struct procrow {
	const char *pattern; /* '#' stands for a number */
	enum synth_kind kind;
	mode_t mode;
	const char *text;                                  /* the contents, or a link's target, when they are constant */
	void (*show)(struct procctx *x, struct buf *out);  /* else */
	int64_t (*store)(struct procctx *x, const char *data, size_t len); /* NULL: not writable. len or -errno */
	/* Instead of text and show, of store: where a position means something. Bytes or -errno. */
	int64_t (*pread)(struct procctx *x, void *buf, size_t len, int64_t pos);
	int64_t (*pwrite)(struct procctx *x, const void *buf, size_t len, int64_t pos);
};

#define PROC_FILE(p, f) {.pattern = p, .kind = SYNTH_FILE, .mode = 0444, .show = f}
#define PROC_TEXT(p, t) {.pattern = p, .kind = SYNTH_FILE, .mode = 0444, .text = t}
#define PROC_LINK(p, t) {.pattern = p, .kind = SYNTH_LINK, .mode = 0777, .text = t}
#define PROC_DIR(p) {.pattern = p, .kind = SYNTH_DIR, .mode = 0555}
/* A sysctl with the default value t: procfs_sysctl.c. */
#define PROC_KNOB(p, t) {.pattern = p, .kind = SYNTH_FILE, .mode = 0644, .text = t, .store = procfs_store_sysctl}

extern const struct procrow procfs_proc_rows[], procfs_sys_rows[], procfs_net_rows[];
extern const size_t procfs_proc_nrows, procfs_sys_nrows, procfs_net_nrows;

/* procfs_maps.c: from the real process's list of mappings, with repeatable device and inode numbers. */
void procfs_show_maps(struct procctx *x, struct buf *out);
void procfs_show_smaps(struct procctx *x, struct buf *out);
void procfs_show_smaps_rollup(struct procctx *x, struct buf *out);
/* Sizes in bytes. */
struct vm_sizes {
	uint64_t total, data, stack, text, lib;
	uint64_t resident, peak, anonymous; /* the last is a part of the first */
};
void procfs_vm_sizes(struct procctx *x, struct vm_sizes *v);
void procfs_vm_counts(struct procctx *x, bool lazily, struct vm_sizes *v); /* without stack and lib; cheap */
/* procfs_ipc.c */
void procfs_show_sysv_shm(struct procctx *x, struct buf *out);
void procfs_show_sysv_sem(struct procctx *x, struct buf *out);
void procfs_show_sysv_msg(struct procctx *x, struct buf *out);
/* procfs_locks.c */
void procfs_show_locks(struct procctx *x, struct buf *out);
void procfs_show_fdinfo(struct procctx *x, struct buf *out);
/* procfs_net.c */
void procfs_show_net_dev(struct procctx *x, struct buf *out);
void procfs_show_net_route(struct procctx *x, struct buf *out);
bool procfs_has_eth(struct sim *s, int number); /* the machine of the process whose call is served */
void procfs_show_if_inet6(struct procctx *x, struct buf *out);
void procfs_show_igmp(struct procctx *x, struct buf *out);
void procfs_show_igmp6(struct procctx *x, struct buf *out);
/* The real process's memory, as /proc/PID/mem gives it. */
int64_t procfs_mem_pread(struct procctx *x, void *buf, size_t len, int64_t pos);
int64_t procfs_mem_pwrite(struct procctx *x, const void *buf, size_t len, int64_t pos);
/* procfs_sockets.c */
void procfs_show_tcp(struct procctx *x, struct buf *out);
void procfs_show_tcp6(struct procctx *x, struct buf *out);
void procfs_show_udp(struct procctx *x, struct buf *out);
void procfs_show_udp6(struct procctx *x, struct buf *out);
void procfs_show_unix(struct procctx *x, struct buf *out);
/* The file NAME of the real process, whole. False: gone. */
bool procfs_read_host(struct procctx *x, const char *name, struct buf *out);

/* A thread that is preempted, delayed or spinning is blocked in the simulation, but runnable for Linux. */
bool procfs_shows_asleep(const struct sim *s, const struct thread *t);

#endif

/* Guest memory by address, as the kernel's own copies see it (process_vm_readv(2) respects protections). */
#ifndef TRACER_GMEM_H
#define TRACER_GMEM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

struct iovec;
struct sim;
struct task;

int gm_read(pid_t tid, void *dst, uint64_t src, size_t n);        /* 0 or -EFAULT */
int gm_write(pid_t tid, uint64_t dst, const void *src, size_t n); /* 0 or -EFAULT */
/* Bytes readable from src on, up to n (stops at the first hole); -EFAULT when none. */
long gm_read_some(pid_t tid, void *dst, uint64_t src, size_t n);
/*
 * These copy between a flat buffer and up to IOV_MAX pieces of guest memory, with one host syscall. False means that
 * any part may be missing, or that the host refuses that syscall; the caller then copies the pieces one by one.
 */
bool gm_read_pieces(pid_t tid, void *dst, const struct iovec *pieces, size_t count);
bool gm_write_pieces(pid_t tid, const struct iovec *pieces, size_t count, const void *src);
/* Writes through protections, in a ptrace stop only. 0 or -errno. Guests' code is changed by tracer/patch/table.h. */
int gm_poke(pid_t tid, int host_proc, uint64_t dst, const void *src, size_t n);
/* The same for many places: a descriptor, good until exec and to be closed, or -errno, which gm_poke_fd() hands on. */
int gm_poke_open(pid_t tid, int host_proc);
int gm_poke_fd(int mem, uint64_t dst, const void *src, size_t n);

/*
 * The functions above return a guest's code without simrun's patches (tracer/patch/table.h). They get no struct sim, so
 * the hooks are static; a process makes only one run.
 */
struct gm_patches {
	void *ctx;
	void (*after_read)(void *ctx, pid_t tid, uint64_t addr, unsigned char *bytes, size_t n, unsigned hidden);
	void (*before_step)(void *ctx, pid_t tid);
};
void gm_hide_patches(const struct gm_patches *p);
/* As gm_read_some(), but the instructions that single steps would execute, without the patches of the owners `hidden`. */
long gm_read_code(pid_t tid, void *dst, uint64_t src, size_t n, unsigned hidden);
/* The thread is about to be single-stepped at an int3, which this removes if gm_read_code() does not show it. */
void gm_before_step(pid_t tid);
/* As gm_read(), but with every patch. */
int gm_read_raw(pid_t tid, void *dst, uint64_t src, size_t n);

/* The mapping that an address lies in, as proc_pid_maps(5) has it. False: there is none. maps_find() is faster. */
struct gm_mapping {
	uint64_t lo, hi, off, ino;
	unsigned major, minor;
	char perm[8];
	char file[4096]; /* a path, [a name], or empty */
};
bool gm_mapping_at(struct sim *s, pid_t tid, uint64_t addr, struct gm_mapping *m);

#endif

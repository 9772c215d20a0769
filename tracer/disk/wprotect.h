/*
 * Which pages of a guest nobody has stored to, as the kernel knows it. Pages are write-protected by a userfaultfd that is
 * asynchronous: a store, by the guest or by the kernel for anybody, only takes the protection away. PAGEMAP_SCAN tells which
 * still have it. Since Linux 6.7; see userfaultfd.rst and pagemap.rst in Documentation/admin-guide/mm.
 */
#ifndef TRACER_WPROTECT_H
#define TRACER_WPROTECT_H

#include <stdbool.h>
#include <stdint.h>

struct task;

/* Of one address space. */
struct wprotect {
	int uffd, pagemap;
};

bool wprotect_available(void);
/* The thread stands in the entry stop of a call (in_call) or in its first stop, and does so again afterwards. */
bool wprotect_open(struct wprotect *w, struct task *t, bool in_call);
void wprotect_close(struct wprotect *w);
/* [lo, hi) is a mapping as a whole: a part would be split off, which the guest could see. */
bool wprotect_register(const struct wprotect *w, uint64_t lo, uint64_t hi);
void wprotect_unregister(const struct wprotect *w, uint64_t lo, uint64_t hi);
/* Of what is registered. It takes page tables for all of it, a 512th. */
bool wprotect_set(const struct wprotect *w, uint64_t lo, uint64_t hi);
/* Tells of every part of [lo, hi) that is not known to be protected, for whatever reason. */
void wprotect_each_lost(const struct wprotect *w, uint64_t lo, uint64_t hi, void (*tell)(void *ctx, uint64_t lo, uint64_t hi), void *ctx);

#endif

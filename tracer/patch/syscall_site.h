/*
 * Redirects frequent SYSCALL instructions to the code that answers syscalls inside the guest
 * (tracer/guest/fast_page.h).
 *
 * A jump replaces the instruction before SYSCALL. Its trampoline returns to the original SYSCALL whenever the
 * supervisor must be asked, so such a syscall has its usual address. Trampolines and code lie in the unused end of the
 * vDSO.
 */
#ifndef TRACER_PATCH_SYSCALL_SITE_H
#define TRACER_PATCH_SYSCALL_SITE_H

#include <stdbool.h>
#include <stdint.h>

struct sim;
struct task;

enum { SYSCALL_SITES = 8 };

/* The sites of a process. */
struct syscall_sites {
	struct {
		uint64_t ip; /* after the SYSCALL instruction */
		unsigned passes;
	} v[SYSCALL_SITES];
	unsigned n, patched;
};

/* The thread is parked in a syscall at task.ip that it could have answered. Patches the site if that is frequent. */
void syscall_site_passed(struct sim *s, struct task *t);
bool syscall_sites_patched(const struct task *t);
/* True if the address is in a trampoline or in the code that they lead to. */
bool syscall_sites_contain(const struct task *t, uint64_t address);

#endif

/* How a program speaks to the simulator: docs/reference/sdk.md. Shared by the SDKs and by simrun itself. */
#ifndef SIMRUN_WIRE_H
#define SIMRUN_WIRE_H

/*
 * A call that no kernel has: syscall(SIMRUN_NR, SIMRUN_WIRE, message, length, reply, room). It is made only where the
 * vDSO has the symbol SIMRUN_MARK. Numbers below 1 << 16 outside of the kernel's tables reach a seccomp filter like any
 * other, and ENOSYS is the kernel's answer.
 */
#define SIMRUN_NR 0x7353
#define SIMRUN_WIRE 1
#define SIMRUN_WIRE_ANTITHESIS 2 /* messages of Antithesis' SDKs, passed on by our libvoidstar.so */
#define SIMRUN_MARK "__simrun_syscall"
#define SIMRUN_MESSAGE_MAX (1 << 20)

/*
 * The other such call, of instrumented programs: syscall(SIMRUN_NR_EDGES, n, place, name) says that there are n edges more, of
 * the file that has the address `place`, or with `name` (a string, else 0) of what is called so. The result is their number in
 * the run, less one: they are result + 1 to result + n, and a guard that holds such a number is counted (tracer/patch/edges.h).
 */
#define SIMRUN_NR_EDGES 0x7354
/* Reserved for the hooks that simrun injects into managed runtimes. */
#define SIMRUN_NR_HOOKS 0x7355
/* The body of a function that simrun replaces in a run by its own: room for the jump there (EDGES_JUMP of tracer/patch/edges.h). */
#ifdef __x86_64__
#define SIMRUN_REPLACED __asm__ volatile("jmp 1f\n.skip 12, 0xcc\n1:" ::: "memory")
#else
#define SIMRUN_REPLACED ((void)0)
#endif

/* The section of a program in which C and C++ sources catalogue their properties: see simrun.h. */
#define SIMRUN_SECTION "simrun_catalog"

#endif

/*
 * Instructions that tell of the host and that no setting makes trap. In code that is mapped from a file each one is replaced
 * in the guest's private copy of the page: RDRAND, RDSEED, RDPID and the CPUID that names the CPU (leaf 1) by an undefined
 * instruction of the same length, served when it traps from the node's stream, or with the CPU that the thread is shown on; XSAVE
 * and XSAVEC of the dynamic linker by a call of a function of our vDSO (arch/x86_64/vdso.inc).
 *
 * A search for their bytes finds them in the middle of other instructions too (40 times in libLLVM, one of them real), so a
 * hit counts only if decoding from the start of the function that .eh_frame_hdr gives arrives exactly at it. Hits that
 * cannot be confirmed are left alone.
 *
 * glibc's dynamic linker, known by those XSAVEs, times its own work with RDTSC in every process and shows the result only with
 * LD_DEBUG=statistics (rtld_timer_start() in elf/rtld.c; ld.so(8)). Its eight traps were a tenth of what a short process costs, so without
 * that variable they are replaced by NOPs.
 *
 * On the same way the PAUSEs of loops that only pause are made to trap: pause.h. And the functions that count edges are replaced: edges.h.
 *
 * Without ARCH_X86_CODE, only the instructions of arch/sysreg.h are replaced.
 */
#ifndef TRACER_HWRAND_H
#define TRACER_HWRAND_H

#include "binary/hwrand_scan.h"

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct sim;
struct task;
struct hostproc;
struct regs;

/* `len` bytes of the file behind host_fd from `off` on have been mapped at addr, executable and private. In a stop,
 * and before any other module patches the mapping. */
void hwrand_mapped(struct sim *s, struct task *t, int host_fd, uint64_t off, uint64_t len, uint64_t addr);
/* The thread trapped at r->pc: emulates when one of ours stands there (r is changed, not yet set). */
bool hwrand_emulate(struct sim *s, struct task *t, struct regs *r);

/* For the clock page: of XSAVE_PARTS those that this processor has, and their size in compacted format (Intel SDM, volume 1, 13.4). */
void hwrand_xsave_layout(uint64_t *parts, uint64_t *size);

#endif

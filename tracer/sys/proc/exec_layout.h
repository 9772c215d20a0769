/* Gives a program of exec_program.h its addresses (core/layout.h) and its stack, before its first instruction. */
#ifndef TRACER_SYS_PROC_EXEC_LAYOUT_H
#define TRACER_SYS_PROC_EXEC_LAYOUT_H

#include "tracer/sys/proc/exec_program.h"

struct sim;
struct task;

/* In the stop after exec. It updates hostproc.auxv, and spoils the host's vDSO. 0 or -errno. */
int exec_lay_out(struct sim *s, struct task *t, const struct exec_program *p);

#endif

/* The signals that the supervisor receives from the host. */
#ifndef TRACER_CORE_HOST_SIGNALS_H
#define TRACER_CORE_HOST_SIGNALS_H

#include <signal.h>
#include <stdbool.h>

/* Set by signal handlers, so that no notification is waited for while there is something else to do. */
extern struct host_signals {
	volatile int attention;
	volatile sig_atomic_t ticks, told_to_stop;
} host_signals;

/* Installs the handlers and starts the ticks. */
void take_signals(void);
/* Whether a ptrace stop of a guest raises SIGCHLD. */
void signal_stops(bool on);
/* While held, no signal of ours is taken: host calls that a pending one would end early run as on a quiet machine. */
void sim_hold_signals(bool hold);
int sim_ticks(void); /* of real time, 10 ms each, since the run began; it goes on while the caller works */

#endif

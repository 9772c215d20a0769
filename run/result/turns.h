/* run_result.turns: when the driver's threads took turns. It is an array of struct thread_turn, in the order of time.
 */
#ifndef RUN_RESULT_TURNS_H
#define RUN_RESULT_TURNS_H

#include <stdint.h>

enum { THREAD_TURNS_MAX = 1 << 19 }; /* later ones are left out */

/* The thread has made a syscall after one of another thread. */
struct thread_turn {
	int64_t ns; /* since the start */
	int64_t tid;
};

#endif

/* run_result.turns: when the driver's threads took turns. It is an array of struct thread_turn, in the order of time.
 */
#ifndef RUN_RESULT_TURNS_H
#define RUN_RESULT_TURNS_H

#include <stdint.h>

enum { THREAD_TURNS_MAX = 1 << 19 }; /* later ones are left out */

/*
 * The thread has made a syscall after one of another thread, or has given a lead: a short timeout or a buggify site.
 * Only a hunt makes use of those.
 */
struct thread_turn {
	int64_t ns; /* since the start */
	int32_t tid;
	uint32_t leads; /* of all threads, up to and including this element */
};

#endif

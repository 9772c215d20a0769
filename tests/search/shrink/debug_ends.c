/*
 * Watches the ends of a command's runs, in simrun-debug.
 *
 * SIMRUN_DEBUG_ENDS=FILE       each run appends a line of JSON with its cost
 * SIMRUN_DEBUG_LATE=N,SECONDS  after N runs, the command's wall clock jumps ahead
 * SIMRUN_DEBUG_INTERRUPT=N     Ctrl-C arrives during the run that follows N others
 * SIMRUN_DEBUG_KILL=N          the same for kill -9
 */
#include "engine/lanes.h"

#include <signal.h>
#include <stdio.h>
#include <stdlib.h>

struct trial *real_lanes_wait(struct lanes *l, int *sig) __asm__("__real_lanes_wait");
struct trial *watched_lanes_wait(struct lanes *l, int *sig) __asm__("__wrap_lanes_wait");
int64_t real_now_ms(void) __asm__("__real_sweep_now_ms");
int64_t late_now_ms(void) __asm__("__wrap_sweep_now_ms");

static long ended;

int64_t late_now_ms(void)
{
	char *late = getenv("SIMRUN_DEBUG_LATE");

	if (late && ended >= strtol(late, &late, 10) && *late == ',')
		return real_now_ms() + 1000 * strtol(late + 1, NULL, 10);
	return real_now_ms();
}

static void log_end(const char *path, const struct trial *t)
{
	json_t *j = json_pack("{s:I, s:I, s:I, s:b}", "run", (json_int_t)t->run, "syscalls",
			      (json_int_t)(t->res.calls - t->res.branch.from_syscall), "virtual_ns",
			      (json_int_t)t->res.virtual_ns, "passed", t->res.cls == CLASS_PASS);
	FILE *log = fopen(path, "ae");

	ENSURE(log);
	json_dumpf(j, log, JSON_COMPACT);
	fputc('\n', log);
	ENSURE(fclose(log) == 0);
	json_decref(j);
}

struct trial *watched_lanes_wait(struct lanes *l, int *sig)
{
	static bool was_interrupted;
	const char *interrupt = getenv("SIMRUN_DEBUG_INTERRUPT"), *path = getenv("SIMRUN_DEBUG_ENDS");
	const char *killed = getenv("SIMRUN_DEBUG_KILL");
	struct trial *t;

	if (killed && ended == strtol(killed, NULL, 10))
		raise(SIGKILL);
	if (interrupt && !was_interrupted && ended == strtol(interrupt, NULL, 10)) {
		was_interrupted = true;
		*sig = SIGINT;
		return NULL;
	}
	t = real_lanes_wait(l, sig);
	ended += t != NULL;
	if (t && path)
		log_end(path, t);
	return t;
}

#include "report/slow_run.h"

#include "base/mem.h"
#include "report/report_run.h"

void report_slow_run(struct reporter *r, const struct run_result *res)
{
	enum { SLOW_US = 5000000, TIMES_VIRTUAL = 10, CALIBRATION_NS = 2000000 };
	const int64_t cpu_us = res->supervisor_us + res->guests_us;

	if (r->said_why_slow || cpu_us < SLOW_US || cpu_us / TIMES_VIRTUAL < res->virtual_ns / 1000 ||
	    !(res->busy_loop || res->polled_ns > MAX(res->virtual_ns / 2, (int64_t)CALIBRATION_NS)))
		return;
	r->said_why_slow = true;
	reporter_message(r, "runs are slow because a thread %s; if it waits, make it sleep (docs/limits.md)",
			 res->busy_loop ? "loops for seconds without a syscall" : "keeps reading the clock");
}

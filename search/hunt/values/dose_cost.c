#include "search/hunt/values/dose_cost.h"

#include "base/mem.h"
#include "run/result/cost.h"

enum {
	BYTE_NS = 25,         /* a byte of a value, which is generated, copied, parsed, stored and verified */
	RESTORED_BYTE_NS = 5, /* a byte of the fill in a branch */
	CONNECTION_US = 3000, /* an idle connection, if the server starts a thread or a process for it */
	NS_PER_MICROSECOND = 1000,
	MICROSECONDS_PER_S = 1000000,
};

static uint64_t price_of_calls(uint64_t calls)
{
	return run_cost_us(&(struct run_result){.calls = calls}) - run_cost_us(&(struct run_result){});
}

uint64_t dose_cost_us(const struct run_result *res)
{
	const struct workload_record *load = &res->workload;
	const uint64_t restored = res->branch.is_branch ? (uint64_t)MIN(load->fill.bytes, load->sizes.bytes) : 0;
	const uint64_t bytes_ns = ((uint64_t)load->sizes.bytes - restored) * BYTE_NS + restored * RESTORED_BYTE_NS;

	return run_cost_us(res) + bytes_ns / NS_PER_MICROSECOND;
}

void dose_count_usual(struct dose_account *a, const struct run_result *res, uint64_t startup_calls)
{
	if (!a->usual_runs++) {
		a->first_us = run_cost_us(res);
		a->request_us = price_of_calls(res->calls - MIN(startup_calls, res->calls)) /
				(uint64_t)MAX(res->workload.sizes.requests, (int64_t)1);
	}
	a->usual_us += dose_cost_us(res);
}

void dose_learn_bytes(struct dose_account *a, const struct run_result *res)
{
	const uint64_t added_us = run_cost_us(res) - MIN(a->first_us, run_cost_us(res));

	a->byte_ns = added_us * NS_PER_MICROSECOND / (uint64_t)MAX(res->workload.sizes.bytes, (int64_t)1);
}

uint64_t dose_estimate_us(const struct dose_account *a, int64_t writes, int64_t bytes, int64_t connections)
{
	const uint64_t calls_us = (uint64_t)writes * a->request_us + (uint64_t)bytes * a->byte_ns / NS_PER_MICROSECOND;

	return a->first_us + MIN(calls_us, price_of_calls(CHEAP_FILL_CALLS)) +
	       (uint64_t)bytes * BYTE_NS / NS_PER_MICROSECOND + (uint64_t)connections * CONNECTION_US;
}

/* Returns the cost of all runs with doses after a further one, as a multiple of their share. */
static double whole_for(const struct dose_account *a, uint64_t us)
{
	return (double)(a->dosed_us + us) * DOSE_PARTS;
}

bool dose_fits_time(const struct dose_account *a, uint64_t us)
{
	return !a->o->for_s || whole_for(a, us) <= (double)a->o->for_s * a->o->jobs * MICROSECONDS_PER_S;
}

bool dose_fits_runs(const struct dose_account *a, uint64_t us)
{
	return !a->o->max_runs ||
	       whole_for(a, us) * (double)a->usual_runs <= (double)a->o->max_runs * (double)a->usual_us;
}

int64_t dose_needed_s(const struct dose_account *a, uint64_t us)
{
	return ((int64_t)(whole_for(a, us) / a->o->jobs / MICROSECONDS_PER_S) / 60 + 1) * 60;
}

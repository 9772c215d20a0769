#include "run/result/cost.h"

#include "base/mem.h"

uint64_t run_cost_us(const struct run_result *res)
{
	const uint64_t branches = res->branch.is_branch, starts = !branches;
	const uint64_t syscalls = res->calls - MIN(res->branch.from_syscall, res->calls);
	const uint64_t programs = res->new_programs, threads = res->new_threads;
	uint64_t us = 0;

#define PRICE(count, price_us) us += (count) * (price_us);
#include "run/result/prices.def"
#undef PRICE
	return us;
}

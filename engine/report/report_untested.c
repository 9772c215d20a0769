#include "engine/report/report_untested.h"

#include <inttypes.h>

void report_untested(FILE *out, const struct run_options *o, const struct fault_tally *faults, uint64_t faultless,
		     uint64_t seeds)
{
	struct buf gaps = {0};

	if (!faults->kind[fault_kind_find("power", 5) - fault_kinds].applied)
		buf_adds(&gaps, ", power loss");
	if (o->cfg.preempt == PREEMPT_OFF)
		buf_adds(&gaps, ", thread switches between syscalls");
	if (faultless == seeds)
		buf_adds(&gaps, ", any fault");
	else if (faultless)
		buf_addf(&gaps, ", any fault in %" PRIu64 " of the seeds", faultless);
	if (gaps.len)
		fprintf(out, "not tested: %s; simrun hunt searches further\n", gaps.data + 2);
	buf_clear(&gaps);
}

#include "report/document/progress.h"

#include "base/mem.h"

static void note_change(struct progress *p)
{
	p->stride = MAX(p->stride, (uint64_t)1);
	if (++p->changes % p->stride)
		return;
	p->sample[p->n++] = p->now;
	if (p->n < PROGRESS_SAMPLES)
		return;
	p->n /= 2;
	for (size_t i = 0; i < p->n; i++)
		p->sample[i] = p->sample[2 * i + 1];
	p->stride *= 2;
}

void progress_add(struct progress *p, int64_t ms, bool failed, uint64_t behaviours)
{
	p->now.ms = ms;
	p->now.total[SERIES_RUNS]++;
	p->now.total[SERIES_FAILURES] += failed;
	p->now.total[SERIES_BEHAVIOURS] = MAX(p->now.total[SERIES_BEHAVIOURS], behaviours);
	note_change(p);
}

void progress_raise(struct progress *p, int64_t ms, enum progress_series series, uint64_t total)
{
	p->now.ms = ms;
	if (total <= p->now.total[series])
		return;
	p->now.total[series] = total;
	note_change(p);
}

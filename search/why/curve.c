#include "search/why/curve.h"

#include "base/array.h"
#include "base/mem.h"

#include <math.h>
#include <stdlib.h>

enum { FEW_SYSCALLS = 4 }; /* an interval with at most this many syscalls is not split further */

/* curve_other_rise() needs a rise of more than this many standard errors, and of at least this share of the samples. */
#define OTHER_RISE_MIN_SCORE 3
#define OTHER_RISE_MIN_SHARE 0.25

static const double z95 = 1.96;

unsigned moment_decided(const struct moment *m)
{
	return m->same + m->other + m->passed;
}

double moment_share(const struct moment *m)
{
	return m->is_end ? 1 : (double)m->same / MAX(moment_decided(m), 1u);
}

void moment_bounds(const struct moment *m, double *low, double *high)
{
	const double n = moment_decided(m), p = moment_share(m), zz = z95 * z95;
	const double centre = (n * p + zz / 2) / (n + zz), half = z95 * sqrt(n * p * (1 - p) + zz / 4) / (n + zz);

	*low = m->is_end ? 1 : MAX(centre - half, 0.0);
	*high = m->is_end ? 1 : MIN(centre + half, 1.0);
}

void curve_add(struct curve *c, struct moment m)
{
	size_t at = c->n++;

	c->moment = array_grow(c->moment, c->n, sizeof *c->moment);
	for (; at && c->moment[at - 1].time_ns > m.time_ns; at--)
		c->moment[at] = c->moment[at - 1];
	c->moment[at] = m;
}

size_t curve_inevitable(const struct curve *c)
{
	size_t i = c->n - 1;

	while (i && moment_share(&c->moment[i - 1]) == 1)
		i--;
	return i;
}

/* Returns by how many standard errors share_b exceeds share_a (the two-proportion z-test), or 0 if it does not. */
static double rise_score(double share_a, double n_a, double share_b, double n_b)
{
	const double pooled = (share_a * n_a + share_b * n_b) / (n_a + n_b);

	if (!n_a || !n_b || share_b <= share_a)
		return 0;
	return (share_b - share_a) / sqrt(pooled * (1 - pooled) * (1 / n_a + 1 / n_b));
}

/*
 * Returns whether the failure rate rises significantly between c->moment[index - 1] and c->moment[index]. The end of
 * the run counts as a point in time from which every run fails.
 */
bool curve_rises(const struct curve *c, size_t index)
{
	const struct moment *a = &c->moment[index - 1], *b = &c->moment[index];
	const double score =
		rise_score(moment_share(a), moment_decided(a), moment_share(b), moment_decided(b->is_end ? a : b));

	/* With very few samples nothing is significant, but a step from none to all is still worth locating. */
	return score > z95 || (score > 0 && moment_share(b) - moment_share(a) == 1);
}

static struct moment sum_of(const struct curve *c, size_t from, size_t to)
{
	struct moment sum = {0};

	for (size_t i = from; i < to; i++) {
		sum.same += c->moment[i].same;
		sum.other += c->moment[i].other;
		sum.passed += c->moment[i].passed;
	}
	return sum;
}

/*
 * Returns the index in c->moment of the clearest rise of the failure rate before the failure is inevitable. Compares
 * all earlier points in time with all later ones, because two adjacent points often differ by chance.
 */
size_t curve_other_rise(const struct curve *c)
{
	const size_t inevitable = curve_inevitable(c);
	double best = OTHER_RISE_MIN_SCORE;
	size_t found = 0;

	for (size_t i = 1; i < inevitable; i++) {
		const struct moment a = sum_of(c, 0, i), b = sum_of(c, i, inevitable);
		const double score =
			rise_score(moment_share(&a), moment_decided(&a), moment_share(&b), moment_decided(&b));

		if (score > best && moment_share(&b) - moment_share(&a) >= OTHER_RISE_MIN_SHARE) {
			best = score;
			found = i;
		}
	}
	return found;
}

/* Returns how many of the times lie in [from, to), and sets *first to the first of them, or to NULL. */
static size_t times_between(const struct times *all, int64_t from, int64_t to, const int64_t **first)
{
	const int64_t *time = all->ns;
	size_t begin = 0, end, n = all->n;

	while (begin < n && time[begin] < from)
		begin++;
	for (end = begin; end < n && time[end] < to;)
		end++;
	*first = end > begin ? time + begin : NULL;
	return end - begin;
}

/*
 * Returns a time that splits [from, to) at the median of the times in it, or just after `from` if that is the median.
 * Returns -1 if the interval has at most `few` times or is too short to split.
 */
static int64_t split_at_median(const struct times *all, int64_t from, int64_t to, size_t few)
{
	const int64_t *time;
	const size_t n = times_between(all, from, to, &time);

	if (n <= few)
		return -1;
	if (time[n / 2] > from)
		return time[n / 2];
	return from + 1 < to ? from + 1 : -1;
}

/*
 * Returns the time at which to split the interval that ends at moment `index`, or -1 if it is narrow enough. Halving
 * its events finds a cause in fewer steps than halving its time, most of which is idle.
 */
static int64_t split(const struct curve *c, size_t index)
{
	const int64_t from = c->moment[index - 1].time_ns, to = c->moment[index].time_ns;
	const int64_t at = split_at_median(&c->events, from, to, 0);

	return at >= 0 ? at : split_at_median(&c->syscalls, from, to, FEW_SYSCALLS);
}

int64_t curve_next_moment(const struct curve *c)
{
	const size_t last = curve_inevitable(c), other = curve_other_rise(c);
	const int64_t at = last && curve_rises(c, last) ? split(c, last) : -1;

	return at < 0 && other && curve_rises(c, other) ? split(c, other) : at;
}

int64_t curve_next_syscall(const struct curve *c, int64_t time_ns)
{
	const int64_t *time;

	return times_between(&c->syscalls, time_ns, INT64_MAX, &time) ? *time : -1;
}

void curve_clear(struct curve *c)
{
	free(c->moment);
	free(c->events.ns);
	free(c->syscalls.ns);
	*c = (struct curve){0};
}

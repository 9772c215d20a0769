#include "search/explain/shrink/shrink.h"

#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

/* Into `out` without the next `size` things of `keep` from `from` on. Where the part behind them begins. */
static size_t leave_out(const struct shrink *s, const bool *keep, size_t from, size_t size, bool *out)
{
	memcpy(out, keep, s->n * sizeof *out);
	for (; from < s->n && size; from++)
		if (out[from]) {
			out[from] = false;
			size--;
		}
	return from;
}

static size_t count(const struct shrink *s, const bool *keep)
{
	size_t kept = 0;

	for (size_t i = 0; i < s->n; i++)
		kept += keep[i];
	return kept;
}

struct candidates {
	bool **keep;
	size_t *end; /* of the part that each leaves out */
	bool *happens;
};

/* Tries once to leave out each part of `size` things. *less: it could be done. */
static bool pass(const struct shrink *s, bool *keep, size_t size, struct candidates *c, bool *less)
{
	size_t from = 0;

	*less = false;
	while (from < s->n) {
		size_t n = 0, i, at = from;
		while (n < s->batch && at < s->n) {
			at = c->end[n] = leave_out(s, keep, at, size, c->keep[n]);
			n += memcmp(keep, c->keep[n], s->n * sizeof *keep) != 0;
		}
		if (!n)
			return true;
		if (!s->test(s->ctx, c->keep, n, c->happens))
			return false;
		for (i = 0; i < n && !c->happens[i];)
			i++;
		if (i < n) {
			memcpy(keep, c->keep[i], s->n * sizeof *keep);
			*less = true;
		}
		from = c->end[MIN(i, n - 1)];
	}
	return true;
}

bool shrink_set(const struct shrink *s, bool *keep)
{
	struct candidates c = {xnewn(bool *, s->batch), xnewn(size_t, s->batch), xnewn(bool, s->batch)};
	size_t size = count(s, keep);
	bool ok = true, less;

	for (size_t i = 0; i < s->batch; i++)
		c.keep[i] = xnewn(bool, s->n + 1);
	while (size && (ok = pass(s, keep, size, &c, &less)) && (size > 1 || less))
		size = MAX(size / 2, 1);
	for (size_t i = 0; i < s->batch; i++)
		free(c.keep[i]);
	free(c.keep);
	free(c.end);
	free(c.happens);
	return ok;
}

bool shrink_number(int64_t *most, bool (*test)(void *ctx, int64_t n, bool *happens), void *ctx)
{
	int64_t without = 0;

	while (*most - without > 1) {
		int64_t n = without + (*most - without) / 2;
		bool happens;
		if (!test(ctx, n, &happens))
			return false;
		if (happens)
			*most = n;
		else
			without = n;
	}
	return true;
}

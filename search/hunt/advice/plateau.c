#include "search/hunt/advice/plateau.h"

#include "run/line_store.h"
#include "search/hunt/faults/profile.h"

#include <inttypes.h>

enum { LONG_RUNS = 128, LINES_PERCENT = 99, BEHAVIOURS_PERCENT = 95 };

void plateau_add(struct plateau *p, uint64_t behaviours, uint64_t symptoms)
{
	p->last = (struct yield){.behaviours = behaviours, .symptoms = symptoms};
	if (__builtin_popcountll(++p->runs) > 1)
		return;
	p->last.lines = line_store_count_reached();
	p->after[__builtin_ctzll(p->runs)] = p->last;
}

static bool has_nearly_all(const struct yield *early, const struct yield *all)
{
	return early->lines * 100 >= all->lines * LINES_PERCENT &&
	       early->behaviours * 100 >= all->behaviours * BEHAVIOURS_PERCENT && early->symptoms == all->symptoms;
}

static bool is_open(const struct fault_config *faults, const char *kind)
{
	const struct fault_setting *set = &faults->kind[kind_named(kind)];

	return !set->on && !set->off;
}

bool plateau_describe(struct plateau *p, const struct run_options *o, bool lacks_errors, struct buf *out)
{
	const bool offers_errors =
		lacks_errors && is_open(&o->faults, "disk-full") && is_open(&o->faults, "disk-error");

	p->last.lines = line_store_count_reached();
	for (unsigned i = 0; p->runs >= LONG_RUNS && p->runs >> i >= 2; i++) {
		if (!has_nearly_all(&p->after[i], &p->last))
			continue;
		buf_addf(out,
			 "the hunt has stopped finding anything new: its last %" PRIu64 " runs added next to nothing\n",
			 p->runs - (UINT64_C(1) << i));
		buf_addf(out, "  try %s, %s\n", o->scenario.vary ? "more of -vary" : "-vary NAME=A,B",
			 offers_errors ? "more kinds of operation, or -faults +disk-full,+disk-error"
				       : "or more kinds of operation");
		if (!p->last.lines && p->last.behaviours == p->after[0].behaviours)
			buf_adds(
				out,
				"  no run has logged anything that the first did not; a higher log level would guide it\n");
		return true;
	}
	return false;
}

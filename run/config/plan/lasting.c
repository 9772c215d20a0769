#include "run/config/plan/lasting.h"

#include "base/mem.h"

#include <string.h>

enum lasts fault_lasts(const struct fault_spec *f)
{
	return (enum lasts)MAX(fault_spec_given(f, "lasts"), (int64_t)LASTS_ONCE);
}

const struct plan_entry *plan_lasting(const struct plan *plan, enum lasts form)
{
	plan_each(entry, plan)
		if (fault_lasts(&entry->spec) == form && !entry->outcome.without_effect)
			return entry;
	return NULL;
}

int lasts_check(const struct fault_spec *f, struct err *e)
{
	const char *kind = f->kind->name;
	const enum lasts form = fault_lasts(f);

	if (form == LASTS_BEYOND_QUIET && strcmp(kind, "silence") != 0 && strcmp(kind, "slow-link") != 0)
		return err_set(e, 0,
			       "%s: only a silence or a slow-link can last beyond a quiet period; expected lasts=once "
			       "or lasts=retries",
			       kind);
	if (form == LASTS_RETRIES && !fault_kind_has(f->kind, "times"))
		return err_set(e, 0, "%s: expected lasts=once or lasts=beyond-quiet", kind);
	if (form != LASTS_RETRIES && fault_kind_has(f->kind, "lasts") && fault_kind_has(f->kind, "times") &&
	    fault_spec_given(f, "times") >= 0)
		return err_set(e, 0, "%s: times= limits lasts=retries, which is missing", kind);
	if (form == LASTS_RETRIES && f->trigger.type != TRIGGER_DATA)
		return err_set(e, 0, "%s: lasts=retries needs data= or text=, by which it recognises a retry", kind);
	if (form == LASTS_RETRIES && f->has_when && f->when.first != f->when.last)
		return err_set(e, 0, "%s: lasts=retries begins at one message; expected when=N, and times= for its end",
			       kind);
	return 0;
}

int lasts_parse(const char *word, struct err *e)
{
	const int form = word ? word_index(LASTS_WORDS, word, strlen(word)) : -1;

	return form < 0 ? err_set(e, 0, "'lasts' must be once, retries or beyond-quiet") : form;
}

const char *lasts_name(enum lasts form)
{
	return form == LASTS_ONCE ? "once" : form == LASTS_RETRIES ? "retries" : "beyond-quiet";
}

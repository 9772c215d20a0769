#include "search/hunt/endings/slow_recovery.h"

#include "base/mem.h"
#include "judge/outcome.h"
#include "report/report_run.h"
#include "run/config/plan/lasting.h"
#include "run/result/fault_sentence.h"
#include "store/pack/folder.h"

#include <inttypes.h>
#include <string.h>

/* Clients with a timeout lost at most 90 s to a silence. */
static const int64_t slow_ns = 300 * NS_PER_S;

/* Returns the plan's lasting silence if no other fault has had an effect and the load is the usual one, or else NULL.
 */
static const struct plan_entry *only_silence(const struct plan *applied)
{
	const struct plan_entry *silence = nullptr;

	plan_each(entry, applied) {
		if ((entry->spec.kind->flags & KIND_FOR_RUN) || (plan_mattered(entry) && silence))
			return nullptr;
		if (plan_mattered(entry))
			silence = entry;
	}
	return silence && !strcmp(silence->spec.kind->name, "silence") && fault_lasts(&silence->spec) != LASTS_ONCE
		       ? silence
		       : nullptr;
}

void slow_recovery_learn(struct slow_recovery *s, struct trial *t, const char *dir)
{
	const struct plan_entry *silence;

	if (t->control)
		s->usual_ns = MAX(s->usual_ns, t->res.virtual_ns);
	if (t->control || outcome_of(&t->res) != OUTCOME_PASSED || t->res.virtual_ns - s->usual_ns < slow_ns)
		return;
	if (!(silence = only_silence(trial_applied(t))) || s->runs++)
		return;
	s->extra_ns = t->res.virtual_ns - s->usual_ns;
	fault_sentence(trial_applied(t), silence, nullptr, &s->fault);
	folder_replay_command(&s->command, dir);
	t->dir = t->dir ?: xstrdup(dir);
}

void slow_recovery_warn(const struct slow_recovery *s, struct reporter *r)
{
	if (s->runs)
		reporter_warn(
			r,
			"in %" PRIu64 " run%s, a client only waited out a silent connection, so it may lack a timeout: "
			"the test took %.0f minutes longer after this fault: %s (%s)",
			s->runs, s->runs == 1 ? "" : "s", (double)s->extra_ns / 60e9, s->fault.data, s->command.data);
}

void slow_recovery_clear(struct slow_recovery *s)
{
	buf_clear(&s->fault);
	buf_clear(&s->command);
}

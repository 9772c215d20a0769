#include "search/explain/disk_options.h"

#include "search/explain/runs.h"
#include "symptom/formats.h"

enum { RESTART_S = 10 }; /* the value of -disk-error-restart that is tried and then advised */

static bool has_fail_stop_error(const struct run_config *cfg, const struct plan *plan)
{
	plan_each(entry, plan)
		if (fault_kind_fails_disk(entry->spec.kind) &&
		    (cfg->fail_stop || fault_spec_number(&entry->spec, "then")))
			return true;
	return false;
}

void triage_note_disk_options(struct triage *tr, struct find *find)
{
	const struct run_config *cfg = &tr->o->run.cfg;
	const struct failure *failure = &find->record.failure;
	const struct plan *plan = find->record.shrunk ? &find->record.plan : trial_applied(tr->current->t);

	if (find->tolerated || !find->record.dir || !has_fail_stop_error(cfg, plan) ||
	    formats_is_defect(failure->symptom))
		return;
	if (!cfg->disk_error_restart_ns && failure->cls != CLASS_CRASH && failure->cls != CLASS_LINEARIZABILITY &&
	    failure->cls != CLASS_ISOLATION && !outcome_unclear(&tr->current->t->res) &&
	    triage_passes(tr, (struct probe_request){.dir = find->record.dir, .restart_ns = RESTART_S * NS_PER_S})) {
		find_say_as(&find->record.notes, ROLE_HINT,
			    "a restart of the node cures this; if it may refuse writes until then, "
			    "add -disk-error-restart %ds",
			    RESTART_S);
	}
}

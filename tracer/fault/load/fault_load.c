/* The plan entries `longer-load` and `other-load`. A longer fault phase spreads the cost of set-up and of the final
 * check over more faults. */
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"

bool fault_longer_load_start(struct faults *fs, struct fault *f)
{
	fs->longer_load_ns = vclock_add(fs->longer_load_ns, fault_spec_number(&f->spec, "by"));
	fs->other_load.slower = fault_spec_number(&f->spec, "slower") ?: fs->other_load.slower;
	fs->doze_after_ns = fault_spec_number(&f->spec, "doze") ?: fs->doze_after_ns;
	fault_did(f, EFFECT_LOADS_LENGTHENED, 1);
	return true;
}

int64_t fault_take_longer_load(struct sim *s)
{
	const int64_t ns = s->faults ? s->faults->longer_load_ns : 0;

	if (ns)
		s->faults->longer_load_ns = 0;
	return ns;
}

bool fault_other_load_start(struct faults *fs, struct fault *f)
{
	struct load_change *change = &fs->other_load;

	change->times = fault_spec_number(&f->spec, "times") ?: change->times;
	change->write_percent = fault_spec_number(&f->spec, "writes") ?: change->write_percent;
	fault_did(f, EFFECT_LOADS_CHANGED, 1);
	return true;
}

struct load_change fault_take_other_load(struct sim *s)
{
	const struct load_change none = {0}, change = s->faults ? s->faults->other_load : none;

	if (s->faults)
		s->faults->other_load = none;
	return change;
}

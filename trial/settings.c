#include "trial/settings.h"

void run_options_init(struct run_options *o)
{
	*o = (struct run_options){.cfg = config_default(), .jobs = 1, .keep_inputs = UINT64_C(1) << 30};
	seeds_set(&o->seeds, 1, 1);
}

void run_options_clear(struct run_options *o)
{
	seeds_clear(&o->seeds);
	json_decref(o->durable);
	json_decref(o->switches);
	json_decref(o->thread_profile);
	json_decref(o->no_switch);
	o->durable = o->switches = o->no_switch = o->thread_profile = NULL;
	strvec_clear(&o->env_added);
	strvec_clear(&o->env_options);
	json_decref(o->test_origin);
	json_decref(o->compose_origin);
	json_decref(o->bounds);
	strvec_clear(&o->hidden);
	strvec_clear(&o->compose_files);
	strvec_clear(&o->fault_options);
	files_options_clear(&o->files);
	scenario_clear(&o->scenario);
	strvec_clear(&o->env);
	fault_config_clear(&o->faults);
	buf_clear(&o->repro);
}

void run_options_override(struct run_options *stored, const struct run_options *given)
{
	stored->keep_inputs = given->keep_inputs;
	stored->cfg.covers_lines = given->cfg.covers_lines;
	for (const struct config_row *row = config_table; row->key; row++) {
		const struct typed_member *m = &row->option.value;

		if (m->size && given->given[m->offset]) {
			config_copy(row, &stored->cfg, &given->cfg);
			stored->given[m->offset] = true;
		}
	}
	for (enum limit_kind k = 0; k < LIMIT_KINDS; k++)
		if (given->cfg.limits.given[k]) {
			stored->cfg.limits.max[k] = given->cfg.limits.max[k];
			stored->cfg.limits.given[k] = true;
		}
}

bool options_ask_for_faults(const struct run_options *o)
{
	return o->cfg.faults && !o->faults_by_default && !fault_config_empty(o->cfg.faults);
}

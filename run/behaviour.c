#include "run/behaviour.h"

#include "run/run.h"

#define SINCE(name, since, text) [BEHAVIOUR_##name] = {.release = (since)},
#define KEYED(name, since, key, lowest, text)                                                                          \
	[BEHAVIOUR_##name] = {(since), #key, MEMBER_OF(VALUE_NUMBER, struct run_config, key), (lowest)},

const struct behaviour_row behaviour_table[BEHAVIOURS] = {
#include "run/behaviours.def"
};

bool behaviour_applies(const struct behaviour_row *row, const struct run_config *cfg)
{
	ENSURE(cfg->behaviour <= RELEASE_NEWEST);
	return row->key ? member_get(&row->value, cfg) >= row->from : cfg->behaviour >= row->release;
}

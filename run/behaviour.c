#include "run/behaviour.h"

#include "run/run.h"

#define MEMBER(key)                                                                                                    \
	{                                                                                                              \
		.type = VALUE_NUMBER, .offset = offsetof(struct run_config, key),                                      \
		.size = sizeof((struct run_config *)0)->key                                                            \
	}
#define SINCE(name, since, text) [BEHAVIOUR_##name] = {.release = (since)},
#define KEYED(name, since, key, value, text) [BEHAVIOUR_##name] = {(since), #key, MEMBER(key), (value)},

const struct behaviour_row behaviour_table[BEHAVIOURS] = {
#include "run/behaviours.def"
};

bool behaviour_applies(const struct behaviour_row *row, const struct run_config *cfg)
{
	ENSURE(cfg->behaviour <= RELEASE_NEWEST);
	return row->key ? member_get(&row->member, cfg) >= row->from : cfg->behaviour >= row->release;
}

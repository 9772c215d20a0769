#include "run/behaviour.h"

#include "base/mem.h"
#include "run/run.h"

#include <jansson.h>
#include <string.h>

#define SINCE(name, release, text) [BEHAVIOUR_##name] = {#name, (release)},

const struct behaviour_row behaviour_table[BEHAVIOURS] = {
#include "run/behaviours.def"
};

static bool set_has(const struct behaviour_set *set, enum behaviour b)
{
	return set->bits[b / 64] >> b % 64 & 1;
}

static void set_put(struct behaviour_set *set, enum behaviour b, bool is_member)
{
	const uint64_t bit = (uint64_t)1 << b % 64;

	set->bits[b / 64] = is_member ? set->bits[b / 64] | bit : set->bits[b / 64] & ~bit;
}

bool run_has(const struct run_config *cfg, enum behaviour b)
{
	ENSURE(cfg->behaviour <= RELEASE_NEWEST);
	return cfg->behaviour >= behaviour_table[b].release && !set_has(&cfg->without, b);
}

void run_set_behaviour(struct run_config *cfg, enum behaviour b, bool has)
{
	const unsigned level = has ? MAX(cfg->behaviour, (unsigned)behaviour_table[b].release) : cfg->behaviour;

	for (enum behaviour other = 0; other < BEHAVIOURS; other++)
		set_put(&cfg->without, other,
			behaviour_table[other].release <= level && !(other == b ? has : run_has(cfg, other)));
	cfg->behaviour = level;
}

json_t *behaviour_set_json(const struct behaviour_set *set)
{
	json_t *names = NULL;

	for (enum behaviour b = 0; b < BEHAVIOURS; b++)
		if (set_has(set, b)) {
			names = names ?: json_array();
			json_array_append_new(names, json_string(behaviour_table[b].name));
		}
	return names;
}

int behaviour_set_from_json(struct behaviour_set *set, const json_t *names, struct err *e)
{
	*set = (struct behaviour_set){0};
	if (names && !json_is_array(names))
		return err_set(e, 0, "expected a list of the names of behaviours");
	for (size_t i = 0; i < json_array_size(names); i++) {
		const char *name = json_string_value(json_array_get(names, i));
		enum behaviour b = 0;

		while (name && b < BEHAVIOURS && strcmp(behaviour_table[b].name, name) != 0)
			b++;
		if (!name || b == BEHAVIOURS)
			return err_set(e, 0,
				       "item %zu is not a behaviour of this version; correct it, or use a later simrun",
				       i + 1);
		set_put(set, b, true);
	}
	return 0;
}

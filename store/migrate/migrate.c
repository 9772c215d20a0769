#include "store/migrate/migrate.h"

#include "store/migrate/behaviour_keys.h"

/* ---- run.json and pin files ---- */

static int migrate_run(json_t *run, struct err *e)
{
	return behaviour_keys_replace(json_object_get(run, "config"), e);
}

static int migrate_pin(json_t *pin, struct err *e)
{
	json_t *config = json_object_get(pin, "config");
	const json_t *scenario = json_object_get(config, "scenario");

	if (json_is_object(scenario) && !json_object_size(scenario)) /* 0.6.0 kept one that had only "vary" */
		json_object_del(config, "scenario");
	return behaviour_keys_replace(config, e);
}

/* ---- formats ---- */

static const struct {
	const char *number; /* the member with the format number */
	int (*convert)(json_t *j, struct err *e);
} kinds[] = {
	[STORED_RUN] = {"format", migrate_run},
	[STORED_PIN] = {"simrun_pin", migrate_pin},
};

int migrate(enum stored_kind kind, json_t *j, struct err *e)
{
	const char *member = kinds[kind].number;
	const json_t *number = json_object_get(j, member);

	if (json_integer_value(number) == STORED_FORMAT)
		return 0;
	if (number && json_integer_value(number) != 1)
		return err_set(e, 0,
			       "unsupported \"%s\"; this version reads the formats 1 and %d, so use a later simrun",
			       member, STORED_FORMAT);
	json_object_set_new(j, member, json_integer(STORED_FORMAT));
	return kinds[kind].convert(j, e);
}

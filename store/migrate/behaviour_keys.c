#include "store/migrate/behaviour_keys.h"

#include "base/mem.h"

const struct behaviour_key behaviour_keys[] = {
	{"time_model",
	 6,
	 {BEHAVIOUR_STARVED_WORK_TAKES_TIME, BEHAVIOUR_ONE_RULE_FOR_BUSY_LOOPS, BEHAVIOUR_SECOND_METER_SAMPLE,
	  BEHAVIOUR_FREQUENT_METER_READS, BEHAVIOUR_CPU_TIMERS_END_LOOPS, BEHAVIOUR_SPARSE_METER_SAMPLES}},
	{"abi_version",
	 3,
	 {BEHAVIOUR_HOLES_AND_INODE_FLAGS, BEHAVIOUR_LINK_COUNTS_AND_CAPABILITIES, BEHAVIOUR_KERNEL_AIO}},
	{"procfs_version",
	 3,
	 {BEHAVIOUR_PROC_KEEPS_WRITES, BEHAVIOUR_JOINED_MAPPINGS, BEHAVIOUR_RESIDENT_SIZE_AND_STATE}},
	{"builtin_tool",
	 5,
	 {BEHAVIOUR_BUILTIN_TOOL, BEHAVIOUR_SIMRUN_ON_EVERY_PATH, BEHAVIOUR_WORKLOAD_CHECKS_ALL,
	  BEHAVIOUR_LIB_IS_DIRECTORY, BEHAVIOUR_WORKLOAD_DOUBTS_CLIENT}},
	{"root_files", 0, {BEHAVIOUR_ROOT_FILES}},
	{"silent_intercepts", 0, {BEHAVIOUR_SILENT_INTERCEPTS}},
	{"strict_io_faults", 0, {BEHAVIOUR_STRICT_IO_FAULTS}},
	{"container_view", 0, {BEHAVIOUR_CONTAINER_VIEW}},
	{"ends_hangs", 0, {BEHAVIOUR_ENDS_HANGS}},
	{"idle_verdict", 0, {BEHAVIOUR_IDLE_VERDICT}},
	{"checks_horizon", 0, {BEHAVIOUR_CHECKS_HORIZON}},
	{"awaits_stack_trace", 0, {BEHAVIOUR_AWAITS_STACK_TRACE}},
	{"hash_version", 1, {BEHAVIOUR_HASH_OMITS_IGNORED_ARGUMENTS}},
	{"lazy_max_rss", 0, {BEHAVIOUR_LAZY_MAX_RSS}},
	{"compilers_first", 0, {BEHAVIOUR_COMPILERS_FIRST}},
	{"faults_name_driver", 0, {BEHAVIOUR_FAULTS_NAME_DRIVER}},
	{"jvm_by_frames", 0, {BEHAVIOUR_JVM_BY_FRAMES}},
	{"ext4_zeros", 0, {BEHAVIOUR_EXT4_ZEROS}},
	{"patterns_follow_at", 0, {BEHAVIOUR_PATTERNS_FOLLOW_AT}},
	{"maps_linked_files", 0, {BEHAVIOUR_MAPS_LINKED_FILES}},
	{0},
};

/* Returns how many of the key's behaviours its value selects, or -1 with *e. An absent value selects none. */
static int count_selected(const struct behaviour_key *key, const json_t *value, struct err *e)
{
	const json_int_t version = json_integer_value(value);

	if (!value)
		return 0;
	if (!key->versions)
		return json_is_boolean(value) ? json_is_true(value)
					      : err_set(e, 0, "'%s' is not true or false", key->name);
	if (!json_is_integer(value) || version < 0 || version > key->versions)
		return err_set(e, 0, "'%s' is not an integer from 0 to %u", key->name, key->versions);
	return (int)version;
}

/*
 * The keys alone decide, whatever the level is, because runs of commits between the releases have any mixture of them.
 * Runs of 0.3.0 and earlier have no level, and get the lowest one that has all their behaviours.
 */
int behaviour_keys_replace(json_t *config, struct err *e)
{
	const json_t *stored = json_object_get(config, "behaviour");
	json_int_t level = MAX(json_integer_value(stored), (json_int_t)RELEASE_0_1_0);
	bool is_lacking[BEHAVIOURS] = {0};
	json_t *without;

	if (stored && (!json_is_integer(stored) || json_integer_value(stored) < 0))
		return 0; /* the reader reports it */
	for (const struct behaviour_key *key = behaviour_keys; key->name; key++) {
		const int selected = count_selected(key, json_object_get(config, key->name), e);

		if (selected < 0)
			return -1;
		if (selected)
			level = MAX(level, (json_int_t)behaviour_table[key->behaviours[selected - 1]].release);
		for (unsigned i = (unsigned)selected; i < MAX(key->versions, 1u); i++)
			is_lacking[key->behaviours[i]] = true;
		json_object_del(config, key->name);
	}
	without = json_array();
	for (enum behaviour b = 0; b < BEHAVIOURS; b++)
		if (is_lacking[b] && behaviour_table[b].release <= level)
			json_array_append_new(without, json_string(behaviour_table[b].name));
	json_object_set_new(config, "behaviour", json_integer(level));
	if (json_array_size(without))
		json_object_set(config, "without", without);
	json_decref(without);
	return 0;
}

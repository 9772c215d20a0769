/*
 * An account is the JSON object in which a task (task.h) reports its results to the command. These are its keys and
 * accessors. An absent member reads as 0, false, "" or NULL.
 */
#ifndef FLAKY_ACCOUNT_H
#define FLAKY_ACCOUNT_H

#include "base/parse/json_get.h"
#include "search/flaky/stored.h"

/* Keys have their own type, so that a misspelt key does not compile. */
struct account_key {
	const char *name;
};

#define ACCOUNT_KEY(name) ((struct account_key){name})

/* Keys in the account of any task. */
#define ACCOUNT_ERROR ACCOUNT_KEY("error")
#define ACCOUNT_DOUBTS ACCOUNT_KEY("doubts") /* of tally_doubts_json() */
#define ACCOUNT_EXCUSED_RUNS ACCOUNT_KEY("excused_runs")

/* Keys that describe one run of a test; see likely_reason.h. */
#define ACCOUNT_WARNINGS ACCOUNT_KEY("warnings")
#define ACCOUNT_HINTS ACCOUNT_KEY("hints")
#define ACCOUNT_LIKELY ACCOUNT_KEY("likely")
#define ACCOUNT_NEEDS_HOST ACCOUNT_KEY("needs_host")

/* Keys in the account of a suite run. */
#define ACCOUNT_TESTS ACCOUNT_KEY("tests")
#define ACCOUNT_OUTSIDE ACCOUNT_KEY("outside")
#define ACCOUNT_END ACCOUNT_KEY("end")
#define ACCOUNT_WAITED_MS ACCOUNT_KEY("waited_ms")
#define ACCOUNT_CLEAN ACCOUNT_KEY("clean")
#define ACCOUNT_IN_TEST ACCOUNT_KEY("in_test")
#define ACCOUNT_IN_SETUP ACCOUNT_KEY("in_setup")
#define ACCOUNT_LATER_DATE ACCOUNT_KEY("later_date")
#define ACCOUNT_ODD_CLOCK ACCOUNT_KEY("odd_clock")
#define ACCOUNT_EPOCH_S ACCOUNT_KEY("epoch_s")
#define ACCOUNT_VIRTUAL_NS ACCOUNT_KEY("virtual_ns")
#define ACCOUNT_MS ACCOUNT_KEY("ms")
#define ACCOUNT_FOLLOWERS ACCOUNT_KEY("followers")
#define ACCOUNT_MAY_SHARE ACCOUNT_KEY("may_share")
#define ACCOUNT_ENDS_SHARING ACCOUNT_KEY("ends_sharing")
#define ACCOUNT_NEVER_ASKED ACCOUNT_KEY("never_asked")

/* Keys of one test in a suite run's ACCOUNT_TESTS. */
#define ACCOUNT_POSITION ACCOUNT_KEY("position")
#define ACCOUNT_SUBTEST ACCOUNT_KEY("subtest")
#define ACCOUNT_STATE ACCOUNT_KEY("state")
#define ACCOUNT_FIND ACCOUNT_KEY("find")
#define ACCOUNT_EXCUSED ACCOUNT_KEY("excused")
#define ACCOUNT_OVERLAPPED ACCOUNT_KEY("overlapped")
#define ACCOUNT_HAS_THREADS ACCOUNT_KEY("has_threads")
#define ACCOUNT_HAS_TIMERS ACCOUNT_KEY("has_timers")
#define ACCOUNT_ACTIVITIES ACCOUNT_KEY("activities")
#define ACCOUNT_TURNS ACCOUNT_KEY("turns")

/* Keys in the account of an isolation. */
#define ACCOUNT_CONFIRMED ACCOUNT_KEY("confirmed")
#define ACCOUNT_PASSES ACCOUNT_KEY("passes")
#define ACCOUNT_PASSED_ALONE ACCOUNT_KEY("passed_alone")
#define ACCOUNT_FAILED_ALONE ACCOUNT_KEY("failed_alone")
#define ACCOUNT_DISMISSED ACCOUNT_KEY("dismissed")
#define ACCOUNT_UNISOLATED ACCOUNT_KEY("unisolated")
#define ACCOUNT_CUT ACCOUNT_KEY("cut")
#define ACCOUNT_ANSWERS ACCOUNT_KEY("answers")

/* Keys in the account of a hunt. */
#define ACCOUNT_COSTLY_RUNS ACCOUNT_KEY("costly_runs")
#define ACCOUNT_FAILED ACCOUNT_KEY("failed")
#define ACCOUNT_FINDS ACCOUNT_KEY("finds")
#define ACCOUNT_HAS_CONFLICTS ACCOUNT_KEY("has_conflicts")
#define ACCOUNT_LAST_NEW_RUN ACCOUNT_KEY("last_new_run")
#define ACCOUNT_MATCHED ACCOUNT_KEY("matched")
#define ACCOUNT_NO_TEST ACCOUNT_KEY("no_test")
#define ACCOUNT_OPENING_MS ACCOUNT_KEY("opening_ms")
#define ACCOUNT_OTHER_SEEDS ACCOUNT_KEY("other_seeds")
#define ACCOUNT_OTHER_SEED_PASSED ACCOUNT_KEY("other_seed_passed")
#define ACCOUNT_PASSED ACCOUNT_KEY("passed")
#define ACCOUNT_RUNS ACCOUNT_KEY("runs")
#define ACCOUNT_SEARCH_MS ACCOUNT_KEY("search_ms")
#define ACCOUNT_SKIPPED ACCOUNT_KEY("skipped")
#define ACCOUNT_STALLED_RUNS ACCOUNT_KEY("stalled_runs")
#define ACCOUNT_SWITCHED_RUNS ACCOUNT_KEY("switched_runs")
#define ACCOUNT_STUCK_ON_ONE_CPU ACCOUNT_KEY("stuck_on_one_cpu")
#define ACCOUNT_UNDECIDED ACCOUNT_KEY("undecided")
#define ACCOUNT_UNREPORTED ACCOUNT_KEY("unreported")
#define ACCOUNT_WALK ACCOUNT_KEY("walk")

/* The key of a line in a task's news file (failed/sighting.h). The line also has a position and a find. */
#define ACCOUNT_SIGHTING ACCOUNT_KEY("sighting")

static inline json_t *account_get(const json_t *j, struct account_key key)
{
	return json_object_get(j, key.name);
}

static inline uint64_t account_number(const json_t *j, struct account_key key)
{
	return (uint64_t)json_count_at(j, key.name);
}

static inline bool account_flag(const json_t *j, struct account_key key)
{
	return json_flag_at(j, key.name);
}

static inline const char *account_text(const json_t *j, struct account_key key)
{
	return json_text_at(j, key.name);
}

/* Sets a member of a task's JSON result, and takes over the reference to `value`. */
static inline void account_set(json_t *j, struct account_key key, json_t *value)
{
	json_object_set_new(j, key.name, value);
}

static inline void account_set_number(json_t *j, struct account_key key, uint64_t value)
{
	stored_set_number(j, key.name, value);
}

static inline void account_set_if(json_t *j, struct account_key key, bool holds)
{
	stored_set_if(j, key.name, holds);
}

static inline void account_set_text(json_t *j, struct account_key key, const struct buf *text)
{
	stored_set_text(j, key.name, text);
}

#endif

/*
 * Measures the parts of a hunt (search/hunt/budget.h), in simrun-debug. SIMRUN_DEBUG_WITHOUT=PART,... gives those parts
 * no run. With SIMRUN_DEBUG_PARTS=FILE, each run of the search appends a line of JSON with its part, result and cost.
 * The watchpoints among the schedules count as a part with the name jit.
 */
#include "base/mem.h"
#include "engine/trial/tally.h"
#include "run/result.h"
#include "search/hunt/search.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const names[PARTS] = {
	[PART_CHAINS] = "chains",       [PART_EPISODES] = "episodes", [PART_MILD] = "mild",
	[PART_EXTENSION] = "extension", [PART_STORAGE] = "storage",   [PART_MESSAGES] = "messages",
	[PART_SCHEDULES] = "schedules", [PART_TOUR] = "tour",         [PART_REPLIES] = "replies",
	[PART_STALLS] = "stalls",       [PART_TICKS] = "ticks",       [PART_DATES] = "dates",
	[PART_WALK] = "walk",
};

/* The linker's --wrap puts these between the functions and their callers. */
int real_hunt_run(struct hunt_options *o) __asm__("__real_hunt_run");
int masked_hunt_run(struct hunt_options *o) __asm__("__wrap_hunt_run");
size_t real_search_learn(struct search *s, struct recipe *t, const struct run_result *res, const struct plan *applied,
			 bool first_of_group) __asm__("__real_search_learn");
size_t logged_search_learn(struct search *s, struct recipe *t, const struct run_result *res, const struct plan *applied,
			   bool first_of_group) __asm__("__wrap_search_learn");

static bool is_name(const char *name, const char *word, size_t length)
{
	return strlen(name) == length && !strncmp(name, word, length);
}

static bool add_to_mask(struct hunt_mask *mask, const char *word, size_t length)
{
	for (enum part part = 0; part < PARTS; part++)
		if (is_name(names[part], word, length)) {
			mask->parts |= 1U << part;
			return true;
		}
	if (!is_name(jit_strategy.name, word, length))
		return false;
	mask->strategy = &jit_strategy;
	return true;
}

int masked_hunt_run(struct hunt_options *o)
{
	for (const char *list = getenv("SIMRUN_DEBUG_WITHOUT"); list && *list; list += *list == ',') {
		const size_t length = strcspn(list, ",");

		if (!add_to_mask(&o->without, list, length)) {
			fprintf(stderr, "simrun: SIMRUN_DEBUG_WITHOUT: unknown part '%.*s'\n", (int)length, list);
			return STATUS_HARNESS;
		}
		list += length;
	}
	return real_hunt_run(o);
}

static const char *part_of(const struct search *s, const struct recipe *t)
{
	if (!search_profile(s))
		return "first";
	if (!t->chosen_by)
		return t->start.renews ? "loading" : "corpus";
	return t->chosen_by == &jit_strategy ? jit_strategy.name : names[t->ticket.part];
}

static void log_run(const char *path, const char *part, const struct recipe *t, const struct run_result *res,
		    const struct plan *applied)
{
	FILE *log = fopen(path, "ae");
	json_int_t faults = 0;
	json_t *line;

	ENSURE(log);
	plan_each(entry, applied)
		faults += fault_spec_is_fault(&entry->spec) ? (json_int_t)entry->outcome.applied : 0;
	line = json_pack("{s:I, s:s, s:s, s:b, s:I, s:I, s:I}", "run", (json_int_t)t->number, "part", part, "class",
			 verdict_class_name(res->cls), "failed", outcome_of(res) == OUTCOME_FAILED, "faults", faults,
			 "syscalls", (json_int_t)recipe_own_calls(t, res), "cpu_us",
			 (json_int_t)res->supervisor_us + (json_int_t)res->checker_us + (json_int_t)res->guests_us);
	json_dumpf(line, log, JSON_COMPACT);
	fputc('\n', log);
	ENSURE(fclose(log) == 0);
	json_decref(line);
}

size_t logged_search_learn(struct search *s, struct recipe *t, const struct run_result *res, const struct plan *applied,
			   bool first_of_group)
{
	if (getenv("SIMRUN_DEBUG_PARTS"))
		log_run(getenv("SIMRUN_DEBUG_PARTS"), part_of(s, t), t, res, applied);
	return real_search_learn(s, t, res, applied, first_of_group);
}

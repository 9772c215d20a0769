/*
 * Measures the parts of a hunt (search/hunt/budget.h), in simrun-debug. SIMRUN_DEBUG_WITHOUT=PART,... gives those parts
 * no run. With SIMRUN_DEBUG_PARTS=FILE, each run of the search appends a line of JSON with its part, result and cost.
 */
#include "base/mem.h"
#include "engine/trial/tally.h"
#include "run/result.h"
#include "search/hunt/search.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *const names[PARTS] = {
	[PART_EPISODES] = "episodes", [PART_SERIES] = "series",     [PART_OUTAGE] = "outage",
	[PART_MILD] = "mild",         [PART_PEERS] = "peers",       [PART_EXTENSION] = "extension",
	[PART_STORAGE] = "storage",   [PART_MESSAGES] = "messages", [PART_NAMED] = "named",
	[PART_SEEDS] = "seeds",       [PART_THREADS] = "threads",   [PART_WATCHES] = "watches",
	[PART_OPENING] = "opening",   [PART_TOUR] = "tour",         [PART_STALLS] = "stalls",
	[PART_REPLIES] = "replies",   [PART_TICKS] = "ticks",       [PART_DATES] = "dates",
	[PART_LOADING] = "loading",
};

/* The linker's --wrap puts these between the functions and their callers. */
int real_hunt_run(struct hunt_options *o) __asm__("__real_hunt_run");
int masked_hunt_run(struct hunt_options *o) __asm__("__wrap_hunt_run");
size_t real_search_learn(struct search *s, struct recipe *t, const struct run_result *res, const struct plan *applied,
			 bool first_of_group) __asm__("__real_search_learn");
size_t logged_search_learn(struct search *s, struct recipe *t, const struct run_result *res, const struct plan *applied,
			   bool first_of_group) __asm__("__wrap_search_learn");

/* PARTS if there is none. */
static enum part part_named(const char *name, size_t length)
{
	enum part part = 0;

	while (part < PARTS && (strlen(names[part]) != length || strncmp(names[part], name, length) != 0))
		part++;
	return part;
}

int masked_hunt_run(struct hunt_options *o)
{
	for (const char *list = getenv("SIMRUN_DEBUG_WITHOUT"); list && *list; list += *list == ',') {
		const size_t length = strcspn(list, ",");
		const enum part part = part_named(list, length);

		if (part == PARTS) {
			fprintf(stderr, "simrun: SIMRUN_DEBUG_WITHOUT: unknown part '%.*s'\n", (int)length, list);
			return STATUS_HARNESS;
		}
		o->without_parts |= 1U << part;
		list += length;
	}
	return real_hunt_run(o);
}

static const char *part_of(const struct search *s, const struct recipe *t)
{
	if (!search_profile(s))
		return "first";
	return t->chosen_by || t->ticket.part == PART_LOADING ? names[t->ticket.part] : "corpus";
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

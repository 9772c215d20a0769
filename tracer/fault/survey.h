/*
 * Lists the crash points of a run in run_result.survey (run/crash_points.h). A point is a moment at which a power loss
 * leaves something else than at the one before: just before a syscall of a node that changes or syncs files (the set
 * %disk), and once more when the node has reported something that may still be lost. With SURVEY_ALL, each syscall after
 * a store to a mapped file is one too.
 */
#ifndef TRACER_SURVEY_H
#define TRACER_SURVEY_H

#include "fsfaults/selector.h"
#include "tracer/core/call.h"
#include "tracer/fault/call_place.h"

struct node;
struct run_config;

/* A summary of the newest operations of a node that are not durable. */
struct pending {
	uint64_t set; /* of the sorts of operation, each with the pattern of its file */
	unsigned actions, count;
	unsigned of_action[DISK_ACTIONS]; /* the count for each enum disk_action */
	bool newest_spans_pages;          /* the newest is a write to several pages */
	char newest[NAME_PATTERN_MAX];
	bool predates_crash; /* one is older than the node's last crash, or there are too many to tell */
};

/* The run must have the disk model. */
struct pending survey_pending(const struct sim *s, const struct node *n);
/* A target makes a syscall while faults can start. `stores`: it has mapped a file so that stores change it. */
void survey_call(struct call *c, bool stores);
void survey_line(struct sim *s, const struct node *n, const char *line);
/* The run is over: adds the points for changes that no such syscall has followed. */
void survey_end(struct sim *s);
/* Whether a branch from the present state can list what `cfg` asks for. */
bool survey_can_replan(const struct sim *s, const struct run_config *cfg);
/* In a branch: forgets the list of the run that took the snapshot. */
void survey_replan(struct sim *s);

#endif

/*
 * Names a syscall by a trigger that a plan can hold: call=, path= or peer=, and since=. A count with when= would be as
 * exact, but every change earlier in the run would shift it, and shrinking makes such changes.
 */
#ifndef TRACER_FAULT_CALL_PLACE_H
#define TRACER_FAULT_CALL_PLACE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct call;
struct call_sort;

enum { NAME_PATTERN_MAX = 64 };

/* When each node last made each sort of syscall. It must see all syscalls with the numbers that are to be named. */
struct call_history {
	int64_t from_ns; /* it has none before this time, which counts from the start of the run */
	struct call_sort *v;
	size_t n;
	bool is_full;
};

struct call_place {
	char pattern[NAME_PATTERN_MAX]; /* for path=; empty if the syscall has no path */
	const char *peer;               /* or NULL */
	int64_t since_ns;               /* halfway back to the last syscall that the trigger would match too */
	bool is_first_now;              /* no such syscall has had the present time */
};

/* Adds the syscall to the history, and fills *out. */
void call_place_note(struct call_history *h, struct call *c, struct call_place *out);
/* A pattern for path= that matches the file's name with any numbers in it. */
void name_pattern(char out[NAME_PATTERN_MAX], const char *path);
/* Whether a syscall of the set %disk changes a file or syncs one. Others only read, or write to a pipe or a socket. */
bool call_changes_files(struct call *c);

#endif

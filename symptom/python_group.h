/* The exceptions inside a Python ExceptionGroup, such as those of the tasks of an asyncio.TaskGroup. */
#ifndef SYMPTOM_PYTHON_GROUP_H
#define SYMPTOM_PYTHON_GROUP_H

#include "symptom/printed.h"
#include "symptom/symptom.h"

/* Returns whether line `at` begins the traceback of a group. */
bool python_group_begins(const struct printed *p, size_t at);
/*
 * Finds the next exception in a group, at any depth, that is no group itself. *at starts at the group's first line, and
 * moves on. *member gets that exception's lines as Python would print it alone; they point into *p, and the caller
 * releases them with printed_clear(). Returns false at the end of the group.
 */
bool python_group_next(const struct printed *p, size_t *at, struct printed *member);
/* Reads the last exception of a member's chain into *s. One that was never raised leaves the frame unchanged. */
void python_member_read(const struct printed *member, struct symptom *s);
/*
 * Replaces the message and the frame in *s, which are those of the group at line `at`, by those of the member that says
 * most about a bug. The group's own line is the same for every failure of its tasks.
 */
void python_group_read(const struct printed *p, size_t at, struct symptom *s);

#endif

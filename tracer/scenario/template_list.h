/* Finds the test templates in a directory, and their commands (docs/reference/sdk.md). */
#ifndef TRACER_WORKLOAD_TEMPLATE_LIST_H
#define TRACER_WORKLOAD_TEMPLATE_LIST_H

#include "base/err.h"
#include "run/config/node/test_command.h"

#include <stddef.h>

struct sim;

struct test_command {
	enum command_kind kind;
	const char *node; /* that has it; NULL: the driver */
	char *path;
	const char *name; /* the last component of `path` */
};

struct test_template {
	char *dir;
	struct test_command *command; /* sorted by node, then by name */
	size_t n;
	unsigned kinds; /* that it has */
};

struct template_list {
	struct test_template *template; /* sorted by their first node, then by name */
	size_t n;
};

/*
 * Adds the commands of one node; templates with the same path are joined. `dir` is an absolute path below `root` (NULL:
 * the sandbox's root). It is a template if it has commands; otherwise its subdirectories are. The list and `node` last
 * as long as the run.
 */
int template_list_add(struct template_list *list, struct sim *s, const char *node, const char *root, const char *dir,
		      struct err *e);
/* Returns 0 if there is at least one template and each can run, or -1 with *e. */
int template_list_check(const struct template_list *list, const char *dir, struct err *e);

#endif

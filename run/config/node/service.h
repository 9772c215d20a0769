/* The members of a program in simrun.json that a Compose service has too (docs/reference/services.md). */
#ifndef CONFIG_NODE_SERVICE_H
#define CONFIG_NODE_SERVICE_H

#include "run/config/node/settings.h"

#include <jansson.h>

/* A member that is zero or empty was not given. */
struct health_check {
	bool wanted;
	struct strvec test;
	int64_t interval_ns, timeout_ns, start_period_ns, start_interval_ns, retries;
};

enum start_condition { CONDITION_STARTED, CONDITION_HEALTHY, CONDITION_COMPLETED };

struct dependency {
	char *node;
	enum start_condition condition;
	bool is_optional; /* the program also starts if the node fails to meet the condition */
};

/* A command that runs in a node after its first start. NULL: as the node's program. */
struct start_hook {
	struct strvec argv, env;
	char *user, *cwd;
};

struct service {
	struct node_settings settings;
	struct health_check health;
	struct dependency *depends_on;
	size_t ndependencies;
	struct start_hook *post_start;
	size_t nhooks;
	struct strvec groups;       /* beside those of its user */
	struct strvec unset_env;    /* names of its image's variables that it does not get */
	struct strvec capabilities; /* beside Docker's default set */
	char *network_of;           /* the program whose machine it shares; NULL: none */
	unsigned line;              /* of "depends_on" in the file */
};

struct parser;
struct program;
struct scenario;

/* True if the script and the workloads start only when all nodes are ready. NULL is allowed. */
bool scenario_awaits_nodes(const struct scenario *sc);
/*
 * Returns whether the named node may fail: at least one program depends on it, and none of those requires it. `sc` may
 * be NULL.
 */
bool scenario_node_is_optional(const struct scenario *sc, const char *name);

/* For the parser of programs. `numbered` returns a heap copy of a text, with the number of a replica in it. */
void service_copy(struct service *to, const struct service *from, char *(*numbered)(const char *text, unsigned number),
		  unsigned number);
/* Checks the program that was read last. */
int service_check(struct parser *p, const struct program *program);
/* Checks the dependencies, when all programs have been read. */
int services_check(struct parser *p);
/* Adds the members to a program's object. */
void service_to_json(const struct service *s, json_t *program);
void service_clear(struct service *s);

#endif

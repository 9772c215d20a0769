/*
 * The table of run_config's members. The defaults, the options that set one member, run.json, pin files, the reproduce
 * command, the family key and the request for a branch all follow from it. CONTRIBUTING.md says how to add a row.
 */
#ifndef RUN_CONFIG_TABLE_H
#define RUN_CONFIG_TABLE_H

#include "run/option.h"
#include "run/run.h"

#include <jansson.h>

enum row_flags {
	ROW_REQUIRED = 1 << 0,   /* every run.json has it. Otherwise it is left out if its value is `absent` */
	ROW_BRANCH = 1 << 1,     /* a branch may change it, so it is not in the family key */
	ROW_UNRECORDED = 1 << 2, /* it cannot change a run, and is not in run.json */
	ROW_LOCAL = 1 << 3,      /* it describes the machine or follows from others, and is not in pin files */
	ROW_BEHAVIOUR = 1 << 4,  /* it selects rows of behaviours.def */
	/* As ROW_BRANCH, in a run with loading_epoch_s (run/after_loading.h). */
	ROW_AFTER_LOADING = 1 << 5,
};

/* Where config_from_json() puts the values that run_config only points to. */
struct config_storage {
	struct fault_config *faults;
	struct scenario *scenario;
	struct sites *sites;
};

struct config_row {
	const char *key; /* in "config" of run.json, and in the request for a branch */
	unsigned flags;
	int64_t initial; /* of a new run */
	int64_t absent;  /* of a stored run without the key: the behaviour from before the key existed */
	struct {
		uint64_t min, max;
	} stored; /* the range in run.json, if it is wider than the option's */
	/* The member and its type. With a name, also the option that sets it; other options are in cli/run_options.c.
	 */
	struct option option;
	/* These replace the typed conversions. `write` returns NULL to leave the key out; `read` then gets NULL. */
	json_t *(*write)(const struct run_config *cfg);
	int (*read)(struct run_config *cfg, json_t *value, const struct config_storage *to, struct err *e);
};

/* In the order of run.json. The last row has no key. */
extern const struct config_row config_table[];

/* For each member of run_config, at its offset: whether the command line has set it. */
typedef bool config_given[sizeof(struct run_config)];

/* The configuration of a new run without options. */
struct run_config config_default(void);
/* The row with this key, or NULL. */
const struct config_row *config_row_find(const char *key);

/* Copies or compares the member of one row. A pointer counts by its address. */
void config_copy(const struct config_row *row, struct run_config *to, const struct run_config *from);
bool config_differs(const struct config_row *row, const struct run_config *a, const struct run_config *b);
/* Gives a stored run the behaviours of a new one. */
void config_renew_behaviours(struct run_config *cfg);

/* "config" of run.json. */
json_t *config_json(const struct run_config *cfg);
/*
 * The reverse. It keeps the members that `given`, which may be NULL, marks. *cfg then points into `j` and `to`. Returns
 * 0, or -1 with *e.
 */
int config_from_json(struct run_config *cfg, json_t *j, const bool *given, const struct config_storage *to,
		     struct err *e);

/* The same two functions for the members that a branch may change. */
json_t *config_branch_json(const struct run_config *cfg);
int config_from_branch_json(struct run_config *cfg, json_t *j, const struct config_storage *to, struct err *e);
/* Sets those members to zero. */
void config_clear_branch_members(struct run_config *cfg);

#endif

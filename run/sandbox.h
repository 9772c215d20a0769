/*
 * Which sandbox this command's runs get. That belongs to the machine, and not to a run: all runs of a command get the
 * same one, whatever their pins or run directories say.
 */
#ifndef RUN_SANDBOX_H
#define RUN_SANDBOX_H

#include "run/run.h"

#define SANDBOX_WORDS "auto|namespaces|plain"
#define SANDBOX_HELP "plain needs no namespaces or mounts; default auto: plain if\nthe host refuses those"
#define SANDBOX_VARIABLE "SIMRUN_SANDBOX"
#define SCRATCH_PREFIX ".simrun-scratch-"

/* What only the tracer can find out. Without it, "auto" means namespaces. */
struct sandbox_probes {
	bool (*refuses_namespaces)(void);
	enum address_layout (*best_layout)(void); /* for the plain sandbox */
};

void sandbox_use_probes(const struct sandbox_probes *probes);
/* The setter of -sandbox. */
int sandbox_option(void *unused, const char *value, struct err *e);
/* Fails if SANDBOX_VARIABLE, which is the option's default, has no valid value. */
int sandbox_check_variable(struct err *e);

enum sandbox_kind sandbox_in_use(void);
/* True if that is the plain one, and the user has not asked for it. */
bool sandbox_is_fallback(void);
/* The recorded layout if this machine can give it, or else the nearest. */
enum address_layout sandbox_layout_for(enum address_layout recorded);
void sandbox_adapt(struct run_config *cfg);

/* True for the name of a directory that holds the files of a plain sandbox. No guest sees those. */
bool is_scratch_name(const char *name);

#endif

/* The options of the commands that make runs. `command` is one of the FOR_ flags of run/option.h. */
#ifndef TRACER_RUN_OPTIONS_H
#define TRACER_RUN_OPTIONS_H

#include "base/err.h"
#include "cli/options.h"
#include "trial/settings.h"

enum { JOBS_MAX = 1024 };

/*
 * The options of a command, which the caller frees: `own`, which may be NULL, and those of all commands. It refuses those
 * that the command does not honour. A row of `own` that stores no value only replaces the help, or the reason for the
 * refusal. The table stores into a struct run_options, or into a struct that begins with one.
 */
struct option *run_option_table(unsigned command, const struct option *own);

/* Parses options and program; completes o->cfg and o->env. 0, -1 with *e (bad command line), or OPTIONS_HELP. */
int run_options_parse(struct run_options *o, unsigned command, int argc, char **argv, struct err *e);

/* The same with a table from run_option_table(). */
int run_options_parse_with(const struct option *table, struct run_options *o, int argc, char **argv, struct err *e);

/* The setters in scenario_options.c, which read simrun.json or override its members. */
int set_config(void *to, const char *v, struct err *e);
/* Notes every -compose and -images of a command line, which the first -compose needs together. */
void find_compose_options(struct run_options *o, const struct option *table, int argc, char **argv);
int set_compose(void *to, const char *v, struct err *e);
int set_images(void *to, const char *v, struct err *e);
int set_model(void *to, const char *v, struct err *e);
int set_templates(void *to, const char *v, struct err *e);
int set_grace(void *to, const char *v, struct err *e);
int set_inconclusive_exit(void *to, const char *v, struct err *e);

/*
 * Adds the faults of -fault again if the word `none` has emptied the list of specific faults. That word takes back the
 * faults of a configuration file, but never those of the command line. Returns 0, or -1 with *e.
 */
int restore_given_faults(struct run_options *o, struct err *e);

#endif

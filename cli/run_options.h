/* What the command line of `simrun run` says. */
#ifndef TRACER_RUN_OPTIONS_H
#define TRACER_RUN_OPTIONS_H

#include "base/err.h"
#include "cli/options.h"
#include "sweep/settings.h"

extern const struct option run_option_table[];
void run_options_init(struct run_options *o);
void run_options_clear(struct run_options *o);
/* Parses options and program; completes o->cfg and o->env. 0, -1 with *e (bad command line), or OPTIONS_HELP. */
int run_options_parse(struct run_options *o, int argc, char **argv, struct err *e);

/* The same with a table that has further options. Their setters get `o` too. */
int run_options_parse_with(const struct option *table, struct run_options *o, int argc, char **argv, struct err *e);

#endif

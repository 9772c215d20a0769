/* Turns the options of the command into those of a task's runs. */
#ifndef FLAKY_TEST_OPTIONS_H
#define FLAKY_TEST_OPTIONS_H

#include "engine/report/report_run.h"
#include "engine/trial/settings.h"

/* The nodes of -c or -compose become services, for which tests wait. No server gets faults unless the user asks. */
void test_options_use_services(struct run_options *run, struct reporter *r);
/* Makes every node a dependency, and exempts all programs from faults. */
void test_options_exempt_services(struct scenario *sc);
/* Makes the services' paths absolute, so that they start in the current directory whichever directory a test has. */
void test_options_anchor_services(struct scenario *sc);
/* Changes to the tests' directory, and drops what concerns the whole command. Returns 0, or -1 with *e. */
int test_options_enter(struct run_options *run, const char *dir, struct err *e);
/* The environment for a runner's arguments of -env. *options gets all such arguments. The caller clears both. */
struct strvec test_options_env(const struct run_options *run, const struct strvec *of_runner, struct strvec *options);
/* The date of a plain run of cfg->argv. */
int64_t test_options_epoch(const struct run_options *run, const struct run_config *cfg);
/* `argv` must outlive the runs. */
void test_options_set_command(struct run_options *run, const struct strvec *argv, const struct strvec *env);
/* The same, and sets the date. */
void test_options_set_program(struct run_options *run, const struct strvec *argv, const struct strvec *env);

#endif

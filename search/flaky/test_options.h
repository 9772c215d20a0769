/* Turns the options of the command into those of a task's runs. */
#ifndef FLAKY_TEST_OPTIONS_H
#define FLAKY_TEST_OPTIONS_H

#include "report/report_run.h"
#include "trial/settings.h"

/*
 * Turns the nodes of -c or -compose into services, for which tests wait, and warns about those without a health check.
 * No server gets faults unless the user asks for them.
 */
void test_options_use_services(struct run_options *run, struct reporter *r);
/* Makes every node a dependency, and exempts all programs from faults. */
void test_options_exempt_services(struct scenario *sc);
/* Makes the services' paths absolute, so that they start in the current directory whichever directory a test has. */
void test_options_anchor_services(struct scenario *sc);
/*
 * Changes to the tests' directory, and adapts the options to a child process that runs tests. That process has no
 * report files, shard or limit on failures. Returns 0, or -1 with *e.
 */
int test_options_enter(struct run_options *run, const char *dir, struct err *e);
/*
 * Returns the guests' environment, made from the user's -env and the runner's arguments of -env (`of_runner`). Appends
 * all those arguments to *options. The caller clears both.
 */
struct strvec test_options_env(const struct run_options *run, const struct strvec *of_runner, struct strvec *options);
/* Returns the date on which a run of cfg->argv starts if the date is not varied, in seconds since 1970. */
int64_t test_options_epoch(const struct run_options *run, const struct run_config *cfg);
/* Sets the command and the environment of the following runs. `argv` must outlive them. */
void test_options_set_command(struct run_options *run, const struct strvec *argv, const struct strvec *env);
/* Like test_options_set_command(), and also sets the start date for that command. */
void test_options_set_program(struct run_options *run, const struct strvec *argv, const struct strvec *env);

#endif

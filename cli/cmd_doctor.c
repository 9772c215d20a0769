/* simrun doctor: makes a run, tries out one by one what it needs of the machine, and says what to do where it fails. */
#include "arch/sources.h"
#include "cli/cmd.h"
#include "cli/simulator.h"
#include "tracer/doctor/doctor.h"
#include "run/exit_codes.h"
#include "run/sandbox.h"
#include "cli/run_options.h"

#include <stdio.h>

/* The run decides: a check that fails where runs work is not needed on this machine. */
static void print_finding(const struct finding *f, bool runs_work)
{
	bool ok = f->ok || runs_work;

	printf("%-5s%-11s %s%s\n", ok ? "OK" : "FAIL", f->name, f->text, ok && !f->ok ? " (runs still work)" : "");
	if (!ok)
		printf("     %-11s to do: %s\n", "", f->advice);
}

static bool sources_repeat(void)
{
	struct finding sources[SOURCES_MAX];
	bool all = true;

	doctor_try_sources(sources);
	for (unsigned i = 0; i < SOURCES_MAX; i++) {
		print_finding(&sources[i], false);
		all &= sources[i].ok;
	}
	return all;
}

static const struct option table[] = {{"sandbox", SANDBOX_WORDS, 0, SANDBOX_HELP, .set = sandbox_option}, OPTIONS_END};

int cmd_doctor(int argc, char **argv)
{
	struct err e = {0};
	struct finding run;
	int n = options_parse(table, NULL, argc - 1, argv + 1, NULL, &e);

	if (n == OPTIONS_HELP) {
		printf("usage: simrun doctor [-sandbox " SANDBOX_WORDS "]\n"
		       "\n"
		       "Runs a short simulation and tests the host features it needs. Each line says OK, or FAIL and what to do.\n");
		return STATUS_PASS;
	}
	if (n >= 0 && n < argc - 1)
		n = err_set(&e, 0, "unexpected argument '%s'; doctor takes no arguments", argv[1 + n]);
	if (n < 0)
		return usage_error(&e);
	doctor_trial_run(&run);
	for (enum host_check c = 0; c < HOST_CHECKS; c++)
		if (doctor_check_applies(c))
			print_finding(doctor_check(c), run.ok);
	print_finding(&run, run.ok);
	if (!run.ok && sandbox_in_use() != SANDBOX_PLAIN)
		puts("these results are for -sandbox namespaces; simrun doctor -sandbox plain tries the other sandbox");
	if (arch_sources().caveat) {
		run.ok = run.ok && sources_repeat();
		puts(arch_sources().caveat);
	}
	printf(run.ok ? "this machine can run simulations\n" : "this machine cannot run simulations yet\n");
	return run.ok ? STATUS_PASS : STATUS_HARNESS;
}

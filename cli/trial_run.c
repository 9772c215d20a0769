#include "tracer/doctor/doctor.h"

#include "arch/sources.h"
#include "base/mem.h"
#include "cli/run_options.h"
#include "cli/simulator.h"
#include "engine/engine.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* Needs exec, fork, a file and a signal handler, and no program but the shell. */
#define SCRIPT "trap 'exit 0' USR1; (echo ok >/dev/shm/f) && read -r word </dev/shm/f && kill -USR1 $$; exit 1"

/* The remedy that the checks of the host have named for the present simulation, or "". */
static char host_advice[sizeof((struct finding *)NULL)->advice];

static int preflight(struct err *e)
{
	return doctor_preflight_apart(host_advice, sizeof host_advice, e);
}

/* Stores the remedy in host_advice and leaves the message unchanged, because doctor prints the two apart. */
static void keep_advice(char *message, size_t size)
{
	if (!*host_advice)
		snprintf(host_advice, sizeof host_advice, "%s", doctor_advice_for(message) ?: "");
}

/* Marks the finding as failed. If `advice` is "", the finding gets a general one. */
static void set_failure(struct finding *f, const char *message, const char *advice)
{
	static const char general[] =
		"try in another directory; if that fails too, report it with this output and /proc/self/mountinfo";

	f->ok = false;
	snprintf(f->text, sizeof f->text, "a simulation: %.*s", (int)strlen(message), message);
	snprintf(f->advice, sizeof f->advice, "%s", *advice ? advice : general);
}

static enum source_answer next(void *ctx, uint64_t n, struct trial *t)
{
	t->cfg.seed = 1;
	return SOURCE_TRIAL;
}

struct attempt {
	struct finding *finding;
	enum verdict_class expected;
	char last_line[sizeof((struct run_result *)0)->last_line];
};

static void result(void *ctx, struct trial *t)
{
	struct attempt *a = ctx;

	a->finding->ok = true;
	memcpy(a->last_line, t->res.last_line, sizeof a->last_line);
	if (t->res.cls != a->expected)
		set_failure(a->finding, t->res.message, host_advice);
}

static void simulate(char *script, struct attempt *a)
{
	struct finding *f = a->finding;
	char timeout[] = "-timeout", seconds[] = "60", shell[] = "/bin/sh", c[] = "-c";
	char *argv[] = {timeout, seconds, shell, c, script, NULL};
	const struct source source = {.ctx = a, .count = 1, .next = next, .result = result, .aside = true};
	struct simulator simulator = real_simulator;
	struct engine en;
	struct run_options o;
	struct err e = {0};

	*f = (struct finding){.name = "run", .text = "a simulation"};
	if (access(shell, X_OK) < 0) {
		set_failure(f, "/bin/sh is missing", "install a shell; doctor needs one for its run");
		return;
	}
	run_options_init(&o);
	if (run_options_parse(&o, FOR_RUN, (int)ARRAY_LEN(argv) - 1, argv, &e) < 0)
		BUG("the options of doctor's run: %s", e.msg);
	simulator.preflight = preflight;
	simulator.explain = keep_advice;
	*host_advice = 0;
	engine_use(&simulator);
	if (engine_open(&en, &o, REPORT_NONE) == 0)
		engine_run(&en, &source);
	if (engine_take_error(&en, &e))
		set_failure(f, e.msg, host_advice);
	engine_close(&en);
	engine_use(&real_simulator);
	run_options_clear(&o);
	sweep_reraise(en.tally.signal);
}

void doctor_trial_run(struct finding *f)
{
	char script[] = SCRIPT;

	simulate(script, &(struct attempt){.finding = f, .expected = CLASS_PASS});
}

/* The script carries the program, so that no file of the host is written. */
static void write_script(const struct arch_sources *sources, struct buf *script)
{
	buf_adds(script, "cd /dev/shm && printf '");
	for (const unsigned char *byte = sources->program; byte < sources->program_end; byte++)
		buf_addf(script, "\\%o", *byte);
	buf_addf(script, "' >sources && chmod +x sources && exec ./sources %s", sources->argument);
}

void doctor_try_sources(struct finding *f)
{
	const struct arch_sources sources = arch_sources();
	struct finding run;
	struct attempt first = {.finding = &run, .expected = CLASS_EXIT}, second = first;
	char *words = first.last_line, *words_again = second.last_line;
	struct buf script = {0};

	write_script(&sources, &script);
	simulate(script.data, &first);
	if (run.ok)
		simulate(script.data, &second);
	if (run.ok && *words != '=')
		set_failure(&run, words, "");
	for (unsigned i = 0; i < SOURCES_MAX; i++) {
		const char *word = strsep(&words, " "), *again = strsep(&words_again, " ");

		f[i] = run;
		f[i].name = sources.v[i].name;
		if (!run.ok)
			continue;
		f[i].ok = word && again && *word == '=' && !strcmp(word, again);
		snprintf(f[i].text, sizeof f[i].text, "%s: %s", sources.v[i].text,
			 f[i].ok ? "the same in two runs" : "guests see the host's values");
		snprintf(f[i].advice, sizeof f[i].advice,
			 "runs may not repeat here; report it with this output and /proc/cpuinfo");
	}
	buf_clear(&script);
}

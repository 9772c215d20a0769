#include "search/retest/pinned_test.h"

#include "base/mem.h"
#include "base/parse/json_text.h"
#include "base/printable.h"
#include "base/remove_tree.h"
#include "run/after_loading.h"
#include "run/config/hidden.h"
#include "run/host_files/program_search.h"
#include "search/flaky/flaky.h"
#include "search/flaky/origin.h"
#include "search/flaky/test_options.h"
#include "store/migrate/retest.h"
#include "store/pin/recorded_failure.h"
#include "store/rundir/inputs.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define IF_RENAMED "if it was renamed, replace its name everywhere in the pin"

enum {
	SEEDS = 3,        /* tried before a test counts as absent, because it may skip itself at random */
	SHUFFLES = 64,    /* this many shuffles miss one order of three tests in 1 of 100,000 cases */
	FEW_SHUFFLES = 4, /* for a find that was not isolated, whose runs may be long */
	NAMES_SHOWN = 3,
};

/* ---- today's tests ---- */

static int read_origin(struct pinned_test *p, struct err *e)
{
	const struct run_options *o = &p->subject->o;

	if (o->cfg.mirror && o->cfg.mirror->archive)
		return err_set(e, 0,
			       "it is from an archive, and its command would run natively; pin it, and read the pin");
	if (!json_object_get(o->test_origin, "command"))
		json_object_set(o->test_origin, "command", json_object_get(p->subject->rec.header, "argv"));
	if (test_origin_parse(&p->origin, o->test_origin, e) < 0)
		return -1;
	for (size_t i = 0; i < json_array_size(p->origin.command); i++) {
		char *word = json_exact_text(json_array_get(p->origin.command, i));

		if (!word)
			return err_set(e, 0, "invalid test command; expected a list of strings");
		strvec_add(&p->command, word);
		free(word);
	}
	words_add(&p->users_env_options, o->env_options.v);
	return p->command.n ? 0 : err_set(e, 0, "the test command is empty");
}

static int list_tests(struct pinned_test *p, struct err *e)
{
	const struct runner *runner = p->origin.unit ? runner_for(p->command.v) : &any_runner;
	char *program = find_program(p->command.v[0], p->origin.unit ? environ : p->subject->o.env.v), *scratch;
	const bool exists = program || !strcmp(p->command.v[0], "simrun");
	int rc;

	free(program);
	if (!exists)
		return err_set(e, 0, "cannot find %s; build or install it first", p->command.v[0]);
	if (p->origin.unit && runner == &any_runner)
		return err_set(e, 0, "%s starts no known test runner here; install that first", p->command.v[0]);
	scratch = flaky_make_scratch(e);
	if (!scratch)
		return -1;
	p->listing = (struct listing){.command = p->command.v, .scratch = scratch};
	signal(SIGCHLD, SIG_DFL); /* or wait(2) would not report the ends of children */
	rc = hide_path(&p->subject->o.hidden, RUNDIR_PARENT, e) ? runner_list(runner, &p->listing, e) : -1;
	listing_finish(&p->listing);
	remove_tree_at(AT_FDCWD, scratch);
	p->listing.scratch = NULL;
	free(scratch);
	return rc;
}

static const struct listed_test *test_named(const struct test_unit *unit, const char *id)
{
	for (size_t i = 0; i < unit->n; i++)
		if (!strcmp(unit->tests[i]->id, id))
			return unit->tests[i];
	return NULL;
}

static size_t length_without_number(const char *name)
{
	const char *number = strstr(name, " #");

	return number ? (size_t)(number - name) : strlen(name);
}

/*
 * Returns whether `unit`, one of today's sets of tests that share a process (such as a Go package), is the one with the
 * pinned name. It ignores a " #N" suffix, because the listing numbers equal names in no fixed order. An absolute name,
 * which a unit outside the command's directory has, matches the unit in `run_directory`.
 */
static bool is_pinned_unit(const struct test_unit *unit, const char *name, const char *run_directory)
{
	const size_t n = length_without_number(name);
	char *dir;
	bool same;

	if (*name != '/')
		return n == length_without_number(unit->name) && !strncmp(name, unit->name, n);
	dir = realpath(*unit->dir ? unit->dir : ".", NULL);
	same = dir && run_directory && !strcmp(dir, run_directory);
	free(dir);
	return same;
}

static int find_unit(struct pinned_test *p, const char *run_directory, struct err *e)
{
	const struct test_origin *origin = &p->origin;

	for (size_t i = 0; !p->victim && i < p->listing.nunits; i++) {
		const struct test_unit *unit = p->listing.units[i];

		if (origin->unit && !is_pinned_unit(unit, origin->unit, run_directory))
			continue;
		p->unit = unit;
		p->victim = !origin->unit ? unit->tests[0] : origin->test ? test_named(unit, origin->test) : NULL;
	}
	if (p->unit && (p->victim || !origin->test))
		return 0;
	err_set(e, 0, "%s no longer lists %s; " IF_RENAMED, p->listing.runner->name, origin->test ?: origin->unit);
	return -1;
}

static int add_named(struct pinned_test *p, const json_t *ids, struct test_list *to, struct err *e)
{
	struct buf gap = {0};
	size_t missing = 0;

	for (size_t i = 0; i < json_array_size(ids); i++) {
		const char *id = json_string_value(json_array_get(ids, i));
		const struct listed_test *test = test_named(p->unit, id);

		if (test)
			test_list_add(to, test);
		else if (p->origin.isolated)
			return err_set(e, 0, "%s no longer lists %s, which the failure needs; " IF_RENAMED,
				       p->listing.runner->name, id);
		if (!test && missing++ < NAMES_SHOWN) {
			buf_adds(&gap, gap.len ? " and " : "ran without ");
			printable_add(&gap, id, strlen(id));
		}
	}
	if (missing > NAMES_SHOWN)
		buf_addf(&gap, " and %zu more", missing - NAMES_SHOWN);
	if (missing) {
		buf_addf(&gap, ", which %s no longer lists; replace old names in the pin", p->listing.runner->name);
		gap_add(&p->gaps, GAP_PINNED_TEST, gap.data);
	}
	buf_clear(&gap);
	return 0;
}

static int select_tests(struct pinned_test *p, struct err *e)
{
	const struct test_origin *origin = &p->origin;

	if (add_named(p, origin->after, &p->after, e) < 0)
		return -1;
	for (size_t i = 0; i < p->after.n; i++)
		test_list_add(&p->selected, p->after.v[i]);
	if (p->victim && !test_origin_lists(origin->with, p->victim->id))
		test_list_add(&p->selected,
			      origin->only_subtest ? unit_subtest(p->victim, origin->subtest) : p->victim);
	if (add_named(p, origin->with, &p->selected, e) < 0)
		return -1;
	return p->selected.n ? 0 : err_set(e, 0, "none of its tests exists any more");
}

/* Prints the errors of the listing. Returns whether it has any. */
static bool print_listing_errors(const struct listing *l)
{
	FILE *out = printable_stream(stderr);
	bool any = l->output.len;

	if (any)
		fprintf(out, "%s%s", l->output.data, l->output.data[l->output.len - 1] == '\n' ? "" : "\n");
	for (size_t i = 0; i < l->n; i++) {
		if (l->v[i]->problem)
			fprintf(out, "%s: %s\n", l->v[i]->name, l->v[i]->problem);
		any |= l->v[i]->problem != NULL;
	}
	fclose(out);
	return any;
}

/*
 * Builds and lists today's tests, selects the pinned ones, and changes to their directory. Returns 0, or -1 with *e. A
 * failed build is an error even if the tests are listed, because they may use old code.
 */
static int find_tests(struct pinned_test *p, const char *run_directory, struct err *e)
{
	const struct listing *l = &p->listing;
	struct err missing = {0};

	if (chdir(p->origin.directory) < 0)
		return err_set(e, errno, "cannot enter %s", p->origin.directory);
	if (list_tests(p, e) < 0)
		return -1;
	if ((l->runner->builds && l->output.len) || find_unit(p, run_directory, &missing) < 0 ||
	    select_tests(p, &missing) < 0)
		return print_listing_errors(l)
			       ? err_set(e, 0, "%s could not build or list the tests; its output is above",
					 l->runner->name)
			       : err_set(e, 0, "%s", missing.msg);
	return *p->unit->dir && chdir(p->unit->dir) < 0 ? err_set(e, errno, "cannot enter %s", p->unit->dir) : 0;
}

/* ---- commands ---- */

/*
 * Returns the command that runs the selected tests with this shuffle seed. If the tests are unchanged, it equals the
 * find's command, so that the stored seed gives the same schedule.
 */
static struct unit_command command_of_unit(const struct pinned_test *p, uint32_t shuffle)
{
	const struct test_unit *unit = p->unit;
	bool all = !p->origin.hunted && !p->origin.only_subtest && p->selected.n == unit->n;

	if (all && unit->flags & UNIT_ORDERS)
		all = !memcmp(p->selected.v, unit->tests, unit->n * sizeof(void *));
	all |= p->origin.unfiltered;
	return unit_command(unit, &(struct selection){.tests = all ? NULL : p->selected.v,
						      .n = all ? 0 : p->selected.n,
						      .shuffle = shuffle,
						      .serial = p->origin.serial,
						      .asks = begins_after_loading(&p->subject->o.cfg),
						      .unfiltered = p->origin.unfiltered});
}

static void set_command(struct pinned_test *p, const struct strvec *argv, const struct strvec *env)
{
	struct run_options *o = &p->subject->o;

	strvec_clear(&p->argv);
	words_add(&p->argv, argv->v);
	strvec_clear(&o->env_options);
	words_add(&o->env_options, p->users_env_options.v);
	test_options_set_command(o, &p->argv, env);
	origin_set_variables(o, env);
}

static void use_unit(struct pinned_test *p, uint32_t shuffle)
{
	struct unit_command command = command_of_unit(p, shuffle);

	set_command(p, &command.argv, &command.env);
	buf_clear(&p->order);
	p->order = command.order;
	command.order = (struct buf){0};
	p->subject->o.cfg.test_order = p->order.data;
	unit_command_clear(&command);
}

int pinned_test_prepare(struct pinned_test *p, struct subject *s, const char *name, struct err *e)
{
	char *run_directory;
	int rc;

	*p = (struct pinned_test){.subject = s, .name = name, .of_flaky = s->o.test_origin || s->o.cfg.test};
	if (s->o.test_origin && read_origin(p, e) < 0) {
		err_wrap(e, "%s", name);
		return STATUS_HARNESS;
	}
	run_directory = getcwd(NULL, 0);
	rc = s->o.test_origin ? find_tests(p, run_directory, e)
			      : migrate_test_without_runner(&s->o.cfg, &s->rec.causes, &p->is_prebuilt, &p->gaps, e);
	free(run_directory);
	if (rc < 0) {
		err_wrap(e, "%s: not tested", name);
		return STATUS_UNKNOWN;
	}
	if (p->unit)
		use_unit(p, (uint32_t)p->origin.shuffle);
	return STATUS_PASS;
}

/* ---- evidence ---- */

/* How much of the pinned selection and order a sample run has shown, from the worst to the best. */
enum showing {
	SHOWS_ABSENCE,     /* a test did not run */
	SHOWS_WRONG_ORDER, /* the victim ran before a polluter */
	SHOWS_OTHER_ORDER, /* the polluters ran in another order among themselves */
	SHOWS_ALL,
};

/* One run that checks which tests execute, and its result. It has the stored clock, and no faults or switches. */
struct sample {
	const struct pinned_test *p;
	uint64_t seed;
	uint32_t shuffle;

	enum showing shows;
	const char *absent; /* with SHOWS_ABSENCE, the id of the test that did not run */
	bool skipped;       /* that test was reported as skipped */
	bool unnamed;       /* the output names no tests */
	bool lacks_others;  /* other tests, which the failure may not need, did not run */
	bool passed;
};

/*
 * Returns whether the test `id` has run and was not skipped. It also stores the id, and whether the test was skipped,
 * in *s for the error message.
 */
static bool require(struct sample *s, const char *id, const struct test_outcome *outcome)
{
	s->absent = id;
	s->skipped = outcome && outcome->state == STATE_SKIPPED;
	return outcome && !s->skipped;
}

/*
 * Returns whether the pinned subtest has run. With an unknown runner it also accepts a longer or shorter name, or an
 * output that names no passing test, because such a runner may name only the tests that fail.
 */
static bool has_subtest(struct sample *s, const struct test_results *results)
{
	const bool is_opaque = s->p->unit->flags & UNIT_OPAQUE;
	const char *id = s->p->origin.subtest;
	const struct test_outcome *similar = NULL;
	bool names_passes = false;

	for (size_t i = 0; i < results->n; i++) {
		const struct test_outcome *outcome = &results->v[i];

		if (!outcome->is_subtest || outcome->listed != s->p->victim)
			continue;
		if (!strcmp(outcome->id, id))
			return require(s, id, outcome);
		if (is_opaque && (test_name_ends_with(outcome->id, id) || test_name_ends_with(id, outcome->id)))
			similar = outcome;
		names_passes |= outcome->state == STATE_PASSED;
	}
	s->unnamed = is_opaque && !similar && !names_passes;
	return s->unnamed || require(s, id, similar);
}

static bool has_tests(struct sample *s, const struct test_results *results)
{
	const struct pinned_test *p = s->p;
	bool any = false;

	for (size_t i = 0; i < p->selected.n; i++) {
		const struct listed_test *test = p->selected.v[i]->parent ?: p->selected.v[i];
		const bool ran_then = !test_origin_lists(p->origin.not_run, test->id);

		if (require(s, test->id, test_results_find(results, test)))
			any = true;
		else if (test == p->victim || (ran_then && p->origin.isolated))
			return false;
		else
			s->lacks_others |= ran_then;
	}
	return any && (!p->origin.subtest || has_subtest(s, results));
}

static enum showing order_of(const struct pinned_test *p, const struct test_results *results)
{
	const struct test_outcome *victim = test_results_find(results, p->victim), *last = NULL;
	enum showing shows = SHOWS_ALL;

	for (size_t i = 0; i < p->after.n; i++) {
		const struct test_outcome *polluter = test_results_find(results, p->after.v[i]);

		if (!polluter)
			continue;
		if (!test_ran_before(polluter, victim))
			return SHOWS_WRONG_ORDER;
		if (last && !test_ran_before(last, polluter))
			shows = SHOWS_OTHER_ORDER;
		last = polluter;
	}
	return shows;
}

static enum source_answer next_sample(void *ctx, uint64_t n, struct trial *t)
{
	const struct sample *s = ctx;

	t->cfg.seed = s->seed;
	t->cfg.switches = NULL;
	t->cfg.until_output = NULL;
	plan_copy_scope(&t->plan, &s->p->subject->plan);
	trial_use_plan(t);
	return SOURCE_TRIAL;
}

static void read_sample(void *ctx, struct trial *t)
{
	struct sample *s = ctx;
	struct test_results results;

	test_results_read(&results, s->p->unit, &t->cfg, &t->res);
	s->passed = t->res.cls == CLASS_PASS;
	s->shows = has_tests(s, &results) ? order_of(s->p, &results) : SHOWS_ABSENCE;
	if (s->shows != SHOWS_ABSENCE && recorded_failure_matches(s->p->subject->failure, &t->res))
		s->shows = SHOWS_ALL;
	test_results_clear(&results);
}

/*
 * Looks for a run without faults in which all pinned tests execute in their recorded order. It tries a limited number
 * of seeds, and stores in *best the first run that comes closest, as ranked by enum showing. A runner that can shuffle
 * but cannot be given an order gets the stored shuffle, then none, and then others. Returns false if the engine has
 * stopped, and otherwise true, even if no run had all tests in order.
 */
static bool find_best_sample(struct pinned_test *p, struct engine *en, struct sample *best)
{
	const bool shuffles = p->after.n && (p->unit->flags & (UNIT_SHUFFLES | UNIT_ORDERS)) == UNIT_SHUFFLES;
	const unsigned most = !shuffles ? SEEDS : p->origin.isolated ? SHUFFLES : FEW_SHUFFLES;

	for (unsigned i = 0; best->shows != SHOWS_ALL && i < (best->shows == SHOWS_ABSENCE ? SEEDS : most); i++) {
		struct sample s = {.p = p,
				   .seed = p->subject->seed + i,
				   .shuffle = i && shuffles ? i - 1 : (uint32_t)p->origin.shuffle};

		use_unit(p, s.shuffle);
		if (!engine_run(en, &(struct source){.ctx = &s,
						     .count = 1,
						     .next = next_sample,
						     .result = read_sample,
						     .aside = true,
						     .stores = true}))
			return false;
		if (!i || s.shows > best->shows)
			*best = s;
	}
	return true;
}

static void add_names(struct buf *out, const char *relation, const struct test_list *tests)
{
	for (size_t i = 0; i < MIN(tests->n, (size_t)NAMES_SHOWN); i++) {
		buf_adds(out, i ? " and " : relation);
		printable_add(out, tests->v[i]->name, strlen(tests->v[i]->name));
	}
	if (tests->n > NAMES_SHOWN)
		buf_addf(out, " and %zu more", tests->n - NAMES_SHOWN);
}

static void adopt_sample(struct pinned_test *p, const struct sample *s)
{
	const struct listed_test *first = p->selected.v[0];

	if (s->shows == SHOWS_ABSENCE) {
		printable_add(&p->unproven, s->absent, strlen(s->absent));
		buf_adds(&p->unproven, s->skipped ? " was skipped" : " did not run");
	} else if (s->shows == SHOWS_WRONG_ORDER && p->origin.isolated) {
		add_names(&p->unproven, "the runner did not run the test after ", &p->after);
	} else if (s->shows != SHOWS_ALL || s->lacks_others) {
		gap_add(&p->gaps, GAP_PINNED_TEST, "ran, but the other tests did not all run in the recorded order");
	} else if (s->unnamed) {
		gap_add(&p->gaps, GAP_PINNED_TEST,
			"is not named in the output; make the command verbose, or remove \"subtest\" from the pin");
	}
	use_unit(p, s->shuffle);
	if (p->origin.hunted && p->selected.n == 1) {
		set_command(p, &first->argv, &first->env);
		p->subject->o.cfg.test = first->name;
	}
}

bool pinned_test_verify(struct pinned_test *p, struct engine *en, struct err *e)
{
	struct sample best = {0};

	ENSURE(en->o == &p->subject->o);
	if (p->unit) {
		en->o->files.test_reports = p->unit->runner == &any_runner;
		if (!find_best_sample(p, en, &best)) {
			tally_worsen(&en->tally, STATUS_UNKNOWN);
			return false;
		}
		en->o->files.test_reports = false;
		adopt_sample(p, &best);
	}
	if (p->is_prebuilt)
		gap_add(&p->gaps, GAP_NOT_BUILT, "");
	gaps_add_all(&en->tally.gaps, &p->gaps, ~0u);
	/* The failure that has kept the test from running may be the pinned one, so the runs are to report it. */
	if (!p->unproven.len || !best.passed)
		return true;
	err_set(e, 0, "%s: not tested: %s; %s", p->name, p->unproven.data,
		best.shows != SHOWS_ABSENCE ? "search again with simrun flaky"
		: best.skipped              ? "enable it, or remove the pin"
					    : IF_RENAMED);
	tally_worsen(&en->tally, STATUS_UNKNOWN);
	return false;
}

void pinned_test_check(const struct pinned_test *p, struct run_result *res)
{
	const char *why = p->unproven.len ? p->unproven.data : NULL;

	if (res->cls != CLASS_PASS || !(p->of_flaky || json_object_get(p->subject->failure, "assertion")))
		return;
	if (gaps_have(&res->gaps, GAP_ALL_SKIPPED))
		why = "the pinned test was skipped";
	else if (gaps_have(&res->gaps, GAP_NO_TEST))
		why = "the pinned test did not run";
	else if (begins_after_loading(&p->subject->o.cfg) && !res->test_was_read)
		why = "this version of the test runner did not ask for the pinned order";
	if (why)
		snprintf(res->no_evidence, sizeof res->no_evidence, "%s", why);
}

/* ---- the report ---- */

static void describe_selection(const struct pinned_test *p, struct console_text *out)
{
	const struct listed_test *victim = p->origin.subtest ? unit_subtest(p->victim, p->origin.subtest) : p->victim;
	const struct runner *runner = p->unit->runner;
	struct test_list others = {0};
	struct buf line = {0};

	for (size_t i = p->after.n; i < p->selected.n; i++)
		if (p->selected.v[i] != p->victim && p->selected.v[i] != victim)
			test_list_add(&others, p->selected.v[i]);
	add_names(&line, "", &(struct test_list){&victim, victim != NULL});
	add_names(&line, " after ", &p->after);
	add_names(&line, victim ? " with " : "", &others);
	if (runner != &any_runner)
		buf_addf(&line, ", %s natively by %s", runner->builds ? "built" : "listed", runner->name);
	console_say(out, "  test: %s", line.data);
	buf_clear(&line);
	free(others.v);
}

void pinned_test_describe(const struct pinned_test *p, struct console_text *out)
{
	const struct runner *runner = p->listing.runner;
	struct buf gaps = {0};

	if (p->unit && !p->unproven.len)
		describe_selection(p, out);
	gaps_each(entry, &p->gaps)
		gap_say(&gaps, entry.gap, entry.subject);
	console_add_each(out, FORM_WARNING, gaps.data);
	buf_clear(&gaps);
	if (p->is_prebuilt)
		console_add(out, FORM_HINT, "run simrun flaky -list first, which builds the test");
	if (runner == &ctest_runner || runner == &googletest_runner)
		console_say(out, "note: %s builds nothing; after a change, build the tests before retest",
			    runner->name);
	/* The adapter's own entry is about other tests. Those of wrappers may be steps of the build. */
	for (size_t i = runner && runner->left_out; i < p->listing.left_out.n; i++)
		console_add(out, FORM(.label = "note:"), "retest did not run %s", p->listing.left_out.v[i]);
}

void pinned_test_clear(struct pinned_test *p)
{
	strvec_clear(&p->command);
	strvec_clear(&p->users_env_options);
	strvec_clear(&p->argv);
	listing_clear(&p->listing);
	free(p->selected.v);
	free(p->after.v);
	buf_clear(&p->order);
	buf_clear(&p->unproven);
	buf_clear(&p->gaps);
}

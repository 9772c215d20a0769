/* `simrun retest`: the stored runs of one command, and the files that they share. */
#include "search/retest/retest.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/remove_tree.h"
#include "base/text.h"
#include "run/result.h"
#include "store/pack/folder.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Returns the result that represents the whole retest in reports. It shares its memory with *r. */
static struct run_result shown_result(const struct retest *r)
{
	const struct retest_failure *failure = retest_first_failure(r);
	struct run_result res = {0};

	if (failure)
		return failure->res;
	if (*r->e.msg || r->en.tally.signal) {
		res.cls = CLASS_HARNESS;
		snprintf(res.message, sizeof res.message, "%.500s", *r->e.msg ? r->e.msg : "interrupted");
	} else if (r->doubt.len && outcome_of(&r->stored) == OUTCOME_UNDECIDED) {
		res = r->stored;
	} else if (r->doubt.len) {
		res.cls = CLASS_INCONCLUSIVE;
		snprintf(res.message, sizeof res.message, "%.500s", r->doubt.data);
	}
	return res;
}

/*
 * Adds a warning to the document for each other failure that the retest met, and that does not fail it. Such runs may
 * have ended before the stored failure could show.
 */
static void add_other_failures(struct document *document, const struct retest *r)
{
	struct buf lines = {0};

	for (size_t i = 0; i < r->groups.n; i++) {
		const struct run_result *res = &r->failures[i].res;
		const uint64_t count = r->groups.v[i].count;

		if (r->failures[i].counts)
			continue;
		buf_addf(&lines, "%" PRIu64 " run%s ended with another failure: %s: ", count, count == 1 ? "" : "s",
			 verdict_class_name(res->cls));
		printable_add(&lines, res->message, strcspn(res->message, "\n"));
		buf_addc(&lines, '\n');
	}
	summary_add_gaps(document, r->name, &lines);
	buf_clear(&lines);
}

/* Adds the retest to the document as one test case, whose name stays the same whichever neighbour fails. */
static void add_test(struct document *document, const struct retest *r)
{
	const struct retest_failure *failure = retest_first_failure(r);
	struct trial shown = {.cfg.seed = r->subject.seed, .res = shown_result(r)};
	struct buf gaps = {0};

	shown.res.real_ms = r->elapsed_ms;
	if (failure && failure->dir) {
		folder_replay_command(&shown.command, failure->dir);
	} else {
		buf_adds(&shown.command, "simrun retest ");
		shell_quote(&shown.command, r->name);
	}
	summary_add_run_as_test(document, &shown, shown.command.data)->group = xstrdup(r->name);
	gaps_say(&gaps, &r->gaps);
	if (!ARCH_X86_CODE)
		buf_adds(&gaps, UNTESTED_SWITCHES "\n");
	summary_add_gaps(document, r->name, &gaps);
	buf_clear(&gaps);
	add_other_failures(document, r);
	buf_clear(&shown.command);
}

/* Returns the number of accepted runs that no pin of -known accepts. */
static uint64_t tolerated_runs(const struct retest *r)
{
	uint64_t n = 0;

	for (size_t i = 0; i < r->nlisted; i++) {
		const struct retest_failure *f = &r->failures[r->listed[i].group];

		n += r->listed[i].is_accepted && !f->counts && !(r->known && finds_know(r->known, &f->res));
	}
	return MIN(n, r->en.tally.known); /* a run may show several failures */
}

/* Adds one retest to the counts of the command's last line. */
static void count(struct last_line *last, const struct retest *r)
{
	last_line_count(last, &r->en.tally);
	last->excused += tolerated_runs(r);
	last->tests++;
	last->ms += r->elapsed_ms;
	last->lacks_effect &= !r->en.tally.affected;
	last->accepted_gaps |= r->accepted_gaps;
	if (r->doubt.len) /* the engine has freed the tally's gaps */
		snprintf(last->doubt, sizeof last->doubt, "%s", r->doubt.data);
	for (const struct retest_failure *f = r->failures; f < r->failures + r->groups.n; f++) {
		last->finds += f->counts && outcome_of(&f->res) == OUTCOME_FAILED && !outcome_unclear(&f->res);
		last->known_finds += !f->counts && r->known && finds_know(r->known, &f->res);
	}
}

static void report(struct reporter *reporter, const struct retest *r)
{
	if (*r->e.msg)
		printable_error(r->e.msg);
	if (r->en.tally.done)
		retest_print(r, reporter->raw);
	for (size_t i = 0; i < json_array_size(r->objects); i++)
		if (json_is_object(json_array_get(r->objects, i)))
			reporter_json(reporter, json_array_get(r->objects, i));
	add_test(&reporter->document, r);
	reporter->document.elapsed_ms += r->elapsed_ms;
}

/* Discards the results and run directories of *r, and runs the retest `next` in its place. */
static void begin_again(struct retest *r, const struct retest *next)
{
	for (size_t i = 0; i < r->groups.n; i++)
		if (r->failures[i].dir)
			remove_tree_at(AT_FDCWD, r->failures[i].dir);
	retest_clear(r);
	*r = *next;
	retest_run(r);
}

/*
 * Runs the retest, and begins again if the stored -no-switch hides the stored race. It also begins again, with the
 * remedy, if its first failure is a known bug, because the other runs with that symptom may have either cause. `start`
 * is the user's directory. Returns the number of known bugs that it has met.
 */
static size_t run_attempts(struct retest *r, struct reporter *reporter, int start)
{
	enum { ATTEMPTS_PER_PIN = 3 }; /* one race can need several remedies */
	json_t *avoided = json_object();
	struct retest next = *r;
	struct strvec met = {0};
	size_t count;

	retest_run(r);
	if (!r->en.tally.signal && retest_exempts_own_race(r) && fchdir(start) == 0) {
		reporter_message(reporter,
				 "%s: its race has moved into the lines of its -no-switch; retesting without that",
				 r->name);
		next.drops_no_switch = true;
		begin_again(r, &next);
	}
	next.avoided = avoided;
	for (size_t left = ATTEMPTS_PER_PIN * r->known->n; left && r->met_pin && fchdir(start) == 0; left--) {
		if (!strvec_has(&met, r->met_pin->pin)) {
			strvec_add(&met, r->met_pin->pin);
			reporter_message(reporter, "%s: the known bug of %s has the same symptom; retesting without it",
					 r->name, r->met_pin->pin);
		}
		remedy_merge(avoided, r->met_remedy);
		begin_again(r, &next);
	}
	r->avoided = NULL;
	json_decref(avoided);
	count = met.n;
	strvec_clear(&met);
	return count;
}

int retest_command(struct run_options *o, const struct strvec *runs, const char *known)
{
	const int start = open(".", O_PATH | O_DIRECTORY | O_CLOEXEC);
	int status = STATUS_PASS, sig = 0;
	struct last_line last = {.lacks_effect = true};
	struct reporter reporter;
	struct finds pins = {0};
	struct err e = {0};
	uint64_t seed = 1;

	seeds_next(&o->seeds, &seed);
	if (reporter_init(&reporter, o, REPORT_NONE, &e) == 0 && known && finds_read_known(&pins, known, NULL, &e) < 0)
		err_wrap(&e, "-known");
	for (size_t i = 0; i < runs->n && !sig && !*e.msg; i++) {
		struct retest r = {.name = runs->v[i], .options = o, .known = &pins, .seed = seed};

		last.known_finds += run_attempts(&r, &reporter, start);
		report(&reporter, &r);
		count(&last, &r);
		sig = r.en.tally.signal;
		/* status_combine() does not rank the statuses of a program that cannot be started. */
		status = runs->n == 1 ? r.status : status_combine(status, MIN(r.status, STATUS_HARNESS));
		retest_clear(&r);
		if (fchdir(start) < 0)
			err_set(&e, errno, "cannot return to the current directory");
	}
	last.out = last.runs ? reporter.raw : NULL; /* an error before the first run has its one line */
	status = reporter_write_coverage(&reporter, status);
	if (!reporter_clear(&reporter))
		err_set(&e, 0, "cannot write the report");
	close(start);
	finds_clear(&pins);
	if (*e.msg) {
		printable_error(e.msg);
		status = STATUS_HARNESS;
	}
	last_line_print(&last, status);
	sweep_reraise(sig);
	return status;
}

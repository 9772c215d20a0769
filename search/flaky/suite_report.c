#include "search/flaky/suite_report.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "base/parse/json_text.h"
#include "base/printable.h"
#include "report/render/render.h"
#include "search/hunt/noise/noise.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { NAMES_SHOWN = 20 };

static const struct result_row {
	const char *key;     /* for -json and -junit */
	const char *words;   /* for the reader */
	const char *heading; /* the heading of the list of such tests; NULL if they are only counted */
	enum outcome outcome;
	enum exit_status status;
} results[TEST_RESULTS] = {
	[TEST_FLAKY] = {"flaky", "flaky", "flaky tests", OUTCOME_FAILED, STATUS_FAIL},
	[TEST_ALWAYS_FAILS] = {"always-fails", "always failing", "tests that fail in every run", OUTCOME_ERROR,
			       STATUS_UNKNOWN},
	[TEST_DEPENDS] = {"depends-on-others", "depending on other tests",
			  "tests that depend on other tests: they fail alone, and pass in their suite", OUTCOME_ERROR,
			  STATUS_UNKNOWN},
	[TEST_CANNOT_RUN] = {"cannot-run", "not runnable", "tests that simrun cannot run", OUTCOME_ERROR,
			     STATUS_UNKNOWN},
	[TEST_NOT_REACHED] = {"not-reached", "not reached", "tests that were not reached", OUTCOME_ERROR,
			      STATUS_UNKNOWN},
	[TEST_UNDECIDED] = {"undecided", "undecided", "tests that failed, and were not decided in time", OUTCOME_ERROR,
			    STATUS_UNKNOWN},
	[TEST_SLOW] = {"beyond-max-stall", "beyond -max-stall", "tests that fail only with stalls beyond -max-stall",
		       OUTCOME_PASSED, STATUS_PASS},
	[TEST_RARE_DATE] = {"rare-date", "failing at a rare date", "tests that fail only from a later date on",
			    OUTCOME_PASSED, STATUS_PASS},
	[TEST_KNOWN] = {"known", "known", "tests with known failures", OUTCOME_UNDECIDED, STATUS_PASS},
	[TEST_SKIPPED] = {"skipped", "skipped", "tests that skipped themselves", OUTCOME_UNDECIDED, STATUS_PASS},
	[TEST_PASSED] = {"passed", "passed", NULL, OUTCOME_PASSED, STATUS_PASS},
};

/* The rows for flaky tests without a likely find. Their outcome and status apply with -fail-on likely. */
static const struct result_row unlikely[LIKELIHOODS] = {
	[LIKELIHOOD_UNDECIDED] = {"undecided", "flaky, and perhaps likely",
				  "undecided; raise -for or -shrink to tell whether they are likely", OUTCOME_ERROR,
				  STATUS_UNKNOWN},
	[LIKELIHOOD_POSSIBLE] = {"possible", "possibly flaky", "not likely, only possible", OUTCOME_UNDECIDED,
				 STATUS_PASS},
};

/* The row for a flaky test whose failures are all unclear. */
static const struct result_row unclear = {"unclear", "flaky", NULL, OUTCOME_ERROR, STATUS_UNKNOWN};

/* The row for a test that never passes, and that -failed shows to fail natively in the same way. */
static const struct result_row broken = {"always-fails", "always failing", NULL, OUTCOME_FAILED, STATUS_FAIL};

static const struct result_row *row_by_likelihood(const struct test_record *test, enum fail_on fail_on)
{
	for (size_t i = 0; test->result == TEST_ALWAYS_FAILS && i < test->finds.n; i++)
		if (test->finds.v[i]->reported == REPORT_SAME && find_fails_command(test->finds.v[i]))
			return &broken;
	if (test->result != TEST_FLAKY || fail_on == FAIL_ON_ANY || test->likelihood == LIKELIHOOD_LIKELY)
		return &results[test->result];
	ENSURE(test->likelihood < LIKELIHOODS);
	return &unlikely[test->likelihood];
}

static const struct result_row *row_of(const struct test_record *test, enum fail_on fail_on)
{
	const struct result_row *row = row_by_likelihood(test, fail_on);
	bool is_clear = row->status != STATUS_FAIL;

	for (size_t i = 0; i < test->finds.n; i++)
		is_clear |= find_fails_command(test->finds.v[i]) && !test->finds.v[i]->is_unclear;
	return is_clear || !finds_failures(&test->finds) ? row : &unclear;
}

bool test_ends_search(const struct test_record *test, enum fail_on fail_on)
{
	return row_by_likelihood(test, fail_on)->status == STATUS_FAIL || test->result == TEST_ALWAYS_FAILS;
}

const char *test_result_key(enum test_result result)
{
	return results[result].key;
}

static const char *plural(uint64_t n)
{
	return n == 1 ? "" : "s";
}

static void add_printable(struct buf *out, const char *text)
{
	printable_add(out, text, strlen(text));
}

void suite_report_news(struct reporter *r, struct test_record *test)
{
	struct buf name = {0};

	if (test->announced >> test->result & 1)
		return;
	test->announced |= 1U << test->result;
	add_printable(&name, test->listed->name);
	if (test->result == TEST_ALWAYS_FAILS) /* it may yet pass in its suite */
		console_say(&r->document.part[PART_NOTES], "failing by itself: %s\n", name.data);
	else if (test->result < TEST_NOT_REACHED)
		console_say(&r->document.part[PART_NOTES], "%s: %s\n", results[test->result].words, name.data);
	buf_clear(&name);
}

/* ---- the rank ---- */

/* How well a find's cause is known, with the most useful first. */
enum find_rank { HAS_PROVED_CAUSE, HAS_CAUSE, HAS_NO_CAUSE, HAS_SLOW_MACHINE, HAS_NO_FAILURE };

static enum find_rank rank_of_find(struct find *find)
{
	if (!find_fails_command(find))
		return HAS_NO_FAILURE;
	if (find->stall_ns)
		return HAS_SLOW_MACHINE;
	return find_proved_cause(find) ? HAS_PROVED_CAUSE : find->record.causes.n ? HAS_CAUSE : HAS_NO_CAUSE;
}

/* Orders finds by enum find_rank. Of two that need a slow machine, the one with the shorter stall comes first. */
static int compare_ranks(struct find *x, struct find *y)
{
	if (rank_of_find(x) != rank_of_find(y))
		return (int)rank_of_find(x) - (int)rank_of_find(y);
	return (x->stall_ns > y->stall_ns) - (x->stall_ns < y->stall_ns);
}

/*
 * Returns how likely real runs are to show the find, or LIKELIHOODS unless the test is flaky and the find fails the
 * command.
 */
static enum likelihood likelihood_of(const struct test_record *test, struct find *find)
{
	return test->result == TEST_FLAKY && find_fails_command(find) ? rate_find(find, test->limits).likelihood
								      : LIKELIHOODS;
}

static int compare_finds(const void *a, const void *b, void *test)
{
	struct find *x = *(struct find *const *)a, *y = *(struct find *const *)b;

	if (x->reported != y->reported)
		return (int)y->reported - (int)x->reported;
	if (likelihood_of(test, x) != likelihood_of(test, y))
		return (int)likelihood_of(test, x) - (int)likelihood_of(test, y);
	if (compare_ranks(x, y))
		return compare_ranks(x, y);
	return x->count != y->count ? (x->count < y->count) - (x->count > y->count)
				    : strcmp(x->record.failure.text, y->record.failure.text);
}

/*
 * Orders tests for the report: by result, then by likelihood, then by the rank of their first find, and then with those
 * that fail more often first.
 */
static int compare_tests(const void *a, const void *b)
{
	const struct test_record *x = a, *y = b;

	if (x->folded != y->folded)
		return x->folded - y->folded;
	if (x->result != y->result)
		return (int)x->result - (int)y->result;
	if (x->result == TEST_FLAKY && x->likelihood != y->likelihood)
		return (int)x->likelihood - (int)y->likelihood;
	if ((x->result == TEST_FLAKY || x->result == TEST_SLOW) && compare_ranks(x->finds.v[0], y->finds.v[0]))
		return compare_ranks(x->finds.v[0], y->finds.v[0]);
	if (x->result == TEST_FLAKY &&
	    x->tally.count[OUTCOME_FAILED] * y->tally.done != y->tally.count[OUTCOME_FAILED] * x->tally.done)
		return x->tally.count[OUTCOME_FAILED] * y->tally.done > y->tally.count[OUTCOME_FAILED] * x->tally.done
			       ? -1
			       : 1;
	return strcmp(x->listed->name, y->listed->name);
}

/* ---- one test ---- */

static bool is_missed(const struct test_record *test)
{
	return test->reproduction.match && test->reproduction.match != REPORT_SAME;
}

static void add_headline(const struct test_record *test, struct buf *out)
{
	add_printable(out, test->listed->name);
	if (test->reason.len) {
		buf_adds(out, ": ");
		add_printable(out, test->reason.data);
	} else if (test->tally.count[OUTCOME_FAILED]) {
		buf_addf(out, ": failed in %" PRIu64 " of %" PRIu64 " run%s", test->tally.count[OUTCOME_FAILED],
			 test->tally.done, plural(test->tally.done));
	}
	if (test->result == TEST_ALWAYS_FAILS && test->has_suite && !test->suite_tried)
		buf_adds(out, "; not tried in its suite");
	if (test->result == TEST_ALWAYS_FAILS && !test->reason.len &&
	    test->tally.count[OUTCOME_FAILED] <= SEEDS_BEFORE_NOISE)
		buf_adds(out, "; not tried with other timing");
	if (test->result == TEST_FLAKY && test->likelihood < test_record_likeliest(test))
		buf_adds(out, "; another run did not pass, and is not explained");
	buf_addc(out, '\n');
}

/* Adds a find to the summary, as a find of the test that was added last. */
static void add_find(struct reporter *r, const struct test_record *test, struct find *find)
{
	const struct find_record *record = &find->record;
	struct document_find *entry = summary_add_find(&r->document, find_status_of(find), record);
	const bool is_brief =
		likelihood_of(test, find) == LIKELIHOOD_POSSIBLE && !r->o->cfg.verbose && find->reported != REPORT_SAME;

	entry->count = find->count;
	entry->test = r->document.ntests - 1;
	entry->pin = find->pin ? xstrdup(basename(find->pin)) : NULL;
	entry->label = find->tolerated && find->stall_ns ? "beyond -max-stall" : NULL;
	find_mark_unclear(find, entry);
	entry->is_unclear |= row_of(test, FAIL_ON_ANY)->status != STATUS_FAIL;
	if (find->reported == REPORT_OTHER || find->reported == REPORT_MOVED)
		find_lines_add(&entry->body, ROLE_NOTE, RANK_ALWAYS,
			       find->reported == REPORT_OTHER ? "not the reported failure"
							      : "has the reported message, but another line");
	if (likelihood_of(test, find) != LIKELIHOODS)
		rating_describe(rate_find(find, test->limits), &entry->body);
	if (is_brief && !find_needed_faults(find) && record->causes.n) /* only the notes have a fault's sentence */
		find_say_causes(&entry->body, &record->causes);
	else
		find_lines_copy(&entry->body, &record->notes);
	if (!is_brief)
		find_record_lines(record, r->o->cfg.verbose, &entry->body);
}

static json_t *text_json(const char *text)
{
	return text ? json_bytes(text, strlen(text)) : NULL;
}

static json_t *find_as_json(const struct test_record *test, struct find *find)
{
	json_t *j = find_public_json(find);

	if (find->reported)
		json_object_set_new(j, "reported", json_boolean(find->reported == REPORT_SAME));
	if (likelihood_of(test, find) != LIKELIHOODS) {
		json_object_set_new(j, "likelihood", json_string(likelihood_key(likelihood_of(test, find))));
		json_object_set_new(j, "delay_ns", json_integer(rate_find(find, test->limits).delay_ns));
	}
	return j;
}

static void write_json(struct reporter *r, const struct test_record *test)
{
	json_t *finds = json_array(), *j;

	for (size_t i = 0; i < test->finds.n; i++)
		json_array_append_new(finds, find_as_json(test, test->finds.v[i]));
	j = json_pack("{s:o, s:s, s:o*, s:I, s:I, s:I, s:I, s:o}", "test", text_json(test->listed->name), "result",
		      results[test->result].key, "reason", text_json(test->reason.len ? test->reason.data : NULL),
		      "runs", (json_int_t)test->tally.done, "failed_runs",
		      (json_int_t)test->tally.count[OUTCOME_FAILED], "hunts", (json_int_t)test->hunts, "real_ms",
		      (json_int_t)test->ms, "finds", finds);
	if (test->result == TEST_FLAKY)
		json_object_set_new(j, "likelihood", json_string(likelihood_key(test->likelihood)));
	if (test->reproduction.match)
		json_object_set_new(j, "reproduced", json_boolean(!is_missed(test)));
	if (test->folded)
		json_object_set_new(j, "of_subtests", json_true());
	reporter_json(r, j);
	json_decref(j);
}

static void add_test(struct reporter *r, const struct test_record *test, const struct result_row *row)
{
	const bool is_open = is_missed(test) && !(r->o->accepted_gaps & GAP_BIT(GAP_NOT_REPRODUCED));
	const bool doubted = row->status == STATUS_PASS && (test->is_doubted || is_open);
	struct document *d = &r->document;
	struct document_test *entry = summary_add_test(d, test->listed->name, doubted ? OUTCOME_ERROR : row->outcome,
						       doubted ? "unknown" : row->key, NULL);
	struct buf reason = {0};

	entry->result = row_by_likelihood(test, FAIL_ON_LIKELY)->words;
	entry->ms = test->ms;
	entry->runs = test->tally.done;
	entry->failed_runs = test->tally.count[OUTCOME_FAILED];
	entry->first_find = d->nfinds;
	entry->nfinds = test->finds.n;
	for (size_t i = 0; i < test->finds.n; i++)
		add_find(r, test, test->finds.v[i]);
	if (test->finds.n && test->result != TEST_FLAKY)
		find_say_each(&d->finds[entry->first_find].remark, ROLE_NOTE, test->notes.data, 2);
	if (test->reason.len)
		add_printable(&reason, test->reason.data);
	entry->reason = reason.data;
	if (test->finds.n && !reason.len)
		entry->message = xasprintf("%s: %s", row->words, d->finds[entry->first_find].heading);
	else if (is_missed(test) && !reason.len)
		entry->message =
			xstrndup(test->reproduction.summary.data, strcspn(test->reproduction.summary.data, "\n"));
	else
		entry->message = xstrdup(reason.len ? reason.data : row->words);
	if (test_record_is_open(test) && test->lacks_hunt)
		entry->untested = "it uses threads or timers, and got no hunt";
	else if (test_record_is_open(test) && test->may_lack_hunt)
		entry->untested = "its process has threads, and it got no hunt";
	entry->hunts = entry->untested ? 0 : test->hunts; /* the record also counts a hunt of one plain run */
}

/* Lists a test and its finds. `rank` is its number in the list, or 0 if the list is not numbered. */
static void list_test(struct reporter *r, const struct test_record *test, const struct document_test *entry,
		      size_t rank)
{
	struct console_text *lists = &r->document.part[PART_LISTS];
	struct buf out = {0};

	buf_adds(&out, test->finds.n ? "\n" : "  ");
	if (rank)
		buf_addf(&out, "%zu. ", rank);
	add_headline(test, &out);
	if (test->result != TEST_FLAKY && test->finds.n)
		buf_add(&out, test->notes.data, test->notes.len);
	console_take(lists, &out);
	for (size_t i = 0; i < test->finds.n; i++)
		render_find_of_test(&r->document.finds[entry->first_find + i], lists);
}

/* ---- all tests ---- */

/*
 * Lists `n` tests that share one result. Of those that have only a name, or repeat the previous test's
 * reason, it lists at most NAMES_SHOWN.
 */
static void list_tests(struct reporter *r, const struct test_record *tests, const struct document_test *entries,
		       size_t n)
{
	const char *heading = results[tests->result].heading;
	struct console_text *lists = &r->document.part[PART_LISTS];
	size_t plain = 0;

	if (heading)
		console_say(lists, "\n%s (%zu):\n", heading, n);
	for (size_t i = 0; !heading && i < n; i++)
		if (tests[i].finds.n || tests[i].reason.len) {
			console_say(lists, "\nnotes on tests that passed:\n");
			break;
		}
	for (size_t i = 0; i < n; i++) {
		const bool repeats = i && tests[i].reason.len && tests[i - 1].reason.len &&
				     !strcmp(tests[i].reason.data, tests[i - 1].reason.data);
		const bool says_more = !repeats && (tests[i].finds.n || tests[i].reason.len);

		if (tests->result == TEST_FLAKY &&
		    tests[i].likelihood != (i ? tests[i - 1].likelihood : LIKELIHOOD_LIKELY))
			console_say(lists, "\n%s:\n", row_by_likelihood(&tests[i], FAIL_ON_LIKELY)->heading);
		if (says_more || ((heading || repeats) && plain++ < NAMES_SHOWN))
			list_test(r, &tests[i], &entries[i], tests->result == TEST_FLAKY ? i + 1 : 0);
	}
	if (plain > NAMES_SHOWN)
		console_say(lists, "  and %zu more; -json lists them all\n", plain - NAMES_SHOWN);
}

static void add_to_tally(struct tally *tally, const struct test_record *test, const struct result_row *row)
{
	const bool stopped_early = test->result == TEST_NOT_REACHED && tally->found;

	tally->done += test->tally.done;
	tally->decided += test->tally.done;
	tally->count[OUTCOME_PASSED] += test->tally.count[OUTCOME_PASSED];
	tally->count[OUTCOME_FAILED] += test->tally.count[OUTCOME_FAILED];
	if (row->status == STATUS_PASS)
		tally->known += test->tally.count[OUTCOME_FAILED];
	else if (row->status == STATUS_UNKNOWN)
		tally->unclear += test->tally.count[OUTCOME_FAILED];
	if (row == &unclear && tally->unclear)
		tally->why_unclear = "a test's failure is unclear";
	else if (!stopped_early)
		tally_worsen(tally, row->status);
}

void suite_report_judge(struct tally *tally, enum fail_on fail_on, struct test_record *test)
{
	/* The test has other results for these. */
	static const enum gap covered[] = {GAP_ALL_SKIPPED, GAP_NO_TEST, GAP_NO_SEARCH};
	struct buf why = {0}, name = {0}, gaps = {0};

	if (row_of(test, fail_on)->status != STATUS_PASS || test->result == TEST_SKIPPED)
		return;
	for (size_t i = 0; i < ARRAY_LEN(covered); i++)
		gap_add(&test->doubts.refuted_gaps, covered[i], "");
	test->doubts.accepted_gaps = tally->accepted_gaps;
	test->is_doubted = command_judge(&test->doubts, &why) != STATUS_PASS;
	tally_gaps(&test->doubts, &gaps);
	gaps_add_all(&tally->gaps, &gaps, tally->accepted_gaps);
	buf_clear(&gaps);
	if (test->is_doubted) {
		add_printable(&name, test->listed->name);
		tally_doubt(tally, "%s: %s", name.data, why.data);
		buf_reset(&test->reason);
		buf_adds(&test->reason, why.data);
	}
	buf_clear(&name);
	buf_clear(&why);
}

static void add_gap(struct document *d, size_t tests, const char *what)
{
	if (tests)
		strvec_addf(&d->gaps, "%zu test%s %s", tests, plural(tests), what);
}

static void add_coverage(struct document *d, const struct test_record *tests, const size_t *counts, size_t unhunted,
			 size_t other_unhunted)
{
	uint64_t ran = 0, runs = 0, hunts = 0;

	for (size_t i = 0; i < d->ntests; i++) {
		const uint64_t decided = tests[i].tally.count[OUTCOME_PASSED] + tests[i].tally.count[OUTCOME_FAILED];

		ran += decided > 0;
		runs += decided;
		hunts += decided ? d->tests[i].hunts : 0;
	}
	if (ran)
		strvec_addf(&d->tested,
			    "%" PRIu64 " of %zu test%s, with %" PRIu64 " run%s and %" PRIu64 " hunt%s in all", ran,
			    d->ntests, plural(d->ntests), runs, plural(runs), hunts, plural(hunts));
	add_gap(d, counts[TEST_ALWAYS_FAILS], "that never passed in the simulation");
	add_gap(d, counts[TEST_CANNOT_RUN], "that simrun cannot run");
	add_gap(d, counts[TEST_DEPENDS], "that cannot pass without other tests");
	add_gap(d, counts[TEST_NOT_REACHED], "that the search did not reach");
	add_gap(d, counts[TEST_UNDECIDED], "whose failure was not decided in time");
	add_gap(d, counts[TEST_SKIPPED], "that the runner skipped");
	add_gap(d, unhunted, "with threads or timers got no hunt");
	add_gap(d, other_unhunted, "whose process has threads got no hunt");
	if (!ARCH_X86_CODE)
		strvec_add(&d->gaps, UNTESTED_SWITCHES);
}

static void add_totals(struct reporter *r, const struct tally *tally, const size_t *counts, size_t n, size_t unhunted,
		       size_t other_unhunted)
{
	struct buf text = {0}, *out = &text;

	if (!ARCH_X86_CODE)
		buf_addf(out, "\nnot tested: " UNTESTED_SWITCHES);
	if (unhunted)
		buf_addf(out, "\nnot hunted: %zu test%s using threads or timers", unhunted, plural(unhunted));
	if (other_unhunted)
		buf_addf(out, "%s %zu %stest%s whose process has threads",
			 unhunted ? "," : "\nnot hunted:", other_unhunted, unhunted ? "other " : "",
			 plural(other_unhunted));
	buf_addf(out, "\n%s%zu test%s: %zu passed", tally->signal ? "interrupted: " : "", n, plural(n),
		 counts[TEST_PASSED]);
	for (enum test_result result = 0; result < TEST_PASSED; result++)
		if (counts[result] || result == TEST_FLAKY)
			buf_addf(out, ", %zu %s", counts[result], results[result].words);
	buf_addf(out, "; %" PRIu64 " run%s in %.1fs\n", tally->done, plural(tally->done),
		 (double)tally->elapsed_ms / 1000);
	if (counts[TEST_NOT_REACHED] && tally->time_over)
		buf_addf(out, "the budget ended before every test was reached; raise -for or -j\n");
	if (unhunted && tally->time_over)
		buf_addf(out,
			 "the budget ended before the hunts of %zu test%s with threads or timers; raise -for or -j\n",
			 unhunted, plural(unhunted));
	if (counts[TEST_SKIPPED] == n)
		buf_addf(out, "every test was skipped; guests get none of your variables without -env or -env-all\n");
	console_take(&r->document.part[PART_NOTES], out);
}

/*
 * Notes how many flaky tests are likely to fail in real runs, how many only might, and for how many that is undecided.
 * They are the first `flaky` of `tests`.
 */
static void note_likelihoods(struct reporter *r, enum fail_on fail_on, const struct test_record *tests, size_t flaky)
{
	size_t counts[LIKELIHOODS] = {0};

	for (size_t i = 0; i < flaky; i++)
		counts[tests[i].likelihood]++;
	if (!flaky)
		return;
	console_say(&r->document.part[PART_NOTES],
		    "\nof the flaky tests: %zu likely, %zu undecided, %zu only possible%s\n", counts[LIKELIHOOD_LIKELY],
		    counts[LIKELIHOOD_UNDECIDED], counts[LIKELIHOOD_POSSIBLE],
		    fail_on == FAIL_ON_ANY && counts[LIKELIHOOD_POSSIBLE] ? ", which -fail-on likely accepts" : "");
}

/*
 * Notes whether each failure named by -failed was reproduced, also for tests that the report lists only through their
 * subtests.
 */
static void note_reproductions(struct reporter *r, struct tally *tally, const struct test_record *tests, size_t n)
{
	size_t missed = 0;

	for (size_t i = 0, printed = 0; i < n; i++) {
		if (tests[i].reproduction.match)
			console_say(&r->document.part[PART_NOTES], "%s%s", printed++ ? "" : "\n",
				    tests[i].reproduction.summary.data);
		missed += is_missed(&tests[i]);
	}
	add_gap(&r->document, missed, "whose reported failure was not reproduced");
	if (missed)
		gap_add(&tally->gaps, GAP_NOT_REPRODUCED, "");
}

/*
 * Raises the tally's total to at least the runs of the tests named by -failed. The total may be lower because a test
 * that is listed only through its subtests is also counted through them, and they lack the runs from before they were
 * known.
 */
static void count_reported_runs(struct tally *tally, const struct test_record *tests, size_t n)
{
	uint64_t runs = 0;

	for (size_t i = 0; i < n; i++)
		runs += tests[i].reproduction.match ? tests[i].tally.done : 0;
	tally->done = MAX(tally->done, runs);
	tally->decided = MAX(tally->decided, runs);
}

void suite_report(struct reporter *r, struct tally *tally, enum fail_on fail_on, struct test_record *tests, size_t n)
{
	size_t counts[TEST_RESULTS] = {0}, unhunted = 0, other_unhunted = 0;
	const size_t with_folded = n;

	for (size_t i = 0; i < n; i++)
		if (tests[i].finds.n)
			qsort_r(tests[i].finds.v, tests[i].finds.n, sizeof(struct find *), compare_finds, &tests[i]);
	qsort(tests, n, sizeof *tests, compare_tests);
	ENSURE(!r->document.ntests);
	r->document.kind = DOCUMENT_SUITE;
	for (size_t i = 0; i < n; i++)
		write_json(r, &tests[i]);
	while (n && tests[n - 1].folded)
		n--;
	for (size_t i = 0; i < n; i++) {
		counts[tests[i].result]++;
		unhunted += test_record_is_open(&tests[i]) && tests[i].lacks_hunt;
		other_unhunted += test_record_is_open(&tests[i]) && tests[i].may_lack_hunt;
		r->last_line.unlikely_tests += row_of(&tests[i], fail_on) == &unlikely[LIKELIHOOD_POSSIBLE];
		add_to_tally(tally, &tests[i], row_of(&tests[i], fail_on));
		add_test(r, &tests[i], row_of(&tests[i], fail_on));
	}
	count_reported_runs(tally, tests, with_folded);
	for (size_t i = 0; i < n; i += counts[tests[i].result])
		list_tests(r, &tests[i], &r->document.tests[i], counts[tests[i].result]);
	note_reproductions(r, tally, tests, with_folded);
	note_likelihoods(r, fail_on, tests, counts[TEST_FLAKY]);
	add_coverage(&r->document, tests, counts, unhunted, other_unhunted);
	add_totals(r, tally, counts, n, unhunted, other_unhunted);
	if (counts[TEST_SKIPPED] == n)
		gap_add(&tally->gaps, GAP_ALL_SKIPPED, "");
	r->last_line.tests = n;
	if (r->document.gaps.n)
		snprintf(r->last_line.doubt, sizeof r->last_line.doubt, "not tested: %s", r->document.gaps.v[0]);
}

/* Completes a command's document after its last run, or for a draft of a hunt's reports. */
#include "report/summary/closing.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/whole_file.h"
#include "masking/masking.h"
#include "report/report_cause.h"
#include "report/report_disk.h"
#include "report/report_parts.h"
#include "report/summary/page_source.h"
#include "run/host_files/epoch.h"

#include <inttypes.h>
#include <string.h>

/* ---- the text ---- */

static void add_count(struct buf *out, uint64_t n, const char *what)
{
	if (n)
		buf_addf(out, ", %" PRIu64 " %s", n, what);
}

/* Appends the counts of the runs' outcomes, such as "5 runs: 4 passed, 1 failed". */
static void add_counts(const struct reporter *r, const struct tally *tally, struct buf *out)
{
	const char *unit = document_unit(&r->document);

	buf_addf(out, "%s%" PRIu64, tally->signal ? "interrupted: " : "", tally->done);
	if (tally->signal && tally->total != UINT64_MAX)
		buf_addf(out, " of %" PRIu64 " %ss: ", tally->total, unit);
	else
		buf_addf(out, " %s%s: ", unit, tally->done == 1 ? "" : "s");
	buf_addf(out, "%" PRIu64 " passed", tally->count[OUTCOME_PASSED]);
	if (r->o->scenario.duration_ns)
		buf_addf(out, " (%" PRIu64 " hit the time horizon)", tally->horizons);
	buf_addf(out, ", %" PRIu64 " failed", tally_bad(tally) - tally->unclear);
	add_count(out, tally->unclear, "unclear");
	add_count(out, tally->known, "known");
	add_count(out, tally->out_of_retries, "gave up");
	add_count(out, tally->invalid, "invalid");
	add_count(out, tally->gave_up - MIN(tally->out_of_retries, tally->gave_up), "inconclusive");
	add_count(out, tally->unchecked, "unknown");
	add_count(out, tally->empty, "without evidence");
}

static void add_warnings(const struct reporter *r, const struct tally *tally, struct console_text *out)
{
	for (const struct warning *w = r->warnings; w < r->warnings + r->nwarnings; w++) {
		if (!w->seeds)
			console_add(out, FORM_WARNING, "%s", w->text);
		else if (!tally_refutes(tally, w->text))
			console_add(out, FORM_WARNING, "%s (in %" PRIu64 " %s%s)", w->text, w->seeds,
				    document_unit(&r->document), w->seeds == 1 ? "" : "s");
	}
}

/* Appends the warnings, and the counts of runs and operations. */
static void add_totals(const struct reporter *r, const struct tally *tally, struct console_text *out)
{
	const double rate = (double)tally->done * 1000 / (double)MAX(tally->elapsed_ms, 1);
	const int decimals = rate >= 0.1 || !tally->done ? 1 : rate >= 0.01 ? 3 : 5;
	const bool is_hunt = r->style == REPORT_HUNT;
	struct buf text = {0};

	add_warnings(r, tally, out);
	add_counts(r, tally, &text);
	buf_adds(&text, " in ");
	elapsed_add(&text, tally->elapsed_ms);
	buf_addf(&text, " (%.*f %ss/s)\n", decimals, rate, document_unit(&r->document));
	if (r->ops.all && (!is_hunt || r->lists_all || !tally_bad(tally)))
		reporter_add_operations(&r->ops, &text);
	console_take(out, &text);
	if (!tally_bad(tally))
		availability_text(&r->availability, out);
	if (tally->unchecked)
		console_say(out, "%" PRIu64 " inconclusive: the history check exceeded its budget", tally->unchecked);
	if (is_hunt && tally->thin)
		console_say(out,
			    "%" PRIu64 " of the passes %s thin, with under a fifth of the first run's %" PRIu64
			    " ok operations",
			    tally->thin, tally->thin == 1 ? "is" : "are", tally->control_ops);
	if (tally->ended_early)
		console_say(out,
			    "%" PRIu64 " of the passes ended as soon as a restarted node had answered a few requests",
			    tally->ended_early);
	if (tally->needs_match && !tally->found && tally->worst != STATUS_PASS)
		console_say(out, "no seed printed a line that matches");
}

/*
 * Appends the counts of the injected faults for a passing sweep, where they are evidence, or if an option asks for
 * them. A passing hunt has its list "tested" instead.
 */
static void add_faults(const struct reporter *r, const struct tally *tally, struct buf *out)
{
	const bool is_sweep = r->style == REPORT_SWEEP;

	if (!cause_tally_is_empty(&r->faults) && (r->lists_all || (is_sweep && !tally_bad(tally))))
		cause_add_tally(&r->faults, r->o->fault_counts, out);
	else if (cause_tally_is_empty(&r->faults) && options_ask_for_faults(r->o) && tally->done && is_sweep)
		buf_addf(out, "no fault was injected in any seed%s\n", WHY_NO_FAULT);
}

/* Adds the lists and the notes that a sweep and a hunt both have. */
static void describe_runs(struct reporter *r, const struct tally *tally)
{
	struct document *d = &r->document;
	struct buf text = {0};

	coverage_text(&r->coverage, document_unit(d), &text);
	console_take(&d->part[PART_LISTS], &text);
	if (!tally_bad(tally)) /* it limits what a pass means, and has no bearing on a failure */
		report_durable(r->o->cfg.durable, &text);
	reporter_add_auto_nodes(r, &text);
	add_faults(r, tally, &text);
	edges_seen_text(&r->edges, &text);
	groups_text(&r->gave_up, "inconclusive runs", document_unit(d), &text);
	if (!tally->decided)
		groups_text_example(&r->gave_up, document_unit(d), &text);
	if (r->style == REPORT_HUNT && r->gave_up.n)
		buf_adds(&text, "  to replay such a run, hunt with -keep, which stores it as .simrun/hunt-SEED-RUN\n");
	value_counts_text(&r->values, true, &text);
	console_take(&d->part[PART_NOTES], &text);
	add_totals(r, tally, &d->part[PART_NOTES]);
	console_append(&d->part[PART_NOTES], &r->culprit.hints);
}

/* Adds what a sweep has not tested, and says that too if it has passed. */
static void add_sweep_limits(struct reporter *r, const struct tally *tally)
{
	struct strvec *untested = &r->document.untested;
	struct buf text = {0};

	if (!r->faults.kind[fault_kind_find("power", 5) - fault_kinds].applied)
		strvec_add(untested, "power loss");
	if (r->o->cfg.preempt == PREEMPT_OFF)
		strvec_add(untested, "thread switches between syscalls");
	if (!tally->faulted)
		strvec_add(untested, "any fault");
	else if (tally->faulted < tally->done)
		strvec_addf(untested, "any fault in %" PRIu64 " of the seeds", tally->done - tally->faulted);
	for (size_t i = 0; i < untested->n; i++)
		buf_addf(&text, "%s%s", i ? ", " : "not tested: ", untested->v[i]);
	if (text.len && !r->culprit.commands.n && tally_status(tally) == STATUS_PASS && !tally->signal)
		console_say(&r->document.part[PART_NEXT], "%s; simrun hunt searches further", text.data);
	buf_clear(&text);
}

static void describe_sweep(struct reporter *r, const struct tally *tally)
{
	struct document *d = &r->document;
	struct buf text = {0};

	if (r->nverdicts > VERDICT_LINES)
		console_say(&d->part[PART_RUNS], "… and %" PRIu64 " more", r->nverdicts - VERDICT_LINES);
	describe_runs(r, tally);
	groups_text(&r->groups, "failures", "seed", &text);
	console_take(&d->part[PART_LISTS], &text);
	console_append(&d->part[PART_NEXT], &r->culprit.commands);
	add_sweep_limits(r, tally);
}

bool closing_is_passed_hunt(const struct reporter *r, const struct tally *tally)
{
	return r->style == REPORT_HUNT && tally_status(tally) == STATUS_PASS && !tally->signal &&
	       !document_count(&r->document, FIND_MATCH);
}

/*
 * Marks the JUnit report and the file of -finds as unfinished. The line for -finds has the form of a find, so that a
 * reader that does not know the key "unfinished" takes it for a new one.
 */
static void mark_unfinished(struct document *d, const char *why)
{
	summary_add_test(d, "verdict", OUTCOME_ERROR, "unfinished", why);
	buf_addf(&d->finds_json,
		 "{\"message\":\"%s\",\"unfinished\":true,\"causes\":[],\"runs\":0,"
		 "\"matched_output\":false,\"shrunk\":false,\"lacks_retry\":false,\"tolerated\":false}\n",
		 why);
}

static void describe_hunt(struct reporter *r, const struct tally *tally)
{
	struct console_text *part = r->document.part;
	struct buf text = {0};

	if (closing_is_passed_hunt(r, tally)) {
		reporter_pass_lists(r, &part[PART_LISTS]);
		reporter_pass_advice(r, &part[PART_NEXT]);
		add_warnings(r, tally, &part[PART_BRIEF]);
		report_durable(r->o->cfg.durable, &text);
		value_counts_text(&r->values, false, &text);
		console_take(&part[PART_BRIEF], &text);
		reporter_pass_warnings(r, &part[PART_BRIEF]);
		reporter_pass_brief(r, &part[PART_BRIEF]);
	}
	describe_runs(r, tally);
	if (tally->signal && tally->done && !tally_bad(tally) && r->announces_page)
		reporter_interrupted_brief(r, &part[PART_NOTES]);
	if ((tally->signal || tally->worst == STATUS_HARNESS) && !tally_bad(tally))
		mark_unfinished(&r->document, "a signal or an error has ended the hunt");
}

/* Adds the few lines that a search with its own text does not write itself. */
static void describe_search(struct reporter *r)
{
	struct buf text = {0};

	if (r->o->scenario.catalog.n)
		coverage_text(&r->coverage, "run", &text);
	console_take(&r->document.part[PART_LISTS], &text);
	report_durable(r->o->cfg.durable, &text);
	console_take(&r->document.part[PART_NOTES], &text);
}

void closing_doubt(const struct tally *tally, struct buf *out)
{
	if (command_judge(tally, out) == STATUS_PASS)
		accepted_gaps_add(out, "", tally_accepted_gaps(tally));
}

/* Returns the number of accepted runs whose failure needs more than the command's bounds allow. */
static uint64_t tolerated_runs(const struct document *d, const struct tally *tally)
{
	uint64_t n = 0;

	for (size_t i = 0; i < d->nfinds; i++)
		n += d->finds[i].status == FIND_TOLERATED ? d->finds[i].count : 0;
	return MIN(n, tally->known); /* a run may show several finds */
}

static void add_verdict(struct reporter *r, const struct tally *tally)
{
	struct document *d = &r->document;
	struct last_line *l = &r->last_line;
	struct buf doubt = {0};

	last_line_count(l, tally);
	l->ms = tally->elapsed_ms;
	for (size_t i = 0; d->kind == DOCUMENT_SWEEP && i < r->groups.n; i++)
		l->finds += status_is_failure(verdict_status(r->groups.v[i].failure.cls)) && !r->groups.v[i].is_unclear;
	for (size_t i = 0; d->kind != DOCUMENT_SWEEP && i < d->nfinds; i++)
		l->finds += d->finds[i].status == FIND_NEW && !d->finds[i].is_unclear;
	l->known_finds = document_count(d, FIND_KNOWN);
	l->excused += tolerated_runs(d, tally);
	l->lacks_effect = d->kind != DOCUMENT_SUITE;
	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		l->lacks_effect &= !r->faults.kind[kind].effective || (fault_kinds[kind].flags & KIND_NO_FAULT);
	last_line_add(l, (int)tally_status(tally), &d->part[PART_VERDICT]);
	if (r->many && (!l->out || tally->signal)) /* otherwise the last line has it */
		closing_doubt(tally, &doubt);
	console_take(&d->part[PART_ALERTS], &doubt);
}

/* ---- the page ---- */

/*
 * Returns `first` with the words of `argv` after its first, while the line is shorter than `most`. It never cuts a
 * word, because masking would miss a part of a secret.
 */
static char *command_text(const char *first, char *const *argv, size_t most)
{
	struct buf line = {0};
	bool fits = true;

	buf_addf(&line, "%s", first);
	for (size_t i = 1; fits && argv && *argv && argv[i]; i++) {
		fits = line.len + strlen(argv[i]) < most;
		buf_adds(&line, fits ? " " : " …");
		if (fits)
			shell_quote(&line, argv[i]);
	}
	return line.data;
}

static char *own_command_line(void)
{
	struct buf text = {0};
	struct strvec words = {0};
	char *line;

	whole_file_read(AT_FDCWD, "/proc/self/cmdline", &text, SIZE_MAX);
	for (size_t at = 0; at < text.len; at += strlen(text.data + at) + 1)
		strvec_add(&words, text.data + at);
	line = command_text("simrun", words.v, SIZE_MAX);
	strvec_clear(&words);
	buf_clear(&text);
	return line;
}

static void add_tables(const struct reporter *r, struct document_page *page)
{
	for (const struct covered *v = r->coverage.v; v < r->coverage.v + r->coverage.n; v++) {
		struct buf margin = {0};

		if (v->p.has_margin)
			property_print_margin(&v->p, &margin);
		ARRAY_APPEND(page->properties, page->nproperties,
			     (struct document_property){property_kind_name(v->p.kind), coverage_missing_how(v),
							xstrdup(v->p.message),
							v->p.location ? xstrdup(short_location(v->p.location)) : NULL,
							margin.data, v->seeds_reached, v->seeds_true});
	}
	for (unsigned i = 0; i < fault_nkinds(); i++)
		if (r->faults.kind[i].applied)
			ARRAY_APPEND(page->faults, page->nfaults,
				     (struct document_fault){fault_kinds[i].name, r->faults.kind[i].seeds,
							     r->faults.kind[i].applied, r->faults.kind[i].effective});
}

/* Adds what only the page shows, if the command can have one. */
static void describe_page(struct reporter *r, const struct reach *reach)
{
	enum { TITLE_BYTES = 60 };
	struct document *d = &r->document;
	struct document_page *page = &d->page;

	if (!r->page.out.file && !r->announces_page)
		return;
	page->title = command_text(d->program, r->o->cfg.argv, TITLE_BYTES);
	page->command_line = own_command_line();
	page->written_s = epoch_now();
	page->has_excused = r->excused.n;
	add_tables(r, page);
	page_add_sources(d);
	unnoticed_html(&r->excused, "excused", "Excused failures", &page->reached);
	if (r->style != REPORT_HUNT)
		return;
	page->nunnoticed = reach->unnoticed.n;
	reach_html(reach, &page->reached);
	if (page->next_draft_ms || !document_count(d, FIND_NEW)) {
		const struct explored explored = reach_explored(reach, &r->pass.explored);
		struct buf survived = {};

		explored_html(&explored, &page->explored);
		reporter_pass_survived(r, &survived);
		if (survived.len) /* it has only fixed words and numbers */
			buf_addf(&page->explored, "<p id=\"survived\">%s</p>\n", survived.data);
		buf_clear(&survived);
	}
}

/* ---- secrets ---- */

static void gather(void *all, char *text)
{
	buf_adds(all, text);
	buf_addc(all, '\n');
}

static void scatter(void *ctx, char *text)
{
	const char **from = ctx;
	const size_t n = strlen(text);

	memcpy(text, *from, n); /* NOLINT(bugprone-not-null-terminated-result): the text keeps its NUL */
	*from += n + 1;
}

/* The texts are masked together, because a secret such as a private key can span the lines of a find. */
void closing_mask(struct document *d)
{
	struct buf all = {0};

	document_each_text(d, gather, &all);
	if (masking_apply(&all, MASK_TEXT)) {
		const char *from = all.data;

		document_each_text(d, scatter, (void *)&from);
		ENSURE(from == all.data + all.len);
	}
	buf_clear(&all);
	masking_apply(&d->page.explored, MASK_MARKUP);
	masking_apply(&d->page.reached, MASK_MARKUP);
	masking_apply(&d->finds_json, MASK_JSON);
	masking_apply(&d->unreached_json, MASK_JSON);
}

/* ---- the whole document ---- */

void closing_end(struct reporter *r, const struct tally *tally)
{
	struct document *d = &r->document;

	reach_end(&r->reach);
	d->runs = tally->done;
	if (d->kind == DOCUMENT_SWEEP)
		summary_end_sweep(d, &r->groups);
	summary_add_verdict(d, tally, &r->coverage);
	if (r->style == REPORT_SWEEP)
		describe_sweep(r, tally);
	else if (r->style == REPORT_HUNT)
		describe_hunt(r, tally);
	else if (r->style == REPORT_SEARCH)
		describe_search(r);
	else if (tally->signal)
		add_totals(r, tally, &d->part[PART_NOTES]);
	add_verdict(r, tally);
	describe_page(r, &r->reach);
	unreached_json(&r->reach.unreached, &d->unreached_json);
	closing_mask(d);
}

/*
 * Adds a failed JUnit test case for each new find that has none yet. A run gets its own test case only once its failure
 * is confirmed, which may wait for its shrinking.
 */
static void add_pending_failures(struct document *d)
{
	for (const struct document_find *find = d->finds; find < d->finds + d->nfinds; find++) {
		bool is_pending = find->status == FIND_NEW;

		for (size_t i = 0; is_pending && i < d->ntests; i++)
			is_pending = d->tests[i].run != find->run;
		if (is_pending)
			summary_add_test(d, "unexplained", OUTCOME_FAILED, "unfinished", find->heading)->run =
				find->run;
	}
}

void closing_draft(struct reporter *r, const struct tally *tally, const struct reach *reach, int64_t pause_ms)
{
	struct document *d = &r->document;
	struct buf counts = {0};

	d->runs = tally->done;
	d->elapsed_ms = tally->elapsed_ms;
	d->page.next_draft_ms = pause_ms;
	add_warnings(r, tally, &d->part[PART_NOTES]);
	add_counts(r, tally, &counts);
	console_add(&d->part[PART_VERDICT], FORM("RUNNING", .colour = tally_bad(tally) ? CONSOLE_RED : CONSOLE_PLAIN),
		    "%s", counts.data);
	buf_clear(&counts);
	add_pending_failures(d);
	mark_unfinished(d, "the hunt is still running, or was killed");
	describe_page(r, reach);
	closing_mask(d);
}

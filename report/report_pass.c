/* What a hunt that has passed says about the user's program: a short form, and the lists of -v. */
#include "report/report_parts.h"

#include "base/mem.h"
#include "report/document/terminal.h"

#include <inttypes.h>
#include <string.h>

enum { BRANCHES_MAX = 4, OUTPUT_MAX = 3, QUOTATION_COLUMNS = 200 };
/* A pass has BRIEF_LINES before its page and its verdict. It gets more rather than cut "explored:" to too few. */
enum { BRIEF_LINES = 9, EXPLORED_LEAST = 3 };
/* How many of the functions that never ran a pass names, and how many it does with -v. */
enum { UNREACHED_NAMED = 3, UNREACHED_LISTED = 20 };

#define ROW(label) FORM(label, .column = sizeof "explored:", .fit = CONSOLE_WRAP)
#define ITEM FORM(.indent = 2, .fit = CONSOLE_WRAP)

/* ---- the short form ---- */

/* Crashes, power losses, graceful stops and actions are counted apart from the other faults of their groups. */
enum { CRASHES, POWER_LOSSES, STOPS, ACTIONS, GROUPS };

static unsigned sort_of(unsigned kind)
{
	if (!strcmp(fault_kinds[kind].name, "crash") || !strcmp(fault_kinds[kind].name, "new-address"))
		return CRASHES;
	if (fault_kinds[kind].flags & KIND_GRACEFUL)
		return STOPS;
	if (fault_kinds[kind].flags & KIND_ACTION)
		return ACTIONS;
	return !strcmp(fault_kinds[kind].name, "power") ? POWER_LOSSES : GROUPS + fault_kinds[kind].group;
}

void reporter_pass_survived(const struct reporter *r, struct buf *out)
{
	static const char *const nouns[][2] = {
		[CRASHES] = {"crash", "crashes"},
		[POWER_LOSSES] = {"power loss", "power losses"},
		[STOPS] = {"graceful shutdown", "graceful shutdowns"},
		[ACTIONS] = {"action", "actions"},
		[GROUPS + FAULT_NODES] = {"process pause or slowdown", "process pauses or slowdowns"},
		[GROUPS + FAULT_NETWORK] = {"network outage or disruption", "network outages or disruptions"},
		[GROUPS + FAULT_CALLS] = {"failed or delayed syscall", "failed or delayed syscalls"},
		[GROUPS + FAULT_DISKS] = {"disk error or delay", "disk errors or delays"},
		[GROUPS + FAULT_CLOCKS] = {"clock jump or drift", "clock jumps or drifts"},
		[GROUPS + FAULT_RUN] = {"late start", "late starts"},
	};
	uint64_t count[ARRAY_LEN(nouns)] = {0};
	struct buf text = {0};

	for (unsigned kind = 0; kind < fault_nkinds(); kind++)
		if (!(fault_kinds[kind].flags & KIND_NO_FAULT))
			count[sort_of(kind)] += r->pass.survived.kind[kind].effective;
	for (size_t sort = 0; sort < ARRAY_LEN(nouns); sort++)
		if (count[sort])
			buf_addf(&text, "%s%" PRIu64 " %s", text.len ? ", " : "", count[sort],
				 nouns[sort][count[sort] > 1]);
	if (r->pass.switch_runs)
		buf_addf(&text, "%s%" PRIu64 " run%s with forced thread switches", text.len ? ", " : "",
			 r->pass.switch_runs, r->pass.switch_runs == 1 ? "" : "s");
	if (r->pass.aged_runs)
		buf_addf(&text, "%s%" PRIu64 " run%s with an aged store", text.len ? ", " : "", r->pass.aged_runs,
			 r->pass.aged_runs == 1 ? "" : "s");
	if (text.len)
		buf_addf(out, "survived: %s", text.data);
	buf_clear(&text);
}

/* Appends the "limits:" lines: the share of the faults at writes that were tested, and the longest outages. */
static void add_limits(const struct reporter *r, struct console_text *out)
{
	struct buf lines[3] = {};
	const char *label = "limits:";

	requests_text_share(&r->reach.requests, &lines[0]);
	outages_text(&r->reach.outages, "", &lines[1]);
	if (r->pass.outage && !lines[1].len)
		buf_adds(&lines[2], r->pass.outage);
	for (size_t i = 0; i < ARRAY_LEN(lines); i++) {
		if (lines[i].len) {
			console_add(out, ROW(label), "%s", lines[i].data);
			label = nullptr;
		}
		buf_clear(&lines[i]);
	}
}

/*
 * Appends the "excused:" lines, which name the first excused failure of a run that did not fail. Known and
 * tolerated finds have their own text.
 */
static void add_excused(const struct unnoticed *excused, struct console_text *out)
{
	static const char *const events[] = {
		[EXCUSE_STOP] = "a server exited on an injected disk error; simrun restarted it, and the test passed "
				"(to test without that restart: -faults disk-error:then=continue)",
		[EXCUSE_WARNING] = "a program panicked or a sanitizer reported an error; to fail on that, "
				   "add -panics fail",
		[EXCUSE_RESTART] =
			"simrun killed and restarted a server after an injected disk error or short write, "
			"and the test passed (to test without that restart: -faults disk-error:then=continue)",
		[EXCUSE_POLICY] =
			"a server exited with an error; its restart policy started it again, and the test passed",
		[EXCUSE_GAVE_UP] =
			"a client gave up under a fault that outlasts its retries, so the run has no verdict "
			"(to test what follows: catch the error, and call simrun quiet)",
	};

	for (const struct unnoticed_error *e = excused->v; e < excused->v + excused->n; e++)
		if (e->excuse < ARRAY_LEN(events) && events[e->excuse]) {
			console_add(out, ROW("excused:"), "in run %" PRIu64 ", %s%s", e->run, events[e->excuse],
				    excused->n > 1 ? " (the report has the others)" : "");
			if (e->excuse != EXCUSE_RESTART)
				console_add(out, ROW(NULL), "its output: %s", e->text.data);
			return;
		}
}

static void add_untested(const struct reporter *r, struct console_text *out)
{
	struct buf blocked = {0};

	for (size_t i = 0; i < r->pass.blocked.n; i++)
		buf_addf(&blocked, "%s%s", i ? "; " : "", r->pass.blocked.v[i]);
	if (blocked.len)
		console_add(out, ROW("untested:"), "%s; the report lists the rest", blocked.data);
	buf_clear(&blocked);
}

/* `lead` begins the sentence about exceptions and error exits that no check has noticed. */
static void add_warnings(const struct reporter *r, const char *lead, struct console_text *out)
{
	const struct unnoticed *errors = &r->reach.unnoticed;
	struct buf unknown_writes = {0};

	requests_text_unknown_writes(&r->reach.requests, &unknown_writes);
	if (unknown_writes.len)
		console_add(out, FORM_WARNING, "%s", unknown_writes.data);
	buf_clear(&unknown_writes);
	if (errors->n)
		console_add(out, FORM_WARNING, "%s %zu exception%s or error exit%s%s %s", lead, errors->n,
			    errors->n == 1 ? "" : "s", errors->n == 1 ? "" : "s",
			    errors->n == 1 ? ":" : "; the report lists them, and the rarest is:", errors->v->text.data);
	add_excused(&r->excused, out);
}

void reporter_pass_warnings(const struct reporter *r, struct console_text *out)
{
	add_warnings(r, "the test passed despite", out);
}

void reporter_pass_brief(const struct reporter *r, struct console_text *out)
{
	const struct explored explored = reach_explored(&r->reach, &r->pass.explored);
	struct console_text head = {0}, tail = {0};
	size_t used;

	add_limits(r, &head);
	availability_text(&r->availability, &head);
	unreached_text(&r->reach.unreached, UNREACHED_NAMED, &tail);
	add_untested(r, &tail);
	reporter_pass_advice(r, &tail);
	used = MIN(head.n + tail.n, (size_t)(BRIEF_LINES - EXPLORED_LEAST));
	explored_text(&explored, BRIEF_LINES - used, &head);
	console_append(out, &head);
	console_append(out, &tail);
	console_clear(&head);
	console_clear(&tail);
}

void reporter_interrupted_brief(const struct reporter *r, struct console_text *out)
{
	const struct explored explored = reach_explored(&r->reach, &r->pass.explored);
	const char *page = r->live_page.path ?: r->o->html_path;

	add_warnings(r, "the runs so far had", out);
	explored_text(&explored, EXPLORED_ROWS, out);
	unreached_text(&r->reach.unreached, UNREACHED_NAMED, out);
	if (page)
		console_say(out, "report: %s", page);
}

void reporter_pass_advice(const struct reporter *r, struct console_text *out)
{
	struct buf wider = {0};

	for (size_t i = 0; i < r->pass.notes.n; i++)
		console_add(out, FORM("note:", .fit = CONSOLE_WRAP), "%s", r->pass.notes.v[i]);
	if (!r->pass.next_command.len)
		return;
	if (unreached_advice(&r->reach.unreached, &wider)) {
		console_add(out, FORM("next:", .colour = CONSOLE_BOLD, .fit = CONSOLE_WRAP), "%s", wider.data);
		if (r->pass.has_untried)
			console_add(out, FORM(.column = sizeof "next:"), "for the untried faults: %s",
				    r->pass.next_command.data);
		buf_clear(&wider);
		return;
	}
	console_add(out, FORM("next:", .colour = CONSOLE_BOLD), "%s", r->pass.next_command.data);
	console_add(out, FORM(.column = sizeof "next:", .fit = CONSOLE_WRAP), "because %s", r->pass.next_reason);
}

/* ---- the lists ---- */

static void add_title(struct console_text *out, size_t items, const char *title)
{
	if (items)
		console_add(out, FORM(.colour = CONSOLE_BOLD), "%s:", title);
}

/* Appends the text as a line if there is any, and clears it. */
static void add_line(struct console_text *out, struct buf *text)
{
	if (text->len)
		console_add(out, FORM(.fit = CONSOLE_WRAP), "%s", text->data);
	buf_clear(text);
}

/* Appends a line of source or output, cut if it is long, and clears the text. */
static void add_quotation(struct console_text *out, struct buf *text)
{
	struct buf row = {0};

	terminal_add_cut(text->data, QUOTATION_COLUMNS - 2, &row);
	console_add(out, FORM(.indent = 2, .fit = CONSOLE_CUT), "%s", row.data);
	buf_clear(&row);
	buf_clear(text);
}

static void add_errors(struct console_text *out, const struct unnoticed *errors, enum excuse excuse, const char *title)
{
	struct buf text = {0};

	for (size_t i = 0; i < errors->n; i++)
		if (errors->v[i].excuse == excuse)
			unnoticed_text(&errors->v[i], &text);
	add_title(out, text.len, title);
	console_add_each(out, FORM(NULL), text.len ? text.data : NULL);
	buf_clear(&text);
}

void reporter_pass_lists(const struct reporter *r, struct console_text *out)
{
	const struct reach *reach = &r->reach;
	const struct branch *best[BRANCHES_MAX];
	const size_t nbranches = branches_best(&reach->branches, best, BRANCHES_MAX);
	struct strvec writes = {0};
	struct buf text = {0};

	reach_text_counts(reach, true, &text);
	add_line(out, &text);
	unreached_text(&reach->unreached, UNREACHED_LISTED, out);
	requests_text_share(&reach->requests, &text);
	add_line(out, &text);
	reporter_pass_survived(r, &text);
	add_line(out, &text);
	outages_text(&reach->outages, "", &text);
	add_line(out, &text);
	add_errors(out, &reach->unnoticed, EXCUSE_NONE, "exceptions that the test did not notice");
	add_errors(out, &r->excused, EXCUSE_STOP, "nodes that exited after a disk error");
	add_errors(out, &r->excused, EXCUSE_RESTART, "nodes that simrun restarted after a disk error");
	add_errors(out, &r->excused, EXCUSE_POLICY,
		   "nodes that exited with an error, and were restarted by their policy");
	requests_untested_writes(&reach->requests, &writes);
	add_title(out, writes.n, "write requests that were not yet tested with these faults");
	for (size_t i = 0; i < writes.n; i++)
		console_add(out, ITEM, "%s", writes.v[i]);
	strvec_clear(&writes);
	add_title(out, nbranches, "uncovered lines in functions that ran");
	for (size_t i = 0; i < nbranches; i++) {
		reach_text_branch(best[i], &text);
		add_quotation(out, &text);
	}
	add_title(out, reach->output.n, "rarest output");
	for (size_t i = 0; i < MIN(reach->output.n, (size_t)OUTPUT_MAX); i++) {
		reach_text_output(&reach->output.v[i], &text);
		add_quotation(out, &text);
	}
	requests_text_unknown_writes(&reach->requests, &text);
	add_line(out, &text);
	reach_text_missing(reach, &text);
	add_line(out, &text);
	reach_text_gaps(reach, &text);
	add_line(out, &text);
}

#include "run/result/gaps.h"

#include "base/parse/json_text.h"

#include <stdio.h>
#include <string.h>

static_assert(GAPS < 8 * sizeof(gap_set), "a gap_set must hold every gap");

/*
 * A gap's sentence has its subject between `before` and `after`. Users give the names to -accept, and journals store
 * them, so a name never changes.
 */
static const struct {
	const char *name, *before, *after;
} kinds[GAPS] = {
	[GAP_IDLE_FAULT] = {"idle-fault", "-fault ", " had no effect"},
	[GAP_IDLE_PIN] = {"idle-pin", "the stored fault ", " rarely or never fires"},
	[GAP_UNMATCHED_LOSS] = {"unmatched-loss", "lose= of the fault ", " names no file that its node wrote"},
	[GAP_NO_FAULT] = {"no-fault", "no fault had an effect (give -faults a rate, or use -faults none)", ""},
	[GAP_NO_SEARCH] = {"no-search", "-for left time only for the run without faults", ""},
	[GAP_NO_HUNT] = {"no-hunt", "retest could not hunt, because no run without faults passes", ""},
	[GAP_IDLE_SWITCH] = {"idle-switch", "the switch at ", " had no effect"},
	[GAP_IDLE_ACTION] = {"idle-action", "the action ", " never succeeded"},
	[GAP_ALL_SKIPPED] = {"all-skipped", "every test was skipped", ""},
	[GAP_NO_TEST] = {"no-test", "the test runner ran no test", ""},
	[GAP_PINNED_TEST] = {"pinned-test", "the pinned test ", ""},
	[GAP_NOT_BUILT] = {"not-built", "retest cannot build the test of a pin without \"runner\"", ""},
	[GAP_NOT_REPRODUCED] = {"not-reproduced", "a failure of -failed was not reproduced", ""},
	[GAP_MALFORMED_CHECK] = {"malformed-check", "a call of simrun fail, prop or op had wrong arguments", ""},
	[GAP_UNREACHED_PROPERTY] = {"unreached-property", "a property was never reached or never true", ""},
	[GAP_NO_SETUP] = {"no-setup", "no program reported setup-complete", ""},
	[GAP_UNSTARTED_NODE] = {"unstarted-node", "node ", " was never started"},
	[GAP_FAILED_NODE] = {"failed-node", "node ", " exited with an error before any fault, and stayed down"},
	[GAP_UNFINISHED_WORK] = {"unfinished-work", "",
				 " had neither finished nor checked anything at the virtual time limit"},
	[GAP_UNFINISHED_DRIVER] = {"unfinished-driver", "the driver had not ended at the virtual time limit", ""},
	[GAP_UNFINISHED_CHECK] = {"unfinished-check", "the final check of ", " did not finish"},
	[GAP_UNTESTED_TARGET] = {"untested-target", "the target ", ""},
	[GAP_FAILED_WRITES] = {"failed-writes", "the fill, or nine of ten writes or more, failed without any fault",
			       ""},
	[GAP_DISTURBED] = {"disturbed", "simrun disturbed the program, and went on without ", ""},
	[GAP_UNTESTED_VALUE] = {"untested-value", "no run with ", " reached a verdict"},
	[GAP_UNCOMPARED_CAUSE] = {"uncompared-cause",
				  "-for left no time to check whether another failure has the stored cause", ""},
	[GAP_COMPOSE_OPTION] = {"compose-option", "x-simrun has changed its ",
				", but retest uses the recorded value; pin a new run"},
	[GAP_AVAILABILITY] = {"availability", "-available was not tested: ", ""},
	[GAP_UNREADABLE] = {"unreadable-runtime", "the check for deadlocks was incomplete in ", ""},
	[GAP_OTHER] = {"other", "", ""},
};

/* Returns the gap with the name of n bytes, or GAPS. */
static enum gap gap_named(const char *name, size_t n)
{
	enum gap gap = 0;

	while (gap < GAPS && (strlen(kinds[gap].name) != n || memcmp(kinds[gap].name, name, n) != 0))
		gap++;
	return gap;
}

static void set_subject(struct gap_entry *entry, const char *subject, size_t n)
{
	snprintf(entry->subject, sizeof entry->subject, "%.*s", (int)n, subject);
}

/* Sets *entry from a line of a list. Returns false if the line has another form. */
static bool read_line(const char *line, struct gap_entry *entry)
{
	const size_t name = strcspn(line, "\t\n");

	entry->gap = line[name] == '\t' ? gap_named(line, name) : GAPS;
	if (entry->gap != GAPS)
		set_subject(entry, line + name + 1, strcspn(line + name + 1, "\n"));
	return entry->gap != GAPS;
}

bool gaps_next(const struct buf *gaps, struct gap_entry *entry)
{
	if (entry->next >= gaps->len)
		return false;
	ENSURE(read_line(gaps->data + entry->next, entry));
	entry->next += strcspn(gaps->data + entry->next, "\n") + 1;
	return true;
}

/* Returns whether the entry is this gap. A NULL subject matches any. */
static bool is_gap(const struct gap_entry *entry, enum gap gap, const char *subject)
{
	struct gap_entry wanted;

	if (entry->gap != gap || !subject)
		return entry->gap == gap;
	set_subject(&wanted, subject, strcspn(subject, "\n"));
	return !strcmp(entry->subject, wanted.subject);
}

bool gaps_contain(const struct buf *gaps, enum gap gap, const char *subject)
{
	gaps_each(entry, gaps)
		if (is_gap(&entry, gap, subject))
			return true;
	return false;
}

bool gaps_have(const struct buf *gaps, enum gap gap)
{
	return gaps_contain(gaps, gap, NULL);
}

void gap_add(struct buf *gaps, enum gap gap, const char *subject)
{
	if (!gaps_contain(gaps, gap, subject))
		buf_addf(gaps, "%s\t%.*s\n", kinds[gap].name, (int)strcspn(subject, "\n"), subject);
}

void gaps_add_all(struct buf *gaps, const struct buf *from, gap_set set)
{
	gaps_each(entry, from)
		if (set & GAP_BIT(entry.gap))
			gap_add(gaps, entry.gap, entry.subject);
}

void gaps_remove(struct buf *gaps, enum gap gap, const char *subject)
{
	struct buf rest = {0};

	gaps_each(entry, gaps)
		if (!is_gap(&entry, gap, subject))
			gap_add(&rest, entry.gap, entry.subject);
	buf_clear(gaps);
	*gaps = rest;
}

void gaps_load(struct buf *gaps, const char *stored)
{
	for (size_t n; *stored; stored += n + (stored[n] == '\n')) {
		struct gap_entry entry;

		n = strcspn(stored, "\n");
		if (!read_line(stored, &entry)) {
			entry.gap = GAP_OTHER;
			set_subject(&entry, stored, n);
		}
		gap_add(gaps, entry.gap, entry.subject);
	}
}

void gap_say(struct buf *text, enum gap gap, const char *subject)
{
	buf_addf(text, "%s%s%s\n", kinds[gap].before, subject, kinds[gap].after);
}

void gaps_say(struct buf *text, const struct buf *gaps)
{
	gaps_each(entry, gaps)
		gap_say(text, entry.gap, entry.subject);
}

bool gaps_have_sentence(const struct buf *gaps, const char *sentence)
{
	struct buf own = {0};
	bool has = false;

	gaps_each(entry, gaps) {
		buf_reset(&own);
		gap_say(&own, entry.gap, entry.subject);
		has |= strlen(sentence) == own.len - 1 && !memcmp(own.data, sentence, own.len - 1);
	}
	buf_clear(&own);
	return has;
}

json_t *gaps_json(const struct buf *gaps)
{
	json_t *list = json_array();

	gaps_each(entry, gaps)
		json_array_append_new(list, json_pack("{s:s, s:o}", "name", kinds[entry.gap].name, "subject",
						      json_bytes(entry.subject, strlen(entry.subject))));
	return list;
}

int gap_set_parse(gap_set *set, const char *names, struct err *e)
{
	do {
		const size_t n = strcspn(names, ",");
		const enum gap gap = gap_named(names, n);

		if (gap == GAPS)
			return err_set(e, 0,
				       "unknown gap '%.*s'; expected a name such as no-test, as in the last line of a "
				       "command (docs/reference/verdicts.md)",
				       (int)n, names);
		*set |= GAP_BIT(gap);
		names += n;
	} while (*names++);
	return 0;
}

void gap_set_say(struct buf *text, gap_set set)
{
	for (enum gap gap = 0; gap < GAPS; gap++)
		if (set & GAP_BIT(gap))
			buf_addf(text, "%s%s", set & (GAP_BIT(gap) - 1) ? "," : "", kinds[gap].name);
}

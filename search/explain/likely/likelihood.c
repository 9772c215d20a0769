#include "search/explain/likely/likelihood.h"

#include "base/duration.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/result.h"
#include "search/clock/clock.h"
#include "symptom/symptom.h"

#include <string.h>

/*
 * Returns whether the text mentions a crash, which a test runner may report as an ordinary failure of a test. SIGABRT
 * does not count, because assertions end with it.
 */
static bool names_crash(const char *text)
{
	static const char *const words[] = {"SIGSEGV",         "SIGBUS",        "SIGILL",      "SIGFPE",
					    "panic: ",         "fatal error: ", "Sanitizer: ", ": runtime error: ",
					    "double free",     "free(): ",      "malloc(): ",  "DATA RACE",
					    "terminate called"};

	for (size_t i = 0; text && i < ARRAY_LEN(words); i++)
		if (strstr(text, words[i]))
			return true;
	return false;
}

static bool is_crash_or_deadlock(const struct failure *failure)
{
	const json_t *lines = json_object_get(failure->symptom, "lines");

	if (failure->cls == CLASS_DEADLOCK || failure->cls == CLASS_HANG)
		return true;
	if (!strcmp(json_text_at(failure->symptom, "format"), "C assertion"))
		return false;
	for (size_t i = 0; i < json_array_size(lines); i++)
		if (names_crash(json_string_value(json_array_get(lines, i))))
			return true;
	return names_crash(failure->text);
}

struct likely_delays likely_delays(const struct find *find, struct likely_limits limits)
{
	const int64_t any_ns =
		limits.failed_natively || is_crash_or_deadlock(&find->record.failure) ? limits.max_stall_ns : 0;
	const int64_t delay_ns = MAX(any_ns, (int64_t)LIKELY_DELAY_NS);
	const int64_t reply_ns = MAX(any_ns, (int64_t)LIKELY_REPLY_NS);

	return (struct likely_delays){delay_ns, reply_ns, find->demands.stalls_reply ? reply_ns : delay_ns};
}

struct rating rate_find(const struct find *find, struct likely_limits limits)
{
	const struct demands *d = &find->demands;
	const struct likely_delays most = likely_delays(find, limits);
	/* A run with many switches or faults can pass by luck once they change, so only a shrunk find proves a need. */
	const bool is_proved = d->are_needed && find->record.shrunk && !find->record.cut_short;
	/* A stall needs no shrinking if nothing else exceeds the limits, because only the stall has then changed. */
	const bool exceeds_otherwise = d->outage || d->holds_ns > most.delay_ns || d->fault_ns > most.delay_ns ||
				       d->message_ns > most.reply_ns;
	const bool needs_stall = exceeds_otherwise ? is_proved : d->are_needed;
	const int64_t longest_ns = MAX(MAX(find->stall_ns, d->holds_ns), MAX(d->fault_ns, d->message_ns));
	const struct {
		enum obstacle obstacle;
		bool has, needs;
		int64_t delay_ns, limit_ns;
	} rows[] = {
		{OBSTACLE_OUTAGE, d->outage, is_proved, longest_ns, 0},
		{OBSTACLE_MIDNIGHT, clock_blames_midnight(&find->record.causes), true, longest_ns, 0},
		{OBSTACLE_ORDER, d->reordered, find->record.causes.n > 0, longest_ns, 0},
		{d->stalls_reply ? OBSTACLE_REPLY : OBSTACLE_DELAY, find->stall_ns > most.stall_ns, needs_stall,
		 find->stall_ns, most.stall_ns},
		{OBSTACLE_DELAY, d->holds_ns > most.delay_ns, is_proved, d->holds_ns, most.delay_ns},
		{OBSTACLE_DELAY, d->fault_ns > most.delay_ns, is_proved, d->fault_ns, most.delay_ns},
		{OBSTACLE_REPLY, d->message_ns > most.reply_ns, is_proved, d->message_ns, most.reply_ns},
	};
	struct rating rating = {.delay_ns = longest_ns};

	if (verdict_status(find->record.failure.cls) != STATUS_FAIL)
		return (struct rating){LIKELIHOOD_UNDECIDED, OBSTACLE_NO_VERDICT, longest_ns, 0};
	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		const enum likelihood likelihood = rows[i].needs ? LIKELIHOOD_POSSIBLE : LIKELIHOOD_UNDECIDED;

		if (rows[i].has && likelihood > rating.likelihood)
			rating = (struct rating){likelihood, rows[i].obstacle, rows[i].delay_ns, rows[i].limit_ns};
	}
	return rating;
}

void rating_describe(struct rating rating, struct find_lines *out)
{
	const bool is_decided = rating.likelihood == LIKELIHOOD_POSSIBLE;
	struct buf text = {0};
	char delay[32], limit[32];

	if (rating.obstacle == OBSTACLE_NONE || rating.obstacle == OBSTACLE_NO_VERDICT)
		return;
	duration_print(rating.delay_ns, delay, sizeof delay);
	duration_print(rating.limit_ns, limit, sizeof limit);
	buf_adds(&text, is_decided ? "only possible: it fails " : "undecided: it fails ");
	if (rating.obstacle == OBSTACLE_OUTAGE)
		buf_adds(&text, "with an injected outage");
	else if (rating.obstacle == OBSTACLE_MIDNIGHT)
		buf_adds(&text, "if it runs across midnight");
	else if (rating.obstacle == OBSTACLE_ORDER)
		buf_adds(&text, "in an order of tests that your command does not use");
	else
		buf_addf(&text, rating.obstacle == OBSTACLE_REPLY ? "if a message is %s late" : "with a delay of %s",
			 delay);
	if (!is_decided)
		buf_adds(&text, ", but may not need that");
	else if (rating.limit_ns)
		buf_addf(&text, ", and not with %s, the limit for a likely find", limit);
	find_lines_add(out, ROLE_SCOPE, RANK_ALWAYS, text.data);
	buf_clear(&text);
}

const char *likelihood_key(enum likelihood likelihood)
{
	static const char *const keys[LIKELIHOODS] = {"likely", "undecided", "possible"};

	return keys[likelihood];
}

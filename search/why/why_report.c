/* The result of simrun why as JSON and as text. */
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "base/printable.h"
#include "run/result.h"
#include "run/result/trace/lines.h"
#include "search/why/why.h"
#include "store/pin/recorded_failure.h"

#include <inttypes.h>
#include <math.h>
#include <string.h>

enum { LINES_MAX = 24, TEXT_MAX = 400, BAR = 20 };

/* ---- JSON ---- */

struct listing {
	int64_t from_ns, to_ns;
	json_t *all, *events; /* the first LINES_MAX trace lines, with and without syscalls */
	json_int_t nall, nevents;
};

static void list_line(void *ctx, const struct traced_line *line)
{
	struct listing *l = ctx;
	const bool is_event = line->kind != LINE_SYSCALL;
	json_t *j;

	if (line->time_ns < l->from_ns || line->time_ns >= l->to_ns)
		return;
	j = json_pack("{s:I, s:s, s:o, s:I, s:o}", "time_ns", (json_int_t)line->time_ns, "kind",
		      line_kind_name(line->kind), "node", json_bytes(line->node, strlen(line->node)), "tid",
		      (json_int_t)line->tid, "text", json_bytes(line->text, strnlen(line->text, TEXT_MAX)));
	if (l->nall++ < LINES_MAX)
		json_array_append(l->all, j);
	if (is_event && l->nevents++ < LINES_MAX)
		json_array_append(l->events, j);
	json_decref(j);
}

/*
 * Returns the time just after the scheduling step that is under way at `time_ns`, or `time_ns` if the run is idle. A
 * reseed waits for the end of that step, and the trace shows the step's syscall at its end.
 */
static int64_t end_of_step(const struct why *w, int64_t time_ns)
{
	enum { STEP_COSTS = 10 }; /* a gap of more syscall costs than this is idle time */
	const int64_t next = curve_next_syscall(&w->curve, time_ns);

	return next >= 0 && next - time_ns < STEP_COSTS * w->o->run->cfg.call_cost_ns ? next + 1 : time_ns;
}

/*
 * Returns the interval that ends at moment `index` as JSON, with its trace lines. Syscalls are listed only if all lines
 * fit or there is no other event.
 */
static json_t *interval_json(const struct why *w, size_t index)
{
	const struct moment *to = &w->curve.moment[index];
	struct listing l = {.from_ns = to[-1].time_ns,
			    .to_ns = end_of_step(w, to->time_ns),
			    .all = json_array(),
			    .events = json_array()};
	json_t *lines, *j;

	trace_each_line(w->trace_fd, true, list_line, &l);
	lines = l.nall <= LINES_MAX || !l.nevents ? l.all : l.events;
	j = json_pack("{s:I, s:I, s:b, s:O, s:I}", "from_ns", (json_int_t)l.from_ns, "to_ns", (json_int_t)to->time_ns,
		      "significant", curve_rises(&w->curve, index), "events", lines, "events_omitted",
		      l.nall - (json_int_t)json_array_size(lines));
	json_decref(l.all);
	json_decref(l.events);
	return j;
}

static json_t *moment_json(const struct moment *m)
{
	double low, high;

	moment_bounds(m, &low, &high);
	return json_pack("{s:I, s:i, s:i, s:i, s:i, s:i, s:i}", "time_ns", (json_int_t)m->time_ns, "same_failure",
			 (int)m->same, "other_failure", (int)m->other, "passed", (int)m->passed, "undecided",
			 (int)m->undecided, "low_percent", (int)floor(low * 100 + 1e-9), "high_percent",
			 (int)ceil(high * 100 - 1e-9));
}

json_t *why_json(const struct why *w)
{
	const size_t last = curve_inevitable(&w->curve), other = curve_other_rise(&w->curve);
	json_t *moments = json_array();

	for (size_t i = 0; i + 1 < w->curve.n; i++)
		json_array_append_new(moments, moment_json(&w->curve.moment[i]));
	return json_pack("{s:o, s:o, s:O, s:I, s:I, s:I, s:s, s:I, s:b, s:o, s:o?, s:o?, s:o*}", "seed",
			 json_seed(w->seed), "determinism_hash", json_sprintf("%016" PRIx64, w->hash), "failure",
			 w->recorded, "failure_ns", (json_int_t)w->failure.at_ns, "end_ns", (json_int_t)w->end_ns,
			 "samples", (json_int_t)w->o->samples, "later", w->o->keep_later ? "keep" : "drop", "runs",
			 (json_int_t)w->runs, "complete", !w->en.tally.signal && curve_next_moment(&w->curve) < 0,
			 "moments", moments, "inevitable", last ? interval_json(w, last) : NULL, "rise",
			 other ? interval_json(w, other) : NULL, "other_policies",
			 moment_decided(&w->schedules) ? moment_json(&w->schedules) : NULL);
}

/* ---- text ---- */

struct seconds {
	char text[32];
};

static struct seconds seconds(int64_t ns)
{
	struct seconds s;

	snprintf(s.text, sizeof s.text, "%" PRId64 ".%09" PRId64 "s", ns / 1000000000, ns % 1000000000);
	return s;
}

static void print_moment(const struct moment *m, const json_t *j, FILE *out)
{
	const unsigned filled = m->same ? MAX((unsigned)(moment_share(m) * BAR), 1u) : 0;

	fprintf(out, "%15s  %4u of %-4u ", seconds(m->time_ns).text, m->same, moment_decided(m));
	for (unsigned i = 0; i < BAR; i++)
		fputc(i < filled ? '#' : '.', out);
	fprintf(out, "  %3d to %3d%%", (int)json_number_at(j, "low_percent"), (int)json_number_at(j, "high_percent"));
	if (m->other)
		fprintf(out, "  %u failed in another way", m->other);
	if (m->undecided)
		fprintf(out, "  %u more had no verdict", m->undecided);
	fputc('\n', out);
}

static void print_events(const json_t *interval, FILE *out)
{
	const json_t *events = json_object_get(interval, "events");
	struct buf line = {0};

	for (size_t i = 0; i < json_array_size(events); i++) {
		const json_t *event = json_array_get(events, i);

		buf_reset(&line);
		buf_addf(&line, "%15s  ", seconds(json_number_at(event, "time_ns")).text);
		printable_add(&line, json_text_at(event, "node"), strlen(json_text_at(event, "node")));
		if (!strcmp(json_text_at(event, "kind"), line_kind_name(LINE_SYSCALL)))
			buf_addf(&line, " [%" PRId64 "]", json_number_at(event, "tid"));
		if (*json_text_at(event, "node"))
			buf_adds(&line,
				 strcmp(json_text_at(event, "kind"), line_kind_name(LINE_OUTPUT)) ? ": " : " | ");
		printable_add(&line, json_text_at(event, "text"), strlen(json_text_at(event, "text")));
		fprintf(out, "%s\n", line.data);
	}
	if (json_number_at(interval, "events_omitted"))
		fprintf(out, "%15s  and %" PRId64 " more syscalls and events\n", "",
			json_number_at(interval, "events_omitted"));
	else if (!json_array_size(events))
		fprintf(out, "%15s  no event is traced in this interval\n", "");
	buf_clear(&line);
}

static void print_interval(const char *what, const struct moment *to, const json_t *interval, FILE *out)
{
	fprintf(out, "\n%s between %s (%u of %u) and ", what, seconds(to[-1].time_ns).text, to[-1].same,
		moment_decided(&to[-1]));
	if (to->is_end)
		fputs("the end of the run:\n", out);
	else
		fprintf(out, "%s (%u of %u):\n", seconds(to->time_ns).text, to->same, moment_decided(to));
	print_events(interval, out);
	if (!json_is_true(json_object_get(interval, "significant")))
		fputs("those two counts differ only within chance, so the interval is a guess; try more -samples\n",
		      out);
}

static void print_conclusion(const struct why *w, const json_t *result, FILE *out)
{
	const size_t last = curve_inevitable(&w->curve), other = curve_other_rise(&w->curve);
	const struct moment *m = &w->curve.moment[last];

	if (other)
		print_interval("the failure became much more likely", &w->curve.moment[other],
			       json_object_get(result, "rise"), out);
	if (last)
		print_interval("the failure became inevitable", m, json_object_get(result, "inevitable"), out);
	else if (m->time_ns)
		fputs("\nthe failure was inevitable before the first moment; give an earlier -from\n", out);
	else if (w->schedules.same < moment_decided(&w->schedules))
		fprintf(out,
			"\nthe failure depends on thread order: every sample with -sched %s fails, but only %u of %u with other\n"
			"schedules do; simrun shrink names the decisions that matter\n",
			sched_policy_name(w->o->run->cfg.sched), w->schedules.same, moment_decided(&w->schedules));
	else if (!w->schedules.same)
		fputs("\nevery sample fails from the start, but no other scheduling policy was tried\n", out);
	else
		fprintf(out,
			"\nthe failure was inevitable from the start: it depends on no random choice that a reseed changes%s\n",
			w->o->keep_later ? ", given the faults and switches" : ", and on no fault or switch");
	if (!m->is_end && w->schedules.same == moment_decided(&w->schedules))
		fprintf(out, "\"inevitable\" means %u of %u runs; the probability there may be as low as %d%%\n",
			m->same, m->same,
			(int)json_number_at(json_array_get(json_object_get(result, "moments"), last), "low_percent"));
	if (!json_is_true(json_object_get(result, "complete")))
		fputs(w->en.tally.signal ? "interrupted, so the intervals are wider than they could be\n"
					 : "stopped at the limit of -moments; more would narrow the intervals\n",
		      out);
}

void why_print(const struct why *w, const json_t *result, FILE *out)
{
	struct buf failure = {0};

	recorded_failure_describe(w->recorded, &failure);
	fprintf(out, "seed %" PRIu64 " fails at %s: ", w->seed, seconds(w->failure.at_ns).text);
	printable_put(out, failure.data);
	fputc('\n', out);
	buf_clear(&failure);
	fprintf(out,
		"%" PRIu64 " run%s from each moment, with fresh randomness and %s the later faults and switches\n\n",
		w->o->samples, w->o->samples == 1 ? "" : "s", w->o->keep_later ? "with" : "without");
	fprintf(out, "%15s  %-*s  95%% confidence\n", "moment", BAR + 13, "same failure");
	for (size_t i = 0; i + 1 < w->curve.n; i++)
		print_moment(&w->curve.moment[i], json_array_get(json_object_get(result, "moments"), i), out);
	print_conclusion(w, result, out);
}

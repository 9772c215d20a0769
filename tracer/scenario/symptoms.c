#include "tracer/scenario/symptoms.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/line_template.h"
#include "run/result.h"
#include "run/result/evidence.h"
#include "run/result/excused.h"
#include "symptom/env_hint.h"
#include "symptom/formats.h"
#include "symptom/former.h"
#include "symptom/outage.h"
#include "tracer/core/output.h"
#include "tracer/core/sim.h"
#include "tracer/core/trace.h"
#include "tracer/net/wrong_port.h"
#include "tracer/process/exit.h"
#include "tracer/process/last_words.h"
#include "tracer/process/node.h"
#include "tracer/process/sanitizers.h"
#include "tracer/scenario/forbid.h"
#include "tracer/scenario/leftover/leftover.h"
#include "tracer/scenario/server_exit.h"
#include "tracer/scenario/stage.h"
#include "judge/outcome.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { QUOTED_LINES = 3, REPORT_LINES = 60 };

struct choice {
	struct sim *sim;
	const struct node *blamed; /* may be NULL */
	struct printed output;     /* of the blamed node */
	const char **replicas;
	const char **former_replicas; /* by program_former_name() */
	json_t *list;
};

static const char *program_of(const struct node *n, bool former)
{
	return !n || !n->index ? "driver" : former ? node_host(n)->former_program : node_host(n)->program;
}

/* The names of the nodes that run the same program as another. */
static const char **replicas_of(const struct sim *s, bool former)
{
	const char **names = xnewn(const char *, s->nnodes + 1);
	size_t n = 0;

	for (unsigned i = 1; i < s->nnodes; i++)
		for (unsigned k = 1; k < s->nnodes; k++)
			if (k != i && !strcmp(program_of(s->nodes[i], former), program_of(s->nodes[k], former))) {
				names[n++] = s->nodes[i]->name;
				break;
			}
	return names;
}

/* A client's error is still the last output if the script goes on, and then fails a silent check. */
static bool reports_outage(const struct choice *c, const struct symptom *symptom)
{
	const struct process_failure *last = last_words_failure(c->blamed);
	const char *message = *symptom->shown.message ? symptom->shown.message : symptom->message;

	if (outage_only_causes_check(symptom->lines))
		return false;
	if (symptom->source == SYMPTOM_TEST)
		return outage_is_error(message);
	if (!last || !*last->symptom.message || last->status != c->sim->res->exit_status)
		return false;
	if (symptom->source == SYMPTOM_LAST_WORDS || (symptom->source != SYMPTOM_CRASH && !*symptom->shown.message))
		message = last->symptom.message;
	return outage_is_error(message) || outage_is_wrapped(message, &c->output) ||
	       (symptom->source == SYMPTOM_LAST_LINE && outage_precedes_giving_up(last->symptom.lines));
}

static void add(struct choice *c, struct symptom *symptom)
{
	struct run_result *r = c->sim->res;
	const bool is_outage = r->cls == CLASS_EXIT && c->blamed && !*c->sim->lost_node && !*r->stayed_down &&
			       !r->unnamed_stop && !r->asserted_stop && !wrong_port_was_last(c->sim) &&
			       reports_outage(c, symptom);
	json_t *now;

	r->out_of_patience &= is_outage;
	if (!*symptom->node && c->blamed)
		SYMPTOM_SET(symptom->node, c->blamed->name);
	now = symptom_json(symptom, c->replicas);
	if (is_outage)
		json_object_set_new(now, "outage_error", json_true());
	former_key_add(now, symptom, &(struct former_run){r->group, r->last_line, c->replicas, c->former_replicas});
	json_array_append_new(c->list, now);
}

static void quote_output(const struct choice *c, struct symptom *symptom)
{
	for (size_t i = c->output.n - MIN(c->output.n, (size_t)QUOTED_LINES); i < c->output.n; i++)
		symptom_quote(symptom, printed_at(&c->output, i));
}

/* For a failure that says nothing itself, it matters which program has failed. */
static void key_by_program(struct symptom *symptom, const struct node *n, const char *what)
{
	snprintf(symptom->key, sizeof symptom->key, "%.100s %.200s", program_of(n, false), what);
	snprintf(symptom->former.key, sizeof symptom->former.key, "%.100s %.200s", program_of(n, true), what);
}

static void add_property(struct choice *c)
{
	const struct run_result *r = c->sim->res;
	struct symptom symptom = {.source = SYMPTOM_PROPERTY};

	SYMPTOM_SET(symptom.message, result_message_past_node(r));
	SYMPTOM_SET(symptom.key, r->group);
	quote_output(c, &symptom);
	add(c, &symptom);
}

static void add_leftover(struct choice *c)
{
	struct symptom symptom = *leftovers_symptom(c->sim);

	key_by_program(&symptom, c->blamed, c->sim->res->group);
	add(c, &symptom);
}

static void add_forbidden_line(struct choice *c)
{
	const struct buf *text = forbid_text(c->sim);
	struct symptom symptom;
	struct printed lines;

	printed_split(&lines, text->data, text->len);
	if (!formats_report_at(&lines, 0, &symptom)) {
		symptom = (struct symptom){.source = SYMPTOM_LAST_LINE};
		SYMPTOM_SET(symptom.message, printed_at(&lines, 0));
		for (size_t i = 0; i < MIN(lines.n, (size_t)SYMPTOM_LINES); i++)
			symptom_quote(&symptom, printed_at(&lines, i));
	}
	printed_clear(&lines);
	add(c, &symptom);
}

static bool add_tests(struct choice *c)
{
	struct symptom *tests = xnewn(struct symptom, SYMPTOMS_MAX);
	const size_t n = formats_failing_tests(&c->output, tests);

	for (size_t i = 0; i < n; i++)
		add(c, &tests[i]);
	free(tests);
	return n;
}

/* A process's last words are too short for a long stack trace, so they may be its last frame. */
static void name_long_trace(const struct node *dead, const struct process_failure *death, struct symptom *symptom)
{
	struct printed output;
	struct symptom trace;

	printed_split(&output, node_host(dead)->output.data, node_host(dead)->output.len);
	if (text_matches(death->symptom.message, "^(at |\\.\\.\\. [0-9]|[0-9]+ (more|common)|}$)", NULL) &&
	    formats_final_trace(&output, &trace)) {
		char *text = xasprintf("%s %s: %s", dead->name, ending_of(death->status).text, trace.message);

		former_note_reading(symptom, symptom, false);
		SYMPTOM_SET(symptom->message, text);
		memcpy(symptom->lines, trace.lines, sizeof trace.lines);
		free(text);
	}
	printed_clear(&output);
}

/* If the process's last words end in a fragment, the heading has the line before that. */
static void show_last_words(struct symptom *symptom, const char *lead, const struct process_failure *failure)
{
	if (failure->symptom.source != SYMPTOM_LAST_WORDS || !*failure->symptom.shown.message)
		return;
	SYMPTOM_SET(symptom->shown.message, lead);
	symptom_show_more(symptom, ": ", failure->symptom.shown.message);
}

/* Adds the failure with which a node has ended, as a symptom that has the time of that end. */
static void add_death(struct choice *c, const struct node *dead, const struct process_failure *death)
{
	struct symptom symptom = death->symptom;
	char *text;

	if (symptom.source == SYMPTOM_LAST_WORDS) {
		if (!*symptom.message)
			key_by_program(&symptom, dead, ending_of(death->status).text);
		text = xasprintf("%s %s%s%s", dead->name, ending_of(death->status).text, *symptom.message ? ": " : "",
				 symptom.message);
		SYMPTOM_SET(symptom.message, text);
		free(text);
		text = xasprintf("%s %s", dead->name, ending_of(death->status).text);
		show_last_words(&symptom, text, death);
		free(text);
		name_long_trace(dead, death, &symptom);
	}
	symptom.ended_ns = death->at_ns - c->sim->boot_ns;
	add(c, &symptom);
}

/* The node that died first, since the others may have died of its absence. */
static bool add_dead_node(struct choice *c)
{
	const struct process_failure *first = NULL;
	const struct node *dead = NULL;

	for (unsigned i = 1; i < c->sim->nnodes; i++) {
		const struct node *n = c->sim->nodes[i];
		const struct process_failure *death = n == c->blamed ? NULL : last_words_death(c->sim, n);

		if (death && (!first || death->at_ns < first->at_ns)) {
			first = death;
			dead = n;
		}
	}
	if (first)
		add_death(c, dead, first);
	return first;
}

/* The crash with which the blamed node has ended, or a report that it printed last, as from a log file. */
static bool find_own_crash(const struct choice *c, struct symptom *symptom)
{
	const struct process_failure *failure = last_words_failure(c->blamed);
	const char *last = printed_at(&c->output, c->output.n - 1);

	if (failure && failure->symptom.source == SYMPTOM_CRASH) {
		*symptom = failure->symptom;
		return true;
	}
	return formats_last_report(&c->output, REPORT_LINES, symptom) &&
	       (*last == '\t' || *last == ' ' || (*last && strstr(symptom->lines, last)));
}

static bool is_assertion(const struct symptom *symptom)
{
	return strcasestr(symptom->message, "assert") || strstr(symptom->message, "Sanitizer") || !symptom->format;
}

/* A client whose server has died usually ends with an exception about its connection, which says less. */
static bool add_crash_or_death(struct choice *c)
{
	struct symptom crash;
	bool has_crash;

	has_crash = find_own_crash(c, &crash);
	if (!(has_crash && is_assertion(&crash)) && add_dead_node(c))
		return true;
	if (!has_crash && formats_final_trace(&c->output, &crash))
		has_crash = crash.former.was_last_line = true;
	if (has_crash)
		add(c, &crash);
	return has_crash;
}

/*
 * Adds the failing tests, or else a crash. Earlier releases did not read the spec reporter of node:test, so its last
 * test also gets the key that they gave the run, and older pins match.
 */
static bool add_reason_of_exit(struct choice *c)
{
	struct choice former = *c;
	json_t *last;

	if (!add_tests(c))
		return add_crash_or_death(c);
	last = json_array_get(c->list, json_array_size(c->list) - 1);
	if (strcmp(json_text_at(last, "format"), FORMAT_NODE_SPEC) != 0)
		return true;
	former.list = json_array();
	if (add_crash_or_death(&former))
		former_key_inherit(last, json_array_get(former.list, 0));
	json_decref(former.list);
	return true;
}

/* False: nothing says more than the verdict and the last line. */
static bool add_specific(struct choice *c)
{
	const struct run_result *r = c->sim->res;
	struct symptom crash;

	switch (r->cls) {
	case CLASS_PROPERTY:
	case CLASS_ASSERT:
		add_property(c);
		return true;
	case CLASS_OUTPUT:
		add_forbidden_line(c);
		return true;
	case CLASS_CRASH:
		if (!find_own_crash(c, &crash))
			return false;
		add_tests(c); /* those that had failed before */
		add(c, &crash);
		return true;
	case CLASS_EXIT:
		return c->blamed && add_reason_of_exit(c);
	case CLASS_DEADLOCK:
	case CLASS_HANG:
		if (add_dead_node(c))
			return true;
		if (!c->sim->deadlock || c->sim->deadlock->source == SYMPTOM_VERDICT)
			return false;
		add(c, c->sim->deadlock);
		return true;
	case CLASS_LEAK:
	case CLASS_SPIN:
		add_leftover(c);
		return true;
	case CLASS_IDLE:
	case CLASS_LIVENESS:
	case CLASS_LINEARIZABILITY: /* a lost write that the history does not show */
		return add_dead_node(c);
	default:
		return false;
	}
}

static void add_last_resort(struct choice *c)
{
	const struct run_result *r = c->sim->res;
	struct symptom symptom = {.source = *r->last_line ? SYMPTOM_LAST_LINE : SYMPTOM_VERDICT};
	const struct process_failure *last = *r->last_line && c->blamed ? last_words_failure(c->blamed) : NULL;
	char *text = xasprintf("%s: %s", r->group, r->last_line);

	SYMPTOM_SET(symptom.message, *r->last_line ? text : result_message_past_node(r));
	free(text);
	if (last && !strcmp(last->symptom.message, line_message(r->last_line)))
		show_last_words(&symptom, r->message, last);
	if (r->cls == CLASS_DEADLOCK || r->cls == CLASS_HANG)
		SYMPTOM_SET(symptom.key, "deadlock");
	else if (!*r->last_line && *r->group)
		key_by_program(&symptom, c->blamed, r->group);
	if (c->sim->deadlock && (r->cls == CLASS_DEADLOCK || r->cls == CLASS_HANG))
		symptom.shown = c->sim->deadlock->shown;
	if (r->cls == CLASS_EXIT)
		formats_error_of_runner(&c->output, &symptom);
	quote_output(c, &symptom);
	add(c, &symptom);
}

/* Gives the first symptom the key that it had with the class liveness, so that older pins match. */
static void add_key_of_liveness(struct sim *s)
{
	struct choice c = {.sim = s, .replicas = replicas_of(s, false), .list = json_array()};
	struct symptom symptom = {.source = SYMPTOM_VERDICT};
	json_t *symptoms = symptoms_parse(&s->res->symptoms);

	c.former_replicas = c.replicas;
	if (!add_dead_node(&c)) {
		key_by_program(&symptom, NULL, WORKLOAD_LOST_WRITE_GROUP);
		add(&c, &symptom);
	}
	former_key_inherit(json_array_get(symptoms, 0), json_array_get(c.list, 0));
	symptoms_store(&s->res->symptoms, symptoms);
	json_decref(c.list);
	free(c.replicas);
}

static void warn_if_no_test_ran(struct sim *s)
{
	struct buf text = {0};
	struct printed lines;

	if (!output_mentions(s, (const char *const[]){"skip", " ignored", "no test", "0 tests", " deselected", "1..0",
						      "0 examples", " pending", "0 passing", "tests 0", NULL}))
		return;
	output_recent(s, &text);
	printed_split(&lines, text.data, text.len);
	if (formats_all_skipped(&lines)) {
		buf_addf(&s->res->warnings, "every test was skipped%s\n",
			 s->cfg->env_all ? "" : "; guests get none of your variables without -env NAME or -env-all");
		gap_add(&s->res->gaps, GAP_ALL_SKIPPED, "");
	} else if (formats_no_test_ran(&lines)) {
		gap_say(&s->res->warnings, GAP_NO_TEST, "");
		gap_add(&s->res->gaps, GAP_NO_TEST, "");
	}
	printed_clear(&lines);
	buf_clear(&text);
}

static void note_missed_variables(struct sim *s)
{
	struct buf text = {0};

	output_recent(s, &text);
	s->res->missed_variables = env_hint_of_output(text.data);
	for (size_t i = 0; i < s->executed.n; i++)
		s->res->missed_variables |= env_hint_of_program(s->executed.path[i]);
	buf_clear(&text);
}

/* A set-up that never ends has no symptom, but a server or a client has usually said why. */
static void hint_at_last_words(struct sim *s)
{
	enum { SHOWN_MAX = 4 };

	for (unsigned i = 0, shown = 0; i < s->nnodes && shown < SHOWN_MAX; i++) {
		const struct process_failure *failure = last_words_failure(s->nodes[i]);

		if (!failure || !*failure->symptom.message)
			continue;
		buf_addf(&s->res->hints, "the last process of %s that failed said: ", s->nodes[i]->name);
		symptom_text(&failure->symptom, &s->res->hints);
		buf_addc(&s->res->hints, '\n');
		shown++;
	}
}

static void add_own_symptoms(struct choice *c)
{
	const struct run_result *r = c->sim->res;
	json_t *of_checker = symptoms_parse(&r->symptoms);

	if (c->blamed)
		printed_split(&c->output, node_host(c->blamed)->output.data, node_host(c->blamed)->output.len);
	if (r->judged && r->symptoms.len) {
		json_array_extend(c->list, of_checker);
	} else {
		if (!add_specific(c) && !json_array_size(of_checker))
			add_last_resort(c);
		if (json_array_size(of_checker)) /* only a property is more specific */
			json_array_insert(c->list, r->cls == CLASS_PROPERTY || r->cls == CLASS_ASSERT,
					  json_array_get(of_checker, 0));
	}
	json_decref(of_checker);
}

/* ---- the reports of sanitizers ---- */

/* Gives the first report's verdict or warning. Returns whether the run fails only because of it. */
static bool judge_reports(struct sim *s)
{
	struct run_result *r = s->res;
	struct symptom report;
	struct buf text = {0};
	bool fails;

	if (!sanitizers_next(s, &(size_t){0}, &report))
		return false;
	buf_addf(&text, "%s: ", report.node);
	symptom_text(&report, &text);
	if (s->cfg->panics == PANICS_FAIL)
		r->out_of_patience = false;
	else if ((verdict_status(r->cls) != STATUS_FAIL || strcmp(r->node, report.node) != 0) &&
		 !(r->warnings.len && strstr(r->warnings.data, text.data + strlen(report.node)))) /* as a crash */
		buf_addf(&r->warnings, "a sanitizer reported in %s; -panics fail makes this a failure\n", text.data);
	if (s->cfg->panics == PANICS_WARN)
		excused_add(r, EXCUSE_WARNING, report.node, text.data + strlen(report.node) + strlen(": "),
			    sim_elapsed_ns(s));
	fails = s->cfg->panics == PANICS_FAIL && stage_fail_late(s, CLASS_CRASH, report.node);
	if (fails) {
		SYMPTOM_SET(r->message, text.data);
		trace_line(s, NULL, NULL, "verdict", r->message);
	}
	buf_clear(&text);
	return fails;
}

static bool last_is_repeated(const json_t *list)
{
	const size_t last = json_array_size(list) - 1;

	for (size_t i = 0; i < last; i++)
		if (!strcmp(json_text_at(json_array_get(list, i), "key"),
			    json_text_at(json_array_get(list, last), "key")))
			return true;
	return false;
}

static bool has_crash_or_test(const json_t *symptoms)
{
	for (size_t i = 0; i < json_array_size(symptoms); i++)
		if (text_matches(json_text_at(json_array_get(symptoms, i), "source"), "^(crash|test)$", NULL))
			return true;
	return false;
}

/*
 * Adds each report as a symptom, so that an accepted failure hides none. A node that has crashed or failed tests keeps
 * only those symptoms, which are mostly the same reports or the tests that had them.
 */
static void add_reports(struct choice *c)
{
	const char *explained = has_crash_or_test(c->list) ? c->sim->res->node : "";
	struct symptom report;

	for (size_t at = 0; json_array_size(c->list) < SYMPTOMS_MAX && sanitizers_next(c->sim, &at, &report);) {
		if (!strcmp(report.node, explained))
			continue;
		add(c, &report);
		if (last_is_repeated(c->list))
			json_array_remove(c->list, json_array_size(c->list) - 1);
	}
}

void symptoms_result(struct sim *s)
{
	const bool has_only_reports = judge_reports(s);
	const struct process_failure *only_exit = server_exit_result(s);
	struct run_result *r = s->res;
	struct choice c = {.sim = s, .blamed = node_find(s, r->node)};

	if (r->cls == CLASS_PASS && !r->stopped)
		warn_if_no_test_ran(s);
	if (r->cls != CLASS_PASS)
		note_missed_variables(s);
	if (r->cls == CLASS_SETUP)
		hint_at_last_words(s);
	if (r->out_of_patience || ((r->cls == CLASS_SETUP || r->cls == CLASS_EXIT) && !stage_nodes_provoked(s)))
		wrong_port_hint(s);
	if (r->workload.was_liveness && r->symptoms.len)
		add_key_of_liveness(s);
	if (verdict_status(r->cls) != STATUS_FAIL)
		return;
	c.list = json_array();
	c.replicas = replicas_of(s, false);
	c.former_replicas = replicas_of(s, true);
	if (only_exit)
		add_death(&c, c.blamed, only_exit);
	else if (!has_only_reports)
		add_own_symptoms(&c);
	if (s->cfg->panics == PANICS_FAIL)
		add_reports(&c);
	if (json_array_size(c.list) > 1) /* another failure is certain */
		outcome_make_clear(r);
	symptoms_store(&r->symptoms, c.list);
	printed_clear(&c.output);
	free(c.replicas);
	free(c.former_replicas);
}

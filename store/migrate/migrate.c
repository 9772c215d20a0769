#include "store/migrate/migrate.h"

#include "arch/stored.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/match.h"
#include "base/parse/prefix.h"
#include "base/parse/json_text.h"
#include "checker/report/anomaly_kinds.h"
#include "judge/command.h"
#include "judge/giving_up.h"
#include "run/result.h"
#include "run/result/cause.h"
#include "store/migrate/behaviour_keys.h"
#include "store/migrate/events.h"
#include "store/migrate/gaps.h"
#include "store/migrate/sentences.h"
#include "symptom/anomalies.h"

#include <stdlib.h>
#include <string.h>

static bool has_text(const json_t *j, const char *member, const char *text)
{
	return !strcmp(json_text_at(j, member), text);
}

/* ---- causes ---- */

/*
 * Adds the list `member`, unless the object has it, with the indexes of those `lines` that describe a preemption. The
 * list is left out if it is empty.
 */
static void list_preemptions(json_t *j, const char *member, const json_t *lines)
{
	json_t *indexes = json_array();

	for (size_t i = 0; i < json_array_size(lines); i++)
		if (strstr(json_string_value(json_array_get(lines, i)) ?: "", "is preempted"))
			json_array_append_new(indexes, json_integer((json_int_t)i));
	if (json_array_size(indexes) && !json_object_get(j, member))
		json_object_set(j, member, indexes);
	json_decref(indexes);
}

/*
 * Appends each FILE:LINE in the key of a race. A file's name may have blanks, so only a line's number ends a place. A
 * side that has only a function cannot be told from the name of the next file, and then matches nothing.
 */
static void split_race_key(const char *key, struct strvec *places)
{
	const char *start = text_after(key, "race ");

	for (const char *colon = start; colon && (colon = strchr(colon, ':')); colon++) {
		const char *end = colon + 1 + strspn(colon + 1, "0123456789");

		if (end == colon + 1 || (*end && *end != ' '))
			continue;
		strvec_addf(places, "%.*s", (int)(end - start), start);
		start = end + 1;
	}
}

/*
 * Adds "places", which releases up to 0.4.0 did not store. Those of a race come from its details, or in a pin, which
 * has none, from its key. The key of a missing sync lists those rules of the remedy that real file systems need too.
 */
static void add_places(json_t *cause)
{
	const json_t *rules = json_object_get(json_object_get(cause, "remedy"), "durable");
	struct cause race = {.details = json_object_get(cause, "details")};
	char *key = xasprintf("%s ", json_text_at(cause, "key"));
	json_t *places = json_array();

	if (race.details)
		cause_place_race(&race);
	else
		split_race_key(json_text_at(cause, "key"), &race.places);
	for (size_t i = 0; i < race.places.n; i++)
		json_array_append_new(places, json_bytes(race.places.v[i], strlen(race.places.v[i])));
	for (size_t i = 0; i < json_array_size(rules); i++) {
		json_t *rule = json_array_get(rules, i);
		char *listed = xasprintf(" %s ", json_string_value(rule) ?: "");

		if (strstr(key, listed))
			json_array_append(places, rule);
		free(listed);
	}
	if (json_array_size(places))
		json_object_set(cause, "places", places);
	json_decref(places);
	strvec_clear(&race.places);
	free(key);
}

static int migrate_causes(json_t *causes, struct err *e)
{
	json_t *cause;

	for (size_t i = 0; (cause = json_array_get(causes, i)); i++) {
		list_preemptions(cause, "preemptions", json_object_get(cause, "sentences"));
		reword(cause, "sentences", SENTENCE_CAUSE);
		if (*json_text_at(cause, "key") && !json_array_size(json_object_get(cause, "places")))
			add_places(cause);
	}
	return 0;
}

/* ---- failures ---- */

/*
 * Rewords the text of a failure in the member of `j`. Only the classes whose text simrun wrote itself are changed,
 * because a guest's own words may be compared.
 */
static void reword_failure(json_t *j, const char *member, const char *class)
{
	if (!strcmp(class, "output"))
		reword(j, member, SENTENCE_FORBIDDEN);
	else if (!strcmp(class, "linearizability"))
		reword(j, member, SENTENCE_CHECKER);
}

/*
 * Returns a new object with the "message" and "location" in the text of a symptom of the test `test`. The text is
 * "TEST: MESSAGE (FILE:LINE)", or "TEST fails (FILE:LINE)". It may lack the line or the location.
 */
static json_t *split_assertion(const char *text, const char *test)
{
	const char *rest = text_after(text, test) ?: "", *message = text_after(rest, ": "), *open = strrchr(rest, '(');
	const bool is_located =
		open && open != message && text_matches(open, "^\\([^()]+(\\.[[:alpha:]]+|:[0-9]+)\\)$", NULL);
	const size_t n = !message ? 0 : is_located ? (size_t)(open - message) - 1 : strlen(message);

	return json_pack("{s:s%, s:s%}", "message", message ?: "", n, "location", is_located ? open + 1 : "",
			 is_located ? strlen(open) - 2 : 0);
}

/*
 * Gives a checker's symptom, or the failure of a pin, the kinds of anomaly that releases up to 0.9.0 had only in the
 * check's summary. That ends with a list of names, or with the reason of a linearizability check. Does nothing if
 * `summary` is another text, such as the verdict of a run that also failed in another way.
 */
static void add_anomalies(json_t *j, const char *summary)
{
	const char *colon = text_after(summary, "history of ") ? strstr(summary, ": ") : nullptr;
	struct strvec kinds = {};
	char *names, *rest;

	if (!colon || json_object_get(j, ANOMALIES_MEMBER))
		return;
	rest = names = xstrdup(colon + strlen(": "));
	if (!text_matches(names, "^[[:alnum:]-]+(, [[:alnum:]-]+)*$", nullptr))
		anomaly_kinds_add(&kinds, names);
	else
		for (const char *name; (name = strsep(&rest, ","));)
			anomaly_kinds_add(&kinds, name + (*name == ' '));
	anomalies_set(j, &kinds);
	strvec_clear(&kinds);
	free(names);
}

static void migrate_symptom(json_t *symptom)
{
	json_object_del(symptom, "former_key");
	if (*json_text_at(symptom, "test") && !json_object_get(symptom, "message")) {
		json_t *parts = split_assertion(json_text_at(symptom, "text"), json_text_at(symptom, "test"));

		json_object_set(symptom, "message", json_object_get(parts, "message"));
		json_decref(parts);
	}
	if (has_text(symptom, "source", "checker")) {
		reword(symptom, "text", SENTENCE_CHECKER);
		reword(symptom, "heading", SENTENCE_CHECKER);
		reword(symptom, "lines", SENTENCE_CHECKER);
		reword(json_object_get(symptom, "example"), "reason", SENTENCE_CHECKER);
	}
}

static void migrate_symptoms(const json_t *symptoms)
{
	for (size_t i = 0; i < json_array_size(symptoms); i++)
		migrate_symptom(json_array_get(symptoms, i));
}

/* ---- results ---- */

static void reword_result(json_t *result)
{
	reword_failure(result, "message", json_text_at(result, "class"));
	reword(result, "details", SENTENCE_CHECKER);
	reword(json_object_get(result, "violation"), "message", SENTENCE_CHECKER);
	reword(result, "warnings", SENTENCE_WARNING);
	migrate_symptoms(json_object_get(result, "symptoms"));
}

/* Adds the members of a timeout that older releases had only in its message. */
static void add_facts_of_timeout(json_t *result)
{
	const char *message = json_text_at(result, "message"), *running = strstr(message, " while running ");
	const char *node = running ? running + strlen(" while running ") : "", *end = strstr(node, ": process ");

	if (!json_object_get(result, "wall_clock_limit"))
		json_object_set_new(result, "wall_clock_limit", json_boolean(!strstr(message, "the run cannot end: ")));
	if (end && !*json_text_at(result, "busiest_node"))
		json_object_set_new(result, "busiest_node", json_stringn(node, (size_t)(end - node)));
}

/* Adds "gave_up", which older releases had only as a hint. */
static void add_gave_up(json_t *result)
{
	const json_t *hints = json_object_get(result, "hints");

	for (size_t i = 0; i < json_array_size(hints) && !json_object_get(result, "gave_up"); i++) {
		const char *hint = json_string_value(json_array_get(hints, i)) ?: "";
		const char *rest = text_after(hint, "the driver gave up at its first ");

		if (rest)
			json_object_set_new(result, "gave_up",
					    json_string(text_after(rest, "error") ? "at_error" : "unanswered"));
	}
}

/* Adds "violation", of which 0.1.0 stored only the time. */
static void add_violation(json_t *result)
{
	if (json_count_at(result, "history_fails_ns") && !json_object_get(result, "violation"))
		json_object_set_new(result, "violation",
				    json_pack("{s:s, s:I, s:[]}", "message", json_text_at(result, "message"), "at_ns",
					      (json_int_t)json_count_at(result, "history_fails_ns"), "operations"));
}

/* Renames "tolerated_giving_up" in a result. 0.9.0 wrote that key with today's format number. */
static void rename_giving_up(json_t *result)
{
	json_object_set(result, "out_of_retries", json_object_get(result, "tolerated_giving_up"));
	json_object_del(result, "tolerated_giving_up");
}

static int migrate_result(json_t *result, struct err *e)
{
	add_violation(result);
	if (has_text(result, "class", "timeout"))
		add_facts_of_timeout(result);
	add_gave_up(result);
	reword_result(result);
	return 0;
}

/* ---- run.json and pin files ---- */

static int migrate_run(json_t *run, struct err *e)
{
	if (!json_object_get(run, "architecture"))
		json_object_set_new(run, "architecture", json_string(ARCH_NAME_OF_OLD_RUNS));
	return behaviour_keys_replace(json_object_get(run, "config"), e);
}

/* A pin's "assertion" was the text of its test's symptom. Later releases also stored the parts of that text. */
static void migrate_assertion(json_t *failure)
{
	const char *text = json_string_value(json_object_get(failure, "assertion"));
	const char *test = strstr(json_text_at(failure, "symptom"), ": ");

	if (text && !*text)
		json_object_del(failure, "assertion");
	else if (text && json_object_get(failure, "assertion_message"))
		json_object_set_new(failure, "assertion",
				    json_pack("{s:s, s:s}", "message", json_text_at(failure, "assertion_message"),
					      "location", json_text_at(failure, "assertion_location")));
	else if (text)
		json_object_set_new(failure, "assertion", split_assertion(text, test ? test + 2 : ""));
	json_object_del(failure, "assertion_message");
	json_object_del(failure, "assertion_location");
}

static int migrate_pin(json_t *pin, struct err *e)
{
	json_t *config = json_object_get(pin, "config"), *failure = json_object_get(pin, "failure");
	const json_t *scenario = json_object_get(config, "scenario");

	if (json_is_object(scenario) && !json_object_size(scenario)) /* 0.6.0 kept one that had only "vary" */
		json_object_del(config, "scenario");
	reword_failure(failure, "message", json_text_at(failure, "class"));
	migrate_assertion(failure);
	migrate_causes(json_object_get(pin, "causes"), e);
	return behaviour_keys_replace(config, e);
}

/* ---- corpora ---- */

/* An event of a kept run was [time, node, kind, syscall, path, count, id], at first without the id. */
static int migrate_corpus_record(json_t *record, struct err *e)
{
	enum { FIRST_UNUSED = 2, UNUSED = 4 };
	json_t *event;

	for (size_t i = 0; (event = json_array_get(json_object_get(record, "events"), i)); i++)
		for (int k = 0; k < UNUSED; k++)
			json_array_remove(event, FIRST_UNUSED);
	return 0;
}

/* ---- shard journals ---- */

static void migrate_find(json_t *find)
{
	char *needs = json_exact_text(json_object_get(find, "needs")), *rest = needs;
	json_t *lines = json_array();

	for (const char *line; (line = strsep(&rest, "\n"));)
		json_array_append_new(lines, json_bytes(line, strlen(line)));
	list_preemptions(find, "kept_needs", lines);
	reword_failure(find, "text", json_text_at(find, "class"));
	reword(find, "also", SENTENCE_FORBIDDEN);
	reword(find, "also", SENTENCE_CHECKER);
	migrate_symptom(json_object_get(find, "symptom"));
	migrate_causes(json_object_get(find, "causes"), NULL);
	json_decref(lines);
	free(needs);
}

/* Also drops the finds that 0.8.0 tolerated because the driver gave up. Their runs become inconclusive. */
static void migrate_finds(json_t *finds)
{
	for (size_t i = json_array_size(finds); i--;)
		if (json_flag_at(json_array_get(finds, i), "gave_up"))
			json_array_remove(finds, i);
		else
			migrate_find(json_array_get(finds, i));
}

static void migrate_test(json_t *test)
{
	if (has_text(test, "result", "not-reached") && json_flag_at(test, "undecided"))
		json_object_set_new(test, "result", json_string("undecided"));
	reword(test, "reason", SENTENCE_CAUSE);
	migrate_finds(json_object_get(test, "finds"));
	/* The reason of a passing test said what it had not tested. */
	if (has_text(test, "result", "passed") && *json_text_at(test, "reason") && !json_object_get(test, "doubts")) {
		json_object_set_new(
			test, "doubts",
			json_pack("{s:O, s:i}", "gaps", json_object_get(test, "reason"), "passed", PASSED_OTHERS));
		name_gaps(json_object_get(test, "doubts"), "gaps");
	}
}

/* Converts the line of a run whose driver only gave up. 0.8.0 stored that as a tolerated failure. */
static void migrate_giving_up(json_t *line)
{
	static const char *const of_failure[] = {"symptoms", "group", "last_line", "gave_up"};
	json_t *result = json_object_get(line, "result");
	struct run_result res = {0};

	if (!json_flag_at(line, "out_of_retries") || !result_verdict_from_json(result, &res) ||
	    verdict_status(res.cls) != STATUS_FAIL)
		return;
	snprintf(res.message, sizeof res.message, "%s", json_text_at(result, "message"));
	snprintf(res.last_line, sizeof res.last_line, "%s", json_text_at(result, "last_line"));
	buf_adds(&res.symptoms, json_text_at(line, "res.symptoms"));
	buf_adds(&res.hints, json_text_at(line, "res.hints"));
	giving_up_apply(&res);
	for (size_t i = 0; i < ARRAY_LEN(of_failure); i++) {
		char name[32];

		snprintf(name, sizeof name, "res.%s", of_failure[i]);
		json_object_del(line, name);
		json_object_del(result, of_failure[i]);
	}
	json_object_update_new(result, json_pack("{s:s, s:s, s:o, s:b}", "verdict", verdict_name(res.cls), "class",
						 verdict_class_name(res.cls), "message",
						 json_bytes(res.message, strlen(res.message)), "out_of_retries", 1));
	json_object_set_new(line, "res.message", json_exact(res.message));
	json_object_set_new(line, "res.hints", json_exact(res.hints.data));
	run_result_clear(&res);
}

/* Converts the line of a run. It has the members of struct run_result, as texts, beside the object of -json. */
static void migrate_journal_run(json_t *line, bool is_of_hunt)
{
	enum { NODE_OF_OUTPUT = 3 };
	json_t *result = json_object_get(line, "result"), *output;
	json_t *symptoms = json_loads(json_text_at(line, "res.symptoms"), 0, NULL);
	const char *failed_node = *json_text_at(line, "res.node") ? json_text_at(line, "res.node") : "driver";
	char *text;

	reword_result(result);
	reword_failure(line, "res.message", json_text_at(result, "class"));
	reword(line, "res.details", SENTENCE_CHECKER);
	reword(line, "res.violation.summary", SENTENCE_CHECKER);
	reword(line, "res.warnings", SENTENCE_WARNING);
	migrate_symptoms(symptoms);
	if ((text = json_dumps(symptoms, JSON_COMPACT)))
		json_object_set_new(line, "res.symptoms", json_string(text));
	for (size_t i = 0; (output = json_array_get(json_object_get(line, "output"), i)); i++)
		if (json_array_size(output) == NODE_OF_OUTPUT) /* f92f6d7 stored only the failed node's lines */
			json_array_append_new(output, json_string(failed_node));
	if (is_of_hunt && !json_integer_value(json_object_get(line, "index")))
		json_object_set_new(line, "control", json_true());
	name_gaps(line, "res.gaps");
	migrate_giving_up(line);
	json_decref(symptoms);
	free(text);
}

/* A line without a header is converted too. That changes nothing in one of today's form. */
void migrate_journal_line(json_t *line, const json_t *header, const json_t *end)
{
	rename_giving_up(json_object_get(line, "result"));
	if (json_integer_value(json_object_get(header, "format")) == STORED_FORMAT)
		return;
	if (json_object_get(line, "result"))
		migrate_journal_run(line, json_is_object(json_object_get(json_object_get(header, "sweep"), "hunt")));
	/* f92f6d7 had no list of finds, but a text for each run directory. */
	json_object_set(line, "needs", json_object_get(json_object_get(end, "finds"), json_text_at(line, "dir")));
	name_gaps(line, "gaps");
	migrate_test(json_object_get(line, "test"));
	migrate_finds(json_object_get(line, "find_list"));
}

/* ---- formats ---- */

static int migrate_event(json_t *event, struct err *e)
{
	event_add_facts(event);
	reword(event, "note", SENTENCE_NOTE);
	reword(event, "difference", SENTENCE_DIFFERENCE);
	return 0;
}

static const struct {
	const char *number;                       /* the member with the format number; NULL: this kind has none */
	int (*convert)(json_t *j, struct err *e); /* NULL: no member needs that */
} kinds[] = {
	[STORED_RUN] = {"format", migrate_run},     [STORED_RESULT] = {"format", migrate_result},
	[STORED_PIN] = {"simrun_pin", migrate_pin}, [STORED_CORPUS_RECORD] = {"format", migrate_corpus_record},
	[STORED_INPUTS] = {"format", NULL},         [STORED_TESTS] = {"format", NULL},
	[STORED_CAUSES] = {NULL, migrate_causes},   [STORED_EVENT] = {NULL, migrate_event},
};

/* Adds the kinds of anomaly to a pin or a result that lacks them. The format of 0.9.0 has files with and without. */
static void complete_anomalies(enum stored_kind kind, json_t *j)
{
	json_t *failure = json_object_get(j, "failure"), *symptom;

	if (kind == STORED_PIN)
		add_anomalies(failure, json_text_at(failure, "message"));
	for (size_t i = 0; kind == STORED_RESULT && (symptom = json_array_get(json_object_get(j, "symptoms"), i)); i++)
		if (has_text(symptom, "source", "checker"))
			add_anomalies(symptom, json_text_at(json_object_get(j, "violation"), "message"));
}

int migrate(enum stored_kind kind, json_t *j, struct err *e)
{
	const char *member = kinds[kind].number;
	const json_t *number = member ? json_object_get(j, member) : NULL;
	const bool is_current = json_integer_value(number) == STORED_FORMAT;

	if (!is_current && number && json_integer_value(number) != 1)
		return err_set(e, 0,
			       "unsupported \"%s\"; this version reads the formats 1 and %d, so use a later simrun",
			       member, STORED_FORMAT);
	if (!is_current && member)
		json_object_set_new(j, member, json_integer(STORED_FORMAT));
	if (!is_current && kinds[kind].convert && kinds[kind].convert(j, e) < 0)
		return -1;
	complete_anomalies(kind, j);
	if (kind == STORED_RESULT)
		rename_giving_up(j);
	return 0;
}

#include "report/value_counts.h"

#include "base/parse/json_text.h"
#include "base/printable.h"
#include "run/vary/values.h"
#include "symptom/symptom.h"
#include "trial/tally.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { INVALID_SHOWN = 8 };

json_t *trial_values(const struct trial *t)
{
	return json_incref(json_object_get(t->members, "vary")) ?: values_of(&t->cfg);
}

static json_t *counts_of(struct value_counts *c, const char *name, const json_t *value)
{
	char *key = value_text(name, value);
	json_t *counts = json_object_get(c->by_value, key);

	if (!counts) {
		c->by_value = c->by_value ?: json_object();
		json_object_set_new_nocheck(c->by_value, key, counts = json_array());
		while (json_array_size(counts) < VALUE_COUNTS)
			json_array_append_new(counts, json_integer(0));
	}
	free(key);
	return counts;
}

static long long count(const json_t *counts, enum value_count which)
{
	return json_integer_value(json_array_get(counts, which));
}

void value_counts_expect(struct value_counts *c, json_t *vary)
{
	const char *name;
	json_t *list;

	json_object_foreach(vary, name, list)
	{
		for (size_t i = 0; i < json_array_size(list); i++)
			counts_of(c, name, json_array_get(list, i));
	}
}

void value_counts_add(struct value_counts *c, json_t *values, enum value_count which, uint64_t n)
{
	const char *name;
	json_t *value;

	json_object_foreach(values, name, value)
	{
		json_t *counts = counts_of(c, name, value);

		json_integer_set(json_array_get(counts, which), count(counts, which) + (long long)n);
	}
}

bool value_counts_lists(const struct value_counts *c, const struct trial *t)
{
	return c->by_value && t->res.cls == CLASS_SETUP && !t->res.faults.len;
}

static void add_invalid(struct value_counts *c, json_t *values, const struct run_result *res)
{
	char *key = values_text(values);
	json_t *symptoms = symptoms_parse(&res->symptoms);
	const char *symptom = json_string_value(json_object_get(json_array_get(symptoms, 0), "text"));
	struct buf why = {0};

	if (*res->stayed_down && symptom) /* only the symptom has the server's last words */
		buf_adds(&why, symptom);
	else
		buf_addf(&why, "%s%s%s", res->message, *res->last_line ? ": " : "", res->last_line);
	json_decref(symptoms);
	if (res->hints.len)
		buf_addf(&why, "; %.*s", (int)strcspn(res->hints.data, "\n"), res->hints.data);
	c->invalid = c->invalid ?: json_object();
	json_object_set_new_nocheck(c->invalid, key, json_bytes(why.data, why.len));
	buf_clear(&why);
	free(key);
}

static json_t *repeat_options(const struct trial *t, json_t *values)
{
	struct buf text = {0};
	const char *name;
	json_t *value, *options;

	buf_addf(&text, "-seed %" PRIu64, t->cfg.seed);
	json_object_foreach(t->run ? values : NULL, name, value) /* a sweep's seed selects the values */
	{
		char *setting = value_text(name, value);

		buf_addf(&text, " -env %s", setting);
		free(setting);
	}
	options = json_bytes(text.data, text.len);
	buf_clear(&text);
	return options;
}

/*
 * Records whether the run's combination of values got through its set-up, or else how to repeat the failure. In a hunt,
 * a failure after the combination has worked is ignored, because later runs have stalls and switches, which may excuse
 * it.
 */
static void note_setup(struct value_counts *c, const struct trial *t, json_t *values)
{
	char *key = values_text(values);

	c->working = c->working ?: json_object();
	c->repeat = c->repeat ?: json_object();
	if (t->res.setup != SETUP_OPEN || t->res.cls == CLASS_PASS)
		json_object_set_nocheck(c->working, key, json_true());
	else if (value_counts_lists(c, t) && !json_object_get(c->repeat, key) &&
		 !(t->run && json_object_get(c->working, key)))
		json_object_set_new_nocheck(c->repeat, key, repeat_options(t, values));
	free(key);
}

const char *value_counts_doubt(const struct value_counts *c)
{
	const char *key;
	json_t *options;

	json_object_foreach(c->repeat, key, options)
	{
		if (json_object_get(c->working, key))
			return json_string_value(options);
	}
	return NULL;
}

void value_counts_add_run(struct value_counts *c, const struct trial *t)
{
	const enum outcome outcome = outcome_of(&t->res);
	json_t *values = trial_values(t);

	value_counts_add(c, values, VALUE_RUNS, 1);
	value_counts_add(c, values, VALUE_FAILED, outcome == OUTCOME_FAILED);
	value_counts_add(c, values, VALUE_DECIDED, outcome == OUTCOME_FAILED || outcome == OUTCOME_PASSED);
	if (value_counts_lists(c, t))
		add_invalid(c, values, &t->res);
	if (values)
		note_setup(c, t, values);
	json_decref(values);
}

void value_counts_gaps(const struct value_counts *c, struct buf *gaps)
{
	const char *value;
	json_t *counts;

	json_object_foreach(c->by_value, value, counts)
	{
		if (!count(counts, VALUE_DECIDED))
			gap_add(gaps, GAP_UNTESTED_VALUE, value);
	}
}

static void add_count(const char *before, long long n, const char *noun, struct buf *out)
{
	if (n)
		buf_addf(out, "%s%lld %s%s", before, n, noun, n == 1 ? "" : "s");
}

static void add_value(const char *value, const json_t *counts, bool has_gains, struct buf *out)
{
	buf_addf(out, "  %s", value);
	add_count(": ", count(counts, VALUE_RUNS), "run", out);
	if (count(counts, VALUE_FAILED))
		buf_addf(out, ", %lld failed", count(counts, VALUE_FAILED));
	add_count("; first to reach ", count(counts, VALUE_LINES), "source line", out);
	add_count("; alone in showing ", count(counts, VALUE_BEHAVIOURS), "behaviour", out);
	if (has_gains && !count(counts, VALUE_LINES) && !count(counts, VALUE_BEHAVIOURS) &&
	    !count(counts, VALUE_FAILED))
		buf_adds(out, "; added nothing");
	buf_addc(out, '\n');
}

void value_counts_text(const struct value_counts *c, bool with_table, struct buf *out)
{
	struct buf untested = {0};
	size_t tested = 0, invalid = 0;
	const char *key, *previous = "";
	json_t *item;

	json_object_foreach(c->by_value, key, item)
	{
		const bool is_usual = strncmp(previous, key, strcspn(key, "=") + 1) != 0;

		previous = key;
		if (!count(item, VALUE_DECIDED)) {
			buf_addf(&untested, " %s", key);
			continue;
		}
		if (!with_table)
			continue;
		buf_adds(out, tested++ ? "" : "values:\n");
		add_value(key, item, c->has_gains && !is_usual, out);
	}
	json_object_foreach(c->invalid, key, item)
	{
		if (invalid++ >= INVALID_SHOWN)
			continue;
		buf_addf(out, "invalid, because its set-up fails: %s: ", key);
		printable_add(out, json_string_value(item), strlen(json_string_value(item)));
		buf_addc(out, '\n');
	}
	if (invalid > INVALID_SHOWN)
		buf_addf(out, "and %zu more; -json has the values of each run\n", invalid - INVALID_SHOWN);
	if (value_counts_doubt(c))
		buf_addf(out, "a set-up fails although its values work in other seeds; repeat it with %s\n",
			 value_counts_doubt(c));
	if (untested.len)
		buf_addf(out, "values not tested:%s\n", untested.data);
	buf_clear(&untested);
}

void value_counts_clear(struct value_counts *c)
{
	json_decref(c->by_value);
	json_decref(c->invalid);
	json_decref(c->repeat);
	json_decref(c->working);
	*c = (struct value_counts){0};
}

#include "report/text/unusual_output.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "symptom/outage.h"
#include "symptom/printed.h"

#include <stdlib.h>
#include <string.h>

enum {
	OF_EACH_NODE = 2,
	REPORT_NS = 50000000, /* printing a report, or an exception after its reply, takes no longer */
};

/* How much a line says about a failure, the most telling first. */
enum weight {
	WEIGHT_EXCEPTION,
	WEIGHT_ERROR,            /* a log line of the level error or worse */
	WEIGHT_OUTAGE_EXCEPTION, /* it only says that a peer cannot be reached, which the fault's line implies */
	WEIGHT_RARE,
	WEIGHT_REPEATED_OUTAGE, /* an exception or a line that says so, if one of those is chosen already */
};

struct choice {
	const struct output_excerpt *x;
	struct failure_lines quoted;
	struct map usual; /* also the chosen ones */
	const struct digest_entry **v;
	size_t n;
	bool has_outage; /* a chosen line only reports an outage */
};

/* An eligible entry, with the facts about its text that are too expensive to compute for each comparison. */
struct candidate {
	const struct digest_entry *entry;
	bool is_error, is_outage;
};

/* Returns the entry's key shortened to 53 bits, which is all that some readers of JSON keep. */
static uint64_t short_key(const struct digest_entry *e)
{
	return e->key >> 11;
}

json_t *usual_output_of(int spool)
{
	struct output_digest d = {0};
	json_t *keys = json_array();

	output_digest_spool(&d, spool);
	for (size_t i = 0; i < d.n; i++)
		json_array_append_new(keys, json_integer((json_int_t)short_key(d.v[i])));
	output_digest_clear(&d);
	return keys;
}

static bool is_client(const struct output_excerpt *x, const char *node)
{
	for (size_t i = 0; i < json_array_size(x->clients); i++)
		if (!strcmp(json_text_at(json_array_get(x->clients, i), "name"), node))
			return true;
	return false;
}

static bool is_of_symptom(const struct choice *c, const struct digest_entry *e)
{
	if (!c->x->node || strcmp(e->node, c->x->node) != 0)
		return false;
	if (c->quoted.is_report)
		return e->time_ns > c->quoted.time_ns - REPORT_NS;
	return e->line >= c->quoted.first;
}

static bool is_eligible(const struct choice *c, const struct digest_entry *e)
{
	const struct output_excerpt *x = c->x;
	const int64_t end_ns = MIN(x->test_end_ns ?: INT64_MAX, c->quoted.is_report ? c->quoted.time_ns : INT64_MAX);

	if (e->time_ns < x->fault_ns || e->time_ns - (e->is_exception && !c->n ? REPORT_NS : 0) > end_ns ||
	    map_count(&c->usual, short_key(e)) || is_of_symptom(c, e))
		return false;
	return e->is_exception ||
	       (x->fault_ns >= 0 && !is_client(x, e->node) && text_matches(e->text, "^[^\t].*[[:alpha:]]", NULL));
}

static size_t chosen_of_node(const struct choice *c, const struct digest_entry *e)
{
	size_t n = 0;

	for (size_t i = 0; i < c->n; i++)
		n += !strcmp(c->v[i]->node, e->node);
	return n;
}

static bool complains(const struct digest_entry *e)
{
	return text_matches(e->text, "[Ee]rror|ERROR|[Ww]arn|WARN|[Ff]ail|FATAL|Exception", NULL);
}

/* Returns whether the line has the level error or worse, in one of the usual forms of text and JSON logs. */
static bool has_error_level(const char *line)
{
	return text_matches(line,
			    "\\<(ERROR|FATAL|CRITICAL|SEVERE|PANIC)\\>|\\[(error|crit|alert|emerg)\\]|"
			    "\\<level\"?[=:] ?\"?(error|fatal|critical)\\>",
			    NULL);
}

bool unusual_line_is_error(const struct digest_entry *e)
{
	return !e->is_exception && has_error_level(e->text) && !outage_is_error(e->text);
}

static enum weight weight_of(const struct choice *c, const struct candidate *k)
{
	if (k->is_outage && c->has_outage)
		return WEIGHT_REPEATED_OUTAGE;
	if (k->entry->is_exception)
		return k->is_outage ? WEIGHT_OUTAGE_EXCEPTION : WEIGHT_EXCEPTION;
	return k->is_error ? WEIGHT_ERROR : WEIGHT_RARE;
}

/*
 * Returns whether `later` is a better choice than `earlier`. After the weight come lines of the node with fewer chosen
 * ones, because a recovering database prints many rare lines; then rarer lines, and then complaints. Of exceptions and
 * errors the first is best, because it may have caused the others.
 */
static bool says_more(const struct choice *c, const struct candidate *later, const struct candidate *earlier)
{
	const struct digest_entry *a = later->entry, *b = earlier->entry;

	if (weight_of(c, later) != weight_of(c, earlier))
		return weight_of(c, later) < weight_of(c, earlier);
	if (chosen_of_node(c, a) != chosen_of_node(c, b))
		return chosen_of_node(c, a) < chosen_of_node(c, b);
	if (a->is_exception || b->is_exception || later->is_error)
		return a->is_exception && !b->is_exception;
	return a->count != b->count ? a->count < b->count : complains(a) && !complains(b);
}

size_t unusual_output_choose(const struct output_digest *d, const struct output_excerpt *x, struct failure_lines quoted,
			     const struct digest_entry *out[UNUSUAL_MAX])
{
	struct choice c = {x, quoted, .v = out};
	struct candidate *all = xnewn(struct candidate, d->n + 1);
	size_t n = 0;

	for (size_t i = 0; i < json_array_size(x->usual); i++)
		map_increment(&c.usual, (uint64_t)json_integer_value(json_array_get(x->usual, i)));
	for (size_t i = 0; i < d->n; i++)
		if (is_eligible(&c, d->v[i]))
			all[n++] = (struct candidate){d->v[i], unusual_line_is_error(d->v[i]),
						      outage_is_error(d->v[i]->text)};
	while (c.n < UNUSUAL_MAX) {
		const struct candidate *best = NULL;

		for (const struct candidate *k = all; k < all + n; k++)
			if (chosen_of_node(&c, k->entry) < OF_EACH_NODE && is_eligible(&c, k->entry) &&
			    (!best || says_more(&c, k, best)))
				best = k;
		if (!best)
			break;
		out[c.n++] = best->entry;
		c.has_outage |= best->is_outage;
		map_increment(&c.usual, short_key(best->entry));
	}
	free(all);
	map_clear(&c.usual);
	return c.n;
}

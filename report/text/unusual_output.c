#include "report/text/unusual_output.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "symptom/printed.h"

#include <string.h>

enum {
	OF_EACH_NODE = 2,
	REPORT_NS = 50000000, /* printing a report, or an exception after its reply, takes no longer */
};

struct choice {
	const struct output_excerpt *x;
	struct failure_lines quoted;
	struct map usual; /* also the chosen ones */
	const struct digest_entry **v;
	size_t n;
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

/*
 * Returns whether `later` is a better choice than `earlier`. Exceptions come first, then lines of the node with fewer
 * chosen ones, because a recovering database prints many rare lines; then rarer lines, and then complaints.
 */
static bool says_more(const struct choice *c, const struct digest_entry *later, const struct digest_entry *earlier)
{
	if (later->is_exception != earlier->is_exception)
		return later->is_exception;
	if (chosen_of_node(c, later) != chosen_of_node(c, earlier))
		return chosen_of_node(c, later) < chosen_of_node(c, earlier);
	if (later->is_exception)
		return false;
	return later->count != earlier->count ? later->count < earlier->count : complains(later) && !complains(earlier);
}

size_t unusual_output_choose(const struct output_digest *d, const struct output_excerpt *x, struct failure_lines quoted,
			     const struct digest_entry *out[UNUSUAL_MAX])
{
	struct choice c = {x, quoted, .v = out};

	for (size_t i = 0; i < json_array_size(x->usual); i++)
		map_increment(&c.usual, (uint64_t)json_integer_value(json_array_get(x->usual, i)));
	while (c.n < UNUSUAL_MAX) {
		const struct digest_entry *best = NULL;

		for (size_t i = 0; i < d->n; i++)
			if (chosen_of_node(&c, d->v[i]) < OF_EACH_NODE && is_eligible(&c, d->v[i]) &&
			    (!best || says_more(&c, d->v[i], best)))
				best = d->v[i];
		if (!best)
			break;
		out[c.n++] = best;
		map_increment(&c.usual, short_key(best));
	}
	map_clear(&c.usual);
	return c.n;
}

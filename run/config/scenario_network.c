/* The member "network" of simrun.json: what links between nodes are like. */
#include "run/config/scenario_read.h"

#include "base/array.h"
#include "base/mem.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A latency or bandwidth is of no use beyond these. */
#define LATENCY_MAX_NS (3600LL * 1000000000)
enum { PATTERN_MAX = 63 };

static struct path_rule *add_rule(struct scenario *sc, const char *from, const char *to)
{
	struct path_rule *r;

	sc->link = array_grow(sc->link, sc->nlinks + 1, sizeof *sc->link);
	r = &sc->link[sc->nlinks++];
	*r = (struct path_rule){0};
	snprintf(r->from, sizeof r->from, "%s", from);
	snprintf(r->to, sizeof r->to, "%s", to);
	return r;
}

/* ---- latency ---- */

static int take_time(struct parser *p, const json_t *j, int64_t *out)
{
	if (json_take_delay(p, j, out) < 0)
		return -1;
	return *out > LATENCY_MAX_NS ? json_fail(p, "at most 1h") : 0;
}

struct latency {
	int64_t min_ns, max_ns, mean_ns; /* -1: not given */
	int distribution;                /* likewise */
};

static const char *const distributions[] = {
	[PATH_PAIR] = "pair", [PATH_UNIFORM] = "uniform", [PATH_EXPONENTIAL] = "exponential", [PATH_PARETO] = "pareto",
	[PATH_NORMAL] = "normal",
};

static int latency_min(struct parser *p, const json_t *j, void *to)
{
	return take_time(p, j, &((struct latency *)to)->min_ns);
}

static int latency_max(struct parser *p, const json_t *j, void *to)
{
	return take_time(p, j, &((struct latency *)to)->max_ns);
}

static int latency_mean(struct parser *p, const json_t *j, void *to)
{
	return take_time(p, j, &((struct latency *)to)->mean_ns);
}

static int latency_distribution(struct parser *p, const json_t *j, void *to)
{
	const char *s = json_string_value(j);

	for (size_t i = 0; s && i < ARRAY_LEN(distributions); i++)
		if (!strcmp(s, distributions[i])) {
			((struct latency *)to)->distribution = (int)i;
			return 0;
		}
	return s ? json_fail(p, "unknown distribution '%s'; expected pair, uniform, exponential, pareto, normal", s) :
		   json_wrong_type(p, j, "a string");
}

/* Bounds for pair and uniform, the least and the mean for the others. */
static int settle_latency(struct parser *p, struct latency *l, struct path *path)
{
	bool mean = l->mean_ns >= 0;

	if (l->distribution < 0)
		l->distribution = mean ? PATH_EXPONENTIAL : PATH_PAIR;
	if (l->min_ns < 0)
		l->min_ns = 0;
	path->distribution = (enum path_distribution)l->distribution;
	if (path->distribution == PATH_PAIR || path->distribution == PATH_UNIFORM) {
		if (mean || l->max_ns < 0)
			return json_fail(p, "the distribution '%s' needs a \"min\" and a \"max\"; for example {\"min\": \"100us\", "
					    "\"max\": \"1ms\"}", distributions[l->distribution]);
	} else if (!mean || l->max_ns >= 0) {
		return json_fail(p, "the distribution '%s' needs a \"min\" and a \"mean\"; for example {\"min\": \"1ms\", \"mean\": "
				    "\"3ms\"}", distributions[l->distribution]);
	}
	path->a_ns = l->min_ns;
	path->b_ns = mean ? l->mean_ns : l->max_ns;
	return path->b_ns < path->a_ns ? json_fail(p, "\"%s\" is less than \"min\"", mean ? "mean" : "max") : 0;
}

/* "1ms", or "100us..1ms" */
static int latency_text(struct parser *p, const json_t *j, struct latency *l)
{
	const char *s = json_string_value(j), *dots = strstr(s, "..");
	json_t *low = dots ? json_stringn(s, (size_t)(dots - s)) : NULL, *high = dots ? json_string(dots + 2) : NULL;
	int rc = dots ? take_time(p, low, &l->min_ns) : take_time(p, j, &l->min_ns);

	if (!rc && dots)
		rc = take_time(p, high, &l->max_ns);
	else
		l->max_ns = l->min_ns;
	json_decref(low);
	json_decref(high);
	return rc;
}

static const struct field latency_fields[] = {
	{"min", latency_min, "\"1ms\"", .help = "the minimum; default 0"},
	{"max", latency_max, "\"5ms\"", .help = "the maximum, for `pair` and `uniform`"},
	{"mean", latency_mean, "\"3ms\"", .help = "the mean, for the other distributions"},
	{"distribution", latency_distribution, "\"exponential\"",
	 .help = "the distribution; default `pair`, or `exponential` if a mean is given",
	 .more = "With `pair`, each pair of nodes gets one random latency. With `uniform`, `exponential`, `normal` and `pareto`, each "
		 "packet gets its own. With `pareto`, one packet in 200 takes ten times the mean."},
	{0},
};

static const struct schema latency_schema = {
	.title = "Latency",
	.fields = latency_fields,
};

static int link_latency(struct parser *p, const json_t *j, void *to)
{
	struct path_rule *r = to;
	struct latency l = {-1, -1, -1, -1};

	r->set |= PATH_SET_LATENCY;
	if (json_is_string(j)) {
		if (latency_text(p, j, &l) < 0)
			return -1;
	} else if (json_is_object(j)) {
		if (json_take_object(p, j, &latency_schema, &l) < 0)
			return -1;
	} else {
		return json_wrong_type(p, j, "a duration, a range or an object");
	}
	return settle_latency(p, &l, &r->path);
}

/* ---- the rest of a link ---- */

static int link_jitter(struct parser *p, const json_t *j, void *to)
{
	struct path_rule *r = to;

	r->set |= PATH_SET_JITTER;
	return take_time(p, j, &r->path.jitter_ns);
}

/* "100mbit", "2.5MB": for each second. */
static int link_bandwidth(struct parser *p, const json_t *j, void *to)
{
	static const struct {
		const char *unit;
		double bytes;
	} units[] = {{"kbit", 125}, {"mbit", 125e3}, {"gbit", 125e6}, {"kB", 1e3}, {"MB", 1e6}, {"GB", 1e9}, {"bit", 0.125}, {"B", 1}};
	struct path_rule *r = to;
	const char *s = json_string_value(j);
	char *end;
	double v;

	r->set |= PATH_SET_BANDWIDTH;
	if (!s)
		return json_wrong_type(p, j, "a text");
	v = *s >= '0' && *s <= '9' ? strtod(s, &end) : -1;
	for (size_t i = 0; v > 0 && i < ARRAY_LEN(units); i++)
		if (!strcmp(end, units[i].unit) && v * units[i].bytes >= 1 && v * units[i].bytes <= 1e12) {
			r->path.bytes_per_s = (uint64_t)llround(v * units[i].bytes);
			return 0;
		}
	return json_fail(p, "invalid bandwidth '%s'; expected a rate per second such as 100mbit, 64kbit, 1gbit or 2MB", s);
}

static int take_chance(struct parser *p, const json_t *j, uint32_t *out)
{
	double v = json_number_value(j);

	if (!json_is_number(j))
		return json_wrong_type(p, j, "a number from 0 to 1");
	if (!(v >= 0 && v <= 1))
		return json_fail_example(p, "a probability must be from 0 to 1");
	if (v > 0 && v < 1e-6)
		return json_fail(p, "the smallest probability is 0.000001");
	*out = (uint32_t)llround(v * 1e6);
	return 0;
}

static int link_loss(struct parser *p, const json_t *j, void *to)
{
	struct path_rule *r = to;

	r->set |= PATH_SET_LOSS;
	return take_chance(p, j, &r->path.loss);
}

static int link_duplicate(struct parser *p, const json_t *j, void *to)
{
	struct path_rule *r = to;

	r->set |= PATH_SET_DUPLICATE;
	return take_chance(p, j, &r->path.duplicate);
}

static int link_reorder(struct parser *p, const json_t *j, void *to)
{
	struct path_rule *r = to;

	r->set |= PATH_SET_REORDER;
	return take_chance(p, j, &r->path.reorder);
}

static const struct field quality_fields[] = {
	{"latency", link_latency, "\"100us..1ms\"", .help = "the one-way delay of a packet; default 100us..1ms",
	 .objects = &latency_schema,
	 .more = "A duration, a range from which each pair of nodes gets a random value, or an object."},
	{"jitter", link_jitter, "\"2ms\"", .help = "maximum additional random delay per packet"},
	{"bandwidth", link_bandwidth, "\"100mbit\"", .help = "throughput per second, in bit, kbit, mbit, gbit, B, kB, MB or GB",
	 .more = "Datagrams are dropped when the queue holds more than one second of traffic."},
	{"loss", link_loss, "0.01", .help = "the probability that a packet is lost"},
	{"duplicate", link_duplicate, "0.01", .help = "the probability that a packet arrives twice"},
	{"reorder", link_reorder, "0.01", .help = "the probability that a packet is reordered",
	 .more = "Packets that follow within up to twice the latency plus one millisecond overtake it."},
	{0},
};

static const struct schema quality_schema = {
	.title = "Link quality",
	.intro = "Probabilities are from 0 to 1. They only slow TCP connections down: lost segments are retransmitted after a round trip "
		 "or the retransmission timeout, and out-of-order segments are buffered.",
	.fields = quality_fields,
};

/* ---- which links ---- */

static int take_pattern(struct parser *p, const json_t *j, char out[64])
{
	char *text = NULL;

	if (json_take_text(p, j, &text) < 0)
		return -1;
	if (strlen(text) > PATTERN_MAX) {
		free(text);
		return json_fail(p, "too long for a node name");
	}
	snprintf(out, PATTERN_MAX + 1, "%s", text);
	free(text);
	return 0;
}

static int link_from(struct parser *p, const json_t *j, void *to)
{
	return take_pattern(p, j, ((struct path_rule *)to)->from);
}

static int link_to(struct parser *p, const json_t *j, void *to)
{
	return take_pattern(p, j, ((struct path_rule *)to)->to);
}

/* "between": both directions. A rule of its own for the way back. */
static int link_between(struct parser *p, const json_t *j, void *to)
{
	struct path_rule *r = to;

	if (!json_is_array(j) || json_array_size(j) != 2)
		return json_fail_example(p, "expected the names of two nodes");
	return take_pattern(p, json_array_get(j, 0), r->from) < 0 || take_pattern(p, json_array_get(j, 1), r->to) < 0 ? -1 : 0;
}

static const struct field link_fields[] = {
	{"from", link_from, "\"n1\"", .help = "the sender, for one direction; default: all"},
	{"to", link_to, "\"n2\"", .help = "the receiver, for one direction; default: all"},
	{"between", link_between, "[\"n1\", \"n2\"]", .help = "two names, for both directions"},
	{0},
};

static const struct schema link_schema = {
	.title = "Links",
	.intro = "The names may be patterns with `*` and `?`, such as `eu-*`; the script is `driver`. If several entries match a link, the "
		 "last one wins, separately for each member.",
	.fields = link_fields,
	.shared = &quality_schema,
};

static int take_link(struct parser *p, const json_t *j)
{
	bool both = json_object_get(j, "between"), one = json_object_get(j, "from") || json_object_get(j, "to");
	struct path_rule *r = add_rule(p->sc, "*", "*"), *back;

	if (json_take_object(p, j, &link_schema, r) < 0)
		return -1;
	if (both == one)
		return json_fail_example(p, "no link given; expected \"between\", or \"from\" and \"to\"");
	if (!r->set)
		return json_fail_example(p, "the link has no settings");
	if (both) {
		back = add_rule(p->sc, "", "");
		r = back - 1;
		back->set = r->set;
		back->path = r->path;
		memcpy(back->from, r->to, sizeof back->from);
		memcpy(back->to, r->from, sizeof back->to);
	}
	return 0;
}

static int network_links(struct parser *p, const json_t *j, void *to)
{
	size_t i;
	json_t *v;

	if (!json_is_array(j))
		return json_wrong_type(p, j, "an array of links");
	json_array_foreach((json_t *)(uintptr_t)j, i, v) {
		json_enter_index(p, i);
		if (take_link(p, v) < 0)
			return -1;
		json_leave(p);
	}
	return 0;
}

static const struct field network_fields[] = {
	{"links", network_links, "[{\"between\": [\"n1\", \"n2\"], \"latency\": \"20ms\"}]",
	 .help = "overrides for individual links", .objects = &link_schema},
	{0},
};

const struct schema network_schema = {
	.title = "Network",
	.intro = "Settings for all links between nodes. Within a node, packets arrive at once.",
	.fields = network_fields,
	.shared = &quality_schema,
};

int scenario_take_network(struct parser *p, const json_t *j, void *to)
{
	/* The rule for all links is the first, wherever "links" stands. Filled aside, since adding rules moves them. */
	struct path_rule all = *add_rule(p->sc, "*", "*");
	int rc = json_take_object(p, j, &network_schema, &all);

	p->sc->link[0] = all;
	json_decref(p->sc->network);
	p->sc->network = json_incref((json_t *)(uintptr_t)j);
	return rc;
}

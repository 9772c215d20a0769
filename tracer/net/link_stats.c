#include "tracer/net/link_stats.h"

#include "base/mem.h"
#include "netsim/path.h"
#include "run/result/link_counts.h"
#include "tracer/core/sim.h"

#include <inttypes.h>
#include <jansson.h>
#include <stdlib.h>
#include <string.h>

static void add_link(const struct link *l, void *ctx)
{
	json_t *j = json_pack("{s:s, s:s, s:I}", "from", l->from, "to", l->to, "packets", (json_int_t)l->packets);
	char *text;

	for (size_t i = 0; i < ARRAY_LEN(counts); i++) {
		uint64_t v;
		memcpy(&v, (const char *)l + counts[i].at, sizeof v);
		json_object_set_new(j, counts[i].name, json_integer((json_int_t)v));
	}
	text = json_dumps(j, JSON_COMPACT);
	buf_addf(ctx, "%s\n", text);
	free(text);
	json_decref(j);
}

void links_summary(struct sim *s, struct buf *out)
{
	net_each_worn_link(s->net, add_link, out);
}

static bool somebody(const struct sim *s, const char *pattern)
{
	for (unsigned i = 0; i < s->nnodes; i++)
		if (path_names(pattern, s->nodes[i]))
			return true;
	return false;
}

void links_of_nobody(struct sim *s, struct buf *warnings)
{
	const struct path_rule *r = s->net->rules;

	for (size_t i = 0; i < 2 * s->net->nrules; i++) {
		const char *name = i % 2 ? r[i / 2].to : r[i / 2].from;
		size_t before = 0;
		/* "between" makes two rules. */
		while (before < i && strcmp(name, before % 2 ? r[before / 2].to : r[before / 2].from))
			before++;
		if (before == i && !somebody(s, name))
			buf_addf(warnings, "network: there was no node '%s'\n", name);
	}
}

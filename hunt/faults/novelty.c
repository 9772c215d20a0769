#include "hunt/faults/novelty.h"

#include "hunt/faults/draft.h"
#include "hunt/strategy.h"

#include <math.h>

/* Beyond this, the classes of a family differ in some generated text that line_template() does not recognise. */
enum { FAMILY_MAX = 24 };

bool novelty_add(struct novelty *n, uint64_t id)
{
	if (map_get(&n->seen, id))
		return false;
	map_put(&n->seen, id, n);
	return true;
}

static bool admit_class(struct novelty *n, const struct event_class *cls)
{
	const intptr_t members = (intptr_t)map_get(&n->families, cls->family);

	if (members == FAMILY_MAX || !novelty_add(n, cls->id))
		return false;
	map_put(&n->families, cls->family, (void *)(members + 1));
	return true;
}

static void find_events(struct novelty *n, const struct profile *p, const struct observed *run, struct buf *out)
{
	for (const struct behaviour *b = run->behaviour; b < run->behaviour + run->run.nbehaviours; b++) {
		const struct event_class *cls = &run->cls[b->cls];
		const unsigned signal = cls->kind >= EVENT_LINE ? FEEDBACK_LINES : FEEDBACK_SYSCALLS;
		struct discovery d = {.id = b->situation ? mix_word(cls->id, b->situation) : cls->id,
				      .reachable = b->at.nth > 0};

		if (!(n->feedback & signal) || (b->situation && !(n->feedback & FEEDBACK_SITUATIONS)))
			continue;
		if (b->situation ? !map_get(&n->seen, cls->id) || !novelty_add(n, d.id) : !admit_class(n, cls))
			continue;
		d.weight = (b->situation ? 0.15 : 1) * (cls->kind <= EVENT_SYNC ? 2 : 1);
		d.at = trigger_of_event(cls, profile_node(p, run->node[cls->node].name), b->at);
		buf_add(out, &d, sizeof d);
	}
}

static void add_untimed(struct novelty *n, uint64_t id, struct buf *out)
{
	if (novelty_add(n, id))
		buf_add(out, &(struct discovery){.id = id, .weight = 1}, sizeof(struct discovery));
}

/* A property that is reached or true for the first time, or whose margin has a new sign or order of magnitude. */
static void find_properties(struct novelty *n, const struct buf *properties, struct buf *out)
{
	json_t *list = properties->len ? json_loadb(properties->data, properties->len, 0, NULL) : NULL;

	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *p = json_array_get(list, i), *margin = json_object_get(p, "margin");
		const char *message = json_string_value(json_object_get(p, "message"));
		const uint64_t id = mix_text(0, message ? message : "");
		int magnitude;

		if (!json_is_true(json_object_get(p, "reached")))
			continue;
		add_untimed(n, mix_word(id, json_is_true(json_object_get(p, "true"))), out);
		if (margin) {
			const double fraction = frexp(json_number_value(margin), &magnitude);

			add_untimed(n,
				    mix_word(mix_word(id, 2 + (fraction > 0) + (fraction >= 0)), (uint64_t)magnitude),
				    out);
		}
	}
	json_decref(list);
}

void novelty_find(struct novelty *n, const struct profile *p, const struct run_result *res, struct buf *out)
{
	struct observed run;

	observed_view(&res->observed, &run);
	find_events(n, p, &run, out);
	if (n->feedback & FEEDBACK_PROPERTIES)
		find_properties(n, &res->properties, out);
}

void novelty_clear(struct novelty *n)
{
	map_clear(&n->seen);
	map_clear(&n->families);
}

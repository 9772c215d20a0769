#include "search/hunt/faults/transitions.h"

#include "base/array.h"
#include "base/line_template.h"
#include "search/hunt/faults/fault_entry.h"
#include "search/hunt/strategy.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* A large family has generated text in its templates. */
enum { TRANSITIONS_MAX = 2048, FAMILY_MAX = 16 };

/* NULL if there is no room for it. */
static struct transition *find_or_add(struct transitions *all, const struct observed *run,
				      const struct event_class *cls)
{
	const size_t known = (uintptr_t)map_get(&all->index_of_id, cls->id);
	const uintptr_t members = (uintptr_t)map_get(&all->family_sizes, cls->family);
	const struct transition added = {
		.cls = *cls, .program = run->node[cls->node].program, .in_profile = all->runs == 1};

	if (known)
		return &all->v[known - 1];
	if (members == FAMILY_MAX && added.in_profile)
		map_put(&all->left_out, cls->id, all);
	if (all->n == TRANSITIONS_MAX || members == FAMILY_MAX || map_get(&all->left_out, cls->id))
		return NULL;
	ARRAY_APPEND(all->v, all->n, added);
	all->v[all->n - 1].in_startup = map_get(&all->startup_words, mix_template(0, cls->text, TRIGGER_WORDS));
	map_put(&all->index_of_id, cls->id, (void *)(uintptr_t)all->n);
	map_put(&all->family_sizes, cls->family, (void *)(members + 1));
	return &all->v[all->n - 1];
}

/* A plan must be able to name the class: a line by its words, and an event by its whole name. */
static bool has_plain_text(const struct event_class *cls)
{
	const char *text = cls->text;

	for (const char *c = text; *c; c++)
		if (cls->kind == EVENT_SIGNAL && !isalpha((unsigned char)*c) && !strchr(" _-.:", *c))
			return false;
	return cls->kind == EVENT_LINE ? template_word(&text) > 0 : *text != 0;
}

static bool marks_state(const struct event_class *cls, unsigned feedback)
{
	return (cls->kind == EVENT_LINE || cls->kind == EVENT_SIGNAL) && cls->sampled && (feedback & FEEDBACK_LINES) &&
	       has_plain_text(cls);
}

static void note_startup(struct transitions *all, const struct observed *run, unsigned feedback)
{
	for (const struct event_class *cls = run->cls; cls < run->cls + run->run.nclasses; cls++)
		if (marks_state(cls, feedback) && cls->first.time_ns < run->run.startup.time_ns)
			for (unsigned words = 1; words <= TRIGGER_WORDS; words++)
				map_put(&all->startup_words, mix_template(0, cls->text, words), all);
}

void transitions_add(struct transitions *all, const struct observed *run, unsigned feedback)
{
	if (!all->runs++)
		note_startup(all, run, feedback);
	for (const struct event_class *cls = run->cls; cls < run->cls + run->run.nclasses; cls++) {
		struct transition *t = marks_state(cls, feedback) ? find_or_add(all, run, cls) : NULL;

		if (!t)
			continue;
		t->runs += t->last_run != all->runs;
		t->last_run = all->runs;
		t->sightings++;
		t->own_sightings += !cls->follows;
		t->events += cls->count;
	}
	/* A long prefix makes all lines one family. Those that only faults cause must still find room. */
	if (all->runs == 1)
		map_clear(&all->family_sizes);
}

double transition_independence(const struct transitions *all, const struct transition *t)
{
	const size_t before = t->cls.follows ? (uintptr_t)map_get(&all->index_of_id, t->cls.follows) : 0;

	if (t->cls.follows && (!before || all->v[before - 1].sightings > t->sightings))
		return 1;
	return (double)t->own_sightings / (double)t->sightings;
}

void transitions_clear(struct transitions *all)
{
	free(all->v);
	map_clear(&all->index_of_id);
	map_clear(&all->left_out);
	map_clear(&all->startup_words);
	map_clear(&all->family_sizes);
}

#include "search/hunt/storage/pair_list.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/mix.h"
#include "judge/outcome.h"

#include <stdio.h>
#include <stdlib.h>

enum {
	TRIES_LISTED_MAX = 4096, /* the most pairs in tried=, which must fit on a command line */
	REMEMBERED_MAX = 2048,   /* the most pairs that a corpus keeps */
	REFUNDS_MAX = 2,
	FAILURES_TO_SKIP = 2,
};

/*
 * A corpus has only numbers under keys that the caller knows. So it gets each pair's key plus one under the pair's
 * position in the list, and the pair's counts under its key. The latter is twice its tries, plus one if it was tested.
 */
static uint64_t position_key(size_t position)
{
	return mix_word(mix_text(0, "crash pair at"), position);
}

static uint64_t counts_key(uint32_t key)
{
	return mix_word(mix_text(0, "tries of crash pair"), key);
}

static struct listed_pair *find_or_add(struct pair_list *list, uint32_t key)
{
	if (!map_get(&list->index, key)) {
		if (list->n < REMEMBERED_MAX)
			corpus_note(list->corpus, position_key(list->n), (uint64_t)key + 1);
		ARRAY_APPEND(list->v, list->n, ((struct listed_pair){.key = key}));
		map_put(&list->index, key, (void *)list->n);
	}
	return &list->v[map_count(&list->index, key) - 1];
}

void pair_list_init(struct pair_list *list, struct corpus *corpus)
{
	*list = (struct pair_list){0};
	for (size_t i = 0; i < REMEMBERED_MAX && corpus_recall(corpus, position_key(i)); i++) {
		struct listed_pair *pair = find_or_add(list, (uint32_t)(corpus_recall(corpus, position_key(i)) - 1));
		const uint64_t counts = corpus_recall(corpus, counts_key(pair->key));

		pair->tries = (unsigned)MIN(counts / 2, (uint64_t)PAIR_SKIPPED);
		pair->was_tested = counts % 2;
	}
	list->corpus = corpus;
}

static bool has_fired(const struct plan *applied, const char *generator, unsigned fault)
{
	char id[sizeof((struct fault_spec){0}).id];

	snprintf(id, sizeof id, "%.50s.%u", generator, fault);
	return plan_fired_at(plan_lookup(applied, id)) >= 0;
}

static bool is_error_in_recovery(uint32_t key)
{
	return crash_pair_key_family(key) == PAIR_ERROR && crash_pair_key_in_recovery(key);
}

size_t pair_list_learn(struct pair_list *list, const char *id, const struct plan *applied, const struct run_result *res)
{
	const struct buf *records = &res->crash_pairs;
	const struct crash_pair *all = (const struct crash_pair *)records->data;
	size_t first_tries = 0;

	ENSURE(records->len % sizeof *all == 0);
	for (size_t i = 0; i < records->len / sizeof *all; i++) {
		struct listed_pair *pair = find_or_add(list, all[i].key);

		if ((all[i].news == PAIR_ENDED_IDLE || all[i].news == PAIR_IGNORED) && pair->tries == 1 &&
		    pair->refunds < REFUNDS_MAX) {
			pair->refunds++;
			pair->tries = 0;
		}
		if (all[i].news != PAIR_TAKEN)
			continue;
		first_tries += !pair->tries++;
		pair->failures = res->cls == CLASS_PASS ? 0 : pair->failures + 1;
		list->has_unclear_recovery |= is_error_in_recovery(pair->key) && outcome_unclear(res);
		pair->was_tested |= has_fired(applied, id, all[i].fault);
		if (pair < list->v + REMEMBERED_MAX)
			corpus_note(list->corpus, counts_key(pair->key), 2 * (uint64_t)pair->tries + pair->was_tested);
	}
	return first_tries;
}

void pair_list_tries(const struct pair_list *list, bool skips_failing, struct buf *out)
{
	size_t listed = 0;

	for (size_t i = 0; i < list->n && listed < TRIES_LISTED_MAX; i++) {
		const struct listed_pair *pair = &list->v[i];
		const bool is_skipped =
			skips_failing && (pair->failures >= FAILURES_TO_SKIP ||
					  (list->has_unclear_recovery && is_error_in_recovery(pair->key)));

		if (!pair->tries && !is_skipped)
			continue;
		/* The run adds its own tries, which must not reach PAIR_SKIPPED. */
		crash_pairs_add_tries(out, pair->key, is_skipped ? PAIR_SKIPPED : MIN(pair->tries, PAIR_SKIPPED / 2U));
		listed++;
	}
}

size_t pair_list_untried(const struct pair_list *list, enum pair_family family)
{
	size_t untried = 0;

	for (size_t i = 0; i < list->n; i++)
		untried += !list->v[i].tries && crash_pair_key_family(list->v[i].key) == family;
	return untried;
}

void pair_list_clear(struct pair_list *list)
{
	map_clear(&list->index);
	free(list->v);
}

/* Shrinks what each power loss takes to the fewest operations that matter, with the setting lose=. */
#include "base/array.h"
#include "base/parse/json_get.h"
#include "base/mem.h"
#include "fsfaults/selector.h"
#include "search/explain/shrink/losses.h"
#include "search/explain/shrink/shrink.h"
#include "search/explain/shrink/shrinker.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* A run of consecutive pending operations of one class that lose the same portion. It becomes one selector of lose=. */
struct stretch {
	const char *class, *word;
	int64_t first, last; /* counted from the newest */
	size_t group;        /* stretches of one group are removed together */
	bool kept;           /* the stretch is still in lose= */
	int64_t round;       /* as in struct disk_selector */
};

struct reduction {
	struct shrinker *s;
	size_t fault; /* the index of the power loss in the plan */
	struct stretch *v;
	size_t n;
	struct stretch *narrowed; /* the one that test_newest() or test_oldest() changes */
};

static void set_policy(struct fault_spec *fault, const char *policy)
{
	fault_spec_drop(fault, "policy|state|lose");
	fault_spec_put_text(fault, "policy", policy);
}

/*
 * Sets the fault's lose= to the ranges of disk operations in *r that are still marked as kept, or makes it lose nothing
 * if there are none. Unless `groups` is NULL, it takes only the ranges whose group is true there.
 */
static void set_stretches(struct fault_spec *fault, const struct reduction *r, const bool *groups)
{
	struct buf text = {0};

	for (const struct stretch *x = r->v; r->n && x < r->v + r->n; x++) {
		if (!x->kept || (groups && !groups[x->group]))
			continue;
		buf_addf(&text, "%s%s%s@%" PRId64, text.len ? "+" : "", x->word, strchr(x->class, ':'), x->first);
		if (x->last > x->first)
			buf_addf(&text, "-%" PRId64, x->last);
		if (x->round)
			buf_addf(&text, "#%" PRId64, x->round);
	}
	fault_spec_drop(fault, "policy|state|lose");
	fault_spec_put_text(fault, text.len ? "lose" : "policy", text.len ? text.data : "none-lost");
	buf_clear(&text);
}

static struct candidate losing(const struct reduction *r, const bool *groups)
{
	const struct candidate c = shrinker_copy(r->s);

	set_stretches(&c.plan->v[r->fault].spec, r, groups);
	return c;
}

/*
 * Tries the candidate, and returns whether it fails. Unlike shrinker_try(), it returns true without a run if the
 * candidate has the faults of the best run.
 */
static bool fails_with(struct shrinker *s, const struct candidate *c)
{
	if (!plan_same_faults(c->plan, s->best.plan))
		return shrinker_try(s, c);
	shrinker_discard(c);
	return true;
}

/*
 * Returns whether the run fails when the power loss discards only the ranges of disk operations in *r that are still
 * marked as kept. That run then becomes the smallest failing run.
 */
static bool still_fails(const struct reduction *r)
{
	const struct candidate c = losing(r, NULL);

	return fails_with(r->s, &c);
}

static void add_operation(struct reduction *r, const json_t *op)
{
	const struct stretch one = {json_text_at(op, "class"),
				    json_text_at(op, "selector"),
				    json_number_at(op, "nth"),
				    json_number_at(op, "nth"),
				    0,
				    true,
				    json_number_at(op, "round")};

	for (struct stretch *x = r->v; r->n && x < r->v + r->n; x++)
		if (!strcmp(x->class, one.class) && !strcmp(x->word, one.word) && x->round == one.round &&
		    one.first >= x->first - 1 && one.first <= x->last + 1) {
			x->first = MIN(x->first, one.first);
			x->last = MAX(x->last, one.last);
			return;
		}
	ARRAY_APPEND(r->v, r->n, one);
}

/*
 * Adds the disk operations in `losses` that the power loss with the id `fault` discarded to *r, as ranges for lose=.
 * Directory entries come first, so that shrinking removes them first: a failure that lost data can cause is possible on
 * more file systems.
 */
static void collect(struct reduction *r, const char *fault, const json_t *losses)
{
	for (int names = 1; names >= 0; names--)
		for (size_t i = 0; i < json_array_size(losses); i++) {
			const json_t *op = json_array_get(losses, i);

			if (!strcmp(json_text_at(op, "fault"), fault) && *json_text_at(op, "class") &&
			    (strcmp(json_text_at(op, "what"), "names") == 0) == names)
				add_operation(r, op);
		}
}

void lose_as_before(struct fault_spec *fault, const json_t *losses)
{
	struct reduction r = {0};

	collect(&r, fault->id, losses);
	set_stretches(fault, &r, NULL);
	free(r.v);
}

void lose_of_writes(struct fault_spec *fault, const json_t *losses, const char *portion)
{
	struct reduction r = {0};
	bool has_write = false;

	collect(&r, fault->id, losses);
	for (size_t i = 0; i < r.n; i++) {
		r.v[i].word = portion;
		r.v[i].kept = !strncmp(r.v[i].class, "write:", 6);
		has_write |= r.v[i].kept;
	}
	if (has_write)
		set_stretches(fault, &r, NULL);
	free(r.v);
}

/*
 * Returns whether the power loss that discarded `op` is to be shrunk and explained. All are, except in a long plan that
 * a generator chose, where only the last one that discards something is.
 */
static bool is_explained(const struct shrinker *s, const json_t *op)
{
	const json_t *last = json_array_get(s->losses, json_array_size(s->losses) - 1);

	return !shrinker_has_chain_of_losses(s) || !strcmp(json_text_at(op, "fault"), json_text_at(last, "fault"));
}

/* ---- fewer stretches ---- */

static bool test_groups(void *ctx, bool *const *keep, size_t count, bool *happens)
{
	const struct reduction *r = ctx;
	struct candidate *c = xnewn(struct candidate, count);
	int found;

	for (size_t i = 0; i < count; i++)
		c[i] = losing(r, keep[i]);
	found = shrinker_first(r->s, c, count);
	for (size_t i = 0; i < count; i++)
		happens[i] = (int)i == found;
	free(c);
	return !shrinker_spent(r->s);
}

static void remove_groups(struct reduction *r, bool by_class)
{
	struct shrink set = {.batch = r->s->o->jobs, .ctx = r, .test = test_groups};
	bool *keep = xnewn(bool, r->n + 1);

	for (struct stretch *x = r->v; x < r->v + r->n; x++) {
		const struct stretch *like = by_class ? r->v : x;

		while (strcmp(like->class, x->class) != 0)
			like++;
		if (x->kept)
			x->group = like == x ? set.n++ : like->group;
	}
	memset(keep, true, set.n);
	shrink_set(&set, keep);
	for (struct stretch *x = r->v; x < r->v + r->n; x++)
		x->kept = x->kept && keep[x->group];
	free(keep);
}

/* ---- shorter stretches ---- */

static bool try_stretch(struct reduction *r, struct stretch *x, struct stretch instead)
{
	const struct stretch was = *x;

	*x = instead;
	if (still_fails(r))
		return true;
	*x = was;
	return false;
}

static bool try_range(struct reduction *r, struct stretch *x, int64_t first, int64_t last)
{
	return try_stretch(r, x, (struct stretch){x->class, x->word, first, last, x->group, true, x->round});
}

static bool test_newest(void *ctx, int64_t n, bool *happens)
{
	struct reduction *r = ctx;

	*happens = try_range(r, r->narrowed, r->narrowed->first, r->narrowed->first + n - 1);
	return !shrinker_spent(r->s);
}

static bool test_oldest(void *ctx, int64_t n, bool *happens)
{
	struct reduction *r = ctx;

	*happens = try_range(r, r->narrowed, r->narrowed->last - n + 1, r->narrowed->last);
	return !shrinker_spent(r->s);
}

/*
 * Shortens `x`, a range of disk operations that a power loss discards, to the fewest with which the run fails. It first
 * looks for the newest operation that is enough, because losing an append also loses the later ones.
 */
static void narrow(struct reduction *r, struct stretch *x)
{
	int64_t n = x->last - x->first + 1;

	r->narrowed = x;
	if (n == 1 || try_range(r, x, x->first, x->first))
		return;
	shrink_number(&n, test_newest, r);
	if (n > 1 && !try_range(r, x, x->last, x->last))
		shrink_number(&n, test_oldest, r);
}

/*
 * Tries the run with the torn writes or renames of `x` lost completely, and keeps that change if it still fails. A tear
 * thus remains only if it matters that a part of the operation survives.
 */
static void lose_wholly(struct reduction *r, struct stretch *x)
{
	const char *word = !strncmp(x->class, "write:", 6)    ? "write"
			   : !strncmp(x->class, "rename:", 7) ? "rename"
							      : NULL;

	if (word && strcmp(word, x->word) != 0)
		try_stretch(r, x, (struct stretch){x->class, word, x->first, x->last, x->group, true, x->round});
}

/*
 * Returns whether all ranges of lost disk operations in *r lose whole operations, and tear none. The ranges then
 * describe the disk's state exactly, and no run needs to check that.
 */
static bool are_whole(const struct reduction *r)
{
	for (const struct stretch *x = r->v; x < r->v + r->n; x++)
		if (strncmp(x->class, x->word, strlen(x->word)) != 0)
			return false;
	return true;
}

/*
 * Replaces what one power loss takes by the smallest lose= with which the run fails. Returns false if lose= cannot
 * describe a state that fails.
 */
static bool reduce(struct shrinker *s, size_t fault)
{
	struct reduction r = {.s = s, .fault = fault};
	json_t *losses = json_incref(s->losses); /* the stretches point into it */
	struct candidate nothing;
	bool described = true;

	collect(&r, s->best.plan->v[fault].spec.id, losses);
	nothing = shrinker_copy(s);
	set_policy(&nothing.plan->v[fault].spec, "none-lost");
	if (!r.n) {
		shrinker_discard(&nothing);
	} else if (!shrinker_try(s, &nothing) && (described = are_whole(&r) || still_fails(&r))) {
		remove_groups(&r, true);
		remove_groups(&r, false);
		for (struct stretch *x = r.v; x < r.v + r.n; x++)
			if (x->kept) {
				narrow(&r, x);
				lose_wholly(&r, x);
			}
		described = still_fails(&r); /* in case nothing could be removed */
	}
	free(r.v);
	json_decref(losses);
	return described;
}

static bool try_plain_states(struct shrinker *s, size_t fault)
{
	struct candidate c[PLAIN_STATES];

	for (enum plain_state state = 0; state < PLAIN_STATES; state++) {
		c[state] = shrinker_copy(s);
		set_plain_state(&c[state].plan->v[fault].spec, state);
	}
	return shrinker_first(s, c, PLAIN_STATES) >= 0;
}

/*
 * Tries, for each of the newest torn writes, a power loss that takes only its first page, and returns whether one
 * fails. lose= describes a write that lacks a middle page as one that lacks its last page, which an overwrite may not
 * have changed. The first page, with a checksum or a version, more likely has changed.
 */
static bool try_lost_heads(struct shrinker *s, size_t fault)
{
	enum { TRIED_MAX = 4 };
	struct candidate c[TRIED_MAX];
	size_t n = 0;

	for (size_t i = json_array_size(s->losses); i-- > 0 && n < TRIED_MAX;) {
		const json_t *op = json_array_get(s->losses, i);
		struct reduction r = {.s = s, .fault = fault};

		if (strcmp(json_text_at(op, "fault"), s->best.plan->v[fault].spec.id) != 0 ||
		    !*json_text_at(op, "class") || strncmp(json_text_at(op, "selector"), "tail", 4) != 0)
			continue;
		add_operation(&r, op);
		r.v->word = "head";
		c[n++] = losing(&r, NULL);
		free(r.v);
	}
	return n && shrinker_first(s, c, n) >= 0;
}

/* ---- one power loss in place of several ---- */

static unsigned count_power_losses(const struct plan *plan)
{
	unsigned n = 0;

	plan_each(entry, plan)
		n += is_plain_power_loss(&entry->spec) ? entry->outcome.applied : 0;
	return n;
}

/*
 * Returns a copy of the best run whose only power loss is the one that took `op`. It fires at its recorded time, and
 * leaves `state`.
 */
static struct candidate with_only_power_loss(struct shrinker *s, const json_t *op, enum plain_state state)
{
	const struct candidate c = shrinker_copy(s);
	struct plan_entry *entry = plan_lookup(c.plan, json_text_at(op, "fault"));
	bool *keep = xnewn(bool, c.plan->n + 1);

	plan_fix_at(entry, json_number_at(op, "lost_ns"));
	fault_spec_drop(&entry->spec, "lag");
	set_plain_state(&entry->spec, state);
	for (size_t i = 0; i < c.plan->n; i++)
		keep[i] = &c.plan->v[i] == entry || !is_plain_power_loss(&c.plan->v[i].spec);
	plan_keep(c.plan, keep);
	free(keep);
	return c;
}

/*
 * Tries each of the last few power losses alone, with disk states that are not random. An earlier power loss often
 * seems needed only because it changes the random state that a later one leaves, and its lost operations would then be
 * blamed.
 */
void pass_one_power_loss(struct shrinker *s)
{
	enum { TRIED_MAX = 3 };
	struct candidate c[TRIED_MAX * PLAIN_STATES];
	int64_t tried_ns = -1;
	size_t n = 0;

	if (count_power_losses(s->best.plan) < 2)
		return;
	for (size_t i = json_array_size(s->losses); i-- > 0 && n < ARRAY_LEN(c);) {
		const json_t *op = json_array_get(s->losses, i);
		const struct plan_entry *entry = plan_lookup(s->best.plan, json_text_at(op, "fault"));

		if (!entry || !is_plain_power_loss(&entry->spec) || json_number_at(op, "lost_ns") == tried_ns)
			continue;
		tried_ns = json_number_at(op, "lost_ns");
		for (enum plain_state state = 0; state < PLAIN_STATES; state++)
			c[n++] = with_only_power_loss(s, op, state);
	}
	shrinker_first(s, c, n);
}

/* ---- power losses at fixed times ---- */

static void move_to(struct plan_entry *entry, int64_t at_ns)
{
	plan_fix_at(entry, at_ns);
	fault_spec_drop(&entry->spec, "lag");
}

/*
 * Appends a power loss at `at_ns` to the plan, and returns it. It is a copy of the fault that the record `of` names,
 * restricted to that record's node.
 */
static struct fault_spec *add_power_loss(const struct shrinker *s, struct plan *plan, const json_t *of, int64_t at_ns)
{
	struct plan_entry *added;

	plan_append_copy(plan, plan_lookup(s->best.plan, json_text_at(of, "fault")));
	added = &plan->v[plan->n - 1];
	plan_name(plan, &added->spec, "power");
	added->has_default_id = false;
	move_to(added, at_ns);
	fault_spec_drop(&added->spec, "with|spec");
	fault_spec_put_text(&added->spec, "node", json_text_at(of, "node"));
	return &added->spec;
}

/*
 * Returns whether the entry is a random power loss that fired a few times with moment=at-change. Its policy and its
 * moment share random numbers, so changing what one firing loses would move the later ones.
 */
static bool has_shifting_rounds(const struct plan_entry *entry)
{
	enum { AT_CHANGE = 3, SERIES_MAX = 8 };

	return entry && is_plain_power_loss(&entry->spec) && loses_at_random(&entry->spec) &&
	       fault_spec_number(&entry->spec, "moment") == AT_CHANGE && entry->outcome.applied > 1 &&
	       entry->outcome.applied <= SERIES_MAX;
}

/*
 * Returns a copy of the best run in which each firing of a repeated random power loss is a fault of its own, at a fixed
 * time. With `with_losses`, each discards what it did before, and otherwise nothing. `last_time` names the JSON member
 * of the last firing's record that gives its time.
 */
static struct candidate with_fixed_rounds(struct shrinker *s, bool with_losses, const char *last_time)
{
	const struct candidate c = shrinker_copy(s);
	bool *keep = xnewn(bool, c.plan->n + 1);

	for (size_t i = 0; i < c.plan->n; i++)
		keep[i] = !has_shifting_rounds(&c.plan->v[i]);
	plan_keep(c.plan, keep);
	free(keep);
	for (size_t i = 0; i < json_array_size(s->rounds); i++) {
		const json_t *round = json_array_get(s->rounds, i), *ops = json_object_get(round, "operations");
		const char *time = i + 1 == json_array_size(s->rounds) ? last_time : "at_ns";
		struct reduction r = {0};

		if (!has_shifting_rounds(plan_lookup(s->best.plan, json_text_at(round, "fault"))))
			continue;
		for (size_t k = 0; with_losses && k < json_array_size(ops); k++)
			if (*json_text_at(json_array_get(ops, k), "class"))
				add_operation(&r, json_array_get(ops, k));
		set_stretches(add_power_loss(s, c.plan, round, json_number_at(round, time)), &r, NULL);
		free(r.v);
	}
	return c;
}

enum { FIXED_VARIANTS = 4 };

static bool has_any_shifting_rounds(const struct shrinker *s)
{
	plan_each(entry, s->best.plan)
		if (has_shifting_rounds(entry))
			return true;
	return false;
}

/*
 * Tries to replace a repeated random power loss by power losses at fixed times, with and without their lost operations.
 * A fault with at= lets the syscall of that time finish, so the last round is also tried at the time of the node's last
 * change.
 */
void pass_fixed_rounds(struct shrinker *s)
{
	struct candidate c[FIXED_VARIANTS];

	if (!has_any_shifting_rounds(s))
		return;
	for (unsigned i = 0; i < FIXED_VARIANTS; i++)
		c[i] = with_fixed_rounds(s, i / 2, i % 2 ? "changed_ns" : "at_ns");
	if (shrinker_first(s, c, FIXED_VARIANTS) >= 0)
		s->fewest_faults = false;
}

/* ---- failures that no sync prevents ---- */

const json_t *power_culprit(const struct shrinker *s, size_t *next)
{
	while (*next < json_array_size(s->losses)) {
		const json_t *op = json_array_get(s->losses, (*next)++);
		const struct plan_entry *entry = plan_lookup(s->best.plan, json_text_at(op, "fault"));

		if (entry && is_plain_power_loss(&entry->spec) && *json_text_at(op, "class") && is_explained(s, op) &&
		    (!fault_spec_text(&entry->spec, "lose") || loss_is_chosen(op, &entry->spec)))
			return op;
	}
	return NULL;
}

/* Returns how many times the faults of the best run took a node down. */
static unsigned count_restarts(const struct shrinker *s)
{
	unsigned n = 0;

	plan_each(entry, s->best.plan)
		n += fault_kind_has(entry->spec.kind, "downtime") ? entry->outcome.applied : 0;
	return n;
}

/* Makes the power loss tear the node's newest operation as `torn` was torn, or lose nothing if that is NULL. */
static void set_tear(struct fault_spec *fault, const json_t *torn, int64_t round)
{
	struct stretch x = {json_text_at(torn, "class"), json_text_at(torn, "selector"), 1, 1, 0, true, round};

	set_stretches(fault, &(struct reduction){.v = &x, .n = torn != NULL}, NULL);
}

/*
 * Moves the power loss that discarded `op` to `at_ns`, and returns whether the run still fails. With `torn`, the power
 * loss tears the newest operation, and otherwise it loses nothing.
 */
static bool try_moved(struct shrinker *s, const json_t *op, int64_t at_ns, bool torn)
{
	const struct candidate c = shrinker_copy(s);
	struct plan_entry *entry = plan_lookup(c.plan, json_text_at(op, "fault"));

	move_to(entry, at_ns);
	set_tear(&entry->spec, torn ? op : NULL, entry->outcome.applied == 1 ? json_number_at(op, "round") : 0);
	return fails_with(s, &c);
}

/*
 * Tries an additional power loss of the node of `op` at `at_ns`, and returns whether that fails. The other power losses
 * stay, because the failure may need their restarts, but they lose nothing.
 */
static bool try_added(struct shrinker *s, const json_t *op, int64_t at_ns, bool torn)
{
	const struct candidate c = shrinker_copy(s);

	plan_each(entry, c.plan)
		if (is_plain_power_loss(&entry->spec))
			set_policy(&entry->spec, "none-lost");
	set_tear(add_power_loss(s, c.plan, op, at_ns), torn ? op : NULL, 0);
	if (!shrinker_try(s, &c))
		return false;
	s->fewest_faults = false;
	pass_remove_faults(s);
	return true;
}

/*
 * Returns whether a power loss can be placed between the operation and its sync. That is not so for a store to a mapped
 * file, whose time is unknown, or after a failed fsync, which has its own explanation.
 */
static bool can_lose_power_before_sync(const json_t *op)
{
	return op && strcmp(json_text_at(op, "call"), "store") != 0 && !json_object_get(op, "fsync_failed");
}

/*
 * Returns whether a random disk state with exactly one torn operation also fails if the power loss comes right after
 * that operation. lose= describes whole operations exactly, so if it could not describe the state, the tear matters. If
 * the node made no later operation, the policy makes the same choices at the earlier time.
 */
static bool try_random_tear(struct shrinker *s)
{
	const json_t *op, *torn = NULL;
	const struct plan_entry *entry;
	struct candidate c;
	unsigned tears = 0;

	for (size_t next = 0; (op = power_culprit(s, &next));)
		if (loss_is_partial(op) && !tears++)
			torn = op;
	if (!s->inexact_losses || tears != 1 || !can_lose_power_before_sync(torn))
		return false;
	entry = plan_lookup(s->best.plan, json_text_at(torn, "fault"));
	if (!loses_at_random(&entry->spec))
		return false;
	c = shrinker_copy(s);
	move_to(plan_lookup(c.plan, entry->spec.id), json_number_at(torn, "at_ns"));
	return fails_with(s, &c);
}

/*
 * Returns whether the run also fails if the power loss comes right after the write `op`, and leaves zeros in its place.
 * A later sync of another file may have made the write's size durable, so that losing the whole write left zeros too.
 */
static bool try_zeros_after_write(struct shrinker *s, const json_t *op)
{
	json_t *torn;
	bool fails;

	if (!can_lose_power_before_sync(op) || loss_is_partial(op) || !json_flag_at(op, "size_kept"))
		return false;
	torn = json_deep_copy(op);
	json_object_set_new(torn, "selector", json_string(disk_selector_word(DISK_WRITES, PORTION_DATA)));
	fails = try_moved(s, torn, json_number_at(torn, "at_ns"), true);
	json_decref(torn);
	return fails;
}

/*
 * Returns whether a needed operation is torn by a power loss during its own synchronous write. A trigger by time cannot
 * fire there, so such a power loss is not moved.
 */
static bool tears_synchronous_write(const struct shrinker *s)
{
	enum { BEFORE_SYNC = 1 };
	const json_t *op;

	for (size_t next = 0; (op = power_culprit(s, &next));)
		if (loss_is_partial(op) && can_lose_power_before_sync(op) &&
		    json_number_at(op, "at_ns") == json_number_at(op, "lost_ns") &&
		    fault_spec_given(&plan_lookup(s->best.plan, json_text_at(op, "fault"))->spec, "moment") ==
			    BEFORE_SYNC)
			return true;
	return false;
}

/*
 * Tests whether the failure would remain even with a sync, by moving the power loss to the first needed operation. The
 * power can also fail between an operation and its sync. The operation is then torn, or is missing as after a crash
 * just before it. If the run fails in that state too, it would be wrong to recommend a sync. A loss may also only make
 * the program repeat the operation, so that a later restart interrupts it. A crash just after the original operation
 * then has the same effect.
 */
void pass_before_sync(struct shrinker *s)
{
	const json_t *op = power_culprit(s, &(size_t){0});
	const bool torn = op && loss_is_partial(op), several = count_restarts(s) > 1;
	const int64_t at_ns = json_number_at(op, torn ? "at_ns" : "previous_ns");

	s->tear_needs_no_sync = tears_synchronous_write(s) || try_random_tear(s) || try_zeros_after_write(s, op);
	if (s->tear_needs_no_sync || !can_lose_power_before_sync(op))
		return;
	if (at_ns && (try_moved(s, op, at_ns, torn) || (several && try_added(s, op, at_ns, torn))))
		s->tear_needs_no_sync = torn;
	else if (!several || !try_added(s, op, json_number_at(op, "at_ns"), false))
		return;
	if (!s->tear_needs_no_sync)
		pass_plainer_faults(s);
}

/* ---- all power losses ---- */

/*
 * Tries a run that has -disk posix on ext4, and records whether the failure needs posix. One disk state shows little,
 * so pass_power_cause() later repeats the smallest loss on each file system.
 */
void pass_disk(struct shrinker *s)
{
	struct candidate c;

	s->needs_posix &= shrinker_needs_disk(s);
	if (s->best.cfg.disk != DISK_POSIX || !shrinker_needs_disk(s))
		return;
	c = shrinker_copy(s);
	c.cfg.disk = DISK_EXT4;
	plan_each(entry, c.plan)
		if (is_plain_power_loss(&entry->spec))
			set_policy(&entry->spec, json_array_size(s->losses) ? "all-lost" : "none-lost");
	s->needs_posix = !shrinker_try(s, &c) && !shrinker_is_stopped(s);
}

/*
 * Tests again whether the failure needs -disk posix, if the best run no longer loses any disk operation. The earlier
 * try on ext4 lost everything, and says nothing about this run.
 */
void pass_disk_without_losses(struct shrinker *s)
{
	if (!json_array_size(s->losses))
		pass_disk(s);
}

/*
 * Reduces each power loss to the fewest lost operations that the failure needs. It takes them in the order of the run,
 * because an earlier power loss changes what is pending at a later one.
 */
void pass_lost_operations(struct shrinker *s)
{
	bool *done = xnewn(bool, s->best.plan->n + 1);

	for (size_t i = 0; i < json_array_size(s->losses) && !shrinker_spent(s);) {
		const struct plan_entry *entry =
			plan_lookup(s->best.plan, json_text_at(json_array_get(s->losses, i), "fault"));
		const size_t fault = entry ? (size_t)(entry - s->best.plan->v) : 0;
		const bool is_due = is_explained(s, json_array_get(s->losses, i++));

		if (!entry || !is_due || done[fault] || !is_plain_power_loss(&entry->spec))
			continue;
		done[fault] = true;
		if (!reduce(s, fault)) {
			s->inexact_losses |= !shrinker_spent(s);
			if (try_plain_states(s, fault) || try_lost_heads(s, fault))
				reduce(s, fault);
		}
		i = 0;
	}
	s->fewest_losses = !shrinker_spent(s);
	free(done);
}

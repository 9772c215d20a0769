/*
 * The generator for tests that do not wait for a server. It repeats the first run, and holds one reply while those of
 * other connections overtake it. That is a stall (engine/threads/stall.h): healthy servers are late too.
 */
#include "search/hunt/generator.h"

#include "base/array.h"
#include "base/duration.h"
#include "base/mem.h"
#include "engine/threads/stall.h"
#include "search/hunt/messages/classes.h"
#include "search/hunt/messages/words.h"

#include <stdlib.h>
#include <string.h>

enum {
	SWEPT_MAX = 32,     /* so many replies get each delay in turn; later runs are random */
	BURST_NS = 1000000, /* a server's writes are one message if they are no further apart */
};

static const int64_t delays_ns[] = {25 * NS_PER_MS, 100 * NS_PER_MS, INT64_MAX};

/*
 * How likely a late reply is to show a bug, the likeliest first. A browser waits for most documents, scripts and images
 * by itself, but not for what a script fetches.
 */
enum promise { FETCHED_BY_SCRIPT, ORDINARY, BEFORE_THE_TEST };

struct reply {
	const struct sent_message *trigger; /* the request, or a message that the server sends unasked */
	enum promise promise;
	uint64_t kind;
	size_t nth; /* its position among the replies of its kind, from 1 */
	bool was_late;
};

struct reply_search {
	const struct hunt_context *h;
	struct rng rng;
	struct reply *v;
	size_t n;
	bool has_browser;
	struct map tried; /* the delays that this or an earlier hunt has tried, by key_of() */
	uint32_t unsaved; /* the key that save() is to store next; or 0 */
	int64_t longest_ns;
};

/* One reply and its delay. It is the recipe.state of a run that this generator leads. */
struct delay {
	struct reply *reply;
	int64_t ns;
};

/* ---- the replies of the first run ---- */

static bool has_text(const struct sent_message *m, const char *text)
{
	return memmem(m->head, message_head_size(m), text, strlen(text));
}

static void add_reply(struct reply_search *rs, const struct sent_message *m, struct map *counts)
{
	const struct startup_end *startup = &rs->h->profile.seen.run.startup;
	struct reply r = {m, ORDINARY, .kind = mix_word(message_words(m).all, m->place.from_server)};

	/* Only a browser sends this header. Node.js sends Sec-Fetch-Mode too, so that would not do. */
	rs->has_browser |= has_text(m, "\r\nSec-Fetch-Dest: ");
	if (startup->loaded && m->time_ns < startup->time_ns)
		r.promise = BEFORE_THE_TEST;
	else if (has_text(m, "\r\nSec-Fetch-Dest: empty"))
		r.promise = FETCHED_BY_SCRIPT;
	r.nth = (uintptr_t)map_get(counts, r.kind) + 1;
	map_put(counts, r.kind, (void *)(uintptr_t)r.nth);
	ARRAY_APPEND(rs->v, rs->n, r);
}

static void find_replies(struct reply_search *rs)
{
	const struct observed *seen = &rs->h->profile.seen;
	const struct plan *given = &rs->h->options->faults.plan;
	struct log_pairs pairs = log_pairs_of(&seen->messages);
	struct map latest = {0}, counts = {0}; /* `latest` has each connection's last write of the server */

	for (const struct sent_message *m = NULL; (m = message_log_next(&seen->messages, m));) {
		const struct sent_message *before = map_get(&latest, m->place.connection);
		const bool is_first = !log_linked(&pairs, m, LINK_HEAD);

		if (!m->size || plan_exempts(given, seen->node[m->place.from].name) ||
		    plan_exempts(given, seen->node[m->place.to].name))
			continue;
		if (!m->place.from_server) {
			if (is_first && log_linked(&pairs, m, LINK_REPLY))
				add_reply(rs, m, &counts);
			continue;
		}
		if (!(is_first && log_linked(&pairs, m, LINK_REQUEST)) && !m->view.streams &&
		    (!before || m->time_ns - before->time_ns > BURST_NS))
			add_reply(rs, m, &counts);
		map_put(&latest, m->place.connection, (void *)m);
	}
	log_pairs_clear(&pairs);
	map_clear(&latest);
	map_clear(&counts);
}

static int by_promise(const void *a, const void *b)
{
	const struct reply *x = a, *y = b;

	if (x->promise != y->promise)
		return x->promise < y->promise ? -1 : 1;
	if (x->nth != y->nth)
		return x->nth < y->nth ? -1 : 1;
	return (x->trigger > y->trigger) - (x->trigger < y->trigger);
}

static bool is_wanted(const struct hunt_context *h)
{
	if (h->focus)
		return stall_of(NULL, h->focus->find.plan).kind == STALL_REPLY;
	return h->options->cfg.test && !plan_lookup(&h->options->faults.plan, STALL_REPLY_ID);
}

static void *create(struct hunt_context *h, const struct run_result *first)
{
	struct reply_search *rs = xnew(struct reply_search);

	rs->h = h;
	rng_init(&rs->rng, h->profile.seed, "hunt replies");
	if (is_wanted(h) && h->max_stall_ns >= NS_PER_MS)
		find_replies(rs);
	if (rs->n)
		qsort(rs->v, rs->n, sizeof *rs->v, by_promise);
	return rs;
}

/* ---- choosing ---- */

static uint32_t key_of(struct delay d)
{
	return (uint32_t)mix_word(mix_word(d.reply->kind, d.reply->nth), (uint64_t)d.ns) | 1;
}

/*
 * Returns the next untried pair of a reply and a delay; its reply is NULL if there is none. With a browser the shortest
 * delay is skipped, because one click takes longer.
 */
static struct delay next_untried(const struct reply_search *rs)
{
	for (size_t step = rs->has_browser; step < ARRAY_LEN(delays_ns); step++)
		for (size_t i = 0; i < MIN(rs->n, (size_t)SWEPT_MAX) && rs->v[i].promise != BEFORE_THE_TEST; i++) {
			const struct delay d = {&rs->v[i], MIN(delays_ns[step], rs->h->max_stall_ns)};

			if (!map_get(&rs->tried, key_of(d)))
				return d;
		}
	return (struct delay){0};
}

/*
 * Returns WORK_EARLY while some reply of the first run has not been tried with each delay, and then WORK_STALE. In a
 * retest, and if a browser makes the requests, those are WORK_URGENT and WORK_EARLY, because little else is worth
 * trying: a browser's threads are not under test. Returns WORK_NONE if there is no reply to delay.
 */
static unsigned work(void *self, const struct recipe *t)
{
	const struct reply_search *rs = self;

	if (!rs->n)
		return WORK_NONE;
	if (rs->has_browser || rs->h->focus)
		return next_untried(rs).reply ? WORK_URGENT : WORK_EARLY;
	return next_untried(rs).reply ? WORK_EARLY : WORK_STALE;
}

static bool add(void *self, struct recipe *t)
{
	struct reply_search *rs = self;
	const struct observed *seen = &rs->h->profile.seen;
	struct fault_spec fault = fault_spec_of("late-message");
	struct delay *d = t->state = xnew(struct delay);
	const struct sent_message *m;
	struct buf request = {0};

	*d = next_untried(rs);
	if (!d->reply) {
		d->reply = &rs->v[rng_below(&rs->rng, rs->n)];
		d->ns = draw_magnitude(&rs->rng, 1, rs->h->max_stall_ns / NS_PER_MS) * NS_PER_MS;
	}
	map_put(&rs->tried, key_of(*d), rs);
	m = d->reply->trigger;
	message_http_regex(m, &request);
	message_set_trigger(&seen->messages, m, request.len ? request.data : message_words(m).regex, seen, &fault);
	buf_clear(&request);
	if (!m->place.from_server)
		fault_spec_put_text(&fault, "which", "reply");
	if (m->place.from == m->place.to)
		fault_spec_put_text(&fault, "local", "yes");
	memcpy(fault.id, STALL_REPLY_ID, sizeof STALL_REPLY_ID);
	stall_set_fault_length(&fault, d->ns);
	plan_insert(&t->plan, t->plan.n, &fault);
	t->first_fault_ns = m->time_ns;
	recipe_repeat(t, rs->h->profile.seed, m->time_ns);
	return true;
}

/* ---- learning ---- */

static size_t learn(void *self, struct recipe *t, const struct run_result *res)
{
	struct reply_search *rs = self;
	const struct delay *d = t->state;

	if (t->lead != &reply_generator || !plan_had_effect(plan_lookup(t->applied, STALL_REPLY_ID)))
		return 0;
	d->reply->was_late = true;
	rs->longest_ns = MAX(rs->longest_ns, d->ns);
	rs->unsaved = next_untried(rs).reply ? key_of(*d) : 0;
	return 0;
}

static json_t *save(void *self)
{
	struct reply_search *rs = self;
	json_t *record = rs->unsaved ? json_pack("{s:I}", "tried", (json_int_t)rs->unsaved) : NULL;

	rs->unsaved = 0;
	return record;
}

static size_t load(void *self, const json_t *record)
{
	struct reply_search *rs = self;

	map_put(&rs->tried, (uint32_t)json_integer_value(json_object_get(record, "tried")) | 1, rs);
	return 0;
}

static void describe(void *self, struct hunt_scope *scope)
{
	const struct reply_search *rs = self;
	char longest[32];
	size_t late = 0;

	for (size_t i = 0; i < rs->n; i++)
		late += rs->v[i].was_late;
	duration_print(rs->longest_ns, longest, sizeof longest);
	if (late)
		strvec_addf(&scope->tested, "late replies: %zu of %zu, by up to %s", late, rs->n, longest);
}

static void destroy(void *self)
{
	struct reply_search *rs = self;

	map_clear(&rs->tried);
	free(rs->v);
	free(rs);
}

const struct hunt_generator reply_generator = {
	.name = "replies",
	.dimension = DIMENSION_STALLS,
	.create = create,
	.work = work,
	.add = add,
	.learn = learn,
	.save = save,
	.load = load,
	.describe = describe,
	.destroy = destroy,
};

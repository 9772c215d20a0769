/*
 * store WORKLOAD [BUG]: an in-memory store for every workload but log, watch and lock. It listens on the ports 7001 and
 * 7002, as two replicas. Each BUG breaks one promise; docs/design/workloads.md lists them.
 */
#include "simrun.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

enum { KEYS = 102, LIST_MAX = 200, UNWRITTEN = 100000 };
/* A bug of one request hits the request with this number. The others recur with this period. */
enum { CHOSEN = 9, PERIOD = 3 };
/* After so many changes no read is stale, so that the replicas agree in the end. Most transactions are changes. */
enum { STALE_UNTIL = 30, STALE_TXNS_UNTIL = 80 };

struct state {
	int64_t number[KEYS];
	char *text[KEYS];
	struct list {
		int64_t v[LIST_MAX];
		size_t n;
	} list[KEYS];
};

/*
 * `before` lacks the last change, and `early` has only the first few. `halfway` is the state at which a transaction
 * last wrote a key for the second time.
 */
static struct state now, before, halfway, early, empty;
static int64_t changes, dequeues, accounts;
static const char *workload, *bug;

static bool is(const char *a, const char *b)
{
	return !strcmp(a, b);
}

static bool only_reads(const struct simrun_request *r)
{
	for (size_t i = 0; i < r->nsteps; i++)
		if (!is(r->steps[i].f, "r"))
			return false;
	return r->nsteps || is(r->type, "read");
}

/* Returns whether the bug hits the present change. A later write can hide a register's, so there the bug recurs. */
static bool hits(const char *name)
{
	const bool recurs = strstr(workload, "register") || is(workload, "kv");

	return is(bug, name) && (recurs ? changes % PERIOD == 0 : changes == CHOSEN);
}

/* Returns true for the first call with the bug's name after the store has got some data. */
static bool hits_once(const char *name)
{
	if (!is(bug, name) || changes < CHOSEN)
		return false;
	bug = "";
	return true;
}

/* ---- reads ---- */

static int64_t error_of_read(void)
{
	return hits_once("invents") ? UNWRITTEN : 0;
}

static void reply_list(struct simrun_request *r, const int64_t *v, size_t n)
{
	int64_t copy[LIST_MAX];

	memcpy(copy, v, n * sizeof *v);
	if (n)
		copy[n - 1] += error_of_read();
	simrun_reply_list(r, copy, n);
}

static void reply_text(struct simrun_request *r, const struct state *s)
{
	const char *text = s->text[is(bug, "other-key") && r->key == 1 ? 0 : r->key];

	simrun_reply_text(r, text, text ? strlen(text) - is(bug, "truncates") : 0);
}

static void read_key(struct simrun_request *r, const struct state *s, int64_t key)
{
	if (is(workload, "kv"))
		reply_text(r, s);
	else if (is(workload, "set") || is(workload, "list-append"))
		reply_list(r, s->list[key].v, s->list[key].n);
	else if (s->number[key])
		simrun_reply_number(r, s->number[key] + error_of_read());
	else
		simrun_reply_text(r, nullptr, 0);
}

static void read_accounts(struct simrun_request *r, const struct state *s)
{
	int64_t balances[KEYS];

	for (int64_t i = 0; i < accounts; i++)
		balances[i] = (is(bug, "fractured") && i % 2 && changes ? &before : s)->number[i];
	reply_list(r, balances, (size_t)accounts);
}

/* Returns the state that a request without writes sees. */
static const struct state *state_to_read(const struct simrun_request *r, bool is_second_replica)
{
	if (is(bug, "replica") && is_second_replica)
		return &early;
	if (changes < CHOSEN || changes >= (r->nsteps ? STALE_TXNS_UNTIL : STALE_UNTIL))
		return &now;
	return is(bug, "stale") ? &early : is(bug, "intermediate") ? &halfway : &now;
}

/* ---- transactions ---- */

static void append(struct list *list, int64_t value)
{
	list->v[list->n++] = value;
	if (list->n > 1 && is(bug, "reorders") && changes % PERIOD == 0) {
		list->v[list->n - 1] = list->v[list->n - 2];
		list->v[list->n - 2] = value;
	}
}

/* Returns whether the last change has written a key that the transaction writes. */
static bool conflicts(const struct simrun_request *r)
{
	for (const struct simrun_step *s = r->steps; s < r->steps + r->nsteps; s++)
		if (!is(s->f, "r") &&
		    (now.number[s->key] != before.number[s->key] || now.list[s->key].n != before.list[s->key].n))
			return true;
	return false;
}

/* Performs the steps. A key that the transaction has not written is read from `snapshot`. */
static void transact(struct simrun_request *r, const struct state *snapshot)
{
	bool is_written[KEYS] = {}, has_written = false;

	for (const struct simrun_step *s = r->steps; s < r->steps + r->nsteps; s++) {
		if (is(s->f, "r")) {
			if (is_written[s->key])
				read_key(r, is(bug, "own-writes") ? &before : &now, s->key);
			else
				read_key(r, is(bug, "fractured") && s->key % 2 ? &empty : snapshot, s->key);
			continue;
		}
		if (has_written && is(bug, "partial"))
			continue;
		if (is_written[s->key])
			halfway = now;
		if (is(s->f, "w"))
			now.number[s->key] = s->value;
		else
			append(&now.list[s->key], s->value);
		if (hits("twice"))
			append(&now.list[s->key], s->value);
		has_written = is_written[s->key] = true;
	}
}

/* ---- changes ---- */

static void dequeue(struct simrun_request *r)
{
	struct list *queue = &now.list[0];

	if (!queue->n || (is(bug, "hides") && ++dequeues % PERIOD == 0))
		return;
	if (hits_once("denies-dequeue"))
		simrun_reply_error(r, SIMRUN_REFUSED, "try again");
	else
		simrun_reply_number(r, queue->v[0] + error_of_read());
	if (!hits_once("redelivers"))
		memmove(queue->v, queue->v + 1, --queue->n * sizeof *queue->v);
}

static void transfer(const struct simrun_request *r)
{
	now.number[r->from] -= r->amount;
	now.number[r->to] += hits("one-sided") ? 0 : r->amount;
}

static void apply(struct simrun_request *r)
{
	if (is(r->type, "transfer"))
		transfer(r);
	else if (is(r->type, "generate"))
		simrun_reply_number(r, now.number[0] += !hits("repeats"));
	else if (is(r->type, "delete"))
		now.text[r->key] = is(bug, "keeps-keys") ? now.text[r->key] : nullptr;
	else if (is(workload, "kv"))
		now.text[r->key] = strndup(r->text, r->length);
	else if (is(workload, "register"))
		now.number[r->key] = is(r->type, "cas") ? r->to : r->value;
	else if (is(workload, "counter"))
		now.number[0] += r->delta;
	else
		append(&now.list[0], is(workload, "set") ? r->element : r->value);
}

static bool fails_condition(const struct simrun_request *r)
{
	if (is(r->type, "cas"))
		return !is(bug, "always-swaps") &&
		       (now.number[r->key] != r->from || (is(bug, "never-swaps") && changes > 3 * CHOSEN));
	return is(r->type, "transfer") && now.number[r->from] < r->amount && !is(bug, "overdraws");
}

static int change(struct simrun_request *r)
{
	static struct state snapshot;
	const bool reads_old = is(bug, "lost-update") || (is(bug, "write-skew") && !conflicts(r));

	if (fails_condition(r))
		return simrun_reply_error(r, SIMRUN_CONFLICT, "the condition does not hold");
	if (is(bug, "stops") && changes > 3 * CHOSEN)
		return simrun_reply_error(r, SIMRUN_REFUSED, "the store has stopped");
	snapshot = reads_old ? before : now;
	before = now;
	changes++;
	if (r->nsteps)
		transact(r, &snapshot);
	else
		apply(r);
	if (hits("twice") && !r->nsteps)
		apply(r);
	if (hits("drops"))
		now = before;
	if (changes < CHOSEN / 2)
		early = now;
	return hits("denies") ? simrun_reply_error(r, SIMRUN_REFUSED, "try again") : 0;
}

static int perform(struct simrun_request *r, void *is_second_replica)
{
	static pthread_mutex_t mutex = PTHREAD_MUTEX_INITIALIZER;
	int status = 0;

	pthread_mutex_lock(&mutex);
	for (; accounts < r->accounts; accounts++)
		early.number[accounts] = now.number[accounts] = r->balance;
	if (r->nsteps && only_reads(r))
		transact(r, state_to_read(r, is_second_replica));
	else if (only_reads(r) && is(workload, "bank"))
		read_accounts(r, state_to_read(r, is_second_replica));
	else if (only_reads(r))
		read_key(r, state_to_read(r, is_second_replica), r->key);
	else if (is(r->type, "dequeue"))
		dequeue(r);
	else if (!is(r->type, "open"))
		status = change(r);
	pthread_mutex_unlock(&mutex);
	return status;
}

static void *serve_second_replica(void *unused)
{
	(void)unused;
	exit(simrun_listen(7002, perform, &now));
}

int main(int argc, char **argv)
{
	pthread_t thread;

	workload = argv[1];
	bug = argc > 2 ? argv[2] : "";
	pthread_create(&thread, nullptr, serve_second_replica, nullptr);
	return simrun_listen(7001, perform, nullptr);
}

/*
 * memory_store PORT WORKLOAD: the workloads of numbers, behind the C SDK's listener. The "workload" follower refuses
 * everything. With $ERRORS, the third write fails after its effect, and the fourth is refused.
 */
#include "simrun.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

enum { MOST = 256 };

static struct list {
	int64_t v[MOST];
	size_t n;
} lists[MOST];
static int64_t numbers[MOST], accounts;
static size_t dequeued;
static const char *workload;

static bool is(const char *a, const char *b)
{
	return !strcmp(a, b);
}

static void append(int64_t key, int64_t value)
{
	lists[key].v[lists[key].n++] = value;
}

static void read_key(struct simrun_request *r, int64_t key)
{
	if (is(workload, "bank"))
		simrun_reply_list(r, numbers, (size_t)accounts);
	else if (is(workload, "set") || is(workload, "list-append"))
		simrun_reply_list(r, lists[key].v, lists[key].n);
	else if (numbers[key])
		simrun_reply_number(r, numbers[key]);
	else
		simrun_reply_text(r, NULL, 0);
}

static void transact(struct simrun_request *r)
{
	for (const struct simrun_step *step = r->steps; step < r->steps + r->nsteps; step++)
		if (is(step->f, "r"))
			read_key(r, step->key);
		else if (is(step->f, "w"))
			numbers[step->key] = step->value;
		else
			append(step->key, step->value);
}

static int write_key(struct simrun_request *r)
{
	static int writes;

	writes += getenv("ERRORS") != NULL;
	if (writes == 4)
		return simrun_reply_error(r, SIMRUN_REFUSED, "\"busy\"\n");
	numbers[r->key] = r->value;
	return writes == 3 ? SIMRUN_REFUSED : 0; /* a library's status, which promises nothing */
}

static int apply(struct simrun_request *r)
{
	if (is(workload, "follower"))
		return simrun_reply_error(r, SIMRUN_NOT_LEADER, "a follower");
	if ((is(r->type, "cas") && numbers[r->key] != r->from) || (r->amount && numbers[r->from] < r->amount))
		return simrun_reply_error(r, SIMRUN_REFUSED, NULL);
	if (is(r->type, "write"))
		return write_key(r);
	if (is(r->type, "read"))
		read_key(r, r->key);
	else if (is(r->type, "cas"))
		numbers[r->key] = r->to;
	else if (is(r->type, "generate"))
		simrun_reply_number(r, ++numbers[0]);
	else if (is(r->type, "dequeue") && dequeued < lists[0].n)
		simrun_reply_number(r, lists[0].v[dequeued++]);
	else if (r->element || r->value)
		append(0, r->element + r->value);
	while (accounts < r->accounts)
		numbers[accounts++] = r->balance;
	numbers[0] += r->delta;
	numbers[r->from] -= r->amount;
	numbers[r->to] += r->amount;
	transact(r);
	return 0;
}

static int perform(struct simrun_request *r, void *lock)
{
	int status;

	pthread_mutex_lock(lock);
	status = apply(r);
	pthread_mutex_unlock(lock);
	return status;
}

int main(int argc, char **argv)
{
	static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

	workload = argv[2];
	return simrun_listen((uint16_t)strtol(argv[1], NULL, 10), perform, &lock);
}

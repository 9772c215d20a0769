/*
 * Correct rw-register histories with many blind writes, as JSON lines on standard output.
 *
 *     checker_txn_gen serial|snapshot timed|untimed|grouped TXNS KEYS SEED
 *
 * Twenty clients run transactions of one to four reads and writes. A serial store executes each at a random time
 * between its invocation and its completion. A snapshot store takes the snapshot and commits at two such times, and the
 * first committer wins. Untimed histories list the completions in order; grouped ones list them client by client.
 */
#include "base/buf.h"
#include "base/mem.h"
#include "base/rng.h"

#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { CLIENTS = 20, MAX_MOPS = 4 };
enum phase { IDLE, INVOKED, STARTED, FINISHED };

struct client {
	enum phase phase;
	bool aborted;
	long started;
	int n;
	struct {
		bool write;
		long key, value; /* 0: nil */
	} mop[MAX_MOPS];
	struct buf out;
};

static struct rng rng;
static long *value, *committed_at, now, last_value;

static void invoke(struct client *c, long keys)
{
	c->n = 1 + (int)rng_below(&rng, MAX_MOPS);
	for (int m = 0; m < c->n; m++) {
		c->mop[m].write = rng_below(&rng, 2);
		c->mop[m].key = (long)rng_below(&rng, (uint64_t)keys);
		c->mop[m].value = c->mop[m].write ? ++last_value : 0;
	}
}

static void start(struct client *c)
{
	c->started = now;
	for (int m = 0; m < c->n; m++) {
		if (c->mop[m].write)
			continue;
		c->mop[m].value = value[c->mop[m].key];
		for (int k = 0; k < m; k++)
			if (c->mop[k].key == c->mop[m].key)
				c->mop[m].value = c->mop[k].value;
	}
}

static void commit(struct client *c)
{
	c->aborted = false;
	for (int m = 0; m < c->n; m++)
		c->aborted |= c->mop[m].write && committed_at[c->mop[m].key] > c->started;
	for (int m = 0; m < c->n && !c->aborted; m++)
		if (c->mop[m].write) {
			value[c->mop[m].key] = c->mop[m].value;
			committed_at[c->mop[m].key] = now;
		}
}

static void print(const struct client *c, long process, const char *type, struct buf *b)
{
	buf_addf(b, "{\"type\":\"%s\",\"process\":%ld,\"f\":\"txn\",\"value\":[", type, process);
	for (int m = 0; m < c->n; m++) {
		buf_addf(b, "%s[\"%c\",%ld,", m ? "," : "", c->mop[m].write ? 'w' : 'r', c->mop[m].key);
		if (c->mop[m].value)
			buf_addf(b, "%ld]", c->mop[m].value);
		else
			buf_adds(b, "null]");
	}
	buf_adds(b, "]}\n");
}

static void simulate(struct client *clients, bool serial, const char *layout, long txns, long keys)
{
	bool timed = !strcmp(layout, "timed"), grouped = !strcmp(layout, "grouped");

	for (long invoked = 0, done = 0; done < txns; now++) {
		long process = (long)rng_below(&rng, CLIENTS);
		struct client *c = &clients[process];
		struct buf *out = grouped ? &c->out : &clients[0].out;
		if (c->phase == IDLE && invoked < txns) {
			invoked++;
			invoke(c, keys);
			if (timed)
				print(c, process, "invoke", out);
			c->phase = INVOKED;
		} else if (c->phase == INVOKED) {
			start(c);
			if (serial)
				commit(c);
			c->phase = serial ? FINISHED : STARTED;
		} else if (c->phase == STARTED) {
			commit(c);
			c->phase = FINISHED;
		} else if (c->phase == FINISHED) {
			print(c, process, c->aborted ? "fail" : "ok", out);
			c->phase = IDLE;
			done++;
		}
	}
}

int main(int argc, char **argv)
{
	static struct client clients[CLIENTS];
	long keys = argc == 6 ? strtol(argv[4], NULL, 10) : 0;

	if (keys < 1) {
		fputs("usage: checker_txn_gen serial|snapshot timed|untimed|grouped TXNS KEYS SEED\n", stderr);
		return 129;
	}
	rng_init(&rng, strtoull(argv[5], NULL, 10), "checker_txn_gen");
	value = xnewn(long, (size_t)keys);
	committed_at = xnewn(long, (size_t)keys);
	simulate(clients, !strcmp(argv[1], "serial"), argv[2], strtol(argv[3], NULL, 10), keys);
	for (int i = 0; i < CLIENTS; i++)
		if (clients[i].out.len)
			fwrite(clients[i].out.data, 1, clients[i].out.len, stdout);
	return fflush(stdout) != 0;
}

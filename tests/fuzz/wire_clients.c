/*
 * The built-in clients of workloads read, in the supervisor, whatever a server sends. An input selects a sample
 * dialogue, and replaces parts of its replies. The request must end, after a bounded number of messages.
 *
 * fuzz: workload/wire/base64.c workload/wire/etcd.c workload/wire/http.c workload/wire/http_message.c
 * fuzz: workload/wire/password.c workload/wire/postgres.c workload/wire/postgres_message.c
 * fuzz: workload/wire/redis.c workload/wire/session.c workload/wire/sockets.c workload/wire/url.c
 * fuzz: workload/kv_value.c workload/protocol.c workload/wire/tcp.c workload/wire/wire.c
 */
#include "tests/unit/workload/dialogues.h"

#include <assert.h>

static void damage(struct buf *reply, struct cursor *input)
{
	struct cursor old = {reply->len ? reply->data : "", reply->len};
	const struct cursor kept = take(&old, take_number(input, 1));
	const struct cursor own = take(input, take_number(input, 1));
	const uint32_t removed = take_number(input, 1);
	struct buf damaged = {0};

	take(&old, removed % 2 ? removed / 2 : own.n);
	buf_add(&damaged, kept.p, kept.n);
	buf_add(&damaged, own.p, own.n);
	buf_add(&damaged, old.p, old.n);
	buf_clear(reply);
	*reply = damaged;
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct cursor input = {(const char *)data, size};
	const struct dialogue *d = &dialogues[take_number(&input, 1) % ARRAY_LEN(dialogues)];
	const uint32_t control = take_number(&input, 1);
	struct player *p = player_new(d);

	p->phase = control % 3;
	if (control / 2)
		p->piece = control / 2;
	while (input.n)
		damage(&p->replies[take_number(&input, 1) % REPLIES_MAX], &input);
	play(p, d);
	assert(p->ports.len <= REPLIES_MAX + 2); /* without a reply, each of two targets gets one message */
	player_free(p);
	return 0;
}

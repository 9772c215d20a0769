#include "protocol/pairing.h"

#include "base/map.h"
#include "base/mix.h"

/* The latest writes of each exchange. */
struct latest {
	struct map asked;  /* the client's */
	struct map own[2]; /* of each side, since the other's latest, whose main record is of this exchange */
	struct map owed;   /* by connection: the client's writes without a number, less the server's */
};

static void borrow_records(struct paired_write *v, size_t n)
{
	static struct decoded_message unknown;
	struct map next = {0};

	while (n--) {
		const uint64_t direction = mix_word(v[n].connection, v[n].from_server);

		if (v[n].is_gap)
			map_clear(&next);
		if (v[n].records.n)
			map_put(&next, direction, v[n].records.v);
		else if (v[n].connection)
			v[n].records = (struct records){map_get(&next, direction) ?: &unknown, 1};
	}
	map_clear(&next);
}

static void count_open(struct latest *l, struct paired_write *w)
{
	const uint64_t owed = map_count(&l->owed, w->connection);

	w->is_guess = w->from_server && owed > 1;
	if (!w->from_server)
		map_increment(&l->owed, w->connection);
	else if (owed > 1)
		map_put(&l->owed, w->connection, (void *)(uintptr_t)(owed - 1));
	else
		map_del(&l->owed, w->connection);
}

static void pair_record(struct latest *l, struct paired_write *w, const struct decoded_message *m, bool is_main)
{
	const uint64_t key = mix_word(w->connection, m->exchange);
	struct paired_write *head = map_get(&l->own[w->from_server], key), *open;

	if (!m->exchange && (m->role == DECODED_PUSH || m->role == DECODED_ROUTINE))
		return;
	if (is_main && (w->from_server || m->role == DECODED_PUSH))
		w->request = map_get(&l->asked, key);
	if (m->role == DECODED_PUSH)
		return;
	if (head && head != w && !head->rest)
		head->rest = w;
	if (is_main) {
		w->head = head;
		map_put(&l->own[w->from_server], key, w);
	}
	if (is_main && !m->exchange)
		count_open(l, w);
	for (open = map_del(&l->own[!w->from_server], key); open && w->from_server; open = open->head)
		open->reply = w;
	if (!w->from_server) {
		map_put(&l->asked, key, w);
		map_put(&l->asked, mix_word(w->connection, 0), w);
	}
}

static void forget(struct latest *l)
{
	map_clear(&l->asked);
	map_clear(&l->own[0]);
	map_clear(&l->own[1]);
	map_clear(&l->owed);
}

void pair_writes(struct paired_write *v, size_t n)
{
	struct latest l = {0};

	borrow_records(v, n);
	for (struct paired_write *w = v; w < v + n; w++) {
		const struct decoded_message *main_record = records_main(&w->records);

		if (w->is_gap)
			forget(&l);
		for (size_t i = 0; w->connection && i < w->records.n; i++)
			pair_record(&l, w, &w->records.v[i], &w->records.v[i] == main_record);
		if (w->from_server && w->request && !w->request->reply && main_record && !main_record->exchange)
			w->request->reply = w; /* the server has left the protocol */
	}
	forget(&l);
}

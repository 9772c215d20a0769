#include "search/hunt/messages/log_pairs.h"

#include "base/array.h"
#include "base/mem.h"
#include "protocol/pairing.h"

#include <stdlib.h>

struct log_pairs log_pairs_of(const struct buf *log)
{
	struct entry {
		const struct sent_message *message;
		struct records records;
	} *entries = NULL;
	struct log_pairs pairs = {0};
	struct paired_write *v;
	size_t n = 0;

	for (const struct sent_message *m = NULL; (m = message_log_next(log, m));)
		if (m->size)
			ARRAY_APPEND(entries, n, (struct entry){m, message_records(m)});
	v = xnewn(struct paired_write, n + 1);
	for (size_t i = 0; i < n; i++)
		v[i] = (struct paired_write){entries[i].message->place.connection + 1,
					     entries[i].message->place.from_server, .records = entries[i].records};
	pair_writes(v, n);
	for (size_t i = 0; i < n; i++) {
		const struct paired_write *to[] = {v[i].request, v[i].reply, v[i].head, v[i].rest};

		for (enum log_link link = LINK_REQUEST; link <= LINK_REST; link++)
			if (to[link])
				map_put(&pairs.links, (uintptr_t)entries[i].message + link,
					(void *)entries[to[link] - v].message);
		records_clear(&entries[i].records);
	}
	free(entries);
	free(v);
	return pairs;
}

const struct sent_message *log_linked(const struct log_pairs *pairs, const struct sent_message *m, enum log_link link)
{
	return map_get(&pairs->links, (uintptr_t)m + link);
}

static const struct sent_message *first_of_exchange(const struct log_pairs *pairs, const struct sent_message *m)
{
	m = log_linked(pairs, m, LINK_REQUEST) ?: m;
	for (const struct sent_message *head; (head = log_linked(pairs, m, LINK_HEAD));)
		m = head;
	return m;
}

/*
 * Returns whether both writes belong to one request or its reply. It compares the first writes of their requests, and
 * also checks if one is the other's reply, because a write with several replies names only one of their requests.
 */
bool log_same_exchange(const struct log_pairs *pairs, const struct sent_message *a, const struct sent_message *b)
{
	return a->place.connection == b->place.connection &&
	       (log_linked(pairs, a, LINK_REPLY) == b || log_linked(pairs, b, LINK_REPLY) == a ||
		first_of_exchange(pairs, a) == first_of_exchange(pairs, b));
}

void log_pairs_clear(struct log_pairs *pairs)
{
	map_clear(&pairs->links);
}

#include "protocol/message.h"

#include "base/array.h"

#include <stdlib.h>

static unsigned weight_of(const struct decoded_message *m)
{
	if (m->status || m->operation.changes)
		return 3;
	return m->role == DECODED_ROUTINE ? 0 : m->role == DECODED_PUSH ? 1 : 2;
}

static void extend(struct decoded_message *m, const struct decoded_message *part)
{
	if (!m->text_size)
		m->text_at = part->text_at;
	if (part->text_size)
		m->text_size = part->text_at + part->text_size - m->text_at;
	if (part->operation.kind)
		m->operation = part->operation;
	m->in_transaction = part->in_transaction;
}

void records_add(struct records *all, const struct decoded_message *m)
{
	struct decoded_message *last = all->n ? &all->v[all->n - 1] : NULL;

	if (last && m->exchange && last->exchange == m->exchange && last->role == m->role && last->status == m->status)
		extend(last, m);
	else if (!last || all->n < RECORDS_MAX)
		ARRAY_APPEND(all->v, all->n, *m);
	else if (weight_of(m) >= weight_of(last))
		*last = *m;
}

void records_append(struct records *all, const struct records *more)
{
	for (size_t i = 0; i < more->n; i++)
		records_add(all, &more->v[i]);
}

const struct decoded_message *records_main(const struct records *all)
{
	const struct decoded_message *best = NULL;

	for (size_t i = 0; i < all->n; i++)
		if (!best || weight_of(&all->v[i]) > weight_of(best))
			best = &all->v[i];
	return best;
}

void records_clear(struct records *all)
{
	free(all->v);
	*all = (struct records){0};
}

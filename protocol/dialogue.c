#include "protocol/dialogue.h"

#include "base/mix.h"
#include "protocol/text/sql.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

static void follow_reply(struct dialogue *d, const struct records *records, struct request_operation *op)
{
	const struct decoded_message *last = nullptr;

	for (size_t i = 0; i < records->n; i++)
		if (records->v[i].role == DECODED_REPLY)
			last = &records->v[i];
	if (!last)
		return;
	memcpy(op->name, d->request.name, sizeof op->name);
	op->transaction = last->in_transaction ? TRANSACTION_IS_OPEN : TRANSACTION_NONE;
	if (!last->in_transaction)
		d->transaction = (struct request_operation){};
}

static void follow_statement(struct dialogue *d, struct request_operation *op)
{
	const struct request_operation own = *op;
	char verb[sizeof op->name];

	snprintf(verb, sizeof verb, "%.*s", (int)strcspn(own.name, " "), own.name);
	if (!own.changes) {
		if (sql_verb_writes(verb))
			snprintf(op->name, sizeof op->name, "PREPARE %.55s", own.name);
	} else if (strcasecmp(verb, "commit") != 0) {
		if (!d->transaction.changes)
			memcpy(d->transaction.name, own.name, sizeof own.name);
		d->transaction.changes = true;
		/* Each name sets a bit, so that the key does not depend on how often a loop repeats a write. */
		d->transaction.key |= UINT64_C(1) << mix_text(0, own.name) % 64;
	} else if (d->transaction.changes) {
		snprintf(op->name, sizeof op->name, "COMMIT of %.53s", d->transaction.name);
		op->key = mix_word(own.key, d->transaction.key);
		op->transaction = TRANSACTION_COMMITS;
	} else {
		op->changes = false;
	}
}

void dialogue_follow(struct dialogue *d, bool from_server, const struct records *records, struct request_operation *op)
{
	if (from_server) {
		follow_reply(d, records, op);
		return;
	}
	if (op->kind == OPERATION_SQL)
		follow_statement(d, op);
	d->request = *op;
}

#include "protocol/dialogue.h"

#include "base/mix.h"
#include "protocol/text/sql.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

struct operation_verb operation_verb(const struct request_operation *op)
{
	struct operation_verb verb;

	snprintf(verb.text, sizeof verb.text, "%.*s", (int)strcspn(op->name, " "), op->name);
	return verb;
}

/* Returns the client's write that was `age` writes before its latest one. Before the first write, that is all zero. */
static const struct dialogue_request *earlier_request(const struct dialogue *d, unsigned age)
{
	return &d->requests[(d->nrequests - 1 - age) % DIALOGUE_REQUESTS];
}

/* Returns the client's latest write with the reply's exchange, or NULL if the ring has none. */
static const struct dialogue_request *request_of(const struct dialogue *d, const struct decoded_message *reply)
{
	for (unsigned age = 0; reply->exchange && age < DIALOGUE_REQUESTS; age++)
		if (earlier_request(d, age)->exchange == reply->exchange)
			return earlier_request(d, age);
	return nullptr;
}

static void follow_reply(struct dialogue *d, const struct records *records, struct request_operation *op)
{
	const struct decoded_message *last = nullptr;
	const struct dialogue_request *answered = nullptr;

	for (size_t i = 0; i < records->n; i++) {
		if (records->v[i].role != DECODED_REPLY)
			continue;
		last = &records->v[i];
		if (!answered || !answered->changes)
			answered = request_of(d, last) ?: answered;
	}
	if (!last)
		return;
	memcpy(op->name, (answered ?: earlier_request(d, 0))->name, sizeof op->name);
	op->transaction = last->in_transaction ? TRANSACTION_IS_OPEN : TRANSACTION_NONE;
	if (!last->in_transaction)
		d->transaction = (struct request_operation){};
}

static void follow_statement(struct dialogue *d, struct request_operation *op)
{
	const struct request_operation own = *op;
	const struct operation_verb verb = operation_verb(op);

	if (!own.changes) {
		if (sql_verb_writes(verb.text))
			snprintf(op->name, sizeof op->name, "PREPARE %.55s", own.name);
	} else if (strcasecmp(verb.text, "commit") != 0) {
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

static void remember_request(struct dialogue *d, const struct records *records, const struct request_operation *op)
{
	const struct decoded_message *record = records_main(records);
	struct dialogue_request *request = &d->requests[d->nrequests++ % DIALOGUE_REQUESTS];

	request->exchange = record && record->role == DECODED_REQUEST ? record->exchange : 0;
	request->changes = op->changes;
	memcpy(request->name, op->name, sizeof request->name);
}

void dialogue_follow(struct dialogue *d, bool from_server, const struct records *records, struct request_operation *op)
{
	if (from_server) {
		follow_reply(d, records, op);
		return;
	}
	if (op->kind == OPERATION_SQL)
		follow_statement(d, op);
	remember_request(d, records, op);
}

/* The workloads of transactions: list-append, rw-register and bank. */
#include "workload/kind.h"

#include "base/parse/json_get.h"
#include "base/mem.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { STEPS_MAX = 4, APPENDS_PER_KEY = 32, KEYS_PER_FINAL_READ = 8 };

/* ---- a transaction is a list of steps [FUNCTION, KEY, VALUE] ---- */

static json_t *txn_request(json_t *steps)
{
	return json_pack("{ssso}", "type", "txn", "txn", steps);
}

static json_t *read_step(int64_t key)
{
	return json_pack("[sIn]", "r", (json_int_t)key);
}

static json_t *write_step(struct generator *g, const char *function, int64_t key)
{
	return json_pack("[sII]", function, (json_int_t)key, (json_int_t)++g->last_value);
}

static bool is_read(const json_t *step)
{
	return !strcmp(json_string_value(json_array_get(step, 0)), "r");
}

static int64_t key_of(const json_t *step)
{
	return json_integer_value(json_array_get(step, 1));
}

/* Returns a step that appends to the key, and replaces the key if its list has become long. */
static json_t *append_step(struct generator *g, struct key_state *key)
{
	json_t *step = write_step(g, "append", key->key);

	if (++key->appends == APPENDS_PER_KEY)
		*key = (struct key_state){.key = g->unused_key++};
	return step;
}

static json_t *txn_generate(struct generator *g, bool appends)
{
	json_t *steps = json_array();

	for (int64_t left = rng_range(&g->rng, 1, STEPS_MAX); left > 0; left--) {
		struct key_state *key = &g->key[rng_below(&g->rng, (uint64_t)g->keys)];

		if (chooses_read(g)) {
			json_array_append_new(steps, read_step(key->key));
			continue;
		}
		json_array_append_new(steps, appends ? append_step(g, key) : write_step(g, "w", key->key));
	}
	return txn_request(steps);
}

static json_t *txn_probe(struct generator *g)
{
	return txn_request(json_pack("[o]", read_step(0)));
}

/* The step of the result. An answer must repeat the step of the request, and fill in only what it read. */
static json_t *step_result(const json_t *asked, const json_t *answered, json_t *(*read_result)(const json_t *))
{
	if (json_array_size(answered) != 3)
		return NULL;
	for (size_t i = 0; i < (is_read(asked) ? 2U : 3U); i++)
		if (!json_equal(json_array_get(asked, i), json_array_get(answered, i)))
			return NULL;
	if (!is_read(asked))
		return json_deep_copy(asked);
	return json_pack("[sIo]", "r", (json_int_t)key_of(asked), read_result(json_array_get(answered, 2)));
}

static json_t *txn_result(const json_t *request, const json_t *value, json_t *(*read_result)(const json_t *))
{
	const json_t *asked = json_object_get(request, "txn");
	json_t *steps;

	if (json_array_size(value) != json_array_size(asked))
		return NULL;
	steps = json_array();
	for (size_t i = 0; i < json_array_size(asked); i++) {
		json_t *step = step_result(json_array_get(asked, i), json_array_get(value, i), read_result);

		if (json_array_append_new(steps, step) < 0) {
			json_decref(steps);
			return NULL;
		}
	}
	return steps;
}

static json_t *txn_final_read(struct generator *g, const json_t *results)
{
	const int64_t first = (int64_t)json_array_size(results) * KEYS_PER_FINAL_READ;
	json_t *steps;

	if (first > g->unused_key)
		return NULL;
	steps = json_array();
	for (int64_t key = first; key < first + KEYS_PER_FINAL_READ && key <= g->unused_key; key++)
		json_array_append_new(steps, read_step(key));
	return txn_request(steps);
}

static const json_t *final_value(const json_t *results, int64_t key)
{
	const json_t *steps = json_array_get(results, (size_t)key / KEYS_PER_FINAL_READ);

	return json_array_get(json_array_get(steps, (size_t)key % KEYS_PER_FINAL_READ), 2);
}

/* ---- list-append ---- */

static json_t *list_generate(struct generator *g)
{
	return txn_generate(g, true);
}

static json_t *list_fill(struct generator *g)
{
	return txn_request(json_pack("[o]", append_step(g, &g->key[g->filled % g->keys])));
}

static json_t *list_result(const json_t *request, const json_t *value)
{
	return txn_result(request, value, result_numbers);
}

static void list_completed(struct generator *g, const json_t *request, enum op_outcome outcome, const json_t *result)
{
	for (size_t i = 0; i < json_array_size(result); i++) {
		const json_t *step = json_array_get(result, i);

		if (!is_read(step))
			writes_add(g->acknowledged, key_of(step), json_integer_value(json_array_get(step, 2)));
	}
}

static json_t *list_final_write(struct generator *g)
{
	return txn_request(json_pack("[o]", write_step(g, "append", g->unused_key)));
}

static bool list_lacks(const struct generator *g, const json_t *results, struct buf *what)
{
	json_t *shown = json_object();
	bool lacks;

	for (int64_t key = 0; key <= g->unused_key; key++) {
		const json_t *list = final_value(results, key);

		for (size_t i = 0; i < json_array_size(list); i++)
			writes_add(shown, key, json_integer_value(json_array_get(list, i)));
	}
	lacks = writes_lack(g->acknowledged, shown, what);
	json_decref(shown);
	return lacks;
}

static const struct workload_model list_models[] = {{.name = "list-append"}, {0}};

const struct workload_kind kind_list_append = {
	.name = "list-append",
	.models = list_models,
	.keys = 4,
	.fewest_keys = 1,
	.has_transactions = true,
	.probe = txn_probe,
	.fill = list_fill,
	.generate = list_generate,
	.result = list_result,
	.completed = list_completed,
	.final_write = list_final_write,
	.final_read = txn_final_read,
	.lacks = list_lacks,
};

/* ---- rw-register ---- */

static json_t *registers_generate(struct generator *g)
{
	return txn_generate(g, false);
}

static json_t *registers_result(const json_t *request, const json_t *value)
{
	return txn_result(request, value, result_number_or_null);
}

static json_t *registers_final_write(struct generator *g)
{
	return txn_request(json_pack("[o]", write_step(g, "w", g->unused_key)));
}

static bool registers_lack(const struct generator *g, const json_t *results, struct buf *what)
{
	if (!json_is_null(final_value(results, g->unused_key)))
		return false;
	buf_addf(what, "the acknowledged write of key %" PRId64, g->unused_key);
	return true;
}

static void registers_track(struct generator *g, int64_t process, const json_t *request, enum op_outcome outcome,
			    const json_t *result)
{
	for (size_t i = 0; i < json_array_size(result); i++) {
		const json_t *step = json_array_get(result, i);
		const int64_t value = json_integer_value(json_array_get(step, 2));

		if (is_read(step))
			overwrites_read(&g->overwrites, process, key_of(step), value);
		else
			overwrites_write(&g->overwrites, process, key_of(step), value);
	}
}

static void registers_find_loss(const struct generator *g, const json_t *results, struct buf *what)
{
	for (int64_t key = 0; key < g->keys; key++)
		if (overwrites_find(&g->overwrites, key, json_integer_value(final_value(results, key)), what))
			return;
}

static const struct workload_model registers_models[] = {{.name = "rw-register"}, {0}};

const struct workload_kind kind_rw_register = {
	.name = "rw-register",
	.models = registers_models,
	.keys = 4,
	.fewest_keys = 1,
	.has_transactions = true,
	.probe = txn_probe,
	.generate = registers_generate,
	.result = registers_result,
	.final_write = registers_final_write,
	.final_read = txn_final_read,
	.lacks = registers_lack,
	.track = registers_track,
	.find_loss = registers_find_loss,
};

/* ---- bank: the keys are its accounts ---- */

enum { BALANCE = 10, AMOUNT_MAX = 5 };

static json_t *bank_open(struct generator *g)
{
	json_t *accounts = json_array();

	for (int64_t account = 0; account < g->keys; account++)
		json_array_append_new(accounts, json_integer(account));
	return json_pack("{sssosi}", "type", "open", "accounts", accounts, "balance", BALANCE);
}

static json_t *bank_read(struct generator *g)
{
	return json_pack("{ss}", "type", "read");
}

static bool bank_is_ready(const struct generator *g, const json_t *result)
{
	return (int64_t)json_object_size(result) >= g->keys;
}

static json_t *transfer(struct generator *g, int64_t from, int64_t amount)
{
	const int64_t to = (from + rng_range(&g->rng, 1, g->keys - 1)) % g->keys;

	return json_pack("{sssIsIsI}", "type", "transfer", "from", (json_int_t)from, "to", (json_int_t)to, "amount",
			 (json_int_t)amount);
}

static json_t *bank_generate(struct generator *g)
{
	const int64_t from = rng_range(&g->rng, 0, g->keys - 1), amount = rng_range(&g->rng, 1, AMOUNT_MAX);

	return chooses_read(g) ? bank_read(g) : transfer(g, from, amount);
}

/* Balances come as an object by account, or as an array in the accounts' order. */
static json_t *bank_result(const json_t *request, const json_t *value)
{
	json_t *balances, *given = (json_t *)value;
	bool valid = true;

	if (!request_is(request, "read"))
		return json_null();
	if (value && !json_is_null(value) && !json_is_array(value) && !json_is_object(value))
		return NULL;
	balances = json_object();
	for (size_t i = 0; i < json_array_size(value); i++) {
		char account[24];

		snprintf(account, sizeof account, "%zu", i);
		valid &= !json_object_set_new(balances, account, result_number_or_null(json_array_get(value, i)));
	}
	for (void *at = json_object_iter(given); at; at = json_object_iter_next(given, at))
		valid &= !json_object_set_new(balances, json_object_iter_key(at),
					      result_number_or_null(json_object_iter_value(at)));
	if (valid)
		return balances;
	json_decref(balances);
	return NULL;
}

static const json_t *find_account(const json_t *balances, int64_t account)
{
	char name[24];

	snprintf(name, sizeof name, "%" PRId64, account);
	return json_object_get(balances, name);
}

static int64_t balance_of(const json_t *balances, int64_t account)
{
	return json_integer_value(find_account(balances, account));
}

static bool has_other_names(const struct generator *g, const json_t *balances)
{
	size_t known = 0;

	for (int64_t i = 0; i < g->keys; i++)
		known += find_account(balances, i) != NULL;
	return known < (size_t)g->keys && known < json_object_size(balances);
}

static void bank_completed(struct generator *g, const json_t *request, enum op_outcome outcome, const json_t *result)
{
	for (int64_t i = 0; json_is_object(result) && i < g->keys; i++)
		g->key[i].seen = balance_of(result, i);
}

/* A transfer from an empty account fails, so it tries the accounts from the richest one downwards. */
static json_t *bank_final_write(struct generator *g)
{
	int64_t richest = 0, poorest = 0;

	for (int64_t i = 1; i < g->keys; i++) {
		richest = g->key[i].seen > g->key[richest].seen ? i : richest;
		poorest = g->key[i].seen < g->key[poorest].seen ? i : poorest;
	}
	g->key[richest].seen = MAX(g->key[poorest].seen, INT64_MIN + 1) - 1;
	return transfer(g, richest, 1);
}

static json_t *bank_final_read(struct generator *g, const json_t *results)
{
	return json_array_size(results) ? NULL : bank_read(g);
}

static void bank_track(struct generator *g, int64_t process, const json_t *request, enum op_outcome outcome,
		       const json_t *result)
{
	const struct transfer asked = {json_number_at(request, "from"), json_number_at(request, "to"),
				       json_number_at(request, "amount")};

	if (request_is(request, "transfer") && outcome != OUTCOME_FAILED)
		ledger_add(&g->ledger, asked, outcome == OUTCOME_OK);
	if (json_is_object(result))
		g->renames_accounts = has_other_names(g, result);
}

static void bank_find_loss(const struct generator *g, const json_t *results, struct buf *what)
{
	const json_t *balances = json_array_get(results, 0);
	int64_t *change = xnewn(int64_t, (size_t)g->keys), differing = 0;

	for (int64_t i = g->keys; i--;) {
		change[i] = MAX(balance_of(balances, i), INT64_MIN + BALANCE) - BALANCE;
		if (change[i] != g->ledger.change[i])
			differing = i;
	}
	if (!g->renames_accounts && ledger_refutes(&g->ledger, change))
		buf_addf(what,
			 "account %" PRId64 " has %" PRId64 ", but the acknowledged transfers leave %" PRId64 "%s",
			 differing, balance_of(balances, differing), BALANCE + g->ledger.change[differing],
			 g->ledger.nunknown ? "; those with an unknown outcome cannot explain all balances" : "");
	free(change);
}

static const struct workload_model bank_models[] = {{.name = "bank"}, {0}};

const struct workload_kind kind_bank = {
	.name = "bank",
	.models = bank_models,
	.keys = 8,
	.fewest_keys = 2,
	.balance = BALANCE,
	.prepare = bank_open,
	.probe = bank_read,
	.is_ready = bank_is_ready,
	.generate = bank_generate,
	.result = bank_result,
	.completed = bank_completed,
	.final_write = bank_final_write,
	.final_read = bank_final_read,
	.track = bank_track,
	.find_loss = bank_find_loss,
};

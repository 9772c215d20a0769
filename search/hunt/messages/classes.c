#include "search/hunt/messages/classes.h"

#include "base/array.h"
#include "base/mem.h"
#include "protocol/dialogue.h"
#include "search/hunt/messages/words.h"

#include <stdlib.h>
#include <string.h>

enum {
	CLASSES_MAX = 512,
	CONVERSATIONS_MAX = 32,
	FINE_CLASSES = 40,      /* the most exact classes of a route; later ones go by a word or a rough size */
	HANDSHAKE_MESSAGES = 4, /* without words, each of these positions has its own classes */
	SIZE_STEP = 4,          /* sizes are compared in such steps, as signatures and numbers vary a little */
	AT_ONCE_NS = 10000000,
};

/*
 * Returns a hash of the node's command and of the kinds of fault that may hit it. Messages of nodes with equal hashes
 * fall into the same classes, so that a hunt tests one for all. The kinds count because an exempt node must not stand
 * for one that is not.
 */
static uint64_t role_of(const struct observed_node *node)
{
	const uint64_t role = mix_word(node->command, (uint64_t)node->kinds), high = (uint64_t)(node->kinds >> 64);

	return high ? mix_word(role, high) : role;
}

static uint64_t names_with_role(const struct observed *first, unsigned node)
{
	uint64_t sum = 0;

	for (unsigned i = 0; i < first->run.nnodes; i++)
		sum += role_of(&first->node[i]) == role_of(&first->node[node]) ? mix_text(0, first->node[i].name) : 0;
	return sum;
}

static size_t route_of(struct message_classes *all, const struct observed *first, const struct message_place *m)
{
	const uint64_t key =
		mix_word(mix_word(role_of(&first->node[m->from]), role_of(&first->node[m->to])), m->from_server);

	for (size_t i = 0; i < all->nroutes; i++)
		if (all->routes[i].key == key)
			return i;
	ARRAY_APPEND(all->routes, all->nroutes, (struct route){.key = key});
	all->routes[all->nroutes - 1].id = mix_word(
		mix_word(mix_word(1, names_with_role(first, m->from)), names_with_role(first, m->to)), m->from_server);
	return all->nroutes - 1;
}

static uint64_t key_of(const struct message_class *cls, const struct sent_message *m,
		       const struct request_operation *op)
{
	const struct message_words words = message_words(m);
	const bool is_fine = !cls->is_coarse;
	const uint64_t key =
		mix_word(mix_word(mix_word(cls->route, cls->role), is_fine), is_fine ? op->key : op->changes);

	if (is_fine && op->kind >= OPERATION_HTTP)
		return mix_word(key, message_position(m) == 1);
	if (words.all)
		return mix_word(mix_word(key, message_position(m) == 1), is_fine ? words.all : words.first);
	return mix_word(mix_word(key, MIN(message_position(m), HANDSHAKE_MESSAGES + 1U)),
			is_fine ? m->size / SIZE_STEP : (uint64_t)__builtin_clzll(m->size));
}

/*
 * Finds the class of similar messages to which `m` belongs, and adds *like as that class if it is new. Returns the
 * class's index in all->v plus one, or 0 if there is no room for it.
 */
static size_t classify(struct message_classes *all, struct message_class *like, const struct sent_message *m)
{
	/* Paths and keys may come from data, and so be endless. Statements and names of operations come from code. */
	const bool may_be_data = like->operation.kind < OPERATION_SQL || all->n >= CLASSES_MAX / 2;
	unsigned *count = &all->routes[like->route].nclasses[like->operation.changes];
	uint64_t key = key_of(like, m, &like->operation);

	like->is_coarse = !map_get(&all->by_key, key) && may_be_data && *count >= FINE_CLASSES;
	if (like->is_coarse)
		key = key_of(like, m, &like->operation);
	if (map_get(&all->by_key, key))
		return (uintptr_t)map_get(&all->by_key, key);
	if (all->n == CLASSES_MAX || all->nconversations == CONVERSATIONS_MAX) {
		all->is_full = true;
		return 0;
	}
	like->id = key_of(&(struct message_class){.route = all->routes[like->route].id,
						  .role = like->role,
						  .is_coarse = like->is_coarse},
			  m, &like->operation);
	like->has_words = message_words(m).all;
	ARRAY_APPEND(all->v, all->n, *like);
	*count += may_be_data;
	map_put(&all->by_key, key, (void *)(uintptr_t)all->n);
	return all->n;
}

/*
 * Returns whether an earlier run had this message as a class of replies. The reply to a request that a fault has held
 * is late, but it is nothing new.
 */
static bool is_known_reply(const struct message_classes *all, struct message_class like, const struct sent_message *m)
{
	size_t known;

	like.role = MESSAGE_REPLY;
	known = (uintptr_t)map_get(&all->by_key, key_of(&like, m, &like.operation));
	return known && all->v[known - 1].conversation != like.conversation;
}

static bool is_at_once(const struct sent_message *m, const struct sent_message *before)
{
	return before && m->time_ns - before->time_ns < AT_ONCE_NS;
}

static void add_message(struct message_classes *all, struct message_class like, const struct sent_message *m)
{
	const struct log_pairs *pairs = &like.conversation->pairs;
	const struct sent_message *head = log_linked(pairs, m, LINK_HEAD), *rest = log_linked(pairs, m, LINK_REST);
	const bool answers = !head && is_at_once(m, log_linked(pairs, m, LINK_REQUEST));
	struct message_class *cls;
	size_t class_plus_one;

	if (is_at_once(m, head) && head->size > MESSAGE_HEAD_MAX && !like.operation.kind)
		return; /* the middle of a long message */
	if (m->place.from_server)
		like.role = answers || is_known_reply(all, like, m) ? MESSAGE_REPLY : MESSAGE_PUSH;
	class_plus_one = classify(all, &like, m);
	cls = class_plus_one ? &all->v[class_plus_one - 1] : NULL;
	if (cls && log_linked(pairs, m, LINK_REPLY) && (!rest || m->size > MESSAGE_HEAD_MAX))
		cls->is_answered = true;
	if (cls && cls->conversation == like.conversation)
		ARRAY_APPEND(cls->messages, cls->nmessages, m);
}

static bool is_same_node(const struct observed *first, const struct observed *run, unsigned i)
{
	return i < first->run.nnodes && !strcmp(first->node[i].name, run->node[i].name);
}

static void conversation_free(struct conversation *c)
{
	plan_clear(&c->plan);
	buf_clear(&c->log);
	log_pairs_clear(&c->pairs);
	free(c);
}

void classes_add(struct message_classes *all, const struct observed *first, const struct observed *run,
		 const struct plan *plan, int64_t from_ns)
{
	const size_t known = all->n;
	struct conversation *c;

	if (!run->messages.len)
		return;
	c = xnew(struct conversation);
	plan_copy(&c->plan, plan);
	buf_add(&c->log, run->messages.data, run->messages.len);
	c->pairs = log_pairs_of(&c->log);
	for (const struct sent_message *m = NULL; (m = message_log_next(&c->log, m));) {
		struct message_class like = {.conversation = c, .operation = message_operation(m)};

		if (!m->size || m->place.from == m->place.to || !is_same_node(first, run, m->place.from) ||
		    !is_same_node(first, run, m->place.to))
			continue;
		if (m->time_ns < from_ns)
			continue;
		like.route = route_of(all, first, &m->place);
		add_message(all, like, m);
	}
	if (all->n > known)
		ARRAY_APPEND(all->conversations, all->nconversations, c);
	else
		conversation_free(c);
}

/* Returns whether a trigger with the expression `words` would not show which operation it is aimed at. */
static bool lacks_name(const char *words, const struct request_operation *op)
{
	return op->transaction == TRANSACTION_COMMITS || !strcasestr(words, operation_verb(op).text);
}

void message_set_trigger(const struct buf *log, const struct sent_message *m, const char *words,
			 const struct observed *first, struct fault_spec *fault)
{
	const struct request_operation op = message_operation(m);
	struct fault_trigger *t = &fault->trigger;
	const struct sent_message *other = NULL;
	int64_t nth = 0;
	regex_t regex;

	if (m->view.hides_text)
		words = "";
	*t = (struct fault_trigger){.type = TRIGGER_DATA, .text = xstrdup(*words ? words : DATA_ANY)};
	t->reads_text = m->view.form == FORM_TEXT;
	t->is_reply = m->place.from_server;
	if (*op.name && (t->is_reply || lacks_name(words, &op)))
		t->request = xstrdup(op.name);
	else if (!*words && m->place.position <= HANDSHAKE_MESSAGES)
		t->position = m->place.position;
	else if (!*words)
		t->size = m->size;
	ENSURE(!regcomp(&regex, t->text, REG_EXTENDED | REG_NOSUB) && message_fits(m, t, &regex));
	do {
		other = message_log_next(log, other);
		nth += other->place.from == m->place.from && other->place.to == m->place.to &&
		       message_fits(other, t, &regex);
	} while (other != m);
	regfree(&regex);
	fault_spec_put_text(fault, "on", first->node[m->place.from].name);
	fault_spec_put_text(fault, "peer", first->node[m->place.to].name);
	fault_spec_put(fault, "when", nth);
}

/*
 * Returns whether the regular expression `words` matches the first bytes of the message, which are all that a fault's
 * trigger sees. The name of the request's operation may lie beyond them.
 */
static bool head_matches(const struct sent_message *m, const char *words)
{
	regex_t regex;
	bool matches;

	ENSURE(!regcomp(&regex, words, REG_EXTENDED | REG_NOSUB));
	matches = message_fits(m, &(struct fault_trigger){.reads_text = m->view.form == FORM_TEXT}, &regex);
	regfree(&regex);
	return matches;
}

void class_set_trigger(const struct message_class *cls, const struct sent_message *m, const struct observed *first,
		       struct fault_spec *fault)
{
	const struct buf *log = &cls->conversation->log;
	const struct request_operation op = message_operation(m);
	const struct message_words words = message_words(m);

	message_set_trigger(log, m, *op.regex && head_matches(m, op.regex) ? op.regex : words.regex, first, fault);
}

static bool is_named(const struct sent_message *m)
{
	const struct request_operation op = message_operation(m);
	const struct message_words words = message_words(m);

	return !m->view.hides_text && (*words.regex || (*op.regex && head_matches(m, op.regex)));
}

const struct sent_message *class_named_write(const struct message_class *cls, const struct sent_message *m)
{
	for (const struct sent_message *at = m; at; at = log_linked(&cls->conversation->pairs, at, LINK_HEAD))
		if (is_named(at))
			return at;
	return m;
}

const struct sent_message *class_request_of(const struct message_class *cls, const struct sent_message *reply)
{
	const struct sent_message *request = log_linked(&cls->conversation->pairs, reply, LINK_REQUEST);

	ENSURE(request && !request->place.from_server);
	return request;
}

bool class_message_is_like(const struct message_class *cls, const struct sent_message *own,
			   const struct sent_message *m)
{
	const struct request_operation op = message_operation(m);

	return m->place.from == own->place.from && m->place.to == own->place.to &&
	       key_of(cls, m, &op) == key_of(cls, own, &cls->operation);
}

const char *class_criterion(const struct message_class *cls)
{
	static const char *const of_kind[OPERATION_KINDS] = {
		[OPERATION_REDIS] = "Redis command",      [OPERATION_HTTP] = "HTTP method and path",
		[OPERATION_SQL] = "SQL statement",        [OPERATION_GRAPHQL] = "GraphQL operation",
		[OPERATION_JSON_RPC] = "JSON-RPC method", [OPERATION_GRPC] = "gRPC method",
		[OPERATION_COMMAND] = "command",
	};

	if (cls->is_coarse)
		return "a single word or a rough size";
	if (cls->operation.kind)
		return of_kind[cls->operation.kind];
	if (!cls->has_words)
		return "position and size";
	return cls->messages[0]->place.from_server ? "the server's first words" : "the client's first words";
}

void classes_clear(struct message_classes *all)
{
	for (size_t i = 0; i < all->n; i++)
		free(all->v[i].messages);
	for (size_t i = 0; i < all->nconversations; i++)
		conversation_free(all->conversations[i]);
	free(all->v);
	free(all->routes);
	free(all->conversations);
	map_clear(&all->by_key);
}

#include "search/hunt/messages/classes.h"

#include "base/array.h"
#include "base/mem.h"
#include "search/hunt/messages/words.h"

#include <stdlib.h>
#include <string.h>

enum {
	CLASSES_MAX = 512,
	CONVERSATIONS_MAX = 32,
	FINE_CLASSES = 40,      /* of a route; later ones go by the first word or the magnitude of the size */
	HANDSHAKE_MESSAGES = 4, /* without words, each of these positions has its own classes */
	SIZE_STEP = 4,          /* signatures and numbers vary by a few bytes */
	AT_ONCE_NS = 10000000,
};

/* An exempt node must not stand for one that is not. */
static uint64_t role_of(const struct observed_node *node)
{
	const uint64_t role = mix_word(node->command, (uint64_t)node->kinds), high = (uint64_t)(node->kinds >> 64);

	return high ? mix_word(role, high) : role;
}

static size_t route_of(struct message_classes *all, const struct observed *first, const struct message_place *m)
{
	const uint64_t key =
		mix_word(mix_word(role_of(&first->node[m->from]), role_of(&first->node[m->to])), m->from_server);

	for (size_t i = 0; i < all->nroutes; i++)
		if (all->routes[i].key == key)
			return i;
	ARRAY_APPEND(all->routes, all->nroutes, (struct route){.key = key});
	return all->nroutes - 1;
}

static struct request_operation read_operation(struct operation_reader *r, const struct sent_message *m)
{
	if (m->view.form == FORM_NO_TEXT)
		return (struct request_operation){0};
	return operation_read(r, m->place.from_server, (const char *)m->head, message_head_size(m));
}

static struct request_operation operation_in(const struct buf *log, const struct sent_message *m)
{
	struct operation_reader reader = {0};
	struct request_operation op = {0};

	for (const struct sent_message *at = NULL; at != m;) {
		at = message_log_next(log, at);
		if (at->size && at->place.connection == m->place.connection)
			op = read_operation(&reader, at);
	}
	operation_reader_clear(&reader);
	return op;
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

/* Returns the index of its class plus one, or 0 if there is no room. `like` is what a new class would be. */
static size_t classify(struct message_classes *all, struct message_class *like, const struct sent_message *m)
{
	/* Data can make endless paths and keys, but only code makes statements and names of operations. */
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
	like->has_words = message_words(m).all;
	ARRAY_APPEND(all->v, all->n, *like);
	*count += may_be_data;
	map_put(&all->by_key, key, (void *)(uintptr_t)all->n);
	return all->n;
}

/* The reply to a request that a fault has held is late, but it is nothing new. */
static bool is_known_reply(const struct message_classes *all, struct message_class like, const struct sent_message *m)
{
	size_t known;

	like.role = MESSAGE_REPLY;
	known = (uintptr_t)map_get(&all->by_key, key_of(&like, m, &like.operation));
	return known && all->v[known - 1].conversation != like.conversation;
}

/* The latest message of a connection. */
struct latest {
	const struct sent_message *message;
	size_t class_plus_one;
	struct operation_reader reader;
};

static void add_message(struct message_classes *all, struct message_class like, const struct sent_message *m,
			struct latest *latest)
{
	const struct latest before = *latest;
	const bool at_once = before.message && m->time_ns - before.message->time_ns < AT_ONCE_NS;
	const bool answers = before.message && before.message->place.from_server != m->place.from_server;
	struct message_class *cls;

	latest->message = m;
	if (at_once && !answers && before.message->size > MESSAGE_HEAD_MAX && !like.operation.kind)
		return; /* the middle of a long message */
	if (answers && before.class_plus_one)
		all->v[before.class_plus_one - 1].is_answered = true;
	if (m->place.from_server)
		like.role = (answers && at_once) || is_known_reply(all, like, m) ? MESSAGE_REPLY : MESSAGE_PUSH;
	latest->class_plus_one = classify(all, &like, m);
	cls = latest->class_plus_one ? &all->v[latest->class_plus_one - 1] : NULL;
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
	free(c);
}

void classes_add(struct message_classes *all, const struct observed *first, const struct observed *run,
		 const struct plan *plan, int64_t from_ns)
{
	const size_t known = all->n;
	struct map connections = {0};
	struct conversation *c;

	if (!run->messages.len)
		return;
	c = xnew(struct conversation);
	plan_copy(&c->plan, plan);
	buf_add(&c->log, run->messages.data, run->messages.len);
	for (const struct sent_message *m = NULL; (m = message_log_next(&c->log, m));) {
		struct latest *latest = map_get(&connections, m->place.connection);
		struct message_class like = {.conversation = c};

		if (!m->size || m->place.from == m->place.to || !is_same_node(first, run, m->place.from) ||
		    !is_same_node(first, run, m->place.to))
			continue;
		if (!latest) {
			latest = xnew(struct latest);
			map_put(&connections, m->place.connection, latest);
		}
		like.operation = read_operation(&latest->reader, m); /* an earlier message may prepare a statement */
		if (m->time_ns < from_ns)
			continue;
		like.route = route_of(all, first, &m->place);
		add_message(all, like, m, latest);
	}
	map_each(&connections, i) {
		operation_reader_clear(&((struct latest *)connections.vals[i])->reader);
		free(connections.vals[i]);
	}
	map_clear(&connections);
	if (all->n > known)
		ARRAY_APPEND(all->conversations, all->nconversations, c);
	else
		conversation_free(c);
}

void message_set_trigger(const struct buf *log, const struct sent_message *m, const char *words,
			 const struct observed *first, struct fault_spec *fault)
{
	struct fault_trigger *t = &fault->trigger;
	const struct sent_message *other = NULL;
	int64_t nth = 0;
	regex_t regex;

	*t = (struct fault_trigger){.type = TRIGGER_DATA, .text = xstrdup(*words ? words : DATA_ANY)};
	t->reads_text = m->view.form == FORM_TEXT;
	if (!*words && m->place.position <= HANDSHAKE_MESSAGES)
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

void class_set_trigger(const struct message_class *cls, const struct sent_message *m, const struct observed *first,
		       struct fault_spec *fault)
{
	const struct buf *log = &cls->conversation->log;
	const struct request_operation op = operation_in(log, m);
	const struct message_words words = message_words(m);

	message_set_trigger(log, m, *op.regex ? op.regex : words.regex, first, fault);
}

const struct sent_message *class_request_of(const struct message_class *cls, const struct sent_message *reply)
{
	const struct sent_message *request = NULL;

	for (const struct sent_message *m = NULL; (m = message_log_next(&cls->conversation->log, m)) != reply;)
		if (m->size && m->place.connection == reply->place.connection)
			request = m;
	ENSURE(request && !request->place.from_server);
	return request;
}

bool class_message_is_like(const struct message_class *cls, const struct sent_message *own, const struct buf *log,
			   const struct sent_message *m)
{
	const struct request_operation op = operation_in(log, m);

	return m->place.from == own->place.from && m->place.to == own->place.to &&
	       key_of(cls, m, &op) == key_of(cls, own, &cls->operation);
}

const char *class_criterion(const struct message_class *cls)
{
	static const char *const of_kind[OPERATION_KINDS] = {
		[OPERATION_REDIS] = "Redis command",      [OPERATION_HTTP] = "HTTP method and path",
		[OPERATION_SQL] = "SQL statement",        [OPERATION_GRAPHQL] = "GraphQL operation",
		[OPERATION_JSON_RPC] = "JSON-RPC method", [OPERATION_GRPC] = "gRPC method",
	};

	if (cls->is_coarse)
		return "a single word or a rough size";
	return cls->operation.kind ? of_kind[cls->operation.kind]
	       : cls->has_words    ? "first words"
				   : "position and size";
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

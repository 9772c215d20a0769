#include "search/hunt/messages/requests.h"

#include "base/mem.h"
#include "search/hunt/messages/words.h"

#include <fnmatch.h>
#include <string.h>

/*
 * Returns the column for the fault `move` in the report's table of requests and faults. The switch has no default, so
 * that the compiler asks for the column of a new fault.
 */
static enum request_fault column_of(enum move move)
{
	switch (move) {
	case MOVE_HOLD:
	case MOVE_LATE_REPLY:
	case MOVE_OVERDUE_REPLY:
	case MOVE_TIE:
	case MOVE_OVERTAKE:
	case MOVE_STALE_REPLY:
		return REQUEST_LATE;
	case MOVE_LOSE:
		return REQUEST_LOST;
	case MOVE_LOSE_REPLY:
		return REQUEST_REPLY_LOST;
	case MOVE_CUT_REPLY:
	case MOVE_CUT:
		return REQUEST_CUT;
	case MOVE_503:
	case MOVE_504:
	case MOVE_429:
	case MOVE_LOADING:
	case MOVE_READONLY:
		return REQUEST_ERROR;
	case MOVE_REPEAT:
	case MOVE_REPEAT_LATER:
		return REQUEST_TWICE;
	case MOVE_SILENCE:
		return REQUEST_SILENCE;
	case MOVE_CRASH_RECEIVER:
	case MOVE_CRASH_SENDER:
	case MOVE_CRASH_AT_REPLY:
		return REQUEST_CRASH;
	case MOVE_LOSE_REPLY_RETRIES:
	case MOVE_LATE_REPLY_RETRIES:
	case MOVE_503_RETRIES:
	case MOVE_LOSE_RETRIES:
		return REQUEST_RETRIES;
	case MOVE_SILENCE_BEYOND:
		return REQUEST_LONG_SILENCE;
	case MOVE_LONG_OUTAGE:
		return REQUEST_LONG_OUTAGE;
	case MOVE_LOSE_DATA:
		return REQUEST_DATA_LOST;
	case MOVES:
		break;
	}
	BUG("move %d has no column", move);
}

/*
 * Appends a name for the request in the report: the one that a protocol decoder has found, or else those of the
 * message's first words that cannot be secrets.
 */
static void add_name(const struct sent_message *m, const struct request_operation *op, struct buf *out)
{
	struct message_words words = message_words(m);

	if (*op->name || m->view.hides_text) {
		buf_adds(out, op->name);
		return;
	}
	for (char *rest = words.regex, *word; (word = strsep(&rest, ".*"));)
		if (*word)
			buf_addf(out, "%s%s", out->len ? " " : "", word);
}

static uint64_t key_of(const struct request_row *row, enum request_fault column, bool passed)
{
	const uint64_t key = mix_text(mix_text(mix_text(row->writes, row->client), row->server), row->name);

	return mix_word(mix_word(key, column), passed);
}

/*
 * Returns the row for this class of messages in *t, the report's table of requests and faults, and adds the row if it
 * is new. A new row begins with the counts of earlier hunts.
 */
static struct request_row *row_of(const struct mover *mv, const struct message_class *cls, struct request_table *t)
{
	const struct observed_node *nodes = mv->h->profile.seen.node;
	const struct sent_message *m = cls->messages[0];
	const struct request_operation op = message_operation(m);
	const bool is_push = m->place.from_server;
	struct request_row row = {.writes = op.changes && !is_push};
	struct buf name = {0};

	if (!is_push && !cls->is_coarse)
		add_name(m, &op, &name);
	row.is_rest = !name.len && !row.writes;
	if (!name.len)
		buf_adds(&name, is_push      ? "(other data of the server)"
				: row.writes ? "(other writes)"
					     : "(other requests)");
	snprintf(row.name, sizeof row.name, "%s", name.data);
	memcpy(row.client, nodes[is_push ? m->place.to : m->place.from].name, sizeof row.client);
	memcpy(row.server, nodes[is_push ? m->place.from : m->place.to].name, sizeof row.server);
	buf_clear(&name);
	for (enum request_fault f = 0; f < REQUEST_FAULTS; f++) {
		row.cell[f].passed = corpus_recall(mv->h->corpus, key_of(&row, f, true));
		row.cell[f].failed = corpus_recall(mv->h->corpus, key_of(&row, f, false));
	}
	return requests_row(t, &row);
}

/*
 * Returns whether this class of messages has a row in the report's table of requests and faults. Replies have none: a
 * class such as "200 OK" may answer many requests, and must not count for the first of them.
 */
static bool has_row(const struct message_class *cls)
{
	return cls->role != MESSAGE_REPLY;
}

void requests_count(struct mover *mv, const struct message_class *cls, enum move move, bool passed)
{
	struct request_row *row = has_row(cls) ? row_of(mv, cls, &mv->requests) : NULL;
	struct request_cell *cell;

	if (!row)
		return;
	cell = &row->cell[column_of(move)];
	request_cell_count(cell, mv->results, passed);
	corpus_note(mv->h->corpus, key_of(row, column_of(move), passed), passed ? cell->passed : cell->failed);
}

/*
 * Returns whether the message is a request that `simrun workload` sends to a tcp:// target. Such requests need no
 * decoder: they begin with their type, by which the report lists them, and the history has their results.
 */
static bool is_workload_request(const struct sent_message *m)
{
	char start[64];

	snprintf(start, sizeof start, "%.*s", (int)message_head_size(m), (const char *)m->head);
	return !fnmatch("{\"type\":\"+([a-z_])\",\"msg_id\":*", start, FNM_EXTMATCH);
}

static bool is_unknown_request(const struct sent_message *m)
{
	return !m->place.from_server && m->size && (m->view.lacks_decoder || m->view.opacity) &&
	       !is_workload_request(m);
}

void requests_describe(const struct mover *mv, struct request_table *out)
{
	for (size_t i = 0; i < mv->requests.n; i++)
		requests_row(out, &mv->requests.v[i]);
	for (size_t i = 0; i < mv->classes.n; i++) {
		const struct message_class *cls = &mv->classes.v[i];
		struct request_row *row = has_row(cls) ? row_of(mv, cls, out) : NULL;

		if (!row)
			continue;
		row->may_write |= !row->writes && is_unknown_request(cls->messages[0]);
		for (enum move move = 0; move < MOVES; move++)
			row->cell[column_of(move)].is_possible |= move_is_possible(mv, cls, move);
	}
}

void requests_add_criteria(const struct mover *mv, struct buf *out)
{
	struct map counts = {0};

	for (const struct message_class *cls = mv->classes.v; cls < mv->classes.v + mv->classes.n; cls++)
		if (move_mildest(mv, cls) < MOVES)
			map_increment(&counts, mix_text(0, class_criterion(cls)));
	for (size_t i = 0; counts.len; i++) {
		const char *criterion = class_criterion(&mv->classes.v[i]);
		const size_t count = (uintptr_t)map_del(&counts, mix_text(0, criterion));

		if (count)
			buf_addf(out, "%s (%zu)%s", criterion, count, counts.len ? ", " : "");
	}
	map_clear(&counts);
}

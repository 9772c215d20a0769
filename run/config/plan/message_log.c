#include "run/config/plan/message_log.h"

#include "base/mem.h"

#include <stdio.h>
#include <string.h>

enum { ALIGNMENT = _Alignof(struct sent_message) };

static_assert(offsetof(struct sent_message, head) == sizeof(struct sent_message), "the head must follow the struct");

/* Follows a message's padded head. The operation's name and expression follow it, and padding again. */
struct logged_records {
	uint64_t key;
	uint8_t kind, changes, transaction, n;
	struct logged_record {
		uint32_t exchange;
		uint8_t role, status, changes;
	} v[];
};

static size_t wire_head_size(const struct sent_message *m)
{
	return MIN(m->size, (uint64_t)MESSAGE_HEAD_MAX);
}

size_t message_head_size(const struct sent_message *m)
{
	return m->view.form == FORM_TEXT ? m->view.text_size : wire_head_size(m);
}

uint32_t message_position(const struct sent_message *m)
{
	return m->view.form == FORM_TEXT ? m->view.text_position : m->place.position;
}

size_t message_bytes(const struct sent_message *m)
{
	return sizeof *m + (m->view.text_size + wire_head_size(m) + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT +
	       m->view.records_size;
}

const struct sent_message *message_log_add(struct buf *log, const struct sent_message *m, const void *data,
					   const char *text)
{
	static const char padding[ALIGNMENT];
	const size_t start = log->len;

	buf_add(log, m, sizeof *m);
	if (m->view.text_size)
		buf_add(log, text, m->view.text_size);
	if (m->size)
		buf_add(log, data, wire_head_size(m));
	buf_add(log, padding, start + message_bytes(m) - log->len);
	return (const struct sent_message *)(log->data + start);
}

const struct sent_message *message_log_add_records(struct buf *log, const struct sent_message *last,
						   const struct records *records, const struct request_operation *op)
{
	const size_t at = (size_t)((const char *)last - log->data), start = log->len;

	buf_add(log, &(struct logged_records){op->key, op->kind, op->changes, op->transaction, (uint8_t)records->n},
		offsetof(struct logged_records, v));
	for (size_t i = 0; i < records->n; i++) {
		const struct decoded_message *m = &records->v[i];

		buf_add(log, &(struct logged_record){m->exchange, m->role, m->status, m->operation.changes},
			sizeof(struct logged_record));
	}
	buf_add(log, op->name, strlen(op->name) + 1);
	buf_add(log, op->regex, strlen(op->regex) + 1);
	while (log->len % ALIGNMENT)
		buf_addc(log, 0);
	((struct sent_message *)(log->data + at))->view.records_size = (uint32_t)(log->len - start);
	return (const struct sent_message *)(log->data + at);
}

static const struct logged_records *logged_records_of(const struct sent_message *m)
{
	return m->view.records_size ? (const void *)((const char *)m + message_bytes(m) - m->view.records_size) : NULL;
}

struct request_operation message_operation(const struct sent_message *m)
{
	const struct logged_records *logged = logged_records_of(m);
	struct request_operation op = {0};

	if (logged) {
		const char *name = (const char *)(logged->v + logged->n);

		op = (struct request_operation){logged->kind, logged->changes, .key = logged->key,
						.transaction = logged->transaction};
		snprintf(op.name, sizeof op.name, "%s", name);
		snprintf(op.regex, sizeof op.regex, "%s", name + strlen(name) + 1);
	}
	return op;
}

struct records message_records(const struct sent_message *m)
{
	const struct logged_records *logged = logged_records_of(m);
	struct records all = {0};

	if (!logged)
		records_add(&all, &(struct decoded_message){0});
	for (size_t i = 0; logged && i < logged->n; i++) {
		const struct logged_record *r = &logged->v[i];

		records_add(&all, &(struct decoded_message){r->role, r->exchange, r->status,
							    .operation.changes = r->changes});
	}
	return all;
}

const struct sent_message *message_log_next(const struct buf *log, const struct sent_message *m)
{
	const size_t at = m ? (size_t)((const char *)m - log->data) + message_bytes(m) : 0;

	return at < log->len ? (const struct sent_message *)(log->data + at) : NULL;
}

bool message_fits(const struct sent_message *m, const struct fault_trigger *t, const regex_t *regex)
{
	const unsigned char *head = t->reads_text ? m->head : m->head + m->view.text_size;
	const size_t size = t->reads_text ? message_head_size(m) : wire_head_size(m);
	char text[MESSAGE_HEAD_MAX + 1];
	size_t len = 0;

	if (!m->size || (t->size && t->size != m->size) || (t->position && t->position != m->place.position))
		return false;
	if (t->reads_text && m->view.form == FORM_NO_TEXT)
		return false;
	if (t->request && (m->place.from_server != t->is_reply || strcmp(message_operation(m).name, t->request) != 0))
		return false;
	for (size_t i = 0; i < size; i++) {
		if (head[i] > ' ' && head[i] <= '~')
			text[len++] = (char)head[i];
		else if (!len || text[len - 1] != ' ')
			text[len++] = ' ';
	}
	text[len] = 0;
	return !regexec(regex, text, 0, NULL, 0);
}

#include "run/config/plan/message_log.h"

#include "base/mem.h"

enum { ALIGNMENT = _Alignof(struct sent_message) };

size_t message_head_size(const struct sent_message *m)
{
	return MIN(m->size, (uint64_t)MESSAGE_HEAD_MAX);
}

size_t message_bytes(const struct sent_message *m)
{
	return sizeof *m + (message_head_size(m) + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
}

const struct sent_message *message_log_add(struct buf *log, const struct sent_message *m, const void *data)
{
	static const char padding[ALIGNMENT];
	const size_t start = log->len;

	buf_add(log, m, sizeof *m);
	if (m->size)
		buf_add(log, data, message_head_size(m));
	buf_add(log, padding, start + message_bytes(m) - log->len);
	return (const struct sent_message *)(log->data + start);
}

const struct sent_message *message_log_next(const struct buf *log, const struct sent_message *m)
{
	const size_t at = m ? (size_t)((const char *)m - log->data) + message_bytes(m) : 0;

	return at < log->len ? (const struct sent_message *)(log->data + at) : NULL;
}

bool message_fits(const struct sent_message *m, const struct fault_trigger *t, const regex_t *regex)
{
	char text[MESSAGE_HEAD_MAX + 1];
	size_t len = 0;

	if (!m->size || (t->size && t->size != m->size) || (t->position && t->position != m->place.position))
		return false;
	for (size_t i = 0; i < message_head_size(m); i++) {
		if (m->head[i] > ' ' && m->head[i] <= '~')
			text[len++] = (char)m->head[i];
		else if (!len || text[len - 1] != ' ')
			text[len++] = ' ';
	}
	text[len] = 0;
	return !regexec(regex, text, 0, NULL, 0);
}

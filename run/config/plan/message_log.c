#include "run/config/plan/message_log.h"

#include "base/mem.h"

enum { ALIGNMENT = _Alignof(struct sent_message) };

_Static_assert(offsetof(struct sent_message, head) == sizeof(struct sent_message), "the head must follow the struct");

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
	return sizeof *m + (m->view.text_size + wire_head_size(m) + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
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
	for (size_t i = 0; i < size; i++) {
		if (head[i] > ' ' && head[i] <= '~')
			text[len++] = (char)head[i];
		else if (!len || text[len - 1] != ' ')
			text[len++] = ' ';
	}
	text[len] = 0;
	return !regexec(regex, text, 0, NULL, 0);
}

#include "run/result/conversation/records.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "run/result/message.h"

#include <stdio.h>
#include <string.h>

static const char *const roles[] = {"opaque", "request", "reply", "push", "routine"};
static const char *const statuses[] = {"plain", "redirect", "client_error", "server_error", "try_again"};

void records_dump(const struct records *all, struct buf *out)
{
	buf_adds(out, ",\"records\":[");
	for (size_t i = 0; i < all->n; i++) {
		const struct decoded_message *m = &all->v[i];

		buf_addf(out, "%s{\"role\":\"%s\"", i ? "," : "", roles[m->role]);
		if (m->exchange)
			buf_addf(out, ",\"exchange\":%u", m->exchange);
		if (m->status)
			buf_addf(out, ",\"status\":\"%s\"", statuses[m->status]);
		if (*m->operation.name) {
			buf_adds(out, ",\"operation\":");
			json_add_string(out, m->operation.name, strlen(m->operation.name));
		}
		buf_adds(out, m->operation.changes ? ",\"writes\":true" : "");
		buf_adds(out, m->in_transaction ? ",\"in_transaction\":true" : "");
		buf_adds(out, m->hides_strings ? ",\"hides_strings\":true" : "");
		if (m->text_size)
			buf_addf(out, ",\"text_at\":%u,\"text_size\":%u", m->text_at, m->text_size);
		buf_addc(out, '}');
	}
	buf_addc(out, ']');
}

/* 0 for an unknown name. */
static size_t index_of(const char *name, const char *const *names, size_t n)
{
	while (--n && strcmp(names[n], name) != 0)
		;
	return n;
}

struct records records_of_event(const json_t *event)
{
	const json_t *list = json_object_get(event, "records"), *j;
	const int64_t length = (int64_t)strlen(json_text_at(event, "text"));
	struct records all = {0};

	for (size_t i = 0; (j = json_array_get(list, i)); i++) {
		struct decoded_message m = {
			.role = (enum decoded_role)index_of(json_text_at(j, "role"), roles, ARRAY_LEN(roles)),
			.exchange = (uint32_t)json_count_at(j, "exchange"),
			.status = (enum reply_status)index_of(json_text_at(j, "status"), statuses, ARRAY_LEN(statuses)),
			.in_transaction = json_flag_at(j, "in_transaction"),
			.hides_strings = json_flag_at(j, "hides_strings"),
			.operation.changes = json_flag_at(j, "writes"),
			.text_at = (uint32_t)MIN(json_count_at(j, "text_at"), length)};

		m.text_size = (uint32_t)MIN(json_count_at(j, "text_size"), length - m.text_at);
		snprintf(m.operation.name, sizeof m.operation.name, "%s", json_text_at(j, "operation"));
		ARRAY_APPEND(all.v, all.n, m);
	}
	return all;
}

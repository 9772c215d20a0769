#include "workload/wire/wire.h"

#include "workload/wire/target.h"

#include <stdlib.h>
#include <string.h>

static const struct wire_protocol *const protocols[] = {&wire_redis, &wire_postgres, &wire_etcd,
							&wire_http,  &wire_tcp,      NULL};

/* ---- the spec ---- */

static bool is_scheme(struct cursor text, const char *scheme)
{
	return scheme && text.n == strlen(scheme) && !strncasecmp(text.p, scheme, text.n);
}

static const struct wire_protocol *find_protocol(struct cursor scheme)
{
	const struct wire_protocol *const *p = protocols;

	while (*p && !is_scheme(scheme, (*p)->scheme) && !is_scheme(scheme, (*p)->alias))
		p++;
	return *p;
}

/* postgresql+asyncpg:// only names a driver, but redis+sentinel:// is another protocol. */
const struct wire_protocol *wire_protocol_at(const char *text)
{
	text += strspn(text, " \t\r\n");
	if (find_protocol((struct cursor){text, strcspn(text, "+")}) == &wire_postgres)
		return &wire_postgres;
	return find_protocol((struct cursor){text, strcspn(text, ":")});
}

int wire_parse_target(struct url *url, const char *text, struct err *e)
{
	const struct wire_protocol *protocol = wire_protocol_at(text);

	if (url_parse(url, text, e) < 0)
		return -1;
	return protocol && protocol != &wire_http ? target_apply_query(url, e) : 0;
}

bool wire_is_wanted(const struct workload_spec *spec)
{
	for (unsigned op = 0; op < SHELL_OPS; op++)
		if (spec->command[op])
			return false;
	return !spec->client && spec->targets && strstr(spec->targets, "://");
}

const struct wire_protocol *wire_protocol_of(const struct workload_spec *spec)
{
	return wire_is_wanted(spec) ? wire_protocol_at(spec->targets) : NULL;
}

static int unknown_scheme(const char *scheme, struct err *e)
{
	const size_t n = strlen(scheme);
	struct buf all = {0};

	if (n && scheme[n - 1] == 's' && find_protocol((struct cursor){scheme, n - 1}))
		return err_set(e, 0, WIRE_NO_TLS);
	for (const struct wire_protocol *const *p = protocols; *p; p++)
		buf_addf(&all, "%s://, ", (*p)->scheme);
	err_set(e, 0, "there is no built-in client for %s://; expected %sor a client program after --", scheme,
		all.data);
	buf_clear(&all);
	return -1;
}

static int check_target(const struct workload_spec *spec, const char *target, struct err *e)
{
	const struct wire_protocol *protocol;
	struct url url;

	if (wire_parse_target(&url, target, e) < 0)
		return -1;
	protocol = wire_protocol_at(target);
	if (!protocol)
		return unknown_scheme(url.scheme, e);
	if (protocol != wire_protocol_of(spec))
		return err_set(e, 0, "all targets must have the same scheme");
	return protocol->check(spec, &url, e);
}

static int check_targets(const struct workload_spec *spec, struct err *e)
{
	struct strvec targets = {0};
	int rc = 0;

	target_split(spec->targets, &targets);
	for (size_t i = 0; i < targets.n && !rc; i++)
		if (check_target(spec, targets.v[i], e) < 0)
			rc = err_wrap(e, "target %zu", i + 1);
	strvec_clear(&targets);
	return rc;
}

static int check_workload(const struct wire_protocol *protocol, const char *name, struct err *e)
{
	const struct workload_kind *const *kind = protocol->workloads;
	struct buf all = {0};

	for (; *kind && strcmp((*kind)->name, name) != 0; kind++)
		buf_addf(&all, "%s, ", (*kind)->name);
	if (!*kind)
		err_set(e, 0, "the client for %s:// has no workload %s; expected %sor a client program after --",
			protocol->scheme, name, all.data);
	buf_clear(&all);
	return *kind ? 0 : -1;
}

int wire_check(const struct workload_spec *spec, struct err *e)
{
	const struct wire_protocol *protocol = wire_protocol_of(spec);
	const struct {
		const char *name, *value;
		const struct wire_protocol *owner;
	} options[] = {
		{"isolation", spec->isolation, &wire_postgres}, {"etcd-reads", spec->etcd_reads, &wire_etcd},
		{"http-read", spec->http_read, &wire_http},     {"http-write", spec->http_write, &wire_http},
		{"http-value", spec->http_value, &wire_http},   {"http-error", spec->http_error, &wire_http},
		{"http-delete", spec->http_delete, &wire_http},
	};

	if (wire_is_wanted(spec) && check_targets(spec, e) < 0)
		return -1;
	for (size_t i = 0; i < ARRAY_LEN(options); i++)
		if (options[i].value && options[i].owner != protocol)
			return err_set(e, 0, "-%s applies only to the built-in client for %s:// targets; leave it out",
				       options[i].name, options[i].owner->scheme);
	return protocol ? check_workload(protocol, spec->name, e) : 0;
}

/* ---- for the protocols ---- */

enum reply_state wire_frame(struct reply_reader *r, const struct buf *input, bool at_eof)
{
	r->framing.is_reply = true;
	r->length += framing_feed(&r->framing, input->data + r->length, input->len - r->length);
	if (r->framing.has_ended || (at_eof && r->framing.state == FRAMING_UNTIL_CLOSE))
		return REPLY_COMPLETE;
	return r->framing.state == FRAMING_LOST ? REPLY_INVALID : REPLY_PARTIAL;
}

enum wire_step wire_end(struct attempt *a, enum wire_step step, const char *format, ...)
{
	va_list arguments;

	buf_reset(&a->why);
	va_start(arguments, format);
	buf_vaddf(&a->why, format, arguments);
	va_end(arguments);
	return step;
}

struct cursor wire_take_until(struct cursor *c, char delimiter)
{
	const char *end = c->n ? memchr(c->p, delimiter, c->n) : NULL;
	const struct cursor part = take(c, end ? (size_t)(end - c->p) : c->n);

	take(c, 1);
	return part;
}

bool wire_take_prefix(struct cursor *c, const char *prefix)
{
	const size_t n = strlen(prefix);

	if (c->n < n || (n && memcmp(c->p, prefix, n) != 0))
		return false;
	take(c, n);
	return true;
}

bool wire_equals(struct cursor c, const char *text)
{
	return wire_take_prefix(&c, text) && !c.n;
}

json_t *wire_number(struct cursor c)
{
	json_t *text = json_stringn(c.p, c.n), *number = result_number(text);

	json_decref(text);
	return number ? number : json_false();
}

bool wire_has_texts(const struct attempt *a)
{
	return workload_kind_find(a->spec->name)->has_texts;
}

json_t *wire_value(const struct attempt *a, struct cursor c)
{
	const bool is_payload = a->spec->size && c.n && *c.p == 'k';

	return wire_has_texts(a) || is_payload ? json_stringn_nocheck(c.n ? c.p : "", c.n) : wire_number(c);
}

size_t wire_count_steps(const struct attempt *a)
{
	return json_array_size(json_object_get(a->request, "txn"));
}

struct txn_step wire_txn_step(const struct attempt *a, size_t i)
{
	const json_t *step = json_array_get(json_object_get(a->request, "txn"), i), *value = json_array_get(step, 2);

	ENSURE(step);
	return (struct txn_step){json_is_null(value), json_integer_value(json_array_get(step, 1)),
				 json_integer_value(value)};
}

void wire_complete_step(struct attempt *a, json_t *read)
{
	const size_t i = json_array_size(a->value);
	json_t *step = json_deep_copy(json_array_get(json_object_get(a->request, "txn"), i));

	if (wire_txn_step(a, i).reads)
		json_array_set(step, 2, read);
	json_decref(read);
	if (!a->value)
		a->value = json_array();
	json_array_append_new(a->value, step);
}

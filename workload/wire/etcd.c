/* The built-in client for etcd://, through the JSON gateway of etcd 3.4 and later. Keys and values are in base64. */
#include "workload/wire/http_message.h"

#include "base/parse/json_get.h"
#include "workload/wire/base64.h"

#include <string.h>

/* gRPC's status codes. Others prove nothing: etcd even applies a write for which it reports an exhausted quota. */
enum { INVALID_ARGUMENT = 3, PERMISSION_DENIED = 7, FAILED_PRECONDITION = 9, UNAUTHENTICATED = 16 };

static json_t *encoded(const struct attempt *a, const char *member)
{
	struct buf plain = {0}, text = {0};
	json_t *string;

	if (!strcmp(member, "key"))
		buf_addf(&plain, "%s/", a->name);
	request_add_member(a->request, member, &plain);
	base64_add(&text, plain.data, plain.len);
	string = json_string(text.data);
	buf_clear(&plain);
	buf_clear(&text);
	return string;
}

static json_t *decoded(const struct attempt *a, const char *text)
{
	struct buf plain = {0};
	const bool is_valid = base64_add_decoded(&plain, text, strlen(text));
	json_t *value = is_valid ? wire_value(a, (struct cursor){plain.data, plain.len}) : json_false();

	buf_clear(&plain);
	return value;
}

/* Takes over the body. */
static enum wire_step post(struct attempt *a, const char *path, json_t *body)
{
	struct buf text = {0};

	buf_add_json(&text, body);
	http_request(a, "POST", path, text.data);
	buf_clear(&text);
	json_decref(body);
	return WIRE_SEND;
}

/* Returns WIRE_DONE for a success. The caller owns *body, which may be NULL. */
static enum wire_step take_response(struct attempt *a, json_t **body)
{
	struct http_response r = http_response(a);
	int64_t code;

	*body = json_loadb(r.body.data, r.body.len, 0, NULL);
	buf_clear(&r.body);
	if (r.status == 200 && json_is_object(json_object_get(*body, "header")))
		return WIRE_DONE;
	code = json_number_at(*body, "code");
	if (*json_text_at(*body, "message"))
		wire_end(a, WIRE_UNCLEAR, "%s", json_text_at(*body, "message"));
	return code == INVALID_ARGUMENT || code == PERMISSION_DENIED || code == UNAUTHENTICATED ? WIRE_DENIED
												: WIRE_UNCLEAR;
}

/* NULL: they are not UTF-8. */
static json_t *user_and_password(const struct url *url)
{
	return json_pack("{ssss}", "name", url->user, "password", url->password);
}

static enum wire_step login(struct attempt *a)
{
	enum wire_step step;
	const char *token;
	json_t *body;

	if (!a->sent)
		return *a->url->user ? post(a, "/v3/auth/authenticate", user_and_password(a->url)) : WIRE_DONE;
	step = take_response(a, &body);
	token = json_text_at(body, "token");
	buf_addf(a->credentials, "%.*s", (int)strcspn(token, "\r\n"), token);
	if (json_number_at(body, "code") == FAILED_PRECONDITION) /* authentication is not enabled */
		step = WIRE_DONE;
	json_decref(body);
	return step;
}

static bool has_serializable_reads(const struct workload_spec *spec)
{
	return spec->etcd_reads && !strcmp(spec->etcd_reads, "serializable");
}

static json_t *put_of(const struct attempt *a, const char *member)
{
	return json_pack("{soso}", "key", encoded(a, "key"), "value", encoded(a, member));
}

static enum wire_step send_request(struct attempt *a)
{
	if (request_is(a->request, "read"))
		return post(
			a, "/v3/kv/range",
			json_pack("{sosb}", "key", encoded(a, "key"), "serializable", has_serializable_reads(a->spec)));
	if (request_is(a->request, "write"))
		return post(a, "/v3/kv/put", put_of(a, "value"));
	if (request_is(a->request, "delete"))
		return post(a, "/v3/kv/deleterange", json_pack("{so}", "key", encoded(a, "key")));
	return post(a, "/v3/kv/txn",
		    json_pack("{s[{sossso}]s[{so}]}", "compare", "key", encoded(a, "key"), "target", "VALUE", "value",
			      encoded(a, "from"), "success", "request_put", put_of(a, "to")));
}

/* The gateway leaves out members that are false or empty. */
static enum wire_step perform(struct attempt *a)
{
	enum wire_step step;
	json_t *body, *pair;

	if (!a->sent)
		return send_request(a);
	step = take_response(a, &body);
	pair = json_array_get(json_object_get(body, "kvs"), 0);
	if (step == WIRE_DONE && request_is(a->request, "cas") && !json_flag_at(body, "succeeded")) {
		step = wire_end(a, WIRE_FAILED, "the key has another value");
	} else if (step == WIRE_DONE && pair) {
		a->value = decoded(a, json_text_at(pair, "value"));
		wire_end(a, step, "the value %s, in base64", json_text_at(pair, "value"));
	}
	json_decref(body);
	return step;
}

static int check(const struct workload_spec *spec, const struct url *url, struct err *e)
{
	json_t *pair = user_and_password(url);

	if (!pair)
		return err_set(e, 0, "the user and the password must be UTF-8");
	json_decref(pair);
	if (*url->path && strcmp(url->path, "/") != 0)
		return err_set(e, 0, "nothing can follow etcd://HOST:PORT; -etcd-reads selects the kind of reads");
	if (spec->etcd_reads && !has_serializable_reads(spec) && strcmp(spec->etcd_reads, "linearizable") != 0)
		return err_set(e, 0, "invalid -etcd-reads '%s'; expected linearizable or serializable",
			       spec->etcd_reads);
	return 0;
}

const struct wire_protocol wire_etcd = {
	.scheme = "etcd",
	.port = 2379,
	.workloads = (const struct workload_kind *const[]){&kind_register, &kind_kv, NULL},
	.has_cas = true,
	.check = check,
	.frame = wire_frame,
	.login = login,
	.perform = perform,
};

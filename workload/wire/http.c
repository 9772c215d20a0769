/* The built-in client for http://: registers whose requests are templates of the form "METHOD PATH [BODY]". */
#include "workload/wire/http_message.h"

#include "base/parse/json_get.h"
#include "workload/wire/base64.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static const char default_read[] = "GET /$KEY", default_write[] = "PUT /$KEY $VALUE", default_delete[] = "DELETE /$KEY";

struct filled_template {
	struct buf method, path, body;
};

/* ---- templates ---- */

static void expand(struct buf *out, struct cursor text, const json_t *request)
{
	*buf_reserve(out, 1) = 0;
	while (text.n)
		if (wire_take_prefix(&text, "$KEY") || wire_take_prefix(&text, "${KEY}"))
			request_add_member(request, "key", out);
		else if (wire_take_prefix(&text, "$VALUE") || wire_take_prefix(&text, "${VALUE}"))
			request_add_member(request, "value", out);
		else
			buf_addc(out, *take(&text, 1).p);
}

static const char *template_of(const struct attempt *a)
{
	if (request_is(a->request, "read"))
		return a->spec->http_read ?: default_read;
	if (request_is(a->request, "delete"))
		return a->spec->http_delete ?: default_delete;
	return a->spec->http_write ?: default_write;
}

static struct filled_template fill_template(const struct attempt *a)
{
	const char *text = template_of(a);
	struct cursor rest = {text, strlen(text)};
	const struct cursor method = wire_take_until(&rest, ' '), path = wire_take_until(&rest, ' ');
	struct filled_template t = {0};

	expand(&t.method, method, a->request);
	buf_addf(&t.path, "%s", a->url->path);
	if (!a->is_redirected) {
		t.path.len -= t.path.len && t.path.data[t.path.len - 1] == '/';
		expand(&t.path, path, a->request);
	}
	expand(&t.body, rest, a->request);
	return t;
}

static int check_template(const char *option, const char *text, const char *example, struct err *e)
{
	const char *blank = text + strspn(text, "ABCDEFGHIJKLMNOPQRSTUVWXYZ"), *end = blank + (*blank == ' ');

	while (isgraph((unsigned char)*end))
		end++;
	if (blank == text || *blank != ' ' || blank[1] != '/' || (*end && *end != ' '))
		return err_set(e, 0, "invalid %s; expected METHOD /PATH [BODY], such as '%s'", option, example);
	if (!strstr(text, "$KEY") && !strstr(text, "${KEY}"))
		return err_set(e, 0, "%s lacks $KEY; put the template in single quotes", option);
	if (example == default_write && !strstr(text, "$VALUE") && !strstr(text, "${VALUE}"))
		return err_set(e, 0, "%s lacks $VALUE; put the template in single quotes", option);
	return 0;
}

static int check(const struct workload_spec *spec, const struct url *url, struct err *e)
{
	if (strpbrk(url->path, "?$"))
		return err_set(e, 0, "a query or a variable belongs in -http-read and -http-write, not in the URL");
	if (spec->http_read && check_template("-http-read", spec->http_read, default_read, e) < 0)
		return -1;
	if (spec->http_delete && workload_kind_find(spec->name) != &kind_kv)
		return err_set(e, 0, "only the workload kv deletes; leave out -http-delete");
	if (spec->http_delete && check_template("-http-delete", spec->http_delete, default_delete, e) < 0)
		return -1;
	return spec->http_write ? check_template("-http-write", spec->http_write, default_write, e) : 0;
}

/* ---- responses ---- */

/* Sets a->redirect, without a password unless the location has one. RFC 3986, section 5.2, but ".." stays. */
static bool resolve_location(struct attempt *a, struct cursor location, const char *path)
{
	char *reference = xasprintf("%.*s", (int)location.n, location.p), *text;
	size_t base = *reference == '/' ? 0 : strcspn(path, "?");
	struct err e = {0};
	int rc;

	while (*reference != '?' && base && path[base - 1] != '/')
		base--;
	if (reference[strcspn(reference, ":/?")] == ':')
		text = xstrdup(reference);
	else if (wire_take_prefix(&location, "//"))
		text = xasprintf("http:%s", reference);
	else
		text = xasprintf("http://%s%.*s%s", a->url->authority, (int)base, path, reference);
	rc = url_parse(&a->redirect, text, &e);
	if (!a->redirect.port)
		a->redirect.port = wire_http.port;
	free(reference);
	free(text);
	return !rc;
}

/*
 * 303 says that a write has been processed, and many servers use 302 for that too. So a write follows a 302 only to the
 * same path on another server, as from a follower to its leader.
 */
static enum wire_step after_redirect(struct attempt *a, const struct http_response *r, const char *path)
{
	const bool is_valid = r->location.n && resolve_location(a, r->location, path);
	const bool is_to_peer = is_valid && !url_same_server(&a->redirect, a->url) && !strcmp(a->redirect.path, path);

	if (!request_only_reads(a->request) && (r->status == 303 || (r->status == 302 && !is_to_peer)))
		return WIRE_UNCLEAR;
	if (is_valid && !strcasecmp(a->redirect.scheme, "https"))
		return wire_end(a, WIRE_REFUSED, "it redirects to https://, but " WIRE_NO_TLS);
	return is_valid && !strcasecmp(a->redirect.scheme, "http") ? WIRE_REDIRECTED : WIRE_REFUSED;
}

static enum wire_step after_failure(struct attempt *a, const struct http_response *r, const char *path)
{
	switch (r->status) {
	case 301:
	case 302:
	case 303:
	case 307:
	case 308:
		return after_redirect(a, r, path);
	case 401:
	case 403:
		return WIRE_DENIED;
	case 404:
	case 405:
	case 421:
		return WIRE_REFUSED;
	default:
		return WIRE_UNCLEAR;
	}
}

/* The member with a path such as "rows.0.value", or NULL. */
static json_t *find_member(json_t *json, const char *path)
{
	char *names = xstrdup(path), *rest = names;

	while (rest) {
		const char *name = strsep(&rest, ".");
		const bool is_index = json_is_array(json) && isdigit((unsigned char)*name);

		json = is_index ? json_array_get(json, strtoul(name, NULL, 10)) : json_object_get(json, name);
	}
	free(names);
	return json;
}

/* A text need not be in quotes. NULL: the body is no value, or may be only the start of one. */
static json_t *parse_body(const struct attempt *a, const struct http_response *r)
{
	json_t *json =
		json_loadb(r->body.data, r->body.len, JSON_DECODE_ANY | (wire_has_texts(a) ? JSON_ALLOW_NUL : 0), NULL);

	if (json || !wire_has_texts(a) || a->spec->http_value)
		return json;
	json = value_of_output(r->body.data, r->body.len);
	if (!r->ends_by_close || !kv_value_may_be_cut(json))
		return json;
	json_decref(json);
	return NULL;
}

/* Without a length, a crash after the headers would look like an empty register. */
static enum wire_step after_read(struct attempt *a, const struct http_response *r)
{
	const bool is_blank = strspn(r->body.data, " \t\r\n") == r->body.len;
	json_t *json = parse_body(a, r);
	json_t *value = a->spec->http_value ? find_member(json, a->spec->http_value) : json;

	if (!json && r->ends_by_close)
		return wire_end(a, WIRE_UNCLEAR, "the body may be cut, and has no Content-Length: %s", r->body.data);
	if (is_blank || (json_is_string(value) && !json_string_length(value)))
		a->value = json_null();
	else
		a->value = json ? json_incref(value) : json_false();
	if (json_is_object(value) || json_is_array(value))
		wire_end(a, WIRE_DONE, "JSON, of which -http-value must select a member: %s", r->body.data);
	json_decref(json);
	return WIRE_DONE;
}

static bool has_error_text(const struct attempt *a, const char *body)
{
	const char *part = a->spec->http_error;

	return part && (wire_has_texts(a) ? kv_is_outside_values(part, body) : strstr(body, part) != NULL);
}

static enum wire_step after_response(struct attempt *a, const char *path)
{
	const bool reads = request_is(a->request, "read");
	struct http_response r = http_response(a);
	enum wire_step step = WIRE_DONE;

	if (r.status != 200 && r.status != 201 && r.status != 204)
		step = (reads || request_is(a->request, "delete")) && r.status == 404 ? WIRE_DONE
										      : after_failure(a, &r, path);
	else if (has_error_text(a, r.body.data))
		step = WIRE_UNCLEAR;
	else if (reads)
		step = after_read(a, &r);
	buf_clear(&r.body);
	return step;
}

/* ---- requests ---- */

static enum wire_step login(struct attempt *a)
{
	char *pair = xasprintf("%s:%s", a->url->user, a->url->password);

	if (*a->url->user || *a->url->password) {
		buf_adds(a->credentials, "Basic ");
		base64_add(a->credentials, pair, strlen(pair));
	}
	free(pair);
	return WIRE_DONE;
}

static enum wire_step perform(struct attempt *a)
{
	struct filled_template t = fill_template(a);
	enum wire_step step = WIRE_SEND;

	if (a->sent)
		step = after_response(a, t.path.data);
	else
		http_request(a, t.method.data, t.path.data, t.body.data);
	buf_clear(&t.method);
	buf_clear(&t.path);
	buf_clear(&t.body);
	return step;
}

const struct wire_protocol wire_http = {
	.scheme = "http",
	.port = 80,
	.workloads = (const struct workload_kind *const[]){&kind_register, &kind_kv, NULL},
	.check = check,
	.frame = wire_frame,
	.login = login,
	.perform = perform,
};

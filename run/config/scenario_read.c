#include "run/config/scenario_read.h"

#include "base/buf.h"
#include "base/mem.h"
#include "checker/history/scan.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void json_enter_key(struct parser *p, const char *key)
{
	ENSURE(p->depth < DEPTH_MAX);
	p->way[p->depth++] = (struct step){.key = key};
}

void json_enter_index(struct parser *p, size_t i)
{
	ENSURE(p->depth < DEPTH_MAX);
	p->way[p->depth++] = (struct step){.index = i};
}

void json_leave(struct parser *p)
{
	p->depth--;
}

/* ---- where it is ---- */

/* Moves s to the member or element; false when it is not there. */
static bool descend(struct scan *s, const struct step *step)
{
	struct buf tmp = {0};
	bool object;

	json_space(s);
	object = s->p < s->end && *s->p == '{';
	if (s->p == s->end || object != (step->key != NULL))
		return false;
	s->p++;
	for (size_t i = 0;; i++) {
		const char *key = NULL;
		size_t n = 0;
		bool found;
		json_space(s);
		if (object && json_text(s, &key, &n, &tmp) < 0)
			break;
		found = object ? strlen(step->key) == n && !memcmp(key, step->key, n) : i == step->index;
		if (object) {
			json_space(s);
			s->p++; /* ':' */
		}
		json_space(s);
		if (found) {
			buf_clear(&tmp);
			return true;
		}
		if (json_skip(s, 0) < 0)
			break;
		json_space(s);
		if (s->p == s->end || *s->p != ',')
			break;
		s->p++;
	}
	buf_clear(&tmp);
	return false;
}

unsigned json_line(const struct parser *p)
{
	struct err ignored = {0};
	struct scan s = {.p = p->text, .end = p->text + p->n, .text = p->text, .name = p->name, .e = &ignored};
	const char *at = p->text;

	for (unsigned i = 0; i < p->depth; i++) {
		if (!descend(&s, &p->way[i]))
			break;
		at = s.p;
	}
	return scan_line(&s, at);
}

int json_fail(struct parser *p, const char *fmt, ...)
{
	struct buf where = {0};
	char what[600];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(what, sizeof what, fmt, ap);
	va_end(ap);
	for (unsigned i = 0; i < p->depth; i++)
		if (p->way[i].key)
			buf_addf(&where, "%s%s", where.len ? "." : "", p->way[i].key);
		else
			buf_addf(&where, "[%zu]", p->way[i].index);
	err_set(p->e, 0, "%s:%u: %s%s%s", p->name, json_line(p), where.data ? where.data : "", where.len ? ": " : "", what);
	buf_clear(&where);
	return -1;
}

static const char *type_name(const json_t *j)
{
	switch (json_typeof(j)) {
	case JSON_OBJECT:
		return "an object";
	case JSON_ARRAY:
		return "an array";
	case JSON_STRING:
		return "a string";
	case JSON_INTEGER:
	case JSON_REAL:
		return "a number";
	case JSON_TRUE:
	case JSON_FALSE:
		return "true or false";
	case JSON_NULL:
		return "null";
	}
	return "?";
}

int json_fail_example(struct parser *p, const char *what)
{
	for (unsigned i = p->depth; i--;) {
		const struct field *f = p->way[i].field;
		if (f && i + 1 == p->depth)
			return json_fail(p, "%s; for example %s", what, f->example);
		if (f)
			return json_fail(p, "%s; for example \"%s\": %s", what, f->name, f->example);
	}
	return json_fail(p, "%s; simrun init writes an example", what);
}

int json_wrong_type(struct parser *p, const json_t *j, const char *expected)
{
	char what[200];

	snprintf(what, sizeof what, "expected %s, found %s", expected, type_name(j));
	return json_fail_example(p, what);
}

/* ---- values ---- */

int json_take_text(struct parser *p, const json_t *j, char **out)
{
	const char *s = json_string_value(j);

	if (!s)
		return json_wrong_type(p, j, "a string");
	if (!*s || strlen(s) != json_string_length(j))
		return json_fail(p, "the string must not be empty or contain NUL");
	free(*out);
	*out = xstrdup(s);
	return 0;
}

int json_take_bool(struct parser *p, const json_t *j, bool *out)
{
	if (!json_is_boolean(j))
		return json_wrong_type(p, j, "true or false");
	*out = json_is_true(j);
	return 0;
}

int json_take_count(struct parser *p, const json_t *j, int64_t *out)
{
	if (!json_is_integer(j))
		return json_wrong_type(p, j, "a whole number");
	if (json_integer_value(j) < 1)
		return json_fail(p, "must be greater than zero");
	*out = json_integer_value(j);
	return 0;
}

int json_take_delay(struct parser *p, const json_t *j, int64_t *out)
{
	const char *text = json_is_integer(j) && !json_integer_value(j) ? "0" : json_string_value(j);
	struct err why = {0};

	if (!text)
		return json_wrong_type(p, j, "a duration");
	return duration_parse_or_zero(text, out, &why) < 0 ? json_fail(p, "%s", why.msg) : 0;
}

int json_take_duration(struct parser *p, const json_t *j, int64_t *out)
{
	if (json_take_delay(p, j, out) < 0)
		return -1;
	return *out ? 0 : json_fail_example(p, "must be greater than zero");
}

int json_take_strings(struct parser *p, const json_t *j, struct strvec *out)
{
	size_t i;
	json_t *v;

	if (!json_is_array(j))
		return json_wrong_type(p, j, "an array of strings");
	json_array_foreach((json_t *)(uintptr_t)j, i, v) {
		json_enter_index(p, i);
		if (!json_is_string(v) || strlen(json_string_value(v)) != json_string_length(v))
			return json_wrong_type(p, v, "a string");
		strvec_add(out, json_string_value(v));
		json_leave(p);
	}
	return 0;
}

/* ---- members of objects, by table ---- */

static int unknown_member(struct parser *p, const struct schema *s)
{
	struct buf all = {0};
	int rc;

	for (; s; s = s->shared)
		for (const struct field *f = s->fields; f->name; f++)
			buf_addf(&all, "%s%s", all.len ? ", " : "", f->name);
	rc = json_fail(p, "unknown member; expected one of %s", all.data);
	buf_clear(&all);
	return rc;
}

static const struct field *find_member(const struct schema *s, const char *key)
{
	for (; s; s = s->shared)
		for (const struct field *f = s->fields; f->name; f++)
			if (!strcmp(f->name, key) || (f->also && !strcmp(f->also, key)))
				return f;
	return NULL;
}

int json_take_object(struct parser *p, const json_t *j, const struct schema *s, void *to)
{
	const char *key;
	json_t *v;

	if (!json_is_object(j))
		return json_wrong_type(p, j, "an object");
	json_object_foreach((json_t *)(uintptr_t)j, key, v) {
		const struct field *f = find_member(s, key);
		json_enter_key(p, key);
		if (!f)
			return unknown_member(p, s);
		p->way[p->depth - 1].field = f;
		if (strcmp(f->name, key) && json_object_get(j, f->name))
			return json_fail(p, "already set by \"%s\"", f->name);
		if (f->take(p, v, to) < 0)
			return -1;
		json_leave(p);
	}
	return 0;
}

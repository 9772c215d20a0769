#include "symptom/failure.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/prefix.h"
#include "run/result.h"
#include "run/result/trace/lines.h"
#include "symptom/former.h"
#include "symptom/printed.h"
#include "symptom/symptom.h"

#include <ctype.h>
#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* ---- the time ---- */

static int64_t time_of(const json_t *symptom, int64_t violation_ns, int64_t end_ns)
{
	const int64_t died_ns = json_count_at(symptom, "ended_ns");
	const bool is_of_history = !symptom || !strcmp(json_text_at(symptom, "source"), "checker");

	return died_ns ? died_ns : is_of_history && violation_ns ? violation_ns : end_ns;
}

int64_t failure_time(const struct run_result *res)
{
	json_t *symptoms = verdict_status(res->cls) == STATUS_FAIL ? symptoms_parse(&res->symptoms) : NULL;
	const int64_t at_ns = time_of(json_array_get(symptoms, 0), res->violation.at_ns, res->virtual_ns);

	json_decref(symptoms);
	return at_ns;
}

int64_t failure_time_in_json(const json_t *result)
{
	return time_of(json_array_get(json_object_get(result, "symptoms"), 0),
		       json_count_at(json_object_get(result, "violation"), "at_ns"),
		       json_count_at(result, "virtual_ns"));
}

/* ---- the failures of a run ---- */

enum verdict_class verdict_class_named(const char *name)
{
	for (enum verdict_class cls = 0; cls < VERDICT_CLASSES; cls++)
		if (!strcmp(name, verdict_class_name(cls)))
			return cls;
	return CLASS_PASS;
}

/* Its message, in which N stands for numbers, as they change from seed to seed. */
static char *verdict_template(const struct run_result *r)
{
	struct buf b = {0};

	if (*r->group)
		return xstrdup(r->group);
	for (const char *s = result_message_past_node(r); *s && *s != '\n';) {
		const bool hex = s[0] == '0' && s[1] == 'x';

		if (!isdigit((unsigned char)*s)) {
			buf_addc(&b, *s++);
			continue;
		}
		buf_addc(&b, 'N');
		s += hex ? 2 : 0;
		while (hex ? isxdigit((unsigned char)*s) : isdigit((unsigned char)*s))
			s++;
	}
	buf_addc(&b, 0);
	return b.data;
}

static char *template_of(const char *line)
{
	struct buf b = {0};

	symptom_add_template(&b, line);
	buf_addc(&b, 0);
	return b.data;
}

bool failure_says_more(const struct failure *f)
{
	const char *source = json_text_at(f->symptom, "source");

	if (!strcmp(source, "last_line"))
		return !(f->last_line && *f->last_line) && f->cls != CLASS_OUTPUT;
	return *source && strcmp(source, "property") != 0 && strcmp(source, "verdict") != 0;
}

static struct failure new_failure(const struct run_result *r, json_t *symptom)
{
	const char *text = json_text_at(symptom, "text");
	struct failure f = {.cls = r->cls,
			    .node = xstrdup(symptom ? json_text_at(symptom, "node") : r->node),
			    .symptom = json_incref(symptom),
			    .at_ns = time_of(symptom, r->violation.at_ns, r->virtual_ns),
			    .verdict_node = xstrdup(r->node),
			    .verdict = verdict_template(r),
			    .last_line = template_of(r->last_line)};

	if (!failure_says_more(&f))
		f.text = xasprintf("%s%s%s", r->message, *r->last_line ? ": " : "", r->last_line);
	else
		f.text = r->cls == CLASS_LINEARIZABILITY ? xasprintf("%s: %s", text, r->message) : xstrdup(text);
	return f;
}

/* Only a failure has symptoms. A search may have changed the class of a result since the run. */
struct failures failures_of(const struct run_result *res)
{
	json_t *symptoms = verdict_status(res->cls) == STATUS_FAIL ? symptoms_parse(&res->symptoms) : NULL;
	struct failures list = {.n = MAX(json_array_size(symptoms), 1)};

	list.v = xnewn(struct failure, list.n);
	for (size_t i = 0; i < list.n; i++)
		list.v[i] = new_failure(res, json_array_get(symptoms, i));
	json_decref(symptoms);
	return list;
}

void failures_clear(struct failures *list)
{
	for (size_t i = 0; i < list->n; i++)
		failure_clear(&list->v[i]);
	free(list->v);
	*list = (struct failures){0};
}

struct failure failure_of(const struct run_result *res, const char *key)
{
	struct failures all = failures_of(res);
	struct failure f = {0};
	size_t i = 0;

	while (key && i < all.n && !symptom_has_stored_key(all.v[i].symptom, key))
		i++;
	failure_assign(&f, &all.v[i < all.n ? i : 0]);
	failures_clear(&all);
	return f;
}

void failure_assign(struct failure *to, const struct failure *from)
{
	struct failure copy = *from;
	char **texts[] = {&copy.node, &copy.text, &copy.verdict_node, &copy.verdict, &copy.last_line};

	for (size_t i = 0; i < ARRAY_LEN(texts); i++)
		*texts[i] = *texts[i] ? xstrdup(*texts[i]) : NULL;
	json_incref(copy.symptom);
	failure_clear(to);
	*to = copy;
}

void failure_clear(struct failure *f)
{
	free(f->node);
	free(f->text);
	free(f->verdict_node);
	free(f->verdict);
	free(f->last_line);
	json_decref(f->symptom);
	*f = (struct failure){0};
}

const char *failure_key(const struct failure *f)
{
	return json_text_at(f->symptom, "key");
}

bool failure_is_of_lease(const struct failure *f)
{
	return !strcmp(failure_key(f), "checker: model leased-lock") ||
	       strstr(failure_key(f), WORKLOAD_STUCK_LOCK_GROUP);
}

bool failure_is_of_model(const struct failure *f)
{
	return text_after(failure_key(f), "checker: model ") != nullptr;
}

bool failure_is_undone_read(const struct failure *f)
{
	return !strcmp(failure_key(f), "checker: " UNDONE_READ_KEY);
}

/* ---- sameness ---- */

bool failure_names_its_cause(const struct failure *f)
{
	return failure_is_undone_read(f) || f->cls == CLASS_LEAK || f->cls == CLASS_SPIN;
}

static bool is_from_checker(const struct failure *f)
{
	return !strcmp(json_text_at(f->symptom, "source"), "checker");
}

bool failure_can_accompany(const struct failure *a, const struct failure *b)
{
	if (failure_names_its_cause(a) || failure_names_its_cause(b))
		return false;
	return is_from_checker(a) != is_from_checker(b) ||
	       (*json_text_at(a->symptom, "test") && *json_text_at(b->symptom, "test"));
}

/* Scripts report many causes with one exit status, so their last line tells failures apart. */
static bool same_verdict(const struct failure *a, const struct failure *b)
{
	if (!a->text || !b->text || strcmp(verdict_class_name(a->cls), verdict_class_name(b->cls)) != 0)
		return false;
	if (!a->verdict || !b->verdict)
		return !strcmp(a->text, b->text);
	return !strcmp(a->verdict_node, b->verdict_node) && !strcmp(a->verdict, b->verdict) &&
	       (!a->last_line || !strcmp(a->last_line, b->last_line));
}

/* What a key would keep of the text. The caller frees it. */
static char *as_in_key(const char *text, size_t n)
{
	struct symptom s = {.line = 1};
	const char *words;
	json_t *symptom;
	char *copy;

	symptom_copy(s.message, MIN(n + 1, sizeof s.message), text);
	symptom = symptom_json(&s, NULL);
	words = strchr(json_text_at(symptom, "key"), ' ');
	copy = xstrdup(words ? words + 1 : "");
	json_decref(symptom);
	return copy;
}

/* MESSAGE of the text "NODE: MESSAGE (FILE:LINE)", as a key would have it. */
static char *message_of_fail(const struct failure *f)
{
	const char *colon = text_after(f->text, f->node) ? strstr(f->text, ": ") : NULL;
	const char *message = colon ? colon + 2 : f->text, *location = strrchr(message, '(');

	return as_in_key(message, location ? (size_t)(location - message) : strlen(message));
}

/* The key of an SDK's fail() is its PATH:LINE. The file's name must stay, and either the line or the message. */
static bool is_moved_fail(const struct failure *stored, const struct failure *later)
{
	static const char location[] = "^property: (.*/)?([^/]+):([0-9]+)$";
	struct captures then, now;
	char *x, *y;
	bool same;

	if (stored->cls != CLASS_ASSERT || later->cls != CLASS_ASSERT ||
	    !text_matches(failure_key(stored), location, &then) || !text_matches(failure_key(later), location, &now) ||
	    strcmp(then.group[2], now.group[2]) != 0)
		return false;
	x = message_of_fail(stored);
	y = message_of_fail(later);
	same = !strcmp(then.group[3], now.group[3]) || !strcmp(x, y);
	free(x);
	free(y);
	return same;
}

/* Whether the keys differ only where `key` has a path in the working directory. N stands for a temporary directory. */
static bool is_of_other_checkout(const char *stored, const char *key)
{
	char *cwd = getcwd(NULL, 0), *dir = cwd ? as_in_key(cwd, strlen(cwd)) : NULL;
	struct buf glob = {0};
	bool same;

	buf_adds(&glob, "");
	for (const char *at = key; *at; at++) {
		const bool begins_path = dir && at > key && strchr(" '\"(=", at[-1]);
		/* The key of a silent failure has the node's script as it is. */
		const char *rest = begins_path ? text_after(at, text_after(at, cwd) ? cwd : dir) : NULL;

		if (rest && *rest == '/') {
			buf_adds(&glob, "[/N]*");
			at = rest;
		}
		buf_addf(&glob, "%s%c", ispunct((unsigned char)*at) ? "\\" : "", *at);
	}
	same = !fnmatch(glob.data, stored, 0);
	buf_clear(&glob);
	free(dir);
	free(cwd);
	return same;
}

const char *failure_location(const struct failure *f)
{
	return json_text_at(f->symptom, json_object_get(f->symptom, "location") ? "location" : "heading_location");
}

bool failure_same_symptom(const struct failure *earlier, const struct failure *later)
{
	ENSURE(!later->stored);
	if (!earlier->symptom || !later->symptom)
		return same_verdict(earlier, later);
	if (earlier->stored)
		return symptom_has_stored_key(later->symptom, failure_key(earlier)) || is_moved_fail(earlier, later) ||
		       is_of_other_checkout(failure_key(earlier), failure_key(later));
	return !strcmp(failure_key(earlier), failure_key(later)) &&
	       (!*failure_location(earlier) || !strcmp(failure_location(earlier), failure_location(later)));
}

bool failure_has_last_line_of(const struct failure *stored, const struct failure *later)
{
	const char *source = json_text_at(later->symptom, "source"), *key = failure_key(stored);
	const json_t *lines = json_object_get(later->symptom, "lines");
	bool has = false;

	if (!text_after(source, "last_") || !text_after(key, source) || strcmp(stored->verdict, later->verdict) != 0)
		return false;
	for (size_t i = 0; i < json_array_size(lines); i++) {
		const json_t *line = json_array_get(lines, i);
		char *words = as_in_key(json_string_value(line), json_string_length(line));
		char *end = xasprintf(": %s", words);

		has |= *words && strlen(end) < strlen(key) && !strcmp(key + strlen(key) - strlen(end), end);
		free(end);
		free(words);
	}
	return has;
}

/* The first word of a message is often the type of an exception. */
static bool fails_at_same_line(const struct failure *stored, const struct failure *later)
{
	json_t *then = symptom_assertion(stored->symptom), *now = symptom_assertion(later->symptom);
	const char *before = json_text_at(then, "message"), *message = json_text_at(now, "message");
	const char *location = json_text_at(now, "location");
	const bool same = !strcmp(failure_key(stored), failure_key(later)) && *location &&
			  !strcmp(location, json_text_at(then, "location")) && !*before == !*message &&
			  !strncmp(before, message, strcspn(message, " 0123456789\"'"));

	json_decref(then);
	json_decref(now);
	return same;
}

/* Edits move an assertion, and runs change the values in its message. One of the two must stay. */
bool failure_same_assertion(const struct failure *earlier, const struct failure *later)
{
	const char *text = json_text_at(earlier->symptom, "text");

	if (earlier->stored)
		return !*text || !later->symptom || fails_at_same_line(earlier, later) ||
		       symptom_same_template(text, json_text_at(later->symptom, "text"));
	return *failure_location(earlier) ? !strcmp(failure_location(earlier), failure_location(later))
					  : !strcmp(earlier->text, later->text);
}

bool failure_shown_by(const struct failure *f, const struct run_result *res)
{
	struct failures all = failures_of(res);
	bool shown = false;

	for (size_t i = 0; i < all.n; i++)
		shown |= failure_same_symptom(f, &all.v[i]);
	failures_clear(&all);
	return shown;
}

bool failure_is_of_system(const struct failure *f)
{
	return (*f->node && strcmp(f->node, "driver") != 0) || !strcmp(json_text_at(f->symptom, "source"), "checker") ||
	       !strcmp(json_text_at(f->symptom, "format"), "sanitizer");
}

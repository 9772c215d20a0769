/* Recognises a stored assertion after an edit has moved it into another test or function. */
#include "symptom/failure.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "symptom/printed.h"
#include "symptom/symptom.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

/* Between a test's name and that of its group. Some runners have only a blank there. */
#define SEPARATORS "/:.#>"

/* ---- names ---- */

/* Each part of the name in lower case, without "test" and punctuation, and followed by a slash. */
static char *parts_of(const char *name)
{
	struct buf parts = {0};

	buf_adds(&parts, "");
	while (*name) {
		const char *end = name + strcspn(name, SEPARATORS " [(");

		for (name += strncasecmp(name, "test", strlen("test")) ? 0 : strlen("test"); name < end; name++)
			if (isalnum((unsigned char)*name))
				buf_addc(&parts, (char)tolower((unsigned char)*name));
		buf_addc(&parts, '/');
		name += *name != 0;
	}
	return parts.data;
}

/* Whether `parts` begins with whole parts that spell the same as all those of `wanted`. */
static bool spells(const char *parts, const char *wanted)
{
	bool any = false;

	for (; *(wanted += strspn(wanted, "/")); any = true) {
		parts += strspn(parts, "/");
		if (*parts++ != *wanted++)
			return false;
	}
	return any && *parts == '/';
}

/* Whether `whole` has this name of a test without its groups and parameters, as Pay/charge_once has TestChargeOnce. */
static bool is_named_in(const char *name, const char *whole)
{
	const char *start = name, *end = name + strcspn(name, "[(");
	char *own, *wanted, *parts = parts_of(whole);
	bool is_named = false;

	for (const char *at = name; at + 1 < end; at++)
		if (strchr(SEPARATORS, *at))
			start = at + 1;
	own = xstrndup(start, (size_t)(end - start));
	wanted = parts_of(own);
	for (const char *at = parts; *at; at = strchr(at, '/') + 1)
		is_named |= spells(at, wanted);
	free(own);
	free(wanted);
	free(parts);
	return is_named;
}

/* ---- assertions ---- */

/*
 * Many tests have the message "AssertionError", or "assert 1 == 2" with other values. So unless one name has the other
 * in it, the message must have three words, and keep its values.
 */
static bool is_regrouped_test(const char *test, const json_t *stored, const json_t *symptom)
{
	const char *other = json_text_at(symptom, "test");
	json_t *then = symptom_assertion(stored), *now = symptom_assertion(symptom);
	const char *message = json_text_at(then, "message"), *location = json_text_at(then, "location");
	bool same;

	if (is_named_in(test, other) || is_named_in(other, test))
		same = !*message || symptom_same_template(message, json_text_at(now, "message")) ||
		       (*location && !strcmp(location, json_text_at(now, "location")));
	else
		same = strchr(message, ' ') != strrchr(message, ' ') && !strcmp(message, json_text_at(now, "message"));
	json_decref(then);
	json_decref(now);
	return same;
}

/* Without a test runner, the key of an assertion ends with its function. A bare AssertionError does not count. */
static bool is_in_other_function(const char *stored, const char *key)
{
	static const char assertion[] = "^(crash: .*[Aa]ssert[^ ]* .+) in [^ ]+$";
	struct captures then, now;

	return text_matches(stored, assertion, &then) && text_matches(key, assertion, &now) &&
	       !strcmp(then.group[1], now.group[1]);
}

bool failure_is_regrouped(const struct failure *stored, const struct failure *later)
{
	const char *test = symptom_test_of_key(failure_key(stored));

	if (test && *json_text_at(later->symptom, "test"))
		return is_regrouped_test(test, stored->symptom, later->symptom);
	return is_in_other_function(failure_key(stored), failure_key(later));
}

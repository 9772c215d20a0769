#include "run/result/junit_report.h"

#include "base/array.h"
#include "base/map.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "run/config/fault_value.h"
#include "run/observed.h"

#include <errno.h>
#include <expat.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

struct parser {
	struct reported_tests *out;
	char *suite; /* the file or name of the last suite; NULL before the first */
	bool has_element;
	bool in_test;    /* the last of `out` */
	bool in_failure; /* or in the output that stands for its text */
	struct buf text; /* of that failure */
};

static bool is_one_of(const char *name, const char *words)
{
	return word_index(words, name, strlen(name)) >= 0;
}

static const char *attribute(const char **attributes, const char *name, const char *absent)
{
	for (; *attributes; attributes += 2)
		if (!strcmp(*attributes, name))
			return attributes[1];
	return absent;
}

static void replace(char **text, const char *value)
{
	free(*text);
	*text = xstrdup(value + strspn(value, " \t\r\n"));
}

static void begin_element(void *ctx, const char *element, const char **attributes)
{
	struct parser *p = ctx;
	struct reported_test *test = p->in_test ? &p->out->v[p->out->n - 1] : NULL;

	p->has_element = true;
	if (is_one_of(element, "testsuite|testsuites")) {
		replace(&p->suite, attribute(attributes, "file", attribute(attributes, "name", "")));
	} else if (p->suite && is_one_of(element, "testcase")) {
		const bool ran = !is_one_of(attribute(attributes, "status", ""), "notrun|disabled");

		ARRAY_APPEND(p->out->v, p->out->n,
			     (struct reported_test){xstrdup(attribute(attributes, "classname", "")),
						    xstrdup(attribute(attributes, "name", "")),
						    xstrdup(attribute(attributes, "file", p->suite)), xstrdup(""),
						    ran ? REPORTED_PASSED : REPORTED_SKIPPED, .details = xstrdup(""),
						    .document = p->out->documents,
						    .of_pytest = !strcmp(p->suite, "pytest")});
		p->in_test = true;
	} else if (!test || test->state == REPORTED_FAILED) {
		p->in_failure |= test && !*test->details && is_one_of(element, "stackTrace|system-out");
	} else if (is_one_of(element, "failure|error|flakyFailure|flakyError|rerunFailure|rerunError")) {
		test->state = REPORTED_FAILED;
		test->retried = is_one_of(element, "flakyFailure|flakyError");
		replace(&test->message, attribute(attributes, "message", ""));
		p->in_failure = true;
	} else if (is_one_of(element, "skipped")) {
		test->state = REPORTED_SKIPPED;
	}
}

static void take_text(void *ctx, const char *text, int len)
{
	struct parser *p = ctx;

	if (p->in_failure)
		buf_addf(&p->text, "%.*s", len, text);
}

static void end_element(void *ctx, const char *element)
{
	struct parser *p = ctx;
	struct reported_test *test = p->text.len ? &p->out->v[p->out->n - 1] : NULL;

	if (test)
		replace(&test->details, p->text.data);
	if (test && !*test->message && !is_one_of(element, "system-out"))
		replace(&test->message, p->text.data);
	buf_reset(&p->text);
	p->in_failure = false;
	p->in_test &= !is_one_of(element, "testcase");
}

static unsigned long current_line(XML_Parser xml)
{
#if XML_MAJOR_VERSION * 100 + XML_MINOR_VERSION >= 209
	return XML_GetCurrentLineNumber64(xml);
#else
	return XML_GetCurrentLineNumber(xml);
#endif
}

/* Expat loads no external entity unless it gets a handler for that, and it limits the expansion of internal ones. */
int junit_report_parse(struct reported_tests *out, const char *text, size_t len, struct err *e)
{
	XML_Parser xml = XML_ParserCreate(NULL);
	struct parser p = {.out = out};
	int rc = 0;

	ENSURE(xml);
	XML_SetUserData(xml, &p);
	XML_SetElementHandler(xml, begin_element, end_element);
	XML_SetCharacterDataHandler(xml, take_text);
	if (XML_Parse(xml, text, (int)MIN(len, (size_t)INT_MAX), true) != XML_STATUS_OK)
		rc = err_set(e, 0, "line %lu: %s; expected JUnit XML", current_line(xml),
			     XML_ErrorString(XML_GetErrorCode(xml)));
	else if (!p.suite)
		rc = err_set(e, 0, "it has no <testsuite>; expected JUnit XML");
	out->documents += p.suite != NULL;
	out->last_was_other_xml = p.has_element && !p.suite;
	XML_ParserFree(xml);
	free(p.suite);
	buf_clear(&p.text);
	return rc;
}

int junit_report_read(struct reported_tests *out, const char *path, struct err *e)
{
	struct buf text = {0};
	int rc = 0;

	out->last_was_other_xml = false;
	if (whole_file_read(AT_FDCWD, path, &text, INT_MAX) < 0)
		rc = err_set(e, errno, "cannot read '%s'", path);
	else if (junit_report_parse(out, text.data, text.len, e) < 0)
		rc = err_wrap(e, "%s", path);
	buf_clear(&text);
	return rc;
}

void reported_tests_clear(struct reported_tests *r)
{
	for (size_t i = 0; i < r->n; i++) {
		free(r->v[i].classname);
		free(r->v[i].name);
		free(r->v[i].file);
		free(r->v[i].message);
		free(r->v[i].details);
	}
	free(r->v);
	*r = (struct reported_tests){0};
}

char *reported_test_id(const struct reported_test *test)
{
	return xasprintf("%s%s%s", test->classname, *test->classname ? "." : "", test->name);
}

static uint64_t key_of(const struct reported_test *test)
{
	return mix_text(mix_text(mix_text(0, test->file) + 1, test->classname) + 1, test->name);
}

/* The order does not count, because each try may have a file of its own. */
void reported_tests_find_retries(struct reported_tests *r)
{
	struct map passed = {0};

	for (size_t i = 0; i < r->n; i++) {
		struct reported_test *test = &r->v[i];

		if (test->state != REPORTED_PASSED)
			continue;
		map_put(&passed, key_of(test), test);
		/* pytest-rerunfailures writes an element without a result for each try that has failed. */
		if (test->of_pytest && i + 1 < r->n && test[1].document == test->document &&
		    key_of(test + 1) == key_of(test))
			test->state = REPORTED_FAILED;
	}
	for (size_t i = 0; i < r->n; i++)
		r->v[i].retried |= r->v[i].state == REPORTED_FAILED && map_get(&passed, key_of(&r->v[i]));
	map_clear(&passed);
}

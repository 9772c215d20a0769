#include "search/flaky/results/junit_xml.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/whole_file.h"
#include "search/flaky/runners/runner.h"

#include <ctype.h>
#include <errno.h>
#include <expat.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

/* ---- reading ---- */

struct parser {
	struct reported_tests *out;
	char *suite;     /* the file or name of the last suite; NULL before the first */
	bool in_test;    /* the last of `out` */
	bool in_failure; /* that has no message */
	struct buf text; /* of that failure */
};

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

	if (word_in(element, "testsuite testsuites")) {
		replace(&p->suite, attribute(attributes, "file", attribute(attributes, "name", "")));
	} else if (p->suite && word_in(element, "testcase")) {
		const bool ran = !word_in(attribute(attributes, "status", NULL), "notrun disabled");

		ARRAY_APPEND(p->out->v, p->out->n,
			     (struct reported_test){xstrdup(attribute(attributes, "classname", "")),
						    xstrdup(attribute(attributes, "name", "")),
						    xstrdup(attribute(attributes, "file", p->suite)), xstrdup(""),
						    ran ? STATE_PASSED : STATE_SKIPPED});
		p->in_test = true;
	} else if (!test || test->state == STATE_FAILED) {
		return;
	} else if (word_in(element, "failure error flakyFailure flakyError rerunFailure rerunError")) {
		test->state = STATE_FAILED;
		replace(&test->message, attribute(attributes, "message", ""));
		p->in_failure = !*test->message;
	} else if (word_in(element, "skipped")) {
		test->state = STATE_SKIPPED;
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

	if (p->text.len)
		replace(&p->out->v[p->out->n - 1].message, p->text.data);
	buf_reset(&p->text);
	p->in_failure = false;
	p->in_test &= !word_in(element, "testcase");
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
int junit_xml_parse(struct reported_tests *out, const char *text, size_t len, struct err *e)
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
	XML_ParserFree(xml);
	free(p.suite);
	buf_clear(&p.text);
	return rc;
}

int junit_xml_read(struct reported_tests *out, const char *path, struct err *e)
{
	struct buf text = {0};
	int rc = 0;

	if (whole_file_read(AT_FDCWD, path, &text, INT_MAX) < 0)
		rc = err_set(e, errno, "cannot read '%s'", path);
	else if (junit_xml_parse(out, text.data, text.len, e) < 0)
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
	}
	free(r->v);
	*r = (struct reported_tests){0};
}

/* ---- names ---- */

static bool is_letter(char c)
{
	return isalnum((unsigned char)c) || c == '_' || c & 0x80;
}

/* Steps back over the word before *end, and returns its length. Python's modules are files without ".py". */
static size_t previous_word(const char *text, size_t *end)
{
	size_t n;

	do {
		while (*end && !is_letter(text[*end - 1]))
			--*end;
		for (n = 0; *end && is_letter(text[*end - 1]); n++)
			--*end;
	} while (n == 2 && *end && starts_with(text + *end - 1, ".py"));
	return n;
}

/* Counts the last words that the texts have in common, and shortens both by them. */
static int common_words(const char *a, size_t *a_len, const char *b, size_t *b_len)
{
	for (int count = 0;; count++) {
		size_t i = *a_len, k = *b_len;
		const size_t n = previous_word(a, &i);

		if (!n || previous_word(b, &k) != n || memcmp(a + i, b + k, n) != 0)
			return count;
		*a_len = i;
		*b_len = k;
	}
}

/*
 * Reporters punctuate names in their own ways, so words are compared. The listed name must end with `len` bytes of the
 * reported one. What precedes that must end as the class or the file does. Returns 0 if the names do not fit.
 */
static int fit(const struct listed_test *test, const struct reported_test *reported, size_t len)
{
	const char *name = test->name;
	size_t rest = strlen(name), in_class = strlen(reported->classname), in_file = strlen(reported->file);
	const bool exact = rest >= len && !memcmp(name + rest - len, reported->name, len);
	int context;

	if (!common_words(name, &rest, reported->name, &len) || previous_word(reported->name, &len))
		return 0;
	context = common_words(name, &rest, reported->classname, &in_class);
	context += common_words(name, &rest, reported->file, &in_file);
	if (!previous_word(name, &rest))
		return 4 * context + 2 * exact + 2;
	/* JavaScript's reporters may leave out the file. */
	return context || !strchr(reported->classname, '.') || strchr(reported->classname, ' ')
		       ? 4 * context + 2 * exact + 1
		       : 0;
}

/* A subtest's name is that of its test, and then a path or parameters. */
const struct listed_test *junit_xml_match(const struct listing *l, const struct reported_test *reported)
{
	if (l->runner == &any_runner)
		return l->v[0];
	for (size_t len = strlen(reported->name); len; len--) {
		const struct listed_test *best = NULL;
		int best_fit = 0;

		for (size_t i = 0; strchr("/[({", reported->name[len]) && i < l->n; i++) {
			const int score = fit(l->v[i], reported, len);

			if (score >= best_fit)
				best = score > best_fit ? l->v[i] : NULL;
			best_fit = MAX(best_fit, score);
		}
		if (best_fit)
			return best;
	}
	return NULL;
}

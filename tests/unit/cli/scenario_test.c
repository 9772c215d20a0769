/* The schema of simrun.json: what it tells people is what it takes. */
#include "run/config/scenario_read.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

/* The file that has the text at its '@'. */
static int parse_at(const char *file, const char *text, struct err *e)
{
	const char *at = strchr(file, '@');
	struct scenario sc;
	char whole[2000];
	int n = snprintf(whole, sizeof whole, "%.*s%s%s", (int)(at - file), file, text, at + 1);
	int rc = scenario_parse(&sc, "f", whole, (size_t)n, e);

	scenario_clear(&sc);
	return rc;
}

/* Members are taken in order, and before the object is judged as a whole: an error about the one behind says that f was right. */
static void try_field(const char *file, const struct field *f)
{
	struct err right = {0}, wrong = {0};
	char text[1000];

	snprintf(text, sizeof text, "{\"%s\": %s, \"behind\": 1}", f->name, f->example);
	assert_int_equal(parse_at(file, text, &right), -1);
	if (!strstr(right.msg, "behind: unknown member") || !strstr(strstr(right.msg, "expected one of"), f->name))
		fail_msg("%s: %s", text, right.msg);
	snprintf(text, sizeof text, "{\"%s\": null, \"behind\": 1}", f->name);
	assert_int_equal(parse_at(file, text, &wrong), -1);
	if (!strstr(wrong.msg, "behind:") && !strstr(wrong.msg, f->example))
		fail_msg("%s: %s", text, wrong.msg);
}

static void try_schema(const char *file, const struct schema *s)
{
	const char *at = strchr(file, '@');
	char inner[1000];

	for (; s; s = s->shared)
		for (const struct field *f = s->fields; f->name; f++) {
			try_field(file, f);
			snprintf(inner, sizeof inner, "%.*s{\"%s\": %s}%s", (int)(at - file), file, f->name,
				 *f->example == '[' ? "[@]" : "@", at + 1);
			try_schema(inner, f->objects);
		}
}

static void every_example_is_taken_and_errors_show_it(void **state)
{
	try_schema("@", &scenario_schema);
}

static void the_example_of_the_manual_is_taken(void **state)
{
	struct err e = {0};
	char *text, *example;
	size_t n;
	FILE *f = open_memstream(&text, &n);

	scenario_manual(f);
	fclose(f);
	example = strstr(text, "\n{");
	*strstr(example, ".Ed") = 0;
	assert_int_equal(parse_at("@", example, &e), 0);
	free(text);
}

static void the_rule_for_all_links_comes_first(void **state)
{
	static const char text[] = "{\"network\": {\"links\": [{\"between\": [\"a\", \"b\"], \"loss\": 1}], \"loss\": 0.5}}";
	struct err e = {0};
	struct scenario sc;

	assert_int_equal(scenario_parse(&sc, "f", text, strlen(text), &e), 0);
	assert_int_equal(sc.nlinks, 3);
	assert_string_equal(sc.link[0].from, "*");
	assert_int_equal(sc.link[0].path.loss, 500000);
	assert_int_equal(sc.link[1].path.loss, 1000000);
	scenario_clear(&sc);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(every_example_is_taken_and_errors_show_it),
		cmocka_unit_test(the_example_of_the_manual_is_taken),
		cmocka_unit_test(the_rule_for_all_links_comes_first),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

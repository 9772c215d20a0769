#include "store/pin/test_origin.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "store/migrate/load.h"
#include "symptom/symptom.h"

#include <stdlib.h>
#include <string.h>

static bool is_list(const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (!json_is_string(json_array_get(list, i)))
			return false;
	return !list || json_is_array(list);
}

int test_origin_parse(struct test_origin *out, json_t *j, struct err *e)
{
	const char *wrong = NULL;
	json_error_t error;

	*out = (struct test_origin){.directory = "."};
	if (json_unpack_ex(j, &error, JSON_STRICT, "{s?o s?o s?s s?s s?s s?s s?o s?o s?o s?b s?b s?b s?i s?b s?b}",
			   "command", &out->command, "variables", &out->variables, "directory", &out->directory, "unit",
			   &out->unit, "test", &out->test, "subtest", &out->subtest, "after", &out->after, "with",
			   &out->with, "not_run", &out->not_run, "isolated", &out->isolated, "hunted", &out->hunted,
			   "only_subtest", &out->only_subtest, "shuffle", &out->shuffle, "serial", &out->serial,
			   "unfiltered", &out->unfiltered) < 0)
		wrong = error.text;
	else if (!is_list(out->variables) || !is_list(out->after) || !is_list(out->with) || !is_list(out->not_run))
		wrong = "expected lists of strings";
	else if (out->unit && !out->test && (out->subtest || out->after || !json_array_size(out->with)))
		wrong = "\"test\" is missing";
	else if (out->only_subtest && !out->subtest)
		wrong = "\"subtest\" is missing";
	else if (out->shuffle < 0)
		wrong = "\"shuffle\" is out of range";
	return wrong ? err_set(e, 0, "invalid \"runner\" (%s); docs/guides/retest.md lists its members", wrong) : 0;
}

bool test_origin_lists(const json_t *list, const char *text)
{
	for (size_t i = 0; i < json_array_size(list); i++)
		if (!strcmp(json_string_value(json_array_get(list, i)) ?: "", text))
			return true;
	return false;
}

static void keep_users_variables(struct run_options *o, const json_t *of_adapter)
{
	struct strvec options = {0};

	for (size_t i = 0; i < o->env_options.n; i++) {
		char *name = xstrndup(o->env_options.v[i], strcspn(o->env_options.v[i], "="));

		if (!test_origin_lists(of_adapter, name))
			strvec_add(&options, o->env_options.v[i]);
		free(name);
	}
	for (size_t i = 0; i < o->env.n; i++) {
		char *name = xstrndup(o->env.v[i], strcspn(o->env.v[i], "="));
		const bool is_inherited = o->cfg.env_all || !strncmp(name, "SIMRUN_", strlen("SIMRUN_"));

		if (strvec_has(&options, name) || env_get(options.v, name) ||
		    (is_inherited && !test_origin_lists(of_adapter, name)))
			env_put(&o->env_added, o->env.v[i]);
		free(name);
	}
	strvec_clear(&o->env_options);
	o->env_options = options;
	o->cfg.env_options = (const char *const *)options.v;
}

/*
 * Sets "test" and "subtest" in `j`, the record of which tests a run executes, to the test that failed in the run
 * directory `dir`. A hunt records only which tests it runs, and not which of them has failed.
 */
static void name_failed_part(json_t *j, const struct test_origin *origin, const char *dir)
{
	json_t *result = stored_load(AT_FDCWD, dir, STORED_RESULT);
	const char *name = json_text_at(json_array_get(json_object_get(result, "symptoms"), 0), "test");
	char *top = xstrndup(name, strcspn(name, "/"));
	const bool is_own = origin->test ? !strcmp(origin->test, top) : test_origin_lists(origin->with, top);

	if (is_own && !origin->test)
		json_object_set_new(j, "test", json_string(top));
	if (origin->unit ? is_own && name[strlen(top)] : *name)
		json_object_set_new(j, "subtest", json_string(name));
	json_decref(result);
	free(top);
}

int test_origin_load(struct run_options *o, const char *dir, struct err *e)
{
	struct test_origin origin;

	if (test_origin_parse(&origin, o->test_origin, e) < 0)
		return err_wrap(e, "%s", dir);
	keep_users_variables(o, origin.variables);
	if (origin.hunted && !origin.subtest)
		name_failed_part(o->test_origin, &origin, dir);
	return 0;
}

void test_origin_add_to_pin(json_t *pin, json_t *origin)
{
	json_t *member = json_copy(origin);

	if (!member)
		return;
	json_object_set(pin, "argv", json_object_get(origin, "command"));
	json_object_del(member, "command");
	json_object_del(member, "variables");
	json_object_set_new(pin, "runner", member);
}

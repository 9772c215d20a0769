#include "run/config/node/compose_origin.h"

#include "base/parse/json_text.h"

#include <string.h>

void scenario_json_drop_programs(json_t *scenario)
{
	json_object_del(scenario, "nodes");
	json_object_del(scenario, "workload");
	json_object_del(scenario, "finally");
}

static json_t *optional_text(const char *text)
{
	return text ? json_bytes(text, strlen(text)) : NULL;
}

json_t *compose_origin_json(const struct compose_origin *origin, const struct scenario *translation)
{
	json_t *files = json_array(), *settings = scenario_json(translation);

	for (size_t i = 0; i < origin->files.n; i++)
		json_array_append_new(files, optional_text(origin->files.v[i]));
	scenario_json_drop_programs(settings);
	json_object_del(settings, "vary"); /* a stored run has its own values */
	return json_pack("{s:o, s:o*, s:o*, s:o*, s:o*, s:o*}", "files", files, "images", optional_text(origin->images),
			 "profiles", optional_text(origin->profiles), "project", optional_text(origin->project),
			 "settings", settings, "options", json_deep_copy(translation->options));
}

int compose_origin_parse(struct compose_origin *out, json_t *j, struct err *e)
{
	json_t *files = NULL, *settings = NULL, *options = NULL;
	json_error_t error;

	*out = (struct compose_origin){0};
	if (json_unpack_ex(j, &error, JSON_STRICT, "{s:o s?s s?s s?s s?o s?o}", "files", &files, "images", &out->images,
			   "profiles", &out->profiles, "project", &out->project, "settings", &settings, "options",
			   &options) < 0)
		return err_set(e, 0, "invalid \"compose\" (%s); docs/guides/retest.md lists its members", error.text);
	for (size_t i = 0; json_is_string(json_array_get(files, i)); i++)
		strvec_add(&out->files, json_string_value(json_array_get(files, i)));
	if (!out->files.n || out->files.n != json_array_size(files))
		return err_set(e, 0, "invalid \"compose\"; expected a list of paths as its \"files\"");
	if ((settings && !json_is_object(settings)) || (options && !json_is_object(options)))
		return err_set(e, 0, "invalid \"compose\"; expected objects as its \"settings\" and \"options\"");
	return 0;
}

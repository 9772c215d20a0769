#include "run/host_files/roots.h"

#include "base/mem.h"
#include "base/parse/json_text.h"
#include "image/digest.h"
#include "image/name.h"
#include "kernel/abi/node_roots.h"

#include <stdlib.h>

struct input_root *input_root_add(struct inputs *in, const char *path, const char *source, json_t *config)
{
	struct input_root **end = &in->roots;

	while (*end)
		end = &(*end)->next;
	*end = xnew(struct input_root);
	**end = (struct input_root){.path = xstrdup(path), .source = xstrdup(source), .config = json_incref(config)};
	return *end;
}

void input_root_set_ids(struct input_root *r, const char *id, const char *engine_id)
{
	ENSURE(!r->id && !r->engine_id);
	r->id = id && blob_digest_is_valid(id) ? xstrdup(id) : NULL;
	r->engine_id = engine_id && blob_digest_is_valid(engine_id) ? xstrdup(engine_id) : NULL;
}

struct input_root *input_root_at(const struct inputs *in, const char *path)
{
	struct input_root *r = in->roots;

	while (r && !input_path_below(path, r->path))
		r = r->next;
	return r;
}

void input_roots_clear(struct inputs *in)
{
	while (in->roots) {
		struct input_root *r = in->roots;

		in->roots = r->next;
		free(r->path);
		free(r->source);
		free(r->id);
		free(r->engine_id);
		json_decref(r->config);
		image_clear(&r->image);
		free(r);
	}
}

json_t *input_roots_json(const struct inputs *in)
{
	json_t *all = json_array();

	for (const struct input_root *r = in->roots; r; r = r->next)
		json_array_append_new(all, json_pack("{s:o, s:o, s:O, s:s*, s:s*}", "path", json_exact(r->path),
						     "source", json_exact(r->source), "config", r->config, "id", r->id,
						     "engine_id", r->engine_id));
	return all;
}

static int add_from_json(struct inputs *in, const json_t *j, struct err *e)
{
	char *path = json_exact_text(json_object_get(j, "path")),
	     *source = json_exact_text(json_object_get(j, "source"));
	json_t *config = image_config_take(json_object_get(j, "config"), e);
	const bool valid = path && source && (*source == '/' || image_name_in_engine(source)) && config && *path &&
			   !path[node_root_length(path)];

	if (valid)
		input_root_set_ids(input_root_add(in, path, source, config),
				   json_string_value(json_object_get(j, "id")),
				   json_string_value(json_object_get(j, "engine_id")));
	json_decref(config);
	free(path);
	free(source);
	return valid ? 0 : err_set(e, 0, "'roots' is invalid");
}

int input_roots_from_json(struct inputs *in, const json_t *j, struct err *e)
{
	for (size_t i = 0; i < json_array_size(j); i++)
		if (add_from_json(in, json_array_get(j, i), e) < 0)
			return -1;
	return 0;
}

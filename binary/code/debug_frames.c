#include "binary/code/debug_frames.h"

#include "base/array.h"
#include "base/err.h"
#include "base/parse/json_get.h"
#include "binary/code/code_map.h"
#include "binary/code/code_role.h"

#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

/* Decompressing a debug file takes longer than most runs, so a command describes each address only once. */
static json_t *describe(struct code_map *debug, const struct stack_frame *f)
{
	const struct memo_key key = {f->map->debug_digest,
				     MEMO_FRAMES,
				     {2 * f->address + f->returns, XXH3_64bits(debug->path, strlen(debug->path))}};
	const char *known = memo_get(&key, &(size_t){0});
	struct stack s = {0};
	json_t *frames;
	char *text;

	if (known)
		return json_loads(known, 0, NULL);
	stack_add(&s, debug, f->address, 0, f->returns);
	frames = stack_to_json(&s);
	for (size_t i = 0; i < s.n; i++)
		json_object_set_new(json_array_get(frames, i), "package", json_integer((json_int_t)s.v[i].package));
	text = json_dumps(frames, JSON_COMPACT);
	memo_put(&key, text, strlen(text) + 1);
	free(text);
	stack_clear(&s);
	return frames;
}

/* Releases the strings of `f`. An exported name stays, since a debug file adds aliases such as __GI_abort. */
static void add_described(struct stack *out, struct code_map *debug, struct stack_frame *f)
{
	json_t *frames = describe(debug, f);
	const size_t first = out->n;

	stack_from_json(out, frames);
	ENSURE(out->n > first);
	for (size_t i = first; i < out->n; i++) {
		out->v[i].package = (uint64_t)json_number_at(json_array_get(frames, i - first), "package");
		out->v[i].pc = f->pc;
		out->v[i].own &= !f->in_interpreter;
	}
	if (f->function) {
		free(out->v[out->n - 1].function);
		out->v[out->n - 1].function = f->function;
		out->v[out->n - 1].offset = f->offset;
	}
	free(f->file);
	json_decref(frames);
}

static bool use_debug_files(struct stack *s, bool of_system)
{
	struct stack out = {.goroutine = s->goroutine};
	bool used = false;

	for (size_t i = 0; i < s->n; i++) {
		struct stack_frame *f = &s->v[i];
		const bool wanted = f->map && !f->source && !f->is_go &&
				    (of_system || (!f->in_interpreter && code_own_file(f->map->path)));
		struct code_map *debug = wanted ? code_map_debug(f->map) : f->map;

		used |= debug != f->map;
		if (debug != f->map)
			add_described(&out, debug, f);
		else
			ARRAY_APPEND(out.v, out.n, *f);
	}
	free(s->v);
	*s = out;
	return used;
}

bool stack_use_debug_files(struct stack *s)
{
	return use_debug_files(s, false);
}

void stack_use_all_debug_files(struct stack *s)
{
	use_debug_files(s, true);
}

static json_t *printable_json(const char *text)
{
	char *printable = stack_printable(text);
	json_t *j = json_string(printable);

	free(printable);
	return j;
}

void debug_frames_report(const struct map *cache, struct buf *out)
{
	json_t *all = json_array();
	char *text;

	map_each(cache, i) {
		const struct code_map *m = cache->vals[i];
		json_t *ignored;

		if (!m->debug_sought || m->debug)
			continue;
		ignored = json_array();
		for (size_t k = 0; k < m->debug_file.ignored.n; k++)
			json_array_append_new(ignored, printable_json(m->debug_file.ignored.v[k]));
		json_array_append_new(all, json_pack("{s:o,s:b,s:s*,s:o}", "file", printable_json(basename(m->path)),
						     "own", code_own_file(m->path), "wanted", m->debug_file.wanted,
						     "ignored", ignored));
	}
	text = json_array_size(all) ? json_dumps(all, JSON_COMPACT) : NULL;
	if (text)
		buf_adds(out, text);
	free(text);
	json_decref(all);
}

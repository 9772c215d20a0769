#include "search/hunt/memory/programs.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "engine/engine.h"
#include "masking/of_run.h"
#include "run/host_files/access.h"
#include "run/host_files/format.h"
#include "run/observed.h"
#include "store/rundir/inputs.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <unistd.h>

enum { ACCESSED_MAX = 1 << 16 }; /* bounds the set of seen paths, since temporary files have endless names */

struct program_file {
	char *path;
	uint64_t digest, stamp;
	bool is_used; /* a run uses it; otherwise only a record of other programs lists it */
};

/* Returns a hash of the file's size and modification time, or 0 if the host has no regular file at this path. */
static uint64_t stamp_of(const char *path)
{
	struct stat st;

	if (input_path_is_simulated(path) || stat(path, &st) < 0 || !S_ISREG(st.st_mode))
		return 0;
	return mix_word(mix_word((uint64_t)st.st_size, (uint64_t)st.st_mtim.tv_sec), (uint64_t)st.st_mtim.tv_nsec) | 1;
}

/*
 * Returns the entry for a file, and adds one with its digest if it is new. `input` is the file as guests have seen it,
 * as in an image; with NULL, the host's file is read.
 */
static struct program_file *file_at(struct programs *p, const char *path, const struct input *input)
{
	const char *rest = input_path_below(path, p->directory), *name = rest && *rest ? rest + 1 : path;
	struct program_file *f = map_get(&p->files, mix_text(0, name));
	int fd;

	if (f)
		return f;
	map_put(&p->files, mix_text(0, name), f = xnew(struct program_file));
	*f = (struct program_file){.path = xstrdup(name), .stamp = stamp_of(name)};
	if (input) {
		f->digest = input_needs_content(input) ? input->digest : 0;
	} else if (f->stamp && (fd = open(name, O_RDONLY | O_NONBLOCK | O_CLOEXEC)) >= 0) {
		input_digest(fd, -1, &f->digest);
		close(fd);
	}
	return f;
}

static uint64_t digest_of_options(const struct run_options *o)
{
	json_t *all =
		json_pack("[s, o?, o]", SIMRUN_VERSION, scenario_json(&o->scenario), fault_config_json(&o->faults));
	char *json = json_dumps(all, JSON_COMPACT);
	struct buf text = {0};
	uint64_t digest;

	ENSURE(json);
	buf_adds(&text, json);
	for (const char *const *variable = o->cfg.env; *variable; variable++)
		buf_addf(&text, "\n%s", *variable);
	for (const struct config_row *row = config_table; row->key; row++)
		if (member_is_integer(&row->option.value) && o->given[row->option.value.offset])
			buf_addf(&text, "\n%s %" PRId64, row->key, member_get(&row->option.value, &o->cfg));
	secrets_mask_labelled_of_run(&o->cfg, &text);
	digest = mix_text(0, text.data);
	buf_clear(&text);
	free(json);
	json_decref(all);
	return digest;
}

bool programs_open(struct programs *p, const struct run_options *o, struct trial *first)
{
	struct inputs in = {0};
	struct err e = {0};
	json_t *j = NULL;
	bool is_known;

	p->options = digest_of_options(o);
	if (inputs_take(engine_simulator->run, &first->cfg, &first->res, &e) == 0)
		j = json_loadb(first->res.inputs.data, first->res.inputs.len, 0, NULL);
	is_known = j && inputs_from_json(&in, j, &e) == 0 && !in.incomplete;
	p->directory = is_known ? xstrdup(in.cwd) : NULL;
	for (size_t i = 0; is_known && i < in.n; i++)
		if (S_ISREG(in.v[i]->mode) && in.v[i]->use >= INPUT_READ)
			file_at(p, in.v[i]->path, in.v[i])->is_used = true;
	inputs_clear(&in);
	json_decref(j);
	return is_known;
}

void programs_add_run(struct programs *p, const struct run_result *res)
{
	struct access a;

	if (p->accessed.len > ACCESSED_MAX)
		map_clear(&p->accessed);
	for (size_t at = 0; access_next(&res->accesses, &at, &a);) {
		char *path;

		if ((a.kind != ACCESS_READ && a.kind != ACCESS_EXECUTE) ||
		    map_increment(&p->accessed, mix_text(0, a.path)) > 1 || !stamp_of(a.path))
			continue;
		file_at(p, a.path, NULL)->is_used = true; /* a link may get another target */
		path = realpath(a.path, NULL);
		if (path)
			file_at(p, path, NULL)->is_used = true;
		free(path);
	}
}

bool programs_match(struct programs *p, const json_t *record, bool needs_all)
{
	const json_t *paths = json_object_get(record, "paths");
	uint64_t digest = p->options;
	struct map listed = {0};
	bool matches;

	for (size_t i = 0; i < json_array_size(paths); i++) {
		char *path = json_exact_text(json_array_get(paths, i));
		struct program_file *f = file_at(p, path ?: "", NULL);

		digest += mix_text(f->digest, f->path);
		map_put(&listed, mix_text(0, f->path), f);
		free(path);
	}
	matches = digest == (uint64_t)json_number_at(record, "digest");
	map_each(&p->files, i)
		if (needs_all && ((struct program_file *)p->files.vals[i])->is_used)
			matches &= map_get(&listed, p->files.keys[i]) != NULL;
	map_each(&listed, i)
		((struct program_file *)listed.vals[i])->is_used |= matches;
	map_clear(&listed);
	return matches;
}

const char *programs_changed_file(const struct programs *p)
{
	map_each(&p->files, i) {
		const struct program_file *f = p->files.vals[i];

		if (f->is_used && f->digest && f->stamp != stamp_of(f->path))
			return f->path;
	}
	return NULL;
}

json_t *programs_json(const struct programs *p)
{
	json_t *paths = json_array();
	uint64_t digest = p->options;

	map_each(&p->files, i) {
		const struct program_file *f = p->files.vals[i];

		if (!f->is_used)
			continue;
		digest += mix_text(f->digest, f->path);
		json_array_append_new(paths, json_exact(f->path));
	}
	return json_pack("{s:o, s:I}", "paths", paths, "digest", (json_int_t)digest);
}

void programs_clear(struct programs *p)
{
	map_each(&p->files, i) {
		free(((struct program_file *)p->files.vals[i])->path);
		free(p->files.vals[i]);
	}
	map_clear(&p->files);
	map_clear(&p->accessed);
	free(p->directory);
}

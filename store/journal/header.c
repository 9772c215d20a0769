#include "store/journal/header.h"

#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/parse/json_text.h"
#include "run/observed.h"
#include "trial/reproduce.h"

#include <fcntl.h>
#include <inttypes.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <unistd.h>

json_t *header_file_digest(const char *path)
{
	struct stat st;
	const int fd = !stat(path, &st) && S_ISREG(st.st_mode) ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	uint64_t digest, size;
	bool known;

	if (fd < 0)
		return NULL;
	known = site_file(fd, &digest, &size);
	close(fd);
	return known ? json_hash(digest) : NULL;
}

static json_t *named_files(const struct run_options *o)
{
	json_t *digests = json_array();

	if (o->scenario_path)
		json_array_append_new(digests, header_file_digest(o->scenario_path));
	for (char **word = o->cfg.argv; *word; word++)
		json_array_append_new(digests, header_file_digest(*word));
	return digests;
}

/*
 * Returns a digest of the variables passed with -env; their values may be secret. With -env-all the digest is 0,
 * because job schedulers give each shard different values.
 */
static json_t *passed_variables(const struct run_options *o)
{
	uint64_t digest = 0;

	for (size_t i = 0; i < o->env_added.n && !o->cfg.env_all; i++)
		digest = mix_text(digest, o->env_added.v[i]);
	return json_hash(digest);
}

static json_t *seed_ranges(const struct seeds *seeds)
{
	json_t *ranges = json_array();

	for (const struct seed_range *r = seeds->range; r < seeds->range + seeds->n; r++)
		json_array_append_new(ranges, json_sprintf("%" PRIu64 "-%" PRIu64, r->first, r->last));
	return ranges;
}

json_t *header_identity(const struct run_options *o, json_t *search)
{
	const bool of_tests = o->shard.of == SHARD_OF_TESTS;
	struct buf command = {0};
	json_t *j;

	repro_arguments(&command, o);
	/* The keys appear in the message that refuses a merge. */
	j = json_pack("{s:s, s:o, s:o, s:o, s:o?, s:o?, s:o, s:I, s:b, s:[b, I, I]}", "version", SIMRUN_VERSION,
		      "command", json_exact(command.len ? command.data : ""), "files", named_files(o), "environment",
		      passed_variables(o), "faults", o->cfg.faults ? fault_config_json(o->cfg.faults) : NULL,
		      of_tests ? "tests" : "hunt", search, search && !of_tests ? "runs" : "seeds",
		      seed_ranges(&o->seeds), "shards", (json_int_t)o->shard.count, "check", o->check, "budget",
		      o->until_fail, (json_int_t)o->max_failures, (json_int_t)o->for_s);
	buf_clear(&command);
	return j;
}

static json_t *catalog_json(const struct properties *catalog)
{
	json_t *list = json_array();

	for (const struct property *p = catalog->v; p < catalog->v + catalog->n; p++)
		json_array_append_new(list, json_pack("[s, o, o?]", property_kind_name(p->kind), json_exact(p->message),
						      p->location ? json_exact(p->location) : NULL));
	return list;
}

json_t *header_report_options(const struct run_options *o, const struct properties *catalog)
{
	json_t *argv = json_array(), *j;
	struct buf accepted = {0};

	for (char **word = o->cfg.argv; *word; word++)
		json_array_append_new(argv, json_exact(*word));
	gap_set_say(&accepted, o->accepted_gaps);
	j = json_pack("{s:o, s:o, s:o?, s:o?, s:o, s:s, s:I, s:b, s:b, s:b, s:b, s:s}", "argv", argv, "options",
		      json_exact(o->repro.len ? o->repro.data : ""), "config",
		      o->scenario_path ? json_exact(o->scenario_path) : NULL, "faults",
		      o->cfg.faults ? fault_config_json(o->cfg.faults) : NULL, "catalog", catalog_json(catalog),
		      "preempt", preempt_name(o->cfg.preempt), "duration_ns", (json_int_t)o->scenario.duration_ns,
		      "faults_by_default", o->faults_by_default, "check", o->check, "epoch_given", o->epoch_given,
		      "epoch_now", o->epoch_now, "accept", accepted.data ?: "");
	buf_clear(&accepted);
	return j;
}

static void load_catalog(struct properties *catalog, const json_t *list)
{
	for (size_t i = 0; i < json_array_size(list); i++) {
		const json_t *entry = json_array_get(list, i);
		const char *name = json_string_value(json_array_get(entry, 0));
		char *message = json_exact_text(json_array_get(entry, 1));
		char *location = json_exact_text(json_array_get(entry, 2));
		enum property_kind kind;

		if (name && message && property_kind_find(name, &kind))
			property_note(catalog, kind, message, location);
		free(message);
		free(location);
	}
}

static void load_command(struct report_options *r, const json_t *j)
{
	static char *no_program[] = {NULL};
	const json_t *argv = json_object_get(j, "argv");
	char *options = json_exact_text(json_object_get(j, "options"));

	for (size_t i = 0; i < json_array_size(argv); i++) {
		char *word = json_exact_text(json_array_get(argv, i));

		strvec_add(&r->argv, word ? word : "");
		free(word);
	}
	r->run.cfg.argv = r->argv.n ? r->argv.v : no_program;
	r->run.scenario_path = r->scenario_path = json_exact_text(json_object_get(j, "config"));
	buf_adds(&r->run.repro, options ? options : "");
	free(options);
}

int report_options_load(struct report_options *r, const json_t *j, struct err *e)
{
	const char *preempt = json_string_value(json_object_get(j, "preempt"));
	json_t *faults = json_object_get(j, "faults");
	struct run_options *o = &r->run;

	*r = (struct report_options){0};
	run_options_init(o);
	load_command(r, j);
	load_catalog(&r->catalog, json_object_get(j, "catalog"));
	o->scenario.duration_ns = json_integer_value(json_object_get(j, "duration_ns"));
	o->faults_by_default = json_is_true(json_object_get(j, "faults_by_default"));
	o->check = json_is_true(json_object_get(j, "check"));
	o->epoch_given = json_is_true(json_object_get(j, "epoch_given"));
	o->epoch_now = json_is_true(json_object_get(j, "epoch_now"));
	if (!preempt || !preempt_parse(preempt, &o->cfg.preempt) || !json_is_array(json_object_get(j, "argv")))
		return err_set(e, 0, "the first line is damaged");
	if (*json_text_at(j, "accept") && gap_set_parse(&o->accepted_gaps, json_text_at(j, "accept"), e) < 0)
		return -1;
	if (!json_is_object(faults))
		return 0;
	o->cfg.faults = &o->faults;
	return fault_config_from_json(&o->faults, faults, e);
}

void report_options_clear(struct report_options *r)
{
	run_options_clear(&r->run);
	strvec_clear(&r->argv);
	free(r->scenario_path);
	properties_clear(&r->catalog);
}

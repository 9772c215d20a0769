#include "cli/launch_options.h"

#include "cli/cmd.h"
#include "cli/run_options.h"
#include "store/journal/options.h"

#include <stdlib.h>
#include <string.h>

int launch_set_shards(void *to, const char *value, struct err *e)
{
	return shard_parse_count(value, &((struct launch *)to)->shards, e);
}

static bool is_report_option(const struct option *o)
{
	return !strcmp(o->name, "json") || !strcmp(o->name, "junit") || !strcmp(o->name, "html") ||
	       !strcmp(o->name, "finds") || !strcmp(o->name, "fault-counts");
}

/* The words are known to be valid. */
static void take_words(struct launch *l, const struct option *table, int argc, char **argv)
{
	const int options = (int)(l->o.run.cfg.argv - argv);

	for (int i = 0, words; i < argc; i += words) {
		const struct option *o = i < options ? options_named(table, argv[i]) : NULL;

		words = o ? option_words(table, argv[i]) : 1;
		for (int k = 0; k < words && !(o && is_report_option(o)); k++)
			strvec_add(&l->words, argv[i + k]);
	}
}

int launch_parse(struct launch *l, int argc, char **argv, struct err *e)
{
	struct run_options *o = &l->o.run;
	const bool hunt = argc && !strcmp(argv[0], "hunt");
	struct option *table = hunt ? hunt_option_table() : run_option_table(FOR_RUN, NULL);
	int rc;

	if (!l->shards)
		rc = err_set(e, 0, "no number of shards; give -shards N");
	else if (!hunt && (!argc || strcmp(argv[0], "run") != 0))
		rc = err_set(e, 0, "expected 'run' or 'hunt' after the options, as in: -shards 8 hunt ./test");
	else {
		run_options_init(o);
		o->shard.of = hunt ? SHARD_OF_HUNT : SHARD_OF_SWEEP;
		rc = run_options_parse_with(table, o, argc - 1, argv + 1, e);
	}
	if (!rc && o->shard.count)
		rc = err_set(e, 0, "each task gets its own -shard and -shard-dir; remove them");
	if (!rc) {
		o->shard.count = l->shards;
		rc = shard_options_check(o, e);
	}
	if (!rc && o->trace_path && strcmp(o->trace_path, "-") != 0)
		rc = err_set(e, 0, "all tasks would write the one file of -trace; give only the level");
	if (!rc && o->unreached_path)
		rc = err_set(
			e, 0,
			"all tasks would write the one file of -unreached; with -coverage, the page has the functions");
	if (!rc) {
		l->command = argv[0];
		take_words(l, table, argc - 1, argv + 1);
		l->merge = (struct merge_request){.json_path = o->json_path,
						  .junit_path = o->junit_path,
						  .html_path = o->html_path,
						  .finds_path = o->finds_path,
						  .coverage_path = o->coverage_path,
						  .fault_counts = o->fault_counts};
	}
	free(table);
	return rc;
}

void launch_clear(struct launch *l)
{
	run_options_clear(&l->o.run);
	strvec_clear(&l->words);
	strvec_clear(&l->merge.paths);
}

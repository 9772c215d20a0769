/* simrun merge [OPTIONS] [PATH...] */
#include "cli/cmd.h"
#include "merge/merge.h"
#include "run/exit_codes.h"
#include "store/journal/options.h"

static int add_path(void *to, const char *word, struct err *e)
{
	strvec_add(&((struct merge_request *)to)->paths, word);
	return 0;
}

static int set_accept(void *to, const char *names, struct err *e)
{
	return gap_set_parse(&((struct merge_request *)to)->accepted_gaps, names, e);
}

static const struct option options[] = {
	{"json", "FILE", 0, "write one JSON object per run; - is standard output",
	 TEXT_IN(struct merge_request, json_path)},
	{"junit", "FILE", 0, "write the results as JUnit XML", TEXT_IN(struct merge_request, junit_path)},
	{"html", "FILE", 0, "write the report as an HTML page", TEXT_IN(struct merge_request, html_path)},
	{"finds", "FILE", 0, "write one JSON object per find of a hunt", TEXT_IN(struct merge_request, finds_path)},
	{"coverage", "FILE", 0, "write which source lines ran in any shard, as an LCOV tracefile",
	 TEXT_IN(struct merge_request, coverage_path)},
	{"fault-counts", NULL, 0, "print a table of the injected faults", FLAG_IN(struct merge_request, fault_counts)},
	{"accept", "GAP[,GAP]", 0, "pass although this was not tested; adds to the shards' own -accept",
	 .set = set_accept},
	OPTIONS_END,
};

static void print_help(void)
{
	printf("usage: simrun merge [OPTIONS] [PATH...]\n"
	       "\n"
	       "Makes one report of the shards (-shard K/N) of a sweep, a hunt or simrun flaky. Each PATH is a shard's\n"
	       "journal, or a directory to search for journals; the default is " SHARDS_DIR ". A retried shard counts\n"
	       "once. If a shard is missing or unfinished, the report names it and the exit status is not 0.\n"
	       "\n"
	       "options:\n");
	options_help(options, stdout);
}

int cmd_merge(int argc, char **argv)
{
	struct merge_request request = {0};
	struct buf open = {0};
	struct err e = {0};
	const int rc = options_parse_mixed(options, &request, argc - 1, argv + 1, add_path, &e);
	int status = STATUS_PASS;

	if (!request.paths.n)
		strvec_add(&request.paths, SHARDS_DIR);
	if (rc == OPTIONS_HELP)
		print_help();
	else
		status = rc < 0 ? usage_error(&e) : merge_shards(&request, &open);
	strvec_clear(&request.paths);
	buf_clear(&open);
	return status;
}

/* simrun images [-clear] [-limit SIZE]: shows or empties the cache of unpacked images. */
#include "base/printable.h"
#include "cli/cmd.h"
#include "run/config/limits.h"
#include "run/exit_codes.h"
#include "store/rundir/image_users.h"
#include "vclock/clock.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

struct images_command {
	bool clear, has_limit;
	uint64_t limit;
};

static int set_limit(void *to, const char *v, struct err *e)
{
	struct images_command *cmd = to;
	struct run_limits size = {0};

	if (strcmp(v, "off") != 0 && (limits_set(&size, LIMIT_FILES, v, e) < 0 || !size.max[LIMIT_FILES]))
		return err_set(e, 0, "expected a size of at least 1M, such as 20G, or off");
	cmd->has_limit = true;
	cmd->limit = size.max[LIMIT_FILES];
	return 0;
}

static const struct option options[] = {
	{"clear", NULL, 0, "remove every image that no command is using", FLAG_IN(struct images_command, clear)},
	{"limit", "SIZE|off", 0,
	 "set the size limit, for later commands too; default 10G;\noff: each command unpacks its images into TMPDIR",
	 .set = set_limit},
	OPTIONS_END,
};

static double mebibytes(uint64_t bytes)
{
	return (double)bytes / (1 << 20);
}

static void print_images(const struct image_cache *cache)
{
	struct cached_image *list;
	const size_t n = image_cache_list(cache, &list);
	uint64_t total = 0;

	for (size_t i = 0; i < n; i++) {
		const time_t used = list[i].used_ns / NS_PER_S;
		size_t others;
		char date[32], *run = image_needed_by(cache, &list[i], &others);

		strftime(date, sizeof date, "%Y-%m-%d %H:%M", localtime(&used));
		printf("%.12s  %8.1fM  %s  ", list[i].id, mebibytes(list[i].bytes), date);
		printable_put(stdout, list[i].name);
		fputs(run ? "  needed by " : "", stdout);
		printable_put(stdout, run ? run : "");
		if (others)
			printf(" and %zu other run%s", others, others == 1 ? "" : "s");
		putchar('\n');
		free(run);
		total += list[i].bytes;
	}
	printf("%zu image%s, %.1fM of at most %.1fM, in %s\n", n, n == 1 ? "" : "s", mebibytes(total),
	       mebibytes(image_cache_limit(cache)), cache->path);
	cached_images_free(list, n);
}

static int execute(const struct images_command *cmd)
{
	struct image_cache cache;
	struct strvec warnings = {0};
	struct err e = {0};
	int rc = image_cache_open(&cache, cmd->has_limit, &e);

	if (rc < 0 && e.code == ENOENT && !cmd->has_limit) {
		printf("0 images; there is no cache yet\n");
		return STATUS_PASS;
	}
	if (!rc && cmd->has_limit)
		rc = image_cache_set_limit(&cache, cmd->limit, &e);
	if (!rc && (cmd->clear || cmd->has_limit))
		rc = image_cache_trim(&cache, cmd->clear ? 0 : cmd->limit, image_needed_by, &warnings, &e);
	for (size_t i = 0; i < warnings.n; i++)
		printable_error(warnings.v[i]);
	strvec_clear(&warnings);
	if (rc < 0)
		printable_error(e.msg);
	else
		print_images(&cache);
	image_cache_close(&cache);
	return rc < 0 ? STATUS_HARNESS : STATUS_PASS;
}

int cmd_images(int argc, char **argv)
{
	struct images_command cmd = {0};
	struct err e = {0};
	int n = options_parse(options, &cmd, argc - 1, argv + 1, NULL, &e);

	if (n == OPTIONS_HELP) {
		printf("usage: simrun images [OPTIONS]\n"
		       "\n"
		       "Lists the cache of unpacked container images, the most recently used last.\n"
		       "\n"
		       "options:\n");
		options_help(options, stdout);
		return STATUS_PASS;
	}
	if (n >= 0 && argv[1 + n])
		n = err_set(&e, 0, "unexpected argument '%s'; images takes only options", argv[1 + n]);
	return n < 0 ? usage_error(&e) : execute(&cmd);
}

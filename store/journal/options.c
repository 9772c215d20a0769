#include "store/journal/options.h"

#include "base/mem.h"
#include "base/text.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

int shard_parse_count(const char *text, uint64_t *count, struct err *e)
{
	if (parse_u64(text, count, e) < 0)
		return -1;
	return *count && *count <= SHARDS_MAX ? 0 : err_set(e, 0, "the number of shards must be 1 to %d", SHARDS_MAX);
}

int shard_set(void *to, const char *value, struct err *e)
{
	struct shard_options *shard = &((struct run_options *)to)->shard;
	const char *slash = strchr(value, '/');
	char *number;
	int rc;

	if (!slash)
		return err_set(e, 0, "expected K/N, as in 2/8");
	if (shard_parse_count(slash + 1, &shard->count, e) < 0)
		return -1;
	number = xstrndup(value, (size_t)(slash - value));
	rc = parse_u64(number, &shard->number, e);
	free(number);
	if (!rc && (!shard->number || shard->number > shard->count))
		rc = err_set(e, 0, "shards are numbered from 1 to %" PRIu64, shard->count);
	return rc;
}

int shard_options_check(const struct run_options *o, struct err *e)
{
	const char *other = o->explore ? "explore" : o->remember ? "R" : o->cfg.until_output ? "until-output" : NULL;

	if (!o->shard.count)
		return o->shard.dir ? err_set(e, 0, "option '-shard-dir' needs -shard K/N") : 0;
	if (o->shard.of == SHARD_OF_TESTS) /* each test is a whole hunt, so the limits below do not apply */
		return 0;
	if (other)
		return err_set(e, 0, "option '-%s' does not work with shards; remove it", other);
	if (o->shard.of == SHARD_OF_SWEEP && seeds_count(&o->seeds) < 2)
		return err_set(e, 0, "shards need several seeds; give -seeds or -for");
	if (o->max_runs && o->max_runs / 2 < o->shard.count)
		return err_set(e, 0, "-runs counts the runs of all shards, and each needs two; give at least %" PRIu64,
			       2 * o->shard.count);
	return 0;
}

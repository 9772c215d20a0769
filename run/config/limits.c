#include "run/config/limits.h"

#include "base/mem.h"

#include <ctype.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define MIB (UINT64_C(1) << 20)

/* A default is the host's capacity divided by `share` and by the number of jobs, within `least` and `most`. */
static const struct {
	const char *name;
	uint64_t share, least, most;
} kinds[LIMIT_KINDS] = {
	[LIMIT_MEMORY] = {"memory", 2, 1024 * MIB, UINT64_MAX},
	[LIMIT_FILES] = {"files", 4, 512 * MIB, UINT64_MAX},
	[LIMIT_OUTPUT] = {"output", 16, 64 * MIB, 512 * MIB},
	[LIMIT_PROCESSES] = {"processes", 2, 1024, 32768},
};

static const char units[] = "KMGT";

const char *limit_name(enum limit_kind kind)
{
	return kinds[kind].name;
}

void limit_format(struct buf *out, enum limit_kind kind, uint64_t value)
{
	int unit = 0;

	for (; kind != LIMIT_PROCESSES && value && value % 1024 == 0 && units[unit]; unit++)
		value /= 1024;
	buf_addf(out, "%" PRIu64, value);
	if (unit)
		buf_addc(out, units[unit - 1]);
}

/* The power of two that a suffix such as "M", "mb" or "MiB" stands for; -1 if it is not a unit. */
static int unit_shift(const char *suffix)
{
	const char *unit = *suffix ? strchr(units, toupper((unsigned char)*suffix)) : NULL;

	if (!*suffix)
		return 0;
	if (!unit || (suffix[1] && strcasecmp(suffix + 1, "B") != 0 && strcasecmp(suffix + 1, "iB") != 0))
		return -1;
	return 10 * (int)(unit - units + 1);
}

int limits_set(struct run_limits *l, enum limit_kind kind, const char *text, struct err *e)
{
	bool count = kind == LIMIT_PROCESSES;
	uint64_t n = 0;
	int shift = 0;
	char *end;

	if (strcmp(text, "none") != 0) {
		n = strtoull(text, &end, 10);
		shift = unit_shift(end);
		if (!isdigit((unsigned char)*text) || shift < 0 || (count && shift))
			return err_set(e, 0, "expected %s, or none",
				       count ? "a number" : "a whole number with a unit, such as 512M or 8G");
		if (!n)
			return err_set(e, 0, "must be greater than zero; none turns the limit off");
		if (n > (uint64_t)INT64_MAX >> shift)
			return err_set(e, 0, "too large; none turns the limit off");
		if (!count && n << shift < MIB)
			return err_set(e, 0, "must be at least 1M; a number without a unit is bytes");
	}
	l->max[kind] = n << shift;
	l->given[kind] = true;
	return 0;
}

void limits_default(struct run_limits *l, struct host_capacity host, uint64_t jobs)
{
	for (enum limit_kind k = 0; k < LIMIT_KINDS; k++) {
		uint64_t alone = (k == LIMIT_PROCESSES ? host.tasks : host.memory) / kinds[k].share;
		uint64_t value = MAX(alone / jobs, kinds[k].least);

		/* The minimum never grants more than a single run would get. */
		value = MIN(value, MIN(alone, kinds[k].most));
		if (!l->given[k])
			l->max[k] = k == LIMIT_PROCESSES ? MAX(value, (uint64_t)1) : MAX(value / MIB * MIB, MIB);
	}
}

uint64_t limits_jobs(struct host_capacity host)
{
	enum { JOB_MIB = 3072, JOB_TASKS = 512 };
	const uint64_t room = MIN(host.memory / MIB / JOB_MIB, host.tasks / JOB_TASKS);

	return MAX(MIN(host.cpus, room), (uint64_t)1);
}

json_t *limits_json(const struct run_limits *l)
{
	json_t *j = NULL;

	for (enum limit_kind k = 0; k < LIMIT_KINDS; k++) {
		if (!l->max[k])
			continue;
		j = j ? j : json_object();
		json_object_set_new(j, kinds[k].name, json_integer((json_int_t)l->max[k]));
	}
	return j;
}

int limits_from_json(struct run_limits *l, const json_t *j, struct err *e)
{
	if (j && !json_is_object(j))
		return err_set(e, 0, "expected an object");
	for (enum limit_kind k = 0; k < LIMIT_KINDS; k++) {
		const json_t *v = json_object_get(j, kinds[k].name);

		if (v && json_integer_value(v) <= 0)
			return err_set(e, 0, "'%s' must be an integer greater than zero", kinds[k].name);
		if (!l->given[k])
			l->max[k] = (uint64_t)json_integer_value(v);
	}
	return 0;
}

#include "tracer/fault/hits/failed_calls.h"

#include "base/mem.h"
#include "binary/code/stack.h"
#include "kernel/abi/syscalls.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/call_place.h"
#include "tracer/fault/fault_engine.h"

#include <limits.h>
#include <stdlib.h>
#include <string.h>
#include <xxhash.h>

enum { CALLS_MAX = 500, STACKS_MAX = 50 };

/* Counts one node's syscalls that have the same number and the same files. */
struct call_count {
	const struct node *node;
	long nr;
	struct buf subjects;
	json_int_t all, exposed; /* `exposed` omits those of set-up and quiet periods, as when= does */
};

static struct call_count *count_of(struct call *c)
{
	struct map *counts = &c->sim->faults->hits.counts;
	struct call_count own = {.node = sim_node_of(c->sim, c->proc), .nr = c->nr}, *known;
	uint64_t key;

	fault_call_subjects(c, &own.subjects);
	key = XXH3_64bits_withSeed(own.subjects.data, own.subjects.len, (uint64_t)c->nr << 32 | own.node->index);
	known = map_get(counts, key);
	if (known) {
		buf_clear(&own.subjects);
		return known;
	}
	known = xnew(struct call_count);
	*known = own;
	map_put(counts, key, known);
	return known;
}

void failed_calls_count(struct call *c)
{
	if (!c->sim->cfg->disk_stacks)
		return;
	plan_each(entry, &c->sim->faults->cfg->plan)
		if (fault_kind_gives_disk_errors(entry->spec.kind) &&
		    (callset_has(&entry->spec.set, c->nr) ||
		     (fault_fails_dsync(c->sim->faults, &entry->spec) && writes_synchronously(c)))) {
			struct call_count *count = count_of(c);

			count->all++;
			count->exposed += !fault_forbidden(c->sim->faults);
			return;
		}
}

static json_int_t count_matches(const struct map *counts, const struct call_count *own, const char *pattern)
{
	json_int_t n = 0;

	map_each(counts, i) {
		const struct call_count *other = counts->vals[i];

		if (other->node == own->node && other->nr == own->nr &&
		    fault_subjects_fit(other->subjects.data, other->subjects.len, *pattern ? pattern : NULL, NULL))
			n += other->exposed;
	}
	return n;
}

char *failed_call_file(struct call *c)
{
	char path[2 * PATH_MAX];

	return fault_any_path(c, path, sizeof path) ? stack_printable(basename(path)) : NULL;
}

void failed_calls_add(const struct fault *f, struct call *c, const char *what, uint64_t room)
{
	struct fault_hits *hits = &f->fs->hits;
	char path[2 * PATH_MAX], pattern[NAME_PATTERN_MAX] = "", *file, *line;
	const struct call_count *own;
	json_t *j;

	if (!c->sim->cfg->disk_stacks || hits->failed_calls == CALLS_MAX)
		return;
	if (fault_any_path(c, path, sizeof path))
		name_pattern(pattern, path);
	own = count_of(c);
	file = failed_call_file(c);
	j = json_pack("{s:s, s:s, s:s, s:s, s:I, s:I, s:s*, s:I, s:s}", "fault", f->spec.id, "node", own->node->name,
		      "call", c->row->name, "path", pattern, "when", count_matches(&hits->counts, own, pattern), "free",
		      (json_int_t)room, "file", file, "nth", own->all, "result", what);
	if (hits->failed_calls++ < STACKS_MAX && (!c->aio || c->aio->in_submission))
		json_object_set_new(j, "stack", c->sim->hooks->stack_json(c->sim, c->task));
	line = json_dumps(j, JSON_COMPACT);
	buf_addf(&c->sim->res->failed_calls, "%s\n", line ?: "");
	free(line);
	free(file);
	json_decref(j);
}

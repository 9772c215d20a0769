#include "report/lines/unreached.h"

#include "base/array.h"
#include "base/mem.h"
#include "binary/code/stack.h"
#include "binary/demangle.h"
#include "vclock/clock.h"

#include <stdlib.h>
#include <string.h>

/* ---- waits ---- */

/* Returns whether a wait that was about as long has expired in the node, in any run. */
static bool has_expired(const struct unreached *u, const struct unreached_wait *w)
{
	const int64_t expired_ms = (int64_t)map_count(&u->longest_expired, mix_text(0, w->node));

	return expired_ms * NS_PER_MS >= w->at.length_ns - w->at.length_ns / 10;
}

static int by_length(const void *a, const void *b)
{
	const struct unreached_wait *x = a, *y = b;

	if (x->at.length_ns != y->at.length_ns)
		return x->at.length_ns < y->at.length_ns ? -1 : 1;
	return strcmp(x->at.stack, y->at.stack);
}

/* Adds the wait, unless the list has its stack already, as from another replica. */
static void add_wait(struct unreached *u, const struct observed_wait *at, const struct observed_node *node)
{
	struct unreached_wait w = {.at = *at};

	for (size_t i = 0; i < u->nwaits; i++)
		if (!strcmp(u->waits[i].at.stack, at->stack))
			return;
	memcpy(w.node, node->name, sizeof w.node);
	ARRAY_APPEND(u->waits, u->nwaits, w);
	qsort(u->waits, u->nwaits, sizeof w, by_length);
}

void unreached_add_run(struct unreached *u, const struct observed *seen)
{
	const uint64_t lines = line_store_count_reached();
	size_t kept = 0;

	u->runs++;
	if (lines > u->lines_reached)
		u->last_run_with_new_lines = u->runs;
	u->lines_reached = lines;
	for (const struct observed_node *n = seen->node; n < seen->node + seen->run.nnodes; n++)
		if ((uint64_t)(n->longest_expired_ns / NS_PER_MS) >
		    map_count(&u->longest_expired, mix_text(0, n->name)))
			map_put(&u->longest_expired, mix_text(0, n->name),
				(void *)(intptr_t)(n->longest_expired_ns / NS_PER_MS));
	for (size_t i = 0; i < OBSERVED_OPEN_WAITS && seen->run.open_waits[i].length_ns; i++) {
		ENSURE(seen->run.open_waits[i].node < seen->run.nnodes);
		add_wait(u, &seen->run.open_waits[i], &seen->node[seen->run.open_waits[i].node]);
	}
	for (size_t i = 0; i < u->nwaits; i++)
		if (!has_expired(u, &u->waits[i]))
			u->waits[kept++] = u->waits[i];
	u->nwaits = kept;
}

/* ---- code ---- */

/* Returns the symbol's name as a stack has it, on the heap. */
static char *short_name(const char *symbol, const char *path)
{
	const bool is_go = !strcmp(strrchr(path, '.') ?: "", ".go");
	char *plain = is_go ? NULL : demangle(symbol);
	struct stack_frame frame = {.function = stack_printable(plain ?: symbol), .is_go = is_go};
	struct buf name = {0};

	stack_frame_name(&frame, &name);
	free(frame.function);
	free(plain);
	return name.data ?: xstrdup("??");
}

/* Adds the function with the `n` lines at `v` if it has a name and none of them ran, and otherwise its calls that did
 * not. */
static void add_function(struct unreached *u, const char *path, const struct table_line *v, size_t n)
{
	bool has_run = false, changes_files = false;

	for (size_t i = 0; i < n; i++) {
		has_run |= v[i].mark != LINE_NOT_RUN;
		changes_files |= v[i].changes_files;
	}
	if (!has_run && v->function)
		ARRAY_APPEND(u->functions, u->nfunctions,
			     (struct unreached_code){short_name(v->function, path), path, v->number, (uint32_t)n,
						     changes_files});
	for (size_t i = 0; (has_run || !v->function) && i < n; i++)
		if (v[i].mark == LINE_NOT_RUN && v[i].callee)
			ARRAY_APPEND(
				u->calls, u->ncalls,
				(struct unreached_code){short_name(v[i].callee, path), path, v[i].number, 1, true});
}

static int by_importance(const void *a, const void *b)
{
	const struct unreached_code *x = a, *y = b;

	if (x->changes_files != y->changes_files)
		return y->changes_files - x->changes_files;
	if (x->lines != y->lines)
		return x->lines > y->lines ? -1 : 1;
	return strcmp(x->path, y->path) ?: (x->line > y->line) - (x->line < y->line);
}

/* Removes the calls of the functions that never ran at all, because those are listed themselves. */
static void drop_redundant_calls(struct unreached *u)
{
	struct map names = {0};
	size_t kept = 0;

	for (size_t i = 0; i < u->nfunctions; i++)
		map_increment(&names, mix_text(0, u->functions[i].name));
	for (size_t i = 0; i < u->ncalls; i++)
		if (map_count(&names, mix_text(0, u->calls[i].name)))
			free(u->calls[i].name);
		else
			u->calls[kept++] = u->calls[i];
	u->ncalls = kept;
	map_clear(&names);
}

static uint64_t folder_key(const char *path)
{
	char *folder = xstrndup(path, (size_t)(basename(path) - path));
	const uint64_t key = mix_text(0, folder);

	free(folder);
	return key;
}

/*
 * Adds the calls of Go modules that never ran. Those of packages that have changed a file come first, because such a
 * package holds the program's data, while another may only have a feature that the program does not use.
 */
static void add_module_calls(struct unreached *u, const struct line_table *table)
{
	const struct table_call *end = table->module_calls + table->nmodule_calls;
	struct map active = {};

	for (const struct table_call *c = table->module_calls; c < end; c++)
		if (c->has_run)
			map_put(&active, folder_key(c->path), u);
	for (int wants_active = 1; wants_active >= 0; wants_active--)
		for (const struct table_call *c = table->module_calls; c < end; c++)
			if (!c->has_run && (map_get(&active, folder_key(c->path)) != nullptr) == wants_active)
				ARRAY_APPEND(u->calls, u->ncalls,
					     (struct unreached_code){short_name(c->callee, c->path), c->path, c->number,
								     1, true});
	map_clear(&active);
}

void unreached_find(struct unreached *u, const struct line_table *table)
{
	ENSURE(!u->nfunctions && !u->ncalls);
	for (const struct table_file *f = table->files; f < table->files + table->nfiles; f++)
		for (size_t from = 0, i = 1; i <= f->n; i++)
			if (i == f->n || f->lines[i].begins_function) {
				add_function(u, f->path, f->lines + from, i - from);
				from = i;
			}
	if (u->nfunctions)
		qsort(u->functions, u->nfunctions, sizeof *u->functions, by_importance);
	drop_redundant_calls(u);
	add_module_calls(u, table);
	for (size_t i = 0; i < table->ngaps && !u->unknown; i++)
		if (table->gaps[i].is_tested && table->gaps[i].why != LINES_INTERPRETED)
			u->unknown = &table->gaps[i];
}

void unreached_clear(struct unreached *u)
{
	for (size_t i = 0; i < u->nfunctions; i++)
		free(u->functions[i].name);
	for (size_t i = 0; i < u->ncalls; i++)
		free(u->calls[i].name);
	free(u->functions);
	free(u->calls);
	free(u->waits);
	map_clear(&u->longest_expired);
	*u = (struct unreached){0};
}

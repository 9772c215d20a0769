#include "search/hunt/walk/walk_list.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/parse/json_get.h"
#include "base/printable.h"
#include "binary/demangle.h"
#include "engine/threads/race.h"
#include "run/observed.h"
#include "search/explain/likely/likelihood.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

enum {
	FEW_PASSES = 16, /* a line with more passes counts as part of a loop */
	LOOP_HOLD_NS = 10000,
	LONG_LOOP_HOLD_NS = 50000,
	SHORT_HOLD_NS = 5000000, /* as long as an ordinary preemption, which Go's runtime does not end */
	LOOPS_WITHOUT_AIM = 4,
	OTHER_FILE_DISTANCE = 1 << 24,
};

/*
 * Appends a place at which to delay the test, unless the list has it already. It first completes the key that
 * identifies the place.
 */
static void add(struct walk_list *p, struct walk_place place, const json_t *site)
{
	place.key = mix_word(mix_word(mix_word(place.key, p->aim.series), place.kind),
			     (uint64_t)(place.kind == PLACE_LOOP ? place.round : place.pass));
	if (map_increment(&p->listed, place.key) > 1)
		return;
	place.site = site ? json_dumps(site, JSON_COMPACT) : NULL;
	ARRAY_APPEND(p->v, p->n, place);
}

static uint64_t line_key(const json_t *at)
{
	return mix_word(mix_text(0, json_text_at(at, "source")), (uint64_t)json_number_at(at, "line")) | 1;
}

/*
 * Adds a place at which to delay the test by `hold_ns` each time that it gets there, for as many times as fit into
 * `sum_ns`.
 */
static void add_holds(struct walk_list *p, struct walk_place place, const json_t *site, int64_t hold_ns, int64_t sum_ns)
{
	place.pass = 1;
	place.hold_ns = MAX(MIN(hold_ns, sum_ns), (int64_t)1);
	place.last_pass = MAX(sum_ns / place.hold_ns, (int64_t)1);
	add(p, place, site);
}

/*
 * Adds a line of a loop to the places at which to delay the test, with a brief delay in each iteration. A hot loop has
 * more iterations than a profile counts, so it is delayed in as many as the limit on all delays allows. Each delay
 * costs a trap, so they add up to more than LIKELY_DELAY_NS only if the user has supplied a report of the test's
 * failure.
 */
static void add_loop(struct walk_list *p, struct walk_place place, const json_t *site)
{
	const json_t *spec = json_object_get(site, "place");
	const int64_t passes = MAX(json_count_at(site, "passes"), (int64_t)1);

	place.kind = PLACE_LOOP;
	if (!json_flag_at(site, "capped")) {
		add_holds(p, place, spec, MIN(p->longest_ns / passes, (int64_t)SHORT_HOLD_NS), p->longest_ns);
		return;
	}
	add_holds(p, place, spec, LOOP_HOLD_NS, MIN(p->longest_ns, (int64_t)LIKELY_DELAY_NS));
	place.round += 2;
	if (p->aim.source)
		add_holds(p, place, spec, LONG_LOOP_HOLD_NS, p->longest_ns);
}

/* ---- the search profile ---- */

/*
 * Returns the function's name in a test's name, such as "test_put" for "tests/test_queue.py::Queue::test_put[3]". The
 * caller frees it.
 */
static char *function_of_test(const char *test)
{
	size_t end = strcspn(test, "[("), start;

	while (end && !isalnum((unsigned char)test[end - 1]))
		end--;
	for (start = end; start && (isalnum((unsigned char)test[start - 1]) || test[start - 1] == '_');)
		start--;
	return xstrndup(test + start, end - start);
}

/* Returns whether the demangled symbol contains `word` as a whole word. */
static bool names_function(const char *symbol, const char *word)
{
	char *plain = strstr(symbol, word) ? demangle(symbol) : NULL;
	const char *name = plain ? plain : symbol;
	bool names = false;

	for (const char *at = name; *word && !names && (at = strstr(at, word)); at++)
		names = (at == name || !isalnum((unsigned char)at[-1])) && !isalnum((unsigned char)at[strlen(word)]);
	free(plain);
	return names;
}

/*
 * Finds the file and the last profiled line of the test's function, or else a line of main(), and adds that file to
 * p->sources. Sites in inlined code are skipped: they have no function_line, and another file.
 */
static void find_test_source(struct walk_list *p, const json_t *sites)
{
	char *word = function_of_test(p->aim.test);
	const json_t *best = NULL, *in_main = NULL;

	for (size_t i = 0; i < json_array_size(sites); i++) {
		const json_t *site = json_array_get(sites, i), *at = json_object_get(site, "place");

		if (strcmp(json_text_at(site, "role"), "own") != 0 || !json_object_get(at, "source") ||
		    (json_object_get(at, "file") && !json_object_get(at, "function_line")))
			continue;
		if (!strcmp(json_text_at(at, "function"), "main"))
			in_main = at;
		if (names_function(json_text_at(at, "function"), word) &&
		    json_number_at(at, "line") > json_number_at(best, "line"))
			best = at;
	}
	free(word);
	best = best ? best : in_main;
	if (!best)
		return;
	p->test_line = (unsigned)json_count_at(best, "line");
	if (!strvec_has(&p->sources, json_text_at(best, "source")))
		strvec_add(&p->sources, json_text_at(best, "source"));
}

static void add_ends(struct walk_list *p, const char *file)
{
	json_t *site = json_pack("{s:s,s:s,s:s}", "at", "code", "file", file, "function", GOROUTINE_END);

	if (site)
		add_holds(p, (struct walk_place){.kind = PLACE_ENDS}, site, SHORT_HOLD_NS, p->longest_ns);
	json_decref(site);
}

static void note_site(struct walk_list *p, const json_t *site)
{
	const json_t *at = json_object_get(site, "place");
	const bool conflicts = !strcmp(json_text_at(site, "sharing"), "conflict");
	const uint64_t function = mix_text(mix_text(0, json_text_at(at, "file")), json_text_at(at, "function"));

	p->has_native_code |= json_object_get(at, "file") != NULL;
	if (conflicts)
		map_increment(&p->conflicts, line_key(at));
	if (p->aim.test && p->has_goroutines && json_object_get(at, "file"))
		add_ends(p, json_text_at(at, "file"));
	if (!p->aim.test && conflicts && json_flag_at(site, "capped") && p->n < LOOPS_WITHOUT_AIM)
		add_loop(p, (struct walk_place){.round = 1, .key = function}, site);
}

void walk_list_survey(struct walk_list *p, const json_t *profile)
{
	const json_t *sites = json_object_get(profile, "sites");

	p->has_goroutines |= json_count_at(profile, "goroutines") > 0;
	if (p->aim.test && !p->test_line)
		find_test_source(p, sites);
	for (size_t i = 0; i < json_array_size(sites); i++)
		if (!strcmp(json_text_at(json_array_get(sites, i), "role"), "own"))
			note_site(p, json_array_get(sites, i));
}

/* ---- lines and writes ---- */

static unsigned distance_of(const struct walk_list *p, const json_t *at)
{
	const bool is_first = !strcmp(json_text_at(at, "source"), p->sources.v[0]);
	const int64_t from = is_first && p->aim.source ? p->aim.line : p->test_line;

	return (unsigned)llabs(json_number_at(at, "line") - from) + (is_first ? 0 : OTHER_FILE_DISTANCE);
}

/*
 * Adds a source line to the places at which to delay the test: once for each of its executions if there are few, and
 * once for brief delays at all of them. Only the line's first entry in the profile counts, but a closure on the line of
 * its caller is a place of its own.
 */
static void add_line(struct walk_list *p, const json_t *site, const json_t *at)
{
	const json_t *spec = json_object_get(site, "place");
	const int64_t passes = json_count_at(site, "passes");
	const bool is_loop = json_flag_at(site, "capped") || passes > FEW_PASSES;
	struct walk_place place = {
		.key = mix_text(mix_text(line_key(at), json_text_at(spec, "function")), json_text_at(spec, "code")),
		.line = line_key(at),
		.distance = distance_of(p, at)};

	if (map_increment(&p->listed, place.key) > 1)
		return;
	for (int64_t pass = 1; pass <= (is_loop ? 1 : passes); pass++) {
		place.pass = place.last_pass = pass;
		place.round = pass == 1 ? is_loop : pass == passes ? 1 : 3;
		add(p, place, spec);
	}
	place.round = is_loop ? 0 : 2;
	if (passes > 1)
		add_loop(p, place, site);
}

/*
 * Returns the JSON object with the "source" and "line" of a thread profile's location `site`, if that lies in a file
 * with this name. Otherwise it returns NULL.
 */
static const json_t *line_in(const json_t *site, const char *source)
{
	const json_t *spec = json_object_get(site, "place");
	const json_t *at = json_object_get(spec, "file") ? json_object_get(site, "in") : spec;

	return strcmp(json_text_at(at, "source"), source) ? NULL : at;
}

/* Returns the number of trailing components that two paths share. Backslashes separate too, for Windows reports. */
static unsigned common_components(const char *a, const char *b)
{
	unsigned n = 0;

	for (size_t i = strlen(a), k = strlen(b);; i--, k--) {
		const bool both_begin = (!i || strchr("/\\", a[i - 1])) && (!k || strchr("/\\", b[k - 1]));

		n += both_begin;
		if (!i || !k || (!both_begin && a[i - 1] != b[k - 1]))
			return n;
	}
}

static unsigned likeness_to_report(const struct walk_list *p, const char *path)
{
	return p->aim.path ? common_components(p->aim.path, path) : 0;
}

/*
 * Adds the lines of the file named `source` that a thread profile has seen to the places at which to delay the test.
 * Many files may have one name, such as mod.rs. It takes the one with the test's function, and the one whose path ends
 * most like that of the failed assertion in the user's report. In a tie for the latter, it takes only the former.
 */
static void add_lines_of(struct walk_list *p, const json_t *sites, const char *source)
{
	char *function = function_of_test(p->aim.test ?: "");
	const char *of_test = NULL;
	unsigned best = 0;

	for (size_t i = 0; i < json_array_size(sites); i++) {
		const json_t *site = json_array_get(sites, i);
		const char *path = json_text_at(site, "path");

		if (!line_in(site, source))
			continue;
		best = MAX(best, likeness_to_report(p, path));
		if (names_function(json_text_at(json_object_get(site, "place"), "function"), function) &&
		    (!of_test || likeness_to_report(p, path) > likeness_to_report(p, of_test)))
			of_test = path;
	}
	for (size_t i = 0; i < json_array_size(sites); i++) {
		const json_t *site = json_array_get(sites, i), *at = line_in(site, source);
		const char *path = json_text_at(site, "path");

		if (at &&
		    ((of_test && !strcmp(path, of_test)) ||
		     (likeness_to_report(p, path) == best && (!of_test || likeness_to_report(p, of_test) < best))))
			add_line(p, site, at);
	}
	free(function);
}

void walk_list_add_lines(struct walk_list *p, const json_t *profile)
{
	for (size_t i = 0; i < p->sources.n; i++)
		add_lines_of(p, json_object_get(profile, "sites"), p->sources.v[i]);
}

void walk_list_add_write(struct walk_list *p, unsigned number, int64_t at_ns)
{
	add(p, (struct walk_place){PLACE_WRITE, .pass = number, .at_ns = at_ns}, NULL);
}

/* ---- the order ---- */

/*
 * Returns a number that orders the places at which to delay the test, lowest first. They go by place->round. Within a
 * round, the ends of goroutines are first, because one run covers them all. Lines with conflicting accesses follow, and
 * then other lines, each by their distance from the failed assertion or the test's end. A slow disk seldom matters
 * where there are lines, so writes are last, the latest first.
 */
static uint64_t rank_of(const struct walk_list *p, const struct walk_place *place)
{
	const uint64_t group = place->kind == PLACE_ENDS    ? 0
			       : place->kind == PLACE_WRITE ? 3
							    : 2 - (map_get(&p->conflicts, place->line) != NULL);
	const uint32_t within = place->kind == PLACE_WRITE ? UINT32_MAX - (uint32_t)place->pass : place->distance;

	return ((uint64_t)place->round << 8 | group) << 32 | within;
}

const struct walk_place *walk_list_next(const struct walk_list *p)
{
	const struct walk_place *best = NULL;

	for (size_t i = 0; i < p->n; i++)
		if (!map_get(&p->tried, p->v[i].key) && (!best || rank_of(p, &p->v[i]) < rank_of(p, best)))
			best = &p->v[i];
	return best;
}

void walk_list_mark_tried(struct walk_list *p, uint64_t key)
{
	map_increment(&p->tried, key);
}

void walk_list_mark_held(struct walk_list *p, uint64_t key)
{
	map_increment(&p->held, key);
}

/* ---- the summary ---- */

struct progress {
	struct map all, tried;
};

static void add_progress(struct progress *g, const char *what, const char *where, const char *how, struct buf *out)
{
	const size_t all = g->all.len, tried = g->tried.len;

	if (all && out->len)
		buf_adds(out, ", ");
	if (all && !tried)
		buf_addf(out, "no %s%s has been late yet", what, where);
	if (tried && all > tried)
		buf_addf(out, "%zu of ", tried);
	if (tried)
		buf_addf(out, "%s%zu %s%s%s %s %s", all == tried && all > 1 ? "each of " : "", all, what,
			 all == 1 ? "" : "s", where, all == tried || tried == 1 ? "was" : "were", how);
	map_clear(&g->all);
	map_clear(&g->tried);
}

void walk_list_describe(const struct walk_list *p, struct buf *out)
{
	struct progress lines = {0}, loops = {0}, writes = {0};
	struct buf files = {0};
	bool has_tried = false, has_ends = false;

	for (size_t i = 0; i < p->n; i++)
		has_tried |= map_get(&p->tried, p->v[i].key) != NULL;
	for (const struct walk_place *place = p->v; has_tried && place < p->v + p->n; place++) {
		struct progress *g = place->line ? &lines : place->kind == PLACE_WRITE ? &writes : &loops;
		const bool is_tried = map_get(&p->held, place->key);

		has_ends |= place->kind == PLACE_ENDS && is_tried;
		if (place->kind != PLACE_ENDS)
			map_increment(&g->all, place->line ?: place->key);
		if (place->kind != PLACE_ENDS && is_tried)
			map_increment(&g->tried, place->line ?: place->key);
	}
	for (size_t i = 0; i < p->sources.n; i++) {
		buf_adds(&files, i ? " and " : " of ");
		printable_add(&files, p->sources.v[i], strlen(p->sources.v[i]));
	}
	add_progress(&lines, "line", files.len ? files.data : "", "late once", out);
	add_progress(&loops, "loop", "", "slowed down by short delays", out);
	add_progress(&writes, "sampled write", " to a file", "late once", out);
	if (has_ends)
		buf_addf(out, "%sone run delayed the ends of goroutines", out->len ? ", " : "");
	buf_clear(&files);
}

void walk_list_clear(struct walk_list *p)
{
	for (size_t i = 0; i < p->n; i++)
		free(p->v[i].site);
	free(p->v);
	strvec_clear(&p->sources);
	map_clear(&p->listed);
	map_clear(&p->tried);
	map_clear(&p->held);
	map_clear(&p->conflicts);
}

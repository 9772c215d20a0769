/* What a hunt shows before its end: the drafts of its reports. */
#include "search/hunt/hunt_state.h"

#include "base/mem.h"
#include "run/line_store.h"
#include "search/explain/runs.h"

#include <inttypes.h>
#include <time.h>
#include <unistd.h>

/*
 * The pause after a measurement or a draft is at least so many times the CPU time that it took. NEWS_COST_FACTOR
 * applies when there is a new failure or cause to show.
 */
enum { COST_FACTOR = 100, NEWS_COST_FACTOR = 10 };
enum { MEASURE_MS = 100, DRAFT_MIN_MS = 2000, DRAFT_MAX_MS = 30000, AGE_DIVISOR = 60 };

/* Returns the CPU time of this process. Unlike wall-clock time, that does not grow while the hunt is suspended. */
static int64_t cpu_ms(void)
{
	return clock() / (CLOCKS_PER_SEC / 1000);
}

/* Returns the i-th failed run in the queue of triage if it has a new symptom, and otherwise NULL. */
static struct trial *unexplained(const struct triage *tr, size_t i)
{
	struct trial *t = tr->exams[i]->t;

	return t->dir && t->command.len && !t->known ? t : NULL;
}

/* Makes the provisional report files be rewritten soon, if `key`, a hash of a failure or its cause, is new. */
static void note_event(struct hunt *h, uint64_t key)
{
	if (map_increment(&h->watch.told, key) == 1)
		h->watch.draft_ms = h->watch.urgent_draft_ms;
}

static void note_cause(struct hunt *h, const struct find_record *f)
{
	uint64_t key = mix_text(0, f->dir ?: "");

	for (size_t i = 0; i < f->notes.n; i++)
		key = mix_text(key, f->notes.v[i].text);
	note_event(h, key);
}

/* Appends to `out` a provisional find for each symptom of the run that has no find yet. `t` may be NULL. */
static void add_unexplained(const struct finds *finds, struct trial *t, struct finds *out)
{
	for (size_t g = 0; t && g < finds->groups.n; g++) {
		const struct failure *failure = &finds->groups.v[g].failure;
		struct find *find;

		if (!failure_shown_by(failure, &t->res) || finds_of_group(finds, g) || finds_of_group(out, g))
			continue;
		find = finds_append(out, find_new(failure, t, t->dir));
		find_add_group(find, g);
		find_count(find, t->run);
		find_say_as(&find->record.notes, ROLE_NOTE, "not yet explained");
	}
}

static void write_drafts(struct hunt *h, int64_t pause_ms)
{
	struct reporter *r = &h->en.reporter;
	struct reach reach = {.takes_lines = r->reach.takes_lines, .outages = r->reach.outages};
	struct hunt_scope scope = {.requests = &reach.requests};
	struct finds provisional = {0};

	for (size_t i = 0; i < h->triage.nexams; i++)
		add_unexplained(&h->triage.finds, unexplained(&h->triage, i), &provisional);
	finds_set_usual_output(&h->triage.finds, h->usual_output);
	finds_set_usual_output(&provisional, h->usual_output);
	finds_report(&h->triage.finds, r);
	finds_report(&provisional, r);
	search_describe(h->search, &scope);
	r->document.tested = scope.tested;
	r->document.untested = scope.untested;
	r->pass.explored = scope.explored;
	reach_end(&reach);
	hunt_describe_cost(h);
	reporter_draft(r, &h->en.tally, &reach, pause_ms);
	strvec_clear(&scope.opaque);
	finds_clear(&provisional);
	reach_clear(&reach);
}

void hunt_measure(struct hunt *h)
{
	struct progress *progress = &h->en.reporter.document.progress;
	const int64_t began_ms = cpu_ms(), ms = sweep_now_ms() - h->en.reporter.start_ms;
	struct hunt_scope scope = {0};

	search_describe(h->search, &scope);
	progress_raise(progress, ms, SERIES_CLASSES, scope.classes);
	progress_raise(progress, ms, SERIES_LINES, line_store_count_reached());
	progress_raise(progress, ms, SERIES_FINDS, finds_failures(&h->triage.finds));
	strvec_clear(&scope.tested);
	strvec_clear(&scope.untested);
	strvec_clear(&scope.opaque);
	h->watch.measure_ms = sweep_now_ms() + MAX((cpu_ms() - began_ms) * COST_FACTOR, (int64_t)MEASURE_MS);
}

void hunt_watch(struct hunt *h)
{
	const int64_t now_ms = sweep_now_ms();
	const int64_t pause_ms = MIN(DRAFT_MIN_MS + h->en.tally.elapsed_ms / AGE_DIVISOR, (int64_t)DRAFT_MAX_MS);
	struct watch *w = &h->watch;
	int64_t began_ms;

	if (h->o->watcher)
		return;
	for (size_t i = 0; i < h->triage.finds.n; i++)
		note_cause(h, &h->triage.finds.v[i]->record);
	for (size_t i = 0; i < h->triage.nexams; i++)
		if (unexplained(&h->triage, i))
			note_event(h, mix_word(0, h->triage.exams[i]->t->run));
	if (now_ms >= MIN(w->measure_ms, w->draft_ms))
		hunt_measure(h);
	if (now_ms < w->draft_ms)
		return;
	began_ms = cpu_ms();
	write_drafts(h, MAX(pause_ms, w->cost_ms * COST_FACTOR));
	w->cost_ms = cpu_ms() - began_ms;
	w->draft_ms = sweep_now_ms() + MAX(pause_ms, w->cost_ms * COST_FACTOR);
	w->urgent_draft_ms = sweep_now_ms() + w->cost_ms * NEWS_COST_FACTOR;
}

void hunt_begin_watch(struct hunt *h)
{
	struct reporter *r = &h->en.reporter;

	if (!h->o->watcher && !h->journal && !h->o->run.html_path)
		page_files_open_live(&r->live_page);
	hunt_watch(h);
	if (h->memory.opening.len && !h->o->run.quiet)
		reporter_message(r, "%s", h->memory.opening.data);
	if (r->live_page.path && !h->o->run.quiet && isatty(STDERR_FILENO))
		reporter_message(r, "to watch the hunt, open %s", r->live_page.path);
}

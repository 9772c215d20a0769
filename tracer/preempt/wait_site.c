#include "tracer/preempt/wait_site.h"

#include "base/mem.h"
#include "binary/code/code_cache.h"
#include "binary/code/code_scan.h"
#include "tracer/core/gmem.h"
#include "tracer/patch/detour.h"
#include "tracer/patch/insn.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/preempt/block.h"
#include "tracer/preempt/busy.h"
#include "tracer/preempt/count.h"
#include "tracer/preempt/generated.h"
#include "tracer/sandbox/files.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

enum {
	STEPS = 20000,
	STEPS_FAR = 200000, /* of one that may compute, and has come by nothing that a detour could count */
	OFTEN = 40,         /* a site is passed at least so many times meanwhile */
	OFTEN_FAR = 4,
	OFTEN_ENTRY = 2,    /* of what generated code calls: it goes round for long in between */
	PLACES_MAX = 16384,
	STEPS_NEAR = 8192,
	PATH_STEPS = 8 * STEPS_NEAR,
	PATH_STEPS_MAX = 2 * PATH_STEPS, /* of a path that has begun to repeat by then */
	LEAD_IN_STEPS = PATH_STEPS, /* an interpreter needs them to get from a syscall into its loop */
	DISTANCE_NEAR = 1024, /* steps between two passes */
	OFTEN_NEAR = PATH_STEPS / DISTANCE_NEAR,
};

struct place {
	uint64_t pc;
	unsigned times;
	unsigned last;    /* 1 + its latest index in the path */
	unsigned covered; /* steps between passes that follow each other closely */
	bool fits; /* a detour can stand there */
	bool entry; /* the first such place behind a call that generated code has made into a file's */
};

/* The mapping that the thread was in last. */
struct region {
	uint64_t lo, hi;
	bool of_file;
};

struct walk {
	struct task *t;
	const struct count_held *held;
	struct insns insns;
	struct map at; /* rip -> 1 + index into place[] */
	struct place place[PLACES_MAX];
	size_t n;
	unsigned path[PATH_STEPS_MAX], steps; /* the program's own instructions, as indexes into place[] */
	struct region region;
	bool entered; /* from generated code, and no place that fits has come yet */
	bool close_call; /* slightly different counts could have given another site than the last one chosen */
	bool steady;     /* that site is passed throughout the sample */
	int status;
};

int64_t task_cpu_ms(const struct task *t)
{
	/* Of a whole process only, others' threads have none: MAKE_PROCESS_CPUCLOCK(pid, CPUCLOCK_SCHED) of
	 * linux/posix-timers.h. No other thread runs meanwhile. */
	clockid_t clock = (clockid_t)(~(unsigned)t->tgid << 3 | 2);
	struct timespec ts;

	if (syscall(SYS_clock_gettime, clock, &ts) < 0)
		return 0;
	return ts.tv_sec * 1000 + ts.tv_nsec / 1000000;
}

/* Executes one instruction; false: the walk is over. */
static bool one_step(struct walk *w, const struct regs *r)
{
	const struct insn *i = insns_get(&w->insns, w->t->tid, r->pc);

	if (count_ends_sample(w->t->sim, w->t, w->held, r->pc))
		return false;
	return (!i->ends || insn_unseen_call(i, r, w->t->sim->intercepted)) && count_pass(w->t->sim, w->t, &w->status);
}

/* The file mapping that holds rip, private and executable; false: the code is no file's. */
static bool file_of(struct sim *s, pid_t tid, uint64_t rip, struct gm_mapping *m)
{
	return gm_mapping_at(s, tid, rip, m) && m->file[0] == '/' && m->perm[3] == 'p';
}

bool task_in_file_code(struct sim *s, const struct task *t)
{
	struct regs r;
	struct gm_mapping m;

	pt_getregs(t->tid, &r);
	return file_of(s, t->tid, r.pc, &m);
}

/* Generated code is not touched. */
static bool takes_detour(struct sim *s, const struct task *t, uint64_t rip)
{
	struct gm_mapping m;

	/* Where a point stands, a site can: it comes first in the next run. */
	return (detour_length(t, rip) || patch_owner_at(t, rip, NULL) == PATCH_POINT) && file_of(s, t->tid, rip, &m);
}

/* What generated code calls is the same whenever the walk begins; which way that takes changes as a JVM goes round. */
static bool enters(struct walk *w, uint64_t rip)
{
	struct region *r = &w->region;
	const bool was_file = r->of_file;
	struct gm_mapping m;

	if (detour_is_ours(w->t, rip))
		return false;
	if (rip < r->lo || rip >= r->hi) {
		if (!gm_mapping_at(w->t->sim, w->t->tid, rip, &m))
			m = (struct gm_mapping){.lo = rip, .hi = rip + 1};
		*r = (struct region){m.lo, m.hi, m.file[0] == '/' && m.perm[3] == 'p'};
		if (r->of_file && !was_file)
			w->entered = true;
		else if (!r->of_file)
			w->entered = false;
	}
	if (!w->entered || !takes_detour(w->t->sim, w->t, rip))
		return false;
	w->entered = false;
	return true;
}

static bool note(struct walk *w, uint64_t rip)
{
	uintptr_t i = (uintptr_t)map_get(&w->at, rip);

	const bool entry = !busy_has_one_rule(w->t->sim) && enters(w, rip);

	if (!i) {
		if (w->n == PLACES_MAX)
			return false;
		w->place[w->n] = (struct place){.pc = rip};
		i = ++w->n;
		map_put(&w->at, rip, (void *)i);
	}
	w->place[i - 1].times++;
	w->place[i - 1].entry |= entry;
	if (w->steps < PATH_STEPS_MAX && !detour_is_ours(w->t, rip))
		w->path[w->steps++] = (unsigned)i - 1;
	return true;
}

/* The way may take longer than the run has left: steps cost 40 us on some machines. */
static bool go_round(struct walk *w, unsigned steps)
{
	enum { OFTEN_ENOUGH = 4096 };
	struct regs r;

	for (unsigned i = 0; i < steps; i++) {
		if (!(i % OFTEN_ENOUGH) && real_ms() >= w->t->sim->deadline_ms)
			return false;
		pt_getregs(w->t->tid, &r);
		if (!note(w, r.pc) || !one_step(w, &r))
			return false;
	}
	return true;
}

static void set_name(struct site *out, const char *path)
{
	const char *base = strrchr(path, '/');

	base = base ? base + 1 : path;
	snprintf(out->file, sizeof out->file, "%.*s", (int)sizeof out->file - 1, base);
}

static bool fill(struct sim *s, struct task *t, const struct place *p, struct site *out)
{
	struct gm_mapping m;
	bool ok, of_file = file_of(s, t->tid, p->pc, &m);
	const char *file = of_file ? m.file : proc_host(t->thread->proc)->exe;
	int fd;

	*out = (struct site){.offset = of_file ? p->pc - m.lo + m.off : p->pc, .generated = !of_file};
	fd = view_open(file, O_RDONLY | O_CLOEXEC);
	if (fd < 0)
		return false;
	set_name(out, file);
	ok = site_file(fd, &out->digest, &out->size);
	close(fd);
	if (out->generated && busy_has_one_rule(s))
		out->from_turn = s->turn;
	return ok && !(s->cfg->sites && sites_have(s->cfg->sites, out));
}

/*
 * Those that a detour can serve come first: each hit of a breakpoint is felt. Among them the lowest address, so that the
 * same place is found wherever in the loop the walk began. Far away, the one that is passed least: what is passed several
 * times in a row says little of how far it is around the loop.
 */
static int by_worth(const void *a, const void *b)
{
	const struct place *x = a, *y = b;

	if (x->entry != y->entry)
		return x->entry ? -1 : 1;
	if (x->fits != y->fits)
		return x->fits ? -1 : 1;
	return x->pc < y->pc ? -1 : 1;
}

static int by_rarity(const void *a, const void *b)
{
	const struct place *x = a, *y = b;

	if (x->entry || y->entry || x->times == y->times)
		return by_worth(a, b);
	return x->times < y->times ? -1 : 1;
}

static bool choose(struct sim *s, const struct walk *w, unsigned often, bool waits, struct site *out)
{
	struct place *p = xcalloc(w->n + 1, sizeof *p);
	bool found = false;
	size_t n = 0;

	for (size_t i = 0; i < w->n; i++) {
		if (w->place[i].times < (w->place[i].entry ? OFTEN_ENTRY : often) || detour_of(w->t, w->place[i].pc))
			continue;
		p[n] = w->place[i];
		p[n].fits = takes_detour(s, w->t, p[n].pc);
		n += p[n].fits || waits;
	}
	qsort(p, n, sizeof *p, often == OFTEN_FAR ? by_rarity : by_worth);
	for (size_t i = 0; i < n && !found; i++)
		found = fill(s, w->t, &p[i], out);
	free(p);
	return found;
}

/* Until what generated code calls has been seen twice, if it has been seen at all: or it would depend on where the walk began. */
static bool go_far(struct walk *w)
{
	unsigned most = 0;

	if (!go_round(w, STEPS_FAR))
		return false;
	for (size_t i = 0; i < w->n; i++)
		if (w->place[i].entry)
			most = MAX(most, w->place[i].times);
	return most != 1 || go_round(w, STEPS_FAR);
}

static enum wait_site find_v1(struct sim *s, struct walk *w, bool waits, bool far, struct site *out)
{
	if (!go_round(w, STEPS))
		return WAIT_SITE_NONE;
	if (choose(s, w, OFTEN, waits, out) || (!waits && far && go_far(w) && choose(s, w, OFTEN_FAR, false, out)))
		return WAIT_SITE_FOUND;
	return WAIT_SITE_FULL;
}

/* ---- from time model 2 on ---- */

/* The ways to count an instruction, the cheapest first. */
enum way { WAY_INSTRUCTION, WAY_WINDOW, WAY_GENERATED, WAY_BREAKPOINT };

/* The bytes from rip on that a jump may replace, as an analysis of the function shows; 0: too few. */
static unsigned window_at(struct sim *s, const struct task *t, uint64_t rip)
{
	const struct code_insn *first;
	struct code_function f;
	struct gm_mapping m;
	struct code_map *map;
	struct code_body body;
	unsigned window = 0;
	uint64_t address;

	if (!file_of(s, t->tid, rip, &m) || !(map = code_cache_open(&s->code_cache, m.file)))
		return 0;
	if (code_map_address(map, rip - m.lo + m.off, &address) && code_map_find(map, address, &f)) {
		if (code_scan(map, &f, &body) && (first = code_body_find(&body, address)))
			window = code_window(map, &body, first);
		code_body_clear(&body);
	}
	return window;
}

static bool can_count(struct sim *s, struct task *t, uint64_t rip, enum way way, unsigned *window)
{
	struct gm_mapping m;

	*window = 0;
	switch (way) {
	case WAY_INSTRUCTION:
		return takes_detour(s, t, rip);
	case WAY_WINDOW:
		*window = window_at(s, t, rip);
		return *window;
	case WAY_GENERATED:
		*window = generated_fits(t, rip);
		return *window && !file_of(s, t->tid, rip, &m) && m.perm[3] == 'p' && detour_has_room(s, t, rip);
	case WAY_BREAKPOINT:
		break;
	}
	return true;
}

static int by_times(const void *a, const void *b)
{
	const struct place *x = a, *y = b;

	if (x->times != y->times)
		return x->times > y->times ? -1 : 1;
	return x->pc < y->pc ? -1 : 1;
}

/* How well a line below p[i] separates the most frequent instructions from the rest: a wide gap is best, and an early one. */
static uint64_t line_score(const struct place *p, size_t n, size_t i)
{
	const unsigned bottom = p[0].times - p[0].times / 4 - 1;
	const uint64_t gap = p[i].times - (i + 1 < n ? p[i + 1].times : 0);

	return p[i].times > bottom ? gap * (p[i].times - bottom) : 0;
}

struct line {
	unsigned least;     /* the fewest passes that count as equal to those of p[0] */
	unsigned low, high; /* the counts of an irregular loop vary, so another walk could give any value in this range */
};

static struct line draw_line(const struct place *p, size_t n)
{
	enum { CLEAR_LEAD = 16 };
	struct line line;
	size_t best = 0;

	for (size_t i = 0; i < n; i++)
		if (line_score(p, n, i) > line_score(p, n, best))
			best = i;
	line.least = line.low = line.high = p[best].times;
	for (size_t i = 0; i < n; i++)
		if (line_score(p, n, i) * CLEAR_LEAD > line_score(p, n, best)) {
			line.low = MIN(line.low, p[i].times);
			line.high = MAX(line.high, p[i].times);
		}
	return line;
}

/* Whether an instruction in the line's range could change which address is the lowest. */
static bool line_matters(const struct place *p, size_t n, const struct line *line, uint64_t lowest)
{
	for (size_t i = 0; i < n; i++)
		if (p[i].times >= line->low && p[i].times < line->high && p[i].pc <= lowest)
			return true;
	return false;
}

/*
 * The lowest address among the most frequent instructions that can be counted in this way. They are on every path through the
 * loop.
 */
static bool choose_frequent(struct sim *s, struct walk *w, const struct place *p, size_t n, enum way way, struct site *out)
{
	enum { WINDOWS_MAX = 32 }; /* each takes an analysis of its function */
	const struct place *best = NULL;
	struct line line = {0};
	unsigned best_window = 0, window, tried = 0;

	for (size_t i = 0; i < n && p[i].times >= line.least && (way != WAY_WINDOW || tried < WINDOWS_MAX); i++) {
		if (best && p[i].pc > best->pc)
			continue;
		tried++;
		if (!can_count(s, w->t, p[i].pc, way, &window))
			continue;
		line = best ? line : draw_line(p + i, n - i);
		best = &p[i];
		best_window = window;
	}
	if (!best || !fill(s, w->t, best, out))
		return false;
	out->window = best_window;
	w->close_call = line_matters(p, n, &line, best->pc);
	s->res->sample = (struct loop_sample){.turn = s->turn, .address = best->pc, .passes = best->times};
	return true;
}

static enum wait_site choose_any_way(struct sim *s, struct walk *w, unsigned often, unsigned covered, bool waits, struct site *out)
{
	struct place *p = xcalloc(w->n + 1, sizeof *p);
	enum wait_site found = WAIT_SITE_FULL;
	size_t n = 0;

	for (size_t i = 0; i < w->n; i++) {
		if (w->place[i].times < often || w->place[i].covered < covered || detour_is_ours(w->t, w->place[i].pc))
			continue;
		p[n++] = w->place[i];
		if (count_site_at(w->t, w->place[i].pc) >= 0)
			found = WAIT_SITE_NONE;
	}
	qsort(p, n, sizeof *p, by_times);
	for (enum way way = WAY_INSTRUCTION; found == WAIT_SITE_FULL && way <= (waits ? WAY_BREAKPOINT : WAY_GENERATED); way++)
		if (choose_frequent(s, w, p, n, way, out))
			found = WAIT_SITE_FOUND;
	free(p);
	return found;
}

/* The steps at the path's end that repeat its beginning, by the prefix function of Knuth, Morris and Pratt. */
static unsigned repeated_steps(const struct walk *w)
{
	unsigned *border = xcalloc(w->steps + 1, sizeof *border), k = 0;

	for (unsigned i = 1; i < w->steps; i++) {
		while (k && w->path[i] != w->path[k])
			k = border[k - 1];
		k += w->path[i] == w->path[k];
		border[i] = k;
	}
	free(border);
	return k;
}

static void forget_passes(struct walk *w)
{
	for (size_t i = 0; i < w->n; i++)
		w->place[i].times = 0;
}

/* Counts only the last `span` steps of the path, and scales the passes to PATH_STEPS. */
static void count_span(struct walk *w, unsigned span)
{
	forget_passes(w);
	for (unsigned i = 1; i <= w->steps; i++) {
		struct place *p = &w->place[w->path[i - 1]];

		if (i > w->steps - span) {
			p->times++;
			p->covered += i - p->last <= DISTANCE_NEAR ? i - p->last : 0;
		}
		p->last = i;
	}
	for (size_t i = 0; i < w->n; i++)
		w->place[i].times = (unsigned)((uint64_t)w->place[i].times * PATH_STEPS / span);
}

/*
 * A loop may call its runtime once in many rounds, and the passes of an instruction there would say little of the loop's work.
 * So one that covers most of the path comes first.
 */
static enum wait_site choose_near(struct sim *s, struct walk *w, unsigned span, bool waits, struct site *out)
{
	const enum wait_site found = choose_any_way(s, w, OFTEN_NEAR, span / 2, waits, out);

	w->steady = found == WAIT_SITE_FOUND;
	return found == WAIT_SITE_FULL ? choose_any_way(s, w, OFTEN_NEAR, 0, waits, out) : found;
}

/* A sample of four times the length halves the error of its counts. A trap ends the whole search, as in any sample. */
static void choose_from_longer_sample(struct sim *s, struct walk *w, unsigned span, bool waits, struct site *out)
{
	enum { FACTOR = 4 };
	struct site site;

	if (!go_round(w, (FACTOR - 1) * PATH_STEPS))
		return;
	for (size_t i = 0; i < w->n; i++)
		w->place[i].times /= FACTOR;
	if (choose_near(s, w, span, waits, &site) == WAIT_SITE_FOUND)
		*out = site;
}

/* The counts of one whole period are the same wherever the walk began. */
static enum wait_site find_near(struct sim *s, struct walk *w, bool waits, struct site *out)
{
	unsigned period = 0, most = PATH_STEPS, span;
	enum wait_site found;

	for (unsigned steps = 0; !period && steps < most && w->n <= PLACES_MAX - STEPS_NEAR; steps += STEPS_NEAR) {
		unsigned repeated;

		if (!go_round(w, STEPS_NEAR))
			return WAIT_SITE_NONE;
		repeated = repeated_steps(w);
		period = 2 * repeated >= w->steps ? w->steps - repeated : 0;
		most = repeated >= STEPS_NEAR ? PATH_STEPS_MAX : PATH_STEPS;
	}
	span = period ? period : MAX(w->steps, 1u);
	count_span(w, span);
	found = choose_near(s, w, span, waits, out);
	/* A second sample seldom reaches a loop in generated code, so there the first one decides. */
	if (found == WAIT_SITE_FOUND && !period && w->close_call && out->generated && !s->cfg->resample.turn)
		choose_from_longer_sample(s, w, span, waits, out);
	if (found == WAIT_SITE_FULL && period)
		found = choose_any_way(s, w, 1, 0, waits, out);
	s->res->sample.exact = period;
	return found;
}

static enum wait_site find(struct sim *s, struct walk *w, bool waits, bool far, struct site *out)
{
	enum wait_site found = find_near(s, w, waits, out);

	if (found == WAIT_SITE_FULL && far) {
		forget_passes(w); /* they are scaled */
		if (go_round(w, STEPS_FAR))
			found = choose_any_way(s, w, OFTEN_FAR, 0, waits, out);
	}
	s->res->sample.waits = waits;
	return found;
}

static struct walk *walk_new(struct task *t, const struct count_held *held)
{
	struct walk *w = xnew(struct walk);

	w->t = t;
	w->held = held;
	w->region.of_file = true; /* it begins anywhere */
	insns_init(&w->insns);
	return w;
}

static void walk_free(struct walk *w)
{
	insns_clear(&w->insns);
	map_clear(&w->at);
	free(w);
}

enum wait_site wait_site_find(struct sim *s, struct task *t, const struct count_held *held, bool waits, bool far, int *status)
{
	struct walk *w = walk_new(t, held);
	const enum wait_site found = (busy_has_one_rule(s) ? find : find_v1)(s, w, waits, far, &s->res->site);

	*status = w->status;
	walk_free(w);
	return *status ? WAIT_SITE_STOP : found;
}

static bool lead_in(struct walk *w)
{
	struct block_runner block;
	struct regs r;

	block_begin(&block, w->t, &w->insns);
	for (unsigned left = LEAD_IN_STEPS; left;) {
		unsigned n;

		pt_getregs(w->t->tid, &r);
		/* At the first step, the thread may still be in a syscall that changes its registers, such as rt_sigreturn. */
		n = left < LEAD_IN_STEPS ? block_run(&block, &r, left, &w->status) : 0;
		if (w->status || (!n && !one_step(w, &r)))
			return false;
		left -= n ? n : !detour_is_ours(w->t, r.pc);
	}
	return true;
}

/* Each site that the first sample could have chosen is frequent in its loop, so the answer seldom depends on that choice. */
static bool is_same_loop(const struct walk *w, const struct loop_sample *first)
{
	const uintptr_t i = (uintptr_t)map_get(&w->at, first->address);

	return i && w->place[i - 1].times >= first->passes / 2 && w->place[i - 1].times <= first->passes * 2;
}

/*
 * All loops in a generated interpreter share its instructions, so is_same_loop() proves nothing there, and another run may
 * reject this sample. If the sample's site is in a file and is passed only in bursts, it has probably seen the runtime
 * prepare the loop.
 */
void wait_site_resample(struct sim *s, struct task *t, const struct count_held *held)
{
	const struct loop_sample *first = &s->cfg->resample;
	struct walk *w = walk_new(t, held);
	struct gm_mapping m;
	const bool found = lead_in(w) && find(s, w, first->waits, true, &s->res->site) == WAIT_SITE_FOUND;
	const bool first_in_file = found && file_of(s, t->tid, first->address, &m);

	if (found && is_same_loop(w, first) && (first_in_file || s->res->site.generated || w->steady))
		s->res->sample.exact = first_in_file && !s->res->site.generated;
	else
		s->res->sample = (struct loop_sample){0};
	walk_free(w);
}

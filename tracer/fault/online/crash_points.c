/*
 * The generator crash-points works through the *pairs* of a class of crash point and a variant (variants.h). It takes
 * an untried pair as soon as it meets one. Otherwise it chooses a class at random, and takes its least tried variant.
 * The setting tried= has the counts of earlier runs, and run_result.crash_pairs gets the pairs of this one.
 *
 * A class is the program, the syscall, the pattern of its file, the sorts of operation that are pending, and whether
 * the node is recovering. With only=error, the run takes only disk errors, and has further points: reads, opens,
 * and the syscalls of a recovery. Stored runs repeat these choices, so a change needs a row of run/behaviours.def.
 */
#include "base/mem.h"
#include "kernel/abi/syscalls.h"
#include "base/mix.h"
#include "run/behaviour.h"
#include "tracer/disk/latency.h"
#include "tracer/fault/fault_data.h"
#include "tracer/fault/fault_effects.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/online/handover.h"
#include "tracer/fault/online/variants.h"

#include <string.h>

enum {
	FIRST_ACKS = 4,       /* the orphan rule waits for so many acknowledgements in the first try of a crash */
	FIRST_ERROR_ACKS = 2, /* the same for a disk error */
	ACKS_MAX = 32,        /* later tries choose the number at random, up to this */
	GAP_MAX = 2,          /* the most acknowledgements that a node makes between two of its pairs */
	SILENT_EVENTS = 64,   /* after so many changes and syncs without a send, a recovery or a gap is over */
	RARER = 4,            /* once tried, changes and the variants after CRASH_DATA are chosen so much less often */
};

/* The constants of only=error. */
enum {
	READ_BACK_ACKS = 8, /* the acknowledgements after a failed syscall, in which clients can read its damage */
	FURTHER_ERRORS = 2, /* the most syscalls that fail after a pair's own, before the node's next send */
	POSITION_STEP = 4,  /* each class of a file's reads or writes reaches so many times as far as the one before */
	POSITIONS = 5,      /* the number of those classes */
};

#define READ_CALLS "read+pread64+readv+preadv+preadv2"

/* A node that has been up for this long has finished its recovery, even if no client has come yet. */
static const int64_t recovery_max_ns = 100 * NS_PER_MS;

/* The errors that may follow that of a pair, if the node goes on instead of stopping. */
struct error_series {
	unsigned left;        /* how many more there may be */
	unsigned incarnation; /* the one that got the pair's error */
	uint64_t site;        /* that of the pair's error */
	bool stays_at_site;   /* they hit only that site */
	bool was_reported;    /* the run has reported PAIR_IGNORED */
};

struct watched_node {
	struct error_series series;
	struct orphans orphans;
	uint32_t pair;          /* the key of the pair that has left the orphans */
	unsigned recovered;     /* the last incarnation that has finished its recovery */
	unsigned silent_events; /* the changes and syncs since its last send or pair */
	unsigned gap;           /* the acknowledgements that must precede its next pair */
	unsigned erred;         /* the last incarnation whose recovery has got a disk error, plus one */
	uint64_t last_change;   /* a hash of the syscall and the file of its last change or sync */
	bool has_changed;       /* it has changed or synced a file since its last send */
	bool has_sent;
	bool is_known;     /* `variants` has been computed */
	unsigned variants; /* a bit for each variant that the settings allow on this node */
};

struct crash_points {
	struct online online;
	struct callset syncs, files, reads;
	bool takes_errors;     /* it has only=error, and the further points of that setting */
	uint64_t met_tries;    /* the sum of the earlier tries of the pairs in `met` */
	struct map is_data;    /* by node, syscall and pattern: 1 if such a syscall has acted on the node's data */
	struct map positions;  /* by node, pattern and direction: the reads or writes since an open or a sync */
	struct map tries, met; /* by the key of a pair */
	struct online_classes classes;
	int64_t pairs_left;
	struct handover handover;
	struct watched_node node[ONLINE_NODES_MAX];
};

/* ---- what the settings allow ---- */

/* Returns whether the setting, a list of nodes, includes this one. An absent setting includes all. */
static bool includes_node(const struct online *o, const char *setting, const struct node *n)
{
	const char *names = fault_spec_text(&o->entry->spec, setting);
	struct node *named[ONLINE_NODES_MAX];

	for (unsigned i = names ? fault_parse_nodes(o->entry->fs, names, named, ARRAY_LEN(named)) : 0; i-- > 0;)
		if (named[i] == n)
			return true;
	return !names;
}

static unsigned allowed_variants(const struct online *o, const struct node *n)
{
	unsigned set = 0;

	if (node_is_dependency(n) || !includes_node(o, "nodes", n))
		return 0;
	for (enum variant v = 0; v < VARIANTS; v++) {
		const struct fault_kind *kind = fault_spec_of(variant_kind(v)).kind;

		if (fault_spec_may_inject(&o->entry->spec, kind) && fault_takes_part(o->entry->fs, n, kind) &&
		    (variant_family(v) != PAIR_ERROR || includes_node(o, "stores", n)))
			set |= 1U << v;
	}
	return set >> CRASH_DATA & 1 ? set & ~(1U << LOSE_NOTHING) : set;
}

/*
 * Returns whether the last phase without faults has begun. No disk error may follow that, because a node that stops
 * after it would go unchecked.
 */
static bool is_past_checks(const struct online *o)
{
	const int64_t checks = online_setting(o, "checks");

	return checks && o->entry->fs->fault_ends >= checks;
}

/* Returns whether files= admits the point: it lists the syscall's file, or that of the newest pending operation. */
static bool is_at_files(const struct online *o, const struct point *at)
{
	const char *files = fault_spec_text(&o->entry->spec, "files");

	return !files || crash_pairs_lists(files, at->place->pattern) || crash_pairs_lists(files, at->pending.newest);
}

/* ---- faults ---- */

static void report(const struct point *at, uint32_t key, enum pair_news news, unsigned fault)
{
	const struct crash_pair record = {key, news, fault};

	buf_add(&at->c->sim->res->crash_pairs, &record, sizeof record);
}

/* Returns whether the variant is a failed removal or truncation of a file, under only=error. */
static bool is_failed_removal(const struct crash_points *p, const struct point *at, enum variant v)
{
	return p->takes_errors && v == CALL_ERROR &&
	       (strstr(at->c->row->name, "unlink") || strstr(at->c->row->name, "truncate"));
}

/*
 * Returns after how many acknowledgements the power fails at the latest, in the first try of a variant. After a failed
 * removal that is at once, because the node's next request may replace the file that has stayed, such as a journal.
 */
static int64_t first_acks(const struct crash_points *p, const struct point *at, enum variant v)
{
	if (v == CALL_ERROR && p->takes_errors)
		return is_failed_removal(p, at, v) ? 1 : READ_BACK_ACKS;
	return variant_family(v) == PAIR_ERROR ? FIRST_ERROR_ACKS : FIRST_ACKS;
}

/*
 * Returns whether this try of the variant is a crash that no power loss follows. Every other crash before a change is
 * one, beginning with the first. The power loss would undo the first half of the interrupted work, such as a removal
 * before a rename, and so could repair the damage before a client sees it. A cluster hides that damage anyway, and its
 * handover needs the power loss.
 */
static bool is_crash_alone(const struct online *o, const struct point *at, enum variant v, uint64_t tries)
{
	return variant_family(v) == PAIR_CRASH && at->event == AT_CHANGE && tries % 2 == 0 &&
	       !online_setting(o, "isolation") && run_has(at->c->sim->cfg, BEHAVIOUR_PAIRS_OF_ALL_ERRORS);
}

/*
 * Adds the first fault of a variant that has been tried `tries` times, and returns whether it could. After a crash or
 * an error, the orphan rule mostly goes on.
 */
static bool inject(struct crash_points *p, const struct point *at, enum variant v, uint64_t tries)
{
	struct online *o = &p->online;
	struct watched_node *w = &p->node[at->node->index];
	struct fault_spec spec = variant_fault(v, at, o);

	if (variant_family(v) == PAIR_POWER)
		return handover_cut_power(&p->handover, o, &spec, at->c, at->place);
	fault_spec_put_text(&spec, "node", at->node->name);
	if (variant_family(v) == PAIR_CRASH)
		fault_spec_put(&spec, "downtime", online_setting(o, "crash-down") ?: orphans_crash_downtime_ns(o));
	else if (v == GRACEFUL_STOP)
		fault_spec_put(&spec, "downtime", online_setting(o, "down"));
	if (!online_add(o, &spec, at->c, at->place))
		return false;
	if (p->takes_errors && at->in_recovery) {
		/* Another power loss would lead to another recovery, and the run would take no other pairs. */
		w->orphans = (struct orphans){};
		w->erred = at->node->incarnation + 1;
	} else if (variant_orphans(v, at) && (w->variants >> LOSE_ALL & 1) && !is_crash_alone(o, at, v, tries)) {
		orphans_begin(&w->orphans, at->c->sim, variant_orphans(v, at),
			      tries ? draw_magnitude(&o->entry->rng, 1, ACKS_MAX) : first_acks(p, at, v));
		w->orphans.has_changed = is_failed_removal(p, at, v); /* so the very next send is an acknowledgement */
	}
	return true;
}

static bool is_past_recovery(const struct point *at)
{
	return fault_now(at->c->sim->faults) - node_host(at->node)->up_since_ns > recovery_max_ns;
}

/* Adds the power loss that the orphan rule asks for at this syscall. */
static void end_sequence(struct crash_points *p, const struct point *at)
{
	struct watched_node *w = &p->node[at->node->index];
	struct fault_spec spec = fault_spec_of("power");

	if (!w->orphans.has_acked && is_past_recovery(at))
		report(at, w->pair, PAIR_ENDED_IDLE, 0);
	orphans_lose(&w->orphans, at->c, &spec);
	spec.after = at->event == AT_SEND;
	handover_cut_power(&p->handover, &p->online, &spec, at->c, at->place);
	w->orphans = (struct orphans){0};
	w->gap = 1;
}

/* ---- pairs ---- */

struct choice {
	enum variant variant; /* VARIANTS if the point has none to take */
	uint32_t key;
	uint64_t rank; /* 0 for an untried pair */
};

/*
 * Returns whether the variant leaves another state on the run's file system than on ext4, and so is a pair of its own.
 * On xfs and btrfs, the loss of only the writes leaves an empty file where ext4 leaves zeros. On btrfs, the loss of a
 * change of size also takes the later writes, which ext4 can keep.
 */
static bool differs_from_ext4(const struct point *at, enum variant v)
{
	const struct run_config *cfg = at->c->sim->cfg;

	if (!run_has(cfg, BEHAVIOUR_PAIRS_OF_ALL_ERRORS))
		return false;
	if (v == LOSE_ACTION + DISK_RESIZES)
		return cfg->disk == DISK_BTRFS;
	return v == LOSE_ACTION + DISK_WRITES && (cfg->disk == DISK_XFS || cfg->disk == DISK_BTRFS);
}

/*
 * Reports the point's new pairs, and returns the one to take first. `site` identifies the syscall and its file, and
 * `cls` also what is pending. The latter hardly matters to a stop or a failed write, so those have one pair for a site.
 */
static struct choice least_tried(struct crash_points *p, const struct point *at, uint64_t site, uint64_t cls)
{
	const int64_t only = online_setting(&p->online, "only");
	const unsigned variants = p->takes_errors ? variants_of_errors(at) : variants_at(at);
	struct choice best = {VARIANTS, 0, UINT64_MAX};

	for (unsigned left = variants & p->node[at->node->index].variants; left; left &= left - 1) {
		const enum variant v = (enum variant)__builtin_ctz(left);
		const uint64_t hash = mix_word(v >= CALL_ERROR ? site : cls, v + VARIANTS * differs_from_ext4(at, v));
		const uint32_t key = crash_pair_key(hash, variant_family(v), at->in_recovery);
		const uint64_t tries = map_count(&p->tries, key), rank = tries * (v > CRASH_DATA ? RARER : 1);

		if (variant_family(v) == PAIR_ERROR && is_past_checks(&p->online))
			continue;
		if (map_increment(&p->met, key) == 1) {
			report(at, key, PAIR_MET, 0);
			p->met_tries += tries < PAIR_SKIPPED ? tries : 0;
		}
		if (rank < best.rank && tries < PAIR_SKIPPED && (!only || only - 1 == variant_family(v)))
			best = (struct choice){v, key, rank};
	}
	return best;
}

/*
 * Counts the syscall, and returns its position among the node's reads or writes of such a file since the last open or
 * sync: 0 for the first, 1 up to the 4th, 2 up to the 16th, and so on. Any other syscall gets 0. Each position is a
 * class of its own, because different code writes a file's header, its records, and the larger files of a compaction.
 */
static uint64_t position_in_file(struct crash_points *p, const struct point *at)
{
	const uint64_t file = mix_text(at->node->index, at->place->pattern);
	const bool reads = callset_has(&p->reads, at->c->nr);
	uint64_t position = 0;

	if (at->event == AT_SYNC || (at->c->row->flags & (SYSF_OPEN_ARG1 | SYSF_OPEN_ARG2))) {
		map_del(&p->positions, mix_word(file, false));
		map_del(&p->positions, mix_word(file, true));
	}
	if (at->event == AT_SYNC || (!reads && !strstr(at->c->row->name, "write")))
		return 0;
	for (uint64_t earlier = map_increment(&p->positions, mix_word(file, reads)) - 1; earlier;
	     earlier /= POSITION_STEP)
		position++;
	return MIN(position, (uint64_t)POSITIONS - 1);
}

/* Returns a hash of the program, the syscall and the pattern of its file. */
static uint64_t site_of(const struct point *at)
{
	return mix_text(mix_text(mix_text(0, node_host(at->node)->program), at->c->row->name), at->place->pattern);
}

/*
 * Returns at random whether the run repeats the pair `key`, which has been tried before, at a point of the class `cls`.
 * It repeats no disk error that has had more tries than the average. Otherwise the first syscalls of a recovery would
 * get most of them.
 */
static bool repeats_pair(struct crash_points *p, const struct point *at, uint64_t cls, uint32_t key)
{
	struct rng *rng = &p->online.entry->rng;
	const int64_t points = online_setting(&p->online, "points");
	/* A store has far more classes of changes than of syncs, so for further crashes all changes count as one. */
	const bool is_minor = at->event == AT_CHANGE && !p->takes_errors;
	bool is_chosen;

	if (is_minor && rng_below(rng, RARER))
		return false;
	is_chosen = online_choose_by_class(&p->classes, is_minor ? 0 : mix_word(cls, at->in_recovery), points, rng);
	/* points= counts only changes and syncs. Otherwise a store that mostly reads would use up its pairs at once. */
	p->classes.total -= at->is_read;
	return is_chosen && (!p->takes_errors || map_count(&p->tries, key) <= 1 + p->met_tries / p->met.len);
}

/* Returns whether the entry has begun directly before this syscall. It then takes a pair there, even a tried one. */
static bool is_aimed_at(const struct online *o, const struct point *at)
{
	const struct sim *s = at->c->sim;

	return sim_elapsed_ns(s) - o->history.from_ns <= s->cfg->call_cost_ns &&
	       run_has(s->cfg, BEHAVIOUR_PAIRS_OF_ALL_ERRORS);
}

/* Takes the point's first pair, if that is due. `site` identifies the syscall and its file. */
static void on_point(struct crash_points *p, const struct point *at, uint64_t site, bool may_inject)
{
	struct online *o = &p->online;
	struct watched_node *w = &p->node[at->node->index];
	struct rng *rng = &o->entry->rng;
	const bool is_change = at->event == AT_CHANGE;
	const uint64_t context = is_change ? w->last_change : at->pending.newest_spans_pages;
	const uint64_t cls = p->takes_errors ? site : mix_word(mix_word(site, at->pending.set), context);
	const struct choice best = least_tried(p, at, site, cls);
	const unsigned fault = o->made + 1;

	if (best.variant == VARIANTS || (best.rank && !is_aimed_at(o, at) && !repeats_pair(p, at, cls, best.key)))
		return;
	/* Half of the run's pairs are kept for untried ones, which may come late. */
	if (!may_inject || (best.rank && 2 * p->pairs_left <= online_setting(o, "pairs")) ||
	    !inject(p, at, best.variant, map_count(&p->tries, best.key)))
		return;
	report(at, best.key, PAIR_TAKEN, fault);
	map_increment(&p->tries, best.key);
	p->pairs_left--;
	w->pair = best.key;
	w->gap = p->takes_errors && at->in_recovery ? READ_BACK_ACKS : (unsigned)rng_range(rng, 1, GAP_MAX);
	w->silent_events = 0;
	if (p->takes_errors && !at->in_recovery && best.variant != SHORT_WRITE)
		w->series = (struct error_series){FURTHER_ERRORS, at->node->incarnation, site_of(at),
						  .stays_at_site = rng_below(rng, 2)};
}

/*
 * Makes the syscall fail too if it continues the work that a pair's error has hit. In half of the series, only the same
 * site fails again: a loop that ignores errors then loses more records, so a client is more likely to notice. In the
 * others, any syscall fails with even odds, which reaches the errors of a rollback.
 */
static void continue_series(struct crash_points *p, const struct point *at)
{
	struct watched_node *w = &p->node[at->node->index];
	struct error_series *series = &w->series;
	struct online *o = &p->online;
	struct fault_spec spec;

	if (!series->left || series->incarnation != at->node->incarnation || at->event != AT_CHANGE)
		return;
	if (series->site == site_of(at) && !series->was_reported) {
		report(at, w->pair, PAIR_IGNORED, 0);
		series->was_reported = true;
	}
	if (!(w->variants >> CALL_ERROR & 1) || is_past_checks(o) || o->made + 1 >= online_setting(o, "count") ||
	    (series->stays_at_site ? series->site != site_of(at) : rng_below(&o->entry->rng, 2)))
		return;
	series->left--;
	spec = variant_fault(CALL_ERROR, at, o);
	fault_spec_put_text(&spec, "node", at->node->name);
	online_add(o, &spec, at->c, at->place);
}

/* ---- syscalls ---- */

static bool reads_file(const struct crash_points *p, const struct call *c)
{
	return callset_has(&p->reads, c->nr) || (c->row->flags & (SYSF_OPEN_ARG1 | SYSF_OPEN_ARG2));
}

/*
 * Sets at->event, at->is_output and at->is_read. Returns false if the syscall is neither a send, a sync nor a change of
 * a file. With only=error, it also accepts reads and opens of files.
 */
static bool classify(const struct crash_points *p, struct point *at, const struct node *peer)
{
	struct call *c = at->c;

	if (peer && peer != at->node)
		at->event = AT_SEND;
	else if (callset_has(&p->syncs, c->nr) || writes_synchronously(c))
		at->event = AT_SYNC;
	else if (callset_has(&p->files, c->nr) && *at->place->pattern && call_changes_files(c))
		at->event = AT_CHANGE;
	else if (p->takes_errors && *at->place->pattern && reads_file(p, c))
		at->is_read = true;
	else
		return false;
	at->is_output = at->event == AT_CHANGE && strstr(c->row->name, "write") && c->arg[0] <= 2;
	return true;
}

/*
 * Follows the end of the node's recovery, and of the gap after its last pair. Sends mark both. For a node that never
 * sends, such as a batch job, they end by time.
 */
static void track_progress(struct watched_node *w, const struct point *at)
{
	if (at->event == AT_SEND)
		w->gap -= w->gap && w->has_changed;
	else if (++w->silent_events > SILENT_EVENTS || (!w->has_sent && is_past_recovery(at)))
		w->gap = 0;
	else
		return;
	w->has_sent |= at->event == AT_SEND;
	w->recovered = at->node->incarnation;
	w->silent_events = 0;
}

/* Returns whether the run may take a pair at this point. */
static bool may_take_pair(struct crash_points *p, const struct point *at)
{
	const struct online *o = &p->online;

	if (handover_skips_node(&p->handover, o, at->node) ||
	    (at->event == AT_SYNC ? handover_skips_sync(&p->handover) : p->handover.skipped_syncs_left))
		return false;
	/* The last fault of `count` is kept for the power loss that may follow. */
	return p->pairs_left > 0 && o->made + 1 < online_setting(o, "count") &&
	       (at->in_recovery || !p->node[at->node->index].gap);
}

/* Returns whether a disk error with scope=data can hit the point. It remembers only a yes, as that seldom changes. */
static bool is_at_data(struct crash_points *p, const struct point *at)
{
	const uint64_t key = mix_word(site_of(at), at->node->index);

	return map_count(&p->is_data, key) || (call_is_about_data(at->c) && map_increment(&p->is_data, key));
}

/*
 * Handles a point under only=error. A recovery gets at most one error, so that a second one does not hide that the
 * first was ignored. It can get that error during a sequence, because most stores restart after the sequence's error.
 */
static void on_error_point(struct crash_points *p, struct point *at)
{
	struct watched_node *w = &p->node[at->node->index];
	const unsigned incarnation = at->node->incarnation;
	uint64_t position;

	if (at->event == AT_SEND)
		w->series.left = 0;
	if (at->event == AT_SEND || at->is_output || !is_at_data(p, at))
		return;
	position = position_in_file(p, at);
	continue_series(p, at);
	at->in_recovery = incarnation != w->recovered;
	if (at->in_recovery &&
	    w->erred == incarnation) /* its last recovery has stopped at the error, and did no harm */
		w->gap = MIN(w->gap, 1U);
	if (at->in_recovery ? incarnation - w->recovered > 1 || w->erred > incarnation
			    : w->orphans.sort != ORPHANS_NONE)
		return;
	if (at->event == AT_SYNC || fault_spec_text(&p->online.entry->spec, "files"))
		at->pending = survey_pending(at->c->sim, at->node);
	if (is_at_files(&p->online, at))
		on_point(p, at, position ? mix_word(site_of(at), position) : site_of(at), may_take_pair(p, at));
}

static void on_call(struct online *o, struct call *c, const struct call_place *place)
{
	struct crash_points *p = container_of(o, struct crash_points, online);
	const struct node *n = sim_node_of(c->sim, c->proc);
	const struct node *peer = place->peer ? fault_find_node(o->entry->fs, place->peer) : NULL;
	struct watched_node *w = &p->node[n->index % ONLINE_NODES_MAX];
	struct point at = {.c = c, .place = place, .node = n, .event = AT_CHANGE};
	bool is_point = true;

	if (n->index >= ONLINE_NODES_MAX || !fault_can_go_down(n))
		return;
	if (!w->is_known)
		w->variants = allowed_variants(o, n);
	w->is_known = true;
	if (!w->variants || !classify(p, &at, peer))
		return;
	if (at.is_read) { /* a read ends neither a recovery nor a sequence */
		on_error_point(p, &at);
		return;
	}
	/* Of the sends, only an acknowledgement to a client is a point. */
	if (at.event == AT_SEND)
		is_point = !handover_see_send(&p->handover, o, peer, c, place) && w->has_changed;
	track_progress(w, &at);
	/* A node with orphans gets no pair, and neither does its recovery from a fault in a recovery. */
	if (w->orphans.sort && !at.is_output && orphans_see(&w->orphans, c, at.event)) {
		if (!handover_skips_node(&p->handover, o, n))
			end_sequence(p, &at);
	} else if (p->takes_errors) {
		on_error_point(p, &at);
	} else if (is_point && !w->orphans.sort && n->incarnation - w->recovered <= 1) {
		at.in_recovery = n->incarnation != w->recovered;
		at.pending = survey_pending(c->sim, n);
		if (is_at_files(o, &at))
			on_point(p, &at, site_of(&at), may_take_pair(p, &at));
	}
	if (!at.is_output)
		w->has_changed = at.event != AT_SEND;
	if (at.event != AT_SEND)
		w->last_change = mix_text(mix_text(0, c->row->name), place->pattern);
}

bool fault_crash_points_start(struct faults *fs, struct fault *f)
{
	struct crash_points *p = xnew(struct crash_points);

	crash_pairs_read_tries(fault_spec_text(&f->spec, "tried") ?: "", &p->tries);
	p->pairs_left = fault_spec_number(&f->spec, "pairs");
	ENSURE(callset_parse("%sync", &p->syncs, &(struct err){0}) == 0);
	ENSURE(callset_parse("%disk", &p->files, &(struct err){0}) == 0);
	ENSURE(callset_parse(READ_CALLS, &p->reads, &(struct err){0}) == 0);
	p->takes_errors = fault_spec_number(&f->spec, "only") == PAIR_ERROR + 1 &&
			  run_has(fs->s->cfg, BEHAVIOUR_PAIRS_OF_ALL_ERRORS);
	p->online.call = on_call;
	online_begin(&p->online, f, p->takes_errors ? "%disk+%sync+%write+" READ_CALLS : "%disk+%sync+%write");
	return true;
}

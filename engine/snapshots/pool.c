#include "engine/snapshots/pool.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/strvec.h"
#include "engine/snapshots/shelf.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

/*
 * Snapshots that no run uses only cost time, so each lane has a budget of credits. Taking a snapshot costs one, a run
 * that must be repeated costs CREDIT_OF_VOID_RUN, and each branch earns CREDIT_OF_BRANCH. Without credit, only one run
 * in RUNS_PER_RETRY takes snapshots, in case the runs have changed.
 */
enum { CREDIT_MAX = 48, CREDIT_OF_BRANCH = 3, CREDIT_OF_VOID_RUN = 8, RUNS_PER_RETRY = 16 };
enum { WARNINGS_MAX = 3, BARREN_RUNS = 3, END_WAIT_MS = 5000 };

enum mode { MODE_ON, MODE_OFF, MODE_STATS };

struct lane {
	struct shelf shelf;
	int debt;        /* CREDIT_MAX less the credit */
	unsigned barren; /* how many first runs of families in a row could take no snapshot */
	bool counts;     /* the present run has snapshot points */
	bool is_first;   /* the present run is the first of its family */
};

static struct {
	enum mode mode;
	struct lane **lane;
	unsigned nlanes;
	struct strvec warned;
	struct pool_counts {
		uint64_t runs, branches, repeated, taken, syscalls, skipped, peak_bytes;
		uint64_t others;   /* runs without snapshot points */
		uint64_t executed; /* syscalls of all runs, void ones included */
	} counts;
} pool;

int snapshots_option(void *to, const char *value, struct err *e)
{
	static const char *const words[] = {[MODE_ON] = "on", [MODE_OFF] = "off", [MODE_STATS] = "stats"};

	for (unsigned i = 0; i < ARRAY_LEN(words); i++)
		if (!strcmp(value, words[i])) {
			pool.mode = i;
			return 0;
		}
	return err_set(e, 0, "unknown mode '%s'; expected on, off or stats", value);
}

void snapshot_points_add(struct snapshot_points *points, int64_t time_ns)
{
	if (time_ns > 0 && points->ntimes < SNAPSHOT_POINTS_MAX)
		points->time_ns[points->ntimes++] = time_ns;
}

static void warn_once(const char *what, const char *why)
{
	char *text = xasprintf("%s: %s", what, why);

	if (pool.warned.n < WARNINGS_MAX && !strvec_has(&pool.warned, text)) {
		strvec_add(&pool.warned, text);
		printable_error(text);
	}
	free(text);
}

/* ---- lanes ---- */

static struct lane *find_lane(unsigned index)
{
	return index < pool.nlanes ? pool.lane[index] : NULL;
}

/*
 * Returns how many snapshots each lane may keep: SHELF_SNAPSHOTS_MAX, or fewer if the limit on descriptors requires it,
 * but at least 1. A snapshot takes up to three descriptors: one of its own, and two for the run from which it descends.
 * Half of the descriptors are left to the runs.
 */
static unsigned snapshots_per_lane(unsigned lanes)
{
	struct rlimit files = {.rlim_cur = 1024};

	getrlimit(RLIMIT_NOFILE, &files);
	return (unsigned)MAX(MIN(files.rlim_cur / 2 / 3 / lanes, (rlim_t)SHELF_SNAPSHOTS_MAX), (rlim_t)1);
}

static struct lane *open_lane(struct lane_run where, const struct run_config *cfg)
{
	const uint64_t limit = cfg->limits.max[LIMIT_MEMORY];
	struct lane *lane = find_lane(where.lane);

	if (lane)
		return lane;
	for (; pool.nlanes <= where.lane; pool.lane[pool.nlanes++] = NULL)
		pool.lane = array_grow(pool.lane, pool.nlanes + 1, sizeof(struct lane *));
	lane = pool.lane[where.lane] = xnew(struct lane);
	/* A stored run may have the limit of a larger machine, or of fewer jobs. */
	lane->shelf.max_bytes = MIN(limit ? limit / 2 : UINT64_MAX, host_capacity().memory / 4 / where.lanes);
	lane->shelf.max_snapshots = snapshots_per_lane(where.lanes);
	return lane;
}

/* ---- starting a run ---- */

uint64_t snapshots_family(const struct run_config *cfg)
{
	return cfg->snapshot_points && pool.mode != MODE_OFF ? family_key(cfg, NULL) : 0;
}

bool snapshots_may_serve(unsigned index, uint64_t family)
{
	const struct lane *lane = find_lane(index);

	for (unsigned i = 0; lane && i < lane->shelf.n; i++)
		if (lane->shelf.kept[i].family->key == family)
			return true;
	return false;
}

/*
 * Starts the run as a branch of the latest snapshot that accepts it, among those with the key `key` of
 * snapshots_family(). Returns whether one did.
 */
static bool start_branch(struct shelf *s, uint64_t key, uint64_t before, const struct run_config *cfg, int result_fd)
{
	bool foreign[SHELF_FAMILIES_MAX] = {0};

	for (unsigned i = 0; i < s->n; i++) {
		struct kept_snapshot *k = &s->kept[i];

		if (k->family->key != key || foreign[k->family - s->family] || (before && k->snapshot.moment >= before))
			continue;
		switch (branch_start(&k->snapshot, cfg, result_fd)) {
		case BRANCH_STARTS:
			k->uses++;
			k->last_run = s->runs;
			s->busy = k->family;
			return true;
		case BRANCH_OTHER_FAMILY:
			foreign[k->family - s->family] = s->has_mixed_plans = true;
			break;
		case BRANCH_GONE:
			shelf_drop(s, i--);
			break;
		case BRANCH_TOO_LATE:
			break;
		}
	}
	return false;
}

static bool try_branch(struct shelf *s, uint64_t key, uint64_t before, struct worker *w, const struct run_config *cfg)
{
	int ends[2];
	bool started;

	if (!s->n || pipe2(ends, O_CLOEXEC) < 0)
		return false;
	started = start_branch(s, key, before, cfg, ends[1]);
	close(ends[1]);
	if (started)
		worker_adopt(w, ends[0]);
	else
		close(ends[0]);
	return started;
}

static int start_family(struct lane *lane, uint64_t key, struct worker *w, run_fn *run, struct run_config *cfg,
			struct err *e)
{
	struct shelf *s = &lane->shelf;
	struct kept_family *f = shelf_free_slot(s);

	if (family_open(&f->link, s->max_bytes, e) < 0)
		return -1;
	f->link.with_disks = s->has_mixed_plans || cfg->snapshot_points->for_disk_faults;
	cfg->family = &f->link;
	if (worker_start(w, run, cfg, e) < 0) {
		family_close(&f->link);
		return -1;
	}
	family_forked(&f->link);
	f->key = key;
	f->pidfd = fcntl(w->pidfd, F_DUPFD_CLOEXEC, 0);
	s->busy = f;
	lane->is_first = true;
	return 0;
}

static bool has_points(const struct snapshot_points *p)
{
	return p && (p->nsyscalls || p->ntimes || p->every_syscalls || p->after_setup || p->after_loading);
}

int snapshots_start(struct lane_run where, struct worker *w, run_fn *run, const struct run_config *cfg, struct err *e)
{
	struct run_config own;
	const char *why = NULL;
	struct lane *lane;
	uint64_t key;

	if (!cfg->snapshot_points || pool.mode == MODE_OFF)
		return worker_start(w, run, cfg, e);
	lane = open_lane(where, cfg);
	lane->counts = true;
	lane->is_first = false;
	key = family_key(cfg, &why);
	if (!key) {
		warn_once("runs start from the beginning", why);
		return worker_start(w, run, cfg, e);
	}
	memcpy(&own, cfg, sizeof own);
	shelf_begin_run(&lane->shelf);
	if (lane->shelf.runs % RUNS_PER_RETRY && lane->debt >= CREDIT_MAX)
		own.snapshot_points = NULL;
	if (try_branch(&lane->shelf, key, where.before_moment, w, &own))
		return 0;
	return has_points(own.snapshot_points) ? start_family(lane, key, w, run, &own, e)
					       : worker_start(w, run, &own, e);
}

/* ---- ending a run ---- */

static void charge(struct lane *lane, int credits)
{
	lane->debt = MAX(MIN(lane->debt + credits, CREDIT_MAX), 0);
}

void snapshots_collect(unsigned index)
{
	struct lane *lane = find_lane(index);
	struct snapshot snapshot;

	while (lane && lane->shelf.busy && family_next_snapshot(&lane->shelf.busy->link, &snapshot)) {
		shelf_add(&lane->shelf, snapshot);
		charge(lane, 1);
		lane->barren = 0;
		pool.counts.taken++;
		pool.counts.peak_bytes = MAX(pool.counts.peak_bytes, shelf_bytes(&lane->shelf));
	}
}

void snapshots_cancel(unsigned index)
{
	struct lane *lane = find_lane(index);

	if (!lane)
		return;
	lane->counts = false;
	if (!lane->shelf.busy)
		return;
	syscall(SYS_pidfd_send_signal, lane->shelf.busy->pidfd, SIGKILL, NULL, 0);
	shelf_close_family(&lane->shelf, lane->shelf.busy);
}

static void count_run(struct lane *lane, const struct run_result *res)
{
	pool.counts.runs++;
	pool.counts.syscalls += res->calls;
	if (!res->branch.is_branch)
		return;
	pool.counts.branches++;
	pool.counts.skipped += res->branch.from_syscall;
	charge(lane, -CREDIT_OF_BRANCH);
}

/*
 * Discards the result of a run that was abandoned or had a harness error, because snapshots may have caused that. The
 * caller repeats the run from the beginning. Unless the run was only an abandoned branch, its family (the first run,
 * with all its snapshots and branches) is killed too.
 */
static void reject_run(unsigned index, const struct run_result *res)
{
	struct lane *lane = pool.lane[index];

	pool.counts.repeated++;
	charge(lane, CREDIT_OF_VOID_RUN);
	if (res->branch.abandoned || !lane->is_first)
		warn_once("a run is repeated without snapshots",
			  *res->branch.problem ? res->branch.problem : res->message);
	if (!res->branch.abandoned || res->branch.family_broken || lane->is_first)
		snapshots_cancel(index);
}

bool snapshots_finish(unsigned index, const struct run_result *res)
{
	struct lane *lane = find_lane(index);
	struct kept_family *family;
	bool valid;

	pool.counts.executed += res->calls - MIN(res->branch.from_syscall, res->calls);
	if (!lane || !lane->counts) {
		pool.counts.others++;
		return true;
	}
	snapshots_collect(index);
	valid = !lane->shelf.busy || (!res->branch.abandoned && res->cls != CLASS_HARNESS);
	if (valid)
		count_run(lane, res);
	else
		reject_run(index, res);
	family = lane->shelf.busy;
	lane->shelf.busy = NULL;
	lane->counts = false;
	if (!family || shelf_has_snapshots(&lane->shelf, family))
		return valid;
	if (valid && *res->branch.problem) {
		charge(lane, 1);
		if (++lane->barren == BARREN_RUNS)
			warn_once("runs start from the beginning", res->branch.problem);
	}
	shelf_close_family(&lane->shelf, family);
	return valid;
}

/* ---- the end ---- */

static void print_counts(const struct pool_counts *c)
{
	fprintf(stderr,
		"simrun: snapshots: %" PRIu64 " of %" PRIu64 " runs were branches, %" PRIu64
		"%% of the syscalls skipped, %" PRIu64 " runs repeated; %" PRIu64 " taken, at most %" PRIu64
		" KiB in one job; runs that could not branch: %" PRIu64 "; syscalls executed: %" PRIu64 "\n",
		c->branches, c->runs, c->skipped * 100 / MAX(c->syscalls, (uint64_t)1), c->repeated, c->taken,
		c->peak_bytes >> 10, c->others, c->executed);
}

static void end_counts(void)
{
	if (pool.mode == MODE_STATS && (pool.counts.runs || pool.counts.others))
		print_counts(&pool.counts);
	pool.counts = (struct pool_counts){0};
}

static void end_family(struct shelf *s, struct kept_family *f)
{
	struct pollfd gone = {.fd = f->pidfd, .events = POLLIN};

	f->pidfd = -1;
	shelf_close_family(s, f);
	if (gone.fd < 0)
		return;
	if (poll(&gone, 1, END_WAIT_MS) <= 0)
		syscall(SYS_pidfd_send_signal, gone.fd, SIGKILL, NULL, 0);
	waitid(P_PIDFD, (id_t)gone.fd, &(siginfo_t){0}, WEXITED | WNOHANG);
	close(gone.fd);
}

bool snapshots_remain(void)
{
	for (unsigned i = 0; i < pool.nlanes; i++)
		if (pool.lane[i] && pool.lane[i]->shelf.n)
			return true;
	return false;
}

void snapshots_end_test(void)
{
	for (unsigned i = 0; i < pool.nlanes; i++) {
		struct shelf *s = pool.lane[i] ? &pool.lane[i]->shelf : NULL;

		for (unsigned k = s ? s->n : 0; k--;)
			if (!s->kept[k].snapshot.any_test)
				shelf_drop(s, k);
	}
	end_counts();
}

void snapshots_end(void)
{
	for (unsigned i = 0; i < pool.nlanes; i++) {
		struct lane *lane = pool.lane[i];

		for (unsigned k = 0; lane && k < SHELF_FAMILIES_MAX; k++)
			if (lane->shelf.family[k].key)
				end_family(&lane->shelf, &lane->shelf.family[k]);
		free(lane);
	}
	free(pool.lane);
	pool.lane = NULL;
	pool.nlanes = 0;
	end_counts();
}

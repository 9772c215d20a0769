/* The engine and the search for a divergence, with a made-up simulator in place of the real one. */
#include "base/mem.h"
#include "base/remove_tree.h"
#include "base/runhash.h"
#include "engine/divergence.h"
#include "run/result.h"
#include "engine/job.h"

#include <errno.h>
#include <fcntl.h>
#include <inttypes.h>
#include <setjmp.h>
#include <signal.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cmocka.h>

/* What the processes of the made-up simulator share, since they cannot see each other's memory. */
static struct shared {
	unsigned runs;
	bool held;
	int64_t seconds;
} *shared;

static char directory[] = "/tmp/engine-test-XXXXXX";

static int shared_setup(void **state)
{
	shared = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	return shared == MAP_FAILED || !mkdtemp(directory) ? -1 : chdir(directory);
}

static int shared_teardown(void **state)
{
	remove_tree_at(AT_FDCWD, directory);
	return 0;
}

static int shared_reset(void **state)
{
	*shared = (struct shared){0};
	return 0;
}

/* ---- made-up simulators ---- */

/* Every tenth seed fails, seed 13 meets an unknown call, seed 14 cannot be run. */
static int run_plain(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	__atomic_add_fetch(&shared->runs, 1, __ATOMIC_SEQ_CST);
	if (cfg->seed == 14)
		return err_set(e, ENOSYS, "cannot do it");
	res->hash = cfg->seed * 3;
	res->calls = cfg->seed;
	res->virtual_ns = 5;
	buf_addf(&res->warnings, "warning of seed %" PRIu64 "\n", cfg->seed);
	if (cfg->seed % 10 == 0)
		res->cls = CLASS_EXIT;
	if (cfg->seed == 13)
		res->cls = CLASS_UNKNOWN;
	res->matched_output = cfg->until_output && cfg->seed == 25;
	return 0;
}

/* More than a pipe holds. */
static int run_big(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	for (unsigned i = 0; i < 200000; i++)
		buf_addf(&res->history, "line %u\n", i);
	res->nwindows = 1000;
	res->windows = xnewn(uint64_t, res->nwindows);
	for (size_t i = 0; i < res->nwindows; i++)
		res->windows[i] = i * i;
	snprintf(res->message, sizeof res->message, "a message");
	buf_adds(&res->details, "d");
	buf_adds(&res->plan, "p");
	buf_adds(&res->digests, "/bin/x 12\n");
	return 0;
}

static int run_crashing(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	if (cfg->seed == 2)
		raise(SIGKILL);
	if (cfg->seed == 3)
		_exit(7);
	return 0;
}

static int run_waiting(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	if (cfg->seed == 1000) /* of a side job */
		return run_plain(cfg, res, e);
	if (cfg->seed > 1) {
		kill(getppid(), SIGTERM);
		pause();
	}
	return 0;
}

/* Every run is another one from call 5000 on; recorded, from call 4999 + which on. */
static int run_leaking(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	unsigned run = __atomic_add_fetch(&shared->runs, 1, __ATOMIC_SEQ_CST);

	res->calls = 3 * RUNHASH_WINDOW;
	res->nwindows = 3;
	res->windows = xnewn(uint64_t, 3);
	res->windows[0] = 1;
	res->windows[1] = res->windows[2] = res->hash = 10 + run;
	for (uint64_t n = cfg->record_from; n < cfg->record_to; n++)
		buf_addf(&res->recorded, "%" PRIu64 "\t1.5s n1 pid 2 tid 3 (x)\tread(3) = %u\thash\n", n,
			 n == 5000 && !shared->held ? run : 0);
	return 0;
}

/* ---- a source that logs what it sees ---- */

struct how {
	unsigned jobs;
	uint64_t max_failures;
	bool check, until_fail, accepts_disturbance, aside;
	bool explains; /* the first result, in two side jobs */
	bool narrows;  /* to one job, at the first result */
	bool waits;    /* for each result */
	bool profiled; /* the trials have a thread profile, and ask for confirmation */
	bool cuts;     /* the trials may be cut; a normal run takes a second */
	const char *until_output;
	int trace_fd; /* 0: none */
};

struct log {
	struct how how;
	struct seeds seeds;
	json_t *profile;
	struct buf text; /* "seed:status " */
	unsigned begun, results, released, dropped, most_running;
	uint64_t lowest_bad;
	struct run_result last;
	int status;
	bool warned_of_site;
	struct side_job *side[2];
	unsigned turns, side_jobs_ended;
	uint64_t explaining_runs;
	struct engine *en;
};

static enum source_answer on_next(void *ctx, uint64_t n, struct trial *t)
{
	struct log *l = ctx;

	assert_int_equal(n, l->begun);
	if (l->how.waits && l->results < n)
		return SOURCE_WAIT;
	assert_true(seeds_next(&l->seeds, &t->cfg.seed));
	l->begun++;
	l->most_running = MAX(l->most_running, l->begun - l->released);
	t->user = l;
	t->confirm = l->how.profiled;
	t->may_be_cut = l->how.cuts;
	t->cfg.thread_profile = l->profile;
	if (l->how.trace_fd) {
		t->cfg.trace = TRACE_CALLS;
		t->cfg.trace_fd = l->how.trace_fd;
	}
	return SOURCE_TRIAL;
}

static void on_result(void *ctx, struct trial *t)
{
	struct log *l = ctx;
	struct buf packed = {0};

	assert_ptr_equal(t->user, l);
	if (!l->results++ && l->how.narrows) {
		l->en->o->jobs = 1;
		l->most_running = 0;
	}
	buf_addf(&l->text, "%" PRIu64 ":%d ", t->cfg.seed, verdict_status(t->res.cls));
	if (outcome_is_bad(&t->res))
		l->lowest_bad = MIN(l->lowest_bad, t->cfg.seed);
	run_result_clear(&l->last);
	result_pack(&packed, &t->res);
	result_unpack(&packed, &l->last);
	buf_clear(&packed);
}

static void on_release(void *ctx, struct trial *t)
{
	((struct log *)ctx)->released++;
}

static enum source_answer next_probe(void *ctx, uint64_t n, struct trial *t)
{
	t->cfg.seed = 1000;
	return SOURCE_TRIAL;
}

static void probe_ended(void *ctx, struct trial *t)
{
	assert_int_equal(t->res.hash, 3000);
}

/* Is a side job that makes three runs. */
static void explain(void *ctx)
{
	static char name[] = "program", *argv[] = {name, NULL};
	struct log *l = ctx;
	const size_t number = side_job_current() == l->side[1];
	struct run_options o;
	struct engine en;

	run_options_init(&o);
	o.cfg.argv = argv;
	o.jobs = 1;
	assert_int_equal(engine_open(&en, &o, REPORT_NONE), 0);
	for (unsigned n = 0; n < 3; n++) {
		const bool has_run = engine_run(
			&en, &(struct source){.count = 1, .next = next_probe, .result = probe_ended, .aside = true});

		buf_addf(&l->text, "%c%s ", (int)('a' + number), has_run ? "" : "!");
		en.tally.signal = 0;
	}
	engine_close(&en);
	run_options_clear(&o);
	l->side[number] = NULL;
	l->side_jobs_ended++;
}

/* Begins both side jobs after the first result. They then wait for the third, or for the source's end, and alternate. */
static struct side_job *on_side_job(void *ctx, bool is_last)
{
	struct log *l = ctx;

	if (!l->results || l->side_jobs_ended == 2 || (l->turns == 2 && l->results < 3 && !is_last))
		return NULL;
	if (l->turns < 2)
		l->side[l->turns] = side_job_new(explain, l);
	return l->side[l->turns++ % 2];
}

static struct tally sweep(struct log *l, run_fn *run, const char *seeds, struct how how)
{
	static char name[] = "program", *argv[] = {name, NULL};
	struct source source = {l, .next = on_next, .result = on_result, .release = on_release};
	const struct simulator simulator = {.run = run};
	struct run_options o;
	struct engine en;

	*l = (struct log){.how = how, .profile = how.profiled ? json_object() : NULL, .lowest_bad = UINT64_MAX};
	assert_int_equal(seeds_parse(&l->seeds, seeds, &(struct err){0}), 0);
	source.count = seeds_count(&l->seeds);
	source.until_fail = how.until_fail;
	source.aside = how.aside;
	source.usual_ms = how.cuts ? 1000 : 0;
	source.side_job = how.explains ? on_side_job : NULL;
	l->en = &en;
	run_options_init(&o);
	o.cfg.argv = argv;
	o.cfg.until_output = how.until_output;
	o.jobs = MAX(how.jobs, 1);
	o.check = how.check;
	o.accepted_gaps = how.accepts_disturbance ? GAP_BIT(GAP_DISTURBED) : 0;
	o.max_failures = how.max_failures;
	engine_use(&simulator);
	assert_int_equal(engine_open(&en, &o, REPORT_NONE), 0);
	en.tally.total = source.count;
	en.tally.needs_match = how.until_output;
	engine_run(&en, &source);
	assert_string_equal(en.e.msg, "");
	l->warned_of_site = en.warned_of_site;
	l->explaining_runs = en.explaining.runs;
	l->status = engine_close(&en);
	l->en = NULL;
	/* Every trial is released, and no process is left. */
	assert_int_equal(l->released, l->begun);
	assert_int_equal(waitpid(-1, NULL, WNOHANG), -1);
	l->dropped = l->released - l->results;
	json_decref(l->profile);
	seeds_clear(&l->seeds);
	run_options_clear(&o);
	return en.tally;
}

static void log_clear(struct log *l)
{
	buf_clear(&l->text);
	run_result_clear(&l->last);
}

static void test_one_after_another(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_plain, "8-13", (struct how){0});

	assert_string_equal(l.text.data, "8:0 9:0 10:1 11:0 12:0 13:2 ");
	assert_true(st.done == 6 && st.total == 6 && tally_bad(&st) == 2 && tally_status(&st) == STATUS_FAIL && !st.signal && !st.found);
	assert_true(l.last.hash == 39 && l.last.calls == 13 && l.last.virtual_ns == 5);
	assert_string_equal(l.last.warnings.data, "warning of seed 13\n");
	log_clear(&l);
}

static void test_explaining(void **state)
{
	struct log l;

	sweep(&l, run_plain, "1-4", (struct how){.explains = true});
	assert_string_equal(l.text.data, "1:0 2:0 3:0 a b a b a b 4:0 ");
	assert_int_equal(l.explaining_runs, 6);
	log_clear(&l);
	sweep(&l, run_plain, "1-2", (struct how){.explains = true});
	assert_string_equal(l.text.data, "1:0 2:0 a b a b a b ");
	log_clear(&l);
	assert_int_equal(sweep(&l, run_plain, "1-12", (struct how){.jobs = 2, .explains = true}).done, 12);
	assert_int_equal(l.side_jobs_ended, 2);
	log_clear(&l);
}

static void test_fewer_jobs(void **state)
{
	struct log l;

	assert_int_equal(sweep(&l, run_plain, "1-12", (struct how){.jobs = 4, .narrows = true}).done, 12);
	assert_int_equal(l.most_running, 1);
	log_clear(&l);
}

static void test_harness_failure(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_plain, "10,14", (struct how){0});

	assert_string_equal(l.text.data, "10:1 14:125 ");
	assert_int_equal(tally_status(&st), STATUS_HARNESS);
	assert_string_equal(l.last.message, "cannot do it: Function not implemented");
	log_clear(&l);
}

static void test_at_once(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_plain, "101-140", (struct how){.jobs = 4});

	assert_true(st.done == 40 && tally_bad(&st) == 4 && shared->runs == 40 && l.begun == 40 && l.dropped == 0);
	log_clear(&l);
}

/* Those behind the one that fails take their time: a supervisor that the machine holds up is not far behind in runs. */
static int run_slower_behind(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	if (cfg->seed > 10)
		usleep(5000);
	return run_plain(cfg, res, e);
}

static void test_until_fail(void **state)
{
	for (unsigned jobs = 1; jobs <= 3; jobs++) {
		struct log l;
		struct tally st = sweep(&l, run_slower_behind, "1-1000", (struct how){.jobs = jobs, .until_fail = true});
		/* The first one, whoever was faster; nobody far behind it was started. */
		assert_true(st.found && l.lowest_bad == 10 && tally_status(&st) == STATUS_FAIL && shared->runs <= 30 * jobs);
		assert_int_equal(l.begun, st.done + l.dropped);
		log_clear(&l);
	}
}

static void test_until_output(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_plain, "21-1000", (struct how){.until_output = "x"});

	assert_true(st.found && tally_status(&st) == STATUS_PASS && st.done == 5);
	log_clear(&l);
}

static void test_big_result(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_big, "1", (struct how){0});

	assert_int_equal(tally_status(&st), STATUS_PASS);
	assert_int_equal(l.last.history.len, 2288890);
	assert_memory_equal(l.last.history.data + l.last.history.len - 12, "line 199999\n", 12);
	assert_true(l.last.nwindows == 1000 && l.last.windows[999] == 999 * 999);
	assert_string_equal(l.last.message, "a message");
	assert_string_equal(l.last.details.data, "d");
	assert_string_equal(l.last.plan.data, "p");
	assert_string_equal(l.last.digests.data, "/bin/x 12\n");
	assert_null(l.last.recorded.data);
	log_clear(&l);
}

static void test_broken_off(void **state)
{
	struct log l;

	sweep(&l, run_crashing, "1,2", (struct how){0});
	assert_string_equal(l.text.data, "1:0 2:125 ");
	assert_string_equal(l.last.message, "the supervisor was ended by signal 9 (Killed)");
	log_clear(&l);
	sweep(&l, run_crashing, "3", (struct how){0});
	assert_string_equal(l.last.message, "the supervisor ended without a result (status 7)");
	log_clear(&l);
}

static void test_interrupted(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_waiting, "1-100", (struct how){0});

	assert_true(st.signal == SIGTERM && st.done == 1 && l.dropped == 1 && tally_status(&st) == STATUS_PASS);
	log_clear(&l);
}

/* A signal ends the wait of each side job, and each can then still make runs. */
static void test_interrupted_side_jobs(void **state)
{
	struct log l;

	assert_int_equal(sweep(&l, run_waiting, "1-100", (struct how){.explains = true}).signal, SIGTERM);
	assert_string_equal(l.text.data, "1:0 a! b! a b a b ");
	log_clear(&l);
}

static void test_check_agrees(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_plain, "8-10", (struct how){.check = true});

	assert_string_equal(l.text.data, "8:0 9:0 10:1 ");
	assert_true(shared->runs == 6 && st.done == 3);
	log_clear(&l);
}

static void test_check_locates(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_leaking, "1", (struct how){.check = true});

	assert_true(tally_status(&st) == STATUS_UNREPEATABLE && shared->runs == 4);
	assert_string_equal(l.last.message, "host call 5000: 1.5s n1 pid 2 tid 3 (x) read(3) = 3 vs 1.5s n1 pid 2 tid 3 (x) "
					    "read(3) = 4, after 1.5s n1 pid 2 tid 3 (x) read(3) = 0");
	log_clear(&l);
}

static void test_check_names_the_window(void **state)
{
	struct log l;

	shared->held = true;
	sweep(&l, run_leaking, "1", (struct how){.check = true});
	assert_string_equal(l.last.message, "the runs differ in host calls 4095 to 8191, but not when these were run again "
					    "and recorded");
	assert_int_equal(shared->runs, 8);
	log_clear(&l);
}

/* A run differs because the host has changed a file. */
static int run_disturbed(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	if (cfg->since.tv_sec && __atomic_load_n(&shared->runs, __ATOMIC_SEQ_CST))
		buf_adds(&res->host_changes, "/etc/a\n/etc/b\n");
	return run_leaking(cfg, res, e);
}

static void test_check_names_the_host(void **state)
{
	static const char end[] = "; the host has meanwhile changed /etc/a, /etc/b (-hide PATH keeps a path out of the run)";
	struct log l;
	size_t n;

	sweep(&l, run_disturbed, "1", (struct how){.check = true});
	n = strlen(l.last.message);
	assert_true(n >= sizeof end && !strcmp(l.last.message + n - sizeof end + 1, end));
	log_clear(&l);
}

/* The same calls; only the trace says that the runs were not the same. The first one was asked for calls as well, and was judged. */
static int run_telling(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	unsigned run = __atomic_fetch_add(&shared->runs, 1, __ATOMIC_SEQ_CST);

	dprintf(cfg->trace_fd, "{\"t\":1,\"type\":\"event\"}\n");
	if (cfg->trace == TRACE_CALLS)
		dprintf(cfg->trace_fd, "{\"t\":2,\"type\":\"call\",\"n\":1}\n");
	res->trace_hash = shared->held ? 1 : run;
	dprintf(cfg->trace_fd, "{\"t\":3,\"type\":\"event\",\"text\":\"%u\"}\n", run);
	if (!cfg->unjudged)
		dprintf(cfg->trace_fd, "{\"t\":4,\"type\":\"verdict\",\"text\":\"gave up\"}\n");
	return 0;
}

static void test_check_compares_traces(void **state)
{
	struct log l;
	int fd = memfd_create("trace", MFD_CLOEXEC);
	struct how s = {.check = true, .trace_fd = fd};
	struct tally st;

	st = sweep(&l, run_telling, "1", s);
	assert_int_equal(tally_status(&st), STATUS_UNREPEATABLE);
	assert_string_equal(l.last.message, "the same host calls, but trace line 2: {\"t\":3,\"type\":\"event\",\"text\":\"0\"} vs "
					    "{\"t\":3,\"type\":\"event\",\"text\":\"1\"}");
	log_clear(&l);
	shared->held = true;
	assert_true(!ftruncate(fd, 0) && !lseek(fd, 0, SEEK_SET));
	st = sweep(&l, run_telling, "1", s);
	assert_int_equal(tally_status(&st), STATUS_PASS);
	log_clear(&l);
	close(fd);
}

static void test_max_failures(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_plain, "21-1000", (struct how){.max_failures = 2});

	assert_true(st.done == 20 && st.enough && tally_status(&st) == STATUS_FAIL);
	log_clear(&l);
}

static void test_source_waits(void **state)
{
	struct log l;

	sweep(&l, run_plain, "1-5", (struct how){.jobs = 3, .waits = true});
	assert_string_equal(l.text.data, "1:0 2:0 3:0 4:0 5:0 ");
	assert_int_equal(l.most_running, 1);
	log_clear(&l);
}

static void test_aside(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_plain, "9-10", (struct how){.aside = true});

	assert_string_equal(l.text.data, "9:0 10:1 ");
	assert_true(st.done == 0 && tally_status(&st) == STATUS_PASS);
	log_clear(&l);
}

/* Asks for a later date, and then for a busy-wait site. */
static int run_restarting(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	shared->runs++;
	if (cfg->epoch_s != 4000000000) {
		res->later_epoch_s = 4000000000;
	} else if (!cfg->sites->n) {
		res->again = true;
		res->site = (struct site){.file = "/bin/x", .offset = 7};
	}
	return 0;
}

static void test_restarts(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_restarting, "1", (struct how){0});

	assert_true(shared->runs == 3 && l.begun == 1 && st.done == 1 && tally_status(&st) == STATUS_PASS);
	assert_int_equal(unlink(".simrun/sites.json"), 0);
	log_clear(&l);
}

/* An irregular loop. The second sample finds it with seed 1, and misses it with seed 2. */
static int run_irregular(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	shared->runs++;
	if (cfg->sites->n) {
		if (cfg->resample.turn || cfg->sites->v[0].offset != (cfg->seed == 1 ? 8 : 7))
			res->cls = CLASS_TIMEOUT;
		return 0;
	}
	res->again = true;
	res->site = (struct site){.file = "/bin/x", .offset = cfg->resample.turn == 5 ? 8 : 7};
	if (!cfg->resample.turn || cfg->seed == 1)
		res->sample = (struct loop_sample){.turn = 5, .exact = cfg->resample.turn};
	return 0;
}

static void test_second_sample(void **state)
{
	for (int missed = 0; missed < 2; missed++) {
		struct log l;
		struct tally st = sweep(&l, run_irregular, missed ? "2" : "1", (struct how){0});

		assert_true(shared->runs == 3 && st.done == 1 && tally_status(&st) == STATUS_PASS);
		assert_int_equal(unlink(".simrun/sites.json"), 0);
		log_clear(&l);
		shared->runs = 0;
	}
}

/* Every seed knows a site, and only seed 2 uses it. */
static int run_with_site(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	res->again = !cfg->sites->n;
	res->site = (struct site){.file = "/bin/x", .offset = 7};
	res->used_site = cfg->sites->n && cfg->seed == 2;
	return 0;
}

static bool warns_of_site(const char *seeds)
{
	struct log l;

	sweep(&l, run_with_site, seeds, (struct how){0});
	assert_int_equal(l.status, STATUS_PASS);
	assert_int_equal(unlink(".simrun/sites.json"), 0);
	log_clear(&l);
	return l.warned_of_site;
}

static void test_use_of_site(void **state)
{
	assert_true(warns_of_site("2"));
	assert_true(warns_of_site("1,2"));
	assert_false(warns_of_site("1"));
}

/* Seeds 10 and 20 fail in the same way, and only the first is repeated. */
static void test_failure_is_confirmed(void **state)
{
	struct log l;
	struct tally st = sweep(&l, run_plain, "9,10,20", (struct how){.profiled = true});

	assert_string_equal(l.text.data, "9:0 10:1 20:1 ");
	assert_true(shared->runs == 4 && st.done == 3 && l.status == STATUS_FAIL);
	assert_int_equal(access(".simrun/disturbed-10-2", F_OK), -1);
	log_clear(&l);
}

static int run_touchy(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	shared->runs++;
	if (cfg->until_output)
		res->matched_output = cfg->thread_profile || cfg->seed == 7;
	else
		res->cls = cfg->thread_profile ? CLASS_EXIT : CLASS_PASS;
	return 0;
}

/* The seed is the percentage of the limit that the plain run takes. */
static int run_slow(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	res->cls = cfg->thread_profile ? CLASS_TIMEOUT : CLASS_PASS;
	res->real_ms = cfg->timeout_s * 10 * (cfg->thread_profile ? 100 : (int64_t)cfg->seed);
	return 0;
}

static void test_borderline_timeout(void **state)
{
	struct log l;

	sweep(&l, run_slow, "90", (struct how){.profiled = true});
	assert_string_equal(l.text.data, "90:0 ");
	assert_int_equal(access(".simrun/disturbed-90-1", F_OK), -1);
	log_clear(&l);
	sweep(&l, run_slow, "2", (struct how){.profiled = true});
	assert_int_equal(access(".simrun/disturbed-2-1", F_OK), 0);
	log_clear(&l);
}

static void test_disturbance(void **state)
{
	struct log l;

	sweep(&l, run_touchy, "5-7", (struct how){.profiled = true, .accepts_disturbance = true});
	assert_string_equal(l.text.data, "5:0 6:0 7:0 ");
	assert_true(shared->runs == 4 && l.status == STATUS_PASS); /* the later runs had no profile */
	assert_int_equal(access(".simrun/disturbed-5-1/result.json", F_OK), 0);
	assert_int_equal(access(".simrun/disturbed-5-1.plain/result.json", F_OK), 0);
	log_clear(&l);
	sweep(&l, run_touchy, "5-7", (struct how){.profiled = true});
	assert_int_equal(l.status, STATUS_UNKNOWN);
	log_clear(&l);
	sweep(&l, run_touchy, "5-9", (struct how){.profiled = true, .until_output = "x"});
	assert_string_equal(l.text.data, "5:0 6:0 7:0 "); /* only the plain run's match ends it */
	log_clear(&l);
}

/* The seed is the time that the run needs. Its limits are 13 and 50 seconds. */
static int run_long(const struct run_config *cfg, struct run_result *res, struct err *e)
{
	res->cls = (int64_t)cfg->seed > cfg->timeout_s ? CLASS_TIMEOUT : CLASS_PASS;
	res->real_ms = 1000 * MIN((int64_t)cfg->seed, cfg->timeout_s);
	shared->seconds += res->real_ms / 1000;
	if (cfg->seed % 100 >= 60) /* it gets a twentieth, a half or a quarter of a CPU */
		res->guests_us = res->real_ms * (cfg->seed % 100 == 60 ? 50 : cfg->seed % 100 == 61 ? 500 : 250);
	if (cfg->seed == 7) /* it is idle, which needs no waiting */
		res->cls = CLASS_TIMEOUT;
	return 0;
}

static void test_short_limit(void **state)
{
	static const struct {
		const char *seeds, *statuses;
		bool aside;
		int64_t seconds;
	} rows[] = {
		{"900,901,902", "900:124 901:124 902:124 ", false, 13 + 50 + 13 + 13},
		{"900,901,902", "900:124 901:124 902:124 ", true, 13 + 50 + 13 + 13},
		{"7,900", "7:124 900:124 ", true, 7 + 13 + 50},
		{"1,20,30,900", "1:0 20:0 30:0 900:124 ", false, 1 + 13 + 20 + 30 + 50},
		{"60,160", "60:0 160:0 ", false, 13 + 50 + 60 + 50 + 160},
		{"960,1060", "960:124 1060:124 ", false, 13 + 50 + 250 + 13},
		{"60", "60:124 ", true, 13 + 50},
		{"61", "61:124 ", false, 13 + 50},
		{"62", "62:0 ", false, 13 + 50 + 62},
		{"962", "962:124 ", false, 13 + 50 + 200},
	};

	for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
		struct log l;

		shared->seconds = 0;
		sweep(&l, run_long, rows[i].seeds, (struct how){.cuts = true, .aside = rows[i].aside});
		assert_string_equal(l.text.data, rows[i].statuses);
		assert_int_equal(shared->seconds, rows[i].seconds);
		log_clear(&l);
	}
}

static void test_time_limit(void **state)
{
	struct run_options o = {.cfg.timeout_s = 600};

	assert_int_equal(engine_time_limit_s(&o, 0), 600);
	assert_int_equal(engine_time_limit_s(&o, 1500), 60);
	assert_int_equal(engine_time_limit_s(&o, 100000), 600);
	INPUT_GIVEN(&o, timeout_s) = true;
	assert_int_equal(engine_time_limit_s(&o, 1500), 600);
}

static void test_deadline(void **state)
{
	const struct trial late = {.deadline_ms = 1};
	struct run_options o;
	struct engine en = {.o = &o};

	run_options_init(&o);
	assert_int_equal(reporter_init(&en.reporter, &o, REPORT_NONE, &en.e), 0);
	assert_true(patience_drops(&en, &(struct job){.trial = late, .is_aside = true}));
	assert_false(patience_drops(&en, &(struct job){.trial.deadline_ms = INT64_MAX, .is_aside = true}));
	assert_false(patience_drops(&en, &(struct job){.is_aside = true}));
	assert_false(patience_drops(&en, &(struct job){.trial = late})); /* the verdict needs it */
	tally_add(&en.tally, &(struct trial){.res.cls = CLASS_ASSERT});
	assert_true(patience_drops(&en, &(struct job){.trial = late}));
	assert_false(patience_drops(&en, &(struct job){.trial = late, .is_costly = true}));
	assert_false(patience_drops(&en, &(struct job){.trial = late, .suspect = &(struct job){.trial = late}}));
	tally_clear(&en.tally);
	reporter_clear(&en.reporter);
	run_options_clear(&o);
}

int main(void)
{
#define T(f) cmocka_unit_test_setup(f, shared_reset)
	const struct CMUnitTest tests[] = {
		T(test_one_after_another),
		T(test_harness_failure),
		T(test_at_once),
		T(test_until_fail),
		T(test_until_output),
		T(test_big_result),
		T(test_broken_off),
		T(test_interrupted),
		T(test_check_agrees),
		T(test_check_locates),
		T(test_check_names_the_window),
		T(test_check_names_the_host),
		T(test_check_compares_traces),
		T(test_max_failures),
		T(test_source_waits),
		T(test_aside),
		T(test_explaining),
		T(test_interrupted_side_jobs),
		T(test_fewer_jobs),
		T(test_restarts),
		T(test_second_sample),
		T(test_use_of_site),
		T(test_failure_is_confirmed),
		T(test_disturbance),
		T(test_borderline_timeout),
		T(test_short_limit),
		T(test_deadline),
		T(test_time_limit),
	};

	return cmocka_run_group_tests(tests, shared_setup, shared_teardown);
}

#include "search/flaky/test_hunt.h"

#include "base/array.h"
#include "base/mem.h"
#include "base/remove_tree.h"
#include "base/whole_file.h"
#include "run/config/json_text.h"
#include "run/host_files/epoch.h"
#include "run/observed.h"
#include "engine/snapshots/pool.h"
#include "engine/threads/result.h"
#include "engine/trial/worker.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { SEED_LIMIT = 1000000, SLEEP_NS = 1000000 };

/* A further hunt for a process. That has an old copy of the command's memory, in which only the listing is current. */
struct order {
	struct test_hunt hunt;
	const struct listed_test *listed;
	uint64_t earlier_hunts;
};

static bool shares_loading(const struct test_hunt *h)
{
	return h->test->listed->loads && !h->in_suite;
}

/* ---- in the hunt's process ---- */

struct account {
	const struct test_hunt *hunt;
	json_t *j;
	timer_t patience; /* sends SIGTERM, which ends a hunt in good order */
	bool has_timer, has_failed;
};

static void set_patience(const struct account *a, int64_t ms)
{
	if (a->has_timer)
		timer_settime(a->patience, 0, &(struct itimerspec){.it_value = {ms / 1000, ms % 1000 * 1000000}}, NULL);
}

/* Returns whether the hunt is to go on. Shrinking takes its own time, and the first round only samples a test. */
static bool renew_patience(struct account *a, const struct trial *t)
{
	const struct test_hunt *h = a->hunt;

	a->has_failed |= outcome_is_bad(&t->res);
	set_patience(a, a->has_failed ? 0 : h->patience_ms);
	return a->has_failed || !h->patience_ms || h->test->hunts || t->run == 1 ||
	       sweep_now_ms() - h->started_ms < h->patience_ms;
}

static void set_text(json_t *j, const char *name, const struct buf *text)
{
	json_object_set_new(j, name, json_bytes(text->len ? text->data : "", text->len));
}

static void set_number(json_t *j, const char *name, uint64_t value)
{
	json_object_set_new(j, name, json_integer((json_int_t)value));
}

static void set_if(json_t *j, const char *name, bool holds)
{
	if (holds)
		json_object_set_new(j, name, json_true());
}

static bool has_gap(const struct buf *gaps, enum gap gap)
{
	for (size_t at = 0, n; at < gaps->len; at += n + 1) {
		n = strcspn(gaps->data + at, "\n");
		if (gap_is(gap, gaps->data + at, n))
			return true;
	}
	return false;
}

/*
 * After a new failure, the rest of a later round's time is worth more to the other tests. The failure is still shrunk.
 * A first run that fails is not enough, because its hunt has yet to try other seeds.
 */
static bool settles_test(const struct test_hunt *h, const struct trial *t)
{
	return h->for_s && h->test->hunts && t->run > 1 && t->kept && !t->known &&
	       outcome_of(&t->res) == OUTCOME_FAILED;
}

static bool see_run(void *ctx, const struct trial *t)
{
	json_t *j = ((struct account *)ctx)->j, *threads = threads_result(&t->res);
	const enum outcome outcome = outcome_of(&t->res);
	const bool first_passed = t->run == 1 && outcome == OUTCOME_PASSED;
	const bool no_test = first_passed && has_gap(&t->res.gaps, GAP_NO_TEST);
	const bool skipped = no_test || (first_passed && has_gap(&t->res.gaps, GAP_ALL_SKIPPED));
	struct buf why = {0};

	if (t->run == 1) {
		set_text(j, "warnings", &t->res.warnings);
		set_text(j, "hints", &t->res.hints);
		/* Syscalls and computation account for the virtual time of a test that never waits. */
		set_if(j, "has_timers", t->res.virtual_ns > 2 * (int64_t)t->res.calls * t->cfg.call_cost_ns + SLEEP_NS);
	}
	if (outcome == OUTCOME_UNDECIDED || outcome == OUTCOME_ERROR) {
		outcome_describe(&t->res, &why);
		set_text(j, "undecided", &why);
	}
	set_if(j, "has_threads", threads_first_hold_ns(threads) >= 0);
	set_if(j, "has_conflicts", json_array_size(json_object_get(json_object_get(threads, "profile"), "conflicts")));
	if (t->run <= TEST_OPENING_RUNS)
		set_number(j, "opening_ms", json_integer_value(json_object_get(j, "opening_ms")) + t->res.real_ms);
	set_if(j, "matched", t->res.matched_output);
	set_if(j, "skipped", skipped);
	set_if(j, "no_test", no_test);
	buf_clear(&why);
	json_decref(threads);
	return renew_patience(ctx, t) && !skipped && !settles_test(((struct account *)ctx)->hunt, t);
}

static void add_finds(const struct account *a, const struct finds *finds)
{
	json_t *list = json_array();

	for (size_t i = 0; i < finds->n; i++) {
		json_t *find = find_json(finds->v[i]);

		set_if(find, "matched", finds->v[i]->matched);
		json_array_append_new(list, find);
		if (a->hunt->in_suite && finds->v[i]->dir)
			remove_tree_at(AT_FDCWD, finds->v[i]->dir);
	}
	json_object_set_new(a->j, "finds", list);
}

static void see_end(void *ctx, const struct hunt_summary *s)
{
	const struct account *a = ctx;
	struct tally tally = *s->tally;
	struct buf doubt = {0};

	set_patience(a, 0);
	tally.needs_match = false; /* another test may print the line */
	if (tally.strict && tally_doubts(&tally, &doubt))
		set_text(a->j, "doubt", &doubt);
	buf_clear(&doubt);
	set_number(a->j, "runs", tally.done);
	set_number(a->j, "passed", tally.count[OUTCOME_PASSED]);
	set_number(a->j, "failed", tally.count[OUTCOME_FAILED]);
	set_number(a->j, "search_ms", (uint64_t)tally.elapsed_ms);
	set_number(a->j, "last_new_run", s->last_new_run);
	set_number(a->j, "other_seeds", s->other_seeds);
	set_if(a->j, "other_seed_passed", s->other_seed_passed);
	json_object_set_new(a->j, "error", json_bytes(s->error, strlen(s->error)));
	add_finds(a, s->finds);
	json_dumpfd(a->j, a->hunt->account, JSON_COMPACT);
}

/* The user's -env goes before what the runner would have set. */
static void add_variable(struct run_options *run, const char *argument)
{
	char *name = xstrndup(argument, strcspn(argument, "="));

	if (!env_get(run->env_added.v, name) && guestenv_add(&run->env_added, argument, &(struct err){0}) == 0)
		strvec_add(&run->env_options, argument);
	free(name);
}

/* A test may rely on the limit of the user's shell. Some programs close every descriptor up to it, so it has a cap. */
static unsigned users_open_files(void)
{
	enum { CAP = 16384 };
	struct rlimit limit;

	return getrlimit(RLIMIT_NOFILE, &limit) < 0 ? 0 : (unsigned)MIN(limit.rlim_cur, (rlim_t)CAP);
}

static void set_program(struct run_options *run, const struct test_hunt *h)
{
	const struct listed_test *test = h->test->listed;

	run->cfg.argv = h->in_suite ? test->suite.v : test->argv.v;
	run->cfg.open_files = users_open_files();
	for (size_t i = 0; i < test->env.n; i++)
		add_variable(run, test->env.v[i]);
	strvec_clear(&run->env);
	run->env = guestenv_make(&run->env_added, environ);
	run->cfg.env = (const char *const *)run->env.v;
	run->cfg.env_options = (const char *const *)run->env_options.v;
	if (run->cfg.epoch_follows) {
		const int64_t estimate_s = epoch_estimate(&run->cfg, (const char *const *)run->hidden.v, NULL);

		run->cfg.epoch_s = MAX(estimate_s, EPOCH_EARLIEST_OF_TESTS);
	}
	/* They cost nothing until a thread starts, and runs with and without them could share no snapshot. */
	if (shares_loading(h) && !INPUT_GIVEN(run, runtime_hooks))
		run->cfg.runtime_hooks = true;
}

/* The seed depends on the name of the test or of its file, so neither a filter nor a shard changes a test's runs. */
static void set_budget(struct run_options *run, const struct test_hunt *h, uint64_t given_seed)
{
	const struct listed_test *test = h->test->listed;
	const char *name = test->loads ? test->loads : test->name;
	const uint64_t seed = 1 + mix_text(mix_text(given_seed, "") + h->test->hunts, name) % SEED_LIMIT;

	seeds_set(&run->seeds, seed, seed);
	run->max_runs = h->runs;
	run->for_s = h->for_s;
	run->jobs = h->jobs;
	run->until_fail = false;
	run->max_failures = 0;
	run->shard = (struct shard_options){0};
	run->json_path = run->junit_path = run->html_path = NULL;
}

static int hunt_test(const struct test_hunt *h, struct hunt_options *o, uint64_t given_seed)
{
	struct account account = {.hunt = h, .j = json_object()};
	struct sigevent end = {.sigev_notify = SIGEV_SIGNAL, .sigev_signo = SIGTERM};
	const struct hunt_watcher watcher = {&account, see_run, see_end};
	int status;

	set_budget(&o->run, h, given_seed);
	o->run.cfg.test = h->test->listed->name;
	o->run.files.stored = 0;
	o->watcher = &watcher;
	o->skips_long_stalls = h->skips_long_stalls;
	account.has_timer = !timer_create(CLOCK_MONOTONIC, &end, &account.patience);
	set_patience(&account, h->patience_ms);
	status = hunt_run(o);
	if (account.has_timer)
		timer_delete(account.patience);
	o->watcher = NULL;
	json_decref(account.j);
	return status;
}

/* Reports the status of the last hunt. Returns false if no further one comes. */
static bool await_order(int socket, int status, struct order *order)
{
	fflush(NULL);
	if (send(socket, &status, sizeof status, MSG_NOSIGNAL) < 0)
		return false;
	kill(getppid(), SIGCHLD);
	return TEMP_FAILURE_RETRY(recv(socket, order, sizeof *order, 0)) == sizeof *order;
}

/* The process has a copy of *o, and changes it. */
_Noreturn static void hunt_in_child(const struct test_hunt *h, struct hunt_options *o)
{
	const struct listed_test *test = h->test->listed;
	uint64_t given_seed = 0;
	struct order order;
	int status;

	if (!o->run.cfg.verbose) {
		dup2(open("/dev/null", O_WRONLY | O_CLOEXEC), STDOUT_FILENO);
		dup2(h->messages, STDERR_FILENO);
	} else {
		dup2(STDERR_FILENO, STDOUT_FILENO);
	}
	unsetenv("GITHUB_STEP_SUMMARY");
	if (*test->dir && !(h->in_suite && test->suite_is_command) && chdir(test->dir) < 0) {
		dprintf(h->messages, "simrun: cannot enter %s: %s\n", test->dir, strerror(errno));
		_exit(STATUS_HARNESS);
	}
	set_program(&o->run, h);
	seeds_next(&o->run.seeds, &given_seed);
	o->shares_loading = shares_loading(h);
	if (h->in_suite) {
		o->run.cfg.until_output = test->passed;
		o->corpus = o->known = NULL;
		o->shrink_runs = 0;
	}
	status = hunt_test(h, o, given_seed);
	while (snapshots_remain() && await_order(h->orders, status, &order)) {
		struct test_record record = {.listed = order.listed, .hunts = order.earlier_hunts};

		order.hunt.test = &record;
		status = hunt_test(&order.hunt, o, given_seed);
	}
	snapshots_end();
	_exit(status);
}

/* ---- in the command's process ---- */

/* The last hunts of the processes that wait for another. There are at most as many as jobs. */
static struct {
	struct test_hunt *v;
	size_t n;
} waiting;

static void close_files(const struct test_hunt *h)
{
	close(h->account);
	close(h->messages);
	close(h->orders);
}

/* Later processes have copies of the socket, so closing it would not end this one. */
static void end_process(const struct test_hunt *h)
{
	shutdown(h->orders, SHUT_RDWR);
	waitpid(h->pid, NULL, 0);
	close_files(h);
}

void test_hunts_end(void)
{
	while (waiting.n)
		end_process(&waiting.v[--waiting.n]);
	free(waiting.v);
	waiting.v = NULL;
}

static bool empty_file(int fd)
{
	return !ftruncate(fd, 0) && !lseek(fd, 0, SEEK_SET);
}

static bool can_take(const struct test_hunt *last, const struct test_hunt *h)
{
	return shares_loading(h) && !strcmp(last->test->listed->loads, h->test->listed->loads);
}

/* Gives the hunt to a process that has loaded its file. If there is none, another one makes room for a new process. */
static bool hand_over(struct test_hunt *h)
{
	struct order order = {.listed = h->test->listed, .earlier_hunts = h->test->hunts};
	struct test_hunt last;
	size_t i = 0;

	if (!waiting.n)
		return false;
	while (i + 1 < waiting.n && !can_take(&waiting.v[i], h))
		i++;
	last = waiting.v[i];
	waiting.v[i] = waiting.v[--waiting.n];
	h->pid = last.pid;
	h->account = last.account;
	h->messages = last.messages;
	h->orders = last.orders;
	order.hunt = *h;
	if (can_take(&last, h) && empty_file(h->account) && empty_file(h->messages) &&
	    send(h->orders, &order, sizeof order, MSG_NOSIGNAL) == sizeof order)
		return true;
	end_process(&last);
	return false;
}

int test_hunt_start(struct test_hunt *h, struct hunt_options *o, const sigset_t *mask, struct err *e)
{
	const pid_t parent = getpid();
	int ends[2] = {-1, -1};

	h->started_ms = sweep_now_ms();
	if (hand_over(h))
		return 0;
	h->account = memfd_create("account", MFD_CLOEXEC);
	h->messages = memfd_create("messages", MFD_CLOEXEC);
	fflush(NULL);
	h->pid = h->account < 0 || h->messages < 0 || socketpair(AF_UNIX, SOCK_SEQPACKET | SOCK_CLOEXEC, 0, ends) < 0
			 ? -1
			 : fork();
	if (h->pid < 0)
		err_set(e, errno, "cannot start a process for a hunt");
	h->orders = ends[h->pid == 0];
	close(ends[h->pid != 0]);
	if (h->pid > 0)
		return 0;
	if (h->pid < 0) {
		close_files(h);
		h->pid = 0;
		return -1;
	}
	prctl(PR_SET_PDEATHSIG, SIGKILL);
	if (getppid() != parent)
		_exit(STATUS_HARNESS);
	setsid(); /* the command passes Ctrl-C on, and a second one would end the hunt before its account */
	sigprocmask(SIG_SETMASK, mask, NULL);
	hunt_in_child(h, o);
}

bool test_hunt_has_ended(struct test_hunt *h, int *status)
{
	int code;

	h->waits = false;
	if (waitpid(h->pid, status, WNOHANG) > 0)
		return true;
	h->waits = recv(h->orders, &code, sizeof code, MSG_DONTWAIT) == sizeof code;
	*status = h->waits ? W_EXITCODE(code, 0) : 0;
	return h->waits;
}

/* For a hunt that ended before its account: its last message, or else how it ended. */
static json_t *account_of_error(const struct test_hunt *h, int status)
{
	static const char prefix[] = "simrun: ";
	struct buf messages = {0};
	const char *last = NULL;
	json_t *error;

	lseek(h->messages, 0, SEEK_SET);
	whole_file_read_fd(h->messages, &messages, SIZE_MAX);
	for (const char *at = messages.data; at && (at = strstr(at, prefix));)
		last = at += strlen(prefix);
	if (last)
		error = json_bytes(last, strcspn(last, "\n"));
	else if (WIFSIGNALED(status))
		error = json_sprintf("its hunt was ended by signal %d", WTERMSIG(status));
	else
		error = json_sprintf("its hunt ended with status %d", WEXITSTATUS(status));
	buf_clear(&messages);
	return json_pack("{s:o}", "error", error);
}

void test_hunt_finish(struct test_hunt *h, int status, bool interrupted)
{
	const bool abandoned = !interrupted && h->patience_ms && WIFSIGNALED(status) && WTERMSIG(status) == SIGTERM;
	json_t *account;

	lseek(h->account, 0, SEEK_SET);
	account = json_loadfd(h->account, JSON_ALLOW_NUL, NULL);
	if (!account && !interrupted && !abandoned)
		account = account_of_error(h, status);
	if (account && h->in_suite)
		test_record_add_suite_run(h->test, account);
	else if (account && (!abandoned || json_integer_value(json_object_get(account, "runs"))))
		test_record_add_hunt(h->test, account);
	if (abandoned)
		test_record_add_abandoned_run(h->test, h->patience_ms);
	h->test->ms += sweep_now_ms() - h->started_ms;
	json_decref(account);
	if (h->waits)
		ARRAY_APPEND(waiting.v, waiting.n, *h);
	else
		close_files(h);
	h->pid = 0;
}

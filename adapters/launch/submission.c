#include "adapters/launch/submission.h"

#include "adapters/launch/progress.h"
#include "base/mem.h"
#include "base/printable.h"
#include "base/remove_tree.h"
#include "base/text.h"
#include "base/whole_file.h"
#include "run/config/paths.h"
#include "run/exit_codes.h"
#include "store/journal/options.h"
#include "store/rundir/rundir.h"
#include "trial/worker.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

/* Each squeue is a request to the cluster's controller, so the interval grows with the age of the job. */
enum { POLL_MIN_MS = 1000, POLL_MAX_MS = 30000, POLL_AGE_DIVISOR = 10, POLL_FAILURES_MAX = 10, LOG_EVERY_MS = 60000 };

/* ---- submitting ---- */

static int create_directory(struct submission *s, struct err *e)
{
	make_directories(SHARDS_DIR);
	for (unsigned n = 1;; n++) {
		s->dir = xasprintf(SHARDS_DIR "/slurm-%u", n);
		if (!mkdir(s->dir, 0777))
			return 0;
		if (errno != EEXIST)
			return err_set(e, errno, "cannot create '%s'", s->dir);
		free(s->dir);
	}
}

static void add_words(struct buf *out, const struct strvec *words)
{
	for (size_t i = 0; i < words->n; i++) {
		buf_addc(out, ' ');
		shell_quote(out, words->v[i]);
	}
}

static void add_script(struct buf *out, const struct submission *s, const char *simrun, const char *cwd)
{
	static const enum exit_status found[] = LAUNCH_FOUND_STATUSES;
	const struct launch *l = &s->launch;

	buf_addf(out,
		 "#!/bin/sh\n#SBATCH --job-name=simrun\n#SBATCH --array=1-%" PRIu64 "\n"
		 "#SBATCH --nodes=1 --ntasks=1 --cpus-per-task=%" PRIu64 "\n"
		 "#SBATCH --requeue --open-mode=append --output=%s/task-%%a.log\ncd ",
		 l->shards, l->o.run.jobs, s->dir);
	shell_quote(out, cwd);
	buf_addf(out, " || exit %d\n%s", STATUS_HARNESS, l->o.run.until_fail ? "" : "exec ");
	shell_quote(out, simrun);
	buf_addf(out, " %s%s -shard \"$SLURM_ARRAY_TASK_ID/%" PRIu64 "\" -shard-dir %s", l->command,
		 launch_default_jobs(l), l->shards, s->dir);
	add_words(out, &l->words);
	buf_addc(out, '\n');
	if (!l->o.run.until_fail)
		return;
	buf_adds(out, "status=$?\n# -until-fail: the first failure ends the other tasks.\ncase $status in ");
	for (size_t i = 0; i < ARRAY_LEN(found); i++)
		buf_addf(out, "%s%d", i ? "|" : "", found[i]);
	buf_adds(out, ") scancel \"$SLURM_ARRAY_JOB_ID\" ;; esac\nexit $status\n");
}

static int write_script(struct submission *s, struct err *e)
{
	char *simrun = realpath("/proc/self/exe", NULL), *cwd = simrun ? getcwd(NULL, 0) : NULL;
	struct buf text = {0};
	int rc = -1;

	s->script = xasprintf("%s/job.sh", s->dir);
	if (cwd) {
		add_script(&text, s, simrun, cwd);
		rc = whole_file_write(AT_FDCWD, s->script, O_CREAT | O_TRUNC, 0666, text.data, text.len);
	}
	if (rc < 0)
		err_set(e, errno, "cannot write '%s'", s->script);
	buf_clear(&text);
	free(simrun);
	free(cwd);
	return rc;
}

static int submit(struct submission *s, struct err *e)
{
	struct strvec arguments = {0};
	int rc;

	if (create_directory(s, e) < 0)
		return -1;
	rc = write_script(s, e);
	for (size_t i = 0; i < s->sbatch.n; i++)
		strvec_add(&arguments, s->sbatch.v[i]);
	strvec_add(&arguments, s->script);
	if (rc < 0 || (rc = slurm_submit(&s->job, &arguments, e)) < 0)
		remove_tree_at(AT_FDCWD, s->dir);
	else
		fprintf(stderr,
			"simrun: submitted job %s with %" PRIu64 " tasks; the report at any time: simrun merge %s\n",
			s->job.id, s->launch.shards, s->dir);
	strvec_clear(&arguments);
	return rc;
}

/* ---- waiting ---- */

static void print_progress(const struct submission *s, const struct slurm_tasks *tasks, bool terminal)
{
	const struct shard_progress p = shard_progress(s->dir, s->launch.shards);
	const uint64_t shards = s->launch.shards;

	fprintf(stderr,
		"%sjob %s: %" PRIu64 " tasks waiting, %" PRIu64 " running, %" PRIu64 " ended; %" PRIu64
		" runs, %" PRIu64 " failed%s",
		terminal ? "\r\033[K" : "", s->job.id, tasks->waiting, tasks->running,
		shards - MIN(shards, tasks->waiting + tasks->running), p.done, p.failed, terminal ? "" : "\n");
}

/* After a first interrupt, a second one ends the command without waiting for the tasks. */
static int sleep_or_cancel(struct submission *s, int64_t ms, struct err *e)
{
	const int sig = sigtimedwait(&s->interrupts, NULL, &(struct timespec){ms / 1000, ms % 1000 * 1000000});

	if (sig <= 0)
		return 0;
	s->signal = sig;
	fprintf(stderr, "\nsimrun: cancelling job %s\n", s->job.id);
	if (slurm_cancel(&s->job, e) < 0)
		return -1;
	sigprocmask(SIG_UNBLOCK, &s->interrupts, NULL);
	sigemptyset(&s->interrupts);
	return 0;
}

static int wait_for_job(struct submission *s, struct err *e)
{
	const char *term = getenv("TERM");
	const bool terminal = isatty(STDERR_FILENO) && term && strcmp(term, "dumb") != 0;
	const int64_t start = sweep_now_ms();
	struct slurm_tasks tasks, shown = {0};
	int64_t shown_ms = start;
	unsigned failures = 0;

	for (;;) {
		const int64_t now = sweep_now_ms();
		const int64_t interval = s->signal ? 0 : MIN((now - start) / POLL_AGE_DIVISOR, (int64_t)POLL_MAX_MS);

		failures = slurm_count_tasks(&s->job, &tasks, e) < 0 ? failures + 1 : 0;
		if (failures == POLL_FAILURES_MAX)
			return -1;
		if (!failures && !tasks.running && !tasks.waiting)
			break;
		if (!failures &&
		    (terminal || memcmp(&tasks, &shown, sizeof tasks) != 0 || now - shown_ms >= LOG_EVERY_MS)) {
			print_progress(s, &tasks, terminal);
			shown = tasks;
			shown_ms = now;
		}
		if (sleep_or_cancel(s, MAX(interval, (int64_t)POLL_MIN_MS), e) < 0)
			return -1;
	}
	if (terminal)
		fputs("\r\033[K", stderr);
	return 0;
}

static int merge(struct submission *s)
{
	struct buf open = {0}, sbatch = {0};
	int status;

	strvec_add(&s->launch.merge.paths, s->dir);
	status = merge_shards(&s->launch.merge, &open);
	if (status == STATUS_HARNESS || (status != STATUS_PASS && !shard_progress(s->dir, s->launch.shards).done) ||
	    open.len)
		fprintf(stderr, "simrun: the output of task K is in %s/task-K.log\n", s->dir);
	buf_adds(&sbatch, "sbatch");
	add_words(&sbatch, &s->sbatch);
	if (open.len && !(s->launch.o.run.until_fail && status != STATUS_UNKNOWN))
		fprintf(stderr, "simrun: to run those shards again: %s --array=%s %s\n", sbatch.data, open.data,
			s->script);
	buf_clear(&open);
	buf_clear(&sbatch);
	return status;
}

/* A report that cannot be written should be known before the job, not after it. */
static int check_report_files(const struct merge_request *m, struct err *e)
{
	const char *paths[] = {m->json_path && strcmp(m->json_path, "-") != 0 ? m->json_path : NULL, m->junit_path,
			       m->html_path, m->finds_path, m->coverage_path};

	for (size_t i = 0; i < ARRAY_LEN(paths); i++) {
		char *dir = paths[i] ? xasprintf("%.*s.", (int)(basename(paths[i]) - paths[i]), paths[i]) : NULL;
		const int error = dir && access(access(paths[i], F_OK) ? dir : paths[i], W_OK) < 0 ? errno : 0;

		free(dir);
		if (error)
			return err_set(e, error, "cannot write '%s'", paths[i]);
	}
	return 0;
}

int submission_run(struct submission *s)
{
	struct err e = {0};
	int status;

	sigemptyset(&s->interrupts);
	sigaddset(&s->interrupts, SIGINT);
	sigaddset(&s->interrupts, SIGTERM);
	sigprocmask(SIG_BLOCK, &s->interrupts, NULL);
	if (check_report_files(&s->launch.merge, &e) < 0 || submit(s, &e) < 0) {
		printable_error(e.msg);
		return STATUS_HARNESS;
	}
	if (s->detach)
		return STATUS_PASS;
	if (wait_for_job(s, &e) < 0) {
		fprintf(stderr, "simrun: %s; job %s may still run; merge it later\n", e.msg, s->job.id);
		return STATUS_HARNESS;
	}
	sigprocmask(SIG_UNBLOCK, &s->interrupts, NULL);
	status = merge(s);
	sweep_reraise(s->signal);
	return status;
}

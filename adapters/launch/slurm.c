#include "adapters/launch/slurm.h"

#include "base/buf.h"
#include "base/whole_file.h"

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <spawn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/* Variables such as SQUEUE_STATES would hide the job's tasks. */
static struct strvec unfiltered_environment(void)
{
	struct strvec env = {0};

	for (char **v = environ; *v; v++)
		if (strncmp(*v, "SQUEUE_", strlen("SQUEUE_")) != 0 && strncmp(*v, "SCANCEL_", strlen("SCANCEL_")) != 0)
			strvec_add(&env, *v);
	return env;
}

/* The command gets its own process group, so that Ctrl-C cannot end sbatch before it has printed the job's id. */
static int spawn(pid_t *pid, char *const *argv, int out)
{
	struct strvec env = unfiltered_environment();
	posix_spawn_file_actions_t actions;
	posix_spawnattr_t attributes;
	sigset_t none;
	int error;

	sigemptyset(&none);
	posix_spawnattr_init(&attributes);
	posix_spawnattr_setsigmask(&attributes, &none);
	posix_spawnattr_setflags(&attributes, POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETPGROUP);
	posix_spawn_file_actions_init(&actions);
	posix_spawn_file_actions_adddup2(&actions, out, STDOUT_FILENO);
	error = posix_spawnp(pid, argv[0], &actions, &attributes, argv, env.n ? env.v : environ);
	posix_spawn_file_actions_destroy(&actions);
	posix_spawnattr_destroy(&attributes);
	strvec_clear(&env);
	return error;
}

/* Runs the command, appends its output to *out, and clears *argv. */
static int run(struct strvec *argv, struct buf *out, struct err *e)
{
	int ends[2], error, status = 0, rc = 0;
	pid_t pid;

	signal(SIGCHLD, SIG_DFL); /* if it is ignored, waitpid() gives no status */
	buf_adds(out, "");
	if (pipe2(ends, O_CLOEXEC) < 0) {
		strvec_clear(argv);
		return err_set(e, errno, "cannot create a pipe");
	}
	error = spawn(&pid, argv->v, ends[1]);
	close(ends[1]);
	whole_file_read_fd(ends[0], out, SIZE_MAX);
	close(ends[0]);
	if (error == ENOENT)
		rc = err_set(e, 0, "%s is not on the PATH; run this on a host that can submit Slurm jobs", argv->v[0]);
	else if (error)
		rc = err_set(e, error, "cannot run %s", argv->v[0]);
	else if (waitpid(pid, &status, 0) < 0 || status)
		rc = err_set(e, 0, "%s failed", argv->v[0]);
	strvec_clear(argv);
	return rc;
}

static struct strvec command_for(const struct slurm_job *job, const char *const *words)
{
	struct strvec argv = {0};

	while (*words)
		strvec_add(&argv, *words++);
	if (*job->cluster) {
		strvec_add(&argv, "--clusters");
		strvec_add(&argv, job->cluster);
	}
	return argv;
}

int slurm_submit(struct slurm_job *job, const struct strvec *arguments, struct err *e)
{
	struct strvec argv;
	struct buf out = {0};
	int rc;

	*job = (struct slurm_job){0};
	argv = command_for(job, (const char *[]){"sbatch", "--parsable", NULL});
	for (size_t i = 0; i < arguments->n; i++)
		strvec_add(&argv, arguments->v[i]);
	rc = run(&argv, &out, e);
	/* "ID" or "ID;CLUSTER". A site's wrapper may print other lines before it. */
	for (char *rest = out.data, *line; !rc && (line = strsep(&rest, "\n"));)
		if (strspn(line, "0123456789") == strcspn(line, ";"))
			sscanf(line, "%23[0-9];%63s", job->id, job->cluster);
	if (!rc && !*job->id)
		rc = err_set(e, 0, "sbatch printed no job id");
	buf_clear(&out);
	return rc;
}

int slurm_count_tasks(const struct slurm_job *job, struct slurm_tasks *tasks, struct err *e)
{
	/* With --jobs, squeue fails once Slurm has forgotten the job, as it does when Slurm is unreachable. */
	struct strvec argv = command_for(
		job, (const char *[]){"squeue", "--me", "--all", "--array", "--noheader", "--format=%F %T", NULL});
	struct buf out = {0};
	const int rc = run(&argv, &out, e);
	const size_t n = strlen(job->id);

	*tasks = (struct slurm_tasks){0};
	for (char *rest = out.data, *line; !rc && (line = strsep(&rest, "\n"));) {
		if (strncmp(line, job->id, n) != 0 || line[n] != ' ')
			continue;
		if (!strcmp(line + n + 1, "RUNNING") || !strcmp(line + n + 1, "COMPLETING"))
			tasks->running++;
		else
			tasks->waiting++;
	}
	buf_clear(&out);
	return rc;
}

int slurm_cancel(const struct slurm_job *job, struct err *e)
{
	struct strvec argv = command_for(job, (const char *[]){"scancel", NULL});
	struct buf out = {0};
	int rc;

	strvec_add(&argv, job->id);
	rc = run(&argv, &out, e);
	buf_clear(&out);
	return rc;
}

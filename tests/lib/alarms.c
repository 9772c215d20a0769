/*
 * alarms COMMAND...: runs it, and sends each run of a simrun among its descendants a SIGALRM every 100 us. simrun's watchdog is
 * driven by its own, of 100 a second: now it looks at threads at any moment, and calls of the supervisor are ended early.
 */
#include <errno.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { RUNS_MAX = 64 };

static pid_t run[RUNS_MAX];
static int nruns;

static bool catches_alarms(pid_t pid)
{
	char path[64], line[256];
	unsigned long long caught = 0;
	FILE *f;

	snprintf(path, sizeof path, "/proc/%d/status", pid);
	f = fopen(path, "r");
	while (f && fgets(line, sizeof line, f))
		if (!strncmp(line, "SigCgt:", 7))
			caught = strtoull(line + 7, NULL, 16);
	if (f)
		fclose(f);
	return caught >> (SIGALRM - 1) & 1;
}

static bool is_simrun(pid_t pid)
{
	char path[64], name[32] = "";
	FILE *f;

	snprintf(path, sizeof path, "/proc/%d/comm", pid);
	f = fopen(path, "r");
	if (f && !fgets(name, sizeof name, f))
		name[0] = 0;
	if (f)
		fclose(f);
	return !strcmp(name, "simrun\n");
}

/* The children of a simrun are its runs; what is below them are guests. */
static void find_runs(pid_t parent, bool below_simrun)
{
	char path[64];
	FILE *f;
	int pid;

	snprintf(path, sizeof path, "/proc/%d/task/%d/children", parent, parent);
	f = fopen(path, "r");
	while (f && fscanf(f, "%d", &pid) == 1)
		if (!below_simrun)
			find_runs(pid, is_simrun(pid));
		else if (nruns < RUNS_MAX && catches_alarms(pid))
			run[nruns++] = pid;
	if (f)
		fclose(f);
}

int main(int argc, char **argv)
{
	const struct timespec pause = {.tv_nsec = 100000};
	int status;
	pid_t child = argc > 1 ? fork() : -1;

	if (!child) {
		execvp(argv[1], argv + 1);
		fprintf(stderr, "alarms: %s: %s\n", argv[1], strerror(errno));
		_exit(127);
	}
	if (child < 0)
		return 125;
	for (int i = 0; waitpid(child, &status, WNOHANG) == 0; i++) {
		if (i % 20 == 0) {
			nruns = 0;
			find_runs(getpid(), false);
		}
		for (int k = 0; k < nruns; k++)
			kill(run[k], SIGALRM);
		nanosleep(&pause, NULL);
	}
	return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
}

/* simrun kubernetes -shards N -image IMAGE -claim NAME [OPTIONS] run|hunt ARGS: prints an Indexed Job. */
#include "adapters/launch/kubernetes.h"
#include "base/printable.h"
#include "cli/cmd.h"
#include "cli/launch_options.h"
#include "masking/masked_stream.h"
#include "run/exit_codes.h"
#include "store/journal/options.h"

#include <errno.h>
#include <string.h>

/* A pod's host name is the Job's name, a dash and the index, in at most 63 characters. */
enum { JOB_NAME_MAX = 58, OBJECT_NAME_MAX = 253 };

#define LOWER_ALNUM "abcdefghijklmnopqrstuvwxyz0123456789"

static int check_name(const char *name, const char *allowed, size_t max, struct err *e)
{
	const size_t n = strlen(name);

	if (!n || n > max || name[strspn(name, allowed)] || !strchr(LOWER_ALNUM, name[0]) ||
	    !strchr(LOWER_ALNUM, name[n - 1]))
		return err_set(e, 0, "expected up to %zu lower-case letters and digits, with dashes between them", max);
	return 0;
}

static int set_name(void *to, const char *value, struct err *e)
{
	return check_name(((struct kubernetes_job *)to)->name = value, LOWER_ALNUM "-", JOB_NAME_MAX, e);
}

static int set_claim(void *to, const char *value, struct err *e)
{
	return check_name(((struct kubernetes_job *)to)->claim = value, LOWER_ALNUM "-.", OBJECT_NAME_MAX, e);
}

static int set_image(void *to, const char *value, struct err *e)
{
	((struct kubernetes_job *)to)->image = value;
	return *value && !strpbrk(value, " \t\n") ? 0 : err_set(e, 0, "expected the name of an image");
}

static int set_workdir(void *to, const char *value, struct err *e)
{
	((struct kubernetes_job *)to)->workdir = value;
	return *value == '/' ? 0 : err_set(e, 0, "expected an absolute path");
}

static int set_parallelism(void *to, const char *value, struct err *e)
{
	if (shard_parse_count(value, &((struct kubernetes_job *)to)->parallelism, e) < 0)
		return err_set(e, 0, "expected a number of pods from 1 to %d", SHARDS_MAX);
	return 0;
}

static int set_memory(void *to, const char *value, struct err *e)
{
	return limits_set(&((struct kubernetes_job *)to)->limits, LIMIT_MEMORY, value, e);
}

static const struct option options[] = {
	{"shards", "N", 0, "the number of indexes of the Job", .set = launch_set_shards},
	{"image", "IMAGE", 0, "an image with /bin/sh, simrun on its PATH, and the program", .set = set_image},
	{"claim", "NAME", 0, "a ReadWriteMany PersistentVolumeClaim, mounted as " RUNDIR_PARENT, .set = set_claim},
	{"workdir", "DIR", 0, "the current directory in the image; default /work", .set = set_workdir},
	{"name", "NAME", 0, "the name of the Job; default simrun", .set = set_name},
	{"parallelism", "N", 0, "the most pods at once; default: all", .set = set_parallelism},
	{"memory", "SIZE", 0, "the memory of each pod, as in 8G; default: no limit", .set = set_memory},
	{"pod-security", "LEVEL", 0,
	 "the Pod Security level that the pods meet: privileged\n(the default), baseline or restricted",
	 CHOICE_IN(struct kubernetes_job, security, "level", "privileged|baseline|restricted")},
	OPTIONS_END,
};

static void print_help(void)
{
	printf("usage: simrun kubernetes -shards N -image IMAGE -claim NAME [OPTIONS] run|hunt [OPTIONS] [--] PROGRAM [ARGS]\n"
	       "\n"
	       "Prints a Kubernetes Indexed Job that runs a sweep or hunt in shards. It contacts no cluster. Each pod requests\n"
	       "the CPUs of -j. Without -pod-security it has CAP_SYS_ADMIN, and no seccomp or AppArmor profile.\n"
	       "\n"
	       "  simrun kubernetes -shards 32 -image tests:1.4 -claim results hunt -for 1h -j 4 ./cluster.sh >job.json\n"
	       "\n"
	       "options:\n");
	options_help(options, stdout);
}

static int print_job(const struct kubernetes_job *job)
{
	FILE *out = unmasked_stdout(); /* the Job needs its arguments */
	json_t *j = kubernetes_job_json(job);
	struct err e = {0};
	int status = STATUS_PASS;

	if (!j) {
		err_set(&e, 0, "a Job can hold only UTF-8; put other arguments into a script");
		return usage_error(&e);
	}
	if (json_dumpf(j, out, JSON_INDENT(2) | JSON_PRESERVE_ORDER) < 0 || fputc('\n', out) < 0 || fflush(out) < 0) {
		err_set(&e, errno, "cannot write the Job");
		printable_error(e.msg);
		status = STATUS_HARNESS;
	}
	json_decref(j);
	return status;
}

static int check_job(const struct kubernetes_job *job, struct err *e)
{
	const struct merge_request *reports = &job->launch.merge;

	if (!job->image)
		return err_set(e, 0, "no image; give -image IMAGE");
	if (!job->claim)
		return err_set(e, 0, "the pods need a shared volume for their results; give -claim NAME");
	if (reports->json_path || reports->junit_path || reports->html_path || reports->finds_path)
		return err_set(e, 0, "the Job writes no report; give -json, -junit, -html and -finds to simrun merge");
	return 0;
}

int cmd_kubernetes(int argc, char **argv)
{
	struct kubernetes_job job = {.name = "simrun", .workdir = "/work"};
	struct err e = {0};
	int status = STATUS_PASS, rc = options_parse(options, &job, argc - 1, argv + 1, NULL, &e);

	if (rc >= 0)
		rc = launch_parse(&job.launch, argc - 1 - rc, argv + 1 + rc, &e);
	if (rc == OPTIONS_HELP)
		print_help();
	else
		status = rc < 0 || check_job(&job, &e) < 0 ? usage_error(&e) : print_job(&job);
	launch_clear(&job.launch);
	return status;
}

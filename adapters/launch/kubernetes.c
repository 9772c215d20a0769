#include "adapters/launch/kubernetes.h"

#include "arch/arch.h"
#include "base/mem.h"
#include "run/exit_codes.h"
#include "store/journal/options.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* The Job repeats a shard up to RETRIES times if it is killed or exits with 125. */
enum { RETRIES = 3, RESTRICTED_ID = 1000 };

#define CONTAINER "simrun"
#define VOLUME "results"

/* Kubernetes expands $(NAME) in a container's command, and reduces $$ to $. NULL if the word is not UTF-8. */
static json_t *literal(const char *word)
{
	struct buf text = {0};
	json_t *j;

	for (; *word; word++)
		buf_add(&text, *word == '$' ? "$$" : word, *word == '$' ? 2 : 1);
	j = json_stringn(text.len ? text.data : "", text.len);
	buf_clear(&text);
	return j;
}

/* Indexes count from 0. The Job's uid keeps its journals apart from those of an earlier Job with the same name. */
static json_t *command(const struct kubernetes_job *job)
{
	const struct launch *l = &job->launch;
	char *script = xasprintf("exec simrun %s%s -shard \"$((JOB_COMPLETION_INDEX + 1))/%" PRIu64 "\" -shard-dir "
				 "\"" SHARDS_DIR "/%s-$JOB_UID\" \"$@\"",
				 l->command, launch_default_jobs(l), l->shards, job->name);
	json_t *words = json_pack("[s, s, o, s]", "/bin/sh", "-c", literal(script), "sh");

	free(script);
	for (size_t i = 0; i < l->words.n; i++)
		if (json_array_append_new(words, literal(l->words.v[i])) < 0) {
			json_decref(words);
			return NULL;
		}
	return words;
}

/* Runtimes differ in their default capabilities. */
static json_t *capabilities(enum pod_security level)
{
	static const char *const of_root[] = {"CHOWN",  "DAC_OVERRIDE", "FOWNER", "FSETID",           "SETUID",
					      "SETGID", "SETPCAP",      "KILL",   "NET_BIND_SERVICE", "SYS_CHROOT"};
	json_t *add = level == POD_PRIVILEGED ? json_pack("[s]", "SYS_ADMIN") : json_array();

	for (size_t i = 0; level != POD_RESTRICTED && i < ARRAY_LEN(of_root); i++)
		json_array_append_new(add, json_string(of_root[i]));
	return json_pack("{s:[s], s:o}", "drop", "ALL", "add", add);
}

/* A node without AppArmor rejects a pod that names the default profile, and one with AppArmor applies it unasked. */
static json_t *security_context(enum pod_security level)
{
	const int id = level == POD_RESTRICTED ? RESTRICTED_ID : 0;
	json_t *j = json_pack("{s:i, s:i, s:o, s:{s:s}}", "runAsUser", id, "runAsGroup", id, "capabilities",
			      capabilities(level), "seccompProfile", "type",
			      level == POD_PRIVILEGED ? "Unconfined" : "RuntimeDefault");

	if (level == POD_PRIVILEGED)
		json_object_set_new(j, "appArmorProfile", json_pack("{s:s}", "type", "Unconfined"));
	else
		json_object_set_new(j, "allowPrivilegeEscalation", json_false());
	if (level == POD_RESTRICTED)
		json_object_set_new(j, "runAsNonRoot", json_true());
	return j;
}

static json_t *resources(const struct kubernetes_job *job)
{
	const uint64_t memory = job->limits.max[LIMIT_MEMORY];
	json_t *j = json_pack("{s:{s:o}}", "requests", "cpu", json_sprintf("%" PRIu64, job->launch.o.run.jobs));

	if (memory) /* the request defaults to the limit */
		json_object_set_new(
			j, "limits",
			json_pack("{s:o}", "memory", json_sprintf("%" PRIu64 "Ki", (memory + 1023) / 1024)));
	return j;
}

static json_t *pod_spec(const struct kubernetes_job *job)
{
	const bool slash = job->workdir[strlen(job->workdir) - 1] == '/';
	json_t *uid = json_pack("{s:s, s:{s:{s:s}}}", "name", "JOB_UID", "valueFrom", "fieldRef", "fieldPath",
				"metadata.labels['batch.kubernetes.io/controller-uid']");
	json_t *mount = json_pack("{s:s, s:o}", "name", VOLUME, "mountPath",
				  json_sprintf("%s%s" RUNDIR_PARENT, job->workdir, slash ? "" : "/"));
	json_t *container =
		json_pack("{s:s, s:s, s:s, s:o, s:[o], s:o, s:o, s:[o]}", "name", CONTAINER, "image", job->image,
			  "workingDir", job->workdir, "command", command(job), "env", uid, "resources", resources(job),
			  "securityContext", security_context(job->security), "volumeMounts", mount);
	json_t *volume_owner = job->security == POD_RESTRICTED ? json_pack("{s:i}", "fsGroup", RESTRICTED_ID) : NULL;

	/* In a shared process namespace simrun is not pid 1, so SIGTERM ends it with a status that causes a retry. */
	return json_pack("{s:s, s:b, s:b, s:{s:s, s:s}, s:[o], s:[{s:s, s:{s:s}}], s:o*}", "restartPolicy", "Never",
			 "automountServiceAccountToken", false, "shareProcessNamespace", true, "nodeSelector",
			 "kubernetes.io/os", "linux", "kubernetes.io/arch", ARCH_OCI_NAME, "containers", container,
			 "volumes", "name", VOLUME, "persistentVolumeClaim", "claimName", job->claim, "securityContext",
			 volume_owner);
}

/* The API demands ascending statuses. */
static json_t *exit_rule(const char *action, const enum exit_status *statuses, size_t n)
{
	json_t *values = json_array();

	for (size_t i = 0; i < n; i++)
		json_array_append_new(values, json_integer(statuses[i]));
	return json_pack("{s:s, s:{s:s, s:s, s:o}}", "action", action, "onExitCodes", "containerName", CONTAINER,
			 "operator", "In", "values", values);
}

/* An evicted pod is replaced. A verdict is final, because a retry would repeat it. All else is retried a few times. */
static json_t *failure_rules(const struct kubernetes_job *job)
{
	static const enum exit_status found[] = LAUNCH_FOUND_STATUSES;
	static const enum exit_status verdicts[] = {STATUS_FAIL, STATUS_UNKNOWN, STATUS_UNREPEATABLE, STATUS_TIMEOUT};
	static const enum exit_status mistakes[] = {STATUS_NOT_EXECUTABLE, STATUS_NOT_FOUND, STATUS_USAGE};
	json_t *rules = json_pack("[{s:s, s:[{s:s, s:s}]}]", "action", "Ignore", "onPodConditions", "type",
				  "DisruptionTarget", "status", "True");

	if (job->launch.o.run.until_fail)
		json_array_append_new(rules, exit_rule("FailJob", found, ARRAY_LEN(found)));
	json_array_append_new(rules, exit_rule("FailIndex", verdicts, ARRAY_LEN(verdicts)));
	json_array_append_new(rules, exit_rule("FailJob", mistakes, ARRAY_LEN(mistakes)));
	return rules;
}

json_t *kubernetes_job_json(const struct kubernetes_job *job)
{
	const uint64_t shards = job->launch.shards;

	return json_pack("{s:s, s:s, s:{s:s}, s:{s:s, s:I, s:I, s:i, s:{s:o}, s:{s:o}}}", "apiVersion", "batch/v1",
			 "kind", "Job", "metadata", "name", job->name, "spec", "completionMode", "Indexed",
			 "completions", (json_int_t)shards, "parallelism",
			 (json_int_t)(job->parallelism ? job->parallelism : shards), "backoffLimitPerIndex", RETRIES,
			 "podFailurePolicy", "rules", failure_rules(job), "template", "spec", pod_spec(job));
}

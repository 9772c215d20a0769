/* Describes the shards of a sweep or hunt as a Kubernetes Indexed Job. */
#ifndef ADAPTERS_LAUNCH_KUBERNETES_H
#define ADAPTERS_LAUNCH_KUBERNETES_H

#include "adapters/launch/launch.h"

#include <jansson.h>

/* The levels of the Pod Security Standards. */
enum pod_security { POD_PRIVILEGED, POD_BASELINE, POD_RESTRICTED };

struct kubernetes_job {
	struct launch launch; /* first, for launch_set_shards() */
	const char *name, *image, *claim, *workdir;
	uint64_t parallelism;
	enum pod_security security;
	struct run_limits limits; /* for the size of -memory */
};

/* NULL if an argument is not UTF-8. */
json_t *kubernetes_job_json(const struct kubernetes_job *job);

#endif

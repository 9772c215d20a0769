#include "checker/registry.h"

#include "base/text.h"
#include "checker/analysis/analysis.h"
#include "checker/txn/txn.h"
#include "checker/weak/workload.h"

#include <string.h>

const struct model *const models[] = {
	&model_kv,
	&model_cas,
	&model_kv_append,
	&model_register,
	&model_cas_register,
	&model_append,
	&model_queue,
	&model_stack,
	&model_deque,
	&model_priority_queue,
	&model_set,
	&model_counter,
	&model_mutex,
	&model_owner_mutex,
	&model_reentrant_mutex,
	&model_fenced_mutex,
	&model_reentrant_fenced_mutex,
	&model_semaphore,
	&model_multi_register,
	&model_lease,
	&model_watch,
	&model_log,
	&model_log_at_least_once,
	&model_ids,
	&model_list_append,
	&model_rw_register,
	&model_bank,
	&model_long_fork,
	&model_set_final,
	&model_set_full,
	&model_counter_bounds,
	&model_total_queue,
	&model_causal_register,
	&model_leased_lock,
	NULL,
};

const struct model *model_find(const char *name)
{
	if (!strcmp(name, "lock"))
		name = "owner-mutex";
	for (size_t i = 0; models[i]; i++)
		if (!strcmp(models[i]->name, name))
			return models[i];
	return NULL;
}

const char *model_nearest(const char *word)
{
	struct nearest near = {.word = word, .length = strlen(word)};

	for (const struct model *const *m = models; *m; m++)
		nearest_offer(&near, (*m)->name);
	return near.name;
}

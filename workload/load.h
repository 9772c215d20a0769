/* The load of a workload. Private to workload.c. */
#ifndef WORKLOAD_LOAD_H
#define WORKLOAD_LOAD_H

#include "workload/state.h"

/* With a smaller budget the clients stop earlier, but the faults last as long. */
void begin_load(struct workload *w);
void after_load_request(struct workload *w, struct client *client, const json_t *request, const struct answer *answer);
/* Sets outcome.failed_writes if nine of ten writes have failed without a fault. Call it when the load ends. */
void note_failed_writes(struct workload *w);
/* A type of request that the load has tried, and always in vain; or NULL. A shortened load has too few tries. */
const char *failing_type(const struct workload *w);
bool lacks_reads_or_writes(const struct workload *w);
/* Applies an other-load fault, if one has fired. */
void change_load(struct workload *w);
/* Applies a longer-load fault. Returns whether the load goes on. */
bool lengthen_load(struct workload *w);
/* A long fault may have covered nearly all of the load. Another second of it costs less than an inconclusive run. */
bool extend_load(struct workload *w);

#endif

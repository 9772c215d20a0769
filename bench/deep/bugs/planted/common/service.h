/* The key-value store on top of a replicated log. Reads go through the log too. */
#ifndef DEEP_SERVICE_H
#define DEEP_SERVICE_H

#include <stdint.h>

#include "net.h"

enum { LOG_MAX = 4096 };

/* The value 0 changes nothing. */
struct command {
	uint32_t key, value;
};

/* Returns the request's command. The client gets its answer when this index is executed. */
struct command service_admit(uint32_t index, connection_id client, const struct request *request);
void service_execute(uint32_t index, struct command command);
/* Another leader may put other commands at their indexes, so the waiting clients must time out. */
void service_forget_clients(void);

#endif

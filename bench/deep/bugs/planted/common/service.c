#include "service.h"

#include <string.h>

#include "simrun.h"

enum { KEYS = 8 };

struct waiting {
	connection_id client; /* 0: none */
	struct request request;
};

static struct waiting waiting[LOG_MAX];
static uint32_t waiting_end, values[KEYS];

struct command service_admit(uint32_t index, connection_id client, const struct request *request)
{
	SIMRUN_ASSERT(request->key < KEYS, "invalid key %u", request->key);
	SIMRUN_ASSERT(index < LOG_MAX / 2, "the log is full"); /* the rest is room for windows and batches */
	waiting[index] = (struct waiting){client, *request};
	waiting_end = index + 1;
	return (struct command){request->key, request->header.type == TYPE_PUT ? request->value : 0};
}

void service_execute(uint32_t index, struct command command)
{
	if (command.value)
		values[command.key] = command.value;
	if (waiting[index].client)
		net_answer(waiting[index].client, waiting[index].request, TYPE_DONE, values[command.key]);
}

void service_forget_clients(void)
{
	memset(waiting, 0, waiting_end * sizeof *waiting);
	waiting_end = 0;
}

/* A file of records that only grows. After a power loss it has a prefix of them, with all that were synced. */
#ifndef DEEP_JOURNAL_H
#define DEEP_JOURNAL_H

#include <stdint.h>

#include "service.h"

struct record {
	uint32_t checksum, type;
	uint32_t epoch; /* a ballot or a view */
	uint32_t index;
	struct command command;
};

/* Changes a server's state. The journal calls it for each stored record and each new one, so both cannot differ. */
typedef void record_handler(const struct record *record);

void journal_open(record_handler *handle);
/* The record stays in memory until the next journal_sync(). */
void journal_add(struct record record);
void journal_sync(void);

#endif

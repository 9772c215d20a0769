/* What a server.c defines for store.c, which never calls two of these functions at once. */
#ifndef POOL_STORE_H
#define POOL_STORE_H

#include "settings.h"
#include "simrun.h"

/* Exits if the store does not open. */
void store_open(void);
void store_close(void);

/* These return 0 or the library's error code. `value` is NULL for a delete. */
int store_read(const char *key, struct simrun_request *request);
int store_change(const char *key, const char *value, size_t length);

#endif

/* UnQLite, with a commit after every change. */
#include <unqlite.h>

#include "store.h"

static unqlite *db;

void store_open(void)
{
	unqlite_lib_config(UNQLITE_LIB_CONFIG_PAGE_SIZE, number_setting("PAGE_BYTES"));
	int error = unqlite_open(&db, "data/db", UNQLITE_OPEN_CREATE);
	if (error)
		errx(1, "open: error %d", error);
}

void store_close(void)
{
	unqlite_close(db);
}

int store_read(const char *key, struct simrun_request *request)
{
	static char value[1 << 16];
	unqlite_int64 length = sizeof value;
	int error = unqlite_kv_fetch(db, key, -1, value, &length);
	if (!error)
		simrun_reply_text(request, value, length);
	return error == UNQLITE_NOTFOUND ? 0 : error;
}

int store_change(const char *key, const char *value, size_t length)
{
	int error =
		value ? unqlite_kv_store(db, key, -1, value, (unqlite_int64)length) : unqlite_kv_delete(db, key, -1);
	if (!error || (!value && error == UNQLITE_NOTFOUND))
		error = unqlite_commit(db);
	if (error)
		unqlite_rollback(db);
	return error;
}

/* SQLite's LSM extension with LSM_SAFETY_FULL. Every change is a transaction. */
#include <lsm.h>
#include <string.h>

#include "store.h"

static lsm_db *db;

static void configure(int option, int value)
{
	if (lsm_config(db, option, &value))
		errx(2, "invalid value of option %d", option);
}

void store_open(void)
{
	if (lsm_new(NULL, &db))
		errx(1, "out of memory");
	configure(LSM_CONFIG_SAFETY, LSM_SAFETY_FULL);
	configure(LSM_CONFIG_AUTOFLUSH, number_setting("FLUSH_KB"));
	configure(LSM_CONFIG_AUTOCHECKPOINT, number_setting("CHECKPOINT_KB"));
	configure(LSM_CONFIG_BLOCK_SIZE, number_setting("BLOCK_KB"));
	configure(LSM_CONFIG_MMAP, number_setting("MMAP"));
	configure(LSM_CONFIG_MULTIPLE_PROCESSES, number_setting("MULTIPLE_PROCESSES"));
	int error = lsm_open(db, "data/db");
	if (error)
		errx(1, "open: error %d", error);
}

void store_close(void)
{
	lsm_close(db);
}

int store_read(const char *key, struct simrun_request *request)
{
	lsm_cursor *cursor = NULL;
	int error = lsm_csr_open(db, &cursor);
	if (error)
		return error;
	error = lsm_csr_seek(cursor, key, (int)strlen(key), LSM_SEEK_EQ);
	if (!error && lsm_csr_valid(cursor)) {
		const void *value = NULL;
		int length = 0;
		error = lsm_csr_value(cursor, &value, &length);
		if (!error)
			simrun_reply_text(request, value, length);
	}
	lsm_csr_close(cursor);
	return error;
}

int store_change(const char *key, const char *value, size_t length)
{
	int key_length = (int)strlen(key);
	return value ? lsm_insert(db, key, key_length, value, (int)length) : lsm_delete(db, key, key_length);
}

/* Offers RocksDB to the workload kv, with a sync of every write. OPTIONS has further options, in RocksDB's syntax. */
#include <err.h>
#include <rocksdb/c.h>
#include <stdlib.h>
#include <string.h>

#include "simrun.h"

static rocksdb_readoptions_t *reading;
static rocksdb_writeoptions_t *writing;

static int perform(struct simrun_request *r, void *db)
{
	const char *key = (const char *)&r->key;
	char *error = NULL;

	if (!strcmp(r->type, "write")) {
		rocksdb_put(db, writing, key, sizeof r->key, r->text, r->length, &error);
	} else if (!strcmp(r->type, "delete")) {
		rocksdb_delete(db, writing, key, sizeof r->key, &error);
	} else {
		size_t length = 0;
		char *value = rocksdb_get(db, reading, key, sizeof r->key, &length, &error);
		simrun_reply_text(r, value, length);
		rocksdb_free(value);
	}
	int status = error ? simrun_reply_error(r, SIMRUN_UNKNOWN, error) : 0;
	rocksdb_free(error);
	return status;
}

int main(void)
{
	rocksdb_options_t *options = rocksdb_options_create();
	const char *more = getenv("OPTIONS");
	char *error = NULL;

	rocksdb_options_set_create_if_missing(options, 1);
	rocksdb_options_set_write_buffer_size(options, 65536);
	rocksdb_options_set_level0_file_num_compaction_trigger(options, 2);
	rocksdb_options_set_max_manifest_file_size(options, 1000);
	rocksdb_get_options_from_string(options, more ? more : "", options, &error);
	rocksdb_t *db = error ? NULL : rocksdb_open(options, "data", &error);
	if (error)
		errx(1, "%s", error);
	reading = rocksdb_readoptions_create();
	writing = rocksdb_writeoptions_create();
	rocksdb_writeoptions_set_sync(writing, 1);
	return simrun_listen(7001, perform, db);
}

#include "engine.h"

#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "../common/system.h"
#include "simrun.h"

enum { MEMTABLE_WRITES = 24, TABLES_MERGED = 4, TABLES_MAX = 64, MANIFEST_VERSIONS = 8, DOCUMENT_SIZE = 184 };

/* A value stands for a document, which gives the records a usual size. Sequence numbers start at 1. */
struct record {
	uint32_t checksum, sequence, key, value;
	char document[DOCUMENT_SIZE];
};

struct version {
	uint32_t checksum;
	uint32_t first_wal, sequence; /* the tables have all writes of earlier WALs, up to this one */
	uint32_t table_count, tables[TABLES_MAX];
};

/* The file begins with the index, and then has the records in the order of their keys. */
struct table {
	struct table_index {
		uint32_t checksum, offsets[KEYS]; /* 0: not in this table */
	} index;
	int fd;
};

struct log_file {
	int fd;
	off_t size;
};

static struct version version;
static struct table tables[TABLES_MAX]; /* those of the version, the oldest first */
static struct record memtable[KEYS];
static struct log_file manifest, wal = {-1, 0};
static uint32_t wal_number, last_file_number, sequence;

/*
 * Returns whether the store has its layout with many files (MANY_FILES=1). Each table's index is then a file of its
 * own, its records are written one at a time, and flushes, merges and recoveries update a file of statistics.
 */
static bool has_many_files(void)
{
	return getenv("MANY_FILES");
}

static void save_statistics(void)
{
	uint32_t statistics[] = {0, sequence, version.table_count};

	if (has_many_files())
		file_replace("statistics", statistics, sizeof statistics);
}

/* ---- logs ---- */

static void log_append(struct log_file *log, void *record, size_t size)
{
	record_seal(record, size);
	file_write(log->fd, record, size, log->size);
	file_sync(log->fd);
	log->size += (off_t)size;
}

enum next { NEXT_RECORD, NEXT_END, NEXT_TORN };

static enum next log_next(struct log_file *log, void *record, size_t size)
{
	size_t found = file_read(log->fd, record, size, log->size);

	if (!found)
		return NEXT_END;
	if (found < size || !record_intact(record, size))
		return NEXT_TORN;
	log->size += (off_t)size;
	return NEXT_RECORD;
}

static void start_wal(void)
{
	if (wal.fd >= 0)
		close(wal.fd);
	wal_number = ++last_file_number;
	wal = (struct log_file){file_open(file_name("wal", wal_number), O_CREAT), 0};
	directory_sync();
}

/* ---- versions ---- */

static void start_manifest(void)
{
	/* The bug: the old manifest is removed before the rename, so a stop between the two leaves none. */
	if (manifest.size && planted("lsm-removed-manifest")) {
		file_replace("manifest.next", &version, sizeof version);
		file_remove("manifest");
		file_rename("manifest.next", "manifest");
	} else {
		file_replace("manifest", &version, sizeof version);
	}
	manifest = (struct log_file){file_open("manifest", 0), sizeof version};
}

static void save_version(void)
{
	if (manifest.size < MANIFEST_VERSIONS * (off_t)sizeof version) {
		log_append(&manifest, &version, sizeof version);
		return;
	}
	close(manifest.fd);
	start_manifest();
	log_line("started a new manifest");
}

static bool table_is_live(uint32_t number)
{
	for (uint32_t i = 0; i < version.table_count; i++)
		if (version.tables[i] == number)
			return true;
	return false;
}

static void remove_obsolete_files(void)
{
	uint32_t numbers[FILES_MAX];

	for (int i = 0, count = directory_list("wal", numbers); i < count; i++)
		if (numbers[i] < version.first_wal)
			file_remove(file_name("wal", numbers[i]));
	for (int i = 0, count = directory_list("table", numbers); i < count; i++)
		if (!table_is_live(numbers[i]))
			file_remove(file_name("table", numbers[i]));
	for (int i = 0, count = has_many_files() ? directory_list("index", numbers) : 0; i < count; i++)
		if (!table_is_live(numbers[i]))
			file_remove(file_name("index", numbers[i]));
}

/* ---- tables ---- */

static void open_table(struct table *table, uint32_t number)
{
	size_t size = sizeof table->index;

	table->fd = file_open(file_name("table", number), 0);
	SIMRUN_ASSERT(table->fd >= 0, "the manifest names table %u, which is missing", number);
	if (has_many_files()) {
		SIMRUN_ASSERT(file_load(file_name("index", number), &table->index, size), "index %u is missing",
			      number);
		return;
	}
	SIMRUN_ASSERT(file_read(table->fd, &table->index, size, 0) == size && record_intact(&table->index, size),
		      "table %u is corrupted", number);
}

/* Writes the sorted records one at a time, and then the table's index as a separate file. */
static void write_separately(struct table *table, uint32_t number, const struct record *sorted, uint32_t count,
			     bool is_merge)
{
	int index_fd;

	for (const struct record *record = sorted; record < sorted + count; record++) {
		uint32_t *offset = &table->index.offsets[record->key];

		/* The bug: a merge leaves out a record that it cannot write, and goes on with the next. */
		if (!is_merge || !planted("lsm-skipped-record"))
			file_write(table->fd, record, sizeof *record, *offset);
		else if (pwrite(table->fd, record, sizeof *record, *offset) != sizeof *record)
			*offset = 0;
	}
	index_fd = file_open(file_name("index", number), O_CREAT | O_TRUNC);
	record_seal(&table->index, sizeof table->index);
	file_write(index_fd, &table->index, sizeof table->index, 0);
	file_sync(index_fd);
	close(index_fd);
}

static void add_table(const struct record records[KEYS], bool is_merge)
{
	static struct record sorted[KEYS];
	uint32_t number = ++last_file_number, count = 0;
	struct table table = {.fd = file_open(file_name("table", number), O_CREAT)};

	SIMRUN_ASSERT(version.table_count < TABLES_MAX, "too many tables");
	for (uint32_t key = 0; key < KEYS; key++) {
		if (records[key].sequence) {
			table.index.offsets[key] = sizeof table.index + count * sizeof *sorted;
			sorted[count++] = records[key];
		}
	}
	if (has_many_files()) {
		write_separately(&table, number, sorted, count, is_merge);
	} else {
		record_seal(&table.index, sizeof table.index);
		file_write(table.fd, &table.index, sizeof table.index, 0);
		file_write(table.fd, sorted, count * sizeof *sorted, sizeof table.index);
	}
	file_sync(table.fd);
	directory_sync();
	tables[version.table_count] = table;
	version.tables[version.table_count++] = number;
}

/* The newest record of the key in the tables, or one of zeros. */
static struct record search_tables(uint32_t key)
{
	struct record record = {0};

	for (uint32_t i = version.table_count; i-- > 0 && !record.sequence;) {
		uint32_t offset = tables[i].index.offsets[key];

		if (offset) {
			file_read(tables[i].fd, &record, sizeof record, offset);
			SIMRUN_ASSERT(record_intact(&record, sizeof record), "table %u is corrupted",
				      version.tables[i]);
		}
	}
	return record;
}

/* The current WAL must be empty. */
static void flush_memtable(void)
{
	if (sequence > version.sequence)
		add_table(memtable, false);
	version.first_wal = wal_number;
	version.sequence = sequence;
	save_version();
	save_statistics();
	memset(memtable, 0, sizeof memtable);
	log_line("flushed the memtable up to sequence %u", sequence);
}

static void merge_tables(void)
{
	static struct record merged[KEYS];

	for (uint32_t key = 0; key < KEYS; key++)
		merged[key] = search_tables(key);
	while (version.table_count)
		close(tables[--version.table_count].fd);
	add_table(merged, true);
	save_version();
	save_statistics();
	log_line("merged the tables into table %u", version.tables[0]);
}

/* ---- recovery ---- */

static void recover_manifest(void)
{
	struct version read;
	enum next next;

	manifest.fd = file_open("manifest", 0);
	if (manifest.fd < 0) {
		start_manifest();
		return;
	}
	while ((next = log_next(&manifest, &read, sizeof read)) == NEXT_RECORD)
		version = read;
	if (next == NEXT_TORN)
		file_truncate(manifest.fd, manifest.size);
	/* The bug: after a crash the last version may be only in the page cache, yet recovery removes files for it. */
	if (next == NEXT_TORN || !planted("lsm-cached-manifest"))
		file_sync(manifest.fd);
}

/* Returns whether the WAL has a torn tail. A WAL is synced before the next begins, so only the newest can. */
static bool replay_wal(uint32_t number, bool newest)
{
	struct log_file log = {file_open(file_name("wal", number), 0), 0};
	struct record record;
	enum next next;

	while ((next = log_next(&log, &record, sizeof record)) == NEXT_RECORD) {
		SIMRUN_ASSERT(record.sequence == sequence + 1, "the writes between %u and %u are missing", sequence,
			      record.sequence);
		sequence = record.sequence;
		memtable[record.key] = record;
	}
	if (next == NEXT_TORN) {
		SIMRUN_ASSERT(newest, "WAL %u is corrupted, and is not the newest", number);
		log_line("dropping the torn tail of WAL %u", number);
		/* The bug: the tail stays until the flush retires this WAL, but the next WAL is created before that. */
		if (!planted("lsm-interrupted-recovery"))
			file_truncate(log.fd, log.size);
	}
	file_sync(log.fd);
	close(log.fd);
	return next == NEXT_TORN;
}

void engine_open(void)
{
	uint32_t numbers[FILES_MAX];
	int count = directory_list("table", numbers);
	bool torn = false;

	recover_manifest();
	last_file_number = MAX(count ? numbers[count - 1] : 0, version.first_wal);
	for (uint32_t i = 0; i < version.table_count; i++)
		open_table(&tables[i], version.tables[i]);
	sequence = version.sequence;
	count = directory_list("wal", numbers);
	for (int i = 0; i < count; i++) {
		last_file_number = MAX(last_file_number, numbers[i]);
		if (numbers[i] >= version.first_wal)
			torn |= replay_wal(numbers[i], i == count - 1);
	}
	start_wal();
	if (torn || sequence > version.sequence)
		flush_memtable();
	remove_obsolete_files();
	save_statistics();
	log_line("recovered up to sequence %u with %u tables", sequence, version.table_count);
}

/* ---- operations ---- */

void engine_put(uint32_t key, uint32_t value)
{
	struct record record = {0, ++sequence, key, value, {0}};

	memset(record.document, (int)(value % 255 + 1), sizeof record.document);
	log_append(&wal, &record, sizeof record);
	memtable[key] = record;
}

uint32_t engine_get(uint32_t key)
{
	return memtable[key].sequence ? memtable[key].value : search_tables(key).value;
}

void engine_maintain(void)
{
	if (sequence - version.sequence < MEMTABLE_WRITES)
		return;
	start_wal();
	flush_memtable();
	if (version.table_count >= TABLES_MERGED)
		merge_tables();
	remove_obsolete_files();
}

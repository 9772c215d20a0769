/* What the servers and their client need from the operating system. Every error of a file is fatal. */
#ifndef DEEP_SYSTEM_H
#define DEEP_SYSTEM_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>
#include <sys/types.h>

#define MIN(a, b) ((a) < (b) ? (a) : (b))
#define MAX(a, b) ((a) > (b) ? (a) : (b))

enum { FILES_MAX = 256, FILE_NAME_MAX = 32 };

/* Whether the variable BUG names this planted bug. */
bool planted(const char *bug);

int64_t now_ms(void);
/* From low to high, both included. */
int random_between(int low, int high);
int number_argument(const char *text);
void log_line(const char *format, ...) __attribute__((format(printf, 1, 2)));

/* The first four bytes of a record are the checksum of the rest. */
void record_seal(void *record, size_t size);
bool record_intact(const void *record, size_t size);

/* Creates the data directory if it is missing, makes it and its entries durable, and changes to it. */
void directory_enter(const char *name);
void directory_sync(void);
/* The sorted numbers of the files that are named PREFIX-NUMBER. */
int directory_list(const char *prefix, uint32_t numbers[FILES_MAX]);

/* PREFIX-NUMBER; valid until the next call. */
const char *file_name(const char *prefix, uint32_t number);
/* Returns -1 if the file does not exist. */
int file_open(const char *name, int flags);
/* Returns less than size only at the end of the file. */
size_t file_read(int fd, void *data, size_t size, off_t offset);
void file_write(int fd, const void *data, size_t size, off_t offset);
void file_truncate(int fd, off_t size);
void file_sync(int fd);
void file_remove(const char *name);
/* Returns when the new name is durable. */
void file_rename(const char *from, const char *to);
/* Seals the record, and makes it the file's contents atomically and durably. */
void file_replace(const char *name, void *record, size_t size);
/* Reads what file_replace() wrote. Returns false if the file does not exist. */
bool file_load(const char *name, void *record, size_t size);

#endif

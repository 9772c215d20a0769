/*
 * Small reads of regular files, one after the other: a block is read ahead, and what lies in it comes from there. For as long as
 * nobody can have changed a file: no call was made but those that are known not to, and no file is mapped shared.
 */
#ifndef TRACER_READCACHE_H
#define TRACER_READCACHE_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

struct sim;
struct call;
struct realfile;

struct readcache {
	char *block;
	int64_t at;    /* where in the file it begins */
	uint32_t len;  /* fewer than were asked for: the file ends there */
	uint64_t time; /* the run's files_changed when it was read */
	int64_t next;  /* where the last read ended */
	bool never;    /* a file whose data the host makes up as it is read */
};

/* pread(2) of the file: the bytes or -errno. */
int64_t readcache_pread(struct sim *s, struct realfile *rf, void *buf, size_t len, int64_t pos);
void readcache_clear(struct readcache *c);

#endif

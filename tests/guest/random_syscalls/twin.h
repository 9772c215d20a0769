/*
 * What the comparing fuzzer's files share. Everything drawn comes from one stream; every call prints one line with what a
 * program may rely on: its result, its errno, and what it wrote. Nothing may block, and nothing may depend on time.
 */
#ifndef TESTS_CALLS_TWIN_H
#define TESTS_CALLS_TWIN_H

#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdarg.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/types.h>
#include <unistd.h>

#define COUNT(a) (sizeof(a) / sizeof(*(a)))
#define PICK(...) twin_pick(sizeof((int64_t[]){ __VA_ARGS__ }) / 8, (int64_t[]){ __VA_ARGS__ })
#define BAD ((void *)8) /* an address where nothing is */

uint64_t twin_draw(void);
static inline uint64_t below(uint64_t n)
{
	return twin_draw() % n;
}
static inline bool once_in(unsigned n)
{
	return below(n) == 0;
}
static inline int64_t twin_pick(size_t n, const int64_t *of)
{
	return of[below(n)];
}

bool is_file(int fd);        /* regular: neither a message queue nor anything else that looks like a file */
bool looks_like_file(int fd); /* a message queue, which some calls on files take for one */
int some_fd(void);           /* mostly one that is open */
const char *some_path(void); /* mostly one that may exist */
size_t some_size(void);      /* small */
int64_t some_offset(void);   /* small, sometimes bad */
void made_fd(int fd);        /* closes it when there are too many */
void *some_buffer(void);     /* BUFFER bytes, filled; sometimes BAD */
enum { BUFFER = 16384, FDS = 48 };

void remove_ipc(void);

/* The line of a call: what was asked, what came out, then what it wrote. */
void asked(const char *format, ...) __attribute__((format(printf, 1, 2)));
int64_t result(int64_t rc);
void wrote(const char *format, ...) __attribute__((format(printf, 1, 2)));
void wrote_bytes(const void *p, int64_t n);

struct op {
	const char *name;
	void (*run)(void);
	unsigned weight;
};
extern const struct op file_ops[], object_ops[], signal_ops[], ipc_ops[];

#endif

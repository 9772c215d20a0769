/* The seccomp filter, made from the table. */
#ifndef TRACER_FILTER_H
#define TRACER_FILTER_H

#include "base/err.h"

#include <linux/filter.h>
#include <stdbool.h>
#include <stdint.h>

struct callset;

/* Fills *prog (prog->filter on the heap). `seen`: calls that come to the supervisor even where the kernel could answer them
 * unseen; NULL: none. 0 or -1. */
int filter_build(struct sock_fprog *prog, const struct callset *seen, bool watches_memory, bool has_aio, struct err *e);
/* Does that filter leave the call to the kernel, unseen? Arguments are counted from 0. */
bool filter_allows(const struct callset *seen, uint64_t nr, uint64_t arg2, uint64_t arg3);
/* With `watches_memory` it stops these of those calls all the same, for tracer/limits/resident.h. Such a stop is no event of the run. */
bool filter_watches_memory(uint64_t nr, uint64_t arg1, uint64_t arg2);
/* Advice that changes no file, and does the same to pages that are watched (disk_watch.h). Where mremap is seen, all other is. */
bool filter_advice_is_hint(uint64_t advice);
/* In the child: loads it with a listener and returns the listener's descriptor, or -errno. */
int filter_load(const struct sock_fprog *prog);

#endif

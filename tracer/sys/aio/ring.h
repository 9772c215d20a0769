/*
 * The ring of a context's events: struct aio_ring in fs/aio.c. Programs read it and advance its head without a syscall,
 * so the guest's memory has the only copy. That memory is private and anonymous, and snapshots copy it like any other.
 * `t` is any thread of the context's address space.
 */
#ifndef TRACER_SYS_AIO_RING_H
#define TRACER_SYS_AIO_RING_H

#include "kernel/aio/aio.h"
#include "tracer/core/task.h"

#include <linux/aio_abi.h>

/* The slots of a ring that holds at least this many events, and its size in whole pages. */
uint32_t aio_ring_slots(uint32_t events);
uint64_t aio_ring_bytes(uint32_t slots);

void aio_ring_init(const struct task *t, const struct aio_context *x);
/* The number of events, or -EINVAL if the guest has unmapped or overwritten the ring. */
int64_t aio_ring_count(const struct task *t, const struct aio_context *x);
void aio_ring_put(const struct task *t, struct aio_context *x, const struct io_event *event);
/* Moves up to `most` events to the guest's address `to`. Their number, or -errno. */
int64_t aio_ring_take(struct call *c, const struct aio_context *x, uint64_t to, uint64_t most);

/* The caller's context with this handle; NULL: reply -EINVAL. */
struct aio_context *aio_ring_context(struct call *c, uint64_t handle);

#endif

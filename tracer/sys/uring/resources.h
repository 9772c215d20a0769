/* What a program registers with a ring: fixed files, provided buffers, and the ring's own descriptor. */
#ifndef TRACER_SYS_URING_RESOURCES_H
#define TRACER_SYS_URING_RESOURCES_H

#include "tracer/sys/uring/ring.h"

/* Functions that return an int return -errno if they fail. Those that keep a file take a reference of their own. */

struct file *uring_fixed_file(const struct uring *ring, uint32_t index); /* NULL: none */
/* `slot` is the SQE's file_index: an index plus 1, or IORING_FILE_INDEX_ALLOC, which returns the chosen index. */
int uring_install_file(struct uring *ring, uint32_t slot, struct file *f);
int uring_remove_file(struct uring *ring, uint32_t index);
/* Installs the `n` descriptors at the address `fds`, and returns how many it did. */
int uring_update_files(struct uring *ring, const struct task *t, uint32_t first, uint64_t fds, uint32_t n);
int uring_drop_files(struct uring *ring);
int uring_drop_fixed_buffers(struct uring *ring);
int uring_drop_eventfd(struct uring *ring);

struct provided_buffer {
	uint64_t address;
	uint32_t len;
	uint16_t id;
};

/* Adds `n` adjacent buffers to a group. */
int uring_provide_buffers(struct uring *ring, uint16_t group, struct provided_buffer first, uint32_t n);
int uring_remove_buffers(struct uring *ring, uint16_t group, uint32_t n); /* returns how many it removed */
/* The buffers of such a group are listed in the program's memory. */
int uring_add_buffer_ring(struct uring *ring, uint16_t group, uint64_t address, uint32_t entries);
int uring_drop_buffer_ring(struct uring *ring, uint16_t group);
/* The next buffer of a group; false if there is none. */
bool uring_peek_buffer(const struct uring *ring, uint16_t group, const struct task *t, struct provided_buffer *out);
uint32_t uring_take_buffers(struct uring *ring, uint16_t group, uint32_t n); /* returns how many it took */

/* A thread has slots, by whose index it can name a ring. */
enum { URING_SLOTS = 16 };
struct uring *uring_in_slot(const struct thread *t, uint32_t index); /* NULL: none */
void uring_fill_slot(const struct thread *t, uint32_t index, struct uring *ring);
void uring_clear_slot(const struct thread *t, uint32_t index);
void uring_drop_slots(struct kern *k, const struct proc *p);

void uring_drop_resources(struct uring *ring);

#endif

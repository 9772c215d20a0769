#include "tracer/sandbox/plain/programs.h"

#include "tracer/sandbox/plain/descriptors.h"
#include "tracer/sandbox/plain/inodes.h"

static struct {
	uint64_t last_id;
	program_is_running_fn *is_running;
	void *context;
} programs;

uint64_t plain_program_id(int fd, program_is_running_fn *is_running, void *context)
{
	struct inode *n = inode_of_fd(fd);

	if (!n)
		return 0;
	programs.is_running = is_running;
	programs.context = context;
	if (!n->program_id)
		n->program_id = ++programs.last_id;
	return n->program_id;
}

bool program_is_busy(const struct inode *n)
{
	return n->program_id && programs.is_running(programs.context, n->program_id);
}

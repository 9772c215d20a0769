#include "tracer/limits/enforce.h"

#include "base/mem.h"
#include "tracer/core/gmem.h"
#include "tracer/core/proc_file.h"
#include "tracer/limits/memory_use.h"
#include "tracer/sandbox/plain/scratch.h"
#include "tracer/sandbox/space.h"
#include "tracer/core/sim.h"
#include "tracer/sandbox/view.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum {
	LINE_OVERHEAD = 64,             /* about what a line's time and node take in the trace */
	GROWTH_BYTES_PER_MS = 16 << 20, /* faster than one CPU can touch new memory */
	SAMPLE_COST_SHARE = 20,         /* sampling takes at most a twentieth of the time */
};

static void exceeded(struct sim *s, enum limit_kind kind, const struct node *node)
{
	static const char *const what[LIMIT_KINDS] = {
		[LIMIT_MEMORY] = "of memory",
		[LIMIT_FILES] = "of files",
		[LIMIT_OUTPUT] = "of output",
		[LIMIT_PROCESSES] = "processes and threads",
	};
	struct buf max = {0};

	if (s->finished)
		return;
	limit_format(&max, kind, s->cfg->limits.max[kind]);
	buf_addc(&max, 0);
	s->res->limit = kind;
	sim_blame(s, node, limit_name(kind));
	sim_verdict(s, CLASS_LIMIT, "%s: the run exceeded its limit of %s %s; -max-%s raises it", node->name, max.data,
		    what[kind], limit_name(kind));
	buf_clear(&max);
}

static const struct node *running_node(struct sim *s)
{
	return sim_node_of(s, s->current ? s->current->thread->proc : NULL);
}

/* `use` has an entry for each node. */
static const struct node *largest_user(const struct sim *s, const uint64_t *use)
{
	unsigned largest = 0;

	for (unsigned i = 1; i < s->nnodes; i++)
		if (use[i] > use[largest])
			largest = i;
	return s->nodes[largest];
}

void limits_begin(struct sim *s)
{
	/* If the machine runs out of memory all the same, the kernel kills this run and not the user's other work. */
	int fd = proc_file_open(AT_FDCWD, "/proc/self/oom_score_adj", O_WRONLY | O_CLOEXEC);

	if (fd >= 0) {
		if (write(fd, "1000", 4) < 0)
			errno = 0; /* a second line of defence only */
		close(fd);
	}
	view_set_limit(s->cfg->limits.max[LIMIT_FILES]);
	s->usage.memory_check_ms = real_ms() + (int64_t)(s->cfg->limits.max[LIMIT_MEMORY] / GROWTH_BYTES_PER_MS);
}

void limits_check_processes(struct sim *s)
{
	uint64_t max = s->cfg->limits.max[LIMIT_PROCESSES];
	uint64_t *threads;

	if (!max || s->tasks.len <= max)
		return;
	threads = xnewn(uint64_t, s->nnodes);
	list_each(p, &s->kern.proc_list, struct proc, in_kern)
		threads[sim_node_of(s, p)->index] += p->nthreads;
	exceeded(s, LIMIT_PROCESSES, largest_user(s, threads));
	free(threads);
}

void limits_check_memory(struct sim *s, int64_t now_ms)
{
	uint64_t max = s->cfg->limits.max[LIMIT_MEMORY];
	uint64_t used;
	uint64_t *by_node;

	if (!max || now_ms < s->usage.memory_check_ms)
		return;
	by_node = xnewn(uint64_t, s->nnodes);
	used = memory_use(s, MEMORY_UPPER_BOUND, by_node);
	if (used > max)
		used = memory_use(s, MEMORY_PROPORTIONAL, by_node);
	if (used > max)
		exceeded(s, LIMIT_MEMORY, largest_user(s, by_node));
	else
		s->usage.memory_check_ms = now_ms + MAX((int64_t)((max - used) / GROWTH_BYTES_PER_MS),
							(real_ms() - now_ms) * SAMPLE_COST_SHARE);
	free(by_node);
}

bool limits_allow_output(struct sim *s, const struct node *node, const void *data, uint64_t bytes)
{
	uint64_t max = s->cfg->limits.max[LIMIT_OUTPUT];
	const char *text = data;

	s->usage.output += bytes;
	for (uint64_t i = 0; i < bytes; i++)
		s->usage.output += text[i] == '\n' ? LINE_OVERHEAD : 0;
	if (!max || s->usage.output <= max)
		return true;
	exceeded(s, LIMIT_OUTPUT, node);
	return false;
}

/* Stores to mappings make no syscall, and only a tmpfs would stop them. */
void limits_check_files(struct sim *s, int64_t now_ms)
{
	static int64_t next_ms;

	if (!view_is_plain() || !s->files_shared || now_ms < next_ms)
		return;
	if (view_full())
		exceeded(s, LIMIT_FILES, running_node(s));
	next_ms = now_ms + MAX((int64_t)(s->cfg->limits.max[LIMIT_FILES] / GROWTH_BYTES_PER_MS),
			       (real_ms() - now_ms) * SAMPLE_COST_SHARE);
}

/* The host's disk is no part of the simulation, so nothing that follows from it is a result. */
static bool report_full_disk(struct sim *s)
{
	struct err e = {0};

	if (!view_is_plain() || view_full())
		return false;
	scratch_error(&e, ENOSPC);
	s->finished = false;
	sim_verdict(s, CLASS_HARNESS, "%s", e.msg);
	return true;
}

void limits_no_space(struct sim *s, int host_errno)
{
	if (host_errno == ENOSPC && report_full_disk(s))
		return;
	/* The simulated kernel has reasons of its own for ENOSPC, such as /dev/full. */
	if (s->cfg->limits.max[LIMIT_FILES] && (host_errno == ENOSPC || view_full()))
		exceeded(s, LIMIT_FILES, running_node(s));
}

void limits_bad_address(struct sim *s)
{
	if (view_is_plain() && s->files_shared && scratch_is_full())
		report_full_disk(s);
}

/* Another run may have freed space since. But a page that can be read is within its file, so only the disk was lacking.
 */
bool limits_bus_error(struct sim *s, pid_t tid, uint64_t address)
{
	char byte;

	return view_is_plain() && (scratch_is_full() || !gm_read_raw(tid, &byte, address, 1)) && report_full_disk(s);
}

void limits_end(struct sim *s)
{
	const struct node *node = s->nodes[0];

	if (s->res->cls != CLASS_PASS && view_is_plain() && scratch_is_full() && report_full_disk(s))
		return;
	if ((s->res->cls != CLASS_EXIT && s->res->cls != CLASS_CRASH && s->res->cls != CLASS_INCONCLUSIVE) ||
	    !s->cfg->limits.max[LIMIT_FILES] || !view_full())
		return;
	for (unsigned i = 0; i < s->nnodes; i++)
		if (!strcmp(s->nodes[i]->name, s->res->node))
			node = s->nodes[i];
	buf_addf(&s->res->details, "as a result: %s\n", s->res->message);
	s->finished = false;
	exceeded(s, LIMIT_FILES, node);
}

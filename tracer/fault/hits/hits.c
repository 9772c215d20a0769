#include "tracer/fault/hits/hits.h"

#include "base/array.h"
#include "base/mem.h"
#include "binary/code/debug_frames.h"
#include "kernel/abi/syscalls.h"
#include "tracer/debug/thread_stack.h"
#include "tracer/fault/fault_engine.h"
#include "tracer/fault/hits/failed_calls.h"

#include <stdlib.h>
#include <string.h>

enum { HITS_MAX = 2000, STACKS_MAX = 50 };

static bool keeps_hits(const struct faults *fs)
{
	return fs->s->cfg->conversation && fs->hits.n < HITS_MAX;
}

static void add(const struct fault *f, struct fault_hit hit)
{
	hit.fault = xstrdup(f->spec.id);
	hit.time_ns = sim_elapsed_ns(f->fs->s);
	ARRAY_APPEND(f->fs->hits.v, f->fs->hits.n, hit);
}

void fault_hit_message(const struct fault *f, enum hit_type type)
{
	if (keeps_hits(f->fs))
		add(f, (struct fault_hit){type, .message = f->message});
}

static bool has_source(const struct fault_hits *hits, const char *source)
{
	for (size_t i = 0; i < hits->n; i++)
		if (hits->v[i].source && !strcmp(hits->v[i].source, source))
			return true;
	return false;
}

static char *text_of(struct call *c, const char *what, bool with_file)
{
	char *file = with_file ? failed_call_file(c) : NULL;
	char *text = xasprintf("%s%s%s %s", c->row->name, file ? " of " : "", file ?: "", what);

	free(file);
	return text;
}

void fault_hit_syscall(const struct fault *f, struct call *c, const char *what, uint64_t room)
{
	const bool of_disk = fault_kind_gives_disk_errors(f->spec.kind);
	struct faults *fs = f->fs;
	struct stack stack = {0};
	struct buf source = {0};

	if (of_disk)
		failed_calls_add(f, c, what, room);
	if (!keeps_hits(fs) || (c->aio && !c->aio->in_submission) || fs->hits.stacks == STACKS_MAX)
		return;
	fs->hits.stacks++;
	if (thread_javascript_stack(fs->s, thread_task(c->thread), &stack)) {
		stack_javascript_lines(&stack, &source);
	} else {
		thread_stack(fs->s, thread_task(c->thread), &stack);
		stack_use_debug_files(&stack);
		(of_disk ? stack_innermost : stack_program_lines)(&stack, &source); /* a store is often a library */
	}
	if (source.len && !has_source(&fs->hits, source.data))
		add(f, (struct fault_hit){HIT_SYSCALL, .node = sim_node_of(fs->s, c->proc)->name,
					  .text = text_of(c, what, of_disk), .source = xstrdup(source.data)});
	buf_clear(&source);
	stack_clear(&stack);
}

struct fault_hits fault_hits_of(const struct sim *s)
{
	return s->faults ? s->faults->hits : (struct fault_hits){0};
}

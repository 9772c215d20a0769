#include "tracer/process/compilers.h"

#include "base/mem.h"
#include "binary/code/code_cache.h"
#include "tracer/core/sim.h"
#include "tracer/preempt/meter.h"

#include <signal.h>
#include <string.h>

enum {
	TIMING_MAX_NS = 200000, /* of clock reads without another syscall */
	NAMING_CALLS = 32,      /* a runtime's thread names itself within so many syscalls */
	TIERS = 2,              /* HotSpot has a thread for each */
};

/* Linux keeps 15 characters of a name. */
static const char *const names[] = {
	"C1 CompilerThre", /* HotSpot */
	"C2 CompilerThre", /* HotSpot */
	"node-V8Worker",   /* Node.js */
	"V8Worker",        /* Node.js */
	"V8 DefaultWorke", /* Deno */
	"JITWorker",       /* Bun */
};

/* Deno is not listed: a worker that runs at once meets its creator's lock, and then sleeps to calibrate a clock. */
static const struct runtime {
	const char *file;     /* how the executable's name begins */
	const char *symbol;   /* tells the runtime from another program of that name */
	unsigned first, last; /* the compilers among its threads, from 1, if some versions do not name them; else 0 */
} runtimes[] = {
	{"java", "JLI_Launch", 0, 0},
	{"node", "_ZN4node5StartEiPPc", 3, 6}, /* after the main thread and that for delayed tasks */
	{"bun", "napi_create_function", 0, 0},
};

static const struct runtime *runtime_of(const struct task *t)
{
	const char *exe = proc_host(t->thread->proc)->exe, *slash = exe ? strrchr(exe, '/') : NULL;

	for (const struct runtime *r = runtimes; slash && r < runtimes + ARRAY_LEN(runtimes); r++) {
		const struct code_map *file;

		if (strncmp(slash + 1, r->file, strlen(r->file)) != 0)
			continue;
		file = code_cache_open(&t->sim->code_cache, exe);
		return file && elf_file_has_dynamic_symbol(&file->symbols.file, r->symbol) ? r : NULL;
	}
	return NULL;
}

static unsigned count_compilers(const struct proc *p)
{
	unsigned n = 0;

	list_each(th, &p->threads, struct thread, in_proc)
		n += th->run.urgent && !thread_task(th)->naming_calls;
	return n;
}

/* --v8-pool-size can leave these positions to the program's threads. Node.js handles SIGUSR1 before those start. */
static bool is_filling_pool(const struct runtime *r, const struct proc *p)
{
	return p->nthreads >= r->first && p->nthreads <= r->last &&
	       p->sighand->act[SIGUSR1].handler <= (uintptr_t)SIG_IGN;
}

/* A compiler must run to name itself. So while a runtime lacks compilers, each new thread goes first for a moment. */
void compilers_thread_started(struct task *t)
{
	const struct proc *p = t->thread->proc;
	const struct runtime *r =
		run_has(t->sim->cfg, BEHAVIOUR_COMPILERS_FIRST) && p->nthreads > 1 ? runtime_of(t) : NULL;

	if (!r)
		return;
	meter_note_jit(t);
	if (r->first) {
		t->thread->run.urgent = is_filling_pool(r, p);
	} else if (count_compilers(p) < TIERS) {
		t->thread->run.urgent = true;
		t->naming_calls = NAMING_CALLS;
	}
}

void compilers_call_done(struct task *t)
{
	if (t->naming_calls && !--t->naming_calls)
		t->thread->run.urgent = false;
}

void compilers_thread_named(struct task *t)
{
	t->naming_calls = 0;
	t->thread->run.urgent = false;
	for (size_t i = 0; run_has(t->sim->cfg, BEHAVIOUR_COMPILERS_FIRST) && i < ARRAY_LEN(names); i++)
		t->thread->run.urgent |= !strcmp(t->thread->comm, names[i]);
}

bool compilers_only_times_work(const struct task *t)
{
	return t->thread->run.urgent && t->time.polled_ns < TIMING_MAX_NS;
}

/*
 * The option is inserted into the arguments on the new program's stack. The JVM would announce an option from the
 * environment on its standard error, and its child processes would inherit it.
 */
#include "tracer/hooks/jvm.h"

#include "arch/regs.h"
#include "kernel/abi/guest_paths.h"
#include "base/array.h"
#include "binary/code/code_cache.h"
#include "tracer/core/gmem.h"
#include "tracer/core/ptrace.h"
#include "tracer/core/sim.h"
#include "tracer/hooks/hooks.h"
#include "tracer/sandbox/builder.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>

extern const unsigned char jvm_agent_start[], jvm_agent_end[]; /* tracer/guest/jvm/blob.S */

enum { WORD = sizeof(uint64_t), STACK_ALIGNMENT = 16 };

static const char option[] = "-agentpath:" JVM_AGENT_PATH;

/* The JDK's other tools, such as javac, call the same function. They would take the option for one of their own. */
bool jvm_is_launcher(const struct task *t)
{
	const char *exe = proc_host(t->thread->proc)->exe, *name = exe ? strrchr(exe, '/') : NULL;
	const struct code_map *file;

	if (!name || strcmp(name, "/java") != 0)
		return false;
	file = code_cache_open(&t->sim->code_cache, exe);
	return file && elf_file_has_dynamic_symbol(&file->symbols.file, "JLI_Launch");
}

/*
 * Reads argc, the arguments, the environment and the auxiliary vector, which a new program finds on its stack (System V
 * ABI, 3.4.1). NULL: they cannot be read.
 */
static uint64_t *read_vectors(const struct task *t, uint64_t sp, size_t *n)
{
	uint64_t *words = NULL, word;
	size_t lists = 0, end = SIZE_MAX;

	for (*n = 0; *n < end && !gm_read(t->tid, &word, sp + *n * WORD, WORD);) {
		ARRAY_APPEND(words, *n, word);
		if (!word && *n > 1 && ++lists == 2)
			end = *n + proc_host(t->thread->proc)->auxv_len / WORD;
	}
	if (*n == end)
		return words;
	free(words);
	return NULL;
}

/* The launcher may execute itself again, with the same arguments. */
static bool is_option(const struct task *t, uint64_t argument)
{
	char text[sizeof option];

	return !gm_read(t->tid, text, argument, sizeof text) && !memcmp(text, option, sizeof option);
}

/* Moves the vectors down, and puts the option's text above them. */
static bool insert_option(const struct task *t)
{
	enum { HEAD = 2 }; /* argc and argv[0] */
	const size_t room = (WORD + sizeof option + STACK_ALIGNMENT - 1) / STACK_ALIGNMENT * STACK_ALIGNMENT;
	struct regs r;
	struct buf stack = {0};
	uint64_t *words, text;
	size_t n;
	bool done;

	pt_getregs(t->tid, &r);
	words = read_vectors(t, r.sp, &n);
	done = words && is_option(t, words[HEAD]);
	if (words && !done) {
		r.sp -= room;
		text = r.sp + (n + 1) * WORD;
		words[0]++;
		buf_add(&stack, words, HEAD * WORD);
		buf_add(&stack, &text, WORD);
		buf_add(&stack, words + HEAD, (n - HEAD) * WORD);
		buf_add(&stack, option, sizeof option);
		done = !gm_write(t->tid, r.sp, stack.data, stack.len);
		if (done)
			pt_setregs(t->tid, &r);
	}
	buf_clear(&stack);
	free(words);
	return done;
}

void jvm_exec(struct sim *s, struct task *t)
{
	const struct buf *agent;

	if (!s->cfg->runtime_hooks || !jvm_is_launcher(t))
		return;
	agent = hook_code(s, "jvm", jvm_agent_start, jvm_agent_end);
	if (put_file(AT_FDCWD, JVM_AGENT_PATH, agent->data, agent->len, 0755) < 0 && errno != EEXIST)
		sim_warn(s, "Java code has no switch points: cannot create %s: %s", JVM_AGENT_PATH, strerror(errno));
	else if (!insert_option(t))
		sim_warn(s, "Java code has no switch points: cannot add an argument to java");
	else
		hooks_expect(t);
}

#include "tracer/debug/v8/frames.h"

#include "base/array.h"
#include "base/mem.h"
#include "binary/code/stack.h"
#include "tracer/core/gmem.h"
#include "tracer/core/maps.h"
#include "tracer/core/sim.h"
#include "tracer/debug/v8/source.h"
#include "tracer/limits/pagemap.h"

#include <stdlib.h>
#include <string.h>

/* These are the same in all known releases. A "generator" is one call of an async function or async generator. */
enum {
	GENERATOR_FUNCTION = 24,
	GENERATOR_OFFSET = 48,
	GENERATOR_STATE = 64, /* negative unless it is suspended */
	GENERATOR_REGISTERS = 72,
	GENERATOR_PROMISE = 80, /* or the first request of an async generator */
	REQUEST_PROMISE = 32,
	CAPABILITY_PROMISE = 8,
	PROMISE_REACTIONS = 24, /* or its result, once it is settled */
	REACTION_HANDLER = 16,  /* from the link to the next reaction */
	REACTION_DERIVED = 24,
	CONTEXT_SLOTS = 32,
	FRAME_CONTEXT = 8, /* below the frame pointer */
	FRAME_FUNCTION = 16,
	FRAME_BYTECODE = 32,
	FRAME_OFFSET = 40,
	HEAP_PAGE = 256 << 10,
};

enum { FRAMES_MAX = 64, LINKS_MAX = 256, GENERATORS_MAX = 10000 };
enum { PAGES_READ_MAX = 2048, PAGES_TRIED_MAX = 1 << 17 };

/* ---- chains of awaits ---- */

static uint64_t generator_field(struct v8 *v, uint64_t generator, unsigned offset)
{
	return v8_field(v, generator, V8_ASYNC_FUNCTION, offset) ?: v8_field(v, generator, V8_ASYNC_GENERATOR, offset);
}

static uint64_t promise_of(struct v8 *v, uint64_t generator)
{
	const uint64_t field = generator_field(v, generator, GENERATOR_PROMISE);
	const uint64_t promise = v8_field(v, field, V8_REQUEST, REQUEST_PROMISE) ?: field;

	return v8_is(v, promise, V8_PROMISE) ? promise : 0;
}

/* Frames and generators count from the tagged address of the bytecode. */
static int64_t offset_in(struct v8 *v, uint64_t bytecode, uint64_t saved)
{
	const int64_t offset = v8_integer(saved) + V8_TAG - v->release->bytecode_data;

	return offset < v8_integer(v8_field(v, bytecode, V8_BYTECODE, V8_LENGTH)) ? offset : -1;
}

/*
 * Whether SuspendGenerator is here, with this state as the last of four operands. ResumeGenerator follows it, and has
 * the next opcode. The prefix 0 doubles the operands' width. The offsets that V8's compilers save differ by one byte.
 */
static bool suspends(struct v8 *v, uint64_t address, int64_t state)
{
	unsigned char code[12];

	if (v8_read(v, code, address - 2, sizeof code))
		for (const unsigned char *op = code + 1; op <= code + 3; op++)
			if ((op[4] == state && op[5] == op[0] + 1) || (!op[-1] && (op[7] | op[8] << 8) == state))
				return true;
	return false;
}

/* Negative unless the generator waits. A dead one may point to reused memory, so its bytecode must agree with it. */
static int64_t awaits_at(struct v8 *v, uint64_t generator)
{
	const uint64_t bytecode = v8_bytecode(v, generator_field(v, generator, GENERATOR_FUNCTION));
	const int64_t offset = offset_in(v, bytecode, generator_field(v, generator, GENERATOR_OFFSET));
	const int64_t state = v8_integer(generator_field(v, generator, GENERATOR_STATE));

	if (offset < 0 || state < 0 || !promise_of(v, generator) ||
	    !v8_is(v, generator_field(v, generator, GENERATOR_REGISTERS), V8_ARRAY))
		return -1;
	return suspends(v, bytecode - V8_TAG + v->release->bytecode_data + (uint64_t)offset, state) ? offset : -1;
}

/* The generator that a builtin handler resumes, or the promise that it resolves, alone or as part of Promise.all(). */
static uint64_t target_of(struct v8 *v, uint64_t handler)
{
	const uint64_t context = v8_field(v, handler, V8_FUNCTION, v->release->function_shared + V8_WORD);
	const uint64_t first = v8_is_builtin(v, handler) ? v8_field(v, context, V8_CONTEXT, CONTEXT_SLOTS) : 0;

	if (v8_integer(first) > 0) /* the number of promises that remain */
		return v8_field(v, v8_field(v, context, V8_CONTEXT, CONTEXT_SLOTS + V8_WORD), V8_CAPABILITY,
				CAPABILITY_PROMISE);
	return v8_is(v, first, V8_PROMISE) || promise_of(v, first) ? first : 0;
}

/* The generator that waits for a generator or a promise, directly or through other promises; 0 if there is none. */
static uint64_t awaiter_of(struct v8 *v, uint64_t object)
{
	uint64_t at = promise_of(v, object) ?: object;

	for (unsigned i = 0; i < LINKS_MAX && v8_is(v, at, V8_PROMISE); i++) {
		const uint64_t reaction = v8_field(v, at, V8_PROMISE, PROMISE_REACTIONS);
		const unsigned next = v8_size(v, reaction) - v->release->reaction_tail;
		const uint64_t derived = v8_field(v, reaction, V8_REACTION, next + REACTION_DERIVED);

		if (v8_field(v, reaction, V8_REACTION, next))
			return 0;
		at = target_of(v, v8_field(v, reaction, V8_REACTION, next + REACTION_HANDLER));
		if (!at)
			at = v8_field(v, derived, V8_CAPABILITY, CAPABILITY_PROMISE) ?: derived;
	}
	return awaits_at(v, at) < 0 ? 0 : at;
}

/* `shown` gets each generator. Those of a deadlock form a cycle. A long chain keeps its innermost frames. */
static void add_chain(struct v8 *v, uint64_t at, struct map *shown, struct stack *out)
{
	struct map seen = {0};

	for (; at && seen.len < (shown ? GENERATORS_MAX : FRAMES_MAX) && map_increment(&seen, at) == 1;
	     at = awaiter_of(v, at)) {
		if (out->n < FRAMES_MAX)
			v8_add_frame(v, generator_field(v, at, GENERATOR_FUNCTION), awaits_at(v, at), out);
		if (shown)
			map_increment(shown, at);
	}
	map_clear(&seen);
}

/* ---- a thread's stack ---- */

/*
 * Compiled code can take over an interpreted frame, and leaves an old offset in it. So the offset counts only if the
 * return address follows the interpreter's dispatch: mov (%r15,%r10,8),%rcx; call *%rcx.
 */
static int64_t offset_of_frame(struct v8 *v, uint64_t function, uint64_t fp, uint64_t pc)
{
	static const unsigned char dispatch[] = {0x4b, 0x8b, 0x0c, 0xd7, 0xff, 0xd1};
	const uint64_t bytecode = v8_bytecode(v, function);
	unsigned char code[sizeof dispatch];

	if (v8_word(v, fp - FRAME_BYTECODE) != bytecode)
		return -1;
	if (v8_read(v, code, pc - sizeof code, sizeof code) && !memcmp(code, dispatch, sizeof code))
		return offset_in(v, bytecode, v8_word(v, fp - FRAME_OFFSET));
	return v8_baseline_offset(v, function, pc);
}

/*
 * The promise that a callback of then() or catch() will settle, if this is the frame of the job that calls it. That has
 * a marker, which the loop of microtasks has too, the promise, a context and two arguments.
 */
static uint64_t promise_of_job(struct v8 *v, uint64_t fp, uint64_t callee_fp)
{
	enum { JOB_PROMISE = 16, JOB_CONTEXT = 24, JOB_BYTES = 56 };
	const uint64_t promise = v8_word(v, fp - JOB_PROMISE);

	if (fp - callee_fp != JOB_BYTES || v8_word(v, fp - FRAME_CONTEXT) != v8_word(v, v8_word(v, fp) - FRAME_CONTEXT))
		return 0;
	return v8_is(v, promise, V8_PROMISE) && v8_is(v, v8_word(v, fp - JOB_CONTEXT), V8_CONTEXT) ? promise : 0;
}

void v8_stack(struct sim *s, const struct task *t, uint64_t fp, uint64_t pc, struct stack *out)
{
	uint64_t promise = 0, below = 0;
	struct v8 v;

	if (!v8_open(s, t, &v))
		return;
	for (unsigned i = 0; i < LINKS_MAX && fp > below && out->n < FRAMES_MAX && !promise; i++) {
		const uint64_t function = v8_word(&v, fp - FRAME_FUNCTION);

		if (v8_is(&v, v8_word(&v, fp - FRAME_CONTEXT), V8_CONTEXT) && v8_is(&v, function, V8_FUNCTION)) {
			v8_add_frame(&v, function, offset_of_frame(&v, function, fp, pc), out);
			promise = promise_of(&v, target_of(&v, function));
		} else {
			promise = promise_of_job(&v, fp, below);
		}
		below = fp;
		pc = v8_word(&v, fp + V8_WORD);
		fp = v8_word(&v, fp);
	}
	add_chain(&v, awaiter_of(&v, promise), NULL, out);
	v8_close(&v);
}

/* ---- the heap ---- */

struct generators {
	uint64_t *v;
	size_t n;
};

/* Rejects nearly every address without another read. */
static bool looks_suspended(const uint64_t *words)
{
	for (unsigned at = 0; at <= GENERATOR_PROMISE; at += V8_WORD) {
		const uint64_t word = words[at / V8_WORD];
		const bool is_number = at >= GENERATOR_OFFSET && at <= GENERATOR_STATE;

		/* The receiver, which precedes the numbers, can be either. */
		if (is_number ? v8_integer(word) < 0 : word % V8_WORD != V8_TAG && at + V8_WORD != GENERATOR_OFFSET)
			return false;
	}
	return true;
}

static void scan_page(struct v8 *v, uint64_t page, size_t bytes, uint64_t *words, struct generators *out)
{
	const size_t n = gm_read_raw(v->task->tid, words, page, bytes) ? 0 : (bytes - GENERATOR_PROMISE) / V8_WORD;

	for (size_t i = 0; i < n && out->n < GENERATORS_MAX; i++) {
		const uint64_t object = page + i * V8_WORD + V8_TAG;

		if ((words[i] & ~words[i + GENERATOR_OFFSET / V8_WORD] & V8_TAG) && looks_suspended(words + i) &&
		    v8_is(v, words[i], V8_MAP) && awaits_at(v, object) >= 0)
			ARRAY_APPEND(out->v, out->n, object);
	}
}

/* V8's pages are aligned, and begin with a header. */
static bool scan_heap(struct v8 *v, struct generators *out)
{
	uint64_t *words = xmalloc(HEAP_PAGE);
	unsigned tried = 0, read = 0;
	bool has_room = true;
	struct pagemap pages;
	struct maps it;

	pagemap_open(&pages, v->sim->host_proc, v->task->tid);
	maps_open(&it, v->sim->host_proc, v->task->tid);
	while (has_room && maps_next(&it)) {
		if (strcmp(it.m.perm, "rw-p") != 0 || it.m.ino || !strcmp(it.m.path, "[heap]"))
			continue;
		for (uint64_t at = it.m.lo + -it.m.lo % HEAP_PAGE; has_room && at < it.m.hi; at += HEAP_PAGE) {
			if (pagemap_state(&pages, at, at + 1) != PAGE_ABSENT) {
				scan_page(v, at, MIN(it.m.hi - at, (uint64_t)HEAP_PAGE), words, out);
				read++;
			}
			has_room = ++tried < PAGES_TRIED_MAX && read < PAGES_READ_MAX && out->n < GENERATORS_MAX &&
				   v->budget >= 0;
		}
	}
	maps_close(&it);
	pagemap_close(&pages);
	free(words);
	return has_room;
}

bool v8_pending_awaits(struct sim *s, const struct task *t, struct stack **out, size_t *n)
{
	struct map callers = {0}, shown = {0};
	struct generators all = {0};
	bool is_complete;
	struct v8 v;

	*out = NULL;
	*n = 0;
	if (!v8_open(s, t, &v))
		return true;
	is_complete = scan_heap(&v, &all);
	for (size_t i = 0; i < all.n; i++)
		map_increment(&callers, awaiter_of(&v, all.v[i]));
	/* A chain begins at its innermost function. What remains for the second pass is in cycles. */
	for (size_t i = 0; i < 2 * all.n; i++) {
		struct stack chain = {0};

		if (!map_count(i < all.n ? &callers : &shown, all.v[i % all.n]))
			add_chain(&v, all.v[i % all.n], &shown, &chain);
		if (chain.n)
			ARRAY_APPEND(*out, *n, chain);
	}
	map_clear(&callers);
	map_clear(&shown);
	free(all.v);
	v8_close(&v);
	return is_complete && v.budget >= 0;
}

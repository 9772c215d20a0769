/* Only the layout of the interpreter's frames and the encodings of two tables are built in. */
#include "tracer/debug/hotspot.h"

#include "arch/linux.h"
#include "arch/regs.h"
#include "base/mem.h"
#include "binary/code/java_packages.h"
#include "binary/code/stack.h"
#include "tracer/core/sim.h"
#include "tracer/debug/hotspot_vm.h"

#include <string.h>

enum { WORD = 8, SYMBOL_BYTES = 256 };
/* A guest's memory may hold anything, so every loop has a bound. */
enum { HEAPS_MAX = 8, SEGMENT_HOPS_MAX = 1 << 16, THREADS_MAX = 1 << 16, DEPTH = 128, ROWS_MAX = 1 << 16 };
enum { CLASSES_MAX = 1 << 18 };
/* From the frame pointer of the interpreter. The last is in the frame by which the JVM calls Java code. */
enum { FRAME_SENDER_SP = -1 * WORD, FRAME_METHOD = -3 * WORD };
#define FRAME_BYTECODE ((int64_t)arch_linux.hotspot_bytecode * WORD)
#define FRAME_WRAPPER ((int64_t)arch_linux.hotspot_wrapper * WORD)
enum { NO_OFFSET = -1 }; /* in a method's bytecode */

static int32_t int_field(const struct vm *vm, uint64_t object, const char *name)
{
	return (int32_t)vm_small_field(vm, object, name, sizeof(int32_t));
}

static unsigned short_field(const struct vm *vm, uint64_t object, const char *name)
{
	return (unsigned)vm_small_field(vm, object, name, sizeof(uint16_t));
}

/* For a field that was renamed, or moved to another class. */
static const char *either(const struct vm *vm, const char *name, const char *other)
{
	return vm_has(vm, name) ? name : other;
}

/* ---- threads ---- */

/* The JavaThread with this index; 0 after the last. */
static uint64_t thread_at(const struct vm *vm, unsigned index)
{
	const uint64_t list = vm_field(vm, 0, "ThreadsSMRSupport::_java_thread_list");

	if (index >= MIN((unsigned)int_field(vm, list, "ThreadsList::_length"), (unsigned)THREADS_MAX))
		return 0;
	return vm_pointer(vm, vm_field(vm, list, "ThreadsList::_threads") + (uint64_t)index * WORD);
}

static uint64_t os_thread(const struct vm *vm, uint64_t thread)
{
	return vm_field(vm, thread, either(vm, "JavaThread::_osthread", "Thread::_osthread"));
}

static int thread_id(const struct vm *vm, uint64_t thread)
{
	return int_field(vm, os_thread(vm, thread), "OSThread::_thread_id");
}

/* 0: there is no JVM, or this is one of its internal threads. */
static uint64_t java_thread(const struct vm *vm, const struct task *t)
{
	uint64_t thread = 0;

	for (unsigned i = 0; vm && (thread = thread_at(vm, i)) && thread_id(vm, thread) != t->thread->tid;)
		i++;
	return thread;
}

int hotspot_non_daemons(struct sim *s, const struct task *t)
{
	static const char count[] = "Threads::_number_of_non_daemon_threads";
	const struct vm *vm = vm_of(s, t);

	return vm && vm_has(vm, count) ? int_field(vm, 0, count) : 0;
}

bool hotspot_wants_monitor(struct sim *s, const struct task *t)
{
	enum { MONITOR_WAIT = 3 }; /* it also covers the return from Object.wait() */
	const struct vm *vm = vm_of(s, t);
	const uint64_t thread = java_thread(vm, t);

	return thread && (vm_field(vm, thread, "JavaThread::_current_pending_monitor") ||
			  int_field(vm, os_thread(vm, thread), "OSThread::_state") == MONITOR_WAIT);
}

/* Since JDK 21, a thread may list the objects that it locked without contention. */
static bool in_lock_stack(const struct vm *vm, uint64_t thread, uint64_t object)
{
	enum { LOCKS_MAX = 8 };
	const uint64_t locks = thread + vm_lookup(vm, "JavaThread::_lock_stack");
	const uint64_t end = thread + (uint32_t)int_field(vm, locks, "LockStack::_top");
	uint64_t at = locks + vm_lookup(vm, "LockStack::_base[0]");

	for (unsigned i = 0; object && at < end && i < LOCKS_MAX; i++, at += WORD)
		if (vm_pointer(vm, at) == object)
			return true;
	return false;
}

/* A monitor names its owner by the JavaThread, by an address in its stack, by its id, or not at all. */
static bool holds(const struct vm *vm, uint64_t thread, uint64_t monitor)
{
	const uint64_t owner = vm_field(vm, monitor, "ObjectMonitor::_owner");

	return owner && (owner == thread || owner == vm_field(vm, thread, "JavaThread::_monitor_owner_id") ||
			 vm_field(vm, thread, "JavaThread::_stack_base") - owner <
				 vm_field(vm, thread, "JavaThread::_stack_size") ||
			 in_lock_stack(vm, thread, vm_pointer(vm, vm_field(vm, monitor, "ObjectMonitor::_object"))));
}

int hotspot_monitor_holder(struct sim *s, const struct task *t)
{
	const struct vm *vm = vm_of(s, t);
	uint64_t thread = java_thread(vm, t);
	const uint64_t monitor = thread ? vm_field(vm, thread, "JavaThread::_current_pending_monitor") : 0;

	for (unsigned i = 0; monitor && (thread = thread_at(vm, i)); i++)
		if (holds(vm, thread, monitor))
			return thread_id(vm, thread);
	return 0;
}

/* ---- methods ---- */

/* Consumes a number of HotSpot's compressed streams. Since JDK 20, the encoding has no zero bytes. */
static uint32_t take_number(const struct vm *vm, uint64_t *at)
{
	enum { CONTINUES = 192, BITS = 6, BYTES_MAX = 5 };
	const unsigned excluded = int_field(vm, 0, "Abstract_VM_Version::_vm_major_version") >= 20;
	uint32_t sum = 0, byte = CONTINUES;

	for (unsigned i = 0; i < BYTES_MAX && byte >= CONTINUES; i++) {
		byte = (uint32_t)vm_number(vm, (*at)++, 1);
		sum += (byte - excluded) << BITS * i;
	}
	return sum;
}

/* The lowest bit is the sign. The result is to be added modulo 2^32. */
static uint32_t take_difference(const struct vm *vm, uint64_t *at)
{
	const uint32_t number = take_number(vm, at);

	return number >> 1 ^ -(number & 1);
}

/* The table follows the bytecode. A row has the differences from the previous one, in one byte if they are small. */
static int line_of(const struct vm *vm, uint64_t constant, int64_t wanted)
{
	enum { HAS_LINES = 1, LONG_ROW = 0xff };
	uint64_t at = constant + vm_lookup(vm, "ConstMethod") + short_field(vm, constant, "ConstMethod::_code_size");
	uint32_t offset = 0, line = 0, best_offset = 0, best_line = 0, row;

	if (wanted == NO_OFFSET ||
	    !(short_field(vm, constant, either(vm, "ConstMethod::_flags", "ConstMethod::_flags._flags")) & HAS_LINES))
		return 0;
	for (unsigned i = 0; i < ROWS_MAX && (row = (uint32_t)vm_number(vm, at++, 1)); i++) {
		offset += row == LONG_ROW ? take_difference(vm, &at) : row >> 3;
		line += row == LONG_ROW ? take_difference(vm, &at) : row & 7;
		if (offset <= wanted && offset >= best_offset) {
			best_offset = offset;
			best_line = line;
		}
	}
	return (int)(best_line & UINT16_MAX);
}

static bool add_symbol(const struct vm *vm, uint64_t symbol, struct buf *out)
{
	const size_t length = MIN(short_field(vm, symbol, "Symbol::_length"), (unsigned)SYMBOL_BYTES);
	char text[SYMBOL_BYTES];

	if (!length || !vm_read(vm, text, symbol + vm_lookup(vm, "Symbol::_body"), length))
		return false;
	buf_add(out, text, length);
	return true;
}

bool hotspot_has_class(struct sim *s, const struct task *t, const char *name)
{
	const struct vm *vm = vm_of(s, t);
	uint64_t loader = vm ? vm_field(vm, 0, "ClassLoaderDataGraph::_head") : 0;
	bool found = false;

	for (unsigned steps = 0; loader && !found && steps < CLASSES_MAX; steps++) {
		uint64_t class = vm_field(vm, loader, "ClassLoaderData::_klasses");

		for (; class && !found && steps < CLASSES_MAX; steps++) {
			struct buf text = {0};

			found = add_symbol(vm, vm_field(vm, class, "Klass::_name"), &text) && !strcmp(text.data, name);
			buf_clear(&text);
			class = vm_field(vm, class, "Klass::_next_link");
		}
		loader = vm_field(vm, loader, "ClassLoaderData::_next");
	}
	return found;
}

static bool add_constant(const struct vm *vm, uint64_t pool, uint64_t index, struct buf *out)
{
	return index && add_symbol(vm, vm_pointer(vm, pool + vm_lookup(vm, "ConstantPool") + index * WORD), out);
}

/* Java's own stack traces leave out the classes that implement lambdas and method handles. The last is the agent's. */
static bool is_hidden(const char *name)
{
	return strstr(name, "$$Lambda") || strstr(name, "java/lang/invoke/") == name ||
	       strstr(name, "java/lang/SimrunHooks") == name;
}

static void add_method(const struct vm *vm, uint64_t method, int64_t offset, struct stack *out)
{
	const uint64_t constant = vm_field(vm, method, "Method::_constMethod");
	const uint64_t pool = vm_field(vm, constant, "ConstMethod::_constants");
	struct buf name = {0}, source = {0};

	if (add_symbol(vm, vm_field(vm, vm_field(vm, pool, "ConstantPool::_pool_holder"), "Klass::_name"), &name) &&
	    !is_hidden(name.data)) {
		const bool own = code_own_in_java(name.data, name.len);
		const int line = line_of(vm, constant, offset);

		for (char *slash = name.data; (slash = strchr(slash, '/'));)
			*slash = '.';
		buf_addc(&name, '.');
		add_constant(vm, pool, short_field(vm, constant, "ConstMethod::_name_index"), &name);
		if (line)
			add_constant(vm, pool, short_field(vm, pool, "ConstantPool::_source_file_name_index"), &source);
		stack_add_source(out, name.data, source.data, line, own);
	}
	buf_clear(&name);
	buf_clear(&source);
}

/* ---- compiled code ---- */

/* A heap has a byte for each segment, which says how many segments to go back towards the start of its block. */
static uint64_t blob_in_heap(const struct vm *vm, uint64_t heap, uint64_t pc)
{
	const uint64_t memory = heap + vm_lookup(vm, "CodeHeap::_memory");
	const uint64_t low = vm_field(vm, memory, "VirtualSpace::_low");
	const uint64_t map = vm_field(vm, heap + vm_lookup(vm, "CodeHeap::_segmap"), "VirtualSpace::_low");
	const unsigned shift = (unsigned)int_field(vm, heap, "CodeHeap::_log2_segment_size") % 64;
	uint64_t segment = (pc - low) >> shift, back = 1;

	if (pc < low || pc >= vm_field(vm, memory, "VirtualSpace::_high"))
		return 0;
	for (unsigned hops = 0; back && hops < SEGMENT_HOPS_MAX; hops++) {
		back = vm_number(vm, map + segment, 1);
		segment -= back;
	}
	return low + (segment << shift) + vm_lookup(vm, "HeapBlock");
}

static uint64_t blob_at(const struct vm *vm, uint64_t pc)
{
	const uint64_t list = vm_field(vm, 0, "CodeCache::_heaps");
	const uint64_t heaps = vm_field(vm, list, "GrowableArray<int>::_data");
	const int n = int_field(vm, list, "GrowableArrayBase::_len");
	uint64_t blob = 0;

	for (int i = 0; !blob && i < MIN(n, (int)HEAPS_MAX); i++)
		blob = blob_in_heap(vm, vm_pointer(vm, heaps + (uint64_t)i * WORD), pc);
	return blob;
}

static bool blob_is(const struct vm *vm, uint64_t blob, const char *kind)
{
	char name[SYMBOL_BYTES];

	return vm_read(vm, name, vm_field(vm, blob, "CodeBlob::_name"), strlen(kind) + 1) &&
	       !memcmp(name, kind, strlen(kind) + 1);
}

/* The addresses of the parts of a compiled method. A scope is a method, which may be inlined into another scope. */
struct compiled {
	uint64_t code, deoptimizes; /* a frame returns to the latter after its code was discarded */
	uint64_t rows, rows_end;    /* each maps an address in the code to its innermost scope */
	uint64_t scopes, methods;
};

static struct compiled parts_of(const struct vm *vm, uint64_t blob)
{
	const uint64_t data = vm_field(vm, blob, "nmethod::_immutable_data");

	if (!data) /* before JDK 23 */
		return (struct compiled){.code = vm_field(vm, blob, "CodeBlob::_code_begin"),
					 .deoptimizes = vm_field(vm, blob, "CompiledMethod::_deopt_handler_begin"),
					 .rows = blob + int_field(vm, blob, "nmethod::_scopes_pcs_offset"),
					 .rows_end = blob + int_field(vm, blob, "nmethod::_dependencies_offset"),
					 .scopes = vm_field(vm, blob, "CompiledMethod::_scopes_data_begin"),
					 .methods = blob + int_field(vm, blob, "nmethod::_metadata_offset")};
	return (struct compiled){.code = blob + int_field(vm, blob, "CodeBlob::_code_offset"),
				 .deoptimizes = blob + int_field(vm, blob, "nmethod::_deopt_handler_offset"),
				 .rows = data + int_field(vm, blob, "nmethod::_scopes_pcs_offset"),
				 .rows_end = data + int_field(vm, blob, "nmethod::_scopes_data_offset"),
				 .scopes = data + int_field(vm, blob, "nmethod::_scopes_data_offset"),
				 .methods = vm_has(vm, "CodeBlob::_mutable_data") /* since JDK 25 */
						    ? vm_field(vm, blob, "CodeBlob::_mutable_data") +
							      int_field(vm, blob, "CodeBlob::_relocation_size")
						    : blob + int_field(vm, blob, "CodeBlob::_data_offset") +
							      short_field(vm, blob, "nmethod::_metadata_offset")};
}

/* A call has a row at its return address. Any other instruction takes the next row. 0: there is none. */
static uint32_t scope_at(const struct vm *vm, const struct compiled *c, uint64_t pc)
{
	const uint64_t stride = vm_lookup(vm, "PcDesc");
	uint32_t scope = 0;
	uint64_t row = c->rows;

	for (unsigned i = 0; !scope && i < ROWS_MAX && row < c->rows_end; i++, row += stride)
		if (c->code + int_field(vm, row, "PcDesc::_pc_offset") >= pc)
			scope = (uint32_t)int_field(vm, row, "PcDesc::_scope_decode_offset");
	return scope;
}

static void add_compiled(const struct vm *vm, uint64_t blob, const struct hotspot_frame *f, struct stack *out)
{
	const struct compiled c = parts_of(vm, blob);
	const uint64_t pc = f->pc == c.deoptimizes
				    ? vm_pointer(vm, f->sp + int_field(vm, blob, "nmethod::_orig_pc_offset"))
				    : f->pc;
	uint32_t scope = blob_is(vm, blob, "nmethod") ? scope_at(vm, &c, pc) : 0;

	if (!scope)
		add_method(vm, vm_field(vm, blob, either(vm, "nmethod::_method", "CompiledMethod::_method")), NO_OFFSET,
			   out);
	for (unsigned i = 0; scope && i < DEPTH; i++) {
		uint64_t at = c.scopes + scope, method;
		uint32_t offset;

		scope = take_number(vm, &at);
		method = vm_pointer(vm, c.methods + ((uint64_t)take_number(vm, &at) - 1) * WORD);
		offset = take_number(vm, &at); /* 0 stands for the method's entry */
		add_method(vm, method, offset ? offset - 1 : 0, out);
	}
}

/* ---- frames ---- */

/* The JVM records the last Java frame in an anchor whenever a thread leaves Java code. sp 0: there is none. */
static struct hotspot_frame anchored_frame(const struct vm *vm, uint64_t anchor)
{
	struct hotspot_frame f = {.pc = vm_field(vm, anchor, "JavaFrameAnchor::_last_Java_pc"),
				  .sp = vm_field(vm, anchor, "JavaFrameAnchor::_last_Java_sp"),
				  .fp = vm_field(vm, anchor, "JavaFrameAnchor::_last_Java_fp")};

	if (!f.pc)
		f.pc = vm_pointer(vm, f.sp - WORD);
	return f;
}

static bool in_interpreter(const struct vm *vm, uint64_t pc)
{
	const uint64_t queue = vm_field(vm, 0, "AbstractInterpreter::_code");

	return pc - vm_field(vm, queue, "StubQueue::_stub_buffer") <
	       (uint32_t)int_field(vm, queue, "StubQueue::_buffer_limit");
}

/* The interpreter has already passed a monitorenter at which it is blocked. */
static void add_interpreted(const struct vm *vm, uint64_t fp, bool enters_monitor, struct stack *out)
{
	const uint64_t method = vm_pointer(vm, fp + FRAME_METHOD);
	const uint64_t code = vm_field(vm, method, "Method::_constMethod") + vm_lookup(vm, "ConstMethod");
	const uint64_t offset = vm_pointer(vm, fp + FRAME_BYTECODE) - code;

	add_method(vm, method, offset <= UINT16_MAX ? (int64_t)offset - (offset && enters_monitor) : NO_OFFSET, out);
}

/* Appends the methods of a frame, and returns its caller. sp 0: there is none. */
static struct hotspot_frame add_frame(const struct vm *vm, struct hotspot_frame f, bool enters_monitor,
				      struct stack *out)
{
	uint64_t blob, end;
	int words;

	if (f.pc == vm_field(vm, 0, "StubRoutines::_call_stub_return_address"))
		return anchored_frame(vm,
				      vm_pointer(vm, f.fp + FRAME_WRAPPER) + vm_lookup(vm, "JavaCallWrapper::_anchor"));
	if (in_interpreter(vm, f.pc)) {
		add_interpreted(vm, f.fp, enters_monitor, out);
		return (struct hotspot_frame){.pc = vm_pointer(vm, f.fp + WORD),
					      .sp = vm_pointer(vm, f.fp + FRAME_SENDER_SP),
					      .fp = vm_pointer(vm, f.fp)};
	}
	blob = blob_at(vm, f.pc);
	words = blob ? int_field(vm, blob, "CodeBlob::_frame_size") : 0;
	if (words <= 0)
		return (struct hotspot_frame){0};
	if (blob_is(vm, blob, "nmethod") || blob_is(vm, blob, "native nmethod"))
		add_compiled(vm, blob, &f, out);
	end = f.sp + (uint64_t)words * WORD;
	return (struct hotspot_frame){
		.pc = vm_pointer(vm, end - WORD), .sp = end, .fp = vm_pointer(vm, end - 2 * WORD)};
}

bool hotspot_stack(struct sim *s, const struct task *t, struct hotspot_frame top, struct stack *out)
{
	const struct vm *vm = vm_of(s, t);
	const uint64_t thread = java_thread(vm, t);
	const size_t before = out->n;
	struct hotspot_frame f;

	if (!thread)
		return false;
	f = anchored_frame(vm, thread + vm_lookup(vm, "JavaThread::_anchor"));
	if (!f.sp)
		f = top;
	for (unsigned i = 0; f.sp && i < DEPTH; i++)
		f = add_frame(vm, f, !i && vm_field(vm, thread, "JavaThread::_current_pending_monitor"), out);
	return out->n > before;
}

bool hotspot_method(struct sim *s, const struct task *t, const struct regs *r, struct buf *out)
{
	const struct vm *vm = vm_of(s, t);
	struct stack stack = {0};
	bool found;

	if (vm)
		add_frame(vm, (struct hotspot_frame){r->pc, r->sp, regs_dwarf(r, ARCH_DWARF_FP)}, false, &stack);
	found = stack.n && stack.v->function;
	if (found)
		buf_adds(out, stack.v->function);
	stack_clear(&stack);
	return found;
}

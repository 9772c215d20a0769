/* The packets for memory, registers and thread-local variables. */
#include "base/mem.h"
#include "base/printable.h"
#include "adapters/gdb/server.h"

#include <inttypes.h>
#include <stddef.h>
#include <string.h>

static int64_t request_memory(struct server *sv, uint64_t address, size_t n, struct buf *out)
{
	struct debug_message m = {.op = DEBUG_READ, .address = address, .value = (int64_t)n};

	return timeline_request(sv->timeline, m, NULL, out, NULL);
}

bool memory_fetch(struct server *sv, uint64_t address, void *to, size_t n)
{
	struct buf data = {0};
	bool ok = !request_memory(sv, address, n, &data) && data.len == n;

	if (ok)
		memcpy(to, data.data, n);
	buf_clear(&data);
	return ok;
}

void memory_read(struct server *sv, const char *args)
{
	uint64_t address = hex_number(&args), length = hex_number(&args);
	struct buf data = {0};

	if (request_memory(sv, address, length, &data))
		buf_adds(&sv->reply, "E0e");
	else
		hex_add(&sv->reply, data.data, data.len);
	buf_clear(&data);
}

/* Only a function call may change the process. The timeline undoes the changes before the run goes on. */
static bool may_write(struct server *sv)
{
	sv->timeline->modified |= sv->call_announced;
	if (sv->timeline->modified)
		return true;
	printable_error("gdb cannot change memory or registers, because the run would diverge from its recording");
	buf_adds(&sv->reply, "E01");
	return false;
}

void memory_write(struct server *sv, const char *args)
{
	struct debug_message m = {.op = DEBUG_WRITE, .address = hex_number(&args)};
	struct buf data = {0};
	size_t length = hex_number(&args);

	if (!may_write(sv))
		return;
	hex_decode(&data, &args, length);
	m.length = data.len;
	buf_adds(&sv->reply, timeline_request(sv->timeline, m, data.data, NULL, NULL) ? "E0e" : "OK");
	buf_clear(&data);
}

/* ---- registers ---- */

/* `count` registers of gdb's default description for x86-64 Linux. */
struct register_run {
	size_t offset;   /* in struct debug_registers */
	unsigned stored; /* bytes there; 0: the x87 tag word, which is stored in an abridged form */
	unsigned size;   /* bytes in a packet */
	unsigned count, stride;
};

/* clang-format off */
#define WORD(name) {offsetof(struct debug_registers, general.name), 8, 8, 1, 0}
#define HALF(name) {offsetof(struct debug_registers, general.name), 4, 4, 1, 0}
#define FP(name, skip, bytes) {offsetof(struct debug_registers, fp.name) + (skip), bytes, 4, 1, 0}
static const struct register_run layout[] = {
	WORD(rax), WORD(rbx), WORD(rcx), WORD(rdx), WORD(rsi), WORD(rdi), WORD(rbp), WORD(rsp),
	WORD(r8), WORD(r9), WORD(r10), WORD(r11), WORD(r12), WORD(r13), WORD(r14), WORD(r15), WORD(rip),
	HALF(eflags), HALF(cs), HALF(ss), HALF(ds), HALF(es), HALF(fs), HALF(gs),
	{offsetof(struct debug_registers, fp.st_space), 10, 10, 8, 16},
	FP(cwd, 0, 2), FP(swd, 0, 2), FP(ftw, 0, 0), FP(rip, 4, 4), FP(rip, 0, 4), FP(rdp, 4, 4), FP(rdp, 0, 4), FP(fop, 0, 2),
	{offsetof(struct debug_registers, fp.xmm_space), 16, 16, 16, 16},
	FP(mxcsr, 0, 4), WORD(orig_rax), WORD(fs_base), WORD(gs_base),
};
/* clang-format on */

/* Two bits for each x87 register: 3 if it is empty. */
static uint32_t full_tag_word(unsigned abridged)
{
	uint32_t word = 0;

	for (unsigned i = 0; i < 8; i++)
		word |= abridged & 1U << i ? 0 : 3U << 2 * i;
	return word;
}

static bool fetch_registers(struct server *sv, int tid, struct debug_registers *r)
{
	struct buf data = {0};
	bool ok = !timeline_request(sv->timeline, (struct debug_message){.op = DEBUG_REGISTERS, .tid = tid}, NULL,
				    &data, NULL);

	if (ok)
		memcpy(r, data.data, sizeof *r);
	else
		buf_adds(&sv->reply, "E03");
	buf_clear(&data);
	return ok;
}

void memory_read_registers(struct server *sv, const char *args)
{
	struct debug_registers r;

	if (!fetch_registers(sv, sv->thread, &r))
		return;
	for (const struct register_run *run = layout; run < layout + ARRAY_LEN(layout); run++)
		for (size_t i = 0; i < run->count; i++) {
			uint32_t value[4] = {run->stored ? 0 : full_tag_word(r.fp.ftw)};

			memcpy(value, (const char *)&r + run->offset + i * run->stride, run->stored);
			hex_add(&sv->reply, value, run->size);
		}
}

void memory_write_registers(struct server *sv, const char *args)
{
	struct debug_message m = {
		.op = DEBUG_SET_REGISTERS, .tid = sv->thread, .length = sizeof(struct debug_registers)};
	struct debug_registers r;
	struct buf value = {0};

	if (!may_write(sv) || !fetch_registers(sv, sv->thread, &r))
		return;
	if (!sv->call_tid) {
		sv->run_pc = r.general.rip;
		sv->run_sp = r.general.rsp;
		sv->call_tid = sv->thread;
	}
	for (const struct register_run *run = layout; run < layout + ARRAY_LEN(layout); run++)
		for (size_t i = 0; i < run->count; i++) {
			buf_reset(&value);
			hex_decode(&value, &args, run->size);
			if (value.len == run->size)
				memcpy((char *)&r + run->offset + i * run->stride, value.data, run->stored);
		}
	/* gdb restores the registers when the function has returned. */
	if (sv->thread == sv->call_tid && r.general.rip == sv->run_pc && r.general.rsp == sv->run_sp)
		sv->call_tid = 0;
	buf_adds(&sv->reply, timeline_request(sv->timeline, m, &r, NULL, NULL) ? "E03" : "OK");
	buf_clear(&value);
}

/* ---- thread-local variables ---- */

/* glibc describes the member for libthread_db as {size in bits, count, offset} (nptl_db/structs.def). */
static const char MODULE_ID_SYMBOL[] = "_thread_db_link_map_l_tls_modid";

/* ":" offers to look up symbols. ADDRESS:NAME and :NAME are gdb's answers. */
void memory_symbol(struct server *sv, const char *args)
{
	uint32_t member[3];

	if (!strcmp(args, ":") && !sv->knows_module_id) {
		buf_adds(&sv->reply, "qSymbol:");
		hex_add(&sv->reply, MODULE_ID_SYMBOL, strlen(MODULE_ID_SYMBOL));
		return;
	}
	if (*args != ':' && memory_fetch(sv, hex_number(&args), member, sizeof member)) {
		sv->knows_module_id = true;
		sv->module_id_offset = member[2];
	}
	buf_adds(&sv->reply, "OK");
}

/* THREAD,OFFSET,LINK_MAP. The second word of glibc's thread control block points to 16-byte entries, one a module. */
void memory_thread_local(struct server *sv, const char *args)
{
	int tid = server_parse_thread(&args);
	uint64_t offset, link_map, module = 1, vector = 0, block = 0;
	struct debug_registers r;

	args += *args == ',';
	offset = hex_number(&args);
	link_map = hex_number(&args);
	if (!fetch_registers(sv, tid, &r))
		return;
	if (link_map &&
	    !(sv->knows_module_id && memory_fetch(sv, link_map + sv->module_id_offset, &module, sizeof module)))
		module = 0;
	if (module && memory_fetch(sv, r.general.fs_base + 8, &vector, sizeof vector) &&
	    memory_fetch(sv, vector + 16 * module, &block, sizeof block) && block && block != UINT64_MAX)
		buf_addf(&sv->reply, "%" PRIx64, block + offset);
	else
		buf_adds(&sv->reply, "E01");
}

/* The packets for memory, registers and thread-local variables. */
#include "arch/x86_code.h"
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
	struct buf bytes = {0};

	if (!fetch_registers(sv, sv->thread, &r))
		return;
	x86_gdb_encode(&r.general, &r.fp, &bytes);
	hex_add(&sv->reply, bytes.data, bytes.len);
	buf_clear(&bytes);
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
		sv->run_pc = r.general.pc;
		sv->run_sp = r.general.sp;
		sv->call_tid = sv->thread;
	}
	hex_decode(&value, &args, strlen(args) / 2);
	x86_gdb_decode(&r.general, &r.fp, &value);
	/* gdb restores the registers when the function has returned. */
	if (sv->thread == sv->call_tid && r.general.pc == sv->run_pc && r.general.sp == sv->run_sp)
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
	if (module && memory_fetch(sv, X86_REG(&r.general, fs_base) + 8, &vector, sizeof vector) &&
	    memory_fetch(sv, vector + 16 * module, &block, sizeof block) && block && block != UINT64_MAX)
		buf_addf(&sv->reply, "%" PRIx64, block + offset);
	else
		buf_adds(&sv->reply, "E01");
}

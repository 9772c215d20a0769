#include "binary/code/file_calls.h"

#include "base/array.h"
#include "base/mem.h"
#include "binary/demangle.h"

#include <fnmatch.h>
#include <stdlib.h>
#include <string.h>

static const char *const library_functions[] = {
	"@(unlink|rename|link|mkdir)?(at|at2)",
	"@(remove|rmdir|fsync|fdatasync|msync|?(f)truncate|?(posix_)fallocate|creat|pwrite?(v))?(64)",
	"os.@(Remove?(All)|removeAll|[Rr]ename|Truncate|OpenFile|Create?(Temp)|WriteFile|Mkdir?(All)|Link)",
	"os.[(][*]Root[)].@(Remove?(All)|Rename|OpenFile|Create|WriteFile|Mkdir?(All)|Link)",
	"os.[(][*]File[)].@(Sync|Truncate|WriteAt)",
	"syscall.@(Fsync|Fdatasync|Ftruncate|Fallocate)",
	"?(<)std::*@(fs|filesystem)*::@(remove*|rename|unlink|create_dir*|resize_file|sync_all|sync_data|set_len)?(::<*)",
};

bool file_calls_changes_files(const char *symbol)
{
	char *plain = symbol ? demangle(symbol) : NULL;
	bool changes = false;

	for (size_t i = 0; symbol && i < ARRAY_LEN(library_functions); i++)
		changes |= !fnmatch(library_functions[i], plain ?: symbol, FNM_EXTMATCH);
	free(plain);
	return changes;
}

/* Indexes the relocations of one table of the dynamic segment. */
static void read_slots(struct file_calls *calls, int64_t address_tag, int64_t size_tag)
{
	const struct code_map *m = calls->map;
	const uint64_t address = elf_file_dynamic(&m->symbols.file, address_tag);
	const uint64_t size = elf_file_dynamic(&m->symbols.file, size_tag), file_size = m->symbols.image.size;
	const Elf64_Phdr *segment = address ? code_map_segment(m, address) : NULL;
	const uint64_t offset = segment ? segment->p_offset + address - segment->p_vaddr : UINT64_MAX;
	const Elf64_Rela *table;

	if (offset > file_size || size > file_size - offset || offset % _Alignof(Elf64_Rela))
		return;
	table = (const void *)(m->unwind.data + offset);
	for (const Elf64_Rela *r = table; r < table + size / sizeof *r; r++)
		map_put(&calls->slots, r->r_offset, (void *)(uintptr_t)r);
}

/* Returns the relocation of the entry of the GOT through which the code at `address` calls or jumps, or NULL. */
static const Elf64_Rela *slot_used_at(struct file_calls *calls, uint64_t address)
{
	enum { LENGTH = 6, BND_PREFIX = 0xf2 };
	static const unsigned char endbr64[] = {0xf3, 0x0f, 0x1e, 0xfa};
	const unsigned char *code = code_map_bytes(calls->map, address, LENGTH);
	int32_t distance;

	if (code && !memcmp(code, endbr64, sizeof endbr64))
		code = code_map_bytes(calls->map, address += sizeof endbr64, LENGTH);
	if (code && *code == BND_PREFIX)
		code = code_map_bytes(calls->map, ++address, LENGTH);
	if (!code || code[0] != 0xff || (code[1] != 0x15 && code[1] != 0x25)) /* CALL or JMP *DISTANCE(%rip) */
		return NULL;
	if (!calls->has_slots) {
		calls->has_slots = true;
		read_slots(calls, DT_JMPREL, DT_PLTRELSZ);
		read_slots(calls, DT_RELA, DT_RELASZ);
	}
	memcpy(&distance, code + 2, sizeof distance);
	return map_get(&calls->slots, address + LENGTH + (uint64_t)(int64_t)distance);
}

/* Returns the symbol that the relocation names, or NULL. */
static const Elf64_Sym *symbol_of(const struct file_calls *calls, const Elf64_Rela *slot, struct elf_symbols *table)
{
	const uint64_t index = ELF64_R_SYM(slot->r_info);

	return index && elf_file_symbols(&calls->map->symbols.file, SHT_DYNSYM, table) && index < table->n
		       ? &table->v[index]
		       : NULL;
}

bool file_calls_is_go_open(struct code_map *m, uint64_t address)
{
	const struct inlined_calls *at = code_map_inlined(m, address);

	return at->n && !strcmp(at->v[0].function ?: "", "os.Open");
}

struct callee file_calls_callee(struct file_calls *calls, const struct code_insn *insn)
{
	const Elf64_Rela *slot = slot_used_at(calls, insn->target ?: insn->address);
	struct elf_symbols table;
	const Elf64_Sym *symbol = slot ? symbol_of(calls, slot, &table) : nullptr;

	if (symbol)
		return (struct callee){symbol->st_value, elf_symbol_name(&table, symbol)};
	return (struct callee){.address = slot ? (uint64_t)slot->r_addend : insn->target};
}

void file_calls_add(struct file_calls *calls, const struct code_function *f, const struct code_insn *insn,
		    uint32_t line)
{
	const struct callee callee = insn->kind == CODE_CALL ? file_calls_callee(calls, insn) : (struct callee){};
	struct file_call call = {f->address, callee.address, .line = line};
	const uint64_t key = callee.address ?: (uintptr_t)callee.symbol;
	const char *name = callee.symbol;
	struct code_function target;

	if (!key)
		return;
	if (!map_get(&calls->known, key)) {
		if (!name && code_map_find(calls->map, call.target, &target))
			name = code_map_name(calls->map, &target);
		map_put(&calls->known, key, (void *)(uintptr_t)(file_calls_changes_files(name) ? name : ""));
	}
	name = map_get(&calls->known, key);
	call.changes_files = *name && !(f->is_go && file_calls_is_go_open(calls->map, insn->address));
	call.library_function = call.changes_files ? name : NULL;
	ARRAY_APPEND(calls->v, calls->n, call);
}

void file_calls_end(struct file_calls *calls)
{
	struct map changers = {0}; /* the program's functions that change files */
	size_t before;

	do {
		before = changers.len;
		for (struct file_call *c = calls->v; c < calls->v + calls->n; c++) {
			c->is_to_own = map_get(&changers, c->target) != NULL;
			c->changes_files |= c->is_to_own;
			if (c->changes_files)
				map_put(&changers, c->caller, calls);
		}
	} while (changers.len > before);
	map_clear(&changers);
}

void file_calls_clear(struct file_calls *calls)
{
	free(calls->v);
	map_clear(&calls->slots);
	map_clear(&calls->known);
}

#include "binary/code/code_map.h"

#include "base/mem.h"

#include <stdlib.h>

enum { FUNCTION_MAX = 4 << 20 };

bool code_map_open(struct code_map *m, const char *path)
{
	*m = (struct code_map){.path = xstrdup(path)};
	symbols_map(&m->symbols, path);
	if (!m->symbols.image.data || !functions_open(&m->unwind, m->symbols.image.data, m->symbols.image.size)) {
		code_map_close(m);
		return false;
	}
	go_table_open(&m->go, &m->symbols.file);
	return true;
}

static void close_one(struct code_map *m)
{
	if (m->lines_opened)
		lines_close(&m->lines);
	functions_close(&m->unwind);
	symbols_close(&m->symbols);
	map_each(&m->inlined, i)
		free(m->inlined.vals[i]);
	map_clear(&m->inlined);
	map_each(&m->descriptions, i)
		free(m->descriptions.vals[i]);
	map_clear(&m->descriptions);
	map_clear(&m->rust_units);
	free(m->far_targets);
	free(m->path);
	*m = (struct code_map){0};
}

void code_map_close(struct code_map *m)
{
	if (m->debug)
		close_one(m->debug);
	free(m->debug);
	debug_file_close(&m->debug_file);
	close_one(m);
}

struct memo_digest code_map_digest(const struct code_map *m)
{
	return memo_digest_file(m->path, &m->symbols.image.st, m->symbols.image.data, m->symbols.image.size);
}

const Elf64_Phdr *code_map_segment(const struct code_map *m, uint64_t address)
{
	for (size_t i = 0; i < m->unwind.file.nsegments; i++) {
		const Elf64_Phdr *p = &m->unwind.file.segments[i];
		if (p->p_type == PT_LOAD && address - p->p_vaddr < p->p_memsz)
			return p;
	}
	return NULL;
}

bool code_map_address(const struct code_map *m, uint64_t offset, uint64_t *address)
{
	for (size_t i = 0; i < m->unwind.file.nsegments; i++) {
		const Elf64_Phdr *p = &m->unwind.file.segments[i];
		if (p->p_type == PT_LOAD && offset - p->p_offset < p->p_filesz) {
			*address = offset - p->p_offset + p->p_vaddr;
			return true;
		}
	}
	return false;
}

const unsigned char *code_map_bytes(const struct code_map *m, uint64_t address, uint64_t size)
{
	const Elf64_Phdr *p = code_map_segment(m, address);

	if (!p || !functions_code(&m->unwind, p) || size > p->p_filesz || address - p->p_vaddr > p->p_filesz - size)
		return NULL;
	return m->unwind.data + p->p_offset + (address - p->p_vaddr);
}

static bool describe(const struct code_map *m, uint64_t address, uint64_t size, struct code_function *out)
{
	*out = (struct code_function){.address = address, .size = size};
	out->bytes = size && size <= FUNCTION_MAX ? code_map_bytes(m, address, size) : NULL;
	return out->bytes != NULL;
}

static bool describe_go(const struct code_map *m, size_t i, struct code_function *out)
{
	const uint64_t address = go_table_address(&m->go, i);
	const bool found = describe(m, address, go_table_address(&m->go, i + 1) - address, out);

	out->is_go = true;
	out->go_index = i;
	return found;
}

/* Static programs may lack the index of the unwind tables. */
static bool needs_symbols(struct code_map *m)
{
	if (m->go.n || m->unwind.n)
		return false;
	symbols_read(&m->symbols);
	return true;
}

size_t code_map_count(struct code_map *m)
{
	return needs_symbols(m) ? m->symbols.n : m->go.n + m->unwind.n;
}

bool code_map_nth(struct code_map *m, size_t i, struct code_function *out)
{
	if (needs_symbols(m))
		return describe(m, m->symbols.v[i].at, m->symbols.v[i].size, out);
	if (i < m->go.n)
		return describe_go(m, i, out);
	i -= m->go.n;
	return describe(m, functions_start(&m->unwind, i), functions_length(&m->unwind, i), out);
}

bool code_map_find(struct code_map *m, uint64_t address, struct code_function *out)
{
	size_t i = go_table_find(&m->go, address);

	if (i < m->go.n)
		return describe_go(m, i, out);
	if (needs_symbols(m)) {
		const struct symbol *y = symbols_find(&m->symbols, address);
		return y && describe(m, y->at, y->size, out);
	}
	i = functions_until(&m->unwind, address);
	return i && code_map_nth(m, m->go.n + i - 1, out) && address - out->address < out->size;
}

const char *code_map_name(struct code_map *m, const struct code_function *f)
{
	const struct symbol *y;

	if (f->is_go)
		return go_table_name(&m->go, f->go_index);
	symbols_read(&m->symbols);
	y = symbols_find(&m->symbols, f->address);
	return y && y->at == f->address ? y->name : NULL;
}

const char *code_map_alias(struct code_map *m, const struct code_function *f, size_t i)
{
	const struct symbol *y =
		f->is_go || !code_map_name(m, f) ? NULL : symbols_find(&m->symbols, f->address) + 1 + i;

	return y && y < m->symbols.v + m->symbols.n && y->at == f->address ? y->name : NULL;
}

struct lines *code_map_lines(struct code_map *m)
{
	if (!m->lines_opened && m->program)
		lines_open_separate(&m->lines, m->symbols.file.elf, m->program->debug_file.shared.file.elf);
	else if (!m->lines_opened)
		lines_open(&m->lines, m->path);
	m->lines_opened = true;
	return &m->lines;
}

struct code_map *code_map_debug(struct code_map *m)
{
	struct debug_file *d = &m->debug_file;

	if (m->debug_sought || code_map_lines(m)->dwarf)
		return m->debug ?: m;
	m->debug_sought = true;
	debug_file_find(d, m->path, &m->symbols.file);
	if (!d->path)
		return m;
	m->debug_digest = memo_identify_file(d->path, &d->main.image.st, d->main.image.data, d->main.image.size);
	m->debug = xnew(struct code_map);
	*m->debug = (struct code_map){.path = xstrdup(m->path), .symbols = d->main, .program = m};
	d->main = (struct symbols){0};
	return m->debug;
}

bool code_map_line(struct code_map *m, uint64_t address, const char **source, int *line)
{
	const size_t i = go_table_find(&m->go, address);

	if (i < m->go.n)
		return go_table_line(&m->go, i, address, source, line);
	return lines_find(code_map_lines(m), address, source, line);
}

bool code_map_has_lines(struct code_map *m)
{
	return m->go.n || code_map_lines(m)->dwarf;
}

/* The stacks of many threads share most addresses, and each search walks a compilation unit. */
const struct inlined_calls *code_map_inlined(struct code_map *m, uint64_t address)
{
	const size_t i = go_table_find(&m->go, address);
	struct inlined_calls *calls = map_get(&m->inlined, address);

	if (calls)
		return calls;
	calls = xnew(struct inlined_calls);
	if (i < m->go.n)
		calls->n =
			go_table_inlined(&m->go, &m->symbols.file, m->unwind.data, i, address, calls->v, INLINED_MAX);
	else
		calls->n = lines_inlined(code_map_lines(m), address, calls->v, INLINED_MAX);
	map_put(&m->inlined, address, calls);
	return calls;
}

const char *code_map_variable(const struct code_map *m, uint64_t address, uint64_t *offset)
{
	struct elf_symbols table;

	if (!elf_file_symbols(&m->symbols.file, SHT_SYMTAB, &table) &&
	    !elf_file_symbols(&m->symbols.file, SHT_DYNSYM, &table))
		return NULL;
	for (size_t i = 0; i < table.n; i++) {
		const Elf64_Sym *y = &table.v[i];
		if (ELF64_ST_TYPE(y->st_info) == STT_OBJECT && y->st_shndx != SHN_UNDEF &&
		    address - y->st_value < y->st_size) {
			*offset = address - y->st_value;
			return elf_symbol_name(&table, y);
		}
	}
	return NULL;
}

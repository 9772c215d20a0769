#include "binary/symbols.h"

#include "base/mem.h"

#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

static int by_address(const void *a, const void *b)
{
	const struct symbol *x = a, *y = b;

	return x->at != y->at ? (x->at < y->at ? -1 : 1) : strcmp(x->name, y->name);
}

void symbols_map(struct symbols *s, const char *path)
{
	*s = (struct symbols){0};
	if (mapped_file_open(&s->image, path))
		elf_file_open_memory(&s->file, s->image.data, s->image.size);
}

/* Fills out->v. With `last_before`, only with the functions that begin last at or before that address. */
static void collect(const struct elf_file *file, const uint64_t *last_before, struct symbols *out)
{
	struct elf_symbols table;

	if (!elf_file_symbols(file, SHT_SYMTAB, &table) && !elf_file_symbols(file, SHT_DYNSYM, &table))
		return;
	out->v = xnewn(struct symbol, table.n + 1);
	for (size_t i = 0; i < table.n; i++) {
		const Elf64_Sym *y = &table.v[i];
		const char *name;

		if (last_before && (y->st_value > *last_before || y->st_value < out->v[0].at))
			continue;
		name = elf_symbol_name(&table, y);
		if (!name || !*name || ELF64_ST_TYPE(y->st_info) != STT_FUNC || y->st_shndx == SHN_UNDEF)
			continue;
		if (last_before && y->st_value > out->v[0].at)
			out->n = 0;
		out->v[out->n++] = (struct symbol){y->st_value, y->st_size, name};
	}
	qsort(out->v, out->n, sizeof *out->v, by_address);
}

void symbols_read(struct symbols *s)
{
	if (!s->v)
		collect(&s->file, NULL, s);
}

void symbols_open(struct symbols *s, const char *path)
{
	symbols_map(s, path);
	symbols_read(s);
}

void symbols_close(struct symbols *s)
{
	elf_file_close(&s->file);
	mapped_file_close(&s->image);
	free(s->v);
	*s = (struct symbols){0};
}

uint64_t symbols_address(const struct symbols *s, uint64_t off)
{
	return elf_file_address(&s->file, off);
}

const struct symbol *symbols_find(const struct symbols *s, uint64_t addr)
{
	size_t lo = 0, hi = s->n;

	while (lo < hi) {
		size_t mid = lo + (hi - lo) / 2;
		if (s->v[mid].at <= addr)
			lo = mid + 1;
		else
			hi = mid;
	}
	/* Several names of one place: the first of those that are as long as it takes. */
	for (size_t i = lo; i-- > 0 && s->v[i].at == s->v[lo - 1].at;)
		if (addr - s->v[i].at < s->v[i].size || !s->v[i].size) {
			while (i && s->v[i - 1].at == s->v[i].at && s->v[i - 1].size == s->v[i].size)
				i--;
			return &s->v[i];
		}
	return NULL;
}

struct symbol symbols_look_up(struct symbols *s, uint64_t addr)
{
	enum { SCANS_MAX = 16 }; /* sorting costs more than so many */
	struct symbols nearest = {0};
	const struct symbol *found;
	struct symbol copy;

	if (s->v || ++s->scans > SCANS_MAX)
		symbols_read(s);
	else
		collect(&s->file, &addr, &nearest);
	found = symbols_find(s->v ? s : &nearest, addr);
	copy = found ? *found : (struct symbol){0};
	free(nearest.v);
	return copy;
}

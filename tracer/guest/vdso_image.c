#include "tracer/guest/vdso_image.h"

#include "base/err.h"
#include "tracer/guest/vdso.h"

#include <string.h>

uint64_t vdso_image_slot(void)
{
	const uint64_t magic = VDSO_PAGE_MAGIC;

	for (size_t i = 0; i + sizeof magic <= vdso_image_size(); i++)
		if (!memcmp(vdso_image_start + i, &magic, sizeof magic))
			return i;
	BUG("the vDSO image has no slot for the clock page");
}

/* The image's only segment starts at address 0, so an address is an offset. */
static const struct elf_symbols *symbols(unsigned type, struct elf_symbols *table)
{
	static struct elf_file image; /* stays open */
	static bool is_open;

	is_open = is_open || elf_file_open_memory(&image, vdso_image_start, vdso_image_size());
	if (!table->n && (!is_open || !elf_file_symbols(&image, type, table)))
		BUG("the vDSO image lacks a symbol table");
	return table;
}

const struct elf_symbols *vdso_image_symbols(void)
{
	static struct elf_symbols exported;

	return symbols(SHT_DYNSYM, &exported);
}

static const Elf64_Sym *symbol_named(const struct elf_symbols *table, const char *name)
{
	for (size_t i = 0; i < table->n; i++)
		if (!strcmp(elf_symbol_name(table, &table->v[i]), name))
			return &table->v[i];
	return nullptr;
}

uint64_t vdso_image_symbol(const char *name)
{
	static struct elf_symbols all;
	/* Arm's image is stripped, so it has only the exported symbols. */
	const Elf64_Sym *symbol =
		symbol_named(vdso_image_symbols(), name) ?: symbol_named(symbols(SHT_SYMTAB, &all), name);

	if (!symbol)
		BUG("the vDSO image has no %s", name);
	return symbol->st_value;
}

#include "binary/code/go_table.h"

#include <string.h>

#define MAGIC_1_18 0xfffffff0u
#define MAGIC_1_20 0xfffffff1u

/* Offsets in the header, in a function's record, and in runtime.moduledata. */
enum { HEADER_COUNT = 8, HEADER_TEXT = 24, HEADER_TABLES = 32, HEADER_SIZE = 72 };
enum { RECORD_NAME = 4, RECORD_FILES = 20, RECORD_LINES = 24, RECORD_UNIT = 32, FLAG_1_18 = 37, FLAG_1_20 = 41 };
enum { MODULE_TEXT = 176 };
enum { FLAG_ASSEMBLY = 4 };

/* A little-endian number of `bytes` bytes; 0 outside the table. */
static uint64_t number(const struct go_table *g, uint64_t at, size_t bytes)
{
	uint64_t value = 0;

	if (at <= g->size && bytes <= g->size - at)
		memcpy(&value, g->data + at, bytes);
	return value;
}

static const char *string(const struct go_table *g, uint64_t at)
{
	return at < g->size && memchr(g->data + at, 0, g->size - at) ? (const char *)g->data + at : "";
}

/* Since Go 1.26 the header leaves it to the module's data. */
static uint64_t text_address(const struct go_table *g, const struct elf_file *file)
{
	uint64_t text = number(g, HEADER_TEXT, 8);
	size_t size;
	const char *module = elf_file_section(file, ".go.module", &size);

	if (!text && module && size >= MODULE_TEXT + sizeof text)
		memcpy(&text, module + MODULE_TEXT, sizeof text);
	return text;
}

void go_table_open(struct go_table *g, const struct elf_file *file)
{
	uint64_t *const tables[] = {&g->names, &g->units, &g->files, &g->values, &g->functions};
	uint64_t magic, count;

	*g = (struct go_table){0};
	g->data = (const unsigned char *)elf_file_section(file, ".gopclntab", &g->size);
	if (!g->data)
		g->data = (const unsigned char *)elf_file_section(file, ".data.rel.ro.gopclntab", &g->size);
	magic = g->data && g->size >= HEADER_SIZE ? number(g, 0, 4) : 0;
	if (magic != MAGIC_1_18 && magic != MAGIC_1_20)
		return;
	for (size_t i = 0; i < sizeof tables / sizeof *tables; i++) {
		*tables[i] = number(g, HEADER_TABLES + 8 * i, 8);
		if (*tables[i] > g->size)
			return;
	}
	g->flag_offset = magic == MAGIC_1_18 ? FLAG_1_18 : FLAG_1_20;
	g->text = text_address(g, file);
	count = number(g, HEADER_COUNT, 8);
	if (g->text && count < (g->size - g->functions) / 8)
		g->n = count;
}

uint64_t go_table_address(const struct go_table *g, size_t i)
{
	return g->text + number(g, g->functions + 8 * i, 4);
}

size_t go_table_find(const struct go_table *g, uint64_t address)
{
	size_t lo = 0, hi = g->n;

	if (!g->n || address < go_table_address(g, 0) || address >= go_table_address(g, g->n))
		return g->n;
	while (hi - lo > 1) {
		const size_t mid = lo + (hi - lo) / 2;
		if (go_table_address(g, mid) <= address)
			lo = mid;
		else
			hi = mid;
	}
	return lo;
}

static uint64_t field(const struct go_table *g, size_t i, unsigned offset, size_t bytes)
{
	return number(g, g->functions + number(g, g->functions + 8 * i + 4, 4) + offset, bytes);
}

const char *go_table_name(const struct go_table *g, size_t i)
{
	return string(g, g->names + field(g, i, RECORD_NAME, 4));
}

bool go_table_is_assembly(const struct go_table *g, size_t i)
{
	return field(g, i, g->flag_offset, 1) & FLAG_ASSEMBLY;
}

static uint32_t varint(const struct go_table *g, uint64_t *at)
{
	uint32_t value = 0;

	for (unsigned shift = 0; shift < 32; shift += 7) {
		const uint32_t byte = (uint32_t)number(g, (*at)++, 1);
		value |= (byte & 0x7f) << shift;
		if (!(byte & 0x80))
			break;
	}
	return value;
}

/* A table of pairs: the change of the value, zigzag encoded, and the bytes of code for which it holds. -1: none. */
static int32_t value_at(const struct go_table *g, size_t i, unsigned table, uint64_t address)
{
	const uint64_t offset = field(g, i, table, 4), start = go_table_address(g, i);
	uint64_t at = g->values + offset, pc = start;
	uint32_t value = UINT32_MAX;

	while (offset && at < g->size) {
		const uint32_t change = varint(g, &at);
		if (!change && pc != start)
			break;
		value += change & 1 ? ~(change >> 1) : change >> 1;
		pc += varint(g, &at);
		if (address < pc)
			return (int32_t)value;
	}
	return -1;
}

bool go_table_line(const struct go_table *g, size_t i, uint64_t address, const char **source, int *line)
{
	const int32_t file = value_at(g, i, RECORD_FILES, address);
	const char *path, *slash;

	*line = value_at(g, i, RECORD_LINES, address);
	if (file < 0 || *line <= 0)
		return false;
	path = string(g, g->files + number(g, g->units + 4 * (field(g, i, RECORD_UNIT, 4) + (uint64_t)file), 4));
	slash = strrchr(path, '/');
	*source = slash ? slash + 1 : path;
	return **source != 0;
}

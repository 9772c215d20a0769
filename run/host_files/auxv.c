#include "run/host_files/auxv.h"

#include "base/mem.h"

#include <stdio.h>
#include <string.h>

struct auxv_layout auxv_layout_of(const Elf64_auxv_t *auxv, size_t n)
{
	struct auxv_layout layout = {0};

	for (size_t i = 0; i < n && auxv[i].a_type != AT_NULL && layout.n < AUXV_TYPES_MAX; i++) {
		if (auxv[i].a_type != AT_EXECFD) /* that one depends on the program */
			layout.type[layout.n++] = (uint32_t)auxv[i].a_type;
		if (auxv[i].a_type == AT_RSEQ_FEATURE_SIZE)
			layout.rseq_feature_size = (uint32_t)auxv[i].a_un.a_val;
		if (auxv[i].a_type == AT_RSEQ_ALIGN)
			layout.rseq_align = (uint32_t)auxv[i].a_un.a_val;
	}
	return layout;
}

struct auxv_layout auxv_layout_of_host(void)
{
	Elf64_auxv_t auxv[AUXV_TYPES_MAX];
	FILE *f = fopen("/proc/self/auxv", "re");
	size_t n;

	if (!f)
		return (struct auxv_layout){0};
	n = fread(auxv, sizeof *auxv, ARRAY_LEN(auxv), f);
	fclose(f);
	return auxv_layout_of(auxv, n);
}

bool auxv_layouts_differ(const struct auxv_layout *a, const struct auxv_layout *b)
{
	return a->n && b->n && memcmp(a, b, sizeof *a) != 0;
}

json_t *auxv_layout_json(const struct auxv_layout *layout)
{
	json_t *types = json_array();

	for (uint32_t i = 0; i < layout->n; i++)
		json_array_append_new(types, json_integer(layout->type[i]));
	return json_pack("{s:o, s:I, s:I}", "types", types, "rseq_feature_size", (json_int_t)layout->rseq_feature_size,
			 "rseq_align", (json_int_t)layout->rseq_align);
}

static bool has_type(const struct auxv_layout *layout, uint32_t type)
{
	for (uint32_t i = 0; i < layout->n; i++)
		if (layout->type[i] == type)
			return true;
	return false;
}

static bool is_uint32(json_int_t value)
{
	return value >= 0 && value <= UINT32_MAX;
}

bool auxv_layout_from_json(struct auxv_layout *layout, json_t *j)
{
	/* The dynamic linker or the supervisor depends on these. */
	static const uint32_t required[] = {AT_PHDR, AT_PHENT, AT_PHNUM,  AT_PAGESZ,
					    AT_BASE, AT_ENTRY, AT_RANDOM, AT_SYSINFO_EHDR};
	json_int_t size, align;
	json_t *types;

	*layout = (struct auxv_layout){0};
	if (!j)
		return true;
	if (json_unpack(j, "{s:o, s:I, s:I}", "types", &types, "rseq_feature_size", &size, "rseq_align", &align) < 0 ||
	    json_array_size(types) > AUXV_TYPES_MAX || !is_uint32(size) || !is_uint32(align))
		return false;
	layout->rseq_feature_size = (uint32_t)size;
	layout->rseq_align = (uint32_t)align;
	for (size_t i = 0; i < json_array_size(types); i++) {
		const json_int_t type = json_integer_value(json_array_get(types, i));

		if (type == AT_NULL || type == AT_EXECFD || !is_uint32(type))
			return false;
		layout->type[layout->n++] = (uint32_t)type;
	}
	for (size_t i = 0; i < ARRAY_LEN(required); i++)
		if (!has_type(layout, required[i]))
			return false;
	return true;
}

#include "binary/lines.h"

#include "base/seen_path.h"
#include "binary/libdw.h"

#include <fcntl.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

void lines_open(struct lines *l, const char *path)
{
	*l = (struct lines){.fd = open(seen_path(path), O_RDONLY | O_CLOEXEC | O_NONBLOCK)};
	if (l->fd >= 0)
		l->dwarf = dwarf_begin(l->fd, DWARF_C_READ);
}

void lines_open_separate(struct lines *l, struct Elf *elf, struct Elf *shared)
{
	*l = (struct lines){dwarf_begin_elf(elf, DWARF_C_READ, NULL),
			    shared ? dwarf_begin_elf(shared, DWARF_C_READ, NULL) : NULL, -1};
	if (l->dwarf && l->shared)
		dwarf_setalt(l->dwarf, l->shared);
}

void lines_close(struct lines *l)
{
	if (l->dwarf)
		dwarf_end(l->dwarf);
	if (l->shared)
		dwarf_end(l->shared);
	if (l->fd >= 0)
		close(l->fd);
	*l = (struct lines){.fd = -1};
}

/* The compilation unit of an address. gcc writes an index of them; clang does not. */
static bool unit_of(struct Dwarf *d, uint64_t addr, Dwarf_Die *unit)
{
	Dwarf_CU *cu = NULL;

	if (dwarf_addrdie(d, addr, unit))
		return true;
	while (dwarf_get_units(d, cu, &cu, NULL, NULL, unit, NULL) == 0)
		if (dwarf_haspc(unit, addr) == 1)
			return true;
	return false;
}

static bool line_at(const struct lines *l, uint64_t addr, Dwarf_Die *unit, struct source_location *out)
{
	Dwarf_Line *at = l->dwarf && unit_of(l->dwarf, addr, unit) ? dwarf_getsrc_die(unit, addr) : NULL;

	*out = (struct source_location){0};
	if (!at || dwarf_lineno(at, &out->line))
		return false;
	out->path =
		out->line ? dwarf_linesrc(at, NULL, NULL) : NULL; /* line 0 marks code that belongs to several lines */
	return true;
}

const char *lines_directory(const struct lines *l, uint64_t addr)
{
	Dwarf_Die unit;

	return l->dwarf && unit_of(l->dwarf, addr, &unit) ? die_text(&unit, DW_AT_comp_dir) : NULL;
}

bool lines_find(const struct lines *l, uint64_t addr, const char **file, int *line)
{
	struct source_location at;
	const char *slash;
	Dwarf_Die unit;

	if (!line_at(l, addr, &unit, &at) || !at.path)
		return false;
	slash = strrchr(at.path, '/');
	*file = slash ? slash + 1 : at.path;
	*line = at.line;
	return true;
}

/* A function without the address is searched too, as it may define a lambda or a local class. */
static bool may_define_functions(int tag)
{
	return tag == DW_TAG_namespace || tag == DW_TAG_structure_type || tag == DW_TAG_class_type ||
	       tag == DW_TAG_union_type || tag == DW_TAG_enumeration_type || tag == DW_TAG_subprogram ||
	       tag == DW_TAG_lexical_block;
}

/* NOLINTNEXTLINE(misc-no-recursion) */
static bool find_scopes(struct scopes *s, Dwarf_Die *parent, unsigned depth)
{
	Dwarf_Die die;

	if (depth == NESTING_MAX || dwarf_child(parent, &die))
		return false;
	do {
		const int tag = dwarf_tag(&die);

		if ((tag == DW_TAG_subprogram || tag == DW_TAG_inlined_subroutine) && dwarf_haspc(&die, s->addr) == 1) {
			s->v[s->n++] = die;
			find_scopes(s, &die, depth + 1);
			return true;
		}
		if (may_define_functions(tag) && find_scopes(s, &die, depth + 1))
			return true;
	} while (!dwarf_siblingof(&die, &die));
	return false;
}

bool lines_scopes(const struct lines *l, uint64_t addr, struct scopes *out)
{
	Dwarf_Die unit;

	out->addr = addr;
	out->n = 0;
	return l->dwarf && unit_of(l->dwarf, addr, &unit) && find_scopes(out, &unit, 0);
}

const char *die_text(Dwarf_Die *die, unsigned attribute)
{
	Dwarf_Attribute a;

	return dwarf_attr_integrate(die, attribute, &a) ? dwarf_formstring(&a) : NULL;
}

/* The innermost named scope around the declaration of an inlined function. */
static const char *scope_of(Dwarf_Die *call)
{
	Dwarf_Die declaration, *scopes = NULL;
	const char *name = NULL;
	Dwarf_Attribute a;
	int n;

	if ((!dwarf_attr_integrate(call, DW_AT_specification, &a) &&
	     !dwarf_attr_integrate(call, DW_AT_abstract_origin, &a)) ||
	    !dwarf_formref_die(&a, &declaration))
		return NULL;
	n = dwarf_getscopes_die(&declaration, &scopes);
	for (int i = 1; i < n - 1 && !name; i++) /* the last is the compilation unit */
		name = die_text(&scopes[i], DW_AT_name);
	free(scopes);
	return name;
}

/* gcc records no symbol for an inlined function with internal linkage. */
static void name_function(Dwarf_Die *die, struct source_location *out)
{
	out->function = die_text(die, DW_AT_linkage_name);
	if (out->function)
		return;
	out->function = die_text(die, DW_AT_name);
	out->scope = out->function && dwarf_tag(die) == DW_TAG_inlined_subroutine ? scope_of(die) : NULL;
}

static struct source_location call_site(Dwarf_Die *unit, Dwarf_Die *call)
{
	Dwarf_Word file, line;
	Dwarf_Files *files;
	Dwarf_Attribute a;

	if (!dwarf_attr_integrate(call, DW_AT_call_file, &a) || dwarf_formudata(&a, &file) ||
	    !dwarf_attr_integrate(call, DW_AT_call_line, &a) || dwarf_formudata(&a, &line) || !line ||
	    dwarf_getsrcfiles(unit, &files, NULL))
		return (struct source_location){0};
	return (struct source_location){.path = dwarf_filesrc(files, file, NULL, NULL), .line = (int)line};
}

size_t lines_inlined(const struct lines *l, uint64_t addr, struct source_location *out, size_t max)
{
	struct scopes s = {.addr = addr};
	struct source_location at;
	Dwarf_Die unit;
	size_t n = 0;

	if (!max || !line_at(l, addr, &unit, &at))
		return 0;
	if (!find_scopes(&s, &unit, 0))
		out[n++] = at;
	while (s.n--) {
		name_function(&s.v[s.n], &at);
		if (n + 1 < max || !s.n) /* the outermost function always has room */
			out[n++] = at;
		at = call_site(&unit, &s.v[s.n]);
	}
	return n;
}

/*
 * Sets the file and line at which the function is defined. Returns false if they are unknown. dwarf_decl_file() of
 * elfutils 0.188 would reject the file 0 of DWARF 5, which clang uses.
 */
static bool read_definition(Dwarf_Die *function, struct line_row *row)
{
	Dwarf_Files *files;
	Dwarf_Attribute a;
	Dwarf_Half version;
	Dwarf_Word file;
	Dwarf_Die unit; /* after link-time optimisation, it is another than that of the code */

	if (dwarf_hasattr(function, DW_AT_declaration) || dwarf_decl_line(function, &row->at.line) ||
	    !dwarf_attr_integrate(function, DW_AT_decl_file, &a) || dwarf_formudata(&a, &file) ||
	    !dwarf_cu_die(a.cu, &unit, &version, NULL, NULL, NULL, NULL, NULL) || (!file && version < 5) ||
	    dwarf_getsrcfiles(&unit, &files, NULL))
		return false;
	row->at.path = dwarf_filesrc(files, file, NULL, NULL);
	row->directory = die_text(&unit, DW_AT_comp_dir) ?: row->directory;
	return row->at.path != NULL;
}

/* Returns whether the function is a closure or an async block of Rust, whose lines belong to the function around it. */
static bool is_closure(Dwarf_Die *function)
{
	return *(die_text(function, DW_AT_name) ?: "") == '{';
}

/* NOLINTNEXTLINE(misc-no-recursion) */
static void each_definition(Dwarf_Die *parent, unsigned depth, const char *directory, line_row_fn *fn, void *ctx)
{
	Dwarf_Die die;

	if (depth == NESTING_MAX || dwarf_child(parent, &die))
		return;
	do {
		const int tag = dwarf_tag(&die);
		struct line_row row = {.directory = directory};

		if (tag != DW_TAG_subprogram && may_define_functions(tag)) {
			each_definition(&die, depth + 1, directory, fn, ctx);
		} else if (tag == DW_TAG_subprogram && !is_closure(&die) && read_definition(&die, &row)) {
			/* An inlined call can run without leaving any code, so nothing proves that it never ran. */
			if (!dwarf_hasattr_integrate(&die, DW_AT_inline))
				row.defined = die_text(&die, DW_AT_linkage_name) ?: die_text(&die, DW_AT_name);
			fn(ctx, &row);
		}
	} while (!dwarf_siblingof(&die, &die));
}

static bool read_statement(Dwarf_Line *line, struct line_row *row)
{
	bool begins = false, ends = true;
	Dwarf_Addr address = 0;

	if (dwarf_linebeginstatement(line, &begins) || dwarf_lineendsequence(line, &ends) || !begins || ends ||
	    dwarf_lineaddr(line, &address) || dwarf_lineno(line, &row->at.line))
		return false;
	row->address = address; /* the linker gives 0 to code that it has dropped */
	row->at.path = dwarf_linesrc(line, NULL, NULL);
	return address && row->at.line > 0 && row->at.path;
}

/* Returns whether a function of the unit describes all its calls, which clang records only when it optimises. */
/* NOLINTNEXTLINE(misc-no-recursion) */
static bool describes_calls(Dwarf_Die *parent, unsigned depth)
{
	Dwarf_Die die;

	if (depth == NESTING_MAX || dwarf_child(parent, &die))
		return false;
	do {
		if (dwarf_hasattr(&die, DW_AT_call_all_calls) || dwarf_hasattr(&die, DW_AT_GNU_all_call_sites) ||
		    (dwarf_tag(&die) == DW_TAG_namespace && describes_calls(&die, depth + 1)))
			return true;
	} while (!dwarf_siblingof(&die, &die));
	return false;
}

/* Returns whether gcc or clang has compiled the unit without optimisation. gcc lists its options as the producer. */
static bool is_unoptimised(Dwarf_Die *unit)
{
	const char *producer = die_text(unit, DW_AT_producer) ?: "", *level = " -O0";

	if (strstr(producer, "clang version"))
		return !describes_calls(unit, 0);
	for (const char *option = producer; (option = strstr(option, " -O")); option++)
		level = option;
	return !strncmp(producer, "GNU ", strlen("GNU ")) && strstr(producer, " -") && level[strlen(" -O")] == '0';
}

void lines_each(const struct lines *l, line_row_fn *fn, void *ctx)
{
	Dwarf_CU *cu = NULL;
	Dwarf_Die unit, split;
	uint8_t type;

	while (l->dwarf && dwarf_get_units(l->dwarf, cu, &cu, NULL, &type, &unit, &split) == 0) {
		/* With -gsplit-dwarf, the definitions are in a file of their own. */
		Dwarf_Die *whole = type == DW_UT_skeleton && split.addr ? &split : &unit;
		struct line_row row = {.directory = die_text(&unit, DW_AT_comp_dir)};
		bool of_interest = false;
		Dwarf_Lines *table;
		size_t n;

		if (dwarf_getsrclines(&unit, &table, &n))
			continue;
		row.is_unoptimised = is_unoptimised(whole);
		for (size_t i = 0; i < n; i++)
			of_interest |= read_statement(dwarf_onesrcline(table, i), &row) && fn(ctx, &row);
		if (of_interest)
			each_definition(whole, 0, row.directory, fn, ctx);
	}
}

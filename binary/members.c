#include "binary/members.h"

#include "binary/code/code_role.h"
#include "binary/libdw.h"

#include <string.h>

enum { MEMBER_DEPTH_MAX = 8 };

struct search {
	uint64_t pc, address;
	const struct frame_values *frame;
	uint64_t frame_base; /* 0: unknown */
	/* The best object so far. */
	Dwarf_Die type;
	const char *type_name;
	uint64_t start, size;
};

/* ---- values ---- */

/* NULL unless the location is a single operation. Compilers describe most pointers so. */
static const Dwarf_Op *simple_location(Dwarf_Die *die, unsigned attribute, uint64_t pc)
{
	Dwarf_Attribute a;
	Dwarf_Op *ops;
	size_t n;

	return dwarf_attr_integrate(die, attribute, &a) && dwarf_getlocation_addr(&a, pc, &ops, &n, 1) == 1 && n == 1
		       ? ops
		       : NULL;
}

static uint64_t stack_word(const struct frame_values *f, uint64_t at)
{
	uint64_t value = 0;

	if (f->stack_size >= sizeof value && at - f->stack_at <= f->stack_size - sizeof value)
		memcpy(&value, f->stack + (at - f->stack_at), sizeof value);
	return value;
}

/* 0 if it is not known. */
static uint64_t value_of(const struct search *s, const Dwarf_Op *op)
{
	if (!op)
		return 0;
	if (op->atom >= DW_OP_reg0 && op->atom < DW_OP_reg0 + FRAME_REGISTERS)
		return s->frame->reg[op->atom - DW_OP_reg0];
	if (op->atom >= DW_OP_breg0 && op->atom < DW_OP_breg0 + FRAME_REGISTERS)
		return stack_word(s->frame, s->frame->reg[op->atom - DW_OP_breg0] + op->number);
	if (op->atom == DW_OP_call_frame_cfa)
		return stack_word(s->frame, s->frame->cfa);
	return op->atom == DW_OP_fbreg ? stack_word(s->frame, s->frame_base + op->number) : 0;
}

/* ---- types ---- */

/* The entry's type without typedefs and qualifiers. *name is that of the result, else that of its typedef. */
static bool type_of(Dwarf_Die *die, Dwarf_Die *out, const char **name)
{
	Dwarf_Attribute a;
	Dwarf_Die written;

	if (!dwarf_attr_integrate(die, DW_AT_type, &a) || !dwarf_formref_die(&a, &written) ||
	    dwarf_peel_type(&written, out))
		return false;
	*name = die_text(out, DW_AT_name) ? die_text(out, DW_AT_name) : die_text(&written, DW_AT_name);
	return true;
}

/* Go and Rust record no source file for a type. Most of Rust's library types are generic. */
static bool is_own_record(Dwarf_Die *type, const char *name)
{
	const char *source = dwarf_decl_file(type);

	if (dwarf_tag(type) != DW_TAG_structure_type && dwarf_tag(type) != DW_TAG_class_type)
		return false;
	if (source)
		return code_own_in_native(NULL, source);
	return name &&
	       (strchr(name, '.') ? code_own_in_go(name, NULL) : !strpbrk(name, "<{") && !strstr(name, "Atomic"));
}

static void consider(struct search *s, Dwarf_Die *variable)
{
	const uint64_t start = value_of(s, simple_location(variable, DW_AT_location, s->pc));
	Dwarf_Die pointer, type;
	const char *name;
	Dwarf_Word size;

	if (!start || !type_of(variable, &pointer, &name) ||
	    (dwarf_tag(&pointer) != DW_TAG_pointer_type && dwarf_tag(&pointer) != DW_TAG_reference_type) ||
	    !type_of(&pointer, &type, &name) || !name || !is_own_record(&type, name) ||
	    dwarf_aggregate_size(&type, &size) || s->address - start >= size || size <= s->size)
		return;
	s->type = type;
	s->type_name = name;
	s->start = start;
	s->size = size;
}

/* NOLINTNEXTLINE(misc-no-recursion) */
static void consider_variables(struct search *s, Dwarf_Die *scope, unsigned depth)
{
	Dwarf_Die die;

	if (depth == NESTING_MAX || dwarf_child(scope, &die))
		return;
	do {
		if (dwarf_tag(&die) == DW_TAG_formal_parameter || dwarf_tag(&die) == DW_TAG_variable)
			consider(s, &die);
		else if (dwarf_tag(&die) == DW_TAG_lexical_block && dwarf_haspc(&die, s->pc) == 1)
			consider_variables(s, &die, depth + 1);
	} while (!dwarf_siblingof(&die, &die));
}

/* Finds the member or base class of *type that holds *offset, and replaces both by those within it. */
static bool enter_member(Dwarf_Die *type, uint64_t *offset, const char **member, const char **type_name)
{
	Dwarf_Word start, size;
	Dwarf_Die die, inner;
	Dwarf_Attribute a;

	if (dwarf_child(type, &die))
		return false;
	do {
		if ((dwarf_tag(&die) != DW_TAG_member && dwarf_tag(&die) != DW_TAG_inheritance) ||
		    !dwarf_attr_integrate(&die, DW_AT_data_member_location, &a) || dwarf_formudata(&a, &start) ||
		    !type_of(&die, &inner, type_name) || dwarf_aggregate_size(&inner, &size) || *offset - start >= size)
			continue;
		*member = die_text(&die, DW_AT_name);
		*type = inner;
		*offset -= start;
		return true;
	} while (!dwarf_siblingof(&die, &die));
	return false;
}

static void add_path(struct search *s, struct buf *out)
{
	const char *name = s->type_name, *slash = memrchr(name, '/', strcspn(name, "<[")), *member;
	uint64_t offset = s->address - s->start;

	name = slash ? slash + 1 : name;
	buf_addf(out, "%.*s", (int)strcspn(name, "<["), name);
	for (unsigned depth = 0; depth < MEMBER_DEPTH_MAX && enter_member(&s->type, &offset, &member, &name); depth++) {
		if (member)
			buf_addf(out, ".%s", member);
		if (!is_own_record(&s->type, name))
			break;
	}
}

bool member_name(const struct lines *l, uint64_t pc, const struct frame_values *f, uint64_t address, struct buf *out)
{
	struct search s = {.pc = pc, .address = address, .frame = f};
	struct scopes scopes;
	const Dwarf_Op *base;

	if (!lines_scopes(l, pc, &scopes))
		return false;
	base = simple_location(&scopes.v[0], DW_AT_frame_base, pc);
	s.frame_base = base && base->atom == DW_OP_call_frame_cfa ? f->cfa : value_of(&s, base);
	for (size_t i = 0; i < scopes.n; i++)
		consider_variables(&s, &scopes.v[i], 0);
	if (s.size)
		add_path(&s, out);
	return s.size != 0;
}

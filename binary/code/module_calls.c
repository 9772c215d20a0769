#include "binary/code/module_calls.h"

#include "base/array.h"
#include "base/mix.h"
#include "binary/code/code_role.h"
#include "binary/code/file_calls.h"
#include "binary/code/package.h"

#include <string.h>

struct search {
	struct code_map *m;
	struct map callees;      /* the address of a library's function that changes files -> its symbol */
	struct map module_paths; /* the hashes of the source files that are known to belong to a module */
	struct module_call *v;
	size_t n;
};

static void find_callees(struct search *s)
{
	const struct go_table *go = &s->m->go;

	for (size_t i = 0; i < go->n; i++) {
		const char *name = go_table_name(go, i);

		if ((!strncmp(name, "os.", strlen("os.")) || !strncmp(name, "syscall.", strlen("syscall."))) &&
		    file_calls_changes_files(name))
			map_put(&s->callees, go_table_address(go, i), (void *)(uintptr_t)name);
	}
}

/* Returns whether the function has bytes that look like a call of a callee. That is far cheaper than decoding it. */
static bool may_call(const struct search *s, const struct code_function *f)
{
	enum { CALL = 0xe8, LENGTH = 5 };
	int32_t distance;

	for (uint64_t i = 0; i + LENGTH <= f->size; i++) {
		if (f->bytes[i] != CALL)
			continue;
		memcpy(&distance, f->bytes + i + 1, sizeof distance);
		if (map_get(&s->callees, f->address + i + LENGTH + (uint64_t)(int64_t)distance))
			return true;
	}
	return false;
}

/* Records the call under its innermost frame that is not of the standard library, if it has one. */
static void add_call(struct search *s, uint64_t address, uint64_t offset, const char *callee)
{
	const struct inlined_calls *frames = code_map_inlined(s->m, address);

	for (const struct source_location *at = frames->v; at < frames->v + frames->n; at++) {
		if (!at->function || !at->path || at->line <= 0 || !code_own_frame(s->m, true, at->function, at->path))
			continue;
		if (package_in_go(s->m, at->function, at->path))
			map_put(&s->module_paths, mix_text(0, at->path), s);
		ARRAY_APPEND(s->v, s->n, (struct module_call){at->path, callee, (uint32_t)at->line, (uint32_t)offset});
		return;
	}
}

static void search_function(struct search *s, const struct code_function *f)
{
	const uint64_t offset = (uint64_t)(f->bytes - s->m->unwind.data);
	struct code_body body = {};

	if (offset + f->size > UINT32_MAX || !may_call(s, f))
		return;
	code_scan(s->m, f, &body);
	for (const struct code_insn *i = body.v; i < body.v + body.n; i++) {
		const char *callee = i->kind == CODE_CALL && i->target ? map_get(&s->callees, i->target) : nullptr;

		if (callee && !file_calls_is_go_open(s->m, i->address))
			add_call(s, i->address, offset + i->address - f->address, callee);
	}
	code_body_clear(&body);
}

struct module_call *module_calls_find(struct code_map *m, size_t *n)
{
	struct search s = {.m = m};
	struct code_function f;

	find_callees(&s);
	for (size_t i = 0; i < m->go.n; i++)
		if (code_map_find(m, go_table_address(&m->go, i), &f))
			search_function(&s, &f);
	/* The file decides, because Go may name a module's closure after a function of the program that inlines it. */
	*n = 0;
	for (size_t i = 0; i < s.n; i++)
		if (map_get(&s.module_paths, mix_text(0, s.v[i].path)))
			s.v[(*n)++] = s.v[i];
	map_clear(&s.callees);
	map_clear(&s.module_paths);
	return s.v;
}

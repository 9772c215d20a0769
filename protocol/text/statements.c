#include "protocol/text/statements.h"

#include "base/array.h"
#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

enum { OPEN_MAX = 1024, NAMED_MAX = 16384 };

struct statement *statements_prepare(struct statements *all, uint64_t name)
{
	struct statement *statement = map_get(&all->named, name);

	if (!statement && all->named.len == NAMED_MAX)
		statement = &all->surplus;
	if (!statement)
		map_put(&all->named, name, statement = xnew(struct statement));
	/* The server refuses a name that is in use, and keeps the old statement. The empty name has the hash 0. */
	*statement = (struct statement){statement->version + 1, .is_secret = name && statement->is_secret};
	return statement;
}

struct statement_use statements_named(const struct statements *all, uint64_t name)
{
	struct statement *of = map_get(&all->named, name);

	return (struct statement_use){.of = of, .version = of ? of->version : 0};
}

struct statement_use statements_of_portal(const struct statements *all, uint64_t name)
{
	return name == all->portal ? all->bound : (struct statement_use){0};
}

void statements_request(struct statements *all, enum use_kind kind, struct statement_use use)
{
	use.kind = kind;
	all->is_lost |= all->nopen == OPEN_MAX;
	if (!all->is_lost)
		ARRAY_APPEND(all->open, all->nopen, use);
}

struct statement_use statements_answered(const struct statements *all, enum use_kind kind)
{
	const struct statement_use *use = all->open;

	if (all->is_lost || !all->nopen || use->kind != kind || !use->of || use->of->version != use->version)
		return (struct statement_use){0};
	return *use;
}

void statements_end_reply(struct statements *all, enum use_kind kind)
{
	size_t at = 0;

	while (kind == USE_SYNC && at < all->nopen && all->open[at].kind != kind)
		at++;
	if (at == all->nopen || all->open[at].kind != kind)
		return;
	all->nopen -= at + 1;
	memmove(all->open, all->open + at + 1, all->nopen * sizeof *all->open);
}

void statements_clear(struct statements *all)
{
	map_each(&all->named, i)
		free(all->named.vals[i]);
	map_clear(&all->named);
	free(all->open);
}

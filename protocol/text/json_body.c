#include "protocol/text/json_body.h"

#include "base/mem.h"
#include "protocol/text/span.h"

#include <fnmatch.h>
#include <stdio.h>

static void skip_blanks(struct span *s)
{
	while (take_text(s, " ") || take_text(s, "\\n") || take_text(s, "\\r") || take_text(s, "\\t"))
		;
}

/* Advances into the next string that is the value of this member. */
static bool find_member(struct span *s, const char *quoted_name)
{
	while (skip_past(s, quoted_name)) {
		skip_blanks(s);
		if (!take_text(s, ":"))
			continue;
		skip_blanks(s);
		if (take_text(s, "\""))
			return true;
	}
	return false;
}

/* Adds an operation whose text has these two names, in this order. */
static void add_named(struct decoder *d, enum operation_kind kind, const char *type, const char *name, bool changes)
{
	struct request_operation op = {kind, changes, .key = mix_text(mix_text(0, type), name)};

	snprintf(op.regex, sizeof op.regex, "%.16s.*%s", type, name);
	snprintf(op.name, sizeof op.name, "%.12s %.50s", type, name);
	decoder_operation(d, &op);
}

/* Whether a later word of a name in camelCase or snake_case is this one. */
static bool has_word(const char *name, const char *word)
{
	for (const char *at = name; *at && (at = strcasestr(at + 1, word));)
		if ((at[-1] == '_' || isupper((unsigned char)*at)) && !islower((unsigned char)at[strlen(word)]))
			return true;
	return false;
}

/* The verb follows the namespace, as in "jobs.list" and "eth_getBalance". "getOrCreate" only begins like a read. */
static bool method_writes(const char *name)
{
	const char *dot = strrchr(name, '.'), *verb = dot ? dot + 1 : name;

	if (has_word(verb, "or") || has_word(verb, "and"))
		return true;
	return fnmatch("@(get|list|+([a-z0-9])_get)*", verb, FNM_EXTMATCH | FNM_CASEFOLD) != 0 &&
	       fnmatch("+([a-z0-9])_list[[:upper:]]*", verb, FNM_EXTMATCH) != 0;
}

/* An operation without a name goes by its first field. */
static void read_graphql(struct decoder *d, struct span s)
{
	char type[NAME_SIZE], name[NAME_SIZE];

	skip_blanks(&s);
	take_name(&s, type);
	if (*type ? !is_among(type, " query mutation subscription ") : s.at == s.end || *s.at != '{')
		return;
	skip_blanks(&s);
	take_name(&s, name);
	if (!skip_past(&s, "{"))
		return;
	skip_blanks(&s);
	if (!*name)
		take_name(&s, name);
	if (*name)
		add_named(d, OPERATION_GRAPHQL, *type ? type : "query", name, !strcmp(type, "mutation"));
}

static void read_method(struct decoder *d, struct span s)
{
	const struct span method = take_until(&s, "\"");
	char name[NAME_SIZE] = "";

	for (size_t i = 0; i < MIN((size_t)(method.end - method.at), sizeof name - 1); i++) {
		if (!isgraph((unsigned char)method.at[i]))
			break;
		name[i] = is_in_name(method.at[i]) ? method.at[i] : '.';
	}
	add_named(d, OPERATION_JSON_RPC, "method", name, method_writes(name));
}

static void read_json(struct decoder *d, struct span all)
{
	struct span s = all;
	const bool is_rpc = find_member(&s, "\"jsonrpc\"");

	for (s = all; find_member(&s, is_rpc ? "\"method\"" : "\"query\"");)
		(is_rpc ? read_method : read_graphql)(d, s);
}

/* A member "error" may also be null or empty. */
static bool has_error(struct span s)
{
	if (!take_text(&s, "{"))
		return false;
	while (skip_past(&s, "\"error")) {
		const bool is_list = take_text(&s, "s");

		if (!take_text(&s, "\":"))
			continue;
		skip_blanks(&s);
		if (is_list ? take_text(&s, "[{")
			    : (take_text(&s, "{") && !take_text(&s, "}")) ||
				      (take_text(&s, "\"") && !take_text(&s, "\"")))
			return true;
	}
	return false;
}

void json_body_describe(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	const struct span all = {p, p + MIN(n, (size_t)TOKEN_MAX)};

	if (s == d->side)
		read_json(d, all);
	else if (has_error(all))
		s->record.status = REPLY_CLIENT_ERROR;
}

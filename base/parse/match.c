#include "base/parse/match.h"

#include "base/err.h"
#include "base/mem.h"

#include <regex.h>
#include <stdint.h>
#include <stdio.h>

/* Each pattern is compiled once. They are constants, so their addresses identify them. */
static const regex_t *compiled(const char *pattern)
{
	static struct {
		const char *pattern;
		regex_t regex;
	} cache[512];
	size_t i = 0;

	while (cache[i].pattern && cache[i].pattern != pattern)
		ENSURE(++i < ARRAY_LEN(cache));
	if (!cache[i].pattern && regcomp(&cache[i].regex, pattern, REG_EXTENDED))
		BUG("invalid regular expression %s", pattern);
	cache[i].pattern = pattern;
	return &cache[i].regex;
}

bool text_matches(const char *text, const char *pattern, struct captures *c)
{
	regmatch_t m[CAPTURES];

	if (regexec(compiled(pattern), text, 0, NULL, 0)) /* much faster than with groups */
		return false;
	if (!c || regexec(compiled(pattern), text, CAPTURES, m, 0))
		return true;
	for (size_t i = 0; i < CAPTURES; i++)
		snprintf(c->group[i], sizeof c->group[i], "%.*s", (int)(m[i].rm_eo - m[i].rm_so),
			 text + MAX(m[i].rm_so, 0));
	return true;
}

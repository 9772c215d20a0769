/* The beginnings of strings. */
#ifndef BASE_PARSE_PREFIX_H
#define BASE_PARSE_PREFIX_H

#include <string.h>

/* What follows the prefix; NULL if the text does not begin with it. */
static inline const char *text_after(const char *text, const char *prefix)
{
	const size_t n = strlen(prefix);

	return strncmp(text, prefix, n) != 0 ? NULL : text + n;
}

#endif

#include "report/render/locations.h"

#include "report/render/markup.h"

#include <ctype.h>
#include <string.h>

size_t location_length(const char *word)
{
	const size_t name = strcspn(word, " \n:(),\"");
	const char *dot = memrchr(word, '.', name);
	size_t n;

	if (!dot || !isalpha((unsigned char)dot[1]) || word[name] != ':' || !isdigit((unsigned char)word[name + 1]))
		return 0;
	n = name + 1 + strspn(word + name + 1, "0123456789");
	n += strspn(word + n, ":0123456789");
	n -= word[n - 1] == ':';
	/* A tag within a word could hide a secret from `pack -mask`. */
	return strchr(" ", word[n + strspn(word + n, "):,;")]) ? n : 0;
}

void page_add_marking_locations(struct buf *b, const char *text)
{
	const char *from = text;

	for (const char *c = text; *c; c++) {
		const size_t n = c == text || strchr(" (", c[-1]) ? location_length(c) : 0;

		if (!n)
			continue;
		markup_add(b, from, (size_t)(c - from));
		buf_adds(b, "<mark>");
		markup_add(b, c, n);
		buf_adds(b, "</mark>");
		from = c + n;
	}
	markup_adds(b, from);
}

#include "store/rundir/pages.h"

#include <string.h>

bool sources_remove(struct buf *page)
{
	const size_t before = page->len;

	for (char *from = page->data, *end = from + page->len;
	     from && (from = memmem(from, (size_t)(end - from), SOURCES_BEGIN, strlen(SOURCES_BEGIN)));) {
		char *to = memmem(from, (size_t)(end - from), SOURCES_END, strlen(SOURCES_END));

		to = to ? to + strlen(SOURCES_END) : end;
		memmove(from, to, (size_t)(end - to));
		end -= to - from;
		*end = 0;
		page->len = (size_t)(end - page->data);
	}
	return page->len != before;
}

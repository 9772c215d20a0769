#include "store/rundir/relative_path.h"

#include "base/buf.h"
#include "base/mem.h"

#include <stdlib.h>
#include <string.h>

char *relative_path(const char *from, const char *to)
{
	char *a = xasprintf("%s/", strcmp(from, "/") ? from : ""), *b = xasprintf("%s/", strcmp(to, "/") ? to : "");
	struct buf way = {0};
	size_t common = 0;

	for (size_t i = 0; a[i] && a[i] == b[i]; i++)
		if (a[i] == '/')
			common = i + 1;
	for (const char *at = a + common; *at; at++)
		if (*at == '/')
			buf_adds(&way, "../");
	buf_adds(&way, b + common);
	if (way.len)
		way.data[way.len - 1] = 0;
	else
		buf_adds(&way, ".");
	free(a);
	free(b);
	return way.data;
}

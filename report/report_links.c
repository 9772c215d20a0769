#include "report/report_links.h"

#include "base/mem.h"
#include "run/result/link_counts.h"

#include <jansson.h>
#include <string.h>

enum { LINES_MAX = 10 };

static void add_link(struct buf *out, const json_t *j)
{
	const char *comma = "";

	buf_addf(out, "link %s > %s: of %" JSON_INTEGER_FORMAT " packets ", json_string_value(json_object_get(j, "from")),
		json_string_value(json_object_get(j, "to")), json_integer_value(json_object_get(j, "packets")));
	for (size_t i = 0; i < ARRAY_LEN(counts); i++) {
		json_int_t v = json_integer_value(json_object_get(j, counts[i].name));
		if (!v)
			continue;
		buf_addf(out, "%s%" JSON_INTEGER_FORMAT " %s", comma, v, counts[i].said);
		comma = ", ";
	}
	buf_addc(out, '\n');
}

void report_links(const struct buf *links, struct buf *out)
{
	unsigned lines = 0, more = 0;

	for (const char *s = links->data, *nl; links->len && s && (nl = memchr(s, '\n', (size_t)(links->data + links->len - s)));
	     s = nl + 1) {
		json_t *j = lines < LINES_MAX ? json_loadb(s, (size_t)(nl - s), 0, NULL) : NULL;
		if (j)
			add_link(out, j);
		more += !j;
		lines++;
		json_decref(j);
	}
	if (more)
		buf_addf(out, "  … and %u links more: \"links\" with -json\n", more);
}

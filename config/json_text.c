#include "config/json_text.h"

#include "base/buf.h"

#include <inttypes.h>
#include <stdio.h>

json_t *json_bytes(const char *s, size_t n)
{
	json_t *j = json_stringn(s ? s : "", n);
	struct buf b = {0};

	if (j)
		return j;
	/* jansson refuses text that is no UTF-8: keep what is ASCII. */
	for (size_t i = 0; i < n; i++) {
		if ((unsigned char)s[i] < 0x80)
			buf_addc(&b, s[i]);
		else
			buf_adds(&b, "\xef\xbf\xbd");
	}
	j = json_stringn(b.data, b.len);
	buf_clear(&b);
	return j;
}

json_t *json_hash(uint64_t h)
{
	char text[32];

	snprintf(text, sizeof text, "%016" PRIx64, h);
	return json_string(text);
}

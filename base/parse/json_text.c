#include "base/parse/json_text.h"

#include "base/buf.h"
#include "base/mem.h"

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

json_t *json_exact(const char *s)
{
	json_t *j = json_string(s);
	struct buf hex = {0};

	if (j)
		return j;
	for (; *s; s++)
		buf_addf(&hex, "%02x", (unsigned char)*s);
	j = json_pack("{s:s}", "hex", hex.data);
	buf_clear(&hex);
	return j;
}

char *json_exact_text(const json_t *j)
{
	const char *text = json_string_value(j), *hex = json_string_value(json_object_get(j, "hex"));
	struct buf b = {0};
	unsigned byte;

	if (text)
		return xstrdup(text);
	for (; hex && sscanf(hex, "%2x", &byte) == 1 && hex[1]; hex += 2)
		buf_addc(&b, (char)byte);
	if (hex && !*hex && b.len)
		return b.data;
	buf_clear(&b);
	return NULL;
}

json_t *json_hash(uint64_t h)
{
	char text[32];

	snprintf(text, sizeof text, "%016" PRIx64, h);
	return json_string(text);
}

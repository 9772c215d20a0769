#include "report/render/markup.h"

#include "base/parse/json_text.h"

#include <jansson.h>
#include <string.h>

void markup_add(struct buf *out, const char *s, size_t n)
{
	json_t *text = json_bytes(s, n);
	const char *p = json_string_value(text);

	for (size_t i = 0; i < json_string_length(text); i++) {
		unsigned char c = (unsigned char)p[i];
		if (c == '<')
			buf_adds(out, "&lt;");
		else if (c == '>')
			buf_adds(out, "&gt;");
		else if (c == '&')
			buf_adds(out, "&amp;");
		else if (c == '"')
			buf_adds(out, "&quot;");
		else if (c == '\n')
			buf_adds(out, "&#10;");
		else if (c < 0x20 && c != '\t')
			buf_adds(out, "\xef\xbf\xbd");
		else if (c >= 0xbe && i >= 2 && !memcmp(p + i - 2, "\xef\xbf", 2))
			buf_addc(out, '\xbd'); /* XML has neither U+FFFE nor U+FFFF */
		else
			buf_addc(out, (char)c);
	}
	json_decref(text);
}

void markup_adds(struct buf *out, const char *s)
{
	markup_add(out, s, strlen(s));
}

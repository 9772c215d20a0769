#include "base/parse/utf8.h"

size_t utf8_decode(const void *text, size_t n, uint32_t *code)
{
	static const uint32_t least[] = {0, 0, 0x80, 0x800, 0x10000};
	const unsigned char *s = text;
	const size_t len = 1 + (*s >= 0x80) + (*s >= 0xe0) + (*s >= 0xf0);
	uint32_t c = len == 1 ? *s : *s & 0x7fU >> len;

	if ((len > 1 && *s < 0xc0) || *s > 0xf4 || len > n)
		return 0;
	for (size_t i = 1; i < len; i++) {
		if ((s[i] & 0xc0) != 0x80)
			return 0;
		c = c << 6 | (s[i] & 0x3f);
	}
	if (c < least[len] || c > 0x10ffff || (c >= 0xd800 && c <= 0xdfff))
		return 0;
	if (code)
		*code = c;
	return len;
}

void utf8_add(struct buf *out, uint32_t code)
{
	static const unsigned char lead[] = {0, 0xc0, 0xe0, 0xf0};
	int tail = (code >= 0x80) + (code >= 0x800) + (code >= 0x10000);

	code &= 0x1fffff;
	buf_addc(out, (char)(lead[tail] | code >> 6 * tail));
	while (tail--)
		buf_addc(out, (char)(0x80 | (code >> 6 * tail & 0x3f)));
}

void utf8_add_repaired(struct buf *out, const char *text, size_t n)
{
	size_t valid_from = 0;

	for (size_t i = 0; i < n;) {
		const size_t len = (unsigned char)text[i] < 0x80 ? 1 : utf8_decode(text + i, n - i, NULL);

		if (!len) {
			buf_add(out, text + valid_from, i - valid_from);
			buf_adds(out, "\xef\xbf\xbd");
			valid_from = i + 1;
		}
		i += len ? len : 1;
	}
	if (n > valid_from)
		buf_add(out, text + valid_from, n - valid_from);
}

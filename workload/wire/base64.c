#include "workload/wire/base64.h"

#include <stdint.h>
#include <string.h>

static const char alphabet[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

void base64_add(struct buf *out, const void *bytes, size_t n)
{
	for (size_t at = 0; at < n; at += 3) {
		char digits[] = "====";
		uint32_t group = 0;

		for (size_t i = 0; i < 3; i++)
			group = group << 8 | (at + i < n ? ((const uint8_t *)bytes)[at + i] : 0);
		for (size_t i = 0; i < 4 && at + i <= n; i++)
			digits[i] = alphabet[group >> (18 - 6 * i) & 63];
		buf_adds(out, digits);
	}
}

bool base64_add_decoded(struct buf *out, const char *text, size_t n)
{
	uint32_t group = 0;

	if (n % 4)
		return false;
	for (int padding = 0; padding < 2 && n && text[n - 1] == '='; padding++)
		n--;
	for (size_t i = 0; i < n; i++) {
		const char *digit = text[i] ? strchr(alphabet, text[i]) : NULL;

		if (!digit)
			return false;
		group = group << 6 | (uint32_t)(digit - alphabet);
		if (i % 4)
			buf_addc(out, (char)(group >> (6 - 2 * (i % 4))));
	}
	return true;
}

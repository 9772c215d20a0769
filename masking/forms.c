#include "masking/forms.h"

#include "base/buf.h"
#include "protocol/secrets/rule.h"

#include <ctype.h>
#include <limits.h>
#include <stdlib.h>
#include <string.h>

#define ALPHANUMERIC "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789"

enum { DIGIT_BITS = 6 };

/* Takes *form. */
static void add_form(const char *value, struct buf *form, struct strvec *forms)
{
	if (form->len && strcmp(form->data, value) != 0 && !strvec_has(forms, form->data))
		strvec_add(forms, form->data);
	buf_clear(form);
}

static void add_base64(const char *value, size_t first_bit, const char *digits, struct strvec *forms)
{
	const size_t bits = strlen(value) * CHAR_BIT;
	struct buf form = {0};

	for (size_t bit = first_bit; bit + DIGIT_BITS <= bits; bit += DIGIT_BITS) {
		const unsigned char *at = (const unsigned char *)value + bit / CHAR_BIT;
		const unsigned pair = (unsigned)at[0] << CHAR_BIT | at[1];

		buf_addc(&form, digits[pair >> (2 * CHAR_BIT - DIGIT_BITS - bit % CHAR_BIT) & 63]);
	}
	add_form(value, &form, forms);
}

static void add_percent_encoded(const char *value, const char *unchanged, struct strvec *forms)
{
	struct buf form = {0};

	for (const char *c = value; *c; c++)
		buf_addf(&form, strchr(unchanged, *c) ? "%c" : "%%%02X", (unsigned char)*c);
	add_form(value, &form, forms);
}

/* As in an HTML form. */
static void add_with_plus(const char *value, struct strvec *forms)
{
	struct buf form = {0};

	for (const char *c = value; *c; c++)
		buf_add(&form, *c == ' ' ? "+" : c, 1);
	add_form(value, &form, forms);
}

static void add_encoded(const char *value, struct strvec *forms)
{
	for (size_t first_bit = 0; first_bit < DIGIT_BITS; first_bit += 2) {
		add_base64(value, first_bit, ALPHANUMERIC "+/", forms);
		add_base64(value, first_bit, ALPHANUMERIC "-_", forms);
	}
	add_percent_encoded(value, ALPHANUMERIC "-._~", forms);
	add_percent_encoded(value, "", forms);
	add_with_plus(value, forms);
}

void secret_add_encodings(const char *value, struct strvec *forms)
{
	struct buf decoded = {0};

	add_encoded(value, forms);
	for (const char *c = value; *c; c++) {
		const bool is_escape = *c == '%' && isxdigit((unsigned char)c[1]) && isxdigit((unsigned char)c[2]);

		buf_addc(&decoded, (char)(is_escape ? strtol((char[]){c[1], c[2], 0}, NULL, 16) : *c));
		c += is_escape ? 2 : 0;
	}
	if (decoded.len && decoded.len < strlen(value) && secret_is_distinctive(decoded.data, strlen(decoded.data))) {
		add_encoded(decoded.data, forms);
		add_form(value, &decoded, forms);
	}
	buf_clear(&decoded);
}

void secret_add_random_words(const char *value, struct strvec *forms)
{
	const char *scheme_end = strstr(value, "://");
	const char *at = scheme_end ? strchrnul(scheme_end + strlen("://"), '/') : value; /* a host is no secret */

	for (size_t n; (at = secret_random_word(at, &n)); at += n)
		strvec_addf(forms, "%.*s", (int)n, at);
}

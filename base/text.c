#include "base/text.h"

#include <ctype.h>
#include <errno.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>

void shell_quote(struct buf *out, const char *word)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-+=:,./@%^";

	if (*word && !word[strspn(word, plain)]) {
		buf_adds(out, word);
		return;
	}
	buf_addc(out, '\'');
	for (; *word; word++) {
		if (*word == '\'')
			buf_adds(out, "'\\''");
		else
			buf_addc(out, *word);
	}
	buf_addc(out, '\'');
}

int parse_u64(const char *s, uint64_t *out, struct err *e)
{
	bool hex = s[0] == '0' && (s[1] == 'x' || s[1] == 'X');
	char *end;

	errno = 0;
	/* Not base 0: a seed written 010 is ten to everybody who reads it. */
	*out = strtoull(s, &end, hex ? 16 : 10);
	if (!isdigit((unsigned char)s[0]) || (hex && !isxdigit((unsigned char)s[2])) || *end)
		return err_set(e, 0, "invalid number '%s'; expected digits, or 0x and hexadecimal digits", s);
	if (errno == ERANGE)
		return err_set(e, 0, "%s is too large; numbers must fit in 64 bits", s);
	return 0;
}

void template_copy_to(struct buf *out, const char **rest, const char *placeholder)
{
	const char *at = strstr(*rest, placeholder);

	ENSURE(at);
	buf_addf(out, "%.*s", (int)(at - *rest), *rest);
	*rest = at + strlen(placeholder);
}

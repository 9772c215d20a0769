#include "base/parse/unformat.h"

#include "base/err.h"

#include <string.h>

const char *unformat(const char *text, const char *format, struct text_field fields[UNFORMAT_FIELDS])
{
	for (size_t used = 0; *format; format++) {
		const char *end;
		size_t literal;

		if (*format != '%') {
			if (*text++ != *format)
				return NULL;
			continue;
		}
		format += 1 + strspn(format + 1, "lz");
		ENSURE(used < UNFORMAT_FIELDS && *format && strchr("sdu", *format));
		literal = strcspn(format + 1, "%");
		if (*format == 's')
			end = literal ? memmem(text, strlen(text), format + 1, literal) : text + strlen(text);
		else
			end = text + strspn(text, "0123456789");
		if (!end || (end == text && *format != 's'))
			return NULL;
		fields[used++] = (struct text_field){text, (size_t)(end - text)};
		text = end;
	}
	return text;
}

bool text_field_has_blank(struct text_field field)
{
	return field.n && memchr(field.at, ' ', field.n);
}

#include "run/config/draws.h"

#include "base/parse/json_get.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

enum { DIGITS = 16 };

json_t *draw_new(const char *kind, const char *function, int64_t pass, uint64_t value)
{
	return json_pack("{s:s,s:s,s:I,s:o}", "kind", kind, "function", function, "pass", (json_int_t)pass, "value",
			 json_sprintf("%016" PRIx64, value));
}

uint64_t draw_value(const json_t *draw)
{
	return strtoull(json_text_at(draw, "value"), NULL, 16);
}

int draws_check(const json_t *list, struct err *e)
{
	if (!json_is_array(list))
		return err_set(e, 0, "expected a list of draws");
	for (size_t i = 0; i < json_array_size(list); i++) {
		const char *kind, *function, *value;
		json_int_t pass;

		if (json_unpack(json_array_get(list, i), "{s:s,s:s,s:I,s:s!}", "kind", &kind, "function", &function,
				"pass", &pass, "value", &value) ||
		    pass < 1 || strspn(value, "0123456789abcdef") != DIGITS || value[DIGITS])
			return err_set(
				e, 0,
				"draw %zu: expected a 'kind', a 'function', a 'pass' from 1, and a 'value' of 16 hex digits",
				i + 1);
	}
	return 0;
}

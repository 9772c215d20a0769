/* Redis's protocol, RESP 2 and 3. `left` counts the elements that the message still lacks. */
#include "protocol/decoder.h"

#include "protocol/cursor.h"

#include <ctype.h>

static int64_t step_resp(struct decoder *d, struct decoder_stream *s, const char *p, size_t n)
{
	size_t text, length = line_length(p, n, &text);
	const size_t count = text ? number_in(p + 1, text - 1, 10) : 0;
	const bool is_bulk = *p && strchr("$=!", *p), is_list = *p && strchr("*%~>|", *p);

	if (!length)
		return STEP_MORE;
	if (*p == '_' || ((is_bulk || is_list) && p[1] == '-')) {
		decoder_value(s, "(nil)", strlen("(nil)"), VALUE_WIDTH);
	} else if ((is_bulk || is_list) && !isdigit((unsigned char)p[1])) {
		return STEP_OTHER;
	} else if (is_bulk) {
		const size_t head = MIN(count, (size_t)TOKEN_MAX);

		decoder_report(d, TOKEN_RESP_STRING, p + length, MIN(head, n - length));
		if (n < length + head)
			return STEP_MORE;
		decoder_value(s, count ? p + length : "\"\"", count ? head : 2,
			      decoder_width(p + length, head, VALUE_WIDTH));
		length += count + strlen("\r\n");
	} else if (is_list) {
		decoder_report(d, TOKEN_RESP_LIST, p, text);
		s->left = MAX(s->left, 1) + (*p == '%' || *p == '|' ? 2 * count : count);
		if (!count)
			decoder_value(s, "(empty)", strlen("(empty)"), VALUE_WIDTH);
	} else {
		decoder_value(s, p, text, DECODED_MAX / 2);
	}
	if (!s->left || !--s->left)
		decoder_end_message(d, s);
	return (int64_t)length;
}

const struct protocol protocol_resp = {"*9|PING\r", step_resp, &protocol_opaque, NULL};

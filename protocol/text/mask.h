/* Replaces secrets in a stream of text with "***". */
#ifndef PROTOCOL_MASK_H
#define PROTOCOL_MASK_H

#include "base/buf.h"
#include "protocol/secrets/rule.h"

#include <stdbool.h>

/* All zero is the start of a stream. The state carries over, so a secret may be split anywhere. */
struct mask {
	struct secret_word word;
	unsigned char jwt; /* how much of JWT_START the word begins with */
	bool in_query;
	bool hiding;    /* up to the end of the line */
	bool has_value; /* before that, a newline only separates the label from its value */
	enum { URL_NONE, URL_COLON, URL_SLASH, URL_USER, URL_PASSWORD } url;
};

/* Appends the first `width` bytes that remain of the text, and "..." if there are more. It examines all of them. */
void mask_add(struct mask *m, const char *text, size_t n, size_t width, struct buf *out);
/* Whether the text has a secret's label. */
bool mask_finds_label(const char *text, size_t n);

#endif

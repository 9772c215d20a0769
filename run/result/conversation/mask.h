/* Replaces secrets in a stream of text with "***". A secret is known by the word before it, such as "password". */
#ifndef CONVERSATION_MASK_H
#define CONVERSATION_MASK_H

#include "base/buf.h"

#include <stdbool.h>

/* All zero is the start of a stream. The state carries over, so a secret may be split anywhere. */
struct mask {
	char word[16];  /* the last letters of the current word, in lower case */
	bool labelled;  /* the word contains a label */
	bool hiding;    /* up to the end of the line */
	bool has_value; /* before that, a newline only separates the label from its value */
	enum { URL_NONE, URL_COLON, URL_SLASH, URL_USER, URL_PASSWORD } url;
};

/* Appends the first `width` bytes that remain of the text, and "..." if there are more. It examines all of them. */
void mask_add(struct mask *m, const char *text, size_t n, size_t width, struct buf *out);

#endif

/* Masks the secrets of a serialised document, and leaves its syntax intact. */
#ifndef MASKING_SYNTAX_H
#define MASKING_SYNTAX_H

#include "masking/values.h"

enum mask_format {
	MASK_TEXT,
	MASK_JSON,   /* one value or several, or whole lines of them */
	MASK_MARKUP, /* a whole XML or HTML document that simrun wrote */
};

/*
 * Overwrites the secrets in `text` with stars, and returns whether there were any. The length stays the same. Stars
 * replace only whole characters, escape sequences and entities, and only within strings, text and attribute values. A
 * JSON number that is a secret becomes a string. Binary data is searched only for the values of `s`, because random
 * bytes can have the form of a secret.
 */
bool secrets_mask_as(struct secrets *s, struct buf *text, enum mask_format format);

#endif

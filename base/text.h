/* Shell quoting, unsigned numbers and text templates. */
#ifndef BASE_TEXT_H
#define BASE_TEXT_H

#include "base/buf.h"
#include "base/err.h"

#include <stdint.h>

/* Appends `word` so that a shell reads it back as one word. */
void shell_quote(struct buf *out, const char *word);

/* Parses all of `s` as a decimal or 0x… number. Returns 0, or -1 with *e set. */
int parse_u64(const char *s, uint64_t *out, struct err *e);

/* Appends the template *rest up to `placeholder`, which it must contain, and advances *rest past the placeholder. */
void template_copy_to(struct buf *out, const char **rest, const char *placeholder);

#endif

/* The tokens of Python source, as far as the catalogue needs them: names, string literals and punctuation. */
#ifndef CATALOG_PYTHON_LEXER_H
#define CATALOG_PYTHON_LEXER_H

#include <stddef.h>

enum py_kind {
	PY_END,
	PY_NAME,    /* also a keyword or a number */
	PY_STRING,  /* a constant str, with its escapes decoded */
	PY_NEWLINE, /* the end of a logical line */
	PY_OTHER,   /* one character; or, with an empty text, a string whose value is unknown */
};

struct py_token {
	enum py_kind kind;
	unsigned line;
	char *text;
};

/* Splits the NUL-terminated source. The last token is PY_END. */
struct py_token *py_tokenize(const char *source);
void py_tokens_free(struct py_token *tokens);

#endif

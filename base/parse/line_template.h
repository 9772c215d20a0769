/* What lines of the same print statement have in common. */
#ifndef BASE_PARSE_LINE_TEMPLATE_H
#define BASE_PARSE_LINE_TEMPLATE_H

#include <stddef.h>

/*
 * Writes the line with N in place of each number, and of each word that looks generated, such as a hexadecimal or
 * random identifier. Runs of blanks become one space. The result is cut to fit `size`; returns its length.
 */
size_t line_template(char *out, size_t size, const char *line);
/* The characters at which a symptom's key splits a template into words. */
#define TEMPLATE_SEPARATORS " ,;[]"
/* Where the message of a JSON or logfmt line begins. Of any other line, its start. */
const char *line_message(const char *line);
/* Moves *text to the next word of a template that its lines have too. Returns its length; 0 if there is none. */
size_t template_word(const char **text);

#endif

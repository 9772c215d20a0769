/* JSON strings for bytes and hashes. */
#ifndef CONFIG_JSON_TEXT_H
#define CONFIG_JSON_TEXT_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* Bytes as text; what is no UTF-8 becomes U+FFFD, because JSON has no other way. */
json_t *json_bytes(const char *s, size_t n);
/* A string as it is. What is no UTF-8 cannot be a JSON text: {"hex": "61ff"}. */
json_t *json_exact(const char *s);
/* The reverse. Heap; NULL: neither form. */
char *json_exact_text(const json_t *j);
/* 16 hexadecimal digits. */
json_t *json_hash(uint64_t h);

#endif

/* JSON strings for bytes and hashes. */
#ifndef CONFIG_JSON_TEXT_H
#define CONFIG_JSON_TEXT_H

#include <jansson.h>
#include <stddef.h>
#include <stdint.h>

/* Bytes as text; what is no UTF-8 becomes U+FFFD, because JSON has no other way. */
json_t *json_bytes(const char *s, size_t n);
/* 16 hexadecimal digits. */
json_t *json_hash(uint64_t h);

#endif

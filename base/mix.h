/* Builds a key from its parts. Corpora and journals store such keys. */
#ifndef BASE_MIX_H
#define BASE_MIX_H

#include <stdint.h>

uint64_t mix_word(uint64_t hash, uint64_t word);
uint64_t mix_text(uint64_t hash, const char *text);

#endif

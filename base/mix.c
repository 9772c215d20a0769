#include "base/mix.h"

#include <string.h>
#include <xxhash.h>

uint64_t mix_word(uint64_t hash, uint64_t word)
{
	return XXH3_64bits_withSeed(&word, sizeof word, hash);
}

uint64_t mix_text(uint64_t hash, const char *text)
{
	return XXH3_64bits_withSeed(text, strlen(text), hash);
}

#include "run/config/plan/crash_pairs.h"

#include "base/mem.h"
#include "run/config/fault_spec.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

/* tried= has ten hexadecimal digits for each pair: eight for its key, and two for its count. */
enum { DIGITS = 10, COUNT_BITS = 8 };

enum pair_family crash_pair_family(const char *kind)
{
	const int index = word_index(CRASH_PAIR_KINDS, kind, strlen(kind));

	return index < 0 ? PAIR_FAMILIES : (enum pair_family)MIN(index, (int)PAIR_ERROR);
}

uint32_t crash_pair_key(uint64_t hash, enum pair_family family, bool in_recovery)
{
	ENSURE(family < PAIR_FAMILIES);
	return (uint32_t)(hash >> 32) / (2 * PAIR_FAMILIES) * (2 * PAIR_FAMILIES) + 2 * family + in_recovery;
}

enum pair_family crash_pair_key_family(uint32_t key)
{
	return (enum pair_family)(key / 2 % PAIR_FAMILIES);
}

bool crash_pair_key_in_recovery(uint32_t key)
{
	return key % 2;
}

void crash_pairs_add_tries(struct buf *text, uint32_t key, unsigned tries)
{
	ENSURE(tries <= PAIR_SKIPPED);
	buf_addf(text, "%08" PRIx32 "%02x", key, tries);
}

void crash_pairs_read_tries(const char *text, struct map *tries)
{
	ENSURE(crash_pairs_check_tries(text, &(struct err){0}) == 0);
	for (; *text; text += DIGITS) {
		char digits[DIGITS + 1] = {0};
		const uint64_t entry = strtoull(memcpy(digits, text, DIGITS), NULL, 16);
		const uintptr_t count = entry % (1 << COUNT_BITS);

		if (count)
			map_put(tries, entry >> COUNT_BITS, (void *)count);
	}
}

int crash_pairs_check_tries(const char *text, struct err *e)
{
	if (text[strspn(text, "0123456789abcdef")] || strlen(text) % DIGITS)
		return err_set(e, 0, "expected %d hexadecimal digits for each pair, as a hunt writes them", DIGITS);
	return 0;
}

int crash_pairs_check_kinds(const char *text, struct err *e)
{
	for (;; text++) {
		const size_t length = strcspn(text, "+");

		if (word_index(CRASH_PAIR_KINDS, text, length) < 0)
			return err_set(e, 0, "invalid kind '%.*s'; expected one of " CRASH_PAIR_KINDS, (int)length,
				       text);
		text += length;
		if (!*text)
			return 0;
	}
}

bool crash_pairs_lists(const char *list, const char *word)
{
	for (; *word; list++) {
		const size_t length = strcspn(list, "+");

		if (length == strlen(word) && !strncmp(list, word, length))
			return true;
		list += length;
		if (!*list)
			break;
	}
	return false;
}

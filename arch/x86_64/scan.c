#include "arch/x86_code.h"

#include <emmintrin.h>

const unsigned char *x86_next_opcode(const unsigned char *c, const unsigned char *end)
{
	const __m128i first = _mm_set1_epi8(0x0f), c7 = _mm_set1_epi8((char)0xc7), ae = _mm_set1_epi8((char)0xae),
		      a2 = _mm_set1_epi8((char)0xa2), f3 = _mm_set1_epi8((char)0xf3), nop = _mm_set1_epi8((char)0x90);

	for (; end - c >= 20; c += 16) {
		__m128i here = _mm_loadu_si128((const void *)c), next = _mm_loadu_si128((const void *)(c + 1));
		__m128i second = _mm_or_si128(_mm_or_si128(_mm_cmpeq_epi8(next, c7), _mm_cmpeq_epi8(next, ae)),
					      _mm_cmpeq_epi8(next, a2));
		__m128i pause = _mm_and_si128(_mm_cmpeq_epi8(here, f3), _mm_cmpeq_epi8(next, nop));
		int bits = _mm_movemask_epi8(_mm_or_si128(_mm_and_si128(_mm_cmpeq_epi8(here, first), second), pause));
		if (bits)
			return c + __builtin_ctz((unsigned)bits);
	}
	for (; end - c >= 5; c++)
		if ((c[0] == 0x0f && (c[1] == 0xc7 || c[1] == 0xae || c[1] == 0xa2)) || (c[0] == 0xf3 && c[1] == 0x90))
			return c;
	return NULL;
}

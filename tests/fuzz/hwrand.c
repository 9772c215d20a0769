/* Programs of any shape: the scan for RDRAND reads nothing outside of them, and what it reports is there.
 * fuzz: binary/hwrand_scan.c binary/functions.c binary/delay.c binary/elf_file.c */
#include "binary/hwrand_scan.h"

#include <stdlib.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	struct hwrand_sites s;

	hwrand_scan(data, size, &s);
	for (size_t i = 0; i < s.n; i++)
		if (s.at[i].off + 2 > size || (s.at[i].kind < HW_EDGE && data[s.at[i].off] != 0x0f))
			abort();
	hwrand_sites_free(&s);
	return 0;
}

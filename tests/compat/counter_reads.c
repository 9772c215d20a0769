/* Fails if a read of the TSC is odd. At 2 GHz, only noise makes it so. simrun traps the first reads, and patches later
 * ones. */
#include "machine.h"

#include <stdio.h>

static __attribute__((noinline, aligned(64))) uint64_t read_near_padding(void)
{
	return read_counter();
}

int main(void)
{
	int odd = 0;

	for (int i = 0; i < 200; i++)
		odd += (int)(read_near_padding() & 1);
	printf("%d reads are odd\n", odd);
	return odd != 0;
}

/* A total that two threads add to, when they have computed for long without a call: too far to be stepped there. */
#include "../../threads/races/race.h"

static volatile int table[256], plain;
static atomic_int whole;

static void *add(void *arg)
{
	for (int i = 0; i < 800; i++)
		table[i & 255] += i % 3 ? i : -i;
	for (int i = 0; i < 1000; i++) {
		int was = fixed ? whole++ : plain;
		table[i & 255] = was;
		if (!fixed)
			plain = was + 1;
	}
	return arg;
}

int main(void)
{
	run(add, add, 1);
	return show((fixed ? whole : plain) != 2000, "an increment was lost");
}

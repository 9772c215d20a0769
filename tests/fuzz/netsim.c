/* The operations and invariants of net_random_test, with the fuzzer choosing: eight bytes of seed, then a byte for each choice. */
#define main unit_tests
#include "tests/unit/netsim/net_random_test.c"
#undef main

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
	uint64_t seed, finished = 0, felt = 0;
	struct reader r = {0};

	if (size < sizeof seed)
		return 0;
	setenv("CMOCKA_TEST_ABORT", "1", 0); /* outside of a test an assertion would exit without a word */
	memcpy(&seed, data, sizeof seed);
	choices = data + sizeof seed;
	nchoices = size - sizeof seed;
	run(seed, seed % 2 ? NULL : &r, &finished, &felt);
	return 0;
}

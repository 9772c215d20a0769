/* The model of a disk against its reference (tests/unit/fsfaults/disk_test.c): random histories, other ones each time, crashed under every policy.
 * fuzz: fsfaults/crash.c fsfaults/crash_decide.c fsfaults/crash_parts.c fsfaults/crash_states.c fsfaults/disk.c fsfaults/disk_sync.c
 * fuzz: fsfaults/disk_data.c fsfaults/disk_share.c fsfaults/disk_shift.c */
#define DISK_FUZZ
#include "tests/unit/fsfaults/disk_test.c" /* the reference, and what must hold */

#include <stdio.h>
#include <time.h>

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_prefixes), cmocka_unit_test(test_owners),  cmocka_unit_test(test_random),
		cmocka_unit_test(test_all_states), cmocka_unit_test(test_ext4),
		cmocka_unit_test(test_synced_last),
	};

	first = (uint64_t)time(NULL) << 20;
	rounds = 20;
	printf("seeds from %llu on\n", (unsigned long long)first);
	return cmocka_run_group_tests(tests, NULL, NULL);
}

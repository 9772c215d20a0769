/*
 * The time between two reads of the processor's counter varies enough for the health tests of jitter entropy (NIST SP
 * 800-90B, section 4.4). simrun patches the first function's read after a few calls. The second has no padding nearby,
 * so it traps.
 */
#include "guest.h"
#include "machine.h"

enum { SAMPLES = 2048, WINDOW = 512, WINDOW_CUTOFF = 325, REPETITION_CUTOFF = 30 };

static __attribute__((noinline, aligned(64))) uint64_t read_near_padding(void)
{
	return read_counter();
}

static __attribute__((noinline, aligned(64))) uint64_t read_far_from_padding(void)
{
	uint64_t value;

	__asm__ volatile(".rept 200\n nop\n .endr");
	value = read_counter();
	__asm__ volatile(".rept 200\n nop\n .endr");
	return value;
}

/* Natively, the variation comes from caches and from the length of this loop. */
static void work(unsigned round)
{
	static volatile char memory[1 << 20];

	for (unsigned i = 0; i < 512 + round * round % 509; i++)
		memory[(round * 512 + i) * 4099 % sizeof memory]++;
}

static void check_health(uint64_t (*read_time)(void))
{
	int64_t last = (int64_t)read_time(), duration = 0, change = 0, first_of_window = 0;
	unsigned stuck = 0, stuck_in_a_row = 0, like_first = 0;

	for (unsigned i = 0; i < SAMPLES; i++) {
		work(i);
		const int64_t now = (int64_t)read_time(), new_duration = now - last,
			      new_change = new_duration - duration;
		const bool is_stuck = !new_change || new_change == change;

		CHECK(new_duration > 0);
		stuck += is_stuck;
		stuck_in_a_row = is_stuck ? stuck_in_a_row + 1 : 0;
		CHECK(stuck_in_a_row < REPETITION_CUTOFF);
		if (i % WINDOW == 0) {
			first_of_window = new_duration;
			like_first = 0;
		}
		like_first += new_duration == first_of_window;
		CHECK(like_first < WINDOW_CUTOFF);
		last = now;
		duration = new_duration;
		change = new_change;
	}
	CHECK(stuck < SAMPLES / 3);
}

int main(void)
{
	check_health(read_near_padding);
	check_health(read_far_from_padding);
	return guest_ok();
}

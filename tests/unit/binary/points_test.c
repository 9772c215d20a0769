/* Counting points: which places are found in a program, and what seeds draw. */
#include "binary/points_scan.h"
#include "binary/x86.h"
#include "binary/functions.h"
#include "run/config/preempt_level.h"
#include "binary/symbols.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <string.h>

static volatile int total;

__attribute__((noinline, used)) static void a_loop(int n)
{
	for (int i = 0; i < n; i++)
		total += 0x12345;
}

static struct symbols self;

static const struct symbol *find(const char *name)
{
	for (size_t i = 0; i < self.n; i++)
		if (!strcmp(self.v[i].name, name))
			return &self.v[i];
	return NULL;
}

static void scan(uint64_t seed, unsigned around, struct point_places *out)
{
	struct rng r;

	rng_init(&r, seed, "points");
	out->n = 0;
	points_scan(&self, memo_digest(self.image.data, self.image.size), around, seed % 4, &r, out);
}

static void places_can_be_moved(void **state)
{
	struct point_places at;

	for (uint64_t seed = 1; seed < 20; seed++) {
		scan(seed, 64, &at);
		assert_true(at.n > 0);
		for (size_t i = 0; i < at.n; i++) {
			assert_true(at.at[i] < self.image.size);
			assert_true(detour_fits(self.image.data + at.at[i], 15) >= 5);
			assert_true(!i || at.at[i] > at.at[i - 1]);
		}
	}
}

static void a_seed_has_its_places(void **state)
{
	struct point_places a, b;
	bool other = false;

	for (uint64_t seed = 1; seed < 20; seed++) {
		scan(1, 8, &a);
		scan(1, 8, &b);
		assert_int_equal(a.n, b.n);
		assert_memory_equal(a.at, b.at, a.n * sizeof *a.at);
		scan(seed, 8, &b);
		other |= a.n != b.n || memcmp(a.at, b.at, a.n * sizeof *a.at);
	}
	assert_true(other);
}

/* The instruction that adds has ten bytes; it, or what stands before it, is where the loop begins. */
static void loops_have_one(void **state)
{
	const struct symbol *f = find("a_loop");
	uint64_t shift = 0;
	bool found = false;
	struct functions e;

	assert_non_null(f);
	assert_true(functions_open(&e, self.image.data, self.image.size));
	for (unsigned i = 0; i < e.file.nsegments; i++)
		if (functions_code(&e, e.file.segments + i))
			shift = e.file.segments[i].p_vaddr - e.file.segments[i].p_offset;
	assert_int_equal(functions_of(&e, f->at + 1), f->at);
	functions_close(&e);
	for (uint64_t seed = 1; seed < 2000 && !found; seed++) {
		struct point_places at;
		scan(seed, 64, &at);
		for (size_t i = 0; i < at.n; i++)
			found |= at.at[i] + shift >= f->at && at.at[i] + shift < f->at + f->size;
	}
	assert_true(found);
}

/* What a file says is checked: it may be cut off anywhere. */
static void broken_files(void **state)
{
	struct point_places at;
	struct symbols cut = self;
	struct rng r;

	rng_init(&r, 1, "points");
	for (size_t len = 0; len < self.image.size; len += 1 + self.image.size / 100) {
		cut.image.size = len;
		at.n = 0;
		points_scan(&cut, memo_digest(self.image.data, len), 64, POINTS_AT_ACCESSES, &r, &at);
	}
	cut.image.data = NULL;
	at.n = 0;
	points_scan(&cut, memo_digest("", 0), 64, POINTS_AT_ACCESSES, &r, &at);
	assert_int_equal(at.n, 0);
}

static void kinds(void **state)
{
	unsigned steps = 0, points = 0, both = 0, probes = 0;
	struct rng r;

	for (uint64_t seed = 1; seed <= 1000; seed++) {
		struct preempt_drawn d = preempt_drawn(PREEMPT_DEFAULT, seed, &r), again = preempt_drawn(PREEMPT_DEFAULT, seed, &r);
		assert_true(d.steps == again.steps && d.points == again.points && d.rarity == again.rarity && d.every == again.every);
		assert_true((d.steps || d.points) != d.probes);
		probes += d.probes;
		both += d.steps && d.points;
		steps += d.steps && !d.points;
		points += d.points && !d.steps;
		d = preempt_drawn(PREEMPT_OFF, seed, &r);
		assert_false(d.steps || d.points || d.probes);
	}
	assert_in_range(steps, 120, 260);
	assert_in_range(points, 300, 450);
	assert_in_range(both, 120, 260);
	assert_in_range(probes, 180, 320);
}

static void kept_places_are_the_same(void **state)
{
	enum { SEEDS = 12 };
	static struct point_places anew[SEEDS], at;

	for (uint64_t seed = 0; seed < SEEDS; seed++)
		scan(seed, 64, &anew[seed]);
	memo_open();
	for (uint64_t i = 0; i < 2 * SEEDS; i++) {
		scan(i % SEEDS, 64, &at);
		assert_int_equal(at.n, anew[i % SEEDS].n);
		assert_memory_equal(at.at, anew[i % SEEDS].at, at.n * sizeof *at.at);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(places_can_be_moved), cmocka_unit_test(a_seed_has_its_places),
		cmocka_unit_test(loops_have_one),      cmocka_unit_test(broken_files),
		cmocka_unit_test(kinds),               cmocka_unit_test(kept_places_are_the_same),
	};

	symbols_open(&self, "/proc/self/exe");
	return cmocka_run_group_tests(tests, NULL, NULL);
}

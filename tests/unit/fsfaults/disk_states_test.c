/* All states that a loss of power can leave (policy `each`) against brute force. */
#define DISK_FUZZ
#pragma GCC diagnostic ignored "-Wunused-function"
#include "tests/unit/fsfaults/disk_test.c" /* a small world with disks */

#include "fsfaults/crash_parts.h"
#include "fsfaults/selector.h"

enum { MOST = 20000 };

struct set {
	uint64_t h[MOST];
	unsigned n;
};

static uint64_t hash_bytes(uint64_t h, const void *p, size_t n)
{
	for (const unsigned char *b = p; n--; b++)
		h = (h ^ *b) * 0x100000001b3u;
	return h;
}

static uint64_t hash_world(const struct image *im, const struct names *names)
{
	uint64_t h = hash_bytes(0xcbf29ce484222325u, names, sizeof *names);

	for (int f = 0; f < FILES; f++) {
		h = hash_bytes(h, &im[f].size, sizeof im[f].size);
		h = hash_bytes(h, im[f].b, im[f].size);
	}
	return h;
}

static bool has(const struct set *s, uint64_t h)
{
	for (unsigned i = 0; i < s->n; i++)
		if (s->h[i] == h)
			return true;
	return false;
}

static bool put(struct set *s, uint64_t h)
{
	if (has(s, h))
		return false;
	assert_true(s->n < MOST);
	s->h[s->n++] = h;
	return true;
}

/* ---- brute force: posix, writes and names ---- */

/* What there is of a file in a state: of each page its first so many writes, and the first so many changes of the size. */
enum { PAGES = SIZE / DISK_PAGE, SIZES = PAGES, CHOICES };
typedef unsigned choice[CHOICES];

static struct image file_with(const struct world *w, int f, const choice c)
{
	struct image im = w->durable[f];
	unsigned sizes = 0, seen[PAGES] = {0};

	for (unsigned i = 0; i < w->nops; i++)
		if (w->op[i].file == f && w->op[i].resizes && sizes++ < c[SIZES])
			im.size = MAX(im.size, w->op[i].off + w->op[i].len);
	for (unsigned i = 0; i < w->nops; i++) {
		const struct ref_op *o = &w->op[i];
		for (uint64_t p = o->file == f ? o->off / DISK_PAGE : SIZE; p * DISK_PAGE < o->off + o->len; p++) {
			uint64_t from = MAX(o->off, p * DISK_PAGE), to = MIN(o->off + o->len, MIN((p + 1) * DISK_PAGE, im.size));
			if (seen[p]++ < c[p] && from < to)
				memcpy(im.b + from, o->data + (from - o->off), to - from);
		}
	}
	return im;
}

/* The next one: counts up to what there is. */
static bool next_choice(const struct world *w, int f, choice c)
{
	choice most = {0};

	for (unsigned i = 0; i < w->nops; i++) {
		const struct ref_op *o = &w->op[i];
		most[SIZES] += o->file == f && o->resizes;
		for (uint64_t p = o->file == f ? o->off / DISK_PAGE : SIZE; p * DISK_PAGE < o->off + o->len; p++)
			most[p]++;
	}
	for (unsigned i = 0; i < CHOICES; i++) {
		if (c[i]++ < most[i])
			return true;
		c[i] = 0;
	}
	return false;
}

static void add_states_of_names(const struct world *w, const struct image *im, struct set *all)
{
	for (unsigned set = 0; set < 1u << w->nops; set++) {
		struct names names = w->durable_names;
		bool fits = true;
		for (unsigned i = 0; i < w->nops; i++) {
			if (!(set >> i & 1))
				continue;
			fits &= w->op[i].file < 0;
			if (w->op[i].file < 0)
				ref_apply(NULL, &names, &w->op[i]);
		}
		if (fits)
			put(all, hash_world(im, &names));
	}
}

static void all_states(const struct world *w, struct set *all)
{
	choice a = {0}, b = {0};
	struct image im[FILES];

	all->n = 0;
	do {
		im[0] = file_with(w, 0, a);
		do {
			im[1] = file_with(w, 1, b);
			add_states_of_names(w, im, all);
		} while (next_choice(w, 1, b));
	} while (next_choice(w, 0, a));
}

static struct world *small_world(uint64_t seed)
{
	struct world *w = world_new(DISK_POSIX, seed);

	for (unsigned n = 1 + (unsigned)rng_below(&w->rng, 4); n--;) {
		uint64_t off = rng_below(&w->rng, SIZE), len = 1 + rng_below(&w->rng, SIZE - off);
		if (rng_below(&w->rng, 3))
			do_write(w, 1, (int)rng_below(&w->rng, FILES), off, len);
		else
			do_name(w, 1);
	}
	return w;
}

/* Each state is there once, and none is missing; besides them, of pages of which a part was written, one that is cut. */
static void test_every_state(void **state)
{
	struct set *all = test_malloc(sizeof *all), *found = test_malloc(sizeof *found);
	unsigned torn = 0;

	for (uint64_t seed = first; seed < first + 60 * rounds; seed++) {
		struct world *w = small_world(seed);
		bool more;
		uint64_t n = disk_count_states(&w->d, 1, MOST, &more);

		assert_false(more);
		all_states(w, all);
		world_free(w);
		found->n = 0;
		for (uint64_t k = 0; k < n; k++) {
			struct disk_crash c = {.owner = 1, .policy = DISK_EACH, .pick = (int64_t)k};
			uint64_t h;
			w = small_world(seed);
			crash(w, &c);
			h = hash_world(w->now, &w->names);
			disk_crash_end(&w->d, &c);
			world_free(w);
			torn += c.mask != 0;
			if (c.mask)
				assert_false(has(all, h));
			else
				assert_true(has(all, h) && put(found, h));
		}
		assert_int_equal(found->n, all->n);
	}
	assert_true(torn > 50);
	test_free(all);
	test_free(found);
}

/* All kinds of changes, of one file and of names. */
static struct world *any_world(enum disk_profile p, uint64_t seed)
{
	struct world *w = world_new(p, seed);

	w->d.unwritten_extents = p == DISK_EXT4 && seed / DISK_PROFILES % 2;
	for (unsigned n = 1 + (unsigned)rng_below(&w->rng, 4); n--;) {
		uint64_t off = rng_below(&w->rng, SIZE), kind = rng_below(&w->rng, 5);
		if (kind == 0)
			do_name(w, 1);
		else if (kind == 1)
			do_resize(w, 1, 0, off);
		else if (kind == 2 && off < w->now[0].size)
			do_punch(w, 1, 0, off, 1 + rng_below(&w->rng, w->now[0].size - off));
		else
			do_write(w, 1, 0, off, 1 + rng_below(&w->rng, SIZE - off));
		list_entry(w->d.ops.prev, struct disk_op, in_all)->allocates = rng_below(&w->rng, 2);
	}
	return w;
}

static uint64_t state_of(struct world *w, struct disk_crash *c)
{
	uint64_t h;

	crash(w, c);
	h = hash_world(w->now, &w->names);
	disk_crash_end(&w->d, c);
	world_free(w);
	return h;
}

/* Whatever is drawn is one of them, on any file system, unless a page is cut at its sectors. */
static void test_drawn_states(void **state)
{
	struct set *all = test_malloc(sizeof *all);
	unsigned compared = 0;

	for (uint64_t seed = first; seed < first + 80 * rounds; seed++) {
		enum disk_profile p = (enum disk_profile)(seed % DISK_PROFILES);
		struct world *w = any_world(p, seed);
		bool more;
		uint64_t n = disk_count_states(&w->d, 1, 100, &more);

		world_free(w);
		all->n = 0;
		for (uint64_t k = 0; !more && k < n; k++)
			put(all, state_of(any_world(p, seed), &(struct disk_crash){.owner = 1, .policy = DISK_EACH, .pick = (int64_t)k}));
		for (uint64_t k = 0; !more && k < 30; k++) {
			struct disk_crash c = {.owner = 1, .policy = p == DISK_POSIX ? DISK_POSIX_RANDOM : DISK_EXT4_ORDERED, .pick = -1};
			uint64_t h;
			w = any_world(p, seed);
			rng_init(&w->rng, k, "draw");
			h = state_of(w, &c);
			assert_true(c.cut || c.garbage || has(all, h));
			compared += !c.cut && !c.garbage;
		}
	}
	assert_true(compared > 500);
	test_free(all);
}

static struct world *with_paths(struct world *w)
{
	list_each(op, &w->d.ops, struct disk_op, in_all)
		op->path = "/file";
	return w;
}

/* So is what lose= leaves, but for a file that ends within a write. */
static void test_chosen_states(void **state)
{
	static const char *const words[] = {"create", "rename", "remove",    "write",    "resize",
					    "data",   "head",   "tail-data", "old-name", "new-name"};
	struct set *all = test_malloc(sizeof *all);
	unsigned changed = 0;

	for (uint64_t seed = first; seed < first + 80 * rounds; seed++) {
		enum disk_profile p = (enum disk_profile)(seed % DISK_PROFILES);
		struct world *w = any_world(p, seed);
		bool more;
		uint64_t n = disk_count_states(&w->d, 1, 100, &more);
		uint64_t intact = state_of(w, &(struct disk_crash){.owner = 1, .policy = DISK_NONE_LOST});

		all->n = 0;
		for (uint64_t k = 0; !more && k < n; k++)
			put(all, state_of(any_world(p, seed), &(struct disk_crash){.owner = 1, .policy = DISK_EACH, .pick = (int64_t)k}));
		for (size_t k = 0; !more && k < 2 * ARRAY_LEN(words); k++) {
			char *text = xasprintf("%s:file@%zu", words[k / 2], 1 + k % 2);
			struct disk_selectors chosen = {0};
			struct disk_crash c = {.owner = 1, .policy = DISK_EACH, .chosen = &chosen, .base = "/"};
			uint64_t h;

			assert_int_equal(disk_selectors_add_losses(&chosen, text, &(struct err){0}), 0);
			h = state_of(with_paths(any_world(p, seed)), &c);
			assert_true(c.mask || has(all, h));
			changed += h != intact;
			disk_selectors_clear(&chosen);
			free(text);
		}
	}
	assert_true(changed > 200);
	test_free(all);
}

/* Later pages of one write alone, where there was something durable. */
static void test_tail_alone(void **state)
{
	for (int p = 0; p < DISK_PROFILES; p++) {
		unsigned tail = 0, head = 0;
		for (int k = 0; k < 4; k++) {
			struct world *w = world_new((enum disk_profile)p, 1);
			struct disk_crash c = {.owner = 1, .policy = DISK_EACH, .pick = k};
			bool is[2], more;
			resize(&w->now[0], 2 * DISK_PAGE);
			do_write(w, 1, 0, 0, 2 * DISK_PAGE);
			disk_count_states(&w->d, 1, 4, &more);
			assert_true(more == (p != DISK_BTRFS)); /* torn ones */
			crash(w, &c);
			for (int i = 0; i < 2; i++)
				is[i] = !memcmp(w->now[0].b + i * DISK_PAGE, w->op[0].data + i * DISK_PAGE, DISK_PAGE);
			head += is[0] && !is[1];
			tail += is[1] && !is[0];
			disk_crash_end(&w->d, &c);
			world_free(w);
		}
		assert_int_equal(head, 1);
		assert_int_equal(tail, 1);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_every_state),
		cmocka_unit_test(test_drawn_states),
		cmocka_unit_test(test_chosen_states),
		cmocka_unit_test(test_tail_alone),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}

#include "search/flaky/results/junit_names.h"

#include "base/array.h"
#include "base/map.h"
#include "base/mem.h"
#include "run/observed.h"
#include "search/flaky/runners/runner.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

static bool is_letter(char c)
{
	return isalnum((unsigned char)c) || c == '_' || c & 0x80;
}

/*
 * Moves *end back to the start of the previous word, and returns that word's length, or 0 if there is none. It skips
 * ".py", because Python's module names lack that suffix.
 */
static size_t previous_word(const char *text, size_t *end)
{
	size_t n;

	do {
		while (*end && !is_letter(text[*end - 1]))
			--*end;
		for (n = 0; *end && is_letter(text[*end - 1]); n++)
			--*end;
	} while (n == 2 && *end && starts_with(text + *end - 1, ".py"));
	return n;
}

/* Returns how many final words the two texts have in common, and shortens both lengths by those words. */
static int common_words(const char *a, size_t *a_len, const char *b, size_t *b_len)
{
	for (int count = 0;; count++) {
		size_t i = *a_len, k = *b_len;
		const size_t n = previous_word(a, &i);

		if (!n || previous_word(b, &k) != n || memcmp(a + i, b + k, n) != 0)
			return count;
		*a_len = i;
		*b_len = k;
	}
}

/* Returns whether the reported test may lack the name of its file, as those of JavaScript's reporters may. */
static bool may_lack_file(const struct reported_test *reported)
{
	return !strchr(reported->classname, '.') || strchr(reported->classname, ' ');
}

/*
 * Scores how well a listed test matches the first `len` bytes of a reported name. Returns 0 if it does not match. The
 * listed name must end with those words, and the words before them must end like the class or the file. Words are
 * compared because reporters punctuate names in their own ways.
 */
static int fit(const struct listed_test *test, const struct reported_test *reported, size_t len)
{
	const char *name = test->name;
	size_t rest = strlen(name), in_class = strlen(reported->classname), in_file = strlen(reported->file);
	const bool exact = rest >= len && !memcmp(name + rest - len, reported->name, len);
	int context;

	if (!common_words(name, &rest, reported->name, &len) || previous_word(reported->name, &len))
		return 0;
	context = common_words(name, &rest, reported->classname, &in_class);
	context += common_words(name, &rest, reported->file, &in_file);
	if (!previous_word(name, &rest))
		return 4 * context + 2 * exact + 2;
	return context || may_lack_file(reported) ? 4 * context + 2 * exact + 1 : 0;
}

/* ---- the index ---- */

struct match {
	const struct listed_test *test; /* NULL: several fit equally well */
	int fit;
};

/*
 * An index of the listed tests by their endings. An ending is the last words of a name, and its key is their hash, from
 * the last word backwards.
 */
struct index {
	struct map endings; /* maps an ending's key to the test_list of the tests that have it */
	struct map matches; /* a cache, so that a name that fits many tests is compared with them once */
	size_t comparisons;
};

/*
 * Extends *key, the hash of the last words of a name, by the word of `text` before *end. Moves *end back over that
 * word. Returns false if there is no word.
 */
static bool extend(uint64_t *key, const char *text, size_t *end)
{
	const size_t n = previous_word(text, end);

	for (size_t i = 0; n && i <= n; i++)
		*key = mix_word(*key, i < n ? (unsigned char)text[*end + i] : ' ');
	return n;
}

static void index_add(struct index *x, const struct listed_test *test)
{
	size_t end = strlen(test->name);

	for (uint64_t key = 0; extend(&key, test->name, &end);) {
		if (!map_get(&x->endings, key))
			map_put(&x->endings, key, xnew(struct test_list));
		test_list_add(map_get(&x->endings, key), test);
	}
}

/*
 * Extends *key, the hash of the last words of a name, by the word of `text` before *end, as extend() does. Returns
 * false and leaves *key unchanged unless the name of a listed test ends with that longer sequence of words.
 */
static bool descend(const struct index *x, uint64_t *key, const char *text, size_t *end)
{
	uint64_t longer = *key;

	if (!extend(&longer, text, end) || !map_get(&x->endings, longer))
		return false;
	*key = longer;
	return true;
}

struct endings {
	uint64_t *v;
	size_t n;
};

/*
 * Returns the hashes of the longest word sequences that end the name of a listed test. Each extends the words hashed in
 * `key` backwards, with words of the reported test's class and then of its file. Only the tests whose names end in
 * these can match best.
 */
static struct endings longest_endings(const struct index *x, const struct reported_test *reported, uint64_t key)
{
	size_t in_class = strlen(reported->classname), most = 0;
	struct endings longest = {0};
	bool has_more = true;

	for (size_t of_class = 0; has_more; of_class++) {
		size_t in_file = strlen(reported->file), words = of_class;
		uint64_t ending = key;
		bool is_of_class = false; /* fit() assigns a word that both have to the class */

		has_more = descend(x, &key, reported->classname, &in_class);
		for (; descend(x, &ending, reported->file, &in_file); words++)
			is_of_class |= ending == key;
		if (is_of_class || words < most)
			continue;
		if (words > most)
			longest.n = 0;
		most = words;
		ARRAY_APPEND(longest.v, longest.n, ending);
	}
	return longest;
}

static struct match best_of(struct index *x, const struct endings *endings, const struct reported_test *reported,
			    size_t len)
{
	struct match best = {0};

	for (size_t i = 0; i < endings->n; i++) {
		const struct test_list *tests = map_get(&x->endings, endings->v[i]);

		x->comparisons += tests->n;
		for (size_t k = 0; k < tests->n; k++) {
			const int score = fit(tests->v[k], reported, len);

			if (score >= best.fit)
				best = (struct match){score > best.fit ? tests->v[k] : NULL, score};
		}
	}
	return best;
}

static struct match match_prefix(struct index *x, const struct reported_test *reported, size_t len)
{
	uint64_t key = 0, question = mix_word(mix_text(may_lack_file(reported), ""), len);
	struct endings endings;
	struct match *known;

	for (size_t end = len; extend(&key, reported->name, &end);)
		continue;
	if (!map_get(&x->endings, key))
		return (struct match){0};
	endings = longest_endings(x, reported, key);
	for (size_t i = 0; i < len; i++)
		question = mix_word(question, (unsigned char)reported->name[i]);
	for (size_t i = 0; i < endings.n; i++)
		question = mix_word(question, endings.v[i]);
	known = map_get(&x->matches, question);
	if (!known) {
		known = xnew(struct match);
		*known = best_of(x, &endings, reported, len);
		map_put(&x->matches, question, known);
	}
	free(endings.v);
	return *known;
}

/*
 * Returns the listed test that is or contains the reported one, or NULL. A subtest's name is that of its test followed
 * by a path or parameters, so shorter prefixes are tried too.
 */
static const struct listed_test *match(struct index *x, const struct reported_test *reported)
{
	struct match best = {0};

	for (size_t len = strlen(reported->name); len && !best.fit; len--)
		if (strchr("/[({", reported->name[len]))
			best = match_prefix(x, reported, len);
	return best.test;
}

size_t junit_names_match(const struct listing *l, const struct reported_tests *reported, struct test_list *out)
{
	struct index x = {0};

	for (size_t i = 0; i < l->n; i++)
		index_add(&x, l->v[i]);
	for (size_t i = 0; i < reported->n; i++)
		test_list_add(out, l->runner == &any_runner ? l->v[0] : match(&x, &reported->v[i]));
	map_each(&x.endings, i) {
		free(((struct test_list *)x.endings.vals[i])->v);
		free(x.endings.vals[i]);
	}
	map_each(&x.matches, i) {
		free(x.matches.vals[i]);
	}
	map_clear(&x.endings);
	map_clear(&x.matches);
	return x.comparisons;
}

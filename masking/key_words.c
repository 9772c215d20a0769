#include "masking/key_words.h"

#include "base/buf.h"
#include "base/mem.h"
#include "base/parse/line_template.h"
#include "masking/matcher.h"
#include "masking/values.h"

#include <string.h>

enum {
	SHORTEST_FORM = 5,     /* in bytes, of a text that is most of the secret */
	SHORTEST_SEQUENCE = 8, /* in bytes; a shorter sequence of words is common in harmless text */
	DROPPED_MAX = 3,       /* the most words that may be missing between two words of a sequence */
};

void key_words_split(const char *value, struct strvec *words)
{
	char shape[SHAPE_BYTES], *rest = NULL;

	line_template(shape, sizeof shape, value);
	for (char *word = strtok_r(shape, TEMPLATE_SEPARATORS, &rest); word;
	     word = strtok_r(NULL, TEMPLATE_SEPARATORS, &rest))
		strvec_add(words, word);
}

static void add_form(const char *text, size_t shortest, struct strvec *forms)
{
	if (strlen(text) >= shortest && secret_shape_reveals(text, strlen(text)))
		strvec_add(forms, text);
}

/* Adds the form that has each word once. */
static void add_whole(const struct strvec *words, struct strvec *forms)
{
	struct buf text = {0};

	buf_adds(&text, "");
	for (size_t i = 0; i < words->n; i++) {
		size_t first = 0;

		while (strcmp(words->v[first], words->v[i]) != 0)
			first++;
		if (first == i)
			buf_addf(&text, "%s%s", i ? " " : "", words->v[i]);
	}
	add_form(text.data, SHORTEST_FORM, forms);
	buf_clear(&text);
}

/* Adds the word `first`, followed by as many words from `next` on as are needed to recognise the sequence. */
static void add_sequence(const struct strvec *words, size_t first, size_t next, struct strvec *forms)
{
	struct buf text = {0};

	buf_adds(&text, words->v[first]);
	do
		buf_addf(&text, " %s", words->v[next++]);
	while (next < words->n && (text.len < SHORTEST_SEQUENCE || !secret_shape_reveals(text.data, text.len)));
	add_form(text.data, SHORTEST_SEQUENCE, forms);
	buf_clear(&text);
}

void key_words_add_forms(const char *value, bool pieces, struct strvec *forms)
{
	/* A single word counts if it is long, or if it is at least half of the value. */
	const size_t shortest_word =
		MAX(MIN((strlen(value) + 1) / 2, (size_t)MATCH_SHORTEST_PIECE), (size_t)SHORTEST_FORM);
	struct strvec words = {0};

	if (!strpbrk(value, TEMPLATE_SEPARATORS "\t"))
		return;
	key_words_split(value, &words);
	add_whole(&words, forms);
	for (size_t i = 0; pieces && i < words.n; i++) {
		if (!strstr(words.v[i], "\":")) /* other JSON has the name of a member too */
			add_form(words.v[i], shortest_word, forms);
		for (size_t next = i + 1; next < words.n && next <= i + 1 + DROPPED_MAX; next++)
			add_sequence(&words, i, next, forms);
	}
	strvec_clear(&words);
}
